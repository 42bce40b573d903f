"""For `scaling`: the commands and operations of accounting, access control and trading."""

import scaling_state as state
from scaling_node import CLERK, Case, Command, Fields, Node
from scaling_state import (
    ANN,
    BOB,
    BUY,
    EUR,
    MARKET,
    PLENTY,
    PRICE,
    SELL,
    USD,
    command,
    date,
    order,
    transfer,
)

CALENDAR = {"zone": "UTC", "weekdays": range(1, 8), "periods": [{"open_minute": 0, "close_minute": 1_439}]}


def after(preparation: list[Command], fields: Fields) -> Case:
    def prepare(node: Node) -> Fields:
        node.submit(preparation)
        return fields

    return prepare


def new_account(node: Node) -> int:
    number = node.new_number()
    node.run(command("CreateAccount", account_id=number))
    return number


def new_market(node: Node) -> int:
    """Creates a market with one open order."""
    number = node.new_number()
    node.run(state.market(number), order(ANN, market_id=number))
    return number


def hold(node: Node) -> Fields:
    return {"transaction_id": node.run(state.transaction(ANN, BOB, pending=True)).id}


def income_to_close(node: Node) -> Fields:
    prefix = f"closed-{node.new_number()}"
    equity = node.run(command("OpenAccount", name=f"{prefix}:retained", type="ACCOUNT_TYPE_EQUITY")).account_id
    fees = node.run(command("OpenAccount", name=f"{prefix}:fees", type="ACCOUNT_TYPE_REVENUE")).account_id
    node.run(transfer(ANN, fees))
    return {"name_prefix": prefix, "through_date": date(1), "equity_account_id": equity}


def pending_transfer(node: Node) -> Fields:
    return {"transfer_id": node.run(transfer(ANN, BOB, pending=True)).id}


def open_order(node: Node) -> Fields:
    return {"account_id": ANN, "order": {"order_id": node.run(order(ANN)).order.order_id}}


def open_report(node: Node) -> int:
    return int(node.run(state.report(ANN, BOB)).report.report_id)


def phase(name: str) -> Command:
    return command("SetMarketPhase", market_id=MARKET, phase=f"PHASE_{name}")


def suspension(node: Node) -> Fields:
    node.run(command("SuspendPrincipal", principal=CLERK, suspended=False))
    node.measure("NewOrder", order(BOB)[1] | {"caller": CLERK})
    return {"principal": CLERK, "suspended": True}


def holiday(node: Node) -> Fields:
    number = new_market(node)
    node.run(command("SetTradingHours", market_id=number, calendar=CALENDAR))
    return {"market_id": number, "add_holidays": [date(7)]}


AUCTION = [phase("AUCTION"), *state.trade(ANN, BOB)]

CASES: dict[str, Case] = {
    "Execute": lambda node: {"command": node.envelope(transfer(ANN, BOB))},
    "Preview": lambda node: {"command": node.envelope(transfer(ANN, BOB))},
    "Submit": lambda node: {"commands": [node.envelope(transfer(ANN, BOB)) | {"linked": it} for it in (True, False)]},
    "Session": lambda node: {"request_number": 1, "commands": [node.envelope(transfer(ANN, BOB))]},
    # Accounts and payments
    "CreateAsset": lambda node: state.asset(node.new_number())[1],
    "CreateAccount": lambda node: {"account_id": node.new_number()},
    "OpenAccount": lambda node: {"name": f"new:{node.new_number()}"},
    "DescribeAccount": lambda node: {"account_id": new_account(node), "name": f"new:{node.new_number()}"},
    "SetAccountState": lambda node: {"account_id": new_account(node), "state": "ACCOUNT_STATE_CLOSED"},
    "SetAccountAsset": {"account_id": ANN, "asset_id": EUR, "allowed": True, "credit_limit": 5},
    "Transfer": transfer(ANN, BOB)[1],
    "PostPending": lambda node: pending_transfer(node) | {"full_amount": True},
    "VoidPending": pending_transfer,
    "ReverseTransfer": lambda node: {"original_id": node.run(transfer(ANN, BOB)).id, "transfer": transfer(BOB, ANN)[1]},
    "RefundTransfer": lambda node: {"transfer_id": node.run(transfer(ANN, BOB)).id, "full_amount": True},
    "Transaction": {"legs": [{"debit_account": "busy:ann", "credit_account": "own:bob", "asset_id": USD, "amount": 1}]},
    "PostTransaction": hold,
    "VoidTransaction": hold,
    "IncreaseTransaction": lambda node: hold(node) | {"amounts": [20]},
    "ReverseTransaction": lambda node: {"original_id": node.run(state.transaction(ANN, BOB)).id},
    "ClosePeriod": after([command("ClosePeriod", reopen=True)], {"through_date": date(-1)}),
    "CloseIncome": income_to_close,
    "MarkClosingEntry": lambda node: {"entry_id": node.run(state.transaction(ANN, BOB)).id},
    "SetKeyWindow": {"seconds": 86_400},
    # Access control
    "SetRole": lambda node: state.grant(f"user-{node.new_number()}", account_id=ANN)[1],
    "SetRole: revoke": after([state.grant(CLERK, account_id=ANN)], state.grant(CLERK, granted=False, account_id=ANN)[1]),
    "SetPrefixRole": lambda node: {
        "principal": CLERK,
        "role": "ROLE_READER",
        "name_prefix": f"new:{node.new_number()}",
        "granted": True,
    },
    "AddToken": state.token(CLERK)[1],
    "RemoveToken": lambda node: {"token_id": node.run(state.token(CLERK)).id},
    "SuspendPrincipal": suspension,
    "SetRateLimits": {"principal": CLERK, "limits": {"reads_per_second": 0}},
    "SetApprovalPolicy": {"policy": {}},
    "SetAccess": {"enabled": True},
    "UpdateGatewaySession": lambda node: {
        "name": node.new_name(),
        "action": "GATEWAY_ACTION_CLAIM",
        "owner": node.new_number(),
    },
    # Orders and trades
    "NewOrder": order(ANN)[1],
    "NewOrder: trades": after([order(BOB, SELL, PRICE)], order(ANN, BUY, PRICE, time_in_force="TIME_IN_FORCE_FILL_OR_KILL")[1]),
    "NewOrder: stop": order(ANN, BUY, PRICE + 500, stop_price=PRICE + 500)[1],
    "ReplaceOrder": lambda node: open_order(node) | {"quantity": 3, "limit_price": PRICE - 2},
    "AmendOrder": lambda node: open_order(node) | {"quantity": 1, "limit_price": PRICE - 1},
    "RepriceOrder": lambda node: open_order(node) | {"limit_price": PRICE - 2},
    "CancelOrder": open_order,
    "MassCancel": after([order(BOB)], {"account_id": BOB}),
    "MassCancel: in one market": after([order(ANN)], {"account_id": ANN, "market_id": MARKET}),
    "MassCancel: of one side": after([order(ANN, SELL, PRICE + 1)], {"account_id": ANN, "side": SELL}),
    "CancelAllAfter": {"account_id": ANN, "seconds": 3_600},
    "CancelSessionAfter": {"account_id": ANN, "session_id": 1, "seconds": 3_600},
    "ReportTrade": state.report(ANN, BOB)[1],
    "ConfirmTrade": lambda node: {"account_id": BOB, "report_id": open_report(node)},
    "WithdrawTrade": lambda node: {"account_id": ANN, "report_id": open_report(node)},
    "CancelTrade": lambda node: {"trade_id": state.new_trade(node)},
    "CorrectTrade": lambda node: {"trade_id": state.new_trade(node), "price": PRICE, "quantity": 1},
    # Markets
    "CreateMarket": lambda node: state.market(node.new_number())[1],
    "AmendMarket": {"market_id": MARKET, "taker_fee": 2},
    "AmendMarket: tick": lambda node: {"market_id": new_market(node), "tick": 10},
    "DelistMarket": lambda node: {"market_id": new_market(node)},
    "CancelMarketOrders": lambda node: {"market_id": new_market(node)},
    "SetFeeTier": {"tier": "GOLD", "market_id": MARKET, "rates": {"taker_fee": 1}},
    "AssignFeeTier": {"account_id": ANN, "tier": "GOLD"},
    "AssignSelfTradeGroup": {"account_id": ANN, "group": "DESK"},
    "MassQuote": {"account_id": ANN, "quotes": [{"market_id": MARKET, "bid_price": 1, "bid_quantity": 1}]},
    "SetQuoteProtection": {"account_id": ANN, "asset_id": EUR, "window_ms": 1_000, "traded_max": PLENTY},
    "SetTradingLimits": {"account_id": ANN, "asset_id": EUR, "limits": {"order_max": PLENTY}},
    "SetReferencePrice": {"market_id": MARKET, "price": PRICE},
    "SetPriceBands": {"market_id": MARKET, "bands": {"static_band": 5_000}},
    "SetAuctionRules": {"market_id": MARKET, "rules": {"extension_seconds": 60, "extensions_max": 1}},
    "SetMarketPhase: end a closing auction": after(AUCTION, phase("CLOSED")[1]),
    "SetMarketPhase: end an opening auction": after(AUCTION, phase("CONTINUOUS")[1]),
    "SuspendMarket": after([command("SuspendMarket", market_id=MARKET, suspended=True)], {"market_id": MARKET}),
    "SetMarketSchedule": lambda _: {"market_id": MARKET, "changes": [{"time": state.tomorrow(), "phase": "PHASE_CLOSED"}]},
    "SetTradingHours": {"market_id": MARKET, "calendar": CALENDAR},
    "EditTradingCalendar": holiday,
}
