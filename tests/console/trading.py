"""Tests the trading screen in a real browser, on a cluster that `counterfoil dev --traders` starts: places, amends and cancels
orders and sees fills, while the leader is killed.

    python tests/console/trading.py [--binary target/debug/counterfoil] [--pictures docs/console]

The requirements are those of browser.py.
"""

import argparse
import re
import sys
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

sys.path.append(str(Path(__file__).resolve().parents[1] / "launcher"))
from browser import main
from cluster import DevCluster, Json
from sample import ANN
from tabs import TIMEOUT_MS, Pictures, Tabs, shows

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page, Route


def orders(dev: DevCluster) -> list[Json]:
    """Returns all of Ann's orders, including those that have ended."""
    return list(dev.call(1, "QueryService/ListOrders", {"accountId": ANN, "includeEnded": True}).get("orders", []))


def current_leader(dev: DevCluster) -> int:
    orders(dev)  # A linearizable read waits for an election to end.
    return dev.leader(1)


def fill_in(page: "Page", fields: dict[str, str]) -> None:
    for label, text in fields.items():
        page.locator("#enter").get_by_label(label).fill(text)


def follow(page: "Page", role: str, name: str, texts: list[str], part: str = "body") -> None:
    """Clicks a button or link, and waits for the next page to show `texts`."""
    with page.expect_navigation(timeout=TIMEOUT_MS):
        page.locator(part).get_by_role("button" if role == "button" else "link", name=name, exact=True).first.click()
    arrived(page, texts)


def arrived(page: "Page", texts: list[str]) -> None:
    page.wait_for_load_state()
    page.evaluate("window.kept = true")
    shows(page, texts)


def confirm(page: "Page", texts: list[str]) -> None:
    """Confirms with a double click, and waits for the trading screen to show `texts`."""
    page.get_by_role("button", name="Confirm").dblclick()
    page.wait_for_url(re.compile("/markets/"), timeout=2 * TIMEOUT_MS)
    arrived(page, texts)


def check_typing_survives_updates(page: "Page") -> None:
    level = page.locator("#book [data-price]").nth(3)
    level.click()
    assert re.fullmatch(r"\d+\.\d\d", page.get_by_label("Limit price").input_value()), "a click copies the price"
    page.get_by_label("Sell").check()
    fill_in(page, {"Limit price": "250"})
    page.get_by_label("Quantity").press_sequentially("1")
    for _update in range(2):
        changed = "(old) => document.querySelector('#book').innerText !== old"
        page.wait_for_function(changed, arg=page.inner_text("#book"), timeout=TIMEOUT_MS, polling=100)
    page.keyboard.type("0")
    values = [page.locator("#enter").get_by_label(label).input_value() for label in ("Account", "Quantity", "Limit price")]
    assert values == ["customers:ann", "10", "250"], values
    assert page.get_by_label("Sell").is_checked(), values
    print("live updates kept the form's values and the focus")


def check_place_across_a_lost_response(dev: DevCluster, page: "Page", pictures: Pictures) -> None:
    """The page's node is the leader. It applies the order, but is killed before the browser receives the response."""
    follow(page, "button", "Review", ["will sell 10 AAPL at 250.00 USD", "Fee (0.02%) 0.50 USD Total to receive 2,499.50 USD"])
    pictures.check_layout("confirm", page)
    confirmation, leader = page.url, current_leader(dev)

    def lose_response(route: "Route") -> None:
        headers = route.request.headers | {"sec-fetch-site": "same-origin"}
        assert route.fetch(max_redirects=0, headers=headers).status == 303
        dev.kill(leader)
        route.abort()

    page.route("**/enter/order?after=*", lose_response, times=1)
    confirm(page, ["to sell 10 AAPL at 250.00 is open"])
    page.goto(confirmation)
    confirm(page, ["to sell 10 AAPL at 250.00 is open"])
    assert len(orders(dev)) == 1, orders(dev)
    print(f"node {leader} was killed; a lost response, a double click and a second confirmation placed one order")


def check_fits_a_laptop(page: "Page") -> None:
    """Ten levels a side, the chart, the order form and the open orders need no scrolling."""
    size = page.viewport_size
    page.set_viewport_size({"width": 1440, "height": 800})
    page.wait_for_function("document.querySelectorAll('#book [data-price]').length === 20", timeout=TIMEOUT_MS)
    for part in ("#book table", "#chart svg", "#enter form", "#own-orders table"):
        bottom = page.evaluate("(part) => document.querySelector(part).getBoundingClientRect().bottom + scrollY", part)
        assert bottom <= 800, f"{part} ends at {bottom}"
    assert page.locator("#chart svg g").count() >= 30, "the demo's chart is filled"
    if size is not None:
        page.set_viewport_size(size)
    print("the trading screen fits into 1440 by 800")


def check_amend_and_cancel(dev: DevCluster, page: "Page", pictures: Pictures) -> None:
    follow(page, "link", "Amend", ["Amend order"], "#own-orders")
    fill_in(page, {"Total quantity": "8", "Limit price": "240.50"})
    follow(page, "button", "Review", ["will be amended to 8 AAPL at 240.50 USD", "Total to receive 1,923.61 USD"])
    dev.kill(current_leader(dev))
    confirm(page, ["sell 240.50 8 Amend"])

    fill_in(page, {"Quantity": "5", "Limit price": "231", "Stop price": "230"})
    follow(page, "button", "Review", ["after a trade at or above 230.00 USD"])
    confirm(page, ["waiting for stop price"])
    follow(page, "link", "Amend", ["Amend order"], "#own-orders")
    fill_in(page, {"Stop price": "229.5"})
    pictures.check_layout("amend", page)
    follow(page, "button", "Review", ["with the stop price 229.50 USD"])
    confirm(page, ["buy 231.00 stop 229.50 5"])

    fill_in(page, {"Quantity": "20", "Limit price": "200"})
    follow(page, "button", "Review", ["Total to pay 4,000.80 USD"])
    confirm(page, ["is filled", "Position 10,020 AAPL"])
    shows(page, ["buy"], "#own-fills")
    pictures.check_layout("trading", page)
    check_fits_a_laptop(page)

    for remaining in ("sell 240.50 8 Amend", "No open orders."):
        follow(page, "link", "Cancel", ["will be cancelled"], "#own-orders")
        confirm(page, ["is cancelled", remaining])
    assert [order["status"] for order in orders(dev)] == [f"ORDER_STATUS_{it}" for it in ("CANCELLED", "CANCELLED", "FILLED")]
    print("orders were amended across another leader kill, filled and cancelled")


def check_rejection(page: "Page") -> None:
    fill_in(page, {"Quantity": "100000", "Limit price": "100"})
    follow(page, "button", "Review", ["will buy 100,000 AAPL"])
    page.get_by_role("button", name="Confirm").click()
    shows(page, ["The ledger rejected the command: insufficient available"])
    follow(page, "link", "Back to the market", ["Place an order"])
    assert page.get_by_label("Quantity").input_value() == "100000"
    print("a rejected order can be corrected")


def run(arguments: argparse.Namespace, browser: "Browser") -> None:
    pictures = Pictures(arguments.pictures)
    with (
        tempfile.TemporaryDirectory() as directory,
        DevCluster(arguments.binary, Path(directory), options=["--traders"]) as dev,
        Tabs(browser) as tabs,
    ):
        path = dev.printed(r"trade: http://[^/]+(\S+)")
        # The browser logs the requests that fail while a node is down, so only script errors count.
        page = tabs.open(dev.url(current_leader(dev)) + path, allow_errors=True)
        page.on("pageerror", lambda error: tabs.errors.append(f"{page.url}: {error}"))
        page.wait_for_selector("#chart line.last", state="attached", timeout=TIMEOUT_MS)
        check_typing_survives_updates(page)
        check_place_across_a_lost_response(dev, page, pictures)
        check_amend_and_cancel(dev, page, pictures)
        check_rejection(page)
        assert not tabs.errors, "\n".join(tabs.errors)


if __name__ == "__main__":
    sys.exit(main(run, __doc__))
