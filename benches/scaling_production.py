"""For `scaling`: the commands and operations of stock, work orders and planning."""

import scaling_state as state
from scaling_commands import new_account
from scaling_node import Case, Fields, Node
from scaling_state import (
    BIKE,
    CART,
    CUSTOMER,
    FRAME,
    PLANT,
    QUIET_PLANT,
    QUIET_STORE,
    STORE,
    SUPPLIER,
    TODAY,
    WHEEL,
    WHEEL_MARKET,
    YARD,
    command,
    create,
    material,
    released_order,
)

FRAMES = {"location_id": STORE, "asset_id": FRAME, "lot": "FIRST"}


def new_asset(node: Node) -> int:
    number = node.new_number()
    node.run(state.asset(number))
    return number


def new_item(node: Node, source: str = "BUY") -> int:
    number = new_asset(node)
    node.run(state.item(number, source))
    return number


def new_product(node: Node, lots: bool, operations: tuple[Fields, ...] = ()) -> tuple[int, int]:
    """Defines a product and its part, and receives the parts for one work order."""
    product, part = node.new_number(), node.new_number()
    node.submit(state.product_and_part(product, part, lots, operations=operations))
    node.run(state.receipt(part, "PART" if lots else "", 5))
    return product, part


def new_receipt(node: Node) -> int:
    return int(node.run(state.receipt(FRAME, node.new_name())).position.sequence)


def block_reserved_lot(node: Node) -> Fields:
    product, part = new_product(node, lots=True)
    released_order(node, product)
    return {"asset_id": part, "lot": "PART", "quarantine": "TEST"}


def write_off_reserved(node: Node) -> Fields:
    product, part = new_product(node, lots=False)
    released_order(node, product)
    return {"location_id": STORE, "asset_id": part, "counted": 1, "reason": "TEST"}


def recall(node: Node) -> Fields:
    product, part = new_product(node, lots=True)
    state.completed_order(node, product, "MADE")
    return {"asset_id": part, "lot": "PART", "reason": "TEST"}


def disassembly(node: Node, lot: str = "MADE") -> Fields:
    product, part = new_product(node, lots=bool(lot))
    state.completed_order(node, product, lot)
    return {"location_id": STORE, "product": material(product, lot), "recovered": [material(part)]}


def disassembly_of_bought(node: Node) -> Fields:
    product, part = new_product(node, lots=True)
    node.run(state.receipt(product, "BOUGHT"))
    return {"location_id": STORE, "product": material(product, "BOUGHT"), "recovered": [material(part)]}


def salvage(node: Node) -> Fields:
    fields = disassembly(node)
    node.run(command("SetLot", asset_id=fields["product"]["component_id"], lot="MADE", quarantine="TEST"))
    return {"disassemble": fields, "reason": "TEST"}


def issued_order(node: Node) -> int:
    number = released_order(node, backflush=False)
    node.run(command("IssueMaterials", work_order_id=number, materials=[material(FRAME, "FIRST")]))
    return number


def operation_report(node: Node) -> Fields:
    product, _ = new_product(node, lots=False, operations=({"work_centre": "BENCH", "run_seconds": 60},) * 2)
    return {"work_order_id": released_order(node, product), "operation": 0, "good": 1}


def undo(node: Node) -> Fields:
    lot = node.new_name()
    return {"work_order_id": state.completed_order(node, BIKE, lot), "good": 1, "lot": lot}


def new_plan(node: Node, plant_id: int = PLANT) -> int:
    return create(node, command("CreatePlan", plant_id=plant_id, name=node.new_name()))


def firming(node: Node) -> Fields:
    plan = new_plan(node)
    orders = [{"item_id": WHEEL, "quantity": 9, "release_day": TODAY, "due_day": TODAY + 5}]
    return {"plan_id": plan, "computed_at": node.sequence, "location_id": STORE, "orders": orders}


def calculated_firming(node: Node) -> Fields:
    plan = new_plan(node, QUIET_PLANT)
    node.run(command("SetPlanLines", plan_id=plan, set=[state.demand(CART)]))
    return {"plan_id": plan, "planning_day": TODAY, "location_id": QUIET_STORE}


def planned_purchase(node: Node) -> Fields:
    fields = firming(node)
    node.run(("FirmPlan", fields))
    return {
        "purchase_id": node.call("ListPurchases", plant_id=PLANT, item_id=WHEEL, page={"size": 1, "descending": True})
        .purchases[0]
        .purchase_id
    }


def ordered_purchase(node: Node) -> Fields:
    return {"purchase_id": create(node, state.purchase(WHEEL))}


def purchase_receipt(node: Node) -> Fields:
    return ordered_purchase(node) | {"quantity": 2, "receipt": {"from_account_id": SUPPLIER}}


def purchase_return(node: Node) -> Fields:
    fields = purchase_receipt(node)
    node.run(("ReceivePurchase", fields))
    return {"purchase_id": fields["purchase_id"], "quantity": 1, "reason": "TEST"}


BUY_WHEELS = state.order(STORE, market_id=WHEEL_MARKET)

CASES: dict[str, Case] = {
    # Master data
    "DefinePlant": lambda node: state.plant(node.new_number(), new_account(node))[1],
    "SetCalendar": {"plant_id": PLANT, "weekdays": 127, "seconds_per_day": 28_800},
    "SetWorkCentre": {"plant_id": PLANT, "work_centre": "BENCH", "capacity": {"seconds_per_day": 28_800}},
    "DefineItem": lambda node: state.item(new_asset(node), lot_tracked=True)[1],
    "DescribeItem": lambda node: {"asset_id": FRAME, "name": node.new_name()},
    "UpdateItem": lambda node: {"describe": {"asset_id": FRAME}, "part_number": node.new_name()},
    "SaveItem": lambda node: {"asset_id": new_item(node), "lead_days": 2},
    "EditItemDetails": lambda node: {"asset_id": FRAME, "name": node.new_name()},
    "DefineBom": lambda node: state.bom(new_item(node, "MAKE"), BIKE)[1],
    "SetStockPolicy": state.policy(FRAME)[1],
    # Stock and lots
    "ReceiveStock": lambda node: state.receipt(FRAME, node.new_name())[1],
    "CancelMovement": lambda node: {"movement_sequence": new_receipt(node), "reason": "MISTAKE"},
    "CorrectPrice": lambda node: {
        "receipt_sequence": new_receipt(node),
        "price": {"amount": 7, "per_quantity": 2},
        "reason": "INVOICE",
    },
    "ReceiveGoods": lambda node: {"stock": state.receipt(FRAME, node.new_name())[1], "terms": {"expires_day": TODAY + 200}},
    "IssueStock": FRAMES | {"quantity": 1, "to_account_id": CUSTOMER},
    "AdjustStock": FRAMES | {"difference": -1, "reason": "TEST"},
    "ScrapStock": FRAMES | {"quantity": 1, "reason": "TEST"},
    "CountStock": write_off_reserved,
    "MoveStock": {"from_location_id": STORE, "to_location_id": YARD, "asset_id": FRAME, "quantity": 1},
    "RevalueStock": {"plant_id": PLANT, "item_id": WHEEL, "added_value": 100, "reason": "TEST"},
    "SetLot": block_reserved_lot,
    "QuarantineRecall": recall,
    "Disassemble": disassembly,
    "Disassemble: without lots": lambda node: disassembly(node, lot=""),
    "Disassemble: bought products": disassembly_of_bought,
    "DisassembleProducts": disassembly,
    "Salvage": salvage,
    # Work orders
    "CreateWorkOrder": state.work_order(BIKE)[1],
    "ReleaseWorkOrder": lambda node: {"work_order_id": create(node, state.work_order(BIKE))},
    "SetWorkOrder": lambda node: {
        "work_order_id": issued_order(node),
        "change": "WORK_ORDER_CHANGE_CLOSE",
        "unused_materials": "UNUSED_MATERIALS_SCRAP",
    },
    "IssueMaterials": lambda node: {"work_order_id": issued_order(node), "materials": [material(FRAME)]},
    "ReturnMaterials": lambda node: {"work_order_id": issued_order(node), "material": material(FRAME)},
    "ReleaseIssuedLot": lambda node: {"work_order_id": issued_order(node), "asset_id": FRAME, "lot": "FIRST", "reason": "TEST"},
    "ChangeMaterials": lambda node: {"work_order_id": released_order(node), "component_id": FRAME, "required": 7},
    "ReportOperation": operation_report,
    "CompleteWorkOrder": lambda node: {"work_order_id": released_order(node), "good": 5, "lot": node.new_name()},
    "ReplanWorkOrder": lambda node: {
        "work_order_id": released_order(node),
        "quantity": 6,
        "start_day": TODAY,
        "due_day": TODAY + 9,
    },
    "AmendWorkOrder": lambda node: {"work_order_id": released_order(node), "quantity": 6},
    "UndoCompletion": undo,
    "WithdrawGoods": lambda node: {"undo_completion": undo(node)},
    # Plans and purchases
    "CreatePlan": lambda node: {"plant_id": PLANT, "name": node.new_name()},
    "SetPlanLines": lambda node: {"plan_id": new_plan(node), "set": [state.demand(BIKE)]},
    "AddPlanLines": lambda node: {"plan_id": new_plan(node), "lines": [state.demand(BIKE) | {"line_id": 0}]},
    "FirmPlan": firming,
    "FirmPlannedOrders": calculated_firming,
    "ClosePlan": lambda node: {"plan_id": create(node, state.customer_order(BIKE, node.new_name()))},
    "PlaceCustomerOrder": lambda node: state.customer_order(BIKE, node.new_name())[1],
    "PlacePurchaseOrder": state.purchase(WHEEL)[1],
    "PlacePricedOrder": {"order": state.purchase(WHEEL)[1], "prices": [{"amount": 7, "per_quantity": 2}]},
    "ConfirmPurchase": lambda node: ordered_purchase(node) | {"quantity": 8, "due_day": TODAY + 6},
    "AmendPurchase": lambda node: ordered_purchase(node) | {"quantity": 8},
    "ReceivePurchase": purchase_receipt,
    "ReturnPurchase": purchase_return,
    "ClosePurchase": ordered_purchase,
    "BuyPurchase": lambda node: planned_purchase(node) | {"order": BUY_WHEELS[1]},
    "LinkPurchase": lambda node: planned_purchase(node) | {"client_order_id": node.run(BUY_WHEELS).id},
}
