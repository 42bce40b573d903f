"""A cancellation is the opposite of its movement, and an invoice gives a receipt its price (docs/reference/production.md)."""

from collections import Counter

from journal import Findings, Move, Record
from value import changes_of, total


class Documents:
    def __init__(self, findings: Findings) -> None:
        self.findings = findings
        # The records of stock movements, by event.
        self.movements: dict[int, Record] = {}
        # The movements whose cost no late price can have changed.
        self.at_recorded_cost: set[int] = set()
        # The current cost of each receipt that has a price.
        self.costs: dict[int, int] = {}
        self.seen: set[str] = set()

    def apply(self, record: Record) -> None:
        if record.is_correction:
            self.at_recorded_cost.clear()
        if invoice := record.body("priceCorrected"):
            self.check_invoice(record, invoice)
        for event in filter(lambda event: event.kind.isupper(), record.events):
            if event.kind == "CANCELLATION":
                self.check_cancellation(record, event.body["cancelledSequence"])
                self.seen.add(f"cancelled {event.body['cancelledKind'].removeprefix('STOCK_MOVE_KIND_')}")
            self.movements[event.sequence] = record
            self.at_recorded_cost.add(event.sequence)
            if "price" in record.body("receiptTermsSet"):
                self.costs[event.sequence] = total(changes_of(record), "SUPPLIED")

    def check_cancellation(self, record: Record, cancelled: int) -> None:
        original = self.movements.pop(cancelled, None)
        self.findings.require(original, "a movement is cancelled once", cancelled)
        if not original:
            return
        opposite = Counter(Move(move.lot, move.receiver, move.sender) for move in original.moves)
        self.findings.compare(Counter(record.moves), opposite, "a cancellation takes back its movement's units")
        if cancelled in self.at_recorded_cost:
            values = {(change.plant, change.cause): change.value for change in changes_of(record)}
            recorded = {(change.plant, change.cause): -change.value for change in changes_of(original)}
            self.findings.compare(values, recorded, "a cancellation takes back its movement's value")
        elif cancelled in self.costs:
            value = total(changes_of(record), "SUPPLIED")
            self.findings.require(value == -self.costs[cancelled], "a cancelled receipt leaves at its invoiced cost", value)

    def check_invoice(self, record: Record, invoice: dict) -> None:
        receipt = invoice["correction"]["receiptSequence"]
        cost = invoice["correction"]["price"]["amount"] * len(self.movements[receipt].moves)
        difference = total(changes_of(record), "SUPPLIED")
        self.findings.require(difference == cost - self.costs[receipt], "an invoice replaces its receipt's cost", difference)
        self.costs[receipt] = cost
        self.seen.add("invoice")
