"""A mixed load: transfers, transactions, holds, trades with fees, and stock movements."""

import http.client
import random
from collections.abc import Iterator

from cluster import Cluster, Json, Refused
from sample import AAPL, ANN, BOB, BOLT, CUSTOMER, FEES, ISSUER, SHELF, SUPPLIER, USD, YARD, fill
from support import wait_until

# Assets with the smallest and the largest scale, and an account whose number exceeds a signed 64-bit integer.
COARSE, FINE, LARGEST_ACCOUNT = 100, 101, 2**64 - 2
LARGEST_AMOUNT = 2**63 - 1
# Text with a special meaning in SQL, COPY, CSV or JSON. Only a command's key may contain control characters.
MEMO = '\\N \\. \\u0000 \'); DROP TABLE postings; -- "é", 😀\\'
KEY = "a key with NUL \0, a tab \t and\r\n\\.\nlines"


def prepare(cluster: Cluster) -> None:
    """Loads the console's sample data, and values at the limits of the export schema's types."""
    fill(cluster)
    cluster.submit(1, {"createAccount": {"accountId": str(LARGEST_ACCOUNT)}})
    cluster.submit(1, {"assignSelfTradeGroup": {"accountId": str(LARGEST_ACCOUNT), "group": "DESK"}})
    cluster.submit(1, {"transaction": {"legs": [move(ANN, BOB, 1)], "force": True}})
    for asset, scale in ((COARSE, 0), (FINE, 12)):
        cluster.submit(1, {"createAsset": {"assetId": asset, "code": f"SCALE{scale}", "scale": scale, "kind": "SECURITY"}})
        cluster.submit(1, {"setAccountAsset": {"accountId": ANN, "assetId": asset, "balanceMax": str(LARGEST_AMOUNT)}})
        cluster.submit(1, *({"transfer": move(ISSUER, LARGEST_ACCOUNT, amount, asset)} for amount in (1, LARGEST_AMOUNT - 1)))
    transaction = {"legs": [move(ANN, BOB, 1)], "memo": MEMO, "metadata": [{"key": "note", "value": MEMO}]}
    cluster.call(1, "CommandService/Submit", {"commands": [{"key": KEY, "transaction": transaction}]})


def move(debit: int, credit: int, amount: int, asset: int = USD) -> Json:
    return {"debitAccountId": str(debit), "creditAccountId": str(credit), "assetId": asset, "amount": str(amount)}


def commands(cluster: Cluster, generator: random.Random) -> Iterator[Json]:
    """Yields one round of the load. Some holds and orders stay open, so that reservations are not zero."""
    payer, payee = generator.sample([ANN, BOB], 2)
    amount, quantity = generator.randint(2, 9_999), generator.randint(1, 9)
    yield {"transfer": move(ISSUER, payer, 200_000)}
    yield {"transfer": move(ISSUER, payee, quantity, AAPL)}
    yield {"transaction": {"legs": [move(payer, payee, amount), move(payer, FEES, 3)], "memo": MEMO}}
    hold = cluster.id()
    yield {"id": hold, "transaction": {"legs": [move(payer, payee, amount)], "pending": True}}
    capture = {"transactionId": hold, "amounts": [amount // 2], "keepPending": generator.random() < 0.5}
    yield generator.choice([{"postTransaction": capture}, {"voidTransaction": {"transactionId": hold}}])
    yield {"transfer": move(payee, payer, amount) | {"pending": True}}
    for account, side in ((ANN, "SELL"), (BOB, "BUY")):
        price = generator.randint(18_720, 18_730)
        yield {"newOrder": {"marketId": 1, "accountId": account, "side": side, "quantity": quantity, "limitPrice": price}}
    stock = {"assetId": BOLT, "quantity": quantity}
    yield {"receiveStock": stock | {"locationId": SHELF, "fromAccountId": SUPPLIER}}
    yield {"moveStock": stock | {"fromLocationId": SHELF, "toLocationId": YARD}}
    yield {"issueStock": stock | {"locationId": YARD, "toAccountId": CUSTOMER}}


def submit_round(cluster: Cluster, generator: random.Random) -> None:
    """Submits one round, and retries it with the same ids across failovers. Commands may be rejected."""
    request = {"commands": [{"id": cluster.id(), **command} for command in commands(cluster, generator)]}

    def submit() -> bool:
        try:
            return bool(cluster.call(generator.choice(cluster.members), "CommandService/Submit", request))
        except (OSError, http.client.HTTPException):
            return False
        except Refused as error:
            if "UNAVAILABLE" not in str(error):
                raise
            return False

    wait_until(submit, "the cluster to accept commands")
