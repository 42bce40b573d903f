"""Fetches from the ledger the facts that are needed to convert amounts and names."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from typing import Any

import grpc

from . import legs
from .errors import Refusal, RequestRefused
from .facts import Facts, MissingFact
from .stubs import Stubs
from .v1 import (
    accounting_queries_pb2,
    commands_pb2,
    planning_queries_pb2,
    production_queries_pb2,
    queries_pb2,
    trading_queries_pb2,
)

# The maximum number of names in one call of GetAccountNames.
_NAMES_PER_CALL = 1000


async def look_up(unknown: MissingFact, stubs: Stubs, facts: Facts, event_at: Callable[[int], Awaitable[Any]]) -> None:
    """Fetches and caches a fact. Raises `RequestRefused` with NOT_FOUND if its subject does not exist.

    `event_at` returns the event with a given sequence.
    """
    kind = unknown.kind
    key: Any = unknown.key
    if kind in ("scale", "code", "asset_id"):
        request = queries_pb2.GetAssetRequest(code=key) if kind == "asset_id" else queries_pb2.GetAssetRequest(asset_id=key)
        asset = (await stubs.query.GetAsset(request)).asset
        facts.learn("scale", asset.asset_id, asset.scale)
        facts.learn("code", asset.asset_id, asset.code)
        facts.learn("asset_id", key if kind == "asset_id" else asset.code, asset.asset_id)
    elif kind == "account":
        await look_up_accounts([key], stubs, facts)
        if facts.peek(kind, key) is None:
            raise _not_found(f"no such account: {key}", unknown.field)
    elif kind == "legs":
        try:
            facts.note(kind, key, await _fetch_leg_assets(key, stubs))
        except RequestRefused as error:
            if error.reason != "NOT_FOUND" or not legs.assume(key, facts):
                raise
    elif kind in ("base", "quote", "price_decimals"):
        response = await stubs.query.GetMarket(queries_pb2.GetMarketRequest(market_id=key))
        facts.learn("base", key, response.market.base_asset_id)
        facts.learn("quote", key, response.market.quote_asset_id)
        facts.learn("price_decimals", key, response.market.price_decimals)
    elif kind == "currency":
        response = await stubs.production.GetItem(production_queries_pb2.GetItemRequest(asset_id=key))
        facts.learn(kind, key, response.item.currency_asset_id)
    elif kind == "planned":
        # The id of a work order or purchase is the sequence of its creation event, which outlives the order itself.
        event = await event_at(key)
        purchase, work_order = event.purchase_planned.purchase, event.work_order_created.work_order
        facts.note(kind, key, purchase.item_id or work_order.product_id)
    else:
        facts.note(kind, key, await _fetch_related_id(kind, key, stubs))


async def look_up_accounts(names: Iterable[str], stubs: Stubs, facts: Facts) -> None:
    """Caches the numbers of those named accounts that exist, in as few calls as possible."""
    uncached = [name for name in dict.fromkeys(names) if facts.peek("account", name) is None]
    for first in range(0, len(uncached), _NAMES_PER_CALL):
        batch = uncached[first : first + _NAMES_PER_CALL]
        response = await stubs.accounting.GetAccountNames(accounting_queries_pb2.GetAccountNamesRequest(names=batch))
        for name, account in zip(batch, response.accounts, strict=True):
            if account.account_id:
                facts.note("account", name, account.account_id)


async def _fetch_leg_assets(transaction_id: bytes, stubs: Stubs) -> tuple[int, ...]:
    """Returns the asset of each leg of a transaction, or 0 for a leg that the caller may not read."""
    request = accounting_queries_pb2.GetTransactionRequest(transaction_id=transaction_id, page=queries_pb2.Page(size=1))
    transaction = (await stubs.accounting.GetTransaction(request)).transaction
    assets = {leg.leg: leg.asset_id for leg in transaction.legs}
    if not assets:
        raise _not_found(f"the transaction {transaction_id!r} has no legs, because the ledger rejected it")
    return tuple([assets.get(number, 0) for number in range(1, max(assets) + 1)])


def _not_found(message: str, field: str = "") -> RequestRefused:
    return RequestRefused(Refusal(grpc.StatusCode.NOT_FOUND, message, "NOT_FOUND", field))


async def _fetch_related_id(kind: str, key: Any, stubs: Stubs) -> int:
    """Returns an order's or a trade's market, a transfer's asset, a work order's product or a purchase's item."""
    if kind == "market":
        account_id, reference = (0, {"order_id": key}) if isinstance(key, int) else (key[0], {"client_order_id": key[1]})
        request = queries_pb2.GetOrderRequest(account_id=account_id, order=commands_pb2.OrderReference(**reference))
        return int((await stubs.query.GetOrder(request)).order.market_id)
    if kind == "traded":
        response = await stubs.trading.GetTrade(trading_queries_pb2.GetTradeRequest(trade_id=key))
        return int(response.trade.terms.market_id)
    if kind == "asset":
        response = await stubs.query.GetTransfer(queries_pb2.GetTransferRequest(transfer_id=key))
        return int(response.transfer.asset_id)
    if kind == "made":
        work_order = production_queries_pb2.GetWorkOrderRequest(work_order_id=key)
        return int((await stubs.production.GetWorkOrder(work_order)).work_order.work_order.product_id)
    if kind == "bought":
        purchase = planning_queries_pb2.GetPurchaseRequest(purchase_id=key)
        return int((await stubs.production.GetPurchase(purchase)).purchase.item_id)
    raise AssertionError(f"unknown kind of fact: {kind}")
