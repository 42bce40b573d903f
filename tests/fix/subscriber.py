"""Rebuilds a book and a list of trades from FIX market data, and fails on any update that does not fit them."""

import itertools
from decimal import Decimal

from venue import TRADE

NEW, CHANGE, DELETE = "0", "1", "2"
DUPLICATE_ID = "1"
REQUEST_IDS = itertools.count(1)


def market_data_request(request_id, *symbols, depth=0, types="012", options="263=1|265=1"):
    groups = [f"267={len(types)}", *(f"269={each}" for each in types), f"146={len(symbols)}", *(f"55={s}" for s in symbols)]
    return "|".join([f"262={request_id}", options, f"264={depth}", *groups])


class Subscriber:
    def __init__(self, session, market, depth=0, **request):
        self.session, self.market, self.depth = session, market, depth
        self.id = f"book {next(REQUEST_IDS)}"
        self.book, self.trades, self.last_price = {}, {}, None
        self.snapshots, self.position = 0, len(session.received)
        session.send("V", market_data_request(self.id, market.symbol, depth=depth, **request))
        self.wait_until(lambda: self.snapshots, "the snapshot")

    def wait_until(self, condition, what):
        self.session.engine.wait_until(lambda: self.catch_up() or condition(), what)

    def expect_ledger_book(self):
        self.wait_until(lambda: self.book == self.market.book(self.depth or 1000), f"{self.id} to equal the ledger's book")

    def expect_ledger_trades(self):
        expected = self.market.trades()
        self.wait_until(lambda: self.trades == expected, f"{self.id} to have the ledger's trades")
        assert list(self.trades) == list(expected)

    def catch_up(self):
        for message in self.session.received[self.position :]:
            self.position += 1
            if message.get(262) != self.id or message.get(281) == DUPLICATE_ID:
                continue
            if message[35] == "W":
                self.book, self.snapshots = {}, self.snapshots + 1
            else:
                assert message[35] == "X", message
                assert self.snapshots, "an update arrived before the snapshot"
            for entry in message.group(269 if message[35] == "W" else 279):
                (self.apply_trade if entry[269] == TRADE else self.apply_level)(entry.get(279, NEW), entry)

    def apply_level(self, action, entry):
        key = entry[269], Decimal(entry[270])
        assert (self.book.pop(key, None) is None) == (action == NEW), entry
        if action != DELETE:
            self.book[key] = Decimal(entry[271]), int(entry[346])
        assert not self.depth or sum(side == entry[269] for side, _ in self.book) <= self.depth

    def apply_trade(self, action, entry):
        if action == DELETE:
            del self.trades[entry[278]]
            return
        self.last_price = Decimal(entry[270])
        if 278 in entry:
            assert entry[278] not in self.trades, entry
            self.trades[entry[278]] = self.last_price, Decimal(entry[271]), entry[2446]
