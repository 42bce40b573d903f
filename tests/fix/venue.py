"""Markets for the tests, and the ledger's own view of them through the HTTP API."""

import itertools
from decimal import Decimal

ISSUER = 1
BID, OFFER, TRADE = "0", "1", "2"
MARKET_IDS = itertools.count(10, 10)


def list_all(cluster, method, key, request):
    rows, token = [], ""
    while True:
        page = cluster.call(1, method, request | {"page": {"size": 1000, "token": token}})
        rows += page.get(key, [])
        if not (token := page.get("nextPageToken")):
            return rows


class Market:
    """A new market with its own assets and two funded accounts. Numbers are in the smallest unit, as in the API."""

    def __init__(self, cluster, price_scale=2, quantity_scale=1):
        self.cluster, self.price_scale, self.quantity_scale = cluster, price_scale, quantity_scale
        self.id = next(MARKET_IDS)
        base, quote = self.id, self.id + 1
        self.symbol, self.currency = f"S{self.id}/C{self.id}", f"C{self.id}"
        self.accounts = self.buyer, self.seller = self.id, self.id + 1
        market = {"marketId": self.id, "symbol": self.symbol, "baseAssetId": base, "quoteAssetId": quote, "tick": 1, "lot": 1}
        fees = {"makerFee": -1000, "takerFee": 3000, "feeAccountId": ISSUER}
        self.definition = market | fees | {"quantityMax": 10**9, "notionalMax": 10**15}
        cluster.submit(
            1,
            {"createAsset": {"assetId": base, "code": f"S{self.id}", "scale": quantity_scale, "kind": "SECURITY"}},
            {"createAsset": {"assetId": quote, "code": self.currency, "scale": price_scale, "kind": "CURRENCY"}},
            *({"createAccount": {"accountId": account}} for account in self.accounts),
            *(
                {"transfer": {"debitAccountId": ISSUER, "creditAccountId": account, "assetId": asset, "amount": str(10**17)}}
                for account in self.accounts
                for asset in (base, quote)
            ),
            {"createMarket": self.definition},
        )

    def price(self, units):
        return Decimal(units).scaleb(-self.price_scale)

    def quantity(self, units):
        return Decimal(units).scaleb(-self.quantity_scale)

    def place(self, side, quantity, *prices, node=1):
        order = {"marketId": self.id, "accountId": self.buyer if side == "BUY" else self.seller, "side": side}
        self.cluster.submit(node, *({"newOrder": order | {"quantity": quantity, "limitPrice": price}} for price in prices))

    def set_phase(self, *phases):
        self.cluster.submit(1, *({"setMarketPhase": {"marketId": self.id, "phase": phase}} for phase in phases))

    def levels(self, book):
        """Converts the API's book or change to `{(side, price): (quantity, order count)}`."""
        return {
            (side, self.price(level["price"])): (self.quantity(level.get("quantity", 0)), level.get("orderCount", 0))
            for side, key in ((BID, "bids"), (OFFER, "asks"))
            for level in book.get(key, [])
        }

    def book(self, depth=1000):
        return self.levels(self.cluster.call(1, "MarketDataService/GetBook", {"marketId": self.id, "depth": depth}))

    def trades(self):
        """Returns the price, quantity and aggressor side of each trade that is not cancelled, by id."""
        sides = {"SIDE_BUY": "1", "SIDE_SELL": "2"}
        return {
            trade["tradeId"]: (self.price(trade["price"]), self.quantity(trade["quantity"]), sides[trade["takerSide"]])
            for trade in list_all(self.cluster, "QueryService/ListTrades", "trades", {"marketId": self.id})
            if not trade.get("cancelled")
        }
