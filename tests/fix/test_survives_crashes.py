"""QuickFIX trades while gateways and leaders fail. It rejects nothing, and receives each fill exactly once."""

import itertools
import random
import signal
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest

from cluster import NODES
from link import Link
from subscriber import Subscriber
from support import WAIT_SECONDS
from trader import ORDER_TYPES, REJECTED, STATUS, TRADE, TRADE_CANCEL, TRADE_CORRECT, Trader
from venue import list_all

IN_FLIGHT = 40
# The fields that differ between a report and its drop copy.
SESSION_TAGS = {9, 10, 34, 43, 52, 56, 97, 122}


def crash(cluster, links, engine, seconds, generator):
    """Kills the active gateway, the leader and then both, until the time is up and every session has had a resend."""
    end, kills = time.monotonic() + seconds, Counter()
    sessions = [engine.sessions[name] for name in ("ALICE", "BOB", "COPY")]
    while time.monotonic() < end or not all(session.having(43, "Y") for session in sessions):
        assert time.monotonic() < end + WAIT_SECONDS, "a session received no resent report"
        for victims in (["gateway"], ["leader"], ["gateway", "leader"]):
            time.sleep(generator.uniform(0.3, 1.5))
            leader, link = cluster.leader(), links[kills["gateway"] % 2]
            logons = {session: session.logons for session in sessions}
            if "gateway" in victims:
                link.mute()
                time.sleep(generator.uniform(0.1, 0.5))
                link.gateway.kill()
            if "leader" in victims:
                cluster.kill(leader)
                cluster.leader(leader % NODES + 1, excluded=leader)
                cluster.start(leader)
            if "gateway" in victims:
                engine.wait_until(lambda old=logons: all(s.logons > old[s] for s in sessions), "logons at the other gateway")
                link.gateway.start()
            kills.update(victims)
    return kills


def lose_machines(cluster, links, engine, seconds, generator):
    """Kills or pauses a gateway, the leader or both, and erases the gateway's files, until the time is up."""
    end, faults = time.monotonic() + seconds, Counter()
    sessions = [engine.sessions[name] for name in ("ALICE", "BOB", "COPY", "PRICES")]
    plan = [("kill", "pause"), ("pause", "kill"), ("kill", None), (None, "kill"), ("pause", None), (None, "pause")]
    for turn, (gateway_fault, leader_fault) in enumerate(itertools.cycle(plan)):
        if turn >= 2 and time.monotonic() >= end:
            break
        time.sleep(generator.uniform(1, 3))
        leader, link = cluster.leader(), next(link for link in generator.sample(links, 2) if link.is_used())
        if gateway_fault:
            link.mute()
            time.sleep(generator.uniform(0.1, 1.5))
            link.gateway.process.send_signal(signal.SIGKILL if gateway_fault == "kill" else signal.SIGSTOP)
            if turn == 0 or generator.random() < 0.7:
                link.gateway.erase()
                faults["erase"] += 1
        if leader_fault:
            cluster.kill(leader) if leader_fault == "kill" else cluster.nodes[leader].send_signal(signal.SIGSTOP)
            cluster.leader(leader % NODES + 1, excluded=leader)
            cluster.start(leader) if leader_fault == "kill" else cluster.nodes[leader].send_signal(signal.SIGCONT)
        if gateway_fault:
            engine.wait_until(lambda link=link: not link.is_used(), "the sessions to leave the gateway")
            time.sleep(0.1)
            engine.wait_until(lambda: all(each.is_logged_on for each in sessions), "logons at the other gateway")
            if gateway_fault == "kill":
                link.gateway.kill()
                link.gateway.start()
            link.gateway.process.send_signal(signal.SIGCONT)
        faults.update(f"{fault} {victim}" for fault, victim in ((gateway_fault, "gateway"), (leader_fault, "leader")) if fault)
    return faults


def check_repetitions(session):
    """A rejection is built again, so only reports of events must be identical."""
    for pair in session.repeated:
        first, second = ({tag: value for tag, value in each.items() if tag not in SESSION_TAGS} for each in pair)
        assert first == second or first.get(150, REJECTED) == REJECTED, (first, second)


def settle(engine, traders):
    engine.wait_until(lambda: all(trader.catch_up() for trader in traders), "a response to every request")


def trade_until(condition, engine, traders):
    while not condition():
        assert not engine.rejects
        for trader in traders:
            trader.catch_up()
            if len(trader.pending) < IN_FLIGHT:
                trader.act()
        time.sleep(0.015)
    settle(engine, traders)


def run_auction(market, engine, traders, auction_type, *schedule):
    """Runs an auction that ends with continuous trading, which cancels at-the-close orders. Day orders require a close."""
    changes = [{"time": str(time.time_ns() + day * 86_400 * 10**9), "phase": phase} for day, phase in enumerate(schedule, 1)]
    market.cluster.submit(1, {"setMarketSchedule": {"marketId": market.id, "changes": changes}})
    market.set_phase("AUCTION")
    for trader in traders:
        for order_type in [auction_type, "good for auction", "day"] * 5:
            trader.enter(order_type)
    settle(engine, traders)
    market.set_phase("CONTINUOUS")


def fills(session, account):
    reports = [each for each in session.having(150, TRADE) if each[1] == str(account)]
    return [(each[527], each[37], each[54], *(Decimal(each[tag]) for tag in (31, 32, 381, 12))) for each in reports]


def ledger_fills(market, account):
    def row(fill):
        amounts = market.price(fill["notional"]), market.price(fill.get("fee", 0))
        side = "1" if fill["side"] == "SIDE_BUY" else "2"
        return fill["tradeId"], fill["orderId"], side, market.price(fill["price"]), market.quantity(fill["quantity"]), *amounts

    return [row(fill) for fill in list_all(market.cluster, "TradingService/ListFills", "fills", {"accountId": account})]


def check_against_ledger(trader, engine, market):
    """Cancels a trader's orders, and compares all its orders and fills with the ledger's."""
    trader.cancel_all()
    engine.wait_until(lambda: trader.catch_up() and not trader.open, "all orders to end")
    assert fills(trader.session, trader.account) == ledger_fills(market, trader.account)
    orders = list_all(market.cluster, "QueryService/ListOrders", "orders", {"accountId": trader.account, "includeEnded": True})
    expected = {each["orderId"]: (market.quantity(each.get("filled", 0)), each.get("open", 0)) for each in orders}
    assert {order_id: (order.filled, order.open) for order_id, order in trader.orders.items()} == expected


def check_order_status(trader):
    """Requests the status of the open orders, many of which an earlier gateway entered or replaced."""
    trader.session.send("AF", "584=all|585=7")
    trader.session.wait_for(912, "Y")
    trader.catch_up()
    # A good-till-date order can expire at any moment.
    lasting = {key: order for key, order in trader.open.items() if order.type != "good till date"}
    reports = [each for each in trader.session.having(584, "all") if each[37] in trader.orders and each.get(59) != "6"]
    expected = {key: (order.client_id, order.filled, order.open) for key, order in lasting.items()}
    for order in list(lasting.values())[:1]:
        trader.session.send("H", f"790=one|11={order.client_id}|55={trader.market.symbol}|54={order.side}")
        reports += trader.session.wait_for(790, "one")
    assert {each[37]: (each[11], Decimal(each[14]), Decimal(each[151])) for each in reports} == expected


def executions(session):
    """Returns the reports of the ledger's events by ExecID, which must be unique."""
    reports = [each for each in session.having(35, "8") if each[150] not in (STATUS, "8")]
    assert len({each[17] for each in reports}) == len(reports)
    return {each[17]: {tag: value for tag, value in each.items() if tag not in SESSION_TAGS} for each in reports}


@pytest.mark.parametrize("shares_files", [True, False], ids=["shared_files", "separate_machines"])
def test_survives_crashes(shares_files, pytestconfig, cluster, market, start_gateway, start_engine):
    seed, seconds = pytestconfig.getoption("seed"), pytestconfig.getoption("seconds")
    accounts = {"ALICE": market.buyer, "BOB": market.seller}
    sessions = {name: {"kind": "trading", "accounts": [account]} for name, account in accounts.items()}
    sessions |= {"COPY": {"kind": "drop_copy", "accounts": market.accounts}, "PRICES": {"kind": "market_data"}}
    links = [Link(start_gateway(sessions, "store" if shares_files else f"store-{index}")) for index in range(2)]
    # This gateway is never killed, so that one subscription spans all leader failovers.
    stable = start_gateway({"STABLE": {"kind": "market_data"}})
    engine = start_engine(dict.fromkeys(sessions, links) | {"STABLE": [stable]}, timeout=30 if shares_files else 3)
    traders = [Trader(engine.sessions[name], market, accounts[name], random.Random(f"{seed}{name}")) for name in accounts]
    subscriber, interrupted = (Subscriber(engine.sessions[name], market) for name in ("STABLE", "PRICES"))

    run_auction(market, engine, traders, "at the opening", "CONTINUOUS", "CLOSED")
    with ThreadPoolExecutor() as pool:
        kills = pool.submit(crash if shares_files else lose_machines, cluster, links, engine, seconds, random.Random(seed))
        trade_until(kills.done, engine, traders)
    print(f"kills: {dict(kills.result())}")
    engine.wait_for_logons()
    interrupted.catch_up()
    resubscribed = Subscriber(engine.sessions["PRICES"], market, depth=3)
    run_auction(market, engine, traders, "at the close", "CLOSED")

    def missing_types():
        return ORDER_TYPES.keys() - (traders[0].accepted + traders[1].accepted).keys()

    limit = traders[0].requests + 1000
    trade_until(lambda: not missing_types() or traders[0].requests > limit, engine, traders)
    assert not missing_types(), traders[0].rejections
    for each in (subscriber, resubscribed):
        each.expect_ledger_book()
    for trader in traders:
        check_order_status(trader)
        check_against_ledger(trader, engine, market)
        print(f"{trader.session.name}: {trader.requests} requests, {len(fills(trader.session, trader.account))} fills")
        print(f"  {len(trader.session.having(43, 'Y'))} resent reports, rejections: {dict(+trader.rejections)}")

    first, *_, last = market.trades()
    cluster.submit(1, {"cancelTrade": {"tradeId": first}}, {"correctTrade": {"tradeId": last, "price": 9_999}})
    for trader in traders:
        exec_ids = {each[527]: each[17] for each in trader.session.having(150, TRADE)}
        for exec_type, trade_id in ((TRADE_CORRECT, last), (TRADE_CANCEL, first)):
            assert [each[19] for each in trader.session.wait_for(150, exec_type)] == [exec_ids[trade_id]]
        trader.catch_up()
    engine.sessions["COPY"].wait_for(150, TRADE_CORRECT, 2)
    assert executions(engine.sessions["COPY"]) == executions(traders[0].session) | executions(traders[1].session)
    subscriber.expect_ledger_trades()
    for session in engine.sessions.values():
        print(f"{session.name}: {session.logons} logons, {len(session.repeated)} repeated responses")
        assert not (shares_files and session.repeated)
        check_repetitions(session)
