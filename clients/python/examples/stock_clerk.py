"""Inventory management for a small workshop: receives materials, builds shelves from them, and counts the stock.

    python stock_clerk.py 127.0.0.1:7401

Materials are assets, and stock is the balance of a plant's locations. Quantities are decimals with the asset's scale: boards
are counted in tenths of a metre, and screws in pieces.
"""

from __future__ import annotations

import sys
from datetime import date
from decimal import Decimal

from counterfoil import Client
from counterfoil.messages import (
    AssetKind,
    BomLine,
    CompleteWorkOrder,
    CountStock,
    CreateAccount,
    CreateAsset,
    CreateWorkOrder,
    DefineBom,
    DefineItem,
    DefinePlant,
    ReceiveStock,
    ReleaseWorkOrder,
    Source,
)
from counterfoil.times import to_day

USD = 1
BOARD, SCREW, SHELF = 501, 502, 503
PLANT, STORE, PRODUCTION, SCRAP, ADJUSTMENT, SUPPLIER = 5, 520, 530, 531, 532, 533


def set_up(ledger: Client) -> None:
    """Creates the plant, its items and the bill of materials for a shelf."""
    ledger.execute(CreateAsset(asset_id=BOARD, code="BOARD", scale=1, kind=AssetKind.MATERIAL))
    ledger.execute(CreateAsset(asset_id=SCREW, code="SCREW", scale=0, kind=AssetKind.MATERIAL))
    ledger.execute(CreateAsset(asset_id=SHELF, code="SHELF", scale=0, kind=AssetKind.PRODUCT))
    ledger.execute(CreateAccount(account_id=STORE))
    for issuer in (PRODUCTION, SCRAP, ADJUSTMENT, SUPPLIER):
        ledger.execute(CreateAccount(account_id=issuer, issuer=True))
    plant = DefinePlant(
        plant_id=PLANT,
        name="JOINERY",
        production_account_id=PRODUCTION,
        scrap_account_id=SCRAP,
        adjustment_account_id=ADJUSTMENT,
        location_ids=[STORE],
    )
    ledger.execute(plant)
    for asset_id, source, cost in ((BOARD, Source.BUY, "4.20"), (SCREW, Source.BUY, "0.05"), (SHELF, Source.MAKE, 0)):
        ledger.execute(DefineItem(asset_id=asset_id, source=source, standard_cost=cost, currency_asset_id=USD))
    lines = [BomLine(component_id=BOARD, quantity="2.4"), BomLine(component_id=SCREW, quantity=8)]
    ledger.execute(DefineBom(product_id=SHELF, version=1, output=1, lines=lines))


def show(ledger: Client, when: str) -> None:
    print(when)
    for level in ledger.list_stock(plant_id=PLANT):
        asset = ledger.get_asset(asset_id=level.asset_id)
        print(f"  {asset.code:6} {level.on_hand:>6} on hand, {level.available:>6} available")


def main() -> None:
    with Client(sys.argv[1]) as ledger:
        set_up(ledger)
        ledger.execute(ReceiveStock(location_id=STORE, asset_id=BOARD, quantity="50.5", from_account_id=SUPPLIER))
        ledger.execute(ReceiveStock(location_id=STORE, asset_id=SCREW, quantity=200, from_account_id=SUPPLIER))
        show(ledger, "received")

        today = to_day(date.today())
        order = CreateWorkOrder(
            plant_id=PLANT, product_id=SHELF, quantity=10, location_id=STORE, start_day=today, due_day=today, backflush=True
        )
        created = ledger.execute(order).work_order
        assert created is not None
        ledger.execute(ReleaseWorkOrder(work_order_id=created.work_order_id))
        show(ledger, "released an order of 10 shelves")
        ledger.execute(CompleteWorkOrder(work_order_id=created.work_order_id, good=9, scrap=1))
        show(ledger, "completed 9, scrapped 1")

        ledger.execute(CountStock(location_id=STORE, asset_id=SCREW, counted=118, reason="COUNT"))
        show(ledger, "counted the screws")
        cost = ledger.explode_bom(product_id=SHELF, quantity=Decimal(1), on_day=today).cost
        print(f"a shelf's materials cost {cost} USD")


if __name__ == "__main__":
    main()
