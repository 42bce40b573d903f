"""Follows units into work orders and out of them: as returns, as products, and as recovered parts."""

from collections import Counter, defaultdict

from journal import Event, Lot, Move, Record
from undos import Original, Undos, lots_of


class Production:
    """Expects `Stock` to have applied each record, because a quarantine follows the movement that causes it."""

    def __init__(self, undos: Undos) -> None:
        self.undos = undos
        self.stock = undos.stock
        self.findings = undos.findings
        # By work order, and then by item.
        self.materials: defaultdict[int, defaultdict[int, Original]] = defaultdict(lambda: defaultdict(Original))
        self.undone_products: defaultdict[int, set[Lot]] = defaultdict(set)
        # By product lot. In these runs, one completion makes each product lot.
        self.order_of: dict[Lot, int] = {}
        self.parts: dict[Lot, defaultdict[int, Original]] = {}
        self.products: defaultdict[Lot, Original] = defaultdict(Original)
        self.by_products: defaultdict[Lot, Original] = defaultdict(Original)

    def apply(self, record: Record) -> None:
        for event in record.all("materialsIssued", "operationReported", "workOrderCompleted"):
            self.work(event)
        for event in record.all("materialsReturned"):
            self.undos.take("material return", self.materials[event.order][event.body["material"]["componentId"]], event.moves)
        for event in record.all("completionUndone"):
            self.undo_completion(event)
        if events := record.all("DISASSEMBLY"):
            self.disassemble(events[0].moves, events[1:], is_released=bool(record.all("partsReleased")))

    def work(self, event: Event) -> None:
        materials = self.materials[event.order]
        for move in event.moves:
            if move.sender in self.stock.plant_of:
                materials[move.lot.item].units.append(move.lot)
        made = [move.lot for move in event.moves if move.receiver in self.stock.plant_of]
        if any(lot in self.stock.quarantined for issued in materials.values() for lot in issued.units):
            self.findings.require(
                set(made) <= self.stock.quarantined, "goods made from a quarantined lot are quarantined", made
            )
        if products := [lot for lot in made if lot.item == event.body["workOrder"]["productId"]]:
            self.order_of[products[0]] = event.order
            self.parts[products[0]] = self.backflushed(event) if event.body["workOrder"].get("backflush") else materials
            self.products[products[0]].units += products
            self.by_products[products[0]].units += [lot for lot in made if lot not in products]

    def backflushed(self, event: Event) -> defaultdict[int, Original]:
        """Returns the parts that a completion may contain: those that it consumed, and those of undone completions."""
        parts = defaultdict(Original)
        for move in event.moves:
            if move.sender in self.stock.plant_of:
                parts[move.lot.item].units.append(move.lot)
        for product in sorted(self.undone_products[event.order]):
            for item, built_in in self.parts[product].items():
                parts[item].units += built_in.units
        return parts

    def undo_completion(self, event: Event) -> None:
        products = [move for move in event.moves if move.lot.item == event.body["workOrder"]["productId"]]
        lot = products[0].lot
        if self.order_of.get(lot) != event.order:
            self.undos.take("undone completion", Original(), products)
            return
        self.undone_products[event.order].add(lot)
        self.undos.take("undone completion", self.products[lot], products)
        self.undos.take("undone by-product", self.by_products[lot], [move for move in event.moves if move not in products])

    def disassemble(self, products: list[Move], parts: list[Event], is_released: bool) -> None:
        product = products[0].lot
        self.products[product].remove(lots_of(products))
        for event in parts:
            recovered = lots_of(event.moves)
            if self.stock.is_blocked(product) and not is_released:
                self.findings.require(
                    all(map(self.stock.is_blocked, recovered)), "a blocked product's parts are blocked", recovered
                )
            if product in self.order_of:
                self.recover(recovered, self.parts[product][event.body["assetId"]], is_released)

    def recover(self, recovered: list[Lot], issued: Original, is_released: bool) -> None:
        """Checks that a part returns to a lot that went into the product, or is as restricted as all of those lots."""
        stock = self.stock
        for lot in Counter(recovered) - Counter(issued.units):
            for source in set(issued.units):
                keeps_date = stock.expiry[lot] <= stock.expiry[source] or (is_released and stock.is_expired(source))
                keeps_block = stock.is_blocked(lot) or not stock.is_blocked(source) or is_released
                self.findings.require(keeps_date, "a recovered part keeps its expiry", f"{lot} from {source}")
                self.findings.require(keeps_block, "a recovered part keeps its block", f"{lot} from {source}")
        issued.remove(recovered)
