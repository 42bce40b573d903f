"""Tests docs/clients/order.html in a real browser: a page from another origin places an order with a token, and follows its
fills across a restart of its node. The same page fails from an origin that is not listed.

    python tests/console/cross_origin.py [--binary target/debug/counterfoil]

The requirements are those of browser.py.
"""

import argparse
import functools
import json
import re
import sys
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TYPE_CHECKING

sys.path.append(str(Path(__file__).resolve().parents[1] / "launcher"))
from browser import main
from cluster import NODES, Cluster
from ports import free_port
from sample import ANN, BOB, ledger
from tabs import Tabs, shows

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

ROOT = Path(__file__).parents[2]
PRICE = 18_730


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def site(port: int) -> Iterator[str]:
    """Serves docs/clients, and yields its origin."""
    handler = functools.partial(QuietHandler, directory=str(ROOT / "docs/clients"))
    with ThreadingHTTPServer(("127.0.0.1", port), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{port}"
        finally:
            server.shutdown()


def place_order(page: "Page", node: str, token: str) -> None:
    for label, text in {"Node": node, "Token": token, "Quantity": "6", "Limit price": str(PRICE)}.items():
        page.get_by_label(label).fill(text)
    page.get_by_role("button", name="Place order").click()


def check(cluster: Cluster, tabs: Tabs, listed: str, unlisted: str) -> None:
    leader = cluster.leader()
    cluster.submit(1, *ledger())
    for over in (("--account", str(ANN)), ("--market", "AAPL/USD")):
        cluster.ctl("access", "grant", "ann", "trader", *over)
    token = re.findall(r"cf_\w+", cluster.ctl("access", "token", "ann"))[0]
    other = leader % NODES + 1

    def sell(quantity: int) -> None:
        order = {"accountId": BOB, "marketId": "AAPL/USD", "side": "SELL", "quantity": quantity, "limitPrice": PRICE}
        cluster.submit(other, {"newOrder": order})

    stranger = tabs.open(f"{unlisted}/order.html", allow_errors=True)
    with stranger.expect_console_message(lambda message: "CORS policy" in message.text):
        place_order(stranger, cluster.url(leader), token)
    shows(stranger, [f"Is {unlisted} in console.cors_origins?"])
    stranger.close()
    assert "orders" not in cluster.call(other, "QueryService/ListOrders", {"accountId": ANN})
    print("a page from an unlisted origin placed no order, although it had a valid token")

    page = tabs.open(f"{listed}/order.html", allow_errors=True)
    urls: list[str] = []
    page.on("request", lambda request: urls.append(request.url))
    place_order(page, cluster.url(leader), token)
    shows(page, ["accepted"])
    sell(1)
    shows(page, [f"filled 1 at {PRICE}, 5 open"])
    print("a page from a listed origin placed an order and saw its first fill")

    cluster.kill(leader)
    cluster.leader(other, excluded=leader)
    sell(2)
    cluster.start(leader)
    shows(page, [f"filled 2 at {PRICE}, 3 open"])
    assert page.inner_text("#log").count("filled") == 2, page.inner_text("#log")
    print("the page's node restarted, and the page saw the fill that it had missed, once")

    cluster.submit(other, {"removeToken": {"tokenId": token.split("_")[1]}})
    shows(page, ["Failed: HTTP status 401"])
    print("the stream ended when the token was revoked")

    tickets = re.findall(r"ticket=(\w+)", " ".join(urls))
    assert len(tickets) >= 2, urls
    assert token.split("_")[2] not in " ".join(urls), urls
    records = "".join(log.read_text() for log in cluster.directory.glob("*.log"))
    records += json.dumps(cluster.call(other, "AccessService/ListAuditTrail", {"page": {"size": 1000}}))
    assert not any(ticket in records for ticket in tickets)
    print("no URL contained the token, and no log or audit entry contained a ticket")


def run(arguments: argparse.Namespace, browser: "Browser") -> None:
    with site(free_port()) as listed, site(free_port()) as unlisted:
        settings = [
            f"console.cors_origins={json.dumps([listed])}",
            "telemetry.log_filter=info,openraft=error,counterfoil=trace",
        ]
        with (
            tempfile.TemporaryDirectory() as directory,
            Cluster(arguments.binary, Path(directory), secure=True, settings=settings) as cluster,
            Tabs(browser) as tabs,
        ):
            check(cluster, tabs, listed, unlisted)


if __name__ == "__main__":
    sys.exit(main(run, __doc__))
