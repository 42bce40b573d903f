"""Executes commands over HTTP, and records the events and the reports that follow each one."""

import http.client
import itertools
import json
import re
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass

from cluster import ClusterApi, Json
from firm import HOLDERS, ITEMS, PLANTS, set_up

# Other steps read only the reports that their events concern, so a change without an event is found this much later.
FULL_REPORT_STEPS = 20


def decode(text: bytes) -> Json:
    """Decodes protobuf JSON, which has 64-bit numbers in strings. No name or lot number of a run is a number."""
    return json.loads(b"".join(re.split(rb'"(-?\d+)"', text)))


def bodies(records: list[Json], kind: str) -> list[Json]:
    return [event[kind] for record in records for event in record["events"] if kind in event]


def concerned_balances(records: list[Json]) -> Iterator[tuple[int, int]]:
    for postings in bodies(records, "postings"):
        yield from ((posting["accountId"], posting["assetId"]) for posting in postings)
    for body in bodies(records, "lotSet"):
        yield from ((account, body["terms"]["assetId"]) for account in HOLDERS)


@dataclass
class Report:
    """The responses of ListLots, and for each plant those of ListStock and ListStockValue."""

    lots: list[Json]
    stock: dict[int, list[Json]]
    values: dict[int, list[Json]]
    is_full: bool


@dataclass
class Step:
    command: Json
    result: Json
    records: list[Json]
    report: Report

    @property
    def succeeded(self) -> bool:
        return "rejection" not in self.result

    @property
    def sequence(self) -> int:
        return self.result["position"]["sequence"]

    def events(self, kind: str) -> list[Json]:
        return bodies(self.records, kind)

    def units(self, item: int) -> list[str]:
        """Returns the lot of each unit of an item that moved."""
        moves = [move for event in self.events("lotsMoved") for move in event["moves"] if move["assetId"] == item]
        return [move["lot"] for move in moves for _ in range(move["quantity"])]


class Recorder:
    def __init__(self, cluster: ClusterApi) -> None:
        cluster.submit(1, *set_up())
        self.cluster = cluster
        self.steps: list[Step] = []
        # `ClusterApi.call` connects for each request, which would take most of a run's time.
        self._connection = http.client.HTTPConnection(cluster.url(1).removeprefix("http://"), timeout=cluster.timeout_seconds)
        watch = f"{cluster.url(1)}/v1/EventService/Watch?fromSequence=1"
        self._stream = urllib.request.urlopen(watch, timeout=cluster.timeout_seconds)
        self._streamed_sequence = 0
        self._lots: dict[tuple[int, int], list[Json]] = {}
        self._stock: dict[int, list[Json]] = {}
        self._values: dict[int, list[Json]] = {}

    def close(self) -> None:
        self._stream.close()
        self._connection.close()

    def execute(self, command: Json) -> Step:
        if "refundTransfer" in command:
            response = self._call("OperationService/RefundTransfer", {"id": self.cluster.id(), **command["refundTransfer"]})
        else:
            response = self._call("CommandService/Execute", {"command": {"id": self.cluster.id(), **command}})
        result = response["result"]
        records = self._read_records(result["position"]["sequence"])
        self.steps.append(Step(command, result, records, self._read_report(records)))
        return self.steps[-1]

    def _call(self, name: str, request: Json) -> Json:
        self._connection.request("POST", f"/v1/{name}", json.dumps(request).encode(), {"Content-Type": "application/json"})
        response = self._connection.getresponse()
        body = response.read()
        # A rejected command has the status 422, and the same form of response.
        assert response.status in (http.HTTPStatus.OK, http.HTTPStatus.UNPROCESSABLE_ENTITY), (request, body)
        return decode(body)

    def _list(self, name: str, field: str, **request: object) -> list[Json]:
        rows = []
        token = ""
        while True:
            # The only node has applied every command that it acknowledged.
            page = self._call(
                f"ProductionService/{name}", {**request, "page": {"token": token}, "consistency": {"stale": True}}
            )
            rows += page.get(field, [])
            if not (token := str(page.get("nextPageToken", ""))):
                return rows

    def _read_report(self, records: list[Json]) -> Report:
        is_full = len(self.steps) % FULL_REPORT_STEPS == 0
        balances = set(itertools.product(HOLDERS, ITEMS))
        if not is_full:
            balances &= set(concerned_balances(records))
        for account, item in sorted(balances):
            self._lots[account, item] = self._list("ListLots", "lots", accountId=account, assetId=item)
        valued = {change["plantId"] for body in bodies(records, "stockValued") for change in body["changes"]}
        for plant, locations in PLANTS.items():
            if any(account in locations for account, _ in balances):
                self._stock[plant] = self._list("ListStock", "stock", plantId=plant)
            if is_full or plant in valued:
                self._values[plant] = self._list("ListStockValue", "values", plantId=plant, movingAverage=True)
        return Report([lot for lots in self._lots.values() for lot in lots], dict(self._stock), dict(self._values), is_full)

    def _read_records(self, through_sequence: int) -> list[Json]:
        records = []
        while self._streamed_sequence < through_sequence:
            line = self._stream.readline()
            assert line, "the event stream ended"
            if line.startswith(b"data:"):
                message = decode(line.removeprefix(b"data:"))
                records += message.get("records", [])
                self._streamed_sequence = message.get("throughSequence", 0)
        return records
