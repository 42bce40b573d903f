"""The accounts, plants, items and markets of every run."""

from collections.abc import Iterator

from cluster import Json

USD, GLUE, TUBE, LAMP, OFFCUT = range(1, 6)
ITEMS = {GLUE: "GLUE", TUBE: "TUBE", LAMP: "LAMP", OFFCUT: "OFFCUT"}
PARTS = {GLUE: 1, TUBE: 2}

STORE, SHELF, DEPOT = range(20, 23)
SUPPLIER, CUSTOMER, DEALER, CAPITAL, FEES = range(40, 45)
PLANTS = {1: [STORE, SHELF], 2: [DEPOT]}
LOCATIONS = [STORE, SHELF, DEPOT]
# The other accounts that receive goods are issuers, for which the ledger keeps no lots.
HOLDERS = [*LOCATIONS, DEALER]


def open_account(account: int, name: str, kind: str) -> Json:
    return {
        "openAccount": {"accountId": account, "name": name, "type": f"ACCOUNT_TYPE_{kind}", "issuer": account not in HOLDERS}
    }


def leg(sender: int, receiver: int, asset: int, amount: int) -> Json:
    return {"debitAccountId": sender, "creditAccountId": receiver, "assetId": asset, "amount": amount}


def define_plant(plant: int) -> Iterator[Json]:
    offsets = {name: 100 * plant + index for index, name in enumerate(("production", "scrap", "adjustment"))}
    for name, account in offsets.items():
        yield open_account(account, f"plants:{plant}:{name}", "EXPENSE")
    for location in PLANTS[plant]:
        yield open_account(location, f"plants:{plant}:location_{location}", "LIABILITY")
    accounts = {f"{name}AccountId": account for name, account in offsets.items()}
    yield {"definePlant": {"plantId": plant, "name": f"PLANT-{plant}", "locationIds": PLANTS[plant], **accounts}}


def define_item(item: int) -> Iterator[Json]:
    """Defines an item, and a market with the same id."""
    yield {"createAsset": {"assetId": item, "code": ITEMS[item], "kind": "ASSET_KIND_MATERIAL"}}
    source = "SOURCE_MAKE" if item == LAMP else "SOURCE_BUY"
    yield {"defineItem": {"assetId": item, "source": source, "standardCost": 300, "currencyAssetId": USD, "lotTracked": True}}
    rules = {"tick": 1, "lot": 1, "takerFee": 5_000, "feeAccountId": FEES, "quantityMax": 1_000, "notionalMax": 10**9}
    yield {"createMarket": {"marketId": item, "symbol": ITEMS[item], "baseAssetId": item, "quoteAssetId": USD, **rules}}


def set_up() -> Iterator[Json]:
    yield {"createAsset": {"assetId": USD, "code": "USD", "scale": 2, "kind": "ASSET_KIND_CURRENCY"}}
    yield open_account(SUPPLIER, "partners:supplier", "LIABILITY")
    yield open_account(CUSTOMER, "partners:customer", "ASSET")
    yield open_account(DEALER, "partners:dealer", "LIABILITY")
    yield open_account(CAPITAL, "capital", "EQUITY")
    yield open_account(FEES, "fees", "REVENUE")
    for plant in PLANTS:
        yield from define_plant(plant)
    for item in ITEMS:
        yield from define_item(item)
    yield {
        "defineBom": {
            "productId": LAMP,
            "version": 1,
            "output": 1,
            "lines": [{"componentId": part, "quantity": quantity} for part, quantity in PARTS.items()],
            "byProducts": [{"assetId": OFFCUT, "quantity": 1}],
            "operations": [{"workCentre": "BENCH", "runSeconds": 600, "hourlyCost": 1_206}],
        }
    }
    for account in HOLDERS:
        yield {"transfer": leg(CAPITAL, account, USD, 10**9)}
