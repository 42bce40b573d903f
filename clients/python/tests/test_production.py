"""Production and planning with decimal amounts, including the events that they emit."""

from __future__ import annotations

import dataclasses
from decimal import Decimal

from counterfoil import Client
from counterfoil.messages import (
    AssetKind,
    BomLine,
    CancelMovement,
    CompleteWorkOrder,
    CorrectPrice,
    CreateAccount,
    CreateAsset,
    CreatePlan,
    DefineBom,
    DefineItem,
    DefinePlant,
    DemandLine,
    DemandPeg,
    DescribeItem,
    ExactPrice,
    FirmPlan,
    IssueMaterials,
    LotRule,
    Material,
    Operation,
    OrderToFirm,
    PlanFirmed,
    PriceBreak,
    PurchaseReceipt,
    ReceiptTerms,
    ReceiveGoods,
    ReceivePurchase,
    ReceiveStock,
    ReleaseWorkOrder,
    ReportOperation,
    RevalueStock,
    SetPlanLines,
    SetStockPolicy,
    Source,
    StockPolicy,
    Supplier,
    Suppliers,
    TraceDirection,
    UpdateItem,
)

USD, GLUE, TOY = 1, 601, 602
PLANT, STORE, PRODUCTION, SCRAP, ADJUSTMENT, SUPPLIER = 6, 620, 630, 631, 632, 633
DAY = 21_000


def set_up(client: Client) -> None:
    """Defines a toy that requires 0.25 units of glue at 8 USD and one hour of work at 30 USD."""
    client.execute(CreateAsset(asset_id=GLUE, code="GLUE", scale=3, kind=AssetKind.MATERIAL))
    client.execute(CreateAsset(asset_id=TOY, code="TOY", scale=0, kind=AssetKind.PRODUCT))
    client.execute(CreateAccount(account_id=STORE))
    for account_id in (PRODUCTION, SCRAP, ADJUSTMENT, SUPPLIER):
        client.execute(CreateAccount(account_id=account_id, issuer=True))
    issuers = {"production_account_id": PRODUCTION, "scrap_account_id": SCRAP, "adjustment_account_id": ADJUSTMENT}
    client.execute(DefinePlant(plant_id=PLANT, name="TOYS", location_ids=[STORE], **issuers))
    bought = DefineItem(asset_id=GLUE, source=Source.BUY, standard_cost=8, currency_asset_id=USD, lot_tracked=True)
    made = DefineItem(asset_id=TOY, source=Source.MAKE, currency_asset_id=USD, lot_tracked=True)
    client.submit([bought, made])
    lines = [BomLine(component_id=GLUE, quantity="0.25")]
    work = [Operation(work_centre="BENCH", run_seconds=3600, hourly_cost="30.00")]
    client.execute(DefineBom(product_id=TOY, version=1, output=1, lines=lines, operations=work))


def test_from_a_plan_to_the_finished_goods(client: Client) -> None:
    began = client.get_status().sequence + 1
    set_up(client)
    (toy, glue) = client.roll_up_cost(product_id=TOY, on_day=DAY).costs
    assert [toy.materials, toy.operations, toy.total, glue.total] == [2, 30, 32, 8]

    created = client.execute(CreatePlan(plant_id=PLANT, name="SPRING")).position
    assert created is not None
    plan_id = created.sequence
    demand = DemandLine(line_id=1, product_id=TOY, quantity=10, due_day=DAY + 20)
    client.execute(SetPlanLines(plan_id=plan_id, set=[demand]))
    needs = client.get_requirements(plan_id=plan_id, planning_day=DAY)
    assert {order.item_id: order.quantity for order in needs.orders} == {TOY: 10, GLUE: Decimal("2.5")}

    orders = [
        OrderToFirm(
            item_id=order.item_id,
            version=order.version,
            quantity=order.quantity,
            release_day=order.release_day,
            due_day=order.due_day,
            pegs=[
                DemandPeg(plan_id=peg.plan_line.plan_id, line_id=peg.plan_line.line_id, quantity=peg.quantity)
                for peg in order.pegs
                if peg.plan_line
            ],
        )
        for order in needs.orders
    ]
    client.execute(FirmPlan(plan_id=plan_id, computed_at=needs.computed_at, location_id=STORE, orders=orders))

    (purchase,) = client.list_purchases(plant_id=PLANT)
    assert purchase.quantity == Decimal("2.5")
    receipt = PurchaseReceipt(from_account_id=SUPPLIER, lot="G1")
    client.execute(ReceivePurchase(purchase_id=purchase.purchase_id, quantity="2.5", receipt=receipt))

    (order,) = client.list_work_orders(plant_id=PLANT)
    released = client.execute(ReleaseWorkOrder(work_order_id=order.work_order_id))
    assert released.balances[0].reserved == Decimal("2.5")
    materials = [Material(component_id=GLUE, quantity="2.5")]
    issued = client.execute(IssueMaterials(work_order_id=order.work_order_id, materials=materials)).work_order
    assert issued is not None
    assert issued.cost == 20
    client.execute(ReportOperation(work_order_id=order.work_order_id, good=10))
    client.execute(CompleteWorkOrder(work_order_id=order.work_order_id, good=10, lot="T1"))

    assert [lot.quantity for lot in client.list_lots(asset_id=TOY, account_id=STORE)] == [10]
    traced = client.trace_lot(asset_id=TOY, lot="T1", direction=TraceDirection.BACKWARD).lots
    assert [(lot.lot, lot.moves[0].quantity) for lot in traced] == [("T1", 10), ("G1", Decimal("2.5"))]
    detail = client.get_work_order(work_order_id=order.work_order_id, with_standard=True)
    assert [(it.quantity, it.cost) for it in detail.standard] == [(Decimal("2.5"), Decimal(20))]
    assert [detail.lines[0].issued, detail.lines[0].cost, detail.operations[0].good] == [Decimal("2.5"), 20, 10]
    state = client.get_production_state(plant_id=PLANT)
    assert {level.asset_id: level.on_hand for level in state.stock} == {GLUE: 0, TOY: 10}

    terms = Supplier(account_id=SUPPLIER, multiple="0.5", prices=[PriceBreak(quantity="1.5", unit_price="7.25")])
    client.execute(DescribeItem(asset_id=GLUE, name="Leim, weiß", suppliers=Suppliers(suppliers=[terms])))
    client.execute(SetStockPolicy(plant_id=PLANT, item_id=GLUE, policy=StockPolicy(safety_stock="1.2")))
    (kept,) = client.list_stock_policies(plant_id=PLANT)
    assert kept.to_replenish == Decimal("1.5")
    (to_buy,) = client.get_requirements(plant_id=PLANT, planning_day=DAY).orders
    assert [to_buy.quantity, to_buy.unit_price] == [Decimal("1.5"), Decimal("7.25")]

    client.execute(UpdateItem(describe=DescribeItem(asset_id=GLUE), part_number="K-7", lot_rule=LotRule(fixed="0.5")))
    (found,) = client.find_items(text="k-7")
    assert [found.lot_rule, found.standard_cost] == [LotRule(fixed=Decimal("0.5")), 8]
    goods = ReceiveStock(location_id=STORE, asset_id=GLUE, quantity="1.5", from_account_id=SUPPLIER, lot="G2")
    client.execute(ReceiveGoods(stock=goods, terms=ReceiptTerms(price=ExactPrice(amount=2100, per_quantity=3000))))
    client.execute(RevalueStock(plant_id=PLANT, item_id=GLUE, added_value="0.25", reason="FREIGHT"))
    values = client.list_stock_value(plant_id=PLANT, moving_average=True)
    assert {it.item_id: it.closing_value for it in values} == {GLUE: Decimal("10.75"), TOY: 20 + 300}

    position = client.execute(dataclasses.replace(goods, lot="G3")).position
    assert position is not None
    invoiced = ExactPrice(amount=900, per_quantity=1000)
    client.execute(CorrectPrice(receipt_sequence=position.sequence, price=invoiced, reason="INV-1"))
    assert next(iter(client.list_stock_value(plant_id=PLANT, moving_average=True))).closing_value == Decimal("24.25")
    client.execute(CancelMovement(movement_sequence=position.sequence, reason="TYPO"))
    assert next(iter(client.list_stock_value(plant_id=PLANT, moving_average=True))).closing_value == Decimal("10.75")

    # Every event can be decoded, even by a new client that starts in the middle of a record.
    newest = client.get_status().sequence
    records = client.watch(from_sequence=began)
    firmed = None
    for record in records:
        firmed = next((event for event in record.events if isinstance(event.body, PlanFirmed)), firmed)
        if records.next_sequence > newest:
            break
    assert firmed is not None
    with Client(client._core.nodes.current().endpoint) as other:
        alone = next(iter(other.watch(from_sequence=firmed.sequence))).events[0]
    assert alone == firmed
    assert isinstance(alone.body, PlanFirmed)
    assert sorted(peg.quantity for peg in alone.body.pegs) == [Decimal("2.5"), 10]
