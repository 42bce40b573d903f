"""The messages of the API: what commands say, and what answers and events have.

Written by `generate` from proto/; do not edit. Amounts are decimals, in whole units of their asset. They take Decimal, int
and str, and refuse floats. Whatever can be left out is None then.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, TypeAlias

from .amounts import Exact, ExactOrNone
from .enums import OpenEnum


class Role(OpenEnum):
    """What somebody may do. Every role may read what it is over."""

    UNSPECIFIED = 0
    # Read.
    READER = 1
    # Move money and goods, and trade.
    TRADER = 2
    # Keep stock, plan and make.
    PLANNER = 3
    # Keep assets, accounts, markets and plants, and run the cluster.
    OPERATOR = 4
    # Say who may do what.
    ADMINISTRATOR = 5


class AuditAct(OpenEnum):
    """What somebody did besides giving commands."""

    UNSPECIFIED = 0
    # Asked for what it has no right to.
    REFUSED = 1
    # Ran the cluster: changed its members, took a backup.
    OPERATED = 2
    # Read the audit trail.
    AUDITED = 3


class Source(OpenEnum):
    """Where an item comes from."""

    UNSPECIFIED = 0
    # Work orders make it, by its bill of materials.
    MAKE = 1
    BUY = 2


class StockMoveKind(OpenEnum):
    """What a movement of stock is."""

    UNSPECIFIED = 0
    RECEIPT = 1
    ISSUE = 2
    ADJUSTMENT = 3
    COUNT = 4
    SCRAP = 5
    MOVE = 6
    # Back to who had supplied them.
    RETURN = 7
    # Into production to be taken apart, or back from there as a part of it.
    DISASSEMBLY = 8


class OverIssue(OpenEnum):
    """What happens when more is issued to a work order than it requires."""

    # The default: refuse.
    UNSPECIFIED = 0
    REFUSE = 1
    # It is carried out, and its event says how much was too much. Such an order may also make more than it is for.
    WARN = 2


class WorkOrderState(OpenEnum):
    """Where a work order stands."""

    UNSPECIFIED = 0
    # Known, and holds nothing.
    PLANNED = 1
    # Its materials are reserved.
    RELEASED = 2
    # Materials were issued, operations reported, or products completed.
    IN_PROGRESS = 3
    # Nothing is left to make. Materials can still be returned.
    COMPLETED = 4
    # Ended after work on it; holds nothing.
    CLOSED = 5
    # Ended before it was completed; holds nothing.
    CANCELLED = 6


class WorkOrderChange(OpenEnum):
    """What becomes of a work order by itself."""

    UNSPECIFIED = 0
    # Work on it begins. A report of work says so too.
    START = 1
    # It stops, and keeps what it holds: until it is resumed it can only be ended.
    HOLD = 2
    RESUME = 3
    # It ends with what was made of it, and gives back what it holds.
    CLOSE = 4
    # It ends before it is completed, and gives back what it holds.
    CANCEL = 5


class PlanState(OpenEnum):
    """Where a production plan stands."""

    UNSPECIFIED = 0
    # Its demand concerns nobody yet but who calculates with it.
    DRAFT = 1
    # Orders were made for it; its demand is part of every calculation of its plant.
    FIRMED = 2


class AssetKind(OpenEnum):
    """What an asset is."""

    UNSPECIFIED = 0
    CURRENCY = 1
    SECURITY = 2
    MATERIAL = 3
    PRODUCT = 4


class AccountState(OpenEnum):
    """Whether an account may be used."""

    UNSPECIFIED = 0
    ACTIVE = 1
    # Nothing enters, leaves or is reserved; its open orders were cancelled.
    FROZEN = 2
    # Ended for good, with every balance at zero.
    CLOSED = 3


class Side(OpenEnum):
    """The side of an order (FIX tag 54)."""

    UNSPECIFIED = 0
    BUY = 1
    SELL = 2


class TimeInForce(OpenEnum):
    """How long an order stays in force (FIX tag 59)."""

    UNSPECIFIED = 0
    GOOD_TILL_CANCEL = 1
    GOOD_TILL_DATE = 2
    IMMEDIATE_OR_CANCEL = 3
    FILL_OR_KILL = 4
    # Until the market's schedule closes it.
    DAY = 5
    # For the auction that is under way: it trades in it, or ends with it (FIX 59=B).
    GOOD_FOR_AUCTION = 6


class SelfTradePrevention(OpenEnum):
    """What happens when an order would trade with one of its own account (FIX tag 2964)."""

    # The default: cancel newest.
    UNSPECIFIED = 0
    CANCEL_NEWEST = 1
    CANCEL_OLDEST = 2
    CANCEL_BOTH = 3
    DECREMENT = 4


class Phase(OpenEnum):
    """The trading phase of a market (FIX tag 340)."""

    UNSPECIFIED = 0
    CONTINUOUS = 1
    HALTED = 2
    CLOSED = 3
    # Orders are collected. When the market is continuous or closed next, they trade at one price.
    AUCTION = 4


class OrderStatus(OpenEnum):
    """The state of an order (FIX tag 39)."""

    UNSPECIFIED = 0
    NEW = 1
    PARTIALLY_FILLED = 2
    FILLED = 3
    CANCELLED = 4
    EXPIRED = 5
    REJECTED = 6


class CancelReason(OpenEnum):
    """Why an order ended before all of its quantity was filled."""

    UNSPECIFIED = 0
    # Its owner cancelled it.
    REQUESTED = 1
    # A mass cancel named it.
    MASS_CANCEL = 2
    # Of an immediate-or-cancel or market order: nobody offered more at its price.
    NOT_FILLED = 3
    # It would have traded with an order of its own account.
    SELF_TRADE = 4
    # Its time in force ended.
    EXPIRED = 5
    # Its account was frozen.
    ACCOUNT_FROZEN = 6
    # It met 65,536 resting orders, as many as one command may; the rest does not go on.
    MATCH_LIMIT = 7
    # A market order bought what its budget pays for. It is filled, though its quantity was the most that it wanted.
    BUDGET_SPENT = 8
    # A market order's budget does not pay for one lot.
    BUDGET_TOO_SMALL = 9
    # When its stop price was reached, the sums that it takes part in would have left their range.
    OUT_OF_RANGE = 10
    # Its account did not call again in time (CancelAllAfter).
    NOT_CALLED_AGAIN = 11
    # It would have traded outside of the market's price bands.
    PRICE_BAND = 12
    # The goods that it sells were found gone: by a count, an adjustment or scrap.
    GOODS_GONE = 20
    # Who entered it was suspended.
    PRINCIPAL_SUSPENDED = 21


class Rejection(OpenEnum):
    """Why the ledger refused a command."""

    # Not refused.
    UNSPECIFIED = 0
    ID_REUSED = 1
    LINKED_CHAIN_FAILED = 2
    # The caller lacks a right; the answer names it.
    NOT_ALLOWED = 3
    UNKNOWN_PRINCIPAL = 4
    ROLE_NOT_GRANTED = 5
    # More principals, roles or tokens than there may be.
    ROLES_ABOVE_MAX = 6
    # Nobody would be left who may say who may do what.
    NOBODY_ADMINISTERS = 7
    UNKNOWN_TOKEN = 8
    UNKNOWN_ASSET = 10
    ASSET_EXISTS = 11
    UNKNOWN_ACCOUNT = 20
    ACCOUNT_EXISTS = 21
    ACCOUNT_FROZEN = 22
    ACCOUNT_CLOSED = 23
    ACCOUNT_NOT_EMPTY = 24
    ASSET_NOT_ALLOWED = 25
    ACCOUNT_IN_USE = 26
    SAME_ACCOUNT = 30
    INSUFFICIENT_AVAILABLE = 31
    OVERFLOW = 32
    UNKNOWN_TRANSFER = 33
    TRANSFER_NOT_PENDING = 34
    AMOUNT_EXCEEDS_PENDING = 35
    ALREADY_EXPIRED = 36
    REVERSAL_ABOVE_TRANSFER = 37
    UNKNOWN_MARKET = 40
    MARKET_EXISTS = 41
    SAME_ASSET = 42
    TICK_LOT_INEXACT = 43
    FEE_OUT_OF_RANGE = 44
    MARKET_HALTED = 45
    MARKET_CLOSED = 46
    PRICE_NOT_ON_TICK = 50
    QUANTITY_NOT_IN_LOTS = 51
    QUANTITY_ABOVE_MAX = 52
    NOTIONAL_ABOVE_MAX = 53
    POST_ONLY_WOULD_TRADE = 54
    NOT_FILLABLE = 55
    UNKNOWN_ORDER = 56
    ORDER_NOT_OPEN = 57
    # The account has 65,536 open orders, as many as one may have.
    OPEN_ORDERS_ABOVE_MAX = 58
    # Price × quantity is less than the quote asset's smallest unit.
    NOTIONAL_BELOW_UNIT = 59
    # The order would show so little of itself at a time that it had too many parts.
    DISPLAY_TOO_SMALL = 60
    # An auction takes no order that ends at once, and nothing else takes one that is good for an auction.
    ORDER_NOT_FOR_PHASE = 61
    # An order for the day, in a market whose schedule does not close it.
    NO_CLOSING_TIME = 62
    # The order would pass one of its account's trading limits.
    ABOVE_TRADING_LIMIT = 63
    UNKNOWN_PLANT = 70
    NOT_AN_ISSUER = 71
    ISSUER_AS_LOCATION = 72
    LOCATION_IN_USE = 73
    NOT_A_LOCATION = 74
    UNKNOWN_ITEM = 75
    ITEM_FIXED = 76
    ASSET_IN_USE = 77
    NOT_LOT_TRACKED = 78
    LOT_TOO_SMALL = 79
    UNKNOWN_BOM = 80
    BOM_EXISTS = 81
    BOM_CYCLE = 82
    BOM_TOO_DEEP = 83
    BOM_TOO_LARGE = 84
    CURRENCY_DIFFERS = 85
    DATES_REVERSED = 86
    BOM_DATE_TAKEN = 87
    # Another plant has the name.
    PLANT_NAME_TAKEN = 88
    UNKNOWN_WORK_ORDER = 90
    WORK_ORDER_NOT_OPEN = 91
    WORK_ORDER_ON_HOLD = 92
    WORK_ORDER_IN_OTHER_STATE = 93
    UNKNOWN_COMPONENT = 94
    COMPONENT_TWICE = 95
    OVER_ISSUE = 96
    RETURN_ABOVE_ISSUED = 97
    UNKNOWN_OPERATION = 98
    OPERATION_OUT_OF_ORDER = 99
    QUANTITY_ABOVE_ORDER = 100
    # The lot was not issued to the work order.
    LOT_NOT_ISSUED = 101
    # The materials are spread over more than 16,384 lots: issue fewer at a time, or complete fewer units. Or a linked
    # chain moves some tens of thousands: send it in parts.
    LOTS_ABOVE_MAX = 102
    # No such plan, or it is closed.
    UNKNOWN_PLAN = 110
    UNKNOWN_PLAN_LINE = 111
    PLAN_LINE_TWICE = 112
    # More lines, orders or pegs than one plan or command can have.
    PLAN_TOO_LARGE = 113
    # What plans are made from has changed since the orders were calculated.
    PLAN_OUTDATED = 114
    # The plant does not work on the day.
    NOT_A_WORKING_DAY = 115
    # No such planned purchase, or it has ended.
    UNKNOWN_PURCHASE = 116
    # The order buys another planned purchase.
    ORDER_LINKED = 117
    # The order sells, trades another item than the planned purchase, or is of another account than its location.
    NOT_THE_PURCHASE = 118
    # Another order, which is open, buys the planned purchase.
    PURCHASE_LINKED = 119
    # The lot has expired or is in quarantine.
    LOT_BLOCKED = 120
    # The purchase is ordered of a supplier already.
    PURCHASE_ORDERED = 121
    # The purchase is not ordered of a supplier yet.
    PURCHASE_NOT_ORDERED = 122
    RETURN_ABOVE_RECEIVED = 123
    # Less than the work order has made or begun.
    QUANTITY_BELOW_DONE = 124
    # More is taken back than was completed, scrapped or lost.
    UNDONE_ABOVE_DONE = 125
    # The item is none of the component's substitutes.
    NOT_A_SUBSTITUTE = 126
    # A plant or a location would get an item from itself, at once or by way of others.
    TRANSFER_CYCLE = 127


class TransferState(OpenEnum):
    """Transfer state."""

    UNSPECIFIED = 0
    # Settled, at once or by a post: `posted_amount` says how much.
    POSTED = 1
    # Reserved. Nothing has moved.
    PENDING = 2
    # A command with this id was refused, and nothing moved. It was a transfer, or the post or the void of another one:
    # a refusal's record does not tell them apart.
    REJECTED = 4
    # A pending transfer that was voided. Nothing has moved.
    VOIDED = 5
    # A pending transfer that expired. Nothing has moved.
    EXPIRED = 6


class CommandScope(OpenEnum):
    """Command scope."""

    UNSPECIFIED = 0
    ADMIN = 1
    TRANSFER = 2
    TRADING = 3
    PRODUCTION = 4


class BackupKind(OpenEnum):
    """Backup kind."""

    UNSPECIFIED = 0
    # Everything.
    FULL = 1
    # What came since the last full one.
    DIFFERENTIAL = 2
    # What came since the last one of any kind.
    INCREMENTAL = 3


class NodeRole(OpenEnum):
    """Node role."""

    UNSPECIFIED = 0
    LEADER = 1
    FOLLOWER = 2
    CANDIDATE = 3
    LEARNER = 4


class LotPlace(OpenEnum):
    """What an account is to a lot."""

    UNSPECIFIED = 0
    # A plant's location: the units are in stock.
    STOCK = 1
    # They went into products, which are lots below.
    PRODUCTION = 2
    SCRAP = 3
    # A count or an adjustment found them gone.
    ADJUSTMENT = 4
    # Somebody received them who is no plant: a customer, or a supplier who got them back.
    RECEIVER = 5


class RequirementsPart(OpenEnum):
    """What an answer about requirements has."""

    UNSPECIFIED = 0
    ITEMS = 1
    ORDERS = 2
    SHORTAGES = 3
    ADVICE = 4
    SUBSTITUTES = 5
    # These two are calculated only where they are named.
    LOAD = 6
    SCHEDULE = 7


class StockCause(OpenEnum):
    """Why a plant has more or less of an item."""

    UNSPECIFIED = 0
    # Suppliers brought it, less what went back to them.
    SUPPLIED = 1
    # Work orders made it, less what turned out not to be made.
    MADE = 2
    # Work orders consumed it, less what they gave back.
    CONSUMED = 3
    # It was issued to customers and others.
    ISSUED = 4
    # It was bought and sold on markets.
    TRADED = 5
    TRANSFERRED = 6
    # It came from another plant, or went there.
    MOVED = 7
    SCRAPPED = 8
    # A count found more or less than there was in the books.
    COUNTED = 9
    ADJUSTED = 10
    # It was taken apart, or came out of what was.
    DISASSEMBLED = 11


class TraceDirection(OpenEnum):
    """Which way a lot is followed."""

    UNSPECIFIED = 0
    # To what its units went into, and who has those.
    FORWARD = 1
    # To what its units were made of, and who gave those.
    BACKWARD = 2


@dataclass(frozen=True, kw_only=True)
class Right:
    """A role, and what it is over."""

    role: Role = Role.UNSPECIFIED
    everything: bool | None = None
    account_id: int | None = None
    market_id: int | None = None
    plant_id: int | None = None
    # Whatever this principal has the same role over: a group that is named once.
    same_as_principal_id: int | None = None


@dataclass(frozen=True, kw_only=True)
class SetRole:
    """Gives somebody a role, or takes it away."""

    # What the certificate or the token shows: 1 to 64 bytes, no control characters. New ones are added.
    principal: str = ""
    right: Right | None = None
    # Whether the principal has it from now on.
    granted: bool = False


@dataclass(frozen=True, kw_only=True)
class SuspendPrincipal:
    """Suspends somebody, or lets them in again.

    Open orders that a suspended principal entered are cancelled, up to 65,536 by one command; the answer's event says
    how many are left.
    """

    principal: str = ""
    suspended: bool = False


@dataclass(frozen=True, kw_only=True)
class AddToken:
    """Adds a token for somebody who has a role. The command's id is the token's."""

    principal: str = ""
    # BLAKE3 of the secret, 32 bytes. The secret itself never leaves who made it.
    secret_hash: bytes = b""
    # In nanoseconds since the Unix epoch; 0 for never.
    expires_at: int = 0


@dataclass(frozen=True, kw_only=True)
class RemoveToken:
    """Ends a token."""

    token_id: bytes = b""


@dataclass(frozen=True, kw_only=True)
class SetAccess:
    """Says whether rights are asked for. They are not as long as nobody could give them."""

    enabled: bool = False


@dataclass(frozen=True, kw_only=True)
class AddAuditEntry:
    """Tells the audit trail what somebody did besides giving commands.

    Nodes do, each of what it was asked; from others it is refused.
    """

    act: AuditAct = AuditAct.UNSPECIFIED
    # What the certificate or the token showed; empty without either. No text here is longer than 256 bytes.
    principal: str = ""
    # From where, without the port.
    address: str = ""
    # What was asked for.
    what: str = ""
    # Why it was refused, if it was.
    why: str = ""
    # How many times the same was asked for, in one go.
    count: int = 0
    # The node that was asked.
    node_id: int = 0


@dataclass(frozen=True, kw_only=True)
class RoleSet:
    """Somebody has a role from now on, or has it no more."""

    principal_id: int = 0
    principal: str = ""
    right: Right | None = None
    granted: bool = False


@dataclass(frozen=True, kw_only=True)
class PrincipalSuspended:
    """Somebody was suspended, or let in again."""

    principal_id: int = 0
    suspended: bool = False
    # Orders of theirs that were cancelled.
    cancelled: int = 0
    # Orders of theirs that are still open: the same asked again ends these.
    left: int = 0
    principal: str = ""


@dataclass(frozen=True, kw_only=True)
class TokenAdded:
    """A token was added."""

    token_id: bytes = b""
    principal_id: int = 0
    expires_at: int = 0
    principal: str = ""


@dataclass(frozen=True, kw_only=True)
class TokenRemoved:
    """A token was ended."""

    token_id: bytes = b""
    principal_id: int = 0


@dataclass(frozen=True, kw_only=True)
class SetLot:
    """Says something of a lot, wherever its units are.

    It need not be there yet: what is said before the goods come holds for them. What expires first is taken first. What
    has expired or is in quarantine is not available in a plant's locations: who held it there gives it up, as of goods
    that are gone (see CountStock). Named by its number it can be moved, counted and thrown away.
    """

    asset_id: int = 0
    lot: str = ""
    # The last day on which it may be used, until midnight UTC.
    expires_day: int | None = None
    # It does not expire.
    never_expires: bool | None = None
    # It must not be used, for this reason: 1 to 24 printable ASCII characters, no spaces.
    quarantine: str | None = None
    # It may be used again, for this reason.
    release: str | None = None


@dataclass(frozen=True, kw_only=True)
class LotTerms:
    """What is known of a lot."""

    asset_id: int = 0
    lot: str = ""
    expires_day: int | None = None
    expired: bool = False
    quarantined: bool = False


@dataclass(frozen=True, kw_only=True)
class LotSet:
    """Something was said of a lot."""

    # What is known of it now.
    terms: LotTerms | None = None
    set: SetLot | None = None


@dataclass(frozen=True, kw_only=True)
class LotExpired:
    """The last day of a lot is over."""

    terms: LotTerms | None = None


@dataclass(frozen=True, kw_only=True)
class DescribeItem:
    """Says more of an item. What is left out stays as it is; a list takes the place of the one before."""

    asset_id: int = 0
    # What people call it, and what else there is to say: at most 2,048 bytes each.
    name: str | None = None
    description: str | None = None
    units: Units | None = None
    substitutes: Substitutes | None = None
    suppliers: Suppliers | None = None
    # Its standard cost in millionths of the currency's smallest unit, until it is defined anew.
    fine_cost: int | None = None


@dataclass(frozen=True, kw_only=True)
class ItemDetails:
    """What is known of an item besides how it is planned; see DescribeItem."""

    name: str = ""
    description: str = ""
    units: Units | None = None
    substitutes: Sequence[Substitute] = ()
    suppliers: Sequence[Supplier] = ()


@dataclass(frozen=True, kw_only=True)
class Units:
    """The units of measure of an item.

    Clients convert: the API has every quantity in the asset's smallest unit. A name has at most 32 bytes, and its case
    does not count.
    """

    # What one whole unit of the asset is: "kg". Empty for pieces, and when nobody has said.
    stock_unit: str = ""
    # At most 16.
    conversions: Sequence[UnitConversion] = ()


@dataclass(frozen=True, kw_only=True)
class UnitConversion:
    """A further unit of an item: a box of 12."""

    unit: str = ""
    # What one of it is.
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Substitutes:
    """Substitutes."""

    # The best first; at most 16.
    substitutes: Sequence[Substitute] = ()


@dataclass(frozen=True, kw_only=True)
class Substitute:
    """What can be used in the place of an item. Both are costed in one currency."""

    item_id: int = 0
    # So much of the substitute takes the place of `per` of the item.
    quantity: Exact = Exact()
    per: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Suppliers:
    """Suppliers."""

    # Plans count on the first; at most 16.
    suppliers: Sequence[Supplier] = ()


@dataclass(frozen=True, kw_only=True)
class Supplier:
    """On which terms somebody sells an item."""

    account_id: int = 0
    # What the supplier calls the item; at most 256 bytes.
    code: str = ""
    # Working days from order to receipt, where they are not the item's.
    lead_days: int | None = None
    # The least that is sold, and in multiples of what; 0 is any.
    minimum: Exact = Exact()
    multiple: Exact = Exact()
    # By ascending quantity; at most 16.
    prices: Sequence[PriceBreak] = ()


@dataclass(frozen=True, kw_only=True)
class PriceBreak:
    """A price that holds for orders of so much and more."""

    quantity: Exact = Exact()
    # What one whole unit costs, in the item's currency.
    unit_price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class SetStockPolicy:
    """Says how much a plant, or one of its locations, keeps of an item.

    A plant's policy takes the place of the item's safety stock and reorder point there.
    """

    plant_id: int = 0
    item_id: int = 0
    # 0 for the plant as a whole.
    location_id: int = 0
    # Left out, it is taken away.
    policy: StockPolicy | None = None


@dataclass(frozen=True, kw_only=True)
class StockPolicy:
    """How much is kept of an item, and where more comes from."""

    # What plans leave untouched. A plant keeps no less than its locations do together.
    safety_stock: Exact = Exact()
    # The minimum: at or below this it is to be replenished; never, when 0.
    reorder_point: Exact = Exact()
    # What is replenished is filled up to this; 0 is no more than is needed. Above the reorder point, and not below the
    # safety stock.
    maximum: Exact = Exact()
    # The location that more is transferred from: for a plant one of another plant, for a location one of its own plant.
    from_location_id: int = 0
    # Working days of a transfer between plants.
    lead_days: int = 0


@dataclass(frozen=True, kw_only=True)
class SetWorkCentre:
    """Says how long a work centre works. A plant has at most 1,000 with a capacity of their own."""

    plant_id: int = 0
    # As operations name it.
    work_centre: str = ""
    # Left out, it works as long as its plant.
    capacity: Capacity | None = None


@dataclass(frozen=True, kw_only=True)
class Capacity:
    """The working time of a work centre. Two machines have twice the time."""

    # On each day that the plant works.
    seconds_per_day: int = 0
    # On days that differ, be they the plant's working days or not: in order, at most 200.
    days: Sequence[DayCapacity] = ()


@dataclass(frozen=True, kw_only=True)
class DayCapacity:
    """Day capacity."""

    on_day: int = 0
    working_seconds: int = 0


@dataclass(frozen=True, kw_only=True)
class WorkCentre:
    """A work centre that has a capacity of its own."""

    name: str = ""
    capacity: Capacity | None = None


@dataclass(frozen=True, kw_only=True)
class DefinePlant:
    """Defines a plant, or defines it anew."""

    plant_id: int = 0
    # 1 to 24 printable ASCII characters, no spaces; no other plant's.
    name: str = ""
    # What is consumed goes to this issuer, and what is yielded comes from it.
    production_account_id: int = 0
    # What is thrown away goes to this issuer.
    scrap_account_id: int = 0
    # Differences of counts and adjustments are booked against this issuer.
    adjustment_account_id: int = 0
    # The accounts that hold its stock, at most 32. Each belongs to this plant alone, and stays.
    location_ids: Sequence[int] = ()


@dataclass(frozen=True, kw_only=True)
class SetCalendar:
    """Sets the days on which a plant works. Without one it works every day."""

    plant_id: int = 0
    # The days of the week: bit 0 is Monday. At least one.
    weekdays: int = 0
    # The days on which it does not work although it is such a day of the week, in order, at most 366.
    holidays: Sequence[int] = ()
    # The working time of a day.
    seconds_per_day: int = 0


@dataclass(frozen=True, kw_only=True)
class DefineItem:
    """Defines how an asset is planned, or defines it anew.

    Its currency, and whether its lots are tracked, stay as they were first defined.
    """

    asset_id: int = 0
    source: Source = Source.UNSPECIFIED
    # Working days from the order to the receipt of what is bought. What is made takes the days of its operations, and
    # no fewer than these.
    lead_days: int = 0
    # How much is ordered at once. What is needed, no more, when left out.
    lot_rule: LotRule | None = None
    # Stock that plans leave untouched.
    safety_stock: Exact = Exact()
    # At or below this the item is on the list of what to reorder; never, when zero.
    reorder_point: Exact = Exact()
    # Units of the currency for one whole unit.
    standard_cost: Exact = Exact()
    # What it costs is counted in this asset.
    currency_asset_id: int = 0
    # Whether its units are followed by lot number. Only before any account has had any of it.
    lot_tracked: bool = False
    # Whether it is never stocked as such: where it is a component, the lines of its own bill of materials stand in its
    # place, and what it yields besides is yielded by the order that needs it.
    phantom: bool = False


@dataclass(frozen=True, kw_only=True)
class LotRule:
    """How much is ordered at once to cover what is needed."""

    # So many times this quantity.
    fixed: ExactOrNone = ExactOrNone()
    # What is needed, at least a minimum, in whole multiples.
    multiple: MultipleLot | None = None


@dataclass(frozen=True, kw_only=True)
class MultipleLot:
    """Multiple lot."""

    # The least that is ordered.
    minimum: Exact = Exact()
    # At least 1.
    multiple: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class DefineBom:
    """Adds a version of a product's bill of materials. A version never changes."""

    product_id: int = 0
    version: int = 0
    # The first day on which it is in effect, until the next version is; the first version is also in effect before. No
    # two versions of a product begin on one day.
    from_day: int = 0
    # What one run makes.
    output: Exact = Exact()
    # What one run needs, at most 512.
    lines: Sequence[BomLine] = ()
    # What one run yields besides, at most 16, each item once.
    by_products: Sequence[ByProduct] = ()
    # What is done, in order, at most 64.
    operations: Sequence[Operation] = ()


@dataclass(frozen=True, kw_only=True)
class BomLine:
    """What one run needs of one component."""

    component_id: int = 0
    quantity: Exact = Exact()
    # How much more, for what is lost on the way, in millionths; at most 1,000,000.
    attrition: int = 0
    # How much more, once per order, whatever its size.
    setup: Exact = Exact()
    # What is needed is rounded up to a multiple of this; not at all, when zero.
    multiple: Exact = Exact()
    # Needed only by orders that ask for optional lines.
    optional: bool = False


@dataclass(frozen=True, kw_only=True)
class ByProduct:
    """What one run yields besides the product, or what came of it."""

    asset_id: int = 0
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Operation:
    """A step of the work."""

    work_centre: str = ""
    # Time to prepare, once per order.
    setup_seconds: int = 0
    # Time per run.
    run_seconds: int = 0
    # Working days on top: waiting, drying, the way to a subcontractor.
    lead_days: int = 0
    # What the work centre costs per hour, in the product's currency.
    hourly_cost: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class ReceiveStock:
    """Takes goods in."""

    location_id: int = 0
    asset_id: int = 0
    quantity: Exact = Exact()
    # Who gives them: an issuer such as a supplier, or any account that has them.
    from_account_id: int = 0
    # Their lot number. Without one, tracked goods of an issuer get one: L and the event's number.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class IssueStock:
    """Gives goods out."""

    location_id: int = 0
    asset_id: int = 0
    quantity: Exact = Exact()
    to_account_id: int = 0
    # Of this lot; without one of those that expire first, then of the oldest.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class AdjustStock:
    """Books a known difference. Of goods that are gone, see CountStock."""

    location_id: int = 0
    asset_id: int = 0
    # How much more there is, or less; not zero.
    difference: Exact = Exact()
    lot: str = ""
    # Why: 1 to 24 printable ASCII characters, no spaces.
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class CountStock:
    """Says how much was counted; the difference is booked, though the goods are held.

    Then work orders lack them, the last to begin first; if that is not enough, orders on markets and pending transfers
    that hold them end, the youngest first.
    """

    location_id: int = 0
    asset_id: int = 0
    # Of the lot, if one is named.
    counted: Exact = Exact()
    lot: str = ""
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class ScrapStock:
    """Throws goods away. Of goods that are held, see CountStock."""

    location_id: int = 0
    asset_id: int = 0
    quantity: Exact = Exact()
    lot: str = ""
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class MoveStock:
    """Moves goods between two locations, of one plant or of two."""

    from_location_id: int = 0
    to_location_id: int = 0
    asset_id: int = 0
    quantity: Exact = Exact()
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class CreateWorkOrder:
    """Adds a work order. It holds nothing until it is released."""

    plant_id: int = 0
    product_id: int = 0
    quantity: Exact = Exact()
    # By which version; by the one in effect on the due day without. It keeps this one.
    version: int | None = None
    # Materials are taken from this location of the plant.
    location_id: int = 0
    # Products are put into this one; into the same when left out.
    output_id: int = 0
    start_day: int = 0
    # The day on which it is to be ready.
    due_day: int = 0
    # Whether completing products consumes the materials they took.
    backflush: bool = False
    # Whether the optional lines are needed.
    optional: bool = False
    over_issue: OverIssue = OverIssue.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class ReleaseWorkOrder:
    """Reserves a work order's materials; of an order released before, what is still missing.

    What its location lacks is moved there from the plant's other locations. Of a refused release the result says what
    is missing.
    """

    work_order_id: int = 0
    # Reserves what there is, instead of all or nothing.
    partial: bool = False


@dataclass(frozen=True, kw_only=True)
class SetWorkOrder:
    """Starts, holds, resumes or ends a work order."""

    work_order_id: int = 0
    change: WorkOrderChange = WorkOrderChange.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class Material:
    """A quantity of a component that goes into a work order, or comes back."""

    component_id: int = 0
    quantity: Exact = Exact()
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class IssueMaterials:
    """Issues materials to a work order: from stock into production."""

    work_order_id: int = 0
    # Each component once, at most 512; all that is still required, when empty.
    materials: Sequence[Material] = ()


@dataclass(frozen=True, kw_only=True)
class ReturnMaterials:
    """Brings issued material back into stock. It is not reserved again."""

    work_order_id: int = 0
    # At most what was issued and has not come back; of a lot that is named, at most what was issued of it. Without a
    # lot, tracked goods are of the lots that were issued last.
    material: Material | None = None


@dataclass(frozen=True, kw_only=True)
class ReportOperation:
    """Reports work on an operation."""

    work_order_id: int = 0
    # The operation's place in the bill of materials, from 0.
    operation: int = 0
    # Units that went through, on to the next operation.
    good: Exact = Exact()
    # Units that were spoilt there; the order makes them no more, and their by-products come now.
    scrap: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class CompleteWorkOrder:
    """Completes products of a work order: from production into stock."""

    work_order_id: int = 0
    good: Exact = Exact()
    # Finished units that are thrown away.
    scrap: Exact = Exact()
    # Units that never came to be.
    loss: Exact = Exact()
    # The good units' lot number. Without one, tracked goods get one.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class WorkOrder:
    """A work order."""

    # The sequence of its creation.
    work_order_id: int = 0
    # The id of the command that created it.
    command_id: bytes = b""
    plant_id: int = 0
    product_id: int = 0
    version: int = 0
    location_id: int = 0
    output_id: int = 0
    # Whatever became of its quantity is completed, scrapped or lost.
    quantity: Exact = Exact()
    completed: Exact = Exact()
    scrapped: Exact = Exact()
    lost: Exact = Exact()
    start_day: int = 0
    due_day: int = 0
    backflush: bool = False
    optional: bool = False
    over_issue: OverIssue = OverIssue.UNSPECIFIED
    state: WorkOrderState = WorkOrderState.UNSPECIFIED
    held: bool = False
    # What its materials cost so far, in the product's currency, rounded up.
    cost: Exact = Exact()
    # The plan that it was made for, if any.
    plan_id: int = 0


@dataclass(frozen=True, kw_only=True)
class Requirement:
    """What a work order requires of one component."""

    component_id: int = 0
    required: Exact = Exact()
    reserved: Exact = Exact()
    issued: Exact = Exact()
    # As the order's, of this component.
    cost: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderYield:
    """
    What units of a work order that come to their end yield besides: by its own bill of materials, and by those of
    phantoms that are made within it.
    """

    asset_id: int = 0
    quantity: Exact = Exact()
    # So many units of the order yield that.
    per: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class StockMoved:
    """Goods were received, issued, adjusted, counted, scrapped or moved."""

    kind: StockMoveKind = StockMoveKind.UNSPECIFIED
    # What it is about; of a move the location that gave.
    location_id: int = 0
    from_account_id: int = 0
    to_account_id: int = 0
    asset_id: int = 0
    # Nothing, when a count found what the books said.
    quantity: Exact = Exact()
    # Of a count.
    counted: Exact = Exact()
    # The lot that was named.
    lot: str = ""
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class LotsMoved:
    """Which lots went where in the event before, of the assets whose lots are tracked."""

    moves: Sequence[LotMove] = ()


@dataclass(frozen=True, kw_only=True)
class LotMove:
    """A part of one lot went from one account to another."""

    asset_id: int = 0
    lot: str = ""
    # An issuer keeps no lots: what comes from one is new, what goes to one is gone.
    from_account_id: int = 0
    to_account_id: int = 0
    quantity: Exact = Exact()
    # The lot that the receiver counts it to, when it keeps as many lots apart as it may.
    counted_to: str = ""


@dataclass(frozen=True, kw_only=True)
class WorkOrderCreated:
    """A work order was added."""

    work_order: WorkOrder | None = None


@dataclass(frozen=True, kw_only=True)
class WorkOrderReleased:
    """A work order's materials were reserved, as far as the postings say."""

    work_order: WorkOrder | None = None
    lines: Sequence[Requirement] = ()
    yields: Sequence[OrderYield] = ()


@dataclass(frozen=True, kw_only=True)
class WorkOrderChanged:
    """A work order was started, held, resumed or ended."""

    work_order: WorkOrder | None = None
    change: WorkOrderChange = WorkOrderChange.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class MaterialMoved:
    """A quantity of a component that went into production, or came back."""

    component_id: int = 0
    quantity: Exact = Exact()
    # How much of it was more than the order requires.
    over: Exact = Exact()
    # What it costs, in the product's currency, rounded up.
    cost: Exact = Exact()
    # The lot that was named.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class MaterialsIssued:
    """Materials were issued to a work order."""

    work_order: WorkOrder | None = None
    materials: Sequence[MaterialMoved] = ()


@dataclass(frozen=True, kw_only=True)
class MaterialsReturned:
    """Material came back from a work order."""

    work_order: WorkOrder | None = None
    material: MaterialMoved | None = None


@dataclass(frozen=True, kw_only=True)
class OperationReported:
    """Work on an operation was reported."""

    work_order: WorkOrder | None = None
    operation: int = 0
    good: Exact = Exact()
    scrap: Exact = Exact()
    # What was consumed with the spoilt units.
    materials: Sequence[MaterialMoved] = ()
    # What those yielded besides.
    by_products: Sequence[ByProduct] = ()


@dataclass(frozen=True, kw_only=True)
class WorkOrderCompleted:
    """Products of a work order were completed."""

    work_order: WorkOrder | None = None
    good: Exact = Exact()
    scrap: Exact = Exact()
    loss: Exact = Exact()
    # What was consumed with them.
    materials: Sequence[MaterialMoved] = ()
    # What was yielded besides.
    by_products: Sequence[ByProduct] = ()
    # The lot that was named for the good units.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class MaterialShortage:
    """A component that a released work order requires and neither holds nor has got."""

    work_order_id: int = 0
    component_id: int = 0
    short: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class ReservationLost:
    """Goods that a work order held were found gone by a count, an adjustment or scrap: it lacks them from now on."""

    work_order: WorkOrder | None = None
    # What it requires and holds now of the component.
    line: Requirement | None = None
    # How much it held no more.
    lost: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class MissingMaterial:
    """What is missing of one component."""

    component_id: int = 0
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class MaterialsMissing:
    """The release before this event was refused for want of these materials."""

    work_order_id: int = 0
    materials: Sequence[MissingMaterial] = ()


@dataclass(frozen=True, kw_only=True)
class CreatePlan:
    """Adds a production plan, a draft without demand. The sequence of its event is its id."""

    plant_id: int = 0
    # 1 to 24 printable ASCII characters, no spaces.
    name: str = ""


@dataclass(frozen=True, kw_only=True)
class PlaceCustomerOrder:
    """A customer orders goods of a plant.

    The order is a plan, firmed from the beginning, whose demand is used up by what this customer gets: SetPlanLines
    changes it, ClosePlan ends it.
    """

    plant_id: int = 0
    # Who gets the goods.
    customer_account_id: int = 0
    # The number that people know the order by: 1 to 24 printable ASCII characters, no spaces.
    number: str = ""
    # At least one, at most 1,000, each number once.
    lines: Sequence[DemandLine] = ()


@dataclass(frozen=True, kw_only=True)
class CustomerOrderPlaced:
    """A customer has ordered; the event's sequence is the id of the order, which is a plan."""

    plan: ProductionPlan | None = None
    lines: Sequence[DemandLine] = ()


@dataclass(frozen=True, kw_only=True)
class DemandLine:
    """A line of demand."""

    # The client's number of the line, unique within the plan. Of lines that are due on one day, the lower number is
    # served first.
    line_id: int = 0
    # An item, and one with a bill of materials if it is made.
    product_id: int = 0
    quantity: Exact = Exact()
    # What is due on a day on which the plant does not work is planned for the last one before on which it does.
    due_day: int = 0
    # How much of it was delivered since its plan was firmed; only read. Goods that leave the plant's locations for
    # another account than the plant's own use up the demand for them in firmed plans, what is due first before what is
    # due later.
    delivered: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class SetPlanLines:
    """Sets and removes lines of a plan's demand, of a firmed one too: the next calculation sees it."""

    plan_id: int = 0
    # New lines, and lines that take the place of those of the same number. At most 1,000 with the removed ones; a plan
    # has at most 10,000.
    set: Sequence[DemandLine] = ()
    remove_line_ids: Sequence[int] = ()


@dataclass(frozen=True, kw_only=True)
class DemandPeg:
    """A quantity of an order that is for a line of demand."""

    # The firmed plan, or another one that is served by the same calculation.
    plan_id: int = 0
    line_id: int = 0
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderToFirm:
    """An order that was calculated."""

    item_id: int = 0
    # By which version of its bill of materials it is made; without one it is bought.
    version: int | None = None
    quantity: Exact = Exact()
    # The day on which it has to begin.
    release_day: int = 0
    # The day on which it has to be there.
    due_day: int = 0
    # What it is for, at most its quantity.
    pegs: Sequence[DemandPeg] = ()


@dataclass(frozen=True, kw_only=True)
class FirmPlan:
    """Makes planned work orders and planned purchases of what was calculated for a plan."""

    plan_id: int = 0
    # The sequence of the state that the orders were calculated from. Refused when what plans are made from has changed
    # since: an item, a bill of materials, a calendar, the lines of this plan, or the lines, orders or end of a firmed
    # one. Stock is not among it.
    computed_at: int = 0
    # Work orders take their materials from this location of the plant; purchases come there.
    location_id: int = 0
    # Products are put into this one; into the same when left out.
    output_id: int = 0
    # Whether completing products consumes the materials they took.
    backflush: bool = False
    over_issue: OverIssue = OverIssue.UNSPECIFIED
    # At most 1,000, with at most 10,000 pegs in all.
    orders: Sequence[OrderToFirm] = ()
    # Whether further orders of the same calculation follow, in another command.
    more: bool = False


@dataclass(frozen=True, kw_only=True)
class ClosePlan:
    """Ends a plan. What was ordered for it stays."""

    plan_id: int = 0


@dataclass(frozen=True, kw_only=True)
class PurchaseReceipt:
    """The receipt of purchased goods into the purchase's location."""

    from_account_id: int = 0
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class ReceivePurchase:
    """Says that goods of a planned purchase came. When all have, it ends."""

    purchase_id: int = 0
    quantity: Exact = Exact()
    # Takes the goods in with the same command. Without it they are in the books already: bought on a market, or
    # received by themselves.
    receipt: PurchaseReceipt | None = None


@dataclass(frozen=True, kw_only=True)
class LinkPurchase:
    """Says which order of its location buys a planned purchase.

    From then on every trade of that order is also a receipt of the purchase, in the same record; what the order bought
    before is not. The order is open, buys the purchase's item, and is named by its client order id; BuyPurchase enters
    one that is linked from the beginning.
    """

    purchase_id: int = 0
    # None any more, when empty.
    client_order_id: bytes = b""


@dataclass(frozen=True, kw_only=True)
class ClosePurchase:
    """Ends a planned purchase of which no more will come."""

    purchase_id: int = 0


@dataclass(frozen=True, kw_only=True)
class ProductionPlan:
    """A production plan."""

    # The sequence of its creation.
    plan_id: int = 0
    plant_id: int = 0
    name: str = ""
    state: PlanState = PlanState.UNSPECIFIED
    # How many lines of demand it has.
    line_count: int = 0
    # The last event that changed them, or created the plan.
    changed_sequence: int = 0
    # The state that the calculation was made from of which orders are still to follow.
    firming_computed_at: int = 0
    # The customer whose order it is; 0 of a plan for anybody.
    customer_account_id: int = 0


@dataclass(frozen=True, kw_only=True)
class Purchase:
    """A planned purchase."""

    # The sequence of its planning, or of the order of one that no plan asked for.
    purchase_id: int = 0
    # 0 where no plan asked for it.
    plan_id: int = 0
    plant_id: int = 0
    # Where the goods come in.
    location_id: int = 0
    item_id: int = 0
    quantity: Exact = Exact()
    # How much of it came.
    received: Exact = Exact()
    # The day on which it has to be ordered.
    release_day: int = 0
    # The day on which it has to be there.
    due_day: int = 0
    # The order of the location that buys it, if one was named.
    client_order_id: bytes = b""
    # What was agreed with the supplier, once it is ordered.
    terms: PurchaseTerms | None = None


@dataclass(frozen=True, kw_only=True)
class PurchaseTerms:
    """What was agreed with a supplier about a purchase."""

    supplier_account_id: int = 0
    # The number of the purchase order that it is a line of.
    order_number: str = ""
    # What one whole unit costs, in the item's currency; 0 where it is not known.
    price: Exact = Exact()
    # What was ordered, and for when.
    asked: Exact = Exact()
    wanted_day: int = 0
    # Whether the supplier has confirmed the purchase's quantity and due day.
    confirmed: bool = False
    # How much went back.
    returned: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PlanCreated:
    """A plan was added."""

    plan: ProductionPlan | None = None


@dataclass(frozen=True, kw_only=True)
class OrderPeg:
    """A quantity of a planned order that is for a line of demand."""

    # The id of a work order or of a purchase.
    order_id: int = 0
    plan_id: int = 0
    line_id: int = 0
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PlanFirmed:
    """Orders were made for a plan, by the events before this one of the same record."""

    plan: ProductionPlan | None = None
    computed_at: int = 0
    # Where work orders take their materials, and purchases come in.
    location_id: int = 0
    # Where products are put.
    output_id: int = 0
    order_count: int = 0
    pegs: Sequence[OrderPeg] = ()


@dataclass(frozen=True, kw_only=True)
class DeliveredLine:
    """What was delivered of one line of demand."""

    plan_id: int = 0
    line_id: int = 0
    # What it asks for.
    product_id: int = 0
    # How much was delivered now.
    quantity: Exact = Exact()
    # How much in all.
    delivered: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class DemandDelivered:
    """What the events before this one of the same record took out of a plant used up this demand."""

    # In the order in which they were used up, at most 10,000.
    lines: Sequence[DeliveredLine] = ()


@dataclass(frozen=True, kw_only=True)
class PlanClosed:
    """A plan was closed."""

    plan: ProductionPlan | None = None


@dataclass(frozen=True, kw_only=True)
class PurchasePlanned:
    """A purchase was planned."""

    purchase: Purchase | None = None


@dataclass(frozen=True, kw_only=True)
class PurchaseReceived:
    """Goods of a purchase came. It has ended when all have."""

    purchase: Purchase | None = None
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PurchaseLinked:
    """It was said which order buys a purchase."""

    purchase: Purchase | None = None


@dataclass(frozen=True, kw_only=True)
class PurchaseClosed:
    """A purchase was ended before all of it came."""

    purchase: Purchase | None = None


@dataclass(frozen=True, kw_only=True)
class PlacePurchaseOrder:
    """Orders goods of a supplier: planned purchases, others that are entered by hand, or both.

    Each line is a purchase of its own from then on, and stays until it is closed.
    """

    plant_id: int = 0
    # Where the goods are to come in, a location of the plant.
    location_id: int = 0
    # Who delivers: the account that goods come from and go back to.
    supplier_account_id: int = 0
    # The number that people know the order by: 1 to 24 printable ASCII characters, no spaces.
    number: str = ""
    # At least one, at most 1,000.
    lines: Sequence[PurchaseOrderLine] = ()


@dataclass(frozen=True, kw_only=True)
class PurchaseOrderLine:
    """Purchase order line."""

    # The planned purchase that is ordered by it; 0 when the line is entered by hand.
    purchase_id: int = 0
    item_id: int = 0
    quantity: Exact = Exact()
    # The day on which it is wanted.
    due_day: int = 0
    # What one whole unit costs, in the item's currency; 0 is the supplier's price, where one is known.
    price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class ConfirmPurchase:
    """Says what a supplier has confirmed. Plans count on that from then on."""

    purchase_id: int = 0
    # How much will come in all, what has come included.
    quantity: Exact = Exact()
    # When the rest comes.
    due_day: int = 0


@dataclass(frozen=True, kw_only=True)
class ReturnPurchase:
    """Gives goods of an ordered purchase back to its supplier. That uses up no demand."""

    purchase_id: int = 0
    # At most what came.
    quantity: Exact = Exact()
    # Of this lot, which may be blocked; without one of those that would go next.
    lot: str = ""
    # Why: 1 to 24 printable ASCII characters, no spaces.
    reason: str = ""
    # Whether others are to come for them.
    replace: bool = False


@dataclass(frozen=True, kw_only=True)
class PurchaseOrdered:
    """A purchase was ordered. The event's sequence is the id of one that was not planned."""

    purchase: Purchase | None = None


@dataclass(frozen=True, kw_only=True)
class PurchaseConfirmed:
    """The supplier has confirmed a purchase."""

    purchase: Purchase | None = None


@dataclass(frozen=True, kw_only=True)
class PurchaseReturned:
    """Goods of a purchase went back to the supplier, by the event before."""

    purchase: Purchase | None = None
    quantity: Exact = Exact()
    replace: bool = False


@dataclass(frozen=True, kw_only=True)
class ReplanWorkOrder:
    """Changes how much a work order is for, and its days, at whatever point it stands before its end.

    A released one requires what a new order of that quantity would, and gives back what it holds beyond; what it lacks
    it gets by another release.
    """

    work_order_id: int = 0
    # In all, what is done included.
    quantity: Exact = Exact()
    start_day: int = 0
    due_day: int = 0


@dataclass(frozen=True, kw_only=True)
class UndoCompletion:
    """Takes back what was reported as completed by mistake.

    Materials that were consumed with it stay issued: completed again, the units take no more.
    """

    work_order_id: int = 0
    # Good units, which are taken out of stock again.
    good: Exact = Exact()
    # Units that were thrown away.
    scrap: Exact = Exact()
    # Units that were lost, not at an operation.
    loss: Exact = Exact()
    # The good units' lot. Without one, tracked goods are of those that would go next.
    lot: str = ""


@dataclass(frozen=True, kw_only=True)
class WorkOrderReplanned:
    """A work order is for another quantity or has other days."""

    work_order: WorkOrder | None = None
    # What it requires and holds now; nothing before it is released.
    lines: Sequence[Requirement] = ()
    yields: Sequence[OrderYield] = ()


@dataclass(frozen=True, kw_only=True)
class CompletionUndone:
    """Units that were reported as completed were not."""

    work_order: WorkOrder | None = None
    good: Exact = Exact()
    scrap: Exact = Exact()
    loss: Exact = Exact()
    # The lot that was named for the good ones.
    lot: str = ""
    # What was yielded with them, and is taken back.
    by_products: Sequence[ByProduct] = ()


@dataclass(frozen=True, kw_only=True)
class ChangeMaterials:
    """Changes what a released work order requires.

    That is then reserved, issued and planned for like any other material, and the difference to the bill of materials
    stays when the order is replanned.
    """

    work_order_id: int = 0
    # The component, which the bill of materials need not have.
    component_id: int = 0
    # So much is required in all, what was issued included.
    required: ExactOrNone = ExactOrNone()
    substitution: Substitution | None = None


@dataclass(frozen=True, kw_only=True)
class Substitution:
    """A substitute of a component takes the place of some of it."""

    # How much of the component, of what is not issued yet.
    quantity: Exact = Exact()
    substitute_id: int = 0


@dataclass(frozen=True, kw_only=True)
class MaterialsChanged:
    """A work order requires other materials. What it holds beyond what it requires now is given back."""

    work_order: WorkOrder | None = None
    change: ChangeMaterials | None = None
    # What it requires and holds now.
    lines: Sequence[Requirement] = ()


@dataclass(frozen=True, kw_only=True)
class Disassemble:
    """Takes products apart: they go into the plant's production account, and what is recovered comes from there.

    Each is a movement of stock of its own.
    """

    location_id: int = 0
    # What is taken apart. Its lot may be blocked.
    product: Material | None = None
    # What can be used again: each item once, at most 512. A tracked one without a lot gets a new one.
    recovered: Sequence[Material] = ()


@dataclass(frozen=True, kw_only=True)
class Position:
    """Where in the log a command was applied, or at which point a read was answered."""

    # The Raft term of the log entry.
    term: int = 0
    # The index of the log entry.
    index: int = 0
    # The number of the event: of a command its first one, of a read the last one it saw.
    sequence: int = 0


@dataclass(frozen=True, kw_only=True)
class Balance:
    """What one account has of one asset."""

    account_id: int = 0
    asset_id: int = 0
    # Settled.
    posted: Exact = Exact()
    # Held by open orders, pending transfers and work orders.
    reserved: Exact = Exact()
    # posted - reserved.
    available: Exact = Exact()
    # How far available may go below zero.
    credit_limit: Exact = Exact()
    # Whether a restricted account may hold the asset.
    allowed: bool = False


@dataclass(frozen=True, kw_only=True)
class Posting:
    """One signed change of one balance, and what it left."""

    account_id: int = 0
    asset_id: int = 0
    # Change of posted; sums to zero per asset over the postings of one event.
    amount: Exact = Exact()
    # Change of reserved.
    hold: Exact = Exact()
    # posted afterwards.
    posted: Exact = Exact()
    # reserved afterwards.
    reserved: Exact = Exact()
    # Which posting of this balance it is, from one on without a gap: a statement that lacks one shows it.
    number: int = 0


@dataclass(frozen=True, kw_only=True)
class Consistency:
    """How fresh a read must be."""

    # The default: linearizable. Sees every command acknowledged before the read was sent.
    linearizable: bool | None = None
    # Answers once this node has applied the event with this sequence.
    at_least_sequence: int | None = None
    # Answers at once from what this node has.
    stale: bool | None = None


@dataclass(frozen=True, kw_only=True)
class CreateAsset:
    """Adds an asset."""

    asset_id: int = 0
    # Unique; 1 to 24 printable ASCII characters, no spaces: "USD", "BOLT-M6".
    code: str = ""
    # Decimal places of a whole unit, 0 to 12.
    scale: int = 0
    kind: AssetKind = AssetKind.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class CreateAccount:
    """Adds an account."""

    account_id: int = 0
    # May go below zero in every asset: where value enters the books.
    issuer: bool = False
    # May hold only assets that SetAccountAsset allows.
    restricted: bool = False
    # A number of the client's own: empty, or 16 bytes.
    user_data: bytes = b""


@dataclass(frozen=True, kw_only=True)
class SetAccountState:
    """Freezes, unfreezes or closes an account."""

    account_id: int = 0
    state: AccountState = AccountState.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class SetAccountAsset:
    """Sets an account's terms for one asset."""

    account_id: int = 0
    asset_id: int = 0
    # Whether a restricted account may hold it.
    allowed: bool = False
    # How far below zero its available balance may go.
    credit_limit: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class CreateMarket:
    """Adds a market."""

    market_id: int = 0
    # Unique; 1 to 24 printable ASCII characters, no spaces: "AAPL/USD".
    symbol: str = ""
    # What is traded.
    base_asset_id: int = 0
    # What it is traded for.
    quote_asset_id: int = 0
    # Prices are multiples of this. A price is in the quote asset for one whole base unit.
    tick: Exact = Exact()
    # Quantities are multiples of this. Where tick × lot is no multiple of 10^s, s the base asset's scale, the notional
    # of a trade can be rounded (docs/guides/trading.md).
    lot: Exact = Exact()
    # In hundredths of a basis point (10^-6) of the notional; negative is a rebate.
    maker_fee: int = 0
    # In hundredths of a basis point (10^-6) of the notional.
    taker_fee: int = 0
    # Where fees go.
    fee_account_id: int = 0
    # The largest quantity of one order.
    quantity_max: Exact = Exact()
    # The largest price × quantity of one order, in the quote asset.
    notional_max: Exact = Exact()
    # The phase it opens in; continuous when left out.
    phase: Phase = Phase.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class SetMarketPhase:
    """Moves a market to another trading phase."""

    market_id: int = 0
    phase: Phase = Phase.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class SetMarketSchedule:
    """Sets when a market's phase changes by itself, in place of what was set before."""

    market_id: int = 0
    # By time, each at another one, and all in the future; at most 4,096.
    changes: Sequence[PhaseChange] = ()


@dataclass(frozen=True, kw_only=True)
class PhaseChange:
    """Phase change."""

    # In nanoseconds since the Unix epoch.
    time: int = 0
    phase: Phase = Phase.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class SetPriceBands:
    """Sets how far from the prices of others an order may trade in a market."""

    market_id: int = 0
    # None when not set.
    bands: PriceBands | None = None


@dataclass(frozen=True, kw_only=True)
class PriceBands:
    """An order that would trade further from a reference loses its rest, or the market goes on with an auction.

    It is measured by the prices before it came.
    """

    # From the price of the last auction, in millionths; at most 1,000,000, and 0 is no band.
    static_band: int = 0
    # From the price of the last trade, likewise.
    dynamic_band: int = 0
    # How long the market collects orders then, at most 86,400; 0 cancels the order's rest instead.
    auction_seconds: int = 0


@dataclass(frozen=True, kw_only=True)
class SetTradingLimits:
    """Sets how much of an asset an account may trade at most."""

    account_id: int = 0
    asset_id: int = 0
    # None when not set.
    limits: TradingLimits | None = None


@dataclass(frozen=True, kw_only=True)
class TradingLimits:
    """They are asked for when an order comes in or grows. 0 is no limit."""

    # What one order may hold of the asset: of the quote asset to buy, of the base asset to sell.
    order_max: Exact = Exact()
    # What may be held of it in all then.
    open_max: Exact = Exact()
    # What the account may have of it, with all that its open orders would buy.
    position_max: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Transfer:
    """Moves an amount of one asset from the debit to the credit account."""

    debit_account_id: int = 0
    credit_account_id: int = 0
    asset_id: int = 0
    # At least 1.
    amount: Exact = Exact()
    # Reserves the amount until it is posted, voided or expires, instead of settling at once.
    pending: bool = False
    # When a pending transfer is voided by itself, in nanoseconds since the Unix epoch; 0 is never.
    expires_at: int = 0
    # A number of the client's own: empty, or 16 bytes.
    user_data: bytes = b""
    # A reason of the client's own.
    code: int = 0


@dataclass(frozen=True, kw_only=True)
class PostPending:
    """Settles a pending transfer."""

    # The pending transfer's id.
    transfer_id: bytes = b""
    # How much of it; 0 is all of it. The rest of the reservation is given back.
    amount: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class VoidPending:
    """Gives a pending transfer's reservation back."""

    # The pending transfer's id.
    transfer_id: bytes = b""


@dataclass(frozen=True, kw_only=True)
class ReverseTransfer:
    """A transfer that gives back what another one has moved.

    All reversals of a transfer together move no more than it did.
    """

    # The id of a transfer that has settled, at once or by a post.
    original_id: bytes = b""
    # The way back: the same asset from who received it to who gave it. It is never pending.
    transfer: Transfer | None = None


@dataclass(frozen=True, kw_only=True)
class NewOrder:
    """Enters an order (FIX NewOrderSingle). The command's id is the client order id."""

    account_id: int = 0
    market_id: int = 0
    side: Side = Side.UNSPECIFIED
    # In the base asset. Of a market order with a budget it is the most it buys.
    quantity: Exact = Exact()
    # Trades at this price or better, and rests at it.
    limit_price: ExactOrNone = ExactOrNone()
    # A market order: trades at this price or better; the rest is cancelled.
    worst_price: ExactOrNone = ExactOrNone()
    # A market order that buys for at most this much, fees included. When no more can be had for what is left, it is
    # filled.
    quote_budget: ExactOrNone = ExactOrNone()
    # Limit orders: good till cancel when left out. Market orders: immediate or cancel.
    time_in_force: TimeInForce = TimeInForce.UNSPECIFIED
    # When a good-till-date order ends, in nanoseconds since the Unix epoch; otherwise 0.
    expires_at: int = 0
    # Refused when it would trade on entry.
    post_only: bool = False
    self_trade_prevention: SelfTradePrevention = SelfTradePrevention.UNSPECIFIED
    # Makes it a stop order (FIX tag 99): it holds what it could cost and stands in no book until there is a trade at
    # this price or beyond it, which is above the market for a buy and below it for a sell. One that is past it already
    # enters at once. It stays until then, unless it is good till date; what time_in_force says holds from then on. 0
    # for none.
    stop_price: Exact = Exact()
    # Makes it an iceberg order (FIX tag 1138): the book shows so much of it at a time, a hundredth of the quantity at
    # least. When that is traded, the next part comes behind the others of its price. 0 shows all of it.
    display_quantity: Exact = Exact()
    # Makes it a trailing stop, in place of a stop_price: it waits for a trade so far below the highest price since it
    # came (to sell), or above the lowest (to buy). The last trade before it counts. Its limit or worst price stays. 0
    # for none.
    trail: Exact = Exact()
    # One cancels the other, with a limit_price and a stop_price or trail: it stands in the book at its limit while it
    # waits. When the stop is reached it leaves the book, and what is open enters anew with this limit. 0 for none.
    stop_limit_price: Exact = Exact()
    # The same, but it enters as a market order up to this price.
    stop_worst_price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class CancelAllAfter:
    """Cancels every open order of an account after a time, unless this comes again before: a dead man's switch.

    The ledger keeps it, so that it works through a failover.
    """

    account_id: int = 0
    # From now, at most 86,400; 0 switches it off.
    seconds: int = 0
    # In a session alone: the node sends it again in time as long as the session lasts, so that the orders are cancelled
    # when the client, the connection or the node is gone and no other session has asked for it.
    while_connected: bool = False


@dataclass(frozen=True, kw_only=True)
class BuyPurchase:
    """Enters an order that buys a planned purchase.

    When it is accepted, each of its trades is also a receipt of the purchase, in the same record, from the first one
    on; an order that is refused buys nothing. It is refused while another open order buys the purchase.
    """

    purchase_id: int = 0
    # A buy order of the account where the purchase comes in, on a market of its item.
    order: NewOrder | None = None


@dataclass(frozen=True, kw_only=True)
class OrderReference:
    """Names an open order."""

    # The ledger's id (FIX tag 37).
    order_id: int | None = None
    # The client order id it was entered with, 16 bytes (FIX tag 41).
    client_order_id: bytes | None = None


@dataclass(frozen=True, kw_only=True)
class ReplaceOrder:
    """Changes price or quantity of an open order (FIX OrderCancelReplaceRequest).

    It keeps its ids, and its priority when the price stays and the quantity does not grow.
    """

    account_id: int = 0
    order: OrderReference | None = None
    # The new total quantity, what is filled already included.
    quantity: Exact = Exact()
    # The new limit price; 0 leaves it.
    limit_price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class CancelOrder:
    """Cancels an open order (FIX OrderCancelRequest)."""

    account_id: int = 0
    order: OrderReference | None = None


@dataclass(frozen=True, kw_only=True)
class MassCancel:
    """Cancels every open order of an account (FIX OrderMassCancelRequest)."""

    account_id: int = 0
    # Of this market alone; 0 is all.
    market_id: int = 0
    # Of this side alone; unspecified is both.
    side: Side = Side.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class CommandResult:
    """What became of one command."""

    # The command's id.
    id: bytes = b""
    # Why it was refused; unspecified when it was carried out.
    rejection: Rejection = Rejection.UNSPECIFIED
    # It had been answered before; this is that answer.
    duplicate: bool = False
    # Where it was applied, the first time; none with ID_REUSED.
    position: Position | None = None
    # The leader's time when it was applied, in nanoseconds since the Unix epoch.
    time: int = 0
    # Of a trading command about one order: what the order is after it. With ORDER_NOT_OPEN: what became of the order
    # before (GetCommandResult, which does not know what the command named, leaves it out).
    order: OrderResult | None = None
    # How many orders a mass cancel cancelled.
    cancelled_count: int = 0
    # The balances that it left: of the trading account for an order, of every account for a transfer, a movement of
    # stock or a work order.
    balances: Sequence[BalanceLeft] = ()
    # With ID_REUSED: the first event of the command that has the id. Such an answer has no position and no time, since
    # it made no record of its own.
    conflicting_sequence: int = 0
    # Of a command about a work order: what the order is after it.
    work_order: WorkOrder | None = None
    # What work orders lack since the command: of one whose goods a count, an adjustment or scrap found gone, all that
    # it lacks of them; of one whose release was refused, what is missing for it in all of the plant.
    lacking: Sequence[MaterialShortage] = ()
    # The right that the caller lacks, when it is refused as NOT_ALLOWED.
    right_missing: Right | None = None


@dataclass(frozen=True, kw_only=True)
class OrderResult:
    """An order after a command."""

    order_id: int = 0
    status: OrderStatus = OrderStatus.UNSPECIFIED
    # Filled by this command.
    filled: Exact = Exact()
    # price × quantity of those fills, in the quote asset.
    filled_notional: Exact = Exact()
    # Fees of those fills, in the quote asset; negative is a rebate.
    fees: Exact = Exact()
    # Open afterwards.
    open: Exact = Exact()
    # How many trades those fills were.
    trade_count: int = 0
    # Cancelled by this command, or taken off by self-trade prevention.
    cancelled: Exact = Exact()
    # Why the order ended before all of its quantity was filled, or, while it is open, why a part was taken off.
    end_reason: CancelReason = CancelReason.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class BalanceLeft:
    """A balance as a command left it."""

    account_id: int = 0
    asset_id: int = 0
    # Settled.
    posted: Exact = Exact()
    # Held by open orders, pending transfers and work orders.
    reserved: Exact = Exact()
    # posted - reserved.
    available: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class EventFilter:
    """A record passes when it passes every list that is not empty."""

    account_ids: Sequence[int] = ()
    market_ids: Sequence[int] = ()
    asset_ids: Sequence[int] = ()


@dataclass(frozen=True, kw_only=True)
class Record:
    """All that one command did, or that time brought about."""

    # The position of its first event.
    position: Position | None = None
    # The leader's time, in nanoseconds since the Unix epoch.
    time: int = 0
    # The command's id; empty for expiries.
    command_id: bytes = b""
    events: Sequence[Event] = ()
    # More of its events come in the next message, in a record of the same position: a record that is too large for one
    # message comes in parts.
    continues: bool = False
    # Who gave the command; 0 when that is not known.
    principal_id: int = 0


@dataclass(frozen=True, kw_only=True)
class FeatureLevelRaised:
    """The ledger goes by other rules from here on."""

    feature_level: int = 0
    previous_feature_level: int = 0


@dataclass(frozen=True, kw_only=True)
class Event:
    """Event."""

    sequence: int = 0
    # What happened, such as trade or order_accepted.
    kind: EventKind | Literal[""] = ""
    # None when a newer node tells of something that this client does not know.
    body: EventBody | None = None
    # The changes of balances that the event made.
    postings: Sequence[Posting] = ()


@dataclass(frozen=True, kw_only=True)
class Transferred:
    """A transfer settled, or reserved its amount if it is pending."""

    transfer_id: bytes = b""
    transfer: Transfer | None = None


@dataclass(frozen=True, kw_only=True)
class PendingPosted:
    """A pending transfer settled, whole or in part."""

    transfer_id: bytes = b""
    amount: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PendingEnded:
    """A pending transfer ended without settling."""

    transfer_id: bytes = b""
    amount: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class TransferReversed:
    """The transfer of this record gave back what another one had moved. The fields are of that other one."""

    original_id: bytes = b""
    debit_account_id: int = 0
    credit_account_id: int = 0
    asset_id: int = 0
    # What can still be reversed.
    reversible: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderAccepted:
    """An order was accepted; its id is the event's sequence."""

    client_order_id: bytes = b""
    order: NewOrder | None = None


@dataclass(frozen=True, kw_only=True)
class OrderTermsSet:
    """An order has terms that few have.

    Whoever keeps a book by events takes one with a stop_price or trail out until it is triggered, unless it has a
    stop_limit_price or stop_worst_price.
    """

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    stop_price: Exact = Exact()
    display_quantity: Exact = Exact()
    trail: Exact = Exact()
    stop_limit_price: Exact = Exact()
    stop_worst_price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderDisplayed:
    """What the book does not show of an iceberg order changed.

    Its trades change what is shown alone, and are not followed by this.
    """

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    # What the book shows of it.
    shown: Exact = Exact()
    # What is open of it in all.
    open: Exact = Exact()
    # It stands behind the others of its price now.
    queued: bool = False


@dataclass(frozen=True, kw_only=True)
class OrderTriggered:
    """A waiting order's stop price was reached: it enters, behind all others at its price. Its trades follow."""

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    side: Side = Side.UNSPECIFIED
    # The worst price that it trades at.
    price: Exact = Exact()
    # What is open, before any trade.
    open: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Trade:
    """Two orders traded; the trade's id is the event's sequence."""

    trade_id: int = 0
    market_id: int = 0
    # The maker's price.
    price: Exact = Exact()
    quantity: Exact = Exact()
    taker_side: Side = Side.UNSPECIFIED
    maker_order_id: int = 0
    maker_account_id: int = 0
    taker_order_id: int = 0
    taker_account_id: int = 0
    # In the quote asset; negative is a rebate.
    maker_fee: Exact = Exact()
    taker_fee: Exact = Exact()
    # What each still has open.
    maker_open: Exact = Exact()
    taker_open: Exact = Exact()
    # Nanoseconds since the Unix epoch.
    time: int = 0
    # price × quantity in the quote asset: what the buyer pays before fees (docs/guides/trading.md says how it is rounded).
    notional: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderReplaced:
    """An order's price or quantity changed."""

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    side: Side = Side.UNSPECIFIED
    # Its total quantity now.
    quantity: Exact = Exact()
    limit_price: Exact = Exact()
    # Open now, before any trade. 0 when it wants no more than was filled: then it is filled, and has ended.
    open: Exact = Exact()
    priority_kept: bool = False


@dataclass(frozen=True, kw_only=True)
class OrderReduced:
    """Self-trade prevention took quantity off an order, which stays open."""

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    reduced: Exact = Exact()
    open: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class OrderCancelled:
    """An order ended before all of its quantity was filled. With BUDGET_SPENT it counts as filled."""

    order_id: int = 0
    account_id: int = 0
    market_id: int = 0
    # The quantity that was open.
    open: Exact = Exact()
    reason: CancelReason = CancelReason.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class CancelAllSet:
    """An account's open orders end at a time, unless it is set anew before."""

    account_id: int = 0
    # In nanoseconds since the Unix epoch; 0 when they do not end so.
    cancel_all_at: int = 0


@dataclass(frozen=True, kw_only=True)
class AuctionEnded:
    """An auction has found its price.

    Its trades follow. There can be another price, for those whose partner was cancelled before he would have traded
    with himself.
    """

    market_id: int = 0
    # 0 when nobody's orders met.
    price: Exact = Exact()
    # What can trade at it.
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class AuctionCalled:
    """An order would have traded outside of the price bands: the market collects orders for a while."""

    market_id: int = 0
    # When it goes on, unless its phase is set before; in nanoseconds since the Unix epoch.
    until_time: int = 0


@dataclass(frozen=True, kw_only=True)
class MassCancelled:
    """A mass cancel was carried out."""

    account_id: int = 0
    market_id: int = 0
    side: Side = Side.UNSPECIFIED
    count: int = 0


@dataclass(frozen=True, kw_only=True)
class Asset:
    """Asset."""

    asset_id: int = 0
    code: str = ""
    scale: int = 0
    kind: AssetKind = AssetKind.UNSPECIFIED


@dataclass(frozen=True, kw_only=True)
class Market:
    """Market."""

    market_id: int = 0
    symbol: str = ""
    base_asset_id: int = 0
    quote_asset_id: int = 0
    tick: Exact = Exact()
    lot: Exact = Exact()
    maker_fee: int = 0
    taker_fee: int = 0
    fee_account_id: int = 0
    quantity_max: Exact = Exact()
    notional_max: Exact = Exact()
    phase: Phase = Phase.UNSPECIFIED
    # The price of the last trade; 0 before the first.
    last_price: Exact = Exact()
    # Not set when there are none.
    bands: PriceBands | None = None
    # What the market traded at after its last auction, from which the static price band is measured; 0 before the
    # first.
    auction_price: Exact = Exact()
    # When an auction ends that the price bands have begun; 0 when there is none.
    reopens_at: int = 0
    # When its phase changes by itself. Lists leave it out.
    schedule: Sequence[PhaseChange] = ()


@dataclass(frozen=True, kw_only=True)
class Account:
    """Account."""

    account_id: int = 0
    state: AccountState = AccountState.UNSPECIFIED
    issuer: bool = False
    restricted: bool = False
    user_data: bytes = b""


@dataclass(frozen=True, kw_only=True)
class Order:
    """Order."""

    order_id: int = 0
    client_order_id: bytes = b""
    account_id: int = 0
    market_id: int = 0
    side: Side = Side.UNSPECIFIED
    status: OrderStatus = OrderStatus.UNSPECIFIED
    # Total quantity, without what self-trade prevention took off.
    quantity: Exact = Exact()
    filled: Exact = Exact()
    open: Exact = Exact()
    limit_price: ExactOrNone = ExactOrNone()
    worst_price: ExactOrNone = ExactOrNone()
    quote_budget: ExactOrNone = ExactOrNone()
    time_in_force: TimeInForce = TimeInForce.UNSPECIFIED
    expires_at: int = 0
    post_only: bool = False
    self_trade_prevention: SelfTradePrevention = SelfTradePrevention.UNSPECIFIED
    # price × quantity of its fills, in the quote asset.
    filled_notional: Exact = Exact()
    # In the quote asset; negative is a rebate.
    fees: Exact = Exact()
    # What it holds: the quote asset of a buy, the base asset of a sell.
    reserved: Exact = Exact()
    # When it was accepted, in nanoseconds since the Unix epoch.
    accepted_at: int = 0
    # Why it ended before all of its quantity was filled; unspecified while it is open.
    end_reason: CancelReason = CancelReason.UNSPECIFIED
    # Who entered it; 0 when that is not known.
    principal_id: int = 0
    # Of a stop order: the price that it waits for, or has waited for.
    stop_price: Exact = Exact()
    # It waits for its stop price, and stands in no book.
    waiting: bool = False
    # Of an iceberg order: how much of it the book shows at a time.
    display_quantity: Exact = Exact()
    # Of a trailing stop: how far it trails. GetOrder has in stop_price where that is now.
    trail: Exact = Exact()
    # Of one that cancels the other: the price that it has once its stop is reached, as in NewOrder.
    stop_limit_price: Exact = Exact()
    stop_worst_price: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Hold:
    """What holds part of a reservation."""

    asset_id: int = 0
    amount: Exact = Exact()
    order_id: int | None = None
    transfer_id: bytes | None = None
    work_order_id: int | None = None


@dataclass(frozen=True, kw_only=True)
class GetAccountResponse:
    """Get account response."""

    account: Account | None = None
    balances: Sequence[Balance] = ()
    # At most 1,000; `holds_truncated` says whether there are more.
    holds: Sequence[Hold] = ()
    holds_truncated: bool = False
    position: Position | None = None
    # How much it may trade at most, by asset. None where there are no limits.
    trading_limits: Sequence[SetTradingLimits] = ()


@dataclass(frozen=True, kw_only=True)
class GetOrderResponse:
    """Get order response."""

    order: Order | None = None
    # Its fills, oldest first; at most 1,000, the rest by ListTrades.
    fills: Sequence[Trade] = ()
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class PostingEntry:
    """A posting with the event that made it."""

    sequence: int = 0
    # Nanoseconds since the Unix epoch.
    time: int = 0
    posting: Posting | None = None
    # The command that caused it; empty for expiries.
    command_id: bytes = b""
    # Who gave it; 0 when that is not known.
    principal_id: int = 0
    # Who gave what this posting received, or received what it gave, fee accounts included. Empty where nothing moved.
    counterparty_ids: Sequence[int] = ()


@dataclass(frozen=True, kw_only=True)
class GetTransferResponse:
    """Get transfer response."""

    transfer_id: bytes = b""
    # Empty for a rejected one.
    transfer: Transfer | None = None
    state: TransferState = TransferState.UNSPECIFIED
    rejection: Rejection = Rejection.UNSPECIFIED
    # Its event.
    sequence: int = 0
    time: int = 0
    position: Position | None = None
    # What settled: all of an immediate transfer, of a pending one what was posted. Otherwise 0.
    posted_amount: Exact = Exact()
    # Of a pending transfer that has ended: the event that ended it, and when.
    ended_sequence: int = 0
    ended_at: int = 0
    # Of a reversal: the transfer that it reverses.
    original_id: bytes = b""
    # How much of posted_amount reversals have given back.
    reversed_amount: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class GetCommandResultResponse:
    """Get command result response."""

    result: CommandResult | None = None
    position: Position | None = None
    # Who gave the command; 0 when that is not known.
    principal_id: int = 0


@dataclass(frozen=True, kw_only=True)
class GetCallerResponse:
    """Get caller response."""

    # What the certificate or the token shows; empty without one.
    principal: str = ""
    # 0 when no role was ever granted to it.
    principal_id: int = 0
    # Whether rights are asked for.
    enabled: bool = False
    rights: Sequence[Right] = ()
    suspended: bool = False


@dataclass(frozen=True, kw_only=True)
class Principal:
    """Somebody who has, or had, a role."""

    principal_id: int = 0
    name: str = ""
    suspended: bool = False
    rights: Sequence[Right] = ()
    tokens: Sequence[Token] = ()


@dataclass(frozen=True, kw_only=True)
class Token:
    """A token, without its secret."""

    token_id: bytes = b""
    expires_at: int = 0


@dataclass(frozen=True, kw_only=True)
class RunBackupResponse:
    """Run backup response."""

    # The node that does it.
    node_id: int = 0
    # The backup that it makes; it is among the complete ones when it is.
    backup_id: str = ""


@dataclass(frozen=True, kw_only=True)
class ListBackupsResponse:
    """List backups response."""

    backups: Sequence[Backup] = ()
    # What is wrong with manifests that cannot be read.
    problems: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class Backup:
    """Backup."""

    backup_id: str = ""
    kind: BackupKind = BackupKind.UNSPECIFIED
    # The backup that it goes on from; empty when it stands by itself.
    parent_id: str = ""
    # The node that made it.
    node_id: int = 0
    # Milliseconds since the Unix epoch, by that node's clock.
    begun_ms: int = 0
    ended_ms: int = 0
    # Length of all parts, in bytes.
    bytes: int = 0
    # Restores reach back to this event, without the backups before it.
    first_sequence: int = 0
    # The last event that it holds.
    last_sequence: int = 0
    # The time of that event, in nanoseconds since the Unix epoch.
    last_time: int = 0
    # The last log entry that it holds.
    last_index: int = 0
    # The digest of the state there, in hexadecimal digits.
    state_digest: str = ""
    # What the last check found; absent when it was not checked yet.
    check: BackupCheck | None = None


@dataclass(frozen=True, kw_only=True)
class BackupCheck:
    """Backup check."""

    # Milliseconds since the Unix epoch.
    at_ms: int = 0
    took_ms: int = 0
    # Whether it was restored on trial, and not only read.
    trial: bool = False
    # What is wrong; empty when all is well.
    problem: str = ""
    # 1 - lost / all, of events.
    recovery_rate: float = 0.0
    # Whether on trial the log was applied, too, and the digest of the state at the end compared: where there is memory
    # for that.
    log_applied: bool = False


@dataclass(frozen=True, kw_only=True)
class GetBackupStatusResponse:
    """Get backup status response."""

    # Where backups go; empty when this node has no target.
    target: str = ""
    # Complete backups there.
    backups: int = 0
    # The newest one that was found good; empty when there is none.
    newest_good_id: str = ""
    # Since that was begun, in milliseconds.
    newest_good_age_ms: int = 0
    # Why an operator should look; empty when all is well.
    alarm: str = ""
    # What this node is doing; empty when nothing.
    work: str = ""
    # Bytes it has moved for that.
    work_bytes: int = 0
    # What went wrong last on this node, or else on another one, which it names then; empty when all has succeeded
    # since.
    last_problem: str = ""
    # The first log entry that this node keeps for the next backup; 0 when it keeps none.
    held_from_index: int = 0
    # The last pieces of work that failed, on whichever node, as far as these answer.
    failures: Sequence[BackupFailure] = ()


@dataclass(frozen=True, kw_only=True)
class BackupFailure:
    """Backup failure."""

    node_id: int = 0
    # The backup that was to be made or checked; empty when the target was looked at.
    backup_id: str = ""
    # What was to be done.
    work: str = ""
    # Why it was not.
    reason: str = ""
    # Milliseconds since the Unix epoch, by that node's clock.
    at_ms: int = 0


@dataclass(frozen=True, kw_only=True)
class Member:
    """Member."""

    node_id: int = 0
    # Where clients reach it.
    client_endpoint: str = ""
    # Where the other nodes reach it.
    raft_endpoint: str = ""
    voter: bool = False
    # Its last log index known to match the leader's; from the leader alone.
    matched_index: int = 0
    # The disk it is known by, in hexadecimal; empty before it was first met.
    disk_id: str = ""
    # How surely it is gone, as the answering node sees it: -log10 of the probability that a node that lives is silent
    # for so long. Absent while there are too few signs of life to judge by.
    phi: float | None = None
    # Since its last sign of life, in milliseconds. Absent when there was none, and for the answering node.
    silence_ms: int | None = None
    # It said that it is under repair: it follows, and has no vote until its log holds again what it had acknowledged.
    # Known to the node itself, to the leader, and to whoever asked for its vote.
    under_repair: bool = False


@dataclass(frozen=True, kw_only=True)
class Repair:
    """How a data folder was made good from the other nodes after damage that its own files could not mend."""

    # Repairs that were done.
    count: int = 0
    # One is under way. What follows is about it; about the last one that was done otherwise.
    under_way: bool = False
    # What was damaged: the file, and the place in it.
    damage: str = ""
    # The folder below the data folder in which the damaged files are kept.
    aside: str = ""
    # Milliseconds since the Unix epoch.
    begun_ms: int = 0
    # 0 while it is under way.
    ended_ms: int = 0
    # The last log index that it must have before it votes again; 0 until a leader has said so.
    goal_index: int = 0
    # The last log index that it is known to have.
    matched_index: int = 0
    # The leader that sent the last of what was missing.
    from_node_id: int = 0
    # Log entries that came.
    entries: int = 0
    # Bytes that came: entries, snapshots and journal.
    bytes: int = 0


@dataclass(frozen=True, kw_only=True)
class Figures:
    """What the answering node measured since it started."""

    # Times without a leader: silences that outlasted a leader's lease, and changes of the leader.
    leaderless_count: int = 0
    leaderless_last_ms: int = 0
    leaderless_total_ms: int = 0
    # Since when there is no leader now; 0 when there is one.
    leaderless_now_ms: int = 0
    # Nodes that were away and came back, from their return until they were in sync. From the leader alone.
    resync_count: int = 0
    resync_last_ms: int = 0
    resync_total_ms: int = 0
    # Copies of the log that are in sync, the leader's too; from the leader alone.
    copies_in_sync: int = 0
    # Members.
    copies_wanted: int = 0
    # Syncs of the log to disk.
    log_syncs: int = 0
    # The longest one.
    log_sync_max_us: int = 0
    # All of them.
    log_sync_total_us: int = 0


@dataclass(frozen=True, kw_only=True)
class Load:
    """What the answering node has to do, and what it did since it started."""

    # Commands that it answered as the leader.
    commands: int = 0
    # Those of them that the ledger refused.
    rejections: int = 0
    # How long commands took from their arrival at the leader until their outcome.
    command_times: Sequence[TimesWithin] = ()
    # Calls that it answered, whatever the answer was.
    calls: int = 0
    # Those of them that ended with an error of the node: it was overloaded, had no leader, or was too slow.
    failed_calls: int = 0
    # Connections of clients by gRPC.
    connections: int = 0
    # Calls under way.
    open_calls: int = 0
    # Sessions that are open.
    sessions: int = 0
    # Other streams that are open.
    streams: int = 0
    # Places taken in the leader's queue of commands, and how many there are.
    queued_commands: int = 0
    queued_commands_max: int = 0
    # Free space of the disk that holds the data folder. Absent when the system does not say.
    disk_free_bytes: int | None = None


@dataclass(frozen=True, kw_only=True)
class TimesWithin:
    """How often something took so long."""

    # At most so many microseconds, and more than the entry before; 0 is longer than all others.
    up_to_us: int = 0
    count: int = 0


@dataclass(frozen=True, kw_only=True)
class GetStatusResponse:
    """Get status response."""

    # The cluster's id, in hexadecimal.
    cluster_id: str = ""
    # The answering node.
    node_id: int = 0
    role: NodeRole = NodeRole.UNSPECIFIED
    term: int = 0
    # 0 while there is none.
    leader_id: int = 0
    # Where clients reach the leader; empty while there is none.
    leader_endpoint: str = ""
    last_log_index: int = 0
    committed_index: int = 0
    applied_index: int = 0
    # The last event.
    sequence: int = 0
    # The state's digest after `applied_index`, in hexadecimal.
    state_digest: str = ""
    snapshot_index: int = 0
    purged_index: int = 0
    members: Sequence[Member] = ()
    version: str = ""
    # Nanoseconds since the Unix epoch of the last applied stamp.
    time: int = 0
    figures: Figures | None = None
    # Absent on a node that was never repaired.
    repair: Repair | None = None
    # The rules that the cluster goes by.
    feature_level: int = 0
    # The newest feature level that the answering node knows.
    feature_level_known: int = 0
    # Nodes that are to belong to the cluster and are not there, as the answering node sees it.
    absent: Sequence[AbsentNode] = ()
    # Which ledger this is, in hexadecimal: clusters of one name that formed apart have different ones. Empty before the
    # first event.
    ledger_id: str = ""
    # Who led, as the answering node saw it since it started, oldest first; of the last 256 terms.
    terms: Sequence[TermLeader] = ()
    load: Load | None = None


@dataclass(frozen=True, kw_only=True)
class TermLeader:
    """A term has one leader at most."""

    term: int = 0
    node_id: int = 0
    # When the answering node first knew it to lead, and when last, in milliseconds since the Unix epoch.
    from_ms: int = 0
    until_ms: int = 0


@dataclass(frozen=True, kw_only=True)
class AbsentNode:
    """Absent node."""

    node_id: int = 0
    # Where the others are to reach it.
    raft_endpoint: str = ""
    # What is wrong, for people.
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class UpgradeClusterResponse:
    """Upgrade cluster response."""

    # The feature level from now on.
    feature_level: int = 0
    # The one until now; the same when there was nothing to raise.
    previous_feature_level: int = 0


@dataclass(frozen=True, kw_only=True)
class SetLogFilterResponse:
    """Set log filter response."""

    # The answering node.
    node_id: int = 0
    # The filter that holds now, and the one before.
    filter: str = ""
    previous_filter: str = ""


@dataclass(frozen=True, kw_only=True)
class StockedLot:
    """Units of a lot in a location."""

    location_id: int = 0
    quantity: Exact = Exact()
    terms: LotTerms | None = None


@dataclass(frozen=True, kw_only=True)
class GetRecallResponse:
    """Get recall response."""

    # The lot that was asked for, and those that were made of it, each once, nearest first.
    lots: Sequence[RecalledLot] = ()
    # Whether there are more than one answer shows.
    truncated: bool = False
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class RecalledLot:
    """A lot that a recall concerns."""

    terms: LotTerms | None = None
    # How many work orders lie between it and the lot that was asked for.
    depth: int = 0
    # The work order that made it of a lot above. 0 of the first.
    by_work_order_id: int = 0
    # Where its units are now, or where they went last.
    whereabouts: Sequence[LotWhereabouts] = ()


@dataclass(frozen=True, kw_only=True)
class LotWhereabouts:
    """Lot whereabouts."""

    account_id: int = 0
    place: LotPlace = LotPlace.UNSPECIFIED
    # The plant that the account belongs to; 0 of a receiver.
    plant_id: int = 0
    quantity: Exact = Exact()
    # When the account got the last of it, in nanoseconds since the Unix epoch.
    last_time: int = 0


@dataclass(frozen=True, kw_only=True)
class BookLevel:
    """Book level."""

    price: Exact = Exact()
    # Open quantity of all orders at the price.
    quantity: Exact = Exact()
    order_count: int = 0


@dataclass(frozen=True, kw_only=True)
class BookOrder:
    """Book order."""

    order_id: int = 0
    account_id: int = 0
    side: Side = Side.UNSPECIFIED
    price: Exact = Exact()
    open: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class GetBookResponse:
    """Get book response."""

    # Best first.
    bids: Sequence[BookLevel] = ()
    asks: Sequence[BookLevel] = ()
    last_price: Exact = Exact()
    phase: Phase = Phase.UNSPECIFIED
    position: Position | None = None
    # Of a stream: the next message continues the snapshot, with more levels.
    continues: bool = False


@dataclass(frozen=True, kw_only=True)
class GetOrderBookResponse:
    """Get order book response."""

    # Best price first, then oldest first.
    bids: Sequence[BookOrder] = ()
    asks: Sequence[BookOrder] = ()
    position: Position | None = None
    # Of a stream: the next message continues the snapshot, with more orders.
    continues: bool = False


@dataclass(frozen=True, kw_only=True)
class MarketStatistics:
    """A market's day, which begins at midnight UTC."""

    market_id: int = 0
    phase: Phase = Phase.UNSPECIFIED
    # Of the last trade, whenever it was; 0 when there was none.
    last_price: Exact = Exact()
    # The best price of each side; not set when there is no order.
    best_bid: BookLevel | None = None
    best_ask: BookLevel | None = None
    # The day's trades; not set when there was none.
    day: Candle | None = None
    # Of the last trade before the day; 0 when there was none.
    previous_close: Exact = Exact()
    # While orders are collected: what the auction would come to now, by what the book shows. Not set when nobody's
    # orders meet.
    auction: IndicativeAuction | None = None


@dataclass(frozen=True, kw_only=True)
class IndicativeAuction:
    """Indicative auction."""

    price: Exact = Exact()
    quantity: Exact = Exact()
    # What would be left over at this price: of the buyers, or negative of the sellers.
    surplus: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Candle:
    """What a market's trades of one interval came to. An interval without trades has none."""

    # When the interval begins, in nanoseconds since the Unix epoch. A day begins at midnight UTC.
    time: int = 0
    # The prices of the first, the dearest, the cheapest and the last trade.
    open: Exact = Exact()
    high: Exact = Exact()
    low: Exact = Exact()
    close: Exact = Exact()
    # Of all trades, at most 2^64 - 1.
    quantity: Exact = Exact()
    # What they cost in the quote asset, at most 2^64 - 1: divided by the quantity it is the average price (VWAP).
    notional: Exact = Exact()
    trades: int = 0
    # The last trade that is in it.
    last_trade_id: int = 0


@dataclass(frozen=True, kw_only=True)
class GetPlanResponse:
    """Get plan response."""

    plan: ProductionPlan | None = None
    # By number.
    lines: Sequence[DemandLine] = ()
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class ChosenVersion:
    """By which version of its bill of materials an item is made, instead of the one in effect."""

    product_id: int = 0
    version: int = 0


@dataclass(frozen=True, kw_only=True)
class GetRequirementsResponse:
    """Calculated from one state of the ledger; nothing is changed."""

    plant_id: int = 0
    planning_day: int = 0
    # The last event of that state, as FirmPlan has to name it.
    computed_at: int = 0
    # By id: those that anything is needed or there of. At most 50,000 buckets in all.
    items: Sequence[ItemRequirements] = ()
    items_truncated: bool = False
    # An item's by due day, and behind those of all that it goes into. At most 100,000.
    orders: Sequence[PlannedOrder] = ()
    orders_truncated: bool = False
    # Lines of demand that cannot be met on their day. At most 10,000.
    shortages: Sequence[DemandShortage] = ()
    shortages_truncated: bool = False
    position: Position | None = None
    # What should become of orders that are under way. At most 10,000.
    advice: Sequence[OrderAdvice] = ()
    advice_truncated: bool = False
    # Stock that nothing needs, which could be used instead of buying. At most 10,000.
    substitutes: Sequence[ProposedSubstitute] = ()
    substitutes_truncated: bool = False
    # By work centre and day, the buckets in which there is any work; what lies behind the horizon is left out. At most
    # 50,000.
    load: Sequence[WorkCentreLoad] = ()
    load_truncated: bool = False
    # Work orders and planned orders within the hours of the work centres: by their due days, each behind those that
    # make its materials. At most 50,000 orders and operations.
    schedule: Sequence[ScheduledOrder] = ()
    schedule_truncated: bool = False


@dataclass(frozen=True, kw_only=True)
class ProposedSubstitute:
    """A substitute that could be used instead of buying."""

    # What would be bought, and how much of it need not be.
    item_id: int = 0
    quantity: Exact = Exact()
    substitute_id: int = 0
    substitute_quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class WorkCentreLoad:
    """The working time of a work centre in one bucket."""

    work_centre: str = ""
    start_day: int = 0
    capacity_seconds: int = 0
    # What orders take if each is done on its planned days; what is overdue, from the planning day on.
    planned_seconds: int = 0
    # What they take by the schedule. Never more than the capacity.
    scheduled_seconds: int = 0


@dataclass(frozen=True, kw_only=True)
class ScheduledOrder:
    """When an order is done, if no work centre works longer than it can."""

    # 0 of an order that is only proposed.
    work_order_id: int = 0
    item_id: int = 0
    # What is still to be made.
    quantity: Exact = Exact()
    due_day: int = 0
    # The working day behind its last work; left out when that is more than ten years away.
    ready_day: int | None = None
    # Those that take working time, in order.
    operations: Sequence[ScheduledOperation] = ()


@dataclass(frozen=True, kw_only=True)
class ScheduledOperation:
    """Scheduled operation."""

    work_centre: str = ""
    working_seconds: int = 0
    # The first and the last day with work on it.
    first_day: int = 0
    last_day: int = 0


@dataclass(frozen=True, kw_only=True)
class OrderAdvice:
    """
    What should become of an order that is under way: one that comes too late, too early, for less than it brings, or
    for nothing. One can have two, for its day and its quantity.
    """

    work_order_id: int | None = None
    purchase_id: int | None = None
    item_id: int = 0
    # What is still to come, and when.
    quantity: Exact = Exact()
    due_day: int = 0
    # It is needed by this day, which is before it comes.
    expedite_to_day: int | None = None
    # It is not needed before this day, seven days or more behind.
    postpone_to_day: int | None = None
    # No more than this is needed of it.
    reduce_to: ExactOrNone = ExactOrNone()
    # Nothing is needed of it.
    cancel: bool | None = None


@dataclass(frozen=True, kw_only=True)
class RequirementPeg:
    """What something is for in the end."""

    # A line of a plan.
    plan_line: PlanLine | None = None
    # A line of the what-if.
    what_if_line_id: int | None = None
    # A work order that takes it.
    work_order_id: int | None = None
    # The safety stock of an item.
    safety_stock_item_id: int | None = None
    # The lot rule or the maximum of an item, by which more is ordered than is needed.
    lot_rule_item_id: int | None = None
    # A planned purchase of another plant, which gets the item from this one.
    transfer_purchase_id: int | None = None
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PlanLine:
    """Plan line."""

    plan_id: int = 0
    line_id: int = 0


@dataclass(frozen=True, kw_only=True)
class ItemRequirements:
    """An item's requirements over time."""

    item_id: int = 0
    # How many levels of bills of materials lie above it.
    level: int = 0
    # On hand in the plant's locations and held by nothing.
    available: Exact = Exact()
    # Stock that is left untouched. It is counted from the day on which a new order for it could be there.
    safety_stock: Exact = Exact()
    # Those in which there is anything, in order.
    buckets: Sequence[RequirementBucket] = ()


@dataclass(frozen=True, kw_only=True)
class RequirementBucket:
    """Requirement bucket."""

    # Its first day.
    start_day: int = 0
    # What demand and orders that the item goes into need.
    gross: Exact = Exact()
    # What comes in anyway: by work orders, planned purchases, and besides other products.
    scheduled: Exact = Exact()
    # Of the safety stock, what is counted here.
    safety_stock: Exact = Exact()
    # What neither stock nor scheduled receipts cover.
    net: Exact = Exact()
    # What is ordered for it, by the day it has to be there and by the day it has to begin.
    planned_receipts: Exact = Exact()
    planned_releases: Exact = Exact()
    # What is left at the end.
    projected: Exact = Exact()
    # What the gross requirement is for, the largest first.
    pegs: Sequence[RequirementPeg] = ()
    # How much of it is for causes that are not told apart. With the pegs it adds up to the gross requirement.
    unpegged: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class PlannedOrder:
    """An order that is planned, and not made yet."""

    item_id: int = 0
    # By which version of its bill of materials it is made; without one it is bought.
    version: int | None = None
    quantity: Exact = Exact()
    # How much of it is needed. The rest is by the lot rule.
    net: Exact = Exact()
    # When it has to begin. Before the planning day it is too late.
    release_day: int = 0
    # When it has to be there.
    due_day: int = 0
    # When it can be there, with all that goes into it.
    ready_day: int = 0
    # Working days that it takes.
    lead_days: int = 0
    # What it is for, the largest first; with what is not told apart it adds up to the quantity.
    pegs: Sequence[RequirementPeg] = ()
    unpegged: Exact = Exact()
    # Of what is bought: the item's first supplier, and the price of one whole unit in an order of this size, where they
    # are known.
    supplier_account_id: int = 0
    unit_price: Exact = Exact()
    # The location of another plant that it is transferred from instead.
    from_location_id: int = 0


@dataclass(frozen=True, kw_only=True)
class DemandShortage:
    """Demand that cannot be met on its day."""

    # Who asks for it, and for how much.
    demand: RequirementPeg | None = None
    item_id: int = 0
    due_day: int = 0
    # What is missing on that day.
    short: Exact = Exact()
    # The earliest day on which all of it can be there.
    feasible_day: int = 0
    # What it waits for: of what it takes the last, of what goes into that the last, and so on.
    waits_for_item_ids: Sequence[int] = ()


@dataclass(frozen=True, kw_only=True)
class Promised:
    """So much can be promised from this day on."""

    from_day: int = 0
    quantity: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class StockValue:
    """What a plant had of an item, what became of it, and what it has: opening and changes add up to the closing."""

    item_id: int = 0
    # What one whole unit costs today. Values are rounded down.
    standard_cost: Exact = Exact()
    # 0 when the item has no cost.
    currency_asset_id: int = 0
    opening_quantity: Exact = Exact()
    opening_value: Exact = Exact()
    changes: Sequence[StockChange] = ()
    closing_quantity: Exact = Exact()
    closing_value: Exact = Exact()
    # In order, where that was asked for.
    days: Sequence[DayValue] = ()


@dataclass(frozen=True, kw_only=True)
class DayValue:
    """What there was at the end of a day, which is midnight UTC."""

    on_day: int = 0
    quantity: Exact = Exact()
    value: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class StockChange:
    """Stock change."""

    cause: StockCause = StockCause.UNSPECIFIED
    quantity: Exact = Exact()
    value: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Plant:
    """A plant with its calendar."""

    plant_id: int = 0
    name: str = ""
    production_account_id: int = 0
    scrap_account_id: int = 0
    adjustment_account_id: int = 0
    location_ids: Sequence[int] = ()
    # The days of the week on which it works: bit 0 is Monday.
    weekdays: int = 0
    # The days on which it does not work although it is such a day of the week.
    holidays: Sequence[int] = ()
    # The working time of a day.
    seconds_per_day: int = 0
    # Those with a capacity of their own, by name; of GetPlant alone.
    work_centres: Sequence[WorkCentre] = ()


@dataclass(frozen=True, kw_only=True)
class Item:
    """How an asset is planned; see DefineItem."""

    asset_id: int = 0
    source: Source = Source.UNSPECIFIED
    lead_days: int = 0
    # Left out when what is needed is ordered, no more.
    lot_rule: LotRule | None = None
    safety_stock: Exact = Exact()
    reorder_point: Exact = Exact()
    standard_cost: Exact = Exact()
    currency_asset_id: int = 0
    lot_tracked: bool = False
    phantom: bool = False
    # Left out until it is described.
    details: ItemDetails | None = None
    # The standard cost in millionths of the currency's smallest unit, where `standard_cost` is rounded; otherwise 0.
    fine_cost: int = 0


@dataclass(frozen=True, kw_only=True)
class Bom:
    """A version of a bill of materials; see DefineBom."""

    product_id: int = 0
    version: int = 0
    from_day: int = 0
    output: Exact = Exact()
    lines: Sequence[BomLine] = ()
    by_products: Sequence[ByProduct] = ()
    operations: Sequence[Operation] = ()


@dataclass(frozen=True, kw_only=True)
class WhereUsed:
    """A line of a bill of materials that needs an item."""

    product_id: int = 0
    version: int = 0
    from_day: int = 0
    # What one run makes.
    output: Exact = Exact()
    line: BomLine | None = None


@dataclass(frozen=True, kw_only=True)
class StockLevel:
    """What a plant has of an item."""

    asset_id: int = 0
    on_hand: Exact = Exact()
    # Held by orders, pending transfers and work orders.
    reserved: Exact = Exact()
    # on_hand - reserved - blocked.
    available: Exact = Exact()
    # What open work orders still make of it, and what planned purchases still bring.
    on_order: Exact = Exact()
    # By the plant's stock policy, or else the item's.
    safety_stock: Exact = Exact()
    reorder_point: Exact = Exact()
    # By location, where there is or was any.
    locations: Sequence[LocationStock] = ()
    # Of lots that have expired or are in quarantine.
    blocked: Exact = Exact()
    maximum: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class LocationStock:
    """What one location has of an item."""

    location_id: int = 0
    on_hand: Exact = Exact()
    reserved: Exact = Exact()
    available: Exact = Exact()
    blocked: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class Lot:
    """The units of one lot that an account has."""

    account_id: int = 0
    asset_id: int = 0
    lot: str = ""
    # The event that brought it into the books.
    since_sequence: int = 0
    quantity: Exact = Exact()
    # The last day on which it may be used.
    expires_day: int | None = None
    expired: bool = False
    quarantined: bool = False


@dataclass(frozen=True, kw_only=True)
class WorkOrderDetail:
    """A work order with its parts, which it has once it is released."""

    work_order: WorkOrder | None = None
    lines: Sequence[Requirement] = ()
    operations: Sequence[OperationProgress] = ()
    yields: Sequence[OrderYield] = ()
    # What its units that are good, or can still be, take by its bill of materials; where GetWorkOrder was asked for it.
    standard: Sequence[StandardMaterial] = ()


@dataclass(frozen=True, kw_only=True)
class OperationProgress:
    """How far an operation of a work order is."""

    work_centre: str = ""
    # Units that went through, on to the next operation.
    good: Exact = Exact()
    # Units that were spoilt there.
    scrap: Exact = Exact()
    # Units that reached it and are not reported yet.
    waiting: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class WorkInProgress:
    """What is being made of a product."""

    product_id: int = 0
    # Units that orders in progress still make.
    quantity: Exact = Exact()
    # What the materials of these orders cost so far, in the product's currency.
    cost: Exact = Exact()
    currency_asset_id: int = 0
    work_order_count: int = 0


@dataclass(frozen=True, kw_only=True)
class ExplodeBomResponse:
    """Explode bom response."""

    # The product first, then all that goes into it, by level; optional lines are left out.
    needs: Sequence[GrossNeed] = ()
    # What is bought, at standard cost, in the product's currency, rounded up.
    cost: Exact = Exact()
    currency_asset_id: int = 0
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class GrossNeed:
    """What is needed of an item, over all that it goes into."""

    asset_id: int = 0
    quantity: Exact = Exact()
    # Whether it has no bill of materials.
    leaf: bool = False
    # What it costs at standard cost, of a leaf alone, rounded up.
    cost: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class RollUpCostResponse:
    """Roll up cost response."""

    # The product first, then by level all that the versions in effect that day require: no optional line, and no by-
    # product, since the product bears all of the cost.
    costs: Sequence[RolledUpCost] = ()
    currency_asset_id: int = 0
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class RolledUpCost:
    """What one whole unit of an item costs, in its currency, each rounded up."""

    asset_id: int = 0
    # How many levels of bills of materials lie between it and the product.
    level: int = 0
    # The lot that set-up is spread over; of what is bought, what the price is for.
    lot: Exact = Exact()
    # What goes in; of what is bought, its standard cost.
    materials: Exact = Exact()
    # What is done.
    operations: Exact = Exact()
    # Both, rounded up once.
    total: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class KeptStock:
    """A stock policy, and how its stock stands."""

    item_id: int = 0
    # 0 for the plant as a whole.
    location_id: int = 0
    policy: StockPolicy | None = None
    available: Exact = Exact()
    on_order: Exact = Exact()
    # Nothing until the reorder point is reached or the safety stock is touched; then what fills up to the maximum, and
    # without one the least that ends this.
    to_replenish: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class StandardMaterial:
    """What a work order should take of a component."""

    component_id: int = 0
    quantity: Exact = Exact()
    # At today's standard cost, in the product's currency, rounded up.
    cost: Exact = Exact()


@dataclass(frozen=True, kw_only=True)
class TraceLotResponse:
    """Trace lot response."""

    # The lot that was asked for, and those that are found from it, each once, nearest first.
    lots: Sequence[TracedLot] = ()
    # Whether there are more than one answer shows.
    truncated: bool = False
    position: Position | None = None


@dataclass(frozen=True, kw_only=True)
class TracedLot:
    """A lot on the way of a trace."""

    asset_id: int = 0
    lot: str = ""
    # How many work orders lie between it and the lot that was asked for.
    depth: int = 0
    # The work order by which it was found: it yielded the one and consumed the other. 0 of the first.
    by_work_order_id: int = 0
    # Its movements, oldest first.
    moves: Sequence[TracedMove] = ()


@dataclass(frozen=True, kw_only=True)
class TracedMove:
    """Units of a lot went from one account to another."""

    sequence: int = 0
    # Nanoseconds since the Unix epoch.
    time: int = 0
    from_account_id: int = 0
    to_account_id: int = 0
    quantity: Exact = Exact()
    # The lot that the receiver counts it to, when it keeps as many lots apart as it may.
    counted_to: str = ""
    # A receipt, an issue, a count and the like.
    stock_move: StockMoveKind | None = None
    work_order_id: int | None = None
    trade_id: int | None = None
    transfer_id: bytes | None = None


@dataclass(frozen=True, kw_only=True)
class OpenPlan:
    """A plan that is not closed, and what of it is still under way."""

    plan: ProductionPlan | None = None
    # Its demand, by number.
    lines: Sequence[DemandLine] = ()
    # Whether it has more lines than the answer shows.
    lines_truncated: bool = False
    # Its work orders that have not ended, in whatever state.
    work_order_count: int = 0
    # Its planned purchases of which something is still to come.
    purchase_count: int = 0


@dataclass(frozen=True, kw_only=True)
class GetProductionStateResponse:
    """
    Of every list at most 1,000, of the lines of all plans together as many; its `_truncated` says whether there are
    more.
    """

    plant: Plant | None = None
    planned_count: int = 0
    released_count: int = 0
    in_progress_count: int = 0
    # Completed, and not closed yet.
    completed_count: int = 0
    held_count: int = 0
    # Orders that have not ended, oldest first.
    work_orders: Sequence[WorkOrderDetail] = ()
    work_orders_truncated: bool = False
    # What released orders still lack; one that is completed lacks nothing.
    shortages: Sequence[MaterialShortage] = ()
    shortages_truncated: bool = False
    work_in_progress: Sequence[WorkInProgress] = ()
    work_in_progress_truncated: bool = False
    # Items that the plant has or makes.
    stock: Sequence[StockLevel] = ()
    stock_truncated: bool = False
    position: Position | None = None
    # Plans that are not closed, oldest first.
    plans: Sequence[OpenPlan] = ()
    plans_truncated: bool = False
    # Planned purchases of which something is still to come, oldest first.
    purchases: Sequence[Purchase] = ()
    purchases_truncated: bool = False


EventKind: TypeAlias = Literal[
    "rejected",
    "asset_created",
    "account_created",
    "account_state_set",
    "account_asset_set",
    "market_created",
    "market_phase_set",
    "feature_level_raised",
    "transferred",
    "pending_posted",
    "pending_voided",
    "pending_expired",
    "transfer_reversed",
    "order_accepted",
    "trade",
    "order_replaced",
    "order_reduced",
    "order_cancelled",
    "mass_cancelled",
    "order_terms_set",
    "order_triggered",
    "cancel_all_set",
    "order_displayed",
    "market_schedule_set",
    "price_bands_set",
    "auction_ended",
    "auction_called",
    "trading_limits_set",
    "plant_defined",
    "calendar_set",
    "item_defined",
    "bom_defined",
    "item_described",
    "stock_policy_set",
    "work_centre_set",
    "stock_moved",
    "lots_moved",
    "lot_set",
    "lot_expired",
    "work_order_created",
    "work_order_released",
    "work_order_changed",
    "materials_issued",
    "materials_returned",
    "operation_reported",
    "work_order_completed",
    "reservation_lost",
    "materials_missing",
    "work_order_replanned",
    "plan_created",
    "plan_lines_set",
    "plan_firmed",
    "plan_closed",
    "purchase_planned",
    "purchase_received",
    "purchase_closed",
    "purchase_linked",
    "demand_delivered",
    "role_set",
    "principal_suspended",
    "token_added",
    "token_removed",
    "access_set",
    "right_missing",
    "audit_entry_added",
    "completion_undone",
    "purchase_ordered",
    "purchase_confirmed",
    "purchase_returned",
    "customer_order_placed",
    "materials_changed",
]
EventBody: TypeAlias = (
    Rejection
    | CreateAsset
    | CreateAccount
    | SetAccountState
    | SetAccountAsset
    | CreateMarket
    | SetMarketPhase
    | FeatureLevelRaised
    | Transferred
    | PendingPosted
    | PendingEnded
    | TransferReversed
    | OrderAccepted
    | Trade
    | OrderReplaced
    | OrderReduced
    | OrderCancelled
    | MassCancelled
    | OrderTermsSet
    | OrderTriggered
    | CancelAllSet
    | OrderDisplayed
    | SetMarketSchedule
    | SetPriceBands
    | AuctionEnded
    | AuctionCalled
    | SetTradingLimits
    | DefinePlant
    | SetCalendar
    | DefineItem
    | DefineBom
    | DescribeItem
    | SetStockPolicy
    | SetWorkCentre
    | StockMoved
    | LotsMoved
    | LotSet
    | LotExpired
    | WorkOrderCreated
    | WorkOrderReleased
    | WorkOrderChanged
    | MaterialsIssued
    | MaterialsReturned
    | OperationReported
    | WorkOrderCompleted
    | ReservationLost
    | MaterialsMissing
    | WorkOrderReplanned
    | PlanCreated
    | SetPlanLines
    | PlanFirmed
    | PlanClosed
    | PurchasePlanned
    | PurchaseReceived
    | PurchaseClosed
    | PurchaseLinked
    | DemandDelivered
    | RoleSet
    | PrincipalSuspended
    | TokenAdded
    | TokenRemoved
    | SetAccess
    | Right
    | AddAuditEntry
    | CompletionUndone
    | PurchaseOrdered
    | PurchaseConfirmed
    | PurchaseReturned
    | CustomerOrderPlaced
    | MaterialsChanged
)
CommandBody: TypeAlias = (
    CreateAsset
    | CreateAccount
    | SetAccountState
    | SetAccountAsset
    | CreateMarket
    | SetMarketPhase
    | SetMarketSchedule
    | SetPriceBands
    | SetTradingLimits
    | Transfer
    | PostPending
    | VoidPending
    | ReverseTransfer
    | NewOrder
    | ReplaceOrder
    | CancelOrder
    | MassCancel
    | BuyPurchase
    | CancelAllAfter
    | DefinePlant
    | SetCalendar
    | DefineItem
    | DefineBom
    | DescribeItem
    | SetStockPolicy
    | SetWorkCentre
    | ReceiveStock
    | IssueStock
    | AdjustStock
    | CountStock
    | ScrapStock
    | MoveStock
    | SetLot
    | Disassemble
    | CreateWorkOrder
    | ReleaseWorkOrder
    | SetWorkOrder
    | IssueMaterials
    | ReturnMaterials
    | ReportOperation
    | CompleteWorkOrder
    | ReplanWorkOrder
    | UndoCompletion
    | ChangeMaterials
    | CreatePlan
    | SetPlanLines
    | FirmPlan
    | ClosePlan
    | ReceivePurchase
    | ClosePurchase
    | LinkPurchase
    | PlacePurchaseOrder
    | ConfirmPurchase
    | ReturnPurchase
    | SetRole
    | SuspendPrincipal
    | AddToken
    | RemoveToken
    | SetAccess
    | AddAuditEntry
    | PlaceCustomerOrder
)
