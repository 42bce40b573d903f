"""The checker's view of a record, and its findings."""

from dataclasses import dataclass
from typing import NamedTuple

from cluster import Json

NANOSECONDS_PER_DAY = 86_400 * 10**9


class Lot(NamedTuple):
    item: int
    number: str

    @classmethod
    def of(cls, message: Json) -> "Lot":
        return cls(message["assetId"], message["lot"])

    def __repr__(self) -> str:
        return f"{self.item}/{self.number}"


class Move(NamedTuple):
    """The movement of one unit. The units of a lot in one account are interchangeable."""

    lot: Lot
    sender: int
    receiver: int


class Event:
    """An event with the units that it moved. The kind of a stock movement is its own, such as `RECEIPT`."""

    def __init__(self, message: Json) -> None:
        (self.kind,) = message.keys() - {"sequence", "postings"}
        self.body = message[self.kind]
        if self.kind == "stockMoved":
            self.kind = self.body["kind"].removeprefix("STOCK_MOVE_KIND_")
        self.sequence: int = message["sequence"]
        self.postings: list[Json] = message.get("postings", [])
        self.moves: list[Move] = []

    @property
    def order(self) -> int:
        return self.body["workOrder"]["workOrderId"]


class Record:
    def __init__(self, message: Json) -> None:
        self.day: int = message["time"] // NANOSECONDS_PER_DAY
        self.events: list[Event] = []
        for event in map(Event, message["events"]):
            if event.kind != "lotsMoved":
                self.events.append(event)
                continue
            for move in event.body["moves"]:
                self.events[-1].moves += [Move(Lot.of(move), move["fromAccountId"], move["toAccountId"])] * move["quantity"]
        self.moves = [move for event in self.events for move in event.moves]

    def all(self, *kinds: str) -> list[Event]:
        return [event for event in self.events if event.kind in kinds]

    def body(self, *kinds: str) -> Json:
        """Returns the body of the first event of these kinds, or an empty one."""
        return next((event.body for event in self.all(*kinds)), {})

    @property
    def returned_delivery(self) -> int | None:
        return self.body("receiptTermsSet").get("deliverySequence")

    @property
    def is_correction(self) -> bool:
        return bool((self.all("tradeCancelled") and self.all("tradeSettled")) or self.all("priceCorrected"))

    @property
    def is_undo(self) -> bool:
        kinds = ("transferReversed", "legReversed", "tradeCancelled", "RETURN", "materialsReturned", "completionUndone")
        return bool(self.all(*kinds, "CANCELLATION") or self.returned_delivery)


@dataclass
class Fault:
    sequence: int
    rule: str
    detail: object


class Findings:
    """The broken rules. After a fault, the checker continues from what the ledger did."""

    def __init__(self) -> None:
        self.faults: list[Fault] = []
        self.sequence = 0

    def require(self, condition: object, rule: str, detail: object) -> None:
        if not condition:
            self.faults.append(Fault(self.sequence, rule, str(detail)))

    def compare(self, actual: dict, expected: dict, rule: str) -> None:
        """Compares two tables of numbers, in which a missing number is 0."""
        pairs = {key: (actual.get(key, 0), expected.get(key, 0)) for key in [*actual, *expected]}
        differences = [f"{key} is {seen}, not {right}" for key, (seen, right) in pairs.items() if seen != right]
        self.require(not differences, rule, "; ".join(differences))
