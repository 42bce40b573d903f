"""QuickFIX quotes 20 markets while leaders are killed and paused. It rejects nothing, and its fills equal the ledger's."""

import itertools
import random
import time
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

from venue import ISSUER, Market, list_all

ACCEPTED, CANCELLED_ALL = "0", "4"


def fund(cluster, markets, accounts):
    for account, market in itertools.product(accounts, markets):
        transfer = {"debitAccountId": ISSUER, "creditAccountId": account, "amount": str(10**15)}
        cluster.submit(1, *({"transfer": transfer | {"assetId": asset}} for asset in (market.id, market.id + 1)))


def mass_quote(quote_id, markets, generator):
    """Returns quotes whose prices often move by more than their spread."""
    entries = []
    for market in markets:
        bid = generator.randint(9_995, 10_005)
        entries.append(f"299={market.id}|55={market.symbol}|132={market.price(bid)}|133={market.price(bid + 2)}|134=5|135=5")
    return f"117={quote_id}|296=1|302=all|304={len(entries)}|295={len(entries)}|" + "|".join(entries)


def test_quotes_through_failovers(pytestconfig, cluster, start_gateway, start_engine):
    generator = random.Random(pytestconfig.getoption("seed"))
    markets = [Market(cluster) for _ in range(20)]
    accounts = dict(zip(("MAKER", "TAKER"), markets[0].accounts, strict=True))
    fund(cluster, markets[1:], accounts.values())
    gateway = start_gateway({name: {"kind": "trading", "accounts": [account]} for name, account in accounts.items()})
    engine = start_engine({name: [gateway] for name in accounts})
    maker, taker = (engine.sessions[name] for name in accounts)

    with ThreadPoolExecutor() as pool:
        failures = pool.submit(cluster.fail_leaders, pytestconfig.getoption("seconds"))
        for turn in itertools.takewhile(lambda _: not failures.done(), itertools.count()):
            maker.send("i", mass_quote(turn, markets, generator))
            engine.wait_until(lambda turn=turn: ("b", str(turn)) in maker.responses, "an acknowledgement")
            market, (side, price) = generator.choice(markets), generator.choice([(1, 101), (2, 99)])
            order = f"11={turn}|55={market.symbol}|54={side}|38={generator.randint(1, 7)}|40=2|44={price}|59=3"
            taker.send("D", f"{order}|60=20270101-00:00:00")
            time.sleep(0.05)
    engine.wait_until(lambda: any(each[151] == "0.0" for each in taker.having(11, str(turn))), "the last order to end")
    maker.send("Z", "117=end|298=4")
    assert maker.wait_for(117, "end")[0][297] == CANCELLED_ALL

    assert not engine.rejects
    acknowledgements = [(each[117], each[297], each.get(296)) for each in maker.having(35, "b")[:-1]]
    assert acknowledgements == [(str(number), ACCEPTED, None) for number in range(turn + 1)]
    fills = {name: list_all(cluster, "TradingService/ListFills", "fills", {"accountId": it}) for name, it in accounts.items()}
    expected = [
        ("F", each["tradeId"], each["orderId"], market.price(each["price"]), market.quantity(each["quantity"]))
        for each in fills["MAKER"]
    ]
    # The maker has no other reports, so self-trade prevention has cancelled nothing.
    reports = [(each[150], each.get(527), each[37], Decimal(each[31]), Decimal(each[32])) for each in maker.having(35, "8")]
    assert reports == expected
    assert [each["tradeId"] for each in fills["TAKER"]] == [each["tradeId"] for each in fills["MAKER"]]
    assert len(reports) > turn // 2
    assert "quotes" not in cluster.call(1, "TradingService/GetQuotes", {"accountId": accounts["MAKER"]})
    print(f"{failures.result()} leader failures, {turn + 1} mass quotes, {len(reports)} fills")
