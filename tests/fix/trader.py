"""Sends random orders of every type, and checks each report against the session's earlier messages."""

from collections import Counter
from dataclasses import dataclass
from decimal import Decimal

from engine import timestamp

MID_PRICE = 10_000
# `near` is around the mid price. `far` crosses the whole book.
ORDER_TYPES = {
    "day": "40=2|44={near}",
    "good till cancel": "40=2|44={near}|59=1",
    "immediate or cancel": "40=2|44={near}|59=3",
    "fill or kill": "40=2|44={far}|59=4",
    "good till date": "40=2|44={near}|59=6|126={expiry}",
    "good for auction": "40=2|44={near}|59=B",
    "at the opening": "40=2|44={near}|59=2",
    "at the close": "40=2|44={near}|59=7",
    "post only": "40=2|44={near}|59=1|18=6",
    "iceberg": "40=2|44={near}|59=1|111=0.5",
    "decrement on self-trade": "40=2|44={near}|59=1|2964=100",
    "market": "40=1|59=3",
    "market with a worst price": "40=1|44={far}|59=3",
    "market with a budget": "40=1|152=250.00|59=3",
    "stop": "40=3|99={near}|59=1",
    "stop limit": "40=4|99={near}|44={near}|59=1",
    "trailing stop": "40=P|18=a|211=3|836=1|59=1",
    "trailing stop limit": "40=4|18=a|211=0.03|44={near}|59=1",
}
NEW, CANCELED, REPLACED, REJECTED, TRADE, TRADE_CORRECT, TRADE_CANCEL, STATUS = "0", "4", "5", "8", "F", "G", "H", "I"


@dataclass
class Order:
    type: str
    side: int
    client_id: str
    terms: str
    filled: Decimal = Decimal(0)
    value: Decimal = Decimal(0)
    open: Decimal = Decimal(0)


class Trader:
    def __init__(self, session, market, account, generator):
        self.session, self.market, self.account, self.random = session, market, account, generator
        # The requests without a response by ClOrdID, and the accepted and the open orders by OrderID.
        self.pending, self.orders, self.open = {}, {}, {}
        self.requests, self.position = 0, 0
        self.accepted, self.rejections = Counter(), Counter()

    def request(self, msg_type, order, fields):
        self.requests += 1
        # Both traders use the same ids. An earlier test may have used the same session in another market.
        client_id = f"order #{self.market.id}.{self.requests}: a/b"
        self.pending[client_id] = order
        self.session.send(msg_type, f"11={client_id}|55={self.market.symbol}|60={timestamp()}|{fields}")

    def quantity(self):
        return self.market.quantity(self.random.randint(6, 50))

    def enter(self, order_type):
        side = 1 if "budget" in order_type else self.random.choice([1, 2])
        sign = 1 if side == 1 else -1
        near, far = (self.market.price(MID_PRICE + sign * ticks) for ticks in (self.random.randint(-12, 3), 50))
        terms = ORDER_TYPES[order_type].format(near=near, far=far, expiry=timestamp(2))
        self.request("D", Order(order_type, side, "", terms), f"54={side}|38={self.quantity()}|{terms}")

    def act(self):
        choice = self.random.random()
        if choice < 0.7 or not self.open:
            self.enter(self.random.choice([*ORDER_TYPES, *["day"] * 6]))
            return
        order = self.random.choice(list(self.open.values()))
        reference = f"41={order.client_id}|54={order.side}"
        if choice < 0.88:
            price = self.market.price(MID_PRICE + self.random.randint(-8, 8))
            terms = f"40=2|44={price}" if order.type == "day" else order.terms
            self.request("G", order, f"{reference}|38={self.quantity()}|{terms}")
        elif choice < 0.998:
            self.request("F", order, reference)
        else:
            self.cancel_all()

    def cancel_all(self):
        self.request("q", None, "530=1")

    def catch_up(self):
        """Processes the new messages. Returns whether every request has its response."""
        for message in self.session.received[self.position :]:
            self.position += 1
            assert message[35] in ("8", "9", "r"), message
            if message[35] != "8" or message[150] == REJECTED:
                assert message[11] in self.pending, f"a second response: {message}"
                del self.pending[message[11]]
                self.rejections[message.get(58)] += message[35] != "r"
            elif message[150] != STATUS:
                self.apply(message)
        return not self.pending

    def apply(self, report):
        exec_type, order_id, client_id = report[150], report[37], report[11]
        if exec_type in (NEW, REPLACED) or (exec_type == CANCELED and 41 in report and client_id in self.pending):
            assert client_id in self.pending, f"a second response: {report}"
            order = self.pending.pop(client_id)
            assert self.orders.setdefault(order_id, order) is order, report
            assert report.get(41, "") == order.client_id, (report, order)
            order.client_id = client_id
            self.accepted[order.type] += exec_type == NEW
        order = self.orders[order_id]
        assert (client_id, int(report[54])) == (order.client_id, order.side), (report, order)
        if exec_type in (TRADE_CORRECT, TRADE_CANCEL):
            return
        if exec_type == TRADE:
            order.filled += Decimal(report[32])
            order.value += Decimal(report[32]) * Decimal(report[31])
        order.open = Decimal(report[151])
        assert Decimal(report[14]) == order.filled, (report, order)
        assert abs(Decimal(report[6]) - order.value / (order.filled or 1)) < Decimal("0.0001"), (report, order)
        assert (report[39] in "01") == (order.open > 0), report
        if order.open:
            assert Decimal(report[38]) == order.filled + order.open, report
            self.open[order_id] = order
        else:
            self.open.pop(order_id, None)
