"""Fetches from the ledger the facts that are needed to convert amounts."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any

from .facts import Facts, MissingFact
from .stubs import Stubs
from .v1 import commands_pb2, planning_queries_pb2, production_queries_pb2, queries_pb2


async def look_up(unknown: MissingFact, stubs: Stubs, facts: Facts, event_at: Callable[[int], Awaitable[Any]]) -> None:
    """Fetches and caches a fact. Raises `RequestRefused` with NOT_FOUND if the asset, market or order does not exist.

    `event_at` returns the event with a given sequence.
    """
    kind = unknown.kind
    key: Any = unknown.key
    if kind == "scale":
        response = await stubs.query.GetAsset(queries_pb2.GetAssetRequest(asset_id=key))
        facts.learn(kind, key, response.asset.scale)
    elif kind in ("base", "quote"):
        response = await stubs.query.GetMarket(queries_pb2.GetMarketRequest(market_id=key))
        facts.learn("base", key, response.market.base_asset_id)
        facts.learn("quote", key, response.market.quote_asset_id)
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


async def _fetch_related_id(kind: str, key: Any, stubs: Stubs) -> int:
    """Returns an order's market, a transfer's asset, a work order's product or a purchase's item."""
    if kind == "market":
        account_id, reference = (0, {"order_id": key}) if isinstance(key, int) else (key[0], {"client_order_id": key[1]})
        request = queries_pb2.GetOrderRequest(account_id=account_id, order=commands_pb2.OrderReference(**reference))
        return int((await stubs.query.GetOrder(request)).order.market_id)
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
