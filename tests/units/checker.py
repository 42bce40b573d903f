"""Derives the state of every unit from the public events, and compares it with the ledger's reports.

The rules come from the manual. They read no command, and share no code with the ledger.
"""

from corrections import Corrections
from documents import Documents
from journal import Findings, Record
from production import Production
from recorder import Step
from stock import Stock
from undos import Undos
from value import Value

COMMANDS = {
    *("transfer", "postPending", "reverseTransfer", "refundTransfer", "transaction", "postTransaction", "reverseTransaction"),
    *("newOrder", "replaceOrder", "amendOrder", "buyPurchase", "setMarketPhase"),
    *("reportTrade", "confirmTrade", "cancelTrade", "correctTrade"),
    *("receiveStock", "receiveGoods", "issueStock", "moveStock", "scrapStock", "adjustStock", "countStock"),
    *("receivePurchase", "returnPurchase", "disassemble", "salvage"),
    *("releaseWorkOrder", "issueMaterials", "returnMaterials", "reportOperation", "completeWorkOrder", "undoCompletion"),
}
# A trade that is corrected to a smaller quantity counts as a partial cancellation.
UNDOS = (
    "transfer reversal",
    "transaction reversal",
    "trade cancellation",
    "customer return",
    "supplier return",
    "material return",
    "undone completion",
)
DOCUMENTS = {"invoice", *(f"cancelled {kind}" for kind in ("RECEIPT", "ISSUE", "ADJUSTMENT", "COUNT", "SCRAP", "MOVE"))}
CASES = (
    COMMANDS
    | DOCUMENTS
    | {"late price correction"}
    | {f"{extent} {undo}" for extent in ("whole", "partial", "repeated") for undo in UNDOS}
)


class Checker:
    def __init__(self) -> None:
        self.findings = Findings()
        self.stock = Stock(self.findings)
        self.undos = Undos(self.stock)
        self.production = Production(self.undos)
        self.value = Value(self.undos)
        self.corrections = Corrections(self.value)
        self.documents = Documents(self.findings)
        self.commands: set[str] = set()

    def check(self, step: Step) -> None:
        self.findings.sequence = step.sequence
        for record in map(Record, step.records):
            for rules in (self.stock, self.undos, self.production, self.value, self.corrections, self.documents):
                rules.apply(record)
            if record.moves:
                self.findings.require(step.succeeded, "a rejected command moves nothing", record.moves)
                self.commands.update(step.command)
        self.stock.compare(step.report)
        self.value.compare(step.report)

    def missing_cases(self) -> set[str]:
        """Returns the kinds of command and undo that have not moved a unit yet."""
        return CASES - self.commands - self.undos.seen - self.corrections.seen - self.documents.seen
