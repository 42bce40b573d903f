"""Value enters at its price, leaves at the average, and otherwise only moves (docs/reference/stock-value.md)."""

from collections import Counter
from fractions import Fraction
from typing import NamedTuple

from cluster import Json
from journal import Record
from recorder import Report
from undos import Original, Undos

PRODUCTION = ("CONSUMED", "MADE", "DISASSEMBLED")
# The events that can take value into the plants or out of them, by cause.
BOUNDARY = {
    "SUPPLIED": ("RECEIPT", "RETURN"),
    "ISSUED": ("ISSUE", "RECEIPT"),
    "TRADED": ("trade", "tradeSettled", "tradeCancelled"),
    "TRANSFERRED": ("transferred", "pendingPosted", "legChanged"),
    "SCRAPPED": ("SCRAP", "operationReported", "workOrderCompleted", "workOrderChanged", "completionUndone"),
    "COUNTED": ("COUNT",),
    "ADJUSTED": ("ADJUSTMENT",),
    "WORK": ("operationReported",),
    "REVALUED": ("stockRevalued",),
    "OPENED": (),
    "CORRECTED": ("transferReversed", "legReversed", "tradeCancelled", "RETURN", "completionUndone"),
}


class Change(NamedTuple):
    plant: int
    item: int
    in_progress: bool
    cause: str
    order: int
    quantity: int
    value: int

    @classmethod
    def of(cls, change: Json) -> "Change":
        cause = change["cause"].removeprefix("STOCK_CAUSE_")
        numbers = (change.get(name, 0) for name in ("workOrderId", "quantity", "value"))
        return cls(change["plantId"], change["itemId"], change.get("inProgress", False), cause, *numbers)


def changes_of(record: Record) -> list[Change]:
    return [Change.of(change) for event in record.all("stockValued") for change in event.body["changes"]]


def total(changes: list[Change], *causes: str) -> int:
    return sum(change.value for change in changes if change.cause in causes)


class Value:
    def __init__(self, undos: Undos) -> None:
        self.undos = undos
        self.stock = undos.stock
        self.findings = undos.findings
        # By plant and item.
        self.quantities: Counter[tuple[int, int]] = Counter()
        self.values: Counter[tuple[int, int]] = Counter()
        self.in_progress: Counter[tuple[int, int]] = Counter()
        self.orders: Counter[int] = Counter()
        self.closed_orders: set[int] = set()
        self.ordered_prices: dict[int, int] = {}
        # By item: its last movement that changed value, and the value per unit in each plant.
        self.last_costs: dict[int, tuple[Original, dict[int, Fraction]]] = {}
        self.routings: dict[int, list[Json]] = {}

    def apply(self, record: Record) -> None:
        if bom := record.body("bomDefined"):
            self.routings[bom["productId"]] = bom["operations"]
        if purchase := record.body("purchaseOrdered").get("purchase"):
            self.ordered_prices[purchase["purchaseId"]] = purchase["terms"]["price"]
        for event in record.all("workOrderChanged"):
            if event.body["change"] == "WORK_ORDER_CHANGE_CLOSE":
                self.closed_orders.add(event.order)
        changes = changes_of(record)
        self.check_conservation(record, changes)
        self.check_prices(record, changes)
        self.check_undone_cost(record, changes)
        if not record.is_undo:
            self.check_averages(record, changes)
        for change in changes:
            if change.in_progress:
                self.in_progress[change.plant, change.item] += change.value
                self.orders[change.order] += change.value
            else:
                self.quantities[change.plant, change.item] += change.quantity
                self.values[change.plant, change.item] += change.value
        self.check_balances(changes)

    def check_conservation(self, record: Record, changes: list[Change]) -> None:
        require = self.findings.require
        require(total(changes, "MOVED") == 0, "a move between plants conserves value", changes)
        for plant in {change.plant for change in changes}:
            own = [change for change in changes if change.plant == plant]
            require(total(own, *PRODUCTION) == 0, "production conserves value", own)
        # A corrected price follows the value, under the causes of the later movements.
        for change in changes:
            if change.cause in BOUNDARY and not (record.is_correction and change.quantity == 0):
                require(
                    record.all(*BOUNDARY[change.cause], "CANCELLATION"), "value enters and leaves only with its cause", change
                )

    def check_prices(self, record: Record, changes: list[Change]) -> None:
        expected = {}
        if price := record.body("receiptTermsSet").get("price"):
            expected["SUPPLIED"] = Fraction(price["amount"] * len(record.moves), price["perQuantity"])
        elif record.all("RECEIPT") and (receipt := record.body("purchaseReceived")):
            expected["SUPPLIED"] = self.ordered_prices[receipt["purchase"]["purchaseId"]] * len(record.moves)
        if revaluation := record.body("stockRevalued"):
            expected["REVALUED"] = revaluation["addedValue"]
        if report := record.body("operationReported"):
            operation = self.routings[report["workOrder"]["productId"]][report.get("operation", 0)]
            seconds = operation["runSeconds"] * (report.get("good", 0) + report.get("scrap", 0))
            expected["WORK"] = Fraction(operation["hourlyCost"] * seconds, 3_600)
        self.findings.compare({cause: total(changes, cause) for cause in expected}, expected, "value enters at its price")
        if not record.is_undo:
            self.check_purchases(record, changes)

    def check_purchases(self, record: Record, changes: list[Change]) -> None:
        paid = Counter()
        for event in record.all("trade", "tradeSettled"):
            plant = self.stock.plant_of.get(event.moves[0].receiver)
            if plant and plant != self.stock.plant_of.get(event.moves[0].sender):
                paid[plant] += event.body.get("terms", event.body)["notional"]
        valued = {plant: total([change for change in changes if change.plant == plant], "TRADED") for plant in paid}
        self.findings.compare(valued, paid, "a purchase enters at its notional")

    def arrivals(self, record: Record) -> set[tuple[int | None, int]]:
        """Returns the plant and the item of each unit that entered a plant."""
        plant_of = self.stock.plant_of.get
        return {(plant_of(it.receiver), it.lot.item) for it in record.moves if plant_of(it.receiver) != plant_of(it.sender)}

    def check_averages(self, record: Record, changes: list[Change]) -> None:
        # The events net an arrival with a departure of the same record, and so do not reveal the average between them.
        arrivals = self.arrivals(record)
        roundings = sum(1 for event in record.events if event.moves)
        for change in changes:
            key = (change.plant, change.item)
            if change.quantity < 0 < self.quantities[key] and key not in arrivals:
                share = Fraction(self.values[key] * change.quantity, self.quantities[key])
                self.findings.require(
                    2 * abs(change.value - share) <= roundings, "units leave at the average", (change, float(share))
                )

    def check_undone_cost(self, record: Record, changes: list[Change]) -> None:
        """Checks an undo that directly follows its original, before another return or a correction can change the cost."""
        if record.is_correction:
            self.last_costs.clear()
            return
        for item in {change.item for change in changes}:
            original, costs = self.last_costs.pop(item, (None, {}))
            events = [event for event in record.events if any(move.lot.item == item for move in event.moves)]
            moved = [change for change in changes if change.item == item and change.quantity]
            if len(events) != 1:
                continue
            if not record.is_undo:
                costs = {change.plant: Fraction(change.value, change.quantity) for change in moved}
                self.last_costs[item] = (self.undos.originals["event", events[0].sequence], costs)
            elif any(original is each for each in self.undos.undone) and original.movements == 1:
                for change in moved:
                    # Goods can return to another plant.
                    for cost in [costs[change.plant]] if change.plant in costs else costs.values():
                        error = abs(change.value - cost * change.quantity)
                        self.findings.require(error <= 1, "an undo has its original's cost", (change, float(cost)))

    def check_balances(self, changes: list[Change]) -> None:
        require = self.findings.require
        units = Counter()
        for location, plant in self.stock.plant_of.items():
            units.update((plant, lot.item) for lot in self.stock.held[location].elements())
        self.findings.compare(self.quantities, units, "every unit in a plant is valued")
        for key in {(change.plant, change.item) for change in changes}:
            value = self.values[key]
            require(value >= 0 if units[key] else value == 0, "only stock has value, and none is negative", (key, value))
        for order, value in self.orders.items():
            require(value == 0 if order in self.closed_orders else value >= 0, "only open orders hold value", (order, value))

    def compare(self, report: Report) -> None:
        rows = {(plant, row["itemId"]): row for plant, values in report.values.items() for row in values}
        compare = self.findings.compare
        compare(
            {key: row.get("closingQuantity", 0) for key, row in rows.items()},
            self.quantities,
            "the valued quantity is reported",
        )
        compare({key: row.get("closingValue", 0) for key, row in rows.items()}, self.values, "the stock's value is reported")
        in_progress = {key: row.get("workInProgress", {}).get("closingValue", 0) for key, row in rows.items()}
        compare(in_progress, self.in_progress, "the work in progress is reported")
