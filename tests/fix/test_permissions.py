"""Market data follows the permissions of the session's principal."""

import shutil
import signal
import ssl
import subprocess

from cluster import ADMINISTRATOR, Cluster
from gateway import Gateway
from link import Link
from ports import free_port
from subscriber import Subscriber, market_data_request
from venue import ISSUER, Market


def test_a_session_sees_only_the_books_that_it_may_read(pytestconfig, tmp_path, processes, start_engine):
    binary = pytestconfig.getoption("binary")
    cluster = processes.enter_context(Cluster(binary, tmp_path, secure=True))
    cluster.ctl("access", "grant", ADMINISTRATOR, "operator", "--everything")
    cluster.ctl("access", "grant", ADMINISTRATOR, "trader", "--everything")
    cluster.submit(1, {"createAccount": {"accountId": ISSUER, "issuer": True}})
    visible, hidden = Market(cluster), Market(cluster)
    role = ["vendor", "reader", "--market", visible.symbol]
    cluster.ctl("access", "grant", *role)

    subprocess.run([binary, "certs", "client", "vendor", "--dir", cluster.certificates], check=True, capture_output=True)
    certificate, key = f"{cluster.certificates}/vendor.pem", f"{cluster.certificates}/vendor-key.pem"
    sessions = {"PRICES": {"kind": "market_data", "principal": "vendor", "certificate_file": certificate, "key_file": key}}
    # The gateway has its own copy of the CA files, so a revocation reaches only the cluster.
    copies = shutil.copytree(cluster.certificates, tmp_path / "gateway-certificates")
    gateway = Gateway(binary, tmp_path, free_port(), [f"127.0.0.1:{cluster.port}"], sessions, copies)
    tls = ssl.create_default_context(cafile=cluster.certificates / "node-ca.pem")
    tls.load_cert_chain(certificate, key)
    session = start_engine({"PRICES": [Link(processes.enter_context(gateway), tls)]}).sessions["PRICES"]

    session.send("x", "320=list|559=4")
    assert [entry[55] for entry in session.wait_for(320, "list")[0].group(55)] == [visible.symbol, hidden.symbol]
    session.send("V", market_data_request("hidden", hidden.symbol))
    assert [(each[35], each.get(281)) for each in session.wait_for(262, "hidden")] == [("Y", "3")]

    # A denial also ends a request in which many other subscriptions continue indefinitely.
    others = [Market(cluster).symbol for _ in range(32)]
    for symbol in sorted(others)[:-1]:
        cluster.ctl("access", "grant", "vendor", "reader", "--market", symbol)
    session.send("V", f"262=many|263=1|264=0|267=1|269=0|146={len(others)}|" + "|".join(f"55={symbol}" for symbol in others))
    session.wait_for(281, "3", 2)

    subscriber = Subscriber(session, visible)
    visible.place("BUY", 5, 1000)
    visible.place("SELL", 2, 1000)
    subscriber.expect_ledger_book()
    subscriber.expect_ledger_trades()

    # The session continues with a new certificate once the cluster refuses the one that it logged on with.
    for verb in ("revoke", "client"):
        subprocess.run([binary, "certs", verb, "vendor", "--dir", cluster.certificates], check=True, capture_output=True)
    gateway.process.send_signal(signal.SIGHUP)
    session.engine.wait_until(lambda: cluster.status(1).get("security", {}).get("revoked_certificates"), "the revocation")
    visible.place("BUY", 1, 900)
    subscriber.expect_ledger_book()

    cluster.ctl("access", "revoke", *role)
    assert [each[262] for each in session.wait_for(281, "3", 3)] == ["hidden", "many", subscriber.id]
