"""A forked child either works or raises at once, exits normally, and leaves its parent working."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable

import pytest
from fake_node import FakeNode

PROGRAM = """
import asyncio, os, signal, sys
from counterfoil import AsyncClient, Client, UsedAfterFork
from counterfoil.messages import MassCancel

endpoint, before = sys.argv[1:]
command = MassCancel(account_id=1)

async def call_async():
    async with AsyncClient(endpoint) as other:
        await other.execute(command)

client = Client(endpoint)
uses = [lambda: client.execute(command), lambda: Client(endpoint).execute(command), lambda: asyncio.run(call_async())]
if before == "open":
    session = client.session()
    session.send(command).result()
    uses.append(lambda: session.send(command))
elif before == "closed":
    with Client(endpoint) as other:
        other.execute(command)
elif before == "asyncio":
    asyncio.run(call_async())

child = os.fork()
if not child:
    signal.alarm(30)
    outcomes = set()
    for use in uses:
        try:
            use()
            outcomes.add("works")
        except UsedAfterFork:
            outcomes.add("raises")
    client.close()
    print(*outcomes, flush=True)
    sys.exit()
print(os.waitpid(child, 0)[1])
for use in uses:
    use()
"""


@pytest.mark.parametrize(
    ("before", "outcome"), [("unused", "works"), ("open", "raises"), ("closed", "raises"), ("asyncio", "raises")]
)
def test_a_client_after_a_fork(fake_node: Callable[[], FakeNode], before: str, outcome: str) -> None:
    command = [sys.executable, "-c", PROGRAM, fake_node().endpoint, before]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert (done.returncode, done.stdout.split()) == (0, [outcome, "0"]), done.stderr
