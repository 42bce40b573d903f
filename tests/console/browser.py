"""Tests the console in a real browser: every page of a three-node cluster before, during and after a leader failure, many open
tabs, and the pages of a cluster with access control.

    python tests/console/browser.py [--binary target/debug/counterfoil] [--pictures docs/console]

Requires playwright (PyPI) and Chromium, from Debian or playwright. Screenshots require pillow.
"""

import argparse
import csv
import io
import re
import shutil
import sys
import tempfile
from collections.abc import Callable
from datetime import datetime, timezone
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote

sys.path.append(str(Path(__file__).resolve().parents[1] / "launcher"))
from cluster import ADMINISTRATOR, Cluster, Json
from sample import ANN, BIKE, BOB, FORMULA, SCRIPT, SHELF, SUPPLIER, WHEEL, backup_settings, fill, trade
from tabs import TIMEOUT_MS, Pictures, Tabs, shows

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

ROOT = Path(__file__).parents[2]
# The exit status of a check whose tool is missing.
NOT_RUN = 77
# Pages without live updates.
STATIC_PAGES = ("search", "search-for-a-lot", "lot", "accounts-by-number", "statement", "reports")

# The number of HTTP/1.1 connections that a browser opens to one server.
CONNECTIONS_MAX = 6


def pages(ids: Json) -> dict[str, tuple[str, list[str]]]:
    """Returns the path and the expected texts of every page, by name."""
    return {
        "cluster": ("/", ["Members", "became leader in term", "commands/s", "Replication lag"]),
        "markets": ("/markets", ["AAPL/USD", f"{SCRIPT}/USD"]),
        "market": ("/markets/1", ["187.28", "Spread 0.15", "continuous"]),
        "market-of-a-script": ("/markets/2", [f"{SCRIPT}/USD", "No trades yet"]),
        "accounts": ("/accounts", ["customers", f"ann {ANN} liability", "bank"]),
        "accounts-by-number": ("/accounts?view=unnamed", [str(SHELF)]),
        "account": (f"/accounts/{ANN}", [SCRIPT, "AAPL", "Open orders"]),
        "account-with-all-orders": (f"/accounts/{ANN}?orders=all", ["cancelled requested", "filled"]),
        "statement": ("/accounts/wallets:carol/statement", ["Top-up", SCRIPT, "merchants:hotel", "Closing balance"]),
        "transaction": (f"/transactions/{ids['hold']}", ["Hotel deposit: pending", "captured", "reversed", "First night"]),
        "reports": ("/reports", ["customers:ann liability USD", "Total", "No period is closed"]),
        "order": (f"/orders/{ids['cancelled']}", ["cancelled", "Reason: Cancellation was requested", "Accepted"]),
        "transfer": (f"/transfers/{ids['transfer']}", ["123.45 USD: pending"]),
        "production": ("/production", ["waiting for parts", "15 WHEEL", "12 BIKE", f"from work order {ids['making']}"]),
        "plant-by-its-number": ("/plants/1", ["WORKS"]),
        "plan": (f"/plans/{ids['plan']}", ["Plan WEEK-1", "Buy 15 WHEEL"]),
        "work-order": (f"/work-orders/{ids['waiting']}", ["12 BIKE: released", "ASSEMBLY"]),
        "item": (f"/items/{BIKE}", ["Bill of materials", "8 BOLT-M6"]),
        "item-with-lots": (f"/items/{WHEEL}", [FORMULA]),
        "lot": (f"/lots/{WHEEL}/{quote(FORMULA, safe='')}", [FORMULA, "receipt"]),
        "backups": ("/backups", ["Point-in-time restore", "(start of the ledger)"]),
        "search": ("/search?q=aapl", ["Similar names Market AAPL/USD Asset AAPL"]),
        "search-for-a-lot": (f"/search?q={quote(FORMULA, safe='')}", [f"Lot {FORMULA} of WHEEL"]),
    }


def check_exports(cluster: Cluster) -> None:
    """Checks that CSV exports escape formulas, so that a spreadsheet displays them as text."""
    lots = cluster.ctl("--output", "csv", "inventory", "lots", "--asset", "WHEEL", "--location", str(SHELF))
    cells = [cell for row in csv.reader(io.StringIO(lots)) for cell in row]
    assert f"'{FORMULA}" in cells, lots
    assert FORMULA not in cells, lots


def check_leader_at(page: "Page", at: datetime, expected: str) -> None:
    page.get_by_label("Time (UTC)").fill(at.strftime("%Y-%m-%d %H:%M:%S.%f")[:-3])
    with page.expect_navigation():
        page.keyboard.press("Enter")
    assert expected in page.inner_text("#led .answer"), page.inner_text("#led")


def check_failover(cluster: Cluster, tabs: Tabs, pictures: Pictures) -> None:
    ids = fill(cluster)
    check_exports(cluster)
    old = cluster.leader()
    survivor = old % 3 + 1
    opened = {name: tabs.open(cluster.url(survivor) + path) for name, (path, _) in pages(ids).items()}
    orphan = tabs.open(cluster.url(old) + "/markets/1", allow_errors=True)
    for name, (_, texts) in pages(ids).items():
        shows(opened[name], texts)
        pictures.check_layout(name, opened[name])
    print(f"{len(opened)} pages show the expected content")

    before = datetime.now(timezone.utc)
    trade(cluster, survivor, 18_728)
    shows(opened["market"], ["Trades 4"], "#day")
    cluster.kill(old)
    new = cluster.leader(survivor, excluded=old)
    trade(cluster, survivor, 18_731, 2)
    standing = f"Node {survivor} " + ("(leader)" if new == survivor else f"(follower of node {new})")
    for name, page in opened.items():
        if name not in STATIC_PAGES:
            shows(page, [standing], "#standing")
    shows(opened["market"], ["187.31"], "#trades")
    shows(opened["account"], ["374.58"], "#postings")
    shows(opened["cluster"], [f"Node {new} became leader in term", f"Node {old} has been silent for"])
    shows(orphan, ["This node is not responding. Last updated at"])
    print(f"node {old} was killed, node {new} is the leader, and the pages kept updating")
    pictures.check_layout("failover", opened["cluster"])

    cluster.start(old)
    shows(orphan, [f"Node {old} (follower of node {new})"], "#standing")
    shows(orphan, ["187.31"], "#trades")
    orphan.wait_for_selector("#silent", state="hidden", timeout=TIMEOUT_MS)
    opened["cluster"].get_by_text("has been silent").wait_for(state="hidden", timeout=TIMEOUT_MS)
    check_leader_at(tabs.open(cluster.url(old)), before, f"Node {old} was the leader in term")
    print(f"node {old} restarted, its page reconnected, and its leadership history is intact")


def check_many_tabs(cluster: Cluster, tabs: Tabs, _: Pictures) -> None:
    """Opens more live pages in one browser than it has connections to a node."""
    fill(cluster)
    url = cluster.url(1) + "/markets/1"
    first = tabs.open(url)
    hidden = [tabs.open_beside(first, url, is_hidden=True) for _tab in range(CONNECTIONS_MAX)]
    assert all(page.evaluate("source === null") for page in hidden), "a hidden tab opened a stream"
    visible = [first] + [tabs.open_beside(first, url) for _window in range(CONNECTIONS_MAX + 1)]
    trade(cluster, 1, 18_729)
    for page in visible:
        shows(page, ["187.29"], "#trades")
        assert page.locator("#silent").is_hidden(), page.inner_text("#silent")
    assert "187.29" not in hidden[0].inner_text("#trades")
    hidden[0].evaluate("window.isHidden = false; document.dispatchEvent(new Event('visibilitychange'))")
    shows(hidden[0], ["187.29"], "#trades")
    print(f"{len(hidden)} hidden tabs opened no stream, and {len(visible)} visible pages all kept updating")


def enter(page: "Page", fields: dict[str, str], prompt: str) -> None:
    """Fills in and submits a page's form, then waits for the confirmation prompt."""
    for label, text in fields.items():
        page.locator("#enter").get_by_label(label).fill(text)
    page.get_by_role("button", name="Review").click()
    page.get_by_text(prompt).wait_for(timeout=TIMEOUT_MS)


def confirm(page: "Page", result: str) -> None:
    page.get_by_role("button", name="Confirm").click()
    page.get_by_text(result).first.wait_for(timeout=TIMEOUT_MS)


def check_import(page: "Page", url: str, tabs: Tabs) -> None:
    """Uploads a stock list, sets the option that the error names, and confirms the import."""
    tabs.visit(page, f"{url}/production")
    page.get_by_role("link", name="Import parts, stock or suppliers").click()
    stock = "Part;Lagerort;Menge\r\nGrößenschild;Halle;3\r\n<script>y()</script>;Hof;4\r\n".encode("windows-1252")
    page.get_by_label("CSV or XLSX file").set_input_files({"name": "stock.csv", "mimeType": "text/csv", "buffer": stock})
    page.get_by_label("Contents").select_option("stock")
    page.get_by_role("button", name="Preview").click()
    page.get_by_text("does not have these locations").wait_for(timeout=TIMEOUT_MS)
    page.get_by_label("--unknown-locations").select_option("add")
    page.get_by_role("button", name="Preview").click()
    row = page.get_by_role("row").filter(has_text="Größenschild")
    row.get_by_text("3 counted, 0 on hand, at WORKS:Halle").wait_for(timeout=TIMEOUT_MS)
    confirm(page, "Balances counted: 2")
    # The browser logs an error for the status of the stopped import.
    tabs.errors = [entry for entry in tabs.errors if "status of 400" not in entry]
    print("the administrator uploaded a stock list, previewed it and confirmed it")


def check_access_control(cluster: Cluster, tabs: Tabs, pictures: Pictures) -> None:
    fill(cluster)
    for over in (("--account", str(ANN)), ("--market", "AAPL/USD")):
        cluster.ctl("access", "grant", "ann", "trader", *over)
    ann, administrator = (re.findall(r"cf_\w+", cluster.ctl("access", "token", name))[0] for name in ("ann", ADMINISTRATOR))
    url = cluster.url(cluster.leader() % 3 + 1)

    page = tabs.open(f"{url}/markets/1", status=401)
    pictures.check_layout("sign-in", page)
    page.get_by_label("Token").fill(ann)
    page.keyboard.press("Enter")
    page.wait_for_selector("#enter", timeout=TIMEOUT_MS)
    order = {"Quantity": "2", "Limit price": "180.05"}
    enter(page, order, "Account customers:ann will buy 2 AAPL at 180.05 USD or better")
    confirm(page, "to buy 2 AAPL at 180.05 is open")
    page.locator("#outcome a").click()
    page.get_by_text("Accepted (submitted by ann).").wait_for(timeout=TIMEOUT_MS)
    page.goto(f"{url}/accounts/{ANN}")
    enter(page, {"To account": str(BOB), "Asset": SCRIPT, "Amount": "5"}, f"5 {SCRIPT} will be transferred")
    confirm(page, f"5 {SCRIPT}: posted")
    assert page.locator("header nav a").all_inner_texts() == ["Cluster", "Markets", "Accounts", "Reports"]
    tabs.visit(page, f"{url}/audit", status=403)
    page.get_by_role("button", name="Sign out").click()
    page.get_by_label("Token").fill(administrator)
    page.keyboard.press("Enter")
    page.wait_for_selector("#members", timeout=TIMEOUT_MS)
    print("a trader signed in with a token, entered an order and a transfer, and was denied access to the audit trail")

    # Nodes can query each other's status even with access control enabled.
    tabs.visit(page, url)
    version = cluster.call(1, "ClusterService/GetStatus", {})["version"]
    page.locator("#members").get_by_text(version, exact=True).nth(2).wait_for(timeout=TIMEOUT_MS)
    tabs.visit(page, f"{url}/production")
    stock = {"Item": "WHEEL", "Quantity": "3", "From account": str(SUPPLIER), "To account": str(SHELF), "Lot": SCRIPT}
    enter(page, stock, f"3 WHEEL of lot {SCRIPT} will be received")
    confirm(page, "Work orders waiting for parts")
    tabs.visit(page, f"{url}/items/{WHEEL}")
    shows(page, [SCRIPT])

    cluster.ctl("access", "grant", "planners", "planner", "--plant", "WORKS")
    cluster.ctl("access", "grant", "bob", "planner", "--same-as", "planners")
    cluster.ctl("access", "token", "bob", "--expires-in", "30d")
    cluster.ctl("access", "suspend", "bob")
    tabs.visit(page, f"{url}/principals")
    shows(page, ["trader on market AAPL/USD", "planner on plant WORKS", "bob Suspended", "planners (planner)", "expires 20"])
    enter(page, {"Principal": "hotel", "Name prefix": "merchants:hotel"}, "hotel will get the role reader")
    confirm(page, "reader on accounts under merchants:hotel")
    pictures.check_layout("principals", page)

    audit = tabs.open(f"{url}/audit", certificate=cluster.credentials())
    shows(audit, [f"{ADMINISTRATOR} Created a token for ann", f'Asset created: asset id 3, code "{SCRIPT}"'])
    pictures.check_layout("audit", audit)
    print("the administrator received stock, and read the audit trail with a client certificate")
    check_import(page, url, tabs)


def run(arguments: argparse.Namespace, browser: "Browser") -> None:
    pictures = Pictures(arguments.pictures)
    for check, is_secure in ((check_failover, False), (check_many_tabs, False), (check_access_control, True)):
        with (
            tempfile.TemporaryDirectory() as directory,
            Cluster(arguments.binary, Path(directory), secure=is_secure, settings=backup_settings(Path(directory))) as cluster,
            Tabs(browser) as tabs,
        ):
            cluster.leader()
            check(cluster, tabs, pictures)
            assert not tabs.errors, "\n".join(tabs.errors)
    pictures.finish()


def main(test: Callable[[argparse.Namespace, "Browser"], None], description: str) -> int:
    """Parses the command line, starts the browser and runs `test`."""
    options = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--binary", type=Path, default=ROOT / "target/debug/counterfoil")
    options.add_argument("--pictures", type=Path)
    arguments = options.parse_args()
    try:
        from playwright.sync_api import Error, sync_playwright
    except ImportError:
        print("NOT RUN: playwright is not installed")
        return NOT_RUN
    with sync_playwright() as playwright:
        try:
            browser = playwright.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-sandbox"])
        except Error as error:
            print(f"NOT RUN: failed to start the browser: {error.message.splitlines()[0]}")
            return NOT_RUN
        test(arguments, browser)
        browser.close()
    return 0


if __name__ == "__main__":
    sys.exit(main(run, __doc__))
