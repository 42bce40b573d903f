"""For `scaling`: the subjects of the cases, and the unrelated state and history around them.

The subjects are created halfway through the unrelated state, so that a scan from either end shows. ANN, MARKET and PLANT also
own unrelated objects. BOB, QUIET_MARKET and QUIET_PLANT own none, for the requests that concern all objects of their owner.
"""

import datetime
import time
from collections.abc import Iterator
from typing import Any

from scaling_node import ADMIN, CLERK, Command, Fields, Node

TODAY = int(time.time() // 86_400)
PLENTY = 10**9
PRICE = 100_000
BUY, SELL = "SIDE_BUY", "SIDE_SELL"

BANK, PRODUCTION, SUPPLIER, CUSTOMER, FEES, STORE, YARD, QUIET_STORE, ANN, BOB, SALES, CAPITAL = range(1, 13)
# A BIKE contains a FRAME, and both have lots. A CART contains a WHEEL, and neither has.
USD, EUR, SHARE, BIKE, FRAME, CART, WHEEL = range(1, 8)
MARKET, QUIET_MARKET, WHEEL_MARKET = range(1, 4)
PLANT, QUIET_PLANT = 1, 2

# Each unit of the unrelated state has a range of ids.
UNIT_IDS = 100
UNITS_PER_PLANT = 20
# ANN has two orders in each unrelated market, and an account may have 65,536.
ANN_MARKETS_MAX = 30_000


def command(kind: str, /, **fields: Any) -> Command:
    return kind, fields


def date(days_from_today: int) -> str:
    return str(datetime.date(1970, 1, 1) + datetime.timedelta(TODAY + days_from_today))


def tomorrow() -> int:
    return time.time_ns() + 86_400 * 10**9


def asset(number: int, kind: str = "MATERIAL") -> Command:
    scale = 2 if kind == "CURRENCY" else 0
    return command("CreateAsset", asset_id=number, code=f"A{number}", scale=scale, kind=f"ASSET_KIND_{kind}")


def account(number: int, name: str, kind: str = "LIABILITY") -> Command:
    metadata = [{"key": "owner", "value": name}]
    return command("OpenAccount", account_id=number, name=name, type=f"ACCOUNT_TYPE_{kind}", metadata=metadata)


def transfer(debit: int, credit: int, amount: int = 1, asset_id: int = USD, **more: Any) -> Command:
    return command("Transfer", debit_account_id=debit, credit_account_id=credit, asset_id=asset_id, amount=amount, **more)


def transaction(debit: int, credit: int, asset_id: int = USD, **more: Any) -> Command:
    return command("Transaction", legs=[transfer(debit, credit, 10, asset_id)[1]], **more)


def market(number: int, base: int = SHARE) -> Command:
    terms = {"tick": 1, "lot": 1, "fee_account_id": FEES, "quantity_max": PLENTY, "notional_max": PLENTY}
    return command("CreateMarket", market_id=number, symbol=f"M{number}", base_asset_id=base, quote_asset_id=USD, **terms)


def order(owner: int, side: str = BUY, price: int = PRICE - 1, market_id: int = MARKET, **more: Any) -> Command:
    return command("NewOrder", account_id=owner, market_id=market_id, side=side, quantity=2, limit_price=price, **more)


def trade(buyer: int, seller: int, market_id: int = MARKET) -> list[Command]:
    return [order(seller, SELL, PRICE, market_id), order(buyer, BUY, PRICE, market_id)]


def report(buyer: int, seller: int) -> Command:
    parties = {"buyer_account_id": buyer, "seller_account_id": seller, "reporter": BUY}
    return command("ReportTrade", market_id=MARKET, price=PRICE, quantity=1, **parties)


def grant(principal: str, role: str = "TRADER", granted: bool = True, **over: Any) -> Command:
    return command("SetRole", principal=principal, right=dict(role=f"ROLE_{role}", **over), granted=granted)


def token(principal: str) -> Command:
    return command("AddToken", principal=principal, secret_hash=bytes(range(32)))


def plant(number: int, *locations: int) -> Command:
    issuers = {"production_account_id": PRODUCTION, "scrap_account_id": PRODUCTION, "adjustment_account_id": PRODUCTION}
    return command("DefinePlant", plant_id=number, name=f"P{number}", location_ids=locations, **issuers)


def item(number: int, source: str = "BUY", **more: Any) -> Command:
    return command("DefineItem", asset_id=number, source=f"SOURCE_{source}", currency_asset_id=USD, standard_cost=5, **more)


def bom(product: int, part: int, **more: Any) -> Command:
    return command("DefineBom", product_id=product, version=1, output=1, lines=[material(part)], **more)


def material(component: int, lot: str = "") -> Fields:
    return {"component_id": component, "quantity": 1} | ({"lot": lot} if lot else {})


def product_and_part(product: int, part: int, lots: bool, **more: Any) -> list[Command]:
    items = [item(product, "MAKE", lot_tracked=lots), item(part, lot_tracked=lots)]
    return [asset(product), asset(part), *items, bom(product, part, **more)]


def receipt(asset_id: int, lot: str = "", quantity: int = 10, location: int = STORE) -> Command:
    return command(
        "ReceiveStock", location_id=location, asset_id=asset_id, quantity=quantity, from_account_id=SUPPLIER, lot=lot
    )


def work_order(product: int, plant_id: int = PLANT, location: int = STORE, backflush: bool = True) -> Command:
    terms = {"location_id": location, "output_id": location, "start_day": TODAY, "due_day": TODAY + 10, "backflush": backflush}
    return command("CreateWorkOrder", plant_id=plant_id, product_id=product, quantity=5, **terms)


def purchase(item_id: int, plant_id: int = PLANT, location: int = STORE) -> Command:
    terms = {
        "supplier_account_id": SUPPLIER,
        "number": "PO",
        "lines": [{"item_id": item_id, "quantity": 9, "due_day": TODAY + 5}],
    }
    return command("PlacePurchaseOrder", plant_id=plant_id, location_id=location, **terms)


def demand(product: int, quantity: int = 10) -> Fields:
    return {"line_id": 1, "product_id": product, "quantity": quantity, "due_day": TODAY + 20}


def customer_order(product: int, number: str, plant_id: int = PLANT) -> Command:
    return command(
        "PlaceCustomerOrder", plant_id=plant_id, customer_account_id=CUSTOMER, number=number, lines=[demand(product)]
    )


def policy(item_id: int, plant_id: int = PLANT) -> Command:
    return command("SetStockPolicy", plant_id=plant_id, item_id=item_id, policy={"reorder_point": 1_000})


def create(node: Node, creation: Command) -> int:
    """Returns the id of a new plan, purchase or work order, which is the sequence of its event."""
    return int(node.run(creation).position.sequence)


def released_order(node: Node, product: int = BIKE, backflush: bool = True) -> int:
    number = create(node, work_order(product, backflush=backflush))
    node.run(command("ReleaseWorkOrder", work_order_id=number))
    return number


def completed_order(node: Node, product: int, lot: str = "") -> int:
    number = released_order(node, product)
    node.run(command("CompleteWorkOrder", work_order_id=number, good=4, lot=lot))
    return number


def new_trade(node: Node) -> int:
    node.submit(trade(ANN, BOB))
    return int(node.call("ListTrades", market_id=MARKET, page={"size": 1, "descending": True}).trades[0].trade_id)


def touch(node: Node) -> None:
    """Advances the ledger, so that a query cannot reuse a result that is cached for one sequence."""
    node.run(transfer(BANK, FEES))


def populate(node: Node, size: int) -> None:
    node.submit(owners())
    add_unrelated(node, range(1, size // 2 + 1))
    add_subjects(node)
    add_unrelated(node, range(size // 2 + 1, size + 1))


def owners() -> Iterator[Command]:
    yield from (grant(ADMIN, role, everything=True) for role in ("TRADER", "OPERATOR", "PLANNER"))
    yield from (asset(USD, "CURRENCY"), asset(EUR, "CURRENCY"), asset(SHARE, "SECURITY"))
    yield from (command("CreateAccount", account_id=number, issuer=number < FEES) for number in range(BANK, ANN))
    yield from (account(ANN, "busy:ann"), transfer(BANK, ANN, PLENTY**2), transfer(BANK, ANN, PLENTY, SHARE))
    yield from (market(MARKET), plant(PLANT, STORE, YARD), transfer(BANK, STORE, PLENTY))


def add_unrelated(node: Node, units: range) -> None:
    for start in range(0, len(units), 50 * UNITS_PER_PLANT):
        chunk = units[start : start + 50 * UNITS_PER_PLANT]
        parts = (unrelated_accounting, unrelated_trading, unrelated_production)
        node.submit(each for unit in chunk for part in parts for each in part(unit * UNIT_IDS))
        created = node.submit(work_order(unit * UNIT_IDS) for unit in chunk)
        numbers = [result.work_order.work_order_id for result in created]
        node.submit(command("ReleaseWorkOrder", work_order_id=number) for number in numbers)
        node.submit(command("CompleteWorkOrder", work_order_id=number, good=5, lot="MADE") for number in numbers[::2])
        node.submit(command("SetWorkOrder", work_order_id=it, change="WORK_ORDER_CHANGE_CLOSE") for it in numbers[::4])


def unrelated_accounting(first: int) -> Iterator[Command]:
    for number in range(first, first + 3):
        yield account(number, f"other:{number}")
        yield transfer(BANK, number, PLENTY)
    yield transfer(ANN, first, code=1)
    yield transfer(ANN, first, pending=True, expires_after_seconds=86_400)
    yield transaction(ANN, first, reference=f"R{first}", metadata=[{"key": "invoice", "value": str(first)}])
    yield transaction(first, first + 1, effective_date=date(-3))
    yield transaction(first, first + 1, pending=True)
    yield grant(f"user-{first}", account_id=first)
    yield command("SetPrefixRole", principal=f"user-{first}", role="ROLE_READER", name_prefix=f"other:{first}", granted=True)
    yield token(f"user-{first}")


def unrelated_trading(first: int) -> Iterator[Command]:
    distance = 1_000 + first // UNIT_IDS % 50_000
    yield from (asset(first + 2, "SECURITY"), market(first, first + 2))
    yield from (transfer(BANK, first, 100, SHARE), transfer(BANK, first, 100, first + 2))
    yield from trade(first + 1, first)
    yield from trade(first + 1, first, first)
    if first // UNIT_IDS <= ANN_MARKETS_MAX:
        yield from [order(ANN, market_id=first)] * 2
    yield from (order(first + 1, BUY, price, first) for price in (1, 2))
    yield order(first, BUY, PRICE - distance, session_id=1)
    yield order(first, SELL, PRICE + distance)
    yield order(first, BUY, PRICE + distance, stop_price=PRICE + distance)
    yield report(first + 1, first)
    yield command("CancelSessionAfter", account_id=first, session_id=1, seconds=3_600)
    yield command("SetTradingLimits", account_id=first, asset_id=USD, limits={"order_max": PLENTY})


def unrelated_production(first: int) -> Iterator[Command]:
    product, part = first, first + 1
    yield from product_and_part(product, part, lots=True)
    yield command("DescribeItem", asset_id=part, name=f"Part {part}")
    yield command("ReceiveGoods", stock=receipt(part, "DATED")[1], terms={"expires_day": TODAY + 900})
    yield from (receipt(part, "PLAIN", location=YARD), purchase(part), customer_order(product, f"C{first}"), policy(part))
    yield from [work_order(product)] * 3
    if first // UNIT_IDS % UNITS_PER_PLANT == 0:
        locations = range(first + 10, first + 30)
        yield from (command("CreateAccount", account_id=location) for location in locations)
        yield from (plant(first, *locations), work_order(product, first, locations[0]))
        yield receipt(part, "SUSPECT", location=locations[0])
        yield command("SetLot", asset_id=part, lot="SUSPECT", quarantine="TEST")


def add_subjects(node: Node) -> None:
    subjects = node.subjects
    node.run(account(BOB, "own:bob"), account(SALES, "own:sales", "REVENUE"), account(CAPITAL, "own:capital", "EQUITY"))
    node.run(command("OpenAccount", name="own:cash", type="ACCOUNT_TYPE_ASSET", issuer=True))
    node.submit(transfer(BANK, BOB, PLENTY, asset_id) for asset_id in (USD, EUR, SHARE))
    node.run(market(QUIET_MARKET), *trade(ANN, BOB, QUIET_MARKET), order(BOB, market_id=QUIET_MARKET))
    subjects["trade"] = new_trade(node)
    subjects["ended order"] = node.run(*trade(ANN, BOB)).order.order_id
    subjects["order"] = node.run(order(ANN, SELL, PRICE + 1, QUIET_MARKET), order(ANN)).order.order_id
    subjects["report"] = node.run(report(BOB, ANN)).report.report_id
    node.run(transfer(BOB, ANN, 5, EUR, code=1), transaction(BOB, SALES, EUR, effective_date=date(-150)))
    subjects["transfer"] = node.run(transfer(BOB, ANN, 5, EUR, code=7, user_data=bytes(range(16)))).id
    details = {"reference": "SUBJECT", "metadata": [{"key": "invoice", "value": "subject"}], "effective_date": date(-2)}
    subjects["transaction"] = node.run(transaction(BOB, SALES, EUR, **details)).id
    node.run(command("ReverseTransaction", original_id=subjects["transaction"], amounts=[1]))
    node.run(transaction(BOB, ANN, pending=True), command("SetFeeTier", tier="GOLD", rates={"taker_fee": 1}))
    node.run(command("CancelSessionAfter", account_id=ANN, session_id=1, seconds=3_600))

    node.run(*product_and_part(BIKE, FRAME, lots=True), *product_and_part(CART, WHEEL, lots=False))
    node.run(plant(QUIET_PLANT, QUIET_STORE), market(WHEEL_MARKET, WHEEL))
    units = {"stock_unit": "pcs", "conversions": [{"unit": "box", "quantity": 10}]}
    node.run(command("DescribeItem", asset_id=WHEEL, name="Spoked wheel", units=units))
    node.run(receipt(FRAME, "FIRST", PLENTY), receipt(WHEEL, "", PLENTY), receipt(WHEEL, location=QUIET_STORE))
    node.run(command("SetLot", asset_id=FRAME, lot="FIRST", expires_day=TODAY + 100))
    subjects["work order"] = completed_order(node, BIKE, "FIRST")
    completed_order(node, CART)
    subjects["purchase"] = create(node, purchase(WHEEL))
    subjects["plan"] = create(node, customer_order(CART, "SUBJECT", QUIET_PLANT))
    node.run(work_order(CART, QUIET_PLANT, QUIET_STORE), purchase(WHEEL, QUIET_PLANT, QUIET_STORE), policy(WHEEL, QUIET_PLANT))

    node.run(grant(CLERK, account_id=BOB), grant(CLERK, market_id=MARKET), grant(CLERK, "PLANNER", plant_id=QUIET_PLANT))
    last = node.run(command("SetPrefixRole", principal=CLERK, role="ROLE_READER", name_prefix="own", granted=True))
    subjects.update(sequence=last.position.sequence, time=last.time)
