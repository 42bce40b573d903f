"""Tests of the client against a three-node cluster."""

from __future__ import annotations

import asyncio
import itertools
from decimal import Decimal

import grpc
import pytest
from cluster import DevCluster

from counterfoil import AsyncClient, Client, Command, CommandRejected, RequestRefused, chain, new_id
from counterfoil.messages import (
    BackupKind,
    CancelOrder,
    CommandScope,
    Consistency,
    EventFilter,
    MassCancel,
    NewOrder,
    OrderReference,
    OrderStatus,
    PostPending,
    Rejection,
    ReplaceOrder,
    Side,
    Transfer,
    TransferState,
    VoidPending,
)
from counterfoil.v1 import queries_pb2

ANNE, BOB, USD, AAPL, MARKET = 1001, 1002, 1, 2, 1


def order(account_id: int, side: Side, quantity: int, price: str) -> NewOrder:
    return NewOrder(account_id=account_id, market_id=MARKET, side=side, quantity=quantity, limit_price=price)


@pytest.fixture(autouse=True)
def _empty_book(client: Client) -> None:
    client.submit([MassCancel(account_id=ANNE), MassCancel(account_id=BOB)])


def test_orders_trade_and_are_read_in_decimals(client: Client) -> None:
    entered = Command(order(ANNE, Side.SELL, 10, "187.23"))
    client.execute(entered)
    reference = OrderReference(client_order_id=entered.id)
    client.execute(ReplaceOrder(account_id=ANNE, order=reference, quantity=8, limit_price="187.20"))
    bought = client.execute(order(BOB, Side.BUY, 3, "188")).order
    assert bought is not None
    assert (bought.status, bought.filled, bought.filled_notional) == (OrderStatus.FILLED, Decimal(3), Decimal("561.60"))

    found = client.get_order(account_id=ANNE, order=reference)
    assert found.order is not None
    assert (found.order.open, found.order.limit_price) == (Decimal(5), Decimal("187.20"))
    assert [fill.price for fill in found.fills] == [Decimal("187.20")]

    cancelled = client.execute(CancelOrder(account_id=ANNE, order=reference)).order
    assert cancelled is not None
    assert cancelled.cancelled == 5
    with pytest.raises(CommandRejected) as late:
        client.execute(CancelOrder(account_id=ANNE, order=reference))
    assert late.value.rejection is Rejection.ORDER_NOT_OPEN


def test_another_client_can_change_and_cancel_an_order(cluster: DevCluster, client: Client) -> None:
    placed = client.execute(order(ANNE, Side.BUY, 10, "100")).order
    assert placed is not None
    reference = OrderReference(order_id=placed.order_id)
    with Client(cluster.endpoints) as other, other.session() as session:
        replaced = session.send(ReplaceOrder(account_id=ANNE, order=reference, quantity=9, limit_price="100.01"))
        assert (result := replaced.result(10).order)
        assert result.open == 9
    with Client(cluster.endpoints) as third, third.session() as session:
        cancelled = session.send(CancelOrder(account_id=ANNE, order=reference))
        assert (result := cancelled.result(10).order)
        assert result.cancelled == 9


def test_a_duplicate_command_is_executed_once(client: Client) -> None:
    command = Command(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.01"))
    first, second = client.execute(command), client.execute(command)
    assert (first.duplicate, second.duplicate) == (False, True)
    assert first.position == second.position
    found = client.get_command_result(scope=CommandScope.TRANSFER, id=command.id)
    assert found.result is not None
    assert found.result.balances == first.balances
    other = Command(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.02"), command.id)
    with pytest.raises(CommandRejected, match="ID_REUSED"):
        client.execute(other)


def test_a_transfer_in_two_phases(cluster: DevCluster, client: Client) -> None:
    held = Command(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount=100, pending=True))
    client.execute(held)
    assert client.get_transfer(transfer_id=held.id).state is TransferState.PENDING
    with Client(cluster.endpoints) as other:
        # This client has not seen the transfer, so it must look up the asset.
        other.execute(PostPending(transfer_id=held.id, amount="79.90"))
    ended = client.get_transfer(transfer_id=held.id)
    assert (ended.state, ended.posted_amount) == (TransferState.POSTED, Decimal("79.90"))
    with pytest.raises(CommandRejected) as late:
        client.execute(VoidPending(transfer_id=held.id))
    assert late.value.rejection is Rejection.TRANSFER_NOT_PENDING


def test_a_chain_is_atomic(client: Client) -> None:
    small = Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount=1)
    large = Transfer(debit_account_id=BOB, credit_account_id=ANNE, asset_id=USD, amount="1e12")
    results = client.submit(chain([small, large]))
    assert [result.rejection for result in results] == [Rejection.LINKED_CHAIN_FAILED, Rejection.INSUFFICIENT_AVAILABLE]


def test_lists_paginate_automatically(client: Client) -> None:
    moved = [Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.01") for _ in range(25)]
    newest = client.submit(moved)[-1].position
    assert newest is not None
    seen = Consistency(at_least_sequence=newest.sequence)
    few = client.list_postings(account_id=BOB, asset_id=USD, page_size=10, descending=True, consistency=seen)
    numbers = [entry.posting.number for entry in itertools.islice(few, 25) if entry.posting]
    assert numbers == list(range(numbers[0], numbers[0] - 25, -1))
    assert {balance.asset_id for balance in client.list_balances(account_id=BOB)} == {1, 2, 3}


def test_validation_errors_name_the_field(client: Client) -> None:
    with pytest.raises(RequestRefused) as wrong:
        client.execute(Transfer(debit_account_id=ANNE, asset_id=USD, amount=1))
    assert (wrong.value.status, wrong.value.reason) == (grpc.StatusCode.INVALID_ARGUMENT, "MISSING")
    assert wrong.value.field == "commands[0].transfer.credit_account_id"
    with pytest.raises(ValueError, match=r"Transfer\.amount is 0\.001, but its asset allows only 2 decimal places"):
        client.execute(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.001"))
    with pytest.raises(RequestRefused, match="NOT_FOUND"):
        client.execute(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=999, amount=1))


def test_records_are_watched_from_any_event(client: Client) -> None:
    moved = [
        client.execute(Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.01")) for _ in range(3)
    ]
    position = moved[0].position
    assert position is not None
    records = client.watch(from_sequence=position.sequence, event_filter=EventFilter(account_ids=[BOB]))
    assert [record.command_id for record in itertools.islice(records, 2)] == [result.id for result in moved[:2]]
    rest = client.watch(from_sequence=records.next_sequence)
    assert next(iter(rest)).command_id == moved[2].id


def test_books_follow_the_market(cluster: DevCluster) -> None:
    async def follow() -> None:
        async with AsyncClient(cluster.endpoints) as client:
            levels, orders = client.watch_book(market_id=MARKET), client.watch_order_book(market_id=MARKET)
            assert not (await anext(levels)).bids
            assert not (await anext(orders)).bids
            for quantity, price in ((1, "99.99"), (2, "100"), (3, "100")):
                await client.execute(order(ANNE, Side.BUY, quantity, price))
            async for book in levels:
                if len(book.bids) == 2 and book.bids[0].quantity == 5:
                    break
            assert [level.price for level in book.bids] == [Decimal("100.00"), Decimal("99.99")]
            assert book.best_bid == book.bids[0]
            async for by_order in orders:
                if len(by_order.bids) == 3:
                    break
            assert [entry.open for entry in by_order.bids] == [2, 3, 1]

    asyncio.run(asyncio.wait_for(follow(), 20))


def test_streams_resume_after_a_node_failure(cluster: DevCluster) -> None:
    async def follow() -> None:
        async with AsyncClient(cluster.endpoints) as client:
            began = (await client.execute(order(ANNE, Side.BUY, 1, "50"))).position
            assert began is not None
            records = aiter(client.watch(from_sequence=began.sequence))
            trades = aiter(client.watch_trades(market_id=MARKET, from_sequence=began.sequence))
            book = client.watch_book(market_id=MARKET)
            seen = [(await anext(records)).command_id]
            assert (await anext(book)).bids[0].price == 50

            endpoint = client._core.nodes.current().endpoint
            cluster.kill(cluster.endpoints.split(",").index(endpoint) + 1)
            commands = [Command(order(account, side, 1, "49")) for account, side in ((ANNE, Side.BUY), (BOB, Side.SELL))]
            for command in commands:
                await client.execute(command)
            seen += [(await anext(records)).command_id for _ in commands]
            assert seen[1:] == [command.id for command in commands]
            assert (await anext(trades)).price == 50
            async for now in book:
                if [level.price for level in now.bids] == [49]:
                    break

    asyncio.run(asyncio.wait_for(follow(), 30))


def test_stubs_expose_the_raw_api(client: Client) -> None:
    response = client.stubs.query.GetMarket(queries_pb2.GetMarketRequest(symbol="AAPL/USD"))
    assert (response.market.tick, client.get_market(symbol="AAPL/USD").tick) == (1, Decimal("0.01"))
    with pytest.raises(NotImplementedError, match="StreamBook"):
        client.stubs.market_data.StreamBook(None)


def test_cluster_and_backup_calls(client: Client) -> None:
    status = client.get_status()
    assert len(status.members) == 3
    assert client.get_backup_status().target == ""
    with pytest.raises(RequestRefused, match="BACKUP_REFUSED"):
        client.run_backup(kind=BackupKind.FULL)


def test_nothing_is_lost_when_the_leader_dies(cluster: DevCluster, client: Client) -> None:
    before = next(balance.posted for balance in client.list_balances(account_id=BOB) if balance.asset_id == USD)
    cent = Transfer(debit_account_id=ANNE, credit_account_id=BOB, asset_id=USD, amount="0.01")
    records = iter(client.watch(from_sequence=client.get_status().sequence + 1))
    with client.session() as session:
        results = []
        for index in range(2000):
            results.append(session.send(Command(cent, new_id())))
            if index == 1000:
                results[500].result(10)
                cluster.kill(client.get_status().leader_id)
        assert not any(result.result(30).rejection for result in results)
    after = next(balance.posted for balance in client.list_balances(account_id=BOB) if balance.asset_id == USD)
    assert after - before == 20
    streamed = [next(records).command_id for _ in results]
    assert streamed == [result.result().id for result in results]
