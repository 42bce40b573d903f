"""The webhook sink: filters, the handling of responses, the cursor file and TLS."""

import ssl

from cluster import Cluster
from ledger import open_accounts
from receiver import ENDLESS_BODY, HANG
from sample import ANN
from support import wait_until

# A type of which the ledger has few events, and whose last event is far from the end.
ASSETS = ("--event", "asset_created")


def test_filters_select_events_and_the_cursor_passes_the_others(cluster, receiver, export):
    def deliveries(*options):
        receiver.requests.clear()
        receiver.cursor_file.unlink(missing_ok=True)
        export(*receiver.options(), *options).run()
        assert receiver.cursor() == int(cluster.call(1, "QueryService/ListAccounts", {})["position"]["sequence"])
        return receiver.events()

    assets = deliveries(*ASSETS)
    assert [event["data"]["assets"][0]["asset"] for event in assets[:2]] == ["USD", "AAPL"]
    assert deliveries(*ASSETS, "--from-sequence", str(assets[2]["data"]["sequence"])) == assets[2:]
    events = deliveries("--event", "account_created,account_described", "--account", str(ANN))
    assert [(event["type"], event["data"]["accounts"][0]["account_id"]) for event in events] == [
        ("account_created", str(ANN)),
        ("account_described", str(ANN)),
    ]
    events = deliveries(
        "--event", "account_described", "--account", "customers", "--account", "revenue:fees", "--account", "ban"
    )
    assert [event["data"]["accounts"][0]["account"] for event in events] == ["revenue:fees", "customers:ann", "customers:bob"]
    assert "unknown event type" in export(*receiver.options(), "--event", "transfer").run(exit_code=2)


def test_an_account_gets_no_balance_or_order_of_another(receiver, export):
    export(*receiver.options(), "--account", str(ANN)).run()
    events = [event["data"] for event in receiver.events()]
    for table in ("postings", "orders"):
        assert {row["account_id"] for event in events for row in event.get(table, [])} == {str(ANN)}
    trades = [row for event in events for row in event.get("trades", [])]
    assert trades
    for trade in trades:
        own, other = ("buy", "sell") if trade["buyer_account_id"] == str(ANN) else ("sell", "buy")
        assert trade[f"{own}er_account_id"] == str(ANN)
        assert trade[f"{own}er_fee"] is not None
        assert {value for column, value in trade.items() if column.startswith(other)} == {None}


def test_a_payee_gets_its_voided_and_expired_holds(pytestconfig, tmp_path, receiver, export):
    with Cluster(pytestconfig.getoption("binary"), tmp_path / "cluster", size=1) as cluster:
        cluster.leader()
        open_accounts(cluster)

        def hold(payee, **terms):
            transfer = {"debitAccountId": "bank", "creditAccountId": payee, "assetId": "GOLD", "amount": 5, "pending": True}
            return cluster.submit(1, {"transfer": transfer | terms})[0]["id"]

        def state(transfer_id):
            return cluster.call(1, "QueryService/GetTransfer", {"transferId": transfer_id})["state"]

        def deliveries():
            receiver.requests.clear()
            export(*receiver.options(), "--account=ann", "--event=pending_voided,pending_expired").run(endpoint)
            assert not any("postings" in event["data"] for event in receiver.events())
            return [(row["change"], row["credit_account"]) for it in receiver.events() for row in it["data"]["transactions"]]

        endpoint = f"--endpoint={cluster.endpoints}"
        holds = [hold("ann"), hold("bob")]
        assert deliveries() == []
        cluster.submit(1, *({"voidPending": {"transferId": it}} for it in holds))
        expiring = hold("ann", expiresAfterSeconds=1)
        wait_until(lambda: state(expiring) == "TRANSFER_STATE_EXPIRED", "the hold to expire")
        assert deliveries() == [("voided", "ann"), ("expired", "ann")]


def test_a_failed_delivery_is_retried_before_the_next(receiver, export):
    receiver.responses = [(204, {}), (500, {}), (307, {"Location": "/moved"}), (429, {"Retry-After": "2"}), (HANG, {})]
    log = export(*receiver.options(), *ASSETS, "--receiver-timeout", "2").run()
    first, *attempts = receiver.requests[:6]
    assert {request.id for request in attempts} == {str(int(first.id) + 1)}
    assert all(request.path.startswith("/hook") for request in receiver.requests)
    assert attempts[3].timestamp >= attempts[2].timestamp + 2
    assert all(text in log for text in ("HTTP 500", "redirects are not followed", "timed out"))


def test_an_endless_response_is_not_read(receiver, export):
    receiver.responses = [(ENDLESS_BODY, {})]
    export(*receiver.options(), *ASSETS, "--receiver-timeout", "3600").run()
    assert len(receiver.requests) == len(receiver.events()) > 1


def test_gone_stops_the_export_and_a_restart_resumes_it(receiver, export):
    receiver.responses = [(204, {}), (204, {}), (410, {})]
    exporter = export(*receiver.options(), *ASSETS)
    assert "410 Gone" in exporter.run(exit_code=1)
    assert len(receiver.requests) == 3
    exporter.run()
    assert receiver.requests[3].id == receiver.requests[2].id


def test_a_cursor_file_in_use_or_corrupt_is_refused(receiver, export):
    first, second = (export(*receiver.options(), *ASSETS) for _ in range(2))
    first.start()
    first.wait_until(receiver.cursor, "the cursor to be saved")
    assert "another exporter" in second.run(exit_code=1)
    first.kill()
    receiver.cursor_file.write_text("{")
    assert "corrupt" in second.run(exit_code=1)


def test_an_https_receiver_is_verified(receiver, export, certificates):
    receiver.crash()
    receiver.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    receiver.tls.load_cert_chain(certificates / "node.pem", certificates / "node-key.pem")
    receiver.start()
    exporter = export(*receiver.options(), *ASSETS)
    exporter.start()
    exporter.wait_until(lambda: "UnknownIssuer" in exporter.log(), "the certificate to be rejected")
    exporter.kill()
    assert not receiver.requests
    exporter.run("--receiver-ca-file", certificates / "node-ca.pem")
    assert receiver.events()
