"""A client with only generated stubs and the Python example's channel loses and doubles nothing while leaders fail.

The client has no retry loop: any error that gRPC returns fails the test.
"""

import os
import signal
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import grpc
from place_order import connect, messages, services

queries, query_services = grpc.protos_and_services("counterfoil/v1/queries.proto")

KILLS = 20
WRITERS = 8
# Accounts and an asset of the demo data.
ISSUER, PAYEE, USD = 1, 1002, 1


class Client:
    """Transfers one cent at a time from several threads, and reads the balance after each transfer."""

    def __init__(self, channel):
        self.commands = services.CommandServiceStub(channel)
        self.queries = query_services.QueryServiceStub(channel)
        self.opening_balance = self.balance()
        self.results = []
        self.stopped = threading.Event()

    def balance(self):
        balances = self.queries.GetAccount(queries.GetAccountRequest(account_id=PAYEE)).balances
        return next(balance.posted for balance in balances if balance.asset_id == USD)

    def write(self):
        transfer = messages.Transfer(debit_account_id=ISSUER, credit_account_id=PAYEE, asset_id=USD, amount=1)
        try:
            while not self.stopped.is_set():
                command = messages.Command(id=uuid.uuid4().bytes, transfer=transfer)
                result = self.commands.Execute(messages.ExecuteRequest(command=command)).result
                assert (result.id, result.rejection) == (command.id, 0)
                self.results.append(result)
                acknowledged = len(self.results)
                assert self.balance() >= self.opening_balance + acknowledged
        finally:
            self.stopped.set()

    def wait_for_progress(self, cluster):
        goal = len(self.results) + 10 * WRITERS
        cluster.wait_for("more transfers", lambda: len(self.results) >= goal or self.stopped.is_set())

    def transfers(self):
        """Yields the id and sequence of each of the payee's transfers."""
        request = queries.ListTransfersRequest(account_id=PAYEE, asset_id=USD)
        while True:
            page = self.queries.ListTransfers(request)
            yield from ((transfer.transfer_id, transfer.sequence) for transfer in page.transfers)
            if not page.next_page_token:
                return
            request.page.token = page.next_page_token


@contextmanager
def writing_client(cluster):
    """Runs a client. Afterwards, checks that the ledger has exactly the acknowledged transfers."""
    with connect(cluster.endpoints.split(",")) as channel, ThreadPoolExecutor(WRITERS) as pool:
        client = Client(channel)
        earlier = list(client.transfers())
        writers = [pool.submit(client.write) for _ in range(WRITERS)]
        try:
            client.wait_for_progress(cluster)
            yield client
        finally:
            client.stopped.set()
        for writer in writers:
            writer.result()
        acknowledged = [(result.id, result.position.sequence) for result in client.results]
        assert sorted(client.transfers()) == sorted(earlier + acknowledged)
        assert client.balance() == client.opening_balance + len(acknowledged)


def kill_leader(cluster, client):
    leader = cluster.leader()
    pid = cluster.pid(leader)
    cluster.kill(leader)
    cluster.wait_for("the node's restart", lambda: cluster.pid(leader) != pid and cluster.status(leader))
    client.wait_for_progress(cluster)


def test_leader_kills(cluster):
    with writing_client(cluster) as client:
        for _ in range(KILLS):
            if not client.stopped.is_set():
                kill_leader(cluster, client)
    duplicates = sum(result.duplicate for result in client.results)
    print(f"{KILLS} kills, {len(client.results)} transfers, {duplicates} of them retried after they were applied")
    assert duplicates > 0, "no kill interrupted a command, so the test proves nothing"


def test_a_hung_leader(cluster):
    with writing_client(cluster) as client:
        pid = cluster.pid(cluster.leader())
        os.kill(pid, signal.SIGSTOP)
        try:
            client.wait_for_progress(cluster)
        finally:
            os.kill(pid, signal.SIGCONT)
