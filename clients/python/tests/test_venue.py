"""Order amendments, market administration, trade capture, positions and trade cancellation."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import AsyncIterator, Callable
from dataclasses import replace
from decimal import Decimal
from typing import Any

import pytest
from cluster import DevCluster

from counterfoil import AsyncClient, Client, CommandRejected, RequestRefused, streams
from counterfoil import messages as m
from counterfoil.v1 import market_data_pb2

BUYER, SELLER, FEES = "venue:buyer", "venue:seller", "venue:fees"
WEEK = 604_800
market_ids = itertools.count(5500)


@pytest.fixture
def market(client: Client) -> int:
    """Creates a market without fees, whose assets have different scales: 3 for the base, and 2 for the quote."""
    client.execute(m.CreateAsset(asset_id=5500, code="ORE", scale=3, kind=m.AssetKind.CURRENCY), key="create-ORE")
    for name in (BUYER, SELLER, FEES):
        client.execute(m.OpenAccount(name=name, type=m.AccountType.LIABILITY), key=name)
    for name, code in itertools.product((BUYER, SELLER), ("ORE", "USD")):
        client.execute(m.SetAccountAsset(account_id=name, asset_id=code, credit_limit=100_000), key=f"{name}/{code}")
    market_id = next(market_ids)
    terms = m.CreateMarket(base_asset_id="ORE", quote_asset_id="USD", fee_account_id=FEES, tick="0.10", lot="0.1")
    client.execute(replace(terms, market_id=market_id, symbol=f"ORE{market_id}", quantity_max=1000, notional_max=100_000))
    return market_id


def trade(client: Client, market: int, price: str) -> int:
    """Makes the buyer buy 1.5 units in the book, and returns the trade id."""
    for account, side in ((SELLER, m.Side.SELL), (BUYER, m.Side.BUY)):
        client.execute(m.NewOrder(account_id=account, market_id=market, side=side, quantity="1.5", limit_price=price))
    return next(client.list_fills(account_id=BUYER, market_id=market, descending=True)).trade_id


def test_an_operator_cancels_all_orders_of_a_market(client: Client, market: int) -> None:
    for account, side, price in ((SELLER, m.Side.SELL, 11), (BUYER, m.Side.BUY, 9)):
        client.execute(m.NewOrder(account_id=account, market_id=market, side=side, quantity=1, limit_price=price))
    assert client.execute(m.CancelMarketOrders(market_id=market)).cancelled_count == 2
    book = client.get_book(market_id=market)
    assert (book.bids, book.asks) == ((), ())


def test_a_rejection_has_its_figures_in_whole_units(client: Client, market: int) -> None:
    with pytest.raises(CommandRejected) as caught:
        client.execute(m.NewOrder(account_id=BUYER, market_id=market, side=m.Side.BUY, quantity=1, limit_price="9.05"))
    figures = caught.value.figures
    assert figures is not None
    assert (figures.price, figures.tick_size, figures.required) == (Decimal("9.05"), Decimal("0.10"), None)


@pytest.mark.usefixtures("market")
def test_an_operation_takes_effect_once_and_raises_its_rejection(client: Client) -> None:
    client.execute(m.Transfer(debit_account_id=BUYER, credit_account_id=SELLER, asset_id="ORE", amount=2), key="ore")
    results = [client.refund_transfer(key="ore/1", transfer_key="ore", amount="1.5") for _ in range(2)]
    assert [result.duplicate for result in results] == [False, True]
    with pytest.raises(CommandRejected):
        client.refund_transfer(key="ore/2", transfer_key="ore", amount="1.5")
    with pytest.raises(ValueError, match="zero means"):
        client.refund_transfer(key="ore/3", transfer_key="ore", amount=Decimal("0.00"))
    assert client.get_transfer(transfer_key="ore").reversed_amount == Decimal("1.5")


def test_stops_are_amended_and_trail_from_an_activation_price(client: Client, market: int) -> None:
    trade(client, market, "10")
    sell = m.NewOrder(account_id=SELLER, market_id=market, side=m.Side.SELL, quantity=1, worst_price=5)
    client.execute(replace(sell, stop_price=8), key="venue-stop")
    stop = m.OrderReference(client_order_key="venue-stop")
    client.execute(m.AmendOrder(account_id=SELLER, order=stop, stop_price="8.50"))
    amended = client.get_order(account_id=SELLER, order=stop).order
    assert amended is not None
    assert (amended.stop_price, amended.quantity) == (Decimal("8.50"), Decimal(1))
    with pytest.raises(ValueError, match="zero means the current quantity"):
        m.AmendOrder(quantity=amended.quantity - amended.open)

    with client.session() as session:
        session.send(m.CancelSessionAfter(account_id=SELLER, session_id=7, seconds=600, while_connected=True))
        session.send(replace(sell, trail_rate=20_000, activation_price="12.30", session_id=7), key="venue-trail")
    order = client.get_order(account_id=SELLER, order=m.OrderReference(client_order_key="venue-trail")).order
    assert order is not None
    assert (order.trail_rate, order.activation_price, order.session_id) == (20_000, Decimal("12.30"), 7)
    assert [timer.session_id for timer in client.get_cancel_timers(account_id=SELLER).sessions] == [7]
    # The top two bits mark a lease that is derived from the session's client id.
    assert order.lease_id >> 62 == 3


def test_a_market_is_administered(client: Client, market: int) -> None:
    client.execute(m.AmendMarket(market_id=market, tick="0.50", lot="0.2", taker_fee=900))
    rates = m.FeeRates(maker_fee=-100, taker_fee=500)
    client.execute(m.SetFeeTier(tier="venue", market_id=market, rates=rates))
    client.execute(m.AssignFeeTier(account_id=SELLER, tier="venue"))
    assert client.get_fee_rates(account_id=SELLER, market_id=market).rates == rates
    assert client.get_fee_rates(account_id=BUYER, market_id=market).rates == m.FeeRates(taker_fee=900)
    assert m.SetFeeTier(tier="venue", market_id=market, rates=rates) in client.list_fee_tiers()
    client.execute(m.SetReferencePrice(market_id=market, price="10.50"))
    client.execute(m.SuspendMarket(market_id=market, suspended=True))
    state = client.get_market(market_id=market)
    assert (state.tick, state.lot, state.suspended) == (Decimal("0.50"), Decimal("0.2"), True)
    client.execute(m.DelistMarket(market_id=market))
    with pytest.raises(CommandRejected, match="MARKET_DELISTED"):
        trade(client, market, "10")


def test_a_reported_trade_is_confirmed_and_corrected(cluster: DevCluster, market: int) -> None:
    async def run() -> None:
        async with AsyncClient(cluster.endpoints) as ledger:
            block = m.ReportTrade(market_id=market, buyer_account_id=BUYER, seller_account_id=SELLER, reporter=m.Side.BUY)
            fees = m.TradeFees(buyer_fee="0.40")
            report = (await ledger.execute(replace(block, price="10.02", quantity="2.5", fees=fees))).report
            assert report is not None
            assert report.terms is not None
            assert (report.terms.notional, report.terms.fees) == (Decimal("25.05"), fees)
            assert [each async for each in ledger.list_trade_reports(account_id=SELLER)] == [report]
            trade_id = (await ledger.execute(m.ConfirmTrade(account_id=SELLER, report_id=report.report_id))).trade_id
            correction = (await ledger.execute(m.CorrectTrade(trade_id=trade_id, quantity="5"))).trade_id
            assert (await ledger.get_trade(trade_id=trade_id)).correction_trade_id == correction
            fills = [(fill.quantity, fill.cancelled) async for fill in ledger.list_fills(account_id=BUYER, market_id=market)]
            assert fills == [(Decimal("2.5"), True), (5, False)]
            (position,) = await ledger.list_positions(account_id=BUYER, market_id=market)
            assert (position.quantity, position.cost, position.fees) == (Decimal(5), Decimal("50.10"), Decimal("0.40"))
            with pytest.raises(RequestRefused, match="trade"):
                await ledger.execute(m.CorrectTrade(trade_id=report.report_id, price=1))

    asyncio.run(run())


def test_executions_have_the_clients_keys_and_can_be_resumed(client: Client, market: int) -> None:
    stream = client.watch_executions(account_id=BUYER).subscribe()
    client.execute(m.NewOrder(account_id=BUYER, market_id=market, side=m.Side.BUY, quantity=2, limit_price=10), key="bid")
    client.execute(m.NewOrder(account_id=SELLER, market_id=market, side=m.Side.SELL, quantity="1.5", limit_price=9))
    client.execute(m.MassCancel(account_id=BUYER, market_id=market))
    accepted = next(iter(stream))
    assert (accepted.kind, accepted.price, accepted.open) == (m.ExecutionKind.ACCEPTED, Decimal(10), Decimal(2))
    resumed = client.watch_executions(account_id=BUYER, from_sequence=stream.next_sequence, timeline=stream.timeline)
    filled, ended = itertools.islice(resumed, 2)
    assert (filled.fill, filled.open) == (next(client.list_fills(account_id=BUYER, market_id=market)), Decimal("0.5"))
    assert (ended.end_reason, ended.open) == (m.CancelReason.MASS_CANCEL, Decimal(0))
    assert {each.client_order_key for each in (accepted, filled, ended)} == {"bid"}


@pytest.mark.filterwarnings("error:wrong checksum")
def test_a_book_with_a_depth_verifies_its_checksums(client: Client, market: int) -> None:
    def bid(price: int) -> m.CommandResult:
        return client.execute(m.NewOrder(account_id=BUYER, market_id=market, side=m.Side.BUY, quantity=1, limit_price=price))

    for price in range(1, 14):
        bid(price)
    books = client.watch_book(market_id=market, depth=11)
    assert [level.price for level in next(books).bids] == list(range(13, 2, -1))
    time = bid(14).time
    book = next(books)
    assert ([int(level.price) for level in book.bids], book.time) == (list(range(14, 3, -1)), time)
    book._units[0][1400] += 1
    bid(15)
    with pytest.warns(UserWarning, match="wrong checksum"):
        assert next(books) is not book
    client.execute(m.CancelMarketOrders(market_id=market))


def test_market_data_follows_corrections_and_cancellations(cluster: DevCluster, client: Client, market: int) -> None:
    first = trade(client, market, "10")
    books = client.watch_book(market_id=market)
    candles = client.watch_candles(market_id=market, interval_seconds=WEEK, from_time=1)
    assert next(books).last_price == next(candles).average_price == 10

    second = client.execute(m.CorrectTrade(trade_id=first, price="10.20")).trade_id
    assert next(books).last_price == next(candles).close == Decimal("10.20")
    (ticker,) = [ticker for ticker in client.list_tickers() if ticker.market_id == market]
    assert ticker.last_24_hours is not None
    assert ticker.last_24_hours.notional == Decimal("15.30")

    client.execute(m.CancelTrade(trade_id=second))
    assert next(books).last_price == next(candles).trades == 0

    third = trade(client, market, "11")
    stream = client.watch_trades(market_id=market, from_sequence=first)
    assert [(each.trade_id, each.cancelled, stream.next_sequence) for each in itertools.islice(stream, 5)] == [
        (first, False, first + 1),
        (first, True, first + 1),
        (second, False, second + 1),
        (second, True, second + 1),
        (third, False, third + 1),
    ]
    with pytest.raises(ValueError, match="always deliver cancellations"):
        client.watch_trades(market_id=market, cancellations=False)
    bodies = (event.body for record in client.watch(from_sequence=first) for event in record.events)
    assert next(body for body in bodies if isinstance(body, m.TradeCancelled)).last_price == Decimal("10.20")


def test_candles_that_changed_during_a_failover_are_yielded(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    # For each node, its responses: the sequence, and the number of trades in each candle. The second node lags at first.
    nodes = [[(20, {1: 2, 2: 1, 3: 1})], [(10, {1: 1}), (30, {1: 1, 3: 1, 4: 1})]]
    requested: list[int] = []

    async def responses(_core: object, _method: object, next_request: Callable[[], Any]) -> AsyncIterator[Any]:
        for node in nodes:
            requested.append(next_request().from_time)
            for through, counts in node:
                candles = [market_data_pb2.Candle(time=at, trades=count) for at, count in counts.items()]
                yield market_data_pb2.StreamCandlesResponse(candles=candles, through_sequence=through)

    monkeypatch.setattr(streams, "responses", responses)
    candles = [(candle.time, candle.trades) for candle in client.watch_candles(market_id=1, cancellations=True)]
    assert candles == [(1, 2), (2, 1), (3, 1), (1, 1), (2, 0), (4, 1)]
    assert requested == [0, 1]


def test_fine_prices_fees_per_unit_and_self_trade_groups(cluster: DevCluster, client: Client, market: int) -> None:
    fine = next(market_ids)
    terms = m.CreateMarket(base_asset_id="ORE", quote_asset_id="USD", fee_account_id=FEES, tick="0.00001", lot="0.1")
    client.execute(replace(terms, market_id=fine, symbol="FINE", price_decimals=3, quantity_max=1000, notional_max=100_000))
    client.execute(m.AmendMarket(market_id=fine, unit_fees=m.UnitFees(taker_per_unit="0.005", minimum="0.25")))
    assert (unit_fees := client.get_fee_rates(account_id=BUYER, market_id=fine).unit_fees)
    assert unit_fees.taker_per_unit == Decimal("0.005")
    trade_id = trade(client, fine, "10.08345")
    with Client(cluster.endpoints) as other:
        assert (settled := other.get_trade(trade_id=trade_id).trade)
        assert (found := settled.terms)
        assert found.fees
        assert (found.price, found.notional, found.fees.buyer_fee) == (Decimal("10.08345"), Decimal("15.13"), Decimal("0.25"))
        assert other.get_market(market_id=fine).tick == Decimal("0.00001")
    client.execute(m.SetReferencePrice(market_id=market, price=5))
    for group, status in (("FIRM", m.OrderStatus.CANCELLED), ("", m.OrderStatus.FILLED)):
        for account in (BUYER, SELLER):
            client.execute(m.AssignSelfTradeGroup(account_id=account, group=group))
        client.execute(m.NewOrder(account_id=SELLER, market_id=market, side=m.Side.SELL, quantity=1, limit_price=5))
        order = m.NewOrder(account_id=BUYER, market_id=market, side=m.Side.BUY, quantity=1, protection_rate=0)
        assert (result := client.execute(order).order)
        assert result.status == status
