//! The mappings of trades, trade reports, and the cancellation and correction of trades.

use super::prelude::*;

two_way! {
    |wire, it|
    ReportTrade {
        market_id: market,
        buyer_account_id: buyer,
        seller_account_id: seller,
        price,
        quantity,
        reporter,
        settles_at,
        fees,
    };
    TradeFees { buyer_fee: buyer = fee, seller_fee: seller = fee };
    ConfirmTrade { account_id: account, report_id: report };
    WithdrawTrade { account_id: account = or(AccountId(0)), report_id: report };
    CancelTrade { trade_id: trade, allow_overdraft } incoming { correction: None };

    CorrectTrade as CancelTrade { trade_id: trade, allow_overdraft }
    incoming { correction: Some(correction(wire)?) }
    outgoing {
        price: it.correction.and_then(|correction| correction.price).to_wire(),
        quantity: it.correction.and_then(|correction| correction.quantity).to_wire(),
    };
}

one_way! {
    |it|
    Trade {
        market_id: market,
        price,
        quantity,
        notional,
        taker_side,
        maker_order_id: maker,
        maker_account_id: maker_account,
        taker_order_id: taker,
        taker_account_id: taker_account,
        maker_fee,
        taker_fee,
        maker_open,
        taker_open,
    }
    unmapped { trade_id, time, maker_hidden, taker_hidden, cancelled, corrects_trade_id };

    TradeTerms {
        market_id: market,
        buyer_account_id: buyer,
        seller_account_id: seller,
        price,
        quantity,
        notional,
        fees,
    }
    unmapped { buyer_hidden, seller_hidden, buyer_fee_hidden, seller_fee_hidden };

    TradeReport { report_id: id, state, terms, reporter, reported_at, settles_at } unmapped { trade_id };
    SettledTrade {
        trade_id: id,
        terms,
        original_trade_id: original,
        time,
        corrects_trade_id: corrects,
        report_id: report,
        buy_order_id: buy_order,
        sell_order_id: sell_order,
        taker_side,
    };
    TradeCancelled { trade, last_price };
}

/// Refuses `i64::MIN`: cancelling the trade negates the fee, which would overflow.
fn fee(fee: &i64, field: &str) -> Validated<Amount> {
    ensure(*fee != i64::MIN, field, Reason::OutOfRange, format_args!("must be at least -{}", i64::MAX))?;
    Ok(Amount(*fee))
}

fn correction(wire: &pb::CorrectTrade) -> Validated<Correction> {
    ensure(wire.price != 0 || wire.quantity != 0, "price", Reason::Missing, "or quantity is required")?;
    let price = FromWire::from_wire(&wire.price, "price")?;
    Ok(Correction { price, quantity: FromWire::from_wire(&wire.quantity, "quantity")? })
}

/// Converts a trade. Its id is the sequence of its event.
#[must_use]
pub fn trade(sequence: Sequence, time: Timestamp, trade: &Trade) -> pb::Trade {
    pb::Trade { trade_id: sequence.0, time: time.0, ..trade.to_wire() }
}

/// Converts a book trade, or a correction of one, to protobuf. Returns `None` for any other event.
#[must_use]
pub fn book_trade(sequence: Sequence, time: Timestamp, body: &EventBody) -> Option<pb::Trade> {
    let settled = match body {
        EventBody::Trade(it) => return Some(trade(sequence, time, it)),
        EventBody::TradeSettled(settled) => settled,
        _ => return None,
    };
    let (terms, taker_side) = (settled.terms, settled.taker_side?);
    let buyer = (settled.buy_order.0, terms.buyer.0, terms.fees.buyer.0);
    let seller = (settled.sell_order.0, terms.seller.0, terms.fees.seller.0);
    let ((taker_order_id, taker_account_id, taker_fee), (maker_order_id, maker_account_id, maker_fee)) =
        if taker_side == Side::Buy { (buyer, seller) } else { (seller, buyer) };
    Some(pb::Trade {
        trade_id: sequence.0,
        market_id: terms.market.0,
        price: terms.price.0,
        quantity: terms.quantity.0,
        notional: unsigned(terms.notional),
        taker_side: taker_side.to_wire(),
        maker_order_id,
        maker_account_id,
        taker_order_id,
        taker_account_id,
        maker_fee,
        taker_fee,
        time: time.0,
        corrects_trade_id: settled.corrects.0,
        ..pb::Trade::default()
    })
}
