"""A late price correction leaves the stock with the value that the right price would have given it."""

from dataclasses import dataclass
from fractions import Fraction

from journal import Record
from value import Change, Value, changes_of, total


@dataclass
class Purchase:
    plant: int
    item: int
    # Under a moving average, every departure takes its share of every earlier purchase.
    share_in_stock: Fraction = Fraction(1)
    roundings: int = 1

    def concerns(self, change: Change) -> bool:
        return (change.plant, change.item, change.in_progress) == (self.plant, self.item, False)


class Corrections:
    """Follows a traded purchase until an undo or an arrival without a price may have brought some of its value back.

    Expects `Value` to have applied each record.
    """

    def __init__(self, value: Value) -> None:
        self.value = value
        self.findings = value.findings
        self.purchases: dict[int, Purchase] = {}
        self.seen: set[str] = set()

    def apply(self, record: Record) -> None:
        changes = changes_of(record)
        if record.is_correction and record.all("tradeSettled") and not record.moves:
            self.check(record, changes)
        self.purchases = {trade: it for trade, it in self.purchases.items() if self.follow(it, record, changes)}
        trades = record.all("trade", "tradeSettled")
        if len(trades) == 1 and not record.is_undo:
            for change in changes:
                if change.quantity > 0:
                    self.purchases[trades[0].body["tradeId"]] = Purchase(change.plant, change.item)

    def follow(self, purchase: Purchase, record: Record, changes: list[Change]) -> bool:
        """Returns whether the purchase's share is still known."""
        if "price" in record.body("receiptTermsSet"):
            return True
        if (purchase.plant, purchase.item) in self.value.arrivals(record):
            return False
        for change in filter(purchase.concerns, changes):
            if record.is_undo or change.quantity >= 0:
                return False
            left = self.value.quantities[purchase.plant, purchase.item]
            purchase.share_in_stock *= Fraction(left, left - change.quantity)
            purchase.roundings += 1
        return True

    def check(self, record: Record, changes: list[Change]) -> None:
        trade = record.body("tradeCancelled")["trade"]
        if not (purchase := self.purchases.get(trade["tradeId"])):
            return
        difference = record.body("tradeSettled")["terms"]["notional"] - trade["terms"]["notional"]
        share = difference * purchase.share_in_stock
        error = sum(change.value for change in changes if purchase.concerns(change)) - share
        require = self.findings.require
        require(abs(error) <= purchase.roundings, "the stock takes its share of a price correction", (float(share), changes))
        require(abs(total(changes, "CORRECTED")) <= purchase.roundings, "a price correction follows the value", changes)
        if purchase.share_in_stock < 1:
            self.seen.add("late price correction")
