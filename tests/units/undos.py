"""An undo takes back the units that its original moved (docs/reference/lots.md, "Undoing a movement")."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field

from journal import Event, Lot, Move, Record
from stock import Stock

# The other undos specify their lot.
UNDOS_WITH_REPLACEMENTS = (
    "transfer reversal",
    "transaction reversal",
    "trade cancellation",
    "customer return",
    "undone by-product",
)


@dataclass
class Original:
    """The units that a movement has moved and no undo has taken back, in the order of their movement."""

    units: list[Lot] = field(default_factory=list)
    movements: int = 0
    undos: int = 0

    def remove(self, lots: list[Lot]) -> None:
        for lot in lots:
            if lot in self.units:
                del self.units[-1 - self.units[::-1].index(lot)]


def lots_of(moves: list[Move]) -> list[Lot]:
    return [move.lot for move in moves]


class Undos:
    def __init__(self, stock: Stock) -> None:
        self.stock = stock
        self.findings = stock.findings
        self.originals: defaultdict[tuple, Original] = defaultdict(Original)
        self.seen: set[str] = set()
        # The records of receipts and supplier returns, by event.
        self.documents: dict[int, Record] = {}
        # The originals of the latest record's undos.
        self.undone: list[Original] = []

    def apply(self, record: Record) -> None:
        self.undone = []
        for event in record.events:
            if event.kind == "RECEIPT" or event.kind == "RETURN":
                self.documents[event.sequence] = record
            if event.kind == "tradeSettled" and (corrected := event.body.get("correctsTradeId")):
                self.originals["trade", event.body["tradeId"]] = self.originals["trade", corrected]
            if event.moves:
                self.follow(record, event)

    def follow(self, record: Record, event: Event) -> None:
        body = event.body
        match event.kind:
            case "transferred" | "pendingPosted":
                if reversal := record.body("transferReversed"):
                    self.take_last("transfer reversal", self.originals["transfer", reversal["originalId"]], event.moves)
                self.remember(event, "transfer", body["transferId"])
            case "legChanged":
                if reversals := list(record.all("legReversed")):
                    reversal = reversals[-1].body
                    self.take_last(
                        "transaction reversal", self.originals["leg", reversal["originalId"], body["leg"]], event.moves
                    )
                self.remember(event, "leg", body["transactionId"], body["leg"])
            case "trade" | "tradeSettled":
                self.remember(event, "trade", body["tradeId"])
            case "tradeCancelled":
                self.take_last("trade cancellation", self.originals["trade", body["trade"]["tradeId"]], event.moves)
            case "ISSUE":
                self.remember(event, "event", event.sequence)
            case "RECEIPT" if record.returned_delivery:
                self.take_return(self.originals["event", record.returned_delivery], event)
            case "RECEIPT" if receipt := record.body("purchaseReceived"):
                self.remember(event, "purchase", receipt["purchase"]["purchaseId"])
            case "CANCELLATION":
                self.cancel(event)
            case "RETURN":
                purchase = record.body("purchaseReturned")["purchase"]["purchaseId"]
                self.take("supplier return", self.originals["purchase", purchase], event.moves)

    def cancel(self, event: Event) -> None:
        """Restores the units that are left to undo. `Cancellations` checks the units that moved."""
        cancelled = event.body["cancelledSequence"]
        record = self.documents.get(cancelled)
        if record and (returned := record.body("purchaseReturned")):
            self.originals["purchase", returned["purchase"]["purchaseId"]].units += lots_of(event.moves)
        elif record and record.returned_delivery:
            self.originals["event", record.returned_delivery].units += lots_of(event.moves)
        else:
            self.originals["event", cancelled].remove(lots_of(event.moves))

    def remember(self, event: Event, *key: object) -> None:
        self.originals[key].units += lots_of(event.moves)
        self.originals[key].movements += 1
        self.originals["event", event.sequence] = self.originals[key]

    def take_last(self, undo: str, original: Original, moves: list[Move]) -> None:
        # Units that got their number between two issuers come back as a new lot.
        if not {moves[0].sender, moves[0].receiver} <= self.stock.issuers:
            self.take(undo, original, moves, allowed=original.units[-len(moves) :])

    def take_return(self, original: Original, event: Event) -> None:
        is_uncertain = not event.body.get("lot") and len(event.moves) != len(original.units) and len(set(original.units)) > 1
        if is_uncertain and self.stock.has_interchangeable_lots(event.moves[0].lot.item):
            self.undone.append(original)
        else:
            self.take("customer return", original, event.moves)

    def replaced_units(self, moves: list[Move], allowed: list[Lot]) -> list[Lot]:
        """Returns the moved units, with each replacement exchanged for the allowed unit that it replaces."""
        missing = Counter(allowed) - Counter(lots_of(moves))
        foreign = Counter(lots_of(moves)) - Counter(allowed)
        units = []
        for move in moves:
            replaced = next((lot for lot in +missing if foreign[move.lot] and self.stock.may_replace(move, lot)), None)
            if replaced:
                missing[replaced] -= 1
                foreign[move.lot] -= 1
            units.append(replaced or move.lot)
        return units

    def take(self, undo: str, original: Original, moves: list[Move], allowed: list[Lot] | None = None) -> None:
        """Checks an undo that may take any of the `allowed` units, which default to all that are left."""
        allowed = original.units if allowed is None else allowed
        taken = self.replaced_units(moves, allowed) if undo in UNDOS_WITH_REPLACEMENTS else lots_of(moves)
        self.findings.require(Counter(taken) <= Counter(allowed), f"{undo} takes its original's units", f"{taken} of {allowed}")
        if original.undos:
            self.seen.add(f"repeated {undo}")
        else:
            self.seen.add(f"{'whole' if len(taken) == len(original.units) else 'partial'} {undo}")
        self.undone.append(original)
        original.undos += 1
        original.remove(taken)
