"""The PostgreSQL sink: values, lost commits, failovers, concurrent exporters, TLS and errors."""

import random
import socket
from contextlib import closing
from urllib.parse import quote

import pytest

from ledger import last_sequence
from oracle import assert_balances
from ports import free_port
from postgres import PASSWORD, Proxy
from support import wait_until
from workload import KEY, MEMO, submit_round


def test_text_and_the_schema_name_are_never_interpreted(cluster, postgres, export):
    export("postgres", "--to", postgres.url(), "--schema", 'My "ledger"; --').run()
    schema = '"My ""ledger""; --"'
    assert_balances(cluster, postgres.rows, f"{schema}.postings")
    rows = postgres.rows(f"SELECT command_key, memo, metadata FROM {schema}.transactions WHERE command_key IS NOT NULL")
    assert rows == [(KEY.replace("\0", "\ufffd"), MEMO, {"note": MEMO})]


@pytest.mark.parametrize("fault", ["lose-request", "lose-response", "hang"])
def test_an_interrupted_commit_is_applied_once(cluster, postgres, schema, export, fault):
    timeout = ["--database-timeout", "2"] if fault == "hang" else []
    with closing(Proxy(postgres.port, fault)) as proxy:
        log = export("postgres", "--to", postgres.url("sslmode=disable", proxy.port), "--schema", schema, *timeout).run()
    assert proxy.injected.is_set()
    assert ("timed out" if timeout else "failed to write") in log
    assert_balances(cluster, postgres.rows, f"{schema}.postings")


def test_hung_read_only_and_stopped_hosts_are_skipped(cluster, postgres, schema, export):
    with socket.create_server(("127.0.0.1", 0)) as hung, closing(Proxy(postgres.port, "read-only")) as standby:
        ports = (hung.getsockname()[1], standby.port, free_port(), postgres.port)
        hosts = ",".join(f"127.0.0.1:{port}" for port in ports)
        url = f"postgresql://exporter@{hosts}/ledger?sslmode=disable&connect_timeout=2"
        export("postgres", "--to", url, "--schema", schema).run()
    assert_balances(cluster, postgres.rows, f"{schema}.postings")


def test_a_stopped_host_does_not_hide_a_wrong_password(postgres, export):
    url = f"postgresql://exporter@127.0.0.1:{postgres.port},127.0.0.1:{free_port()}/ledger"
    assert "password authentication failed" in export("postgres", "--to", url, password="wrong").run(exit_code=1)


def test_an_idle_export_rewrites_the_rows_that_a_failover_lost(cluster, postgres, schema, export):
    exporter = export("postgres", "--to", postgres.url(f"application_name={schema}"), "--schema", schema)
    exporter.start()
    end = last_sequence(cluster)
    exporter.wait_until(lambda: postgres.cursor(schema) >= end, "the export")
    # The advisory lock makes the next session wait until the rows are lost.
    postgres.execute(
        f"SELECT pg_advisory_xact_lock({int.from_bytes(b'counterf', 'big')}); "
        f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '{schema}'; "
        f"DROP SCHEMA {schema} CASCADE"
    )
    exporter.wait_until(lambda: postgres.cursor(schema) >= end, "the lost rows")
    assert_balances(cluster, postgres.rows, f"{schema}.postings")


def test_one_of_two_exporters_stops(cluster, postgres, schema, export):
    exporters = [export("postgres", "--to", postgres.url(), "--schema", schema) for _ in range(2)]
    for exporter in exporters:
        exporter.start()
    generator = random.Random(1)

    def one_has_stopped():
        submit_round(cluster, generator)
        return not all(exporter.is_running() for exporter in exporters)

    wait_until(one_has_stopped, "an exporter to stop")
    stopped, running = sorted(exporters, key=lambda exporter: exporter.is_running())
    assert stopped.wait() == 1
    assert "another exporter" in stopped.log()
    end = int(cluster.call(1, "QueryService/ListAccounts", {})["position"]["sequence"])
    running.wait_until(lambda: postgres.rows(f"SELECT sequence FROM {schema}.export_cursor")[0][0] >= end, "the export")
    assert_balances(cluster, postgres.rows, f"{schema}.postings")


def test_each_sslmode_verifies_what_it_promises(postgres, schema, export, certificates):
    issuer, other = (f"sslrootcert={certificates}/{name}-ca.pem" for name in ("node", "client"))
    # The connection goes to `hostaddr`, and the certificate is checked against the URL's host.
    for host, query, error in [
        ("127.0.0.1", f"sslmode=verify-full&{issuer}&channel_binding=require", ""),
        ("other.invalid", f"sslmode=verify-full&{issuer}", "not valid for name"),
        ("127.0.0.1", "sslmode=verify-full", "UnknownIssuer"),
        ("other.invalid", f"sslmode=verify-ca&{issuer}", ""),
        ("127.0.0.1", f"sslmode=verify-ca&{other}", "UnknownIssuer"),
        ("127.0.0.1", f"sslmode=require&{other}", "UnknownIssuer"),
        # Without sslmode, only a URL that names loopback is not verified.
        ("127.0.0.1", "", ""),
        ("other.invalid", "", "Name its CA with sslrootcert=FILE"),
        ("other.invalid", issuer, "not valid for name"),
        ("other.invalid", "sslmode=require&channel_binding=require", ""),
        ("127.0.0.1", "sslmode=disable&channel_binding=require", "channel binding"),
    ]:
        exporter = export("postgres", "--to", postgres.url(f"hostaddr=127.0.0.1&{query}", host=host), "--schema", schema)
        assert error in exporter.run(exit_code=1 if error else 0)


def test_the_password_comes_from_the_url_a_file_or_the_environment(postgres, schema, export, tmp_path):
    def run(url, *options, password, exit_code=0):
        return export("postgres", "--to", url, "--schema", schema, *options, password=password).run(exit_code=exit_code)

    file = tmp_path / "password"
    file.write_text(f"{PASSWORD}\n")
    run(postgres.url(), "--password-file", file, password="wrong")
    run(postgres.url().replace("@", f":{quote(PASSWORD, safe='')}@"), password="wrong")
    assert "password authentication failed" in run(postgres.url(), password="wrong horse", exit_code=1)
    assert "password missing" in run(postgres.url(), password=None, exit_code=1)
    assert "percent-encode" in run(postgres.url().replace("@", f":{PASSWORD}@"), password=None, exit_code=2)


def test_tables_that_the_exporter_did_not_write_are_refused(postgres, schema, export):
    exporter = export("postgres", "--to", postgres.url(), "--schema", schema)
    postgres.execute(f"CREATE SCHEMA {schema} AUTHORIZATION exporter; CREATE TABLE {schema}.trades (id int)")
    assert '"trades" already exists' in exporter.run(exit_code=1)
    postgres.execute(f"DROP TABLE {schema}.trades")
    exporter.run()
    postgres.execute(f"UPDATE {schema}.export_cursor SET sequence = 1")
    assert "was modified" in exporter.run(exit_code=1)
    postgres.execute(f"UPDATE {schema}.export_cursor SET schema_version = 999")
    assert "schema version 999" in exporter.run(exit_code=1)
