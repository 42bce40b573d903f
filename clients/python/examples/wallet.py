"""A wallet service: split payments, card holds, refunds, currency exchange, statements and a trial balance.

    python wallet.py 127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403

The service has no database. Accounts have names, and each operation has a key, such as an order number. The ledger executes a
key once, so any call can be repeated after a timeout or a crash. Running this program again changes nothing.
"""

from __future__ import annotations

import sys
from calendar import monthrange
from datetime import date, timedelta
from decimal import Decimal

from counterfoil import Amount, Client
from counterfoil.messages import (
    AccountType,
    AssetKind,
    CreateAsset,
    Leg,
    OpenAccount,
    PostTransaction,
    ReverseTransaction,
    Transaction,
)

BANK, EXCHANGE, FEES = "acme:bank", "acme:exchange", "acme:fees"
FEE_RATE = Decimal("0.025")
CENT = Decimal("0.01")


def account(customer: str) -> str:
    return f"acme:customers:{customer}"


def leg(payer: str, payee: str, amount: Amount, currency: str = "USD") -> Leg:
    return Leg(debit_account=payer, credit_account=payee, asset_id=currency, amount=amount)


class Wallet:
    def __init__(self, ledger: Client) -> None:
        self.ledger = ledger

    def set_up(self) -> None:
        """Creates the euro and the company's accounts. The demo data of `counterfoil dev` already has the dollar."""
        self.ledger.execute(CreateAsset(asset_id=978, code="EUR", scale=2, kind=AssetKind.CURRENCY), key="create:EUR")
        self.ledger.execute(OpenAccount(name=BANK, type=AccountType.ASSET), key="open:bank")
        self.ledger.execute(OpenAccount(name=FEES, type=AccountType.REVENUE), key="open:fees")
        # An issuer may go below zero, so the company can sell a currency before it has bought any.
        self.ledger.execute(OpenAccount(name=EXCHANGE, type=AccountType.EQUITY, issuer=True), key="open:exchange")

    def sign_up(self, customer: str) -> None:
        self.ledger.execute(OpenAccount(name=account(customer), type=AccountType.LIABILITY), key=f"sign-up:{customer}")

    def top_up(self, key: str, day: date, customer: str, amount: Amount) -> None:
        legs = [leg(BANK, account(customer), amount)]
        self.ledger.execute(Transaction(legs=legs, memo="Top-up", effective_date=day), key=key)

    def pay(self, key: str, day: date, customer: str, merchant: str, price: Decimal, memo: str) -> None:
        """Splits the price between the merchant and the company. Both legs succeed, or neither does."""
        fee = (price * FEE_RATE).quantize(CENT)
        legs = [leg(account(customer), account(merchant), price - fee), leg(account(customer), FEES, fee)]
        self.ledger.execute(Transaction(legs=legs, memo=memo, effective_date=day), key=key)

    def refund(self, key: str, day: date, payment: str, amount: Amount) -> None:
        """Returns part of the merchant's leg of a payment, and none of the fee."""
        refund = ReverseTransaction(original_key=payment, amounts=[amount, 0], memo="Refund", effective_date=day)
        self.ledger.execute(refund, key=key)

    def hold(self, key: str, customer: str, merchant: str, amount: Amount, memo: str) -> None:
        """Reserves an amount for a week."""
        legs = [leg(account(customer), account(merchant), amount)]
        self.ledger.execute(Transaction(legs=legs, memo=memo, pending=True, expires_after_seconds=timedelta(days=7)), key=key)

    def capture(self, key: str, day: date, hold: str, amount: Amount, *, final: bool) -> None:
        """Pays part of a hold to its merchant. The final capture releases the rest."""
        capture = PostTransaction(transaction_key=hold, amounts=[amount], keep_pending=not final, effective_date=day)
        self.ledger.execute(capture, key=key)

    def buy_euros(self, key: str, day: date, customer: str, dollars: Decimal, rate: Decimal) -> None:
        euros = (dollars * rate).quantize(CENT)
        legs = [leg(account(customer), EXCHANGE, dollars), leg(EXCHANGE, account(customer), euros, "EUR")]
        self.ledger.execute(Transaction(legs=legs, memo=f"Exchange at {rate}", effective_date=day), key=key)

    def print_statement(self, customer: str, year: int, month: int) -> None:
        first, last = date(year, month, 1), date(year, month, monthrange(year, month)[1])
        statement = self.ledger.get_statement(account_id=account(customer), from_date=first, through_date=last)
        print(f"Statement for {customer}, {first} to {last}")
        for line in statement.lines:
            other = ", ".join(party.name for party in line.counterparties)
            print(f"  {line.effective_date}  {line.memo:<18}{other:<24}{line.amount:>+9.2f} {line.asset_code}")
        for balance in statement.balances:
            print(f"  {balance.asset_code}: opening {balance.opening:.2f}, closing {balance.closing:.2f}")

    def print_trial_balance(self, through: date) -> None:
        report = self.ledger.get_trial_balance(name_prefix="acme", through_date=through)
        print(f"{f'Trial balance at {through}':<31}{'Debit':>9}{'Credit':>9}")
        for row in report.rows:
            print(f"  {row.name:<26}{row.asset_code}{row.debit:>9.2f}{row.credit:>9.2f}")
        for total in report.totals:
            print(f"  {'Total':<26}{total.asset_code}{total.debit:>9.2f}{total.credit:>9.2f}")


def main(endpoints: str) -> None:
    with Client(endpoints) as ledger:
        wallet = Wallet(ledger)
        wallet.set_up()
        for customer in ("ann", "bookshop", "hotel"):
            wallet.sign_up(customer)

        wallet.top_up("deposit-1", date(2026, 2, 27), "ann", "500.00")
        wallet.pay("order-1001", date(2026, 3, 2), "ann", "bookshop", Decimal("40.00"), "Two novels")
        wallet.hold("booking-77", "ann", "hotel", "200.00", "Hotel stay")
        wallet.capture("booking-77/room", date(2026, 3, 9), "booking-77", "120.00", final=False)
        wallet.capture("booking-77/dinner", date(2026, 3, 10), "booking-77", "35.50", final=True)
        wallet.refund("order-1001/refund", date(2026, 3, 16), "order-1001", "15.00")
        wallet.buy_euros("exchange-1", date(2026, 3, 20), "ann", Decimal("100.00"), Decimal("0.92"))

        wallet.print_statement("ann", 2026, 3)
        wallet.print_trial_balance(date(2026, 3, 31))


if __name__ == "__main__":
    main(sys.argv[1])
