//! Redaction of trades and trade reports. Each function receives a predicate for the accounts that the caller may read.

use counterfoil_proto::v1 as pb;

/// Hides each side of a book trade that the caller may not read. The order id is hidden too, because it would show
/// which trades belong to the same order.
pub(super) fn redact_trade(trade: &mut pb::Trade, reads: impl Fn(u64) -> bool) {
    if !reads(trade.maker_account_id) {
        (trade.maker_account_id, trade.maker_order_id, trade.maker_fee, trade.maker_open) = (0, 0, 0, 0);
        trade.maker_hidden = true;
    }
    if !reads(trade.taker_account_id) {
        (trade.taker_account_id, trade.taker_order_id, trade.taker_fee, trade.taker_open) = (0, 0, 0, 0);
        trade.taker_hidden = true;
    }
}

/// Redacts a settled trade of any kind. Returns whether the caller may read either side.
pub(super) fn redact_settled(trade: &mut pb::SettledTrade, reads: impl Fn(u64) -> bool) -> bool {
    let terms = trade.terms.get_or_insert_default();
    let is_party = redact_terms(terms, trade.report_id != 0, reads);
    if terms.buyer_hidden {
        trade.buy_order_id = 0;
    }
    if terms.seller_hidden {
        trade.sell_order_id = 0;
    }
    is_party
}

/// Redacts a trade report. Returns whether the caller may read either side.
pub fn redact_report(report: &mut pb::TradeReport, reads: impl Fn(u64) -> bool) -> bool {
    redact_terms(report.terms.get_or_insert_default(), true, reads)
}

/// The sides of a reported trade know each other, but not each other's fees. Otherwise any trader could learn an
/// account's fee tier by reporting a trade with it.
fn redact_terms(terms: &mut pb::TradeTerms, is_reported: bool, reads: impl Fn(u64) -> bool) -> bool {
    let (reads_buyer, reads_seller) = (reads(terms.buyer_account_id), reads(terms.seller_account_id));
    let is_party = reads_buyer || reads_seller;
    let knows_both = is_reported && is_party;
    let fees = terms.fees.get_or_insert_default();
    if !reads_buyer {
        (fees.buyer_fee, terms.buyer_fee_hidden) = (0, true);
        if !knows_both {
            (terms.buyer_account_id, terms.buyer_hidden) = (0, true);
        }
    }
    if !reads_seller {
        (fees.seller_fee, terms.seller_fee_hidden) = (0, true);
        if !knows_both {
            (terms.seller_account_id, terms.seller_hidden) = (0, true);
        }
    }
    is_party
}
