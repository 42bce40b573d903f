"""Where each unit is, when it expires, and whether it is blocked (docs/reference/lots.md)."""

import math
from collections import Counter, defaultdict

from cluster import Json
from journal import Event, Findings, Lot, Move, Record
from recorder import Report

NEVER = math.inf
WRITE_OFFS = ("SCRAP", "COUNT", "ADJUSTMENT")
MAY_NAME_BLOCKED_LOT = (*WRITE_OFFS, "MOVE", "DISASSEMBLY")


class Stock:
    def __init__(self, findings: Findings) -> None:
        self.findings = findings
        self.today = 0
        self.items: set[int] = set()
        self.issuers: set[int] = set()
        self.plant_of: dict[int, int] = {}
        # For an issuer: the units that it received and has not sent back.
        self.held: defaultdict[int, Counter[Lot]] = defaultdict(Counter)
        self.expiry: defaultdict[Lot, float] = defaultdict(lambda: NEVER)
        self.quarantined: set[Lot] = set()
        # For each sender of the latest record: the units that it still held after each of its movements.
        self.kept: dict[int, Counter[Lot]] = {}

    def is_expired(self, lot: Lot) -> bool:
        return self.expiry[lot] < self.today

    def is_blocked(self, lot: Lot) -> bool:
        return lot in self.quarantined or self.is_expired(lot)

    def lots(self, account: int, item: int) -> list[Lot]:
        return [lot for lot in +self.held[account] if lot.item == item]

    def may_replace(self, move: Move, missing: Lot) -> bool:
        """Returns whether an undo may take a unit instead of one that its original moved."""
        if move.sender in self.issuers or self.kept[move.sender][missing]:
            return False
        is_alike = move.lot.item == missing.item and self.expiry[move.lot] == self.expiry[missing]
        return is_alike and not self.is_blocked(move.lot) and not self.is_blocked(missing)

    def has_interchangeable_lots(self, item: int) -> bool:
        dated = {lot for lot, day in self.expiry.items() if day != NEVER}
        return all(lot.item != item for lot in dated | self.quarantined)

    def apply(self, record: Record) -> None:
        self.today = record.day
        self.kept = {}
        suspects = set()
        for event in record.events:
            self.define(event)
            self.check_postings(event)
            for move in event.moves:
                if move.sender not in self.issuers:
                    self.check_departure(record, event, move)
                elif self.may_be_blocked_unit(record, event, move):
                    suspects.add(move.lot)
                self.held[move.sender] -= Counter([move.lot])
                self.held[move.receiver][move.lot] += 1
            for sender in {move.sender for move in event.moves}:
                self.kept[sender] = self.kept.get(sender, self.held[sender]) & self.held[sender]
            if event.kind == "lotSet":
                self.set_lot(record, event.body["set"])
        self.findings.require(suspects <= self.quarantined, "units that may be blocked ones are quarantined", suspects)
        if day := record.body("receiptTermsSet").get("expiresDay"):
            self.expiry[record.moves[0].lot] = day

    def define(self, event: Event) -> None:
        if event.kind == "accountCreated" and event.body.get("issuer"):
            self.issuers.add(event.body["accountId"])
        elif event.kind == "itemDefined" and event.body.get("lotTracked"):
            self.items.add(event.body["assetId"])
        elif event.kind == "plantDefined":
            self.plant_of |= dict.fromkeys(event.body["locationIds"], event.body["plantId"])

    def check_postings(self, event: Event) -> None:
        posted = Counter()
        for posting in event.postings:
            if posting["assetId"] in self.items:
                posted[posting["accountId"], posting["assetId"]] += posting.get("amount", 0)
        moved = Counter((move.receiver, move.lot.item) for move in event.moves)
        moved.subtract((move.sender, move.lot.item) for move in event.moves)
        self.findings.compare(moved, posted, "every posted unit has a lot")

    def check_departure(self, record: Record, event: Event, move: Move) -> None:
        require = self.findings.require
        require(self.held[move.sender][move.lot] > 0, "the sender holds the unit", move)
        named = event.body.get("lot") if event.kind.isupper() else None
        require(named in (None, move.lot.number), "the specified lot moves", move)
        if move.sender not in self.plant_of:
            return
        usable = [lot for lot in self.lots(move.sender, move.lot.item) if not self.is_blocked(lot)]
        # A write-off is always posted, and makes nothing available.
        is_forced = event.kind in WRITE_OFFS and not usable
        may_be_blocked = event.kind in ("RETURN", "CANCELLATION", "completionUndone") or (
            named and event.kind in MAY_NAME_BLOCKED_LOT
        )
        require(is_forced or may_be_blocked or not self.is_blocked(move.lot), "blocked units stay in their location", move)
        if not named and not record.is_undo:
            require(all(self.expiry[move.lot] <= self.expiry[lot] for lot in usable), "first expired, first out", move)

    def may_be_blocked_unit(self, record: Record, event: Event, move: Move) -> bool:
        """Returns whether a unit without a lot number came from an issuer with blocked units, or was found beside some."""
        is_new = move.lot.number == f"L{event.sequence}"
        is_made = "workOrder" in event.body or event.kind == "DISASSEMBLY"
        is_bought = record.all("purchaseReceived") or "price" in record.body("receiptTermsSet")
        if not is_new or is_made or is_bought or move.receiver in self.issuers:
            return False
        sources = [move.sender, move.receiver] if event.kind in ("COUNT", "ADJUSTMENT") else [move.sender]
        return any(self.is_blocked(lot) for account in sources for lot in self.lots(account, move.lot.item))

    def set_lot(self, record: Record, change: Json) -> None:
        """Derives a lot's status from the change alone, and ignores the status in the event."""
        lot = Lot.of(change)
        if "quarantine" in change:
            self.quarantined.add(lot)
        elif "release" in change:
            self.findings.require(not record.moves, "a movement releases no lot", lot)
            self.quarantined.discard(lot)
        else:
            day = change.get("expiresDay", NEVER)
            self.findings.require(not record.moves or self.expiry[lot] in (day, NEVER), "a movement changes no date", lot)
            if self.is_expired(lot) and day >= self.today:
                self.quarantined.add(lot)
            self.expiry[lot] = day

    def compare(self, report: Report) -> None:
        reported = Counter()
        for row in report.lots:
            status = (row.get("expiresDay", NEVER), row.get("expired", False), row.get("quarantined", False))
            reported[row["accountId"], Lot.of(row), status] += row["quantity"]
        expected = {}
        levels = Counter()
        for account in self.held.keys() - self.issuers:
            for lot, quantity in self.held[account].items():
                expected[account, lot, (self.expiry[lot], self.is_expired(lot), lot in self.quarantined)] = quantity
                if account in self.plant_of:
                    levels[account, lot.item, "blocked" if self.is_blocked(lot) else "usable"] += quantity
        self.findings.compare(reported, expected, "ListLots has each unit's lot, expiry and block")
        self.compare_levels([level for plant in report.stock.values() for level in plant], levels)

    def compare_levels(self, levels: list[Json], expected: Counter) -> None:
        reported = {}
        for level in levels:
            for row in level.get("locations", []):
                reported[row["locationId"], level["assetId"], "blocked"] = row.get("blocked", 0)
                reported[row["locationId"], level["assetId"], "usable"] = row.get("available", 0) + row.get("reserved", 0)
                self.findings.require(row.get("available", 0) >= 0, "only usable units are reserved", row)
        self.findings.compare(reported, expected, "ListStock counts the blocked and the usable units")
