"""Exports and streams across restores and recoveries: following, stopping at a fork, rewinding, and webhook ids."""

import contextlib
import json
import random
import re
import shutil
import socket
import subprocess
import time
import urllib.error
import urllib.request

import pytest

from cluster import Cluster
from ledger import back_up, last_sequence, open_accounts, pay, recover, restore
from oracle import Schema, assert_balances, parquet_table, query_duckdb
from sample import BOB, ISSUER, backup_settings
from support import WAIT_SECONDS, fast_clock
from workload import LARGEST_ACCOUNT, move, prepare, submit_round


@pytest.fixture
def cluster(pytestconfig, tmp_path):
    """Replaces the shared cluster with one node that the test may destroy."""
    with Cluster(pytestconfig.getoption("binary"), tmp_path, size=1, settings=backup_settings(tmp_path)) as cluster:
        cluster.leader()
        yield cluster


def restore_to(cluster, sequence, *options):
    """Restores the first cluster's backups. The name, and therefore the ledger id, is the same each time."""
    source = [f"--from={cluster.directory}/backups", "--of-cluster=dev"]
    restore(cluster, "restored", *source, f"--to-sequence={sequence}", *options)


def put_back(copy, cluster):
    """Gives the stopped node an old copy of its data, and removes the record by which it would notice that."""
    data = cluster.directory / "node-1"
    shutil.rmtree(data)
    copy.rename(data)
    shutil.rmtree(cluster.directory / "backups" / "ledgers")


def released_cursor(receiver):
    """Returns the webhook's cursor as version 0.2.0 would have written it."""
    cursor = json.loads(receiver.cursor_file.read_text())
    return json.dumps({key: cursor[key] for key in ("schema_version", "ledger_id", "sequence", "record", "scope")})


@pytest.fixture
def fork(cluster):
    """Backs up a ledger with one payment, and returns its last sequence."""
    open_accounts(cluster)
    sequence = pay(cluster, "ann", "100")
    back_up(cluster)
    return sequence


def test_running_exporters_follow_a_restore_unless_it_discarded_their_rows(cluster, postgres, schema, export, tmp_path):
    open_accounts(cluster)
    fork = pay(cluster, "ann", "100")
    back_up(cluster)
    database = export("postgres", "--to", postgres.url(), "--schema", schema)
    database.run()
    # Version 0.2.0 wrote no timelines.
    postgres.execute(f"UPDATE {schema}.export_cursor SET state = state::jsonb - 'timelines'")
    pay(cluster, "ann", "900")

    def restore_and_follow(directory):
        # This exporter reads the payments that are discarded, but commits only when it stops.
        files = export("parquet", "--to", directory)
        files.catch_up("--timeout=3")
        restore_to(cluster, fork)
        end = pay(cluster, "ann", "7")
        files.wait_until(lambda: files.log().count("exporting") > 1, "the exporter to follow")
        files.process.terminate()
        assert files.wait() == 0
        files.run()
        assert_balances(cluster, query_duckdb, parquet_table(directory, "postings"))
        return end

    end = restore_and_follow(tmp_path / "new-ledger-id")
    database.start()
    database.wait_until(lambda: postgres.cursor(schema) == end, "the new payment")
    assert_balances(cluster, postgres.rows, f"{schema}.postings")

    # Under the same ledger id, the exporter's stream can find the restore before its poll does.
    restore_and_follow(tmp_path / "same-ledger-id")
    pay(cluster, "bob", "2")
    assert database.wait() == 1
    assert database.offered_rewind().startswith(f"--rewind-to={fork}@")
    assert postgres.cursor(schema) == end


def test_a_rewind_equals_a_fresh_export_and_applies_to_one_restore(cluster, postgres, schema, export, tmp_path):
    files = tmp_path / "files"
    exporters = [export("postgres", "--to", postgres.url(), "--schema", schema), export("parquet", "--to", files)]
    generator = random.Random(1)
    prepare(cluster)
    fork = last_sequence(cluster)
    back_up(cluster)
    # The account's rows before the fork get this name too.
    cluster.ctl("account", "describe", str(LARGEST_ACCOUNT), "--name", "discarded")
    for _ in range(2):
        submit_round(cluster, generator)
        for exporter in exporters:
            exporter.run()
    for query, table in ((postgres.rows, f"{schema}.postings"), (query_duckdb, parquet_table(files, "postings"))):
        assert query(f"SELECT sequence FROM {table} WHERE account = 'discarded' AND sequence <= {fork}")
    restore_to(cluster, fork)
    cluster.submit(1, {"transfer": move(ISSUER, LARGEST_ACCOUNT, 7)})
    for exporter in exporters:
        assert f"forked the ledger after sequence {fork}" in exporter.run(exit_code=1)
    rewind = exporters[0].offered_rewind()

    compacted = next(files.glob("postings/*")) / "compacted.parquet"
    query_duckdb(f"COPY (FROM {parquet_table(files, 'postings')}) TO '{compacted}'")
    before = {path: path.read_bytes() for path in files.rglob("*.*")}
    assert "the exporter did not write it" in exporters[1].run(rewind, exit_code=1)
    assert {path: path.read_bytes() for path in files.rglob("*.*")} == before
    compacted.unlink()

    for exporter in exporters:
        exporter.run(rewind)
        assert exporter.run(rewind).count("rewound") == 1
    export("postgres", "--to", postgres.url(), "--schema", f"{schema}_fresh").run()
    expected = Schema(postgres, f"{schema}_fresh").read_postgres()
    tables = Schema(postgres, schema)
    assert tables.read_postgres() == expected
    assert tables.read_parquet(files) == expected

    restore_to(cluster, fork)
    exporters[0].run(rewind, exit_code=1)
    assert exporters[0].offered_rewind() != rewind


def test_exports_follow_a_restore_that_sets_the_time_back(cluster, fork, postgres, schema, receiver, export, tmp_path):
    cluster.stop()
    with Cluster(cluster.binary, tmp_path, cluster.port, size=1, settings=backup_settings(tmp_path), wrapper=fast_clock()):
        cluster.leader()
        pay(cluster, "ann", "7")
        kept = pay(cluster, "ann", "8")
        back_up(cluster)
        webhook = export(*receiver.options(), "--event", "leg_changed")
        files = export("parquet", "--to", tmp_path / "files")
        database = export("postgres", "--to", postgres.url(), "--schema", schema)
        webhook.run()
        files.run()
        pay(cluster, "ann", "900")
        database.run()
    restore_to(cluster, kept, "--rewind-time")
    pay(cluster, "ann", "9")
    webhook.run()
    assert len(receiver.requests) == 4
    for exporter in (files, database):
        assert f"set back the times of the events after sequence {fork}," in exporter.run(exit_code=1)
        exporter.run(exporter.offered_rewind())
    export("postgres", "--to", postgres.url(), "--schema", f"{schema}_fresh").run()
    tables = Schema(postgres, schema)
    assert tables.read_postgres() == Schema(postgres, f"{schema}_fresh").read_postgres()
    assert tables.read_parquet(tmp_path / "files") == tables.read_postgres()


def test_a_webhook_id_names_one_event_on_every_timeline(cluster, receiver, export):
    exporter = export(*receiver.options(), "--event", "leg_changed")

    def deliveries(*options):
        receiver.requests.clear()
        exporter.run(*options)
        return [(request.id, request.payload) for request in receiver.requests]

    open_accounts(cluster)
    fork = pay(cluster, "ann", "100")
    end = pay(cluster, "ann", "900")
    back_up(cluster)
    # The cursor that a crash during a delivery would leave.
    crashed = []
    receiver.on_request = lambda: crashed.append(receiver.cursor_file.read_text())
    kept, discarded = deliveries()
    cursor = released_cursor(receiver)

    restore_to(cluster, fork)
    pay(cluster, "ann", "7")
    for text in (crashed[-1], cursor):
        receiver.cursor_file.write_text(text)
        exporter.run(exit_code=1)
    rewind = exporter.offered_rewind()
    assert "would skip new events" in exporter.run(rewind, f"--from-sequence={end + 1}", exit_code=1)
    [restored] = deliveries(rewind)
    assert f"webhook-id {fork + 1} to {end}:" in exporter.log()
    assert "forget their ids" in exporter.log()
    assert restored[0] == f"{discarded[0]}-{restored[1]['data']['timeline_id']}"

    recover(cluster, "recovered")
    pay(cluster, "ann", "8")
    [recovered] = deliveries()
    assert recovered[1]["data"]["timeline_id"] != restored[1]["data"]["timeline_id"]
    receiver.cursor_file.unlink()
    assert deliveries() == [kept, restored, recovered]


def test_a_webhook_follows_a_restore_that_discarded_only_filtered_events(cluster, fork, receiver, export):
    exporter = export(*receiver.options(), "--event", "leg_changed")
    cluster.ctl("account", "open", "carol")
    exporter.run()
    restore_to(cluster, fork)
    pay(cluster, "ann", "7")
    exporter.run()
    assert len(receiver.requests) == 2


def test_from_sequence_never_skips_the_events_of_a_later_restore(cluster, fork, receiver, export):
    exporter = export(*receiver.options(), "--event", "leg_changed")
    start = f"--from-sequence={pay(cluster, 'ann', '900') + 1}"
    exporter.run(start)
    restore_to(cluster, fork)
    pay(cluster, "ann", "7")
    assert f"lower it to {fork + 1}" in exporter.run(start, exit_code=1)
    exporter.run(f"--from-sequence={fork + 1}")
    assert len(receiver.requests) == 1


def test_an_upgrade_keeps_the_ids_that_the_old_exporter_may_have_sent(cluster, fork, receiver, export):
    exporter = export(*receiver.options(), "--event", "leg_changed")
    restore_to(cluster, fork)
    exporter.run()
    receiver.cursor_file.write_text(released_cursor(receiver))
    for amount in ("7", "8"):
        pay(cluster, "ann", amount)
        exporter.run()
    assert [request.id.isdigit() for request in receiver.requests] == [True, True, False]


def test_an_old_cursor_of_a_sibling_restore_is_offered_no_rewind(cluster, fork, receiver, export):
    exporter = export(*receiver.options())
    restore_to(cluster, fork)
    pay(cluster, "ann", "901")
    pay(cluster, "ann", "902")
    exporter.run()
    receiver.cursor_file.write_text(released_cursor(receiver))
    restore_to(cluster, fork)
    pay(cluster, "ann", "7")
    assert "--rewind-to" not in exporter.run(exit_code=1)


def test_a_recovery_does_not_hide_a_start_from_old_data(cluster, fork, receiver, export, tmp_path):
    exporter = export(*receiver.options())
    data = cluster.directory / "node-1"
    cluster.stop()
    shutil.copytree(data, tmp_path / "copy")
    cluster.start()
    cluster.leader()
    pay(cluster, "ann", "901")
    end = pay(cluster, "ann", "902")
    exporter.run()
    cluster.stop()
    put_back(tmp_path / "copy", cluster)
    cluster.start()
    cluster.leader()
    assert pay(cluster, "ann", "7") > fork
    with pytest.raises(urllib.error.HTTPError) as refusal:
        open_watch(cluster, f"lastEventId={end}", {})
    assert b"SEQUENCE_OUT_OF_RANGE" in refusal.value.read()
    recover(cluster, "recovered")
    assert "has diverged" in exporter.run(exit_code=1)


def test_an_export_does_not_return_to_the_cluster_that_a_restore_replaced(cluster, fork, receiver, export):
    exporter = export(*receiver.options())
    exporter.run()
    cursor = json.loads(receiver.cursor_file.read_text())
    cursor["timelines"].append({"timeline_id": "b" * 32, "fork_sequence": fork, "ledger_id": "c" * 32})
    receiver.cursor_file.write_text(json.dumps({**cursor, "ledger_id": "c" * 32}))
    pay(cluster, "ann", "900")
    point = exporter.run(exit_code=1).split("--rewind-to ")[1].split()[0]
    export(*receiver.options(), "--rewind-to", point).run()


def test_a_restore_clears_a_name_whose_event_was_never_exported(cluster, postgres, schema, export):
    open_accounts(cluster)
    accounts = [{"createAccount": {"accountId": "901", "issuer": True}}, {"createAccount": {"accountId": "902"}}]
    cluster.submit(1, *accounts, {"transfer": move(901, 902, 1, asset=1)})
    fork = last_sequence(cluster)
    back_up(cluster)
    exporter = export("postgres", "--to", postgres.url(), "--schema", schema)
    exporter.run()
    # The state of a lagging export that has queried the account's name.
    early = json.dumps({"early_names": {"after": 0, "as_of": fork + 1}})
    postgres.execute(f"UPDATE {schema}.export_cursor SET state = state::jsonb || '{early}'")
    postgres.execute(f"UPDATE {schema}.postings SET account = 'discarded' WHERE account_id = 902")
    restore_to(cluster, fork)
    exporter.run()
    assert postgres.rows(f"SELECT account FROM {schema}.postings WHERE account_id = 902") == [(None,)]


def test_an_idle_export_stores_the_new_timeline(cluster, fork, postgres, schema, export):
    exporter = export("postgres", "--to", postgres.url(), "--schema", schema)
    exporter.run()
    restore_to(cluster, fork)
    exporter.run()
    assert postgres.rows(f"SELECT jsonb_array_length(state::jsonb -> 'timelines') FROM {schema}.export_cursor") == [(2,)]


def test_an_idle_export_continues_from_a_reloaded_dump(cluster, fork, postgres, schema, export):
    exporter = export("postgres", "--to", postgres.url(), "--schema", schema)
    exporter.run()
    tables = [name for (name,) in postgres.rows(f"SELECT tablename FROM pg_tables WHERE schemaname = '{schema}'")]
    postgres.execute(";".join(f"CREATE TABLE {schema}.old_{it} AS TABLE {schema}.{it}" for it in tables))
    end = pay(cluster, "ann", "900")
    exporter.start()
    exporter.wait_until(lambda: postgres.cursor(schema) == end, "the payment")
    postgres.execute(";".join(f"DELETE FROM {schema}.{it}; INSERT INTO {schema}.{it} TABLE {schema}.old_{it}" for it in tables))
    exporter.wait_until(lambda: postgres.cursor(schema) == end, "the payment to be exported again")
    assert_balances(cluster, postgres.rows, f"{schema}.postings")

    # The same sequence on another timeline is another exporter's cursor.
    other = json.dumps({"timelines": [{"timeline_id": "b", "fork_sequence": 0, "ledger_id": "b"}]})
    postgres.execute(f"UPDATE {schema}.export_cursor SET state = state::jsonb || '{other}'")
    assert exporter.wait() == 1
    assert "another exporter has moved the cursor" in exporter.log()


def open_watch(cluster, query, headers, method="EventService/Watch"):
    request = urllib.request.Request(f"{cluster.url(1)}/v1/{method}?{query}", headers=headers)
    return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=WAIT_SECONDS)


def test_an_event_id_resumes_only_if_the_restore_kept_its_event(cluster, fork):
    def readers(last):
        header = {"Last-Event-ID": last}
        event_source = {"Accept": "text/event-stream", "Cache-Control": "no-cache"}
        return [(f"lastEventId={last}", {}), ("lastEventId=", header), ("", header | event_source)]

    def first_ids(count, reader):
        with open_watch(cluster, *reader) as stream:
            ids = (line[3:].decode().strip() for line in stream if line.startswith(b"id:"))
            return [next(ids) for _ in range(count)]

    kept = str(fork)
    discarded = str(pay(cluster, "ann", "900"))
    assert first_ids(2, readers(kept)[2]) == [kept, discarded]
    for _ in range(2):
        restore_to(cluster, fork)
        number = str(pay(cluster, "ann", "7"))
        restored = first_ids(2, readers(kept)[0])[1]
        end = str(pay(cluster, "ann", "8"))
        end_id = first_ids(2, readers(restored)[0])[1]
        assert end_id.startswith(f"{end}-")
        parameter, header, event_source = readers(restored)
        assert first_ids(2, parameter) == first_ids(2, header) == [restored, end_id]
        assert first_ids(3, event_source) == [restored, end, end_id]
        assert first_ids(2, ("", {"Last-Event-ID": number})) == [number, end]
        for reader in readers(discarded):
            with pytest.raises(urllib.error.HTTPError, match="400") as refusal:
                open_watch(cluster, *reader)
            assert f"forked the ledger after sequence {fork};" in json.load(refusal.value)["message"]
        discarded = restored


def test_ctl_watch_stops_when_a_restore_discards_its_position(cluster, fork):
    restore_to(cluster, fork)
    end = pay(cluster, "ann", "900")
    watch = [cluster.binary, "ctl", f"--endpoint={cluster.endpoint(1)}", "--output=json", "watch", f"--to={end + 1}"]
    command = [*watch, f"--from={end}", "--show-timeline", f"--timeout={WAIT_SECONDS}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as running:
        timeline = json.loads(running.stdout.readline())["timeline"]
        restore_to(cluster, fork)
        pay(cluster, "ann", "7")
        pay(cluster, "ann", "8")
        assert f"forked the ledger after sequence {fork};" in running.stdout.read()
    for position in (fork, end):
        resumed = subprocess.run([*watch, f"--from={position + 1}", f"--timeline={timeline}"], check=False)
        assert (resumed.returncode == 0) == (position == fork)


@contextlib.contextmanager
def drop_copy(cluster, seq_num=1):
    """Logs on to a new gateway (with a reset if `seq_num` is 1), and yields a function that reads the next value of a tag."""
    config = cluster.directory / "fix.toml"
    config.write_text(
        f"listen = '127.0.0.1:0'\nstore_dir = '{cluster.directory}/fix'\ncluster.endpoints = ['{cluster.endpoint(1)}']\n"
        "session = [{ comp_id = 'COPY', kind = 'drop_copy' }]"
    )

    def receive(tag):
        text = b""
        while not (field := re.search(b"\x01%d=(.*)\x01" % tag, text)):
            byte = peer.recv(1)
            assert byte, text
            text += byte
        return field[1].decode()

    with subprocess.Popen([cluster.binary, "fix", "--config", config], stdout=subprocess.PIPE) as gateway:
        try:
            port = int(gateway.stdout.readline().rsplit(b":", 1)[1])
            now, reset = time.strftime("%Y%m%d-%H:%M:%S", time.gmtime()), "Y" if seq_num == 1 else "N"
            body = f"35=A|49=COPY|56=COUNTERFOIL|34={seq_num}|52={now}|98=0|108=60|141={reset}|"
            logon = f"8=FIX.4.4|9={len(body)}|{body}".replace("|", "\x01").encode()
            with socket.create_connection(("127.0.0.1", port), WAIT_SECONDS) as peer:
                peer.sendall(logon + b"10=%03d\x01" % (sum(logon) % 256))
                yield receive
        finally:
            gateway.terminate()


def test_a_fix_session_follows_a_restore_unless_it_discarded_a_report(cluster):
    def next_exec_id(seq_num):
        with drop_copy(cluster, seq_num) as receive:
            assert receive(35) == "A"
            cluster.submit(1, {"newOrder": {"accountId": BOB, "marketId": 1, "side": "BUY", "quantity": 1, "limitPrice": 100}})
            return receive(17)

    prepare(cluster)
    assert re.fullmatch(r"\d+-B", next_exec_id(1))
    fork = last_sequence(cluster)
    back_up(cluster)
    restore_to(cluster, fork)
    # A reset does not show whether another gateway served the session after the restore point.
    with drop_copy(cluster) as receive:
        assert f"discarded the events after sequence {fork}," in receive(58)
    assert re.fullmatch(r"\d+-B-[0-9a-f]{32}", next_exec_id(2))
    restore_to(cluster, fork)
    # Only a client that resets its numbers gets the reason.
    with drop_copy(cluster, 3) as receive, pytest.raises(AssertionError, match=r"^b''"):
        receive(35)
    with drop_copy(cluster) as receive:
        assert f"discarded the events after sequence {fork}," in receive(58)


def test_readers_without_records_detect_a_start_from_old_data(cluster, tmp_path):
    def restart_and_grow():
        cluster.start()
        cluster.leader()
        cluster.submit(1, {"newOrder": {"accountId": BOB, "marketId": 1, "side": "BUY", "quantity": 1, "limitPrice": 100}})

    def trade_ids(last, count):
        with open_watch(cluster, f"marketId=1&lastEventId={last}", {}, "MarketDataService/StreamTrades") as stream:
            ids = (line[3:].decode().strip() for line in stream if line.startswith(b"id:"))
            return [next(ids) for _ in range(count)]

    prepare(cluster)
    copied = last_sequence(cluster)
    data = cluster.directory / "node-1"
    cluster.stop()
    shutil.copytree(data, tmp_path / "copy")
    restart_and_grow()
    [at_start] = trade_ids("", 1)
    [_, after_progress] = trade_ids(copied, 2)
    with drop_copy(cluster) as receive:
        assert receive(35) == "A"
    cluster.stop()
    put_back(tmp_path / "copy", cluster)
    restart_and_grow()
    for last in (at_start, after_progress):
        with pytest.raises(urllib.error.HTTPError) as refusal:
            trade_ids(last, 1)
        assert b"TIMELINE_DIVERGED" in refusal.value.read()
    with drop_copy(cluster) as receive:
        assert "started from old data" in receive(58)
