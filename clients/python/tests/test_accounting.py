"""Named accounts, text keys, transactions and reports, against a three-node cluster."""

from __future__ import annotations

import asyncio
from datetime import date
from decimal import Decimal
from typing import Any

import pytest
from cluster import DevCluster

from counterfoil import AsyncClient, Client, Command, CommandRejected, RequestRefused
from counterfoil import messages as m

BANK, ANN, SHOP = "books:bank", "books:ann", "books:shop"


def leg(payer: str, payee: str, amount: int | str, code: str = "USD") -> m.Leg:
    return m.Leg(debit_account=payer, credit_account=payee, asset_id=code, amount=amount)


@pytest.fixture(autouse=True)
def _accounts(client: Client) -> None:
    client.execute(m.CreateAsset(asset_id=414, code="KWD", scale=3, kind=m.AssetKind.CURRENCY), key="create-KWD")
    client.execute(m.OpenAccount(name=BANK, type=m.AccountType.ASSET), key=BANK)
    for name in (ANN, SHOP):
        client.execute(m.OpenAccount(name=name, type=m.AccountType.LIABILITY, metadata={"owner": name}), key=name)


def test_other_clients_change_a_hold_in_the_scale_of_each_leg(cluster: DevCluster, client: Client) -> None:
    legs = [leg(BANK, SHOP, "10.50"), leg(BANK, SHOP, "2.125", "KWD")]
    hold = client.execute(m.Transaction(legs=legs, pending=True, reference="R-1", metadata={"till": "4"}), key="hold-1")
    assert (hold.key, hold.leg_amounts) == ("hold-1", (Decimal("10.50"), Decimal("2.125")))
    assert [held.leg.held for held in client.list_holds(account_id=SHOP) if held.leg] == list(hold.leg_amounts)
    changes: list[tuple[m.CommandBody, list[str]]] = [
        (m.IncreaseTransaction(transaction_key="hold-1", amounts=[1, 1]), ["1", "1"]),
        (m.PostTransaction(transaction_id=hold.id, amounts=["4.25", "0.005"], keep_pending=True), ["4.25", "0.005"]),
        (m.VoidTransaction(transaction_key="hold-1"), ["7.25", "3.120"]),
        (m.ReverseTransaction(original_key="hold-1", amounts=[0, "0.002"]), ["0", "0.002"]),
    ]
    expected = [tuple(map(Decimal, amounts)) for _, amounts in changes]
    for index, (body, _) in enumerate(changes):
        # A new client has not seen the hold, so it must look up the legs.
        with Client(cluster.endpoints) as other, other.session() as session:
            assert session.send(body, key=f"hold-1/{index}").result(30).leg_amounts == expected[index]
        stored = client.get_command_result(scope=m.CommandScope.TRANSFER, key=f"hold-1/{index}").result
        assert stored is not None
        assert stored.leg_amounts == expected[index]

    found = client.get_transaction(transaction_key="hold-1", page_size=1)
    assert [change.amounts for change in found.changes] == expected
    assert list(client.list_transaction_changes(transaction_id=hold.id, page_size=3)) == list(found.changes)
    (listed,) = client.list_transactions(reference="R-1")
    assert (listed, listed.metadata, listed.legs[1].asset_code) == (found.transaction, {"till": "4"}, "KWD")


def test_a_reused_key_does_not_change_the_scale_of_a_capture(cluster: DevCluster, client: Client) -> None:
    client.execute(m.Transaction(legs=[leg(BANK, ANN, 100)], pending=True), key="reused")
    commands = [
        Command(m.Transaction(legs=[leg(BANK, ANN, 1, "KWD")], pending=True), key="reused"),
        Command(m.PostTransaction(transaction_key="reused", amounts=["0.25"])),
    ]
    with Client(cluster.endpoints) as other:
        reused, capture = other.submit(commands)
    assert (reused.rejection, capture.leg_amounts) == (m.Rejection.ID_REUSED, (Decimal("0.25"),))


def test_a_batch_opens_an_account_then_holds_and_captures(client: Client) -> None:
    commands = [
        Command(m.OpenAccount(name="books:new"), key="open-new"),
        Command(m.Transaction(legs=[leg(BANK, "books:new", 2, "KWD")], pending=True), key="sixteen bytes ok"),
        Command(m.PostTransaction(transaction_key="sixteen bytes ok", amounts=["1.5"]), key="capture-new"),
    ]
    results = client.submit(commands)
    assert [(result.key, result.rejection) for result in results] == [(command.key, 0) for command in commands]
    assert [(it.asset_code, it.posted) for it in client.list_balances(account_id="books:new")] == [("KWD", Decimal("1.5"))]
    with pytest.raises(CommandRejected, match="INSUFFICIENT_AVAILABLE in leg 2"):
        client.execute(m.Transaction(legs=[leg(BANK, "books:new", 1), leg("books:new", SHOP, 2)]), key="too-much")
    with pytest.raises(RequestRefused, match="the ledger rejected it"):
        client.execute(m.ReverseTransaction(original_key="too-much", amounts=[1, 1]))


def test_names_are_looked_up_together_and_once(cluster: DevCluster, client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    names = [f"many:{number}" for number in range(1100)]
    numbers = [result.account_id for result in client.submit(m.OpenAccount(name=name) for name in names)]
    transfers = [m.Transfer(debit_account_id=BANK, credit_account_id=name, asset_id="USD", amount=1) for name in names]
    with Client(cluster.endpoints) as other:
        stub, lookups = other._core.stubs.accounting, []
        look_up = stub.GetAccountNames

        def counted(request: Any) -> Any:
            lookups.append(len(request.names))
            return look_up(request)

        monkeypatch.setattr(stub, "GetAccountNames", counted)
        for _ in range(2):
            results = other.submit(transfers)
            assert [max(balance.account_id for balance in result.balances) for result in results] == numbers
        assert lookups == [1000, 101]


def test_an_unknown_name_is_reported_and_not_cached(cluster: DevCluster, client: Client) -> None:
    with pytest.raises(RequestRefused, match="no such account: books:later") as refused:
        client.execute(m.Transfer(debit_account_id=BANK, credit_account_id="books:later", asset_id="USD", amount=1))
    assert (refused.value.reason, refused.value.field) == ("NOT_FOUND", "Transfer.credit_account_id")
    with Client(cluster.endpoints) as other:
        opened = other.execute(m.OpenAccount(name="books:later"))
    record = next(iter(client.watch(from_sequence=1, event_filter=m.EventFilter(account_ids=["books:later"]))))
    assert record.command_id == opened.id


def test_orders_and_transfers_accept_names_and_keys(cluster: DevCluster, client: Client) -> None:
    client.execute(m.Transfer(debit_account_id=BANK, credit_account_id=ANN, asset_id="USD", amount=9, pending=True), key="t-1")
    with Client(cluster.endpoints) as other:
        other.execute(m.PostPending(transfer_key="t-1", amount="7.50"))
    assert client.get_transfer(transfer_key="t-1").posted_amount == Decimal("7.50")
    order = m.OrderReference(client_order_key="o-1")
    client.execute(m.NewOrder(account_id=ANN, market_id=1, side=m.Side.BUY, quantity=1, limit_price=1), key="o-1")
    with Client(cluster.endpoints) as other:
        other.execute(m.ReplaceOrder(account_id=ANN, order=order, quantity=2, limit_price="1.25"))
    found = client.get_order(account_id=ANN, order=order).order
    assert found is not None
    assert (found.client_order_key, found.limit_price) == ("o-1", Decimal("1.25"))
    client.execute(m.CancelOrder(account_id=ANN, order=order))


def test_the_async_client_pages_through_reports(cluster: DevCluster) -> None:
    days = [date(2025, 1, day) for day in range(1, 6)]

    async def report() -> None:
        async with AsyncClient(cluster.endpoints) as ledger:
            async with ledger.session() as session:
                for day in reversed(days):
                    await session.send(m.Transaction(legs=[leg(BANK, SHOP, "0.10")], effective_date=day), key=f"sale-{day}")
            statement = await ledger.get_statement(account_id=SHOP, asset_id="USD", through_date=days[-1], page_size=2)
            assert [(line.effective_date, line.key) for line in statement.lines] == [(day, f"sale-{day}") for day in days]
            assert (statement.balances[0].closing, statement.next_page_token) == (Decimal("0.50"), "")
            assert statement.account is not None
            assert statement.account.metadata == {"owner": SHOP}
            lines = ledger.list_statement_lines(account_id=SHOP, through_date="2025-01-05", page_size=2)
            assert [line async for line in lines] == list(statement.lines)
            rows = ledger.list_trial_balance_rows(name_prefix="books", through_date=days[1], page_size=1)
            amount = Decimal("0.20")
            assert [(row.name, row.debit, row.credit) async for row in rows] == [(BANK, amount, 0), (SHOP, 0, amount)]

    asyncio.run(report())


def test_a_preview_returns_the_result_and_uses_no_key(client: Client) -> None:
    payment = m.Transaction(legs=[leg(BANK, ANN, "1.250", "KWD")])
    preview = client.preview(payment, key="previewed")
    assert (preview.position, preview.leg_amounts) == (None, (Decimal("1.250"),))
    excessive = m.Transaction(legs=[leg(SHOP, ANN, 10**9, "KWD")])
    assert client.preview(excessive).rejection is m.Rejection.INSUFFICIENT_AVAILABLE
    executed = client.execute(payment, key="previewed")
    assert (executed.duplicate, executed.balances) == (False, preview.balances)
    client.execute(m.ReverseTransaction(original_key="previewed"))
