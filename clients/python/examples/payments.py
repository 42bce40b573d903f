"""A payment service that authorises a payment, then captures it in full or in part, or cancels it.

    python payments.py 127.0.0.1:7401

An authorised payment is a pending transfer: the funds stay in the payer's account but are reserved. The service records each
step and its command id in a local database before sending the command. It can therefore crash at any time: on restart it
retries every step that has no result, and each step takes effect exactly once.
"""

from __future__ import annotations

import sqlite3
import sys
from contextlib import suppress
from decimal import Decimal

from counterfoil import Client, Command, CommandRejected, new_id
from counterfoil.messages import CommandBody, PostPending, Transfer, VoidPending

USD = 1
# An authorisation expires unless it is captured within a week.
HOLD_SECONDS = 7 * 24 * 3600


class Payments:
    def __init__(self, ledger: Client, journal: str) -> None:
        self.ledger = ledger
        self.journal = sqlite3.connect(journal, isolation_level=None)
        self.journal.execute(
            "CREATE TABLE IF NOT EXISTS step (id BLOB PRIMARY KEY, payment BLOB, kind, payer, payee, amount, done)"
        )

    def authorise(self, payer: int, payee: int, amount: Decimal) -> bytes:
        """Reserves the money. Returns the payment's id."""
        payment = new_id()
        self._do(payment, payment, "authorise", payer, payee, amount)
        return payment

    def capture(self, payment: bytes, amount: Decimal) -> None:
        """Pays `amount` to the payee and releases the rest of the reservation."""
        self._do(new_id(), payment, "capture", amount=amount)

    def cancel(self, payment: bytes) -> None:
        """Releases the whole reservation."""
        self._do(new_id(), payment, "cancel")

    def resume(self) -> int:
        """Completes the steps that a crash interrupted. Returns their number."""
        unfinished = self.journal.execute(
            "SELECT id, payment, kind, payer, payee, amount FROM step WHERE done IS NULL ORDER BY id"
        )
        steps = unfinished.fetchall()
        for step in steps:
            # The original caller is no longer waiting. `_send` records the rejection in the database.
            with suppress(CommandRejected):
                self._send(*step)
        return len(steps)

    def _do(self, step: bytes, payment: bytes, kind: str, payer: int = 0, payee: int = 0, amount: Decimal = Decimal(0)) -> None:
        written = (step, payment, kind, payer, payee, str(amount))
        self.journal.execute("INSERT INTO step VALUES (?, ?, ?, ?, ?, ?, NULL)", written)
        self._send(*written)

    def _send(self, step: bytes, payment: bytes, kind: str, payer: int, payee: int, amount: str) -> None:
        body: CommandBody
        if kind == "authorise":
            # A retry must have the same content, even after a crash, so derive the expiry from the id's timestamp.
            expires_at = (int.from_bytes(payment[:6], "big") // 1000 + HOLD_SECONDS) * 1_000_000_000
            body = Transfer(
                debit_account_id=payer,
                credit_account_id=payee,
                asset_id=USD,
                amount=amount,
                pending=True,
                expires_at=expires_at,
            )
        elif kind == "capture":
            body = PostPending(transfer_id=payment, amount=amount)
        else:
            body = VoidPending(transfer_id=payment)
        try:
            self.ledger.execute(Command(body, step))
        except CommandRejected as rejected:
            self.journal.execute("UPDATE step SET done = ? WHERE id = ?", (rejected.rejection.name, step))
            raise
        self.journal.execute("UPDATE step SET done = 'yes' WHERE id = ?", (step,))


def main() -> None:
    with Client(sys.argv[1]) as ledger:
        payments = Payments(ledger, sys.argv[2] if len(sys.argv) > 2 else ":memory:")
        print(f"finished {payments.resume()} steps of the last run")

        order = payments.authorise(payer=1001, payee=1002, amount=Decimal("100.00"))
        payments.capture(order, Decimal("79.90"))
        transfer = ledger.get_transfer(transfer_id=order)
        print(f"captured {transfer.posted_amount}: {transfer.state.name.lower()}")

        abandoned = payments.authorise(payer=1001, payee=1002, amount=Decimal("25.50"))
        payments.cancel(abandoned)
        print(f"cancelled: {ledger.get_transfer(transfer_id=abandoned).state.name.lower()}")

        try:
            payments.authorise(payer=1001, payee=1002, amount=Decimal("1e12"))
        except CommandRejected as rejected:
            print(f"declined: {rejected.rejection.name}")


if __name__ == "__main__":
    main()
