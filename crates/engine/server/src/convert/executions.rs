//! An account's view of its orders and trades in the journal.

use counterfoil_core::Record;
use counterfoil_core::event::SettledTrade;
use counterfoil_core::types::{AccountId, CommandId, Side, Timestamp};
use counterfoil_proto::convert::{ToWire, keys};
use counterfoil_proto::v1 as pb;

/// Returns an order's text key, from the record that accepted it.
#[must_use]
pub fn client_order_key(record: &Record, id: CommandId) -> String {
    record.origin.filter(|origin| origin.key.id == id).map(|_| keys::key_of(record.view())).unwrap_or_default()
}

/// Returns an account's side of a trade that settled at `time`. An account never trades with itself.
#[must_use]
pub fn fill(trade: &SettledTrade, time: Timestamp, account: AccountId) -> pb::Fill {
    let terms = trade.terms;
    let (side, order, fee) = if account == terms.buyer {
        (Side::Buy, trade.buy_order, terms.fees.buyer)
    } else {
        (Side::Sell, trade.sell_order, terms.fees.seller)
    };
    pb::Fill {
        trade_id: trade.id.0,
        market_id: terms.market.0,
        side: side.to_wire(),
        price: terms.price.0,
        quantity: terms.quantity.0,
        notional: terms.notional.0.unsigned_abs(),
        fee: fee.0,
        order_id: order.0,
        maker: trade.taker_side == Some(side.opposite()),
        time: time.0,
        report_id: trade.report.0,
        corrects_trade_id: trade.corrects.0,
        cancelled: false,
        fee_adjustment: None,
        is_kept_fee: false,
    }
}
