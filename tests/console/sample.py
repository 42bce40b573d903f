"""Sample data for every console page."""

import base64
import time
from collections.abc import Iterator
from pathlib import Path

from cluster import Cluster, Json

DAY = 86_400
# Strings that would execute if a page or an export failed to escape them.
SCRIPT = "<script>x()</script>"
FORMULA = '=HYPERLINK("//x";"<b>")'

USD, AAPL, EVIL, BOLT, WHEEL, FRAME, BIKE = range(1, 8)
ISSUER, FEES, ANN, BOB, SUPPLIER, SHELF, YARD, CUSTOMER = 1, 2, 1001, 1002, 30, 20, 21, 40


def backup_settings(directory: Path) -> list[str]:
    """Returns the settings that `fill` requires, because it runs a backup."""
    return [f"backup.target={directory}/backups"]


def trade(cluster: Cluster, node: int, price: int, quantity: int = 3) -> None:
    """Ann sells to Bob."""
    order = {"marketId": 1, "quantity": quantity, "limitPrice": price}
    cluster.submit(
        node,
        {"newOrder": order | {"accountId": ANN, "side": "SELL"}},
        {"newOrder": order | {"accountId": BOB, "side": "BUY"}},
    )


def ledger() -> Iterator[Json]:
    """Yields the commands that create the assets, accounts, markets and a plant."""
    for asset, code, scale, kind in [
        (USD, "USD", 2, "CURRENCY"),
        (AAPL, "AAPL", 0, "SECURITY"),
        (EVIL, SCRIPT, 0, "PRODUCT"),
        (BOLT, "BOLT-M6", 0, "MATERIAL"),
        (WHEEL, "WHEEL", 0, "MATERIAL"),
        (FRAME, "FRAME", 0, "PRODUCT"),
        (BIKE, "BIKE", 0, "PRODUCT"),
    ]:
        yield {"createAsset": {"assetId": asset, "code": code, "scale": scale, "kind": kind}}
    for account in [ISSUER, FEES, ANN, BOB, SUPPLIER, SHELF, YARD, CUSTOMER]:
        yield {"createAccount": {"accountId": account, "issuer": account in (ISSUER, SUPPLIER)}}
    for account in [ANN, BOB]:
        for asset, amount in [(USD, 500_000_000), (AAPL, 50_000), (EVIL, 1_000)]:
            move = {"debitAccountId": ISSUER, "creditAccountId": account, "assetId": asset, "amount": amount}
            yield {"transfer": move}
    for market, symbol, asset in [(1, "AAPL/USD", AAPL), (2, f"{SCRIPT}/USD", EVIL)]:
        yield {
            "createMarket": {
                "marketId": market,
                "symbol": symbol,
                "baseAssetId": asset,
                "quoteAssetId": USD,
                "tick": 1,
                "lot": 1,
                "makerFee": 100,
                "takerFee": 200,
                "feeAccountId": FEES,
                "quantityMax": 1_000_000,
                "notionalMax": 10_000_000_000,
            }
        }
    issuers = {"productionAccountId": ISSUER, "scrapAccountId": ISSUER, "adjustmentAccountId": ISSUER}
    yield {"definePlant": {"plantId": 1, "name": "WORKS", "locationIds": [SHELF, YARD], **issuers}}
    for asset, source, cost in [(BOLT, "BUY", 5), (WHEEL, "BUY", 2_500), (FRAME, "MAKE", 0), (BIKE, "MAKE", 0)]:
        item = {"assetId": asset, "source": source, "standardCost": cost, "currencyAssetId": USD, "leadDays": 2}
        yield {"defineItem": item | {"lotTracked": asset in (WHEEL, BIKE), "reorderPoint": 20 if asset == WHEEL else 0}}
    for product, parts in [(FRAME, [(BOLT, 8)]), (BIKE, [(FRAME, 1), (WHEEL, 2), (BOLT, 4)])]:
        lines = [{"componentId": part, "quantity": quantity} for part, quantity in parts]
        work = [{"workCentre": "ASSEMBLY", "runSeconds": 600, "hourlyCost": 4_500}]
        yield {"defineBom": {"productId": product, "version": 1, "output": 1, "lines": lines, "operations": work}}
    for asset, quantity, lot in [(BOLT, 500, ""), (WHEEL, 9, FORMULA)]:
        receipt = {"locationId": SHELF, "assetId": asset, "quantity": quantity, "fromAccountId": SUPPLIER, "lot": lot}
        yield {"receiveStock": receipt}


def fill_books(cluster: Cluster) -> str:
    """Names some accounts and adds a wallet with a partly captured hold. Returns the id of the hold."""
    for account, name, kind in [
        (ISSUER, "bank:custody", "ASSET"),
        (FEES, "revenue:fees", "REVENUE"),
        (ANN, "customers:ann", "LIABILITY"),
        (BOB, "customers:bob", "LIABILITY"),
    ]:
        metadata = [{"key": "region", "value": "EU"}]
        cluster.submit(1, {"describeAccount": {"accountId": account, "name": name, "type": kind, "metadata": metadata}})
    carol, hotel = "wallets:carol", "merchants:hotel"
    cluster.submit(1, *({"openAccount": {"name": name, "type": "LIABILITY"}} for name in (carol, hotel)))

    def legs(*moves: tuple[str, str, int]) -> list[Json]:
        fields = ("debitAccount", "creditAccount", "amount")
        return [dict(zip(fields, move, strict=True), assetId=USD) for move in moves]

    top_up = {"legs": legs(("bank:custody", carol, 50_000)), "memo": "Top-up", "effectiveDate": "2026-01-02"}
    purchase = {"legs": legs((carol, hotel, 1_450), (carol, "revenue:fees", 50)), "memo": SCRIPT, "reference": FORMULA}
    hold = {"legs": legs((carol, hotel, 18_000)), "memo": "Hotel deposit", "reference": "BOOKING-311", "pending": True}
    hold_id = cluster.submit(1, *({"transaction": each} for each in (top_up, purchase, hold)))[2]["id"]
    cluster.submit(
        1,
        {"postTransaction": {"transactionId": hold_id, "amounts": [9_000], "keepPending": True, "memo": "First night"}},
        {"reverseTransaction": {"originalId": hold_id, "amounts": [1_000], "memo": "Goodwill refund"}},
    )
    return base64.b64decode(hold_id).hex()


def fill(cluster: Cluster) -> Json:
    """Loads the sample data. Returns the ids that the page paths need."""
    cluster.submit(1, *ledger())
    hold = fill_books(cluster)
    order = {"marketId": 1, "accountId": ANN, "side": "SELL"}
    book = [order | {"quantity": 5 * step, "limitPrice": 18_730 + 3 * step} for step in range(1, 12)]
    book += [
        order | {"accountId": BOB, "side": "BUY", "quantity": 4 * step, "limitPrice": 18_720 - 2 * step}
        for step in range(1, 12)
    ]
    cluster.submit(1, *({"newOrder": each} for each in book))
    for price in (18_725, 18_722, 18_728):
        trade(cluster, 1, price)
    cancelled = cluster.submit(1, {"newOrder": order | {"quantity": 7, "limitPrice": 20_000}})[0]["order"]["orderId"]
    cluster.submit(1, {"cancelOrder": {"accountId": ANN, "order": {"orderId": cancelled}}})
    pending = {"debitAccountId": BOB, "creditAccountId": ANN, "assetId": USD, "amount": 12_345, "pending": True}
    transfer = base64.b64decode(cluster.submit(1, {"transfer": pending})[0]["id"]).hex()

    today = int(time.time()) // DAY
    plan = int(cluster.submit(1, {"createPlan": {"plantId": 1, "name": "WEEK-1"}})[0]["position"]["sequence"])
    demand = [{"lineId": 1, "productId": BIKE, "quantity": 12, "dueDay": today + 12}]
    cluster.submit(1, {"setPlanLines": {"planId": plan, "set": demand}})
    query = {"plantId": 1, "planId": plan, "planningDay": today, "parts": ["ORDERS"]}
    needed = cluster.call(1, "ProductionService/GetRequirements", query)
    fields = ("itemId", "version", "quantity", "releaseDay", "dueDay")
    orders = [{name: each[name] for name in fields if name in each} for each in needed["orders"]]
    firm = {"planId": plan, "computedAt": needed["computedAt"], "locationId": SHELF, "orders": orders, "backflush": True}
    cluster.submit(1, {"firmPlan": firm})
    work = cluster.call(1, "ProductionService/ListWorkOrders", {"plantId": 1})["workOrders"]
    numbers = {each["productId"]: each["workOrderId"] for each in work}
    for product in (FRAME, BIKE):
        cluster.submit(1, {"releaseWorkOrder": {"workOrderId": numbers[product], "partial": True}})
    cluster.submit(1, {"reportOperation": {"workOrderId": numbers[FRAME], "operation": 0, "good": 5}})
    cluster.submit(1, {"completeWorkOrder": {"workOrderId": numbers[FRAME], "good": 5}})
    cluster.call(1, "BackupService/RunBackup", {"kind": "FULL"})
    work_orders = {"waiting": numbers[BIKE], "making": numbers[FRAME]}
    return {"cancelled": cancelled, "plan": plan, "transfer": transfer, "hold": hold, **work_orders}
