"""Runs the guide's grpcurl commands, changing only their port."""

import json
import re
import subprocess

from support import GUIDE


def test_the_commands_run_as_shown(cluster):
    def run(command):
        return subprocess.check_output(["bash", "-c", command.replace("127.0.0.1:7401", cluster.endpoint(1))], text=True)

    listing, description, order = re.findall(r"^\$ (grpcurl .*(?:\n .*)*)", GUIDE.read_text(), re.MULTILINE)
    assert "counterfoil.v1.CommandService" in run(listing).splitlines()
    assert re.search(r"uint64 limit_price = \d+ \[.*price_in", run(description), re.DOTALL)

    result = json.loads(run(order))["result"]
    assert (result["key"], result["order"]["status"]) == ("order-17", "ORDER_STATUS_NEW")
    assert json.loads(run(order))["result"] == {**result, "duplicate": True}
