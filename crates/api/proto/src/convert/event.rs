//! Conversion of events and records to protobuf.

use bytes::Bytes;
use prost::Message;

use super::{
    access, id_bytes, inventory, lots, market, master_data, planning, production_event as production, supply,
    user_data_bytes, wire_accounting as accounting, wire_command, wire_number, wire_venue as venue,
};
use crate::v1 as pb;
use counterfoil_core::command::{
    CreateAccount, CreateAsset, CreateMarket, NewOrder, OrderTerms, Pricing, SetAccountAsset, SetAccountState,
    SetMarketPhase, Transfer, TransferMode,
};
use counterfoil_core::event::{
    AuctionExtended, EventBody, MassCancelled, OrderAccepted, OrderCancelled, OrderDisplayed, OrderReduced,
    OrderReplaced, OrderTermsSet, OrderTriggered, PendingEnded, Posting, RecordView, SessionTimerSet, StopAmended,
    Trade, TradeCancelled,
};
use counterfoil_core::types::{Amount, Sequence, Stamp, Timestamp};

/// Converts an amount that the core guarantees to be non-negative.
#[must_use]
pub fn unsigned(amount: Amount) -> u64 {
    u64::try_from(amount.0).unwrap_or_default()
}

/// Builds the log position of an event.
#[must_use]
pub fn position(stamp: Stamp, sequence: Sequence) -> pb::Position {
    pb::Position { term: stamp.term.0, index: stamp.index.0, sequence: sequence.0 }
}

/// Converts a record with all its events and postings.
#[must_use]
pub fn record(record: RecordView<'_>) -> pb::Record {
    pb::Record { events: events(record, record.sequence).collect(), ..record_head(record) }
}

/// Converts a record's events from the sequence `from` onward, with their postings.
pub fn events(record: RecordView<'_>, from: Sequence) -> impl Iterator<Item = pb::Event> {
    let events = record.events().filter(move |(sequence, ..)| *sequence >= from);
    events.map(move |(sequence, body, postings)| event(sequence, record.stamp.time, body, postings))
}

/// Converts a record without its events.
#[must_use]
pub fn record_head(record: RecordView<'_>) -> pb::Record {
    pb::Record {
        position: Some(position(record.stamp, record.sequence)),
        time: record.stamp.time.0,
        command_id: record.origin.map_or_else(Bytes::new, |origin| id_bytes(origin.key.id)),
        events: Vec::new(),
        continues: false,
        principal_id: record.origin.map_or(0, |origin| origin.by.0),
        command_id_hidden: false,
        principal_hidden: false,
    }
}

/// Splits a record, given as its head and its events, into parts of at most `bytes_max` bytes, unless a single event is
/// larger. Returns each part with its encoded size.
#[must_use]
pub fn record_parts(
    head: &pb::Record,
    events: impl Iterator<Item = pb::Event>,
    bytes_max: usize,
) -> Vec<(pb::Record, usize)> {
    let head_bytes = head.encoded_len() + FLAG_BYTES;
    let (mut part, mut bytes) = (head.clone(), head_bytes);
    let mut parts = Vec::with_capacity(1);
    for event in events {
        let event_bytes = prost::encoding::message::encoded_len(EVENTS_TAG, &event);
        if bytes + event_bytes > bytes_max && !part.events.is_empty() {
            let full = pb::Record { continues: true, ..std::mem::replace(&mut part, head.clone()) };
            parts.push((full, std::mem::replace(&mut bytes, head_bytes)));
        }
        part.events.push(event);
        bytes += event_bytes;
    }
    if !part.events.is_empty() {
        parts.push((part, bytes));
    }
    parts
}

/// The encoded size of a record's `continues` flag.
const FLAG_BYTES: usize = 2;

/// The field number of a record's events.
const EVENTS_TAG: u32 = 4;

/// Converts an event and its postings.
#[must_use]
pub fn event(sequence: Sequence, time: Timestamp, body: &EventBody, postings: &[Posting]) -> pb::Event {
    use pb::event::Body as Wire;
    let body = match body {
        EventBody::Rejected(rejection) => Wire::Rejected(wire_number!(rejection)),
        EventBody::AssetCreated(it) => Wire::AssetCreated(create_asset(it)),
        EventBody::AccountCreated(it) => Wire::AccountCreated(create_account(it)),
        EventBody::AccountStateSet(it) => Wire::AccountStateSet(set_account_state(it)),
        EventBody::AccountAssetSet(it) => Wire::AccountAssetSet(set_account_asset(it)),
        EventBody::MarketCreated(it) => Wire::MarketCreated(create_market(it)),
        EventBody::MarketPhaseSet(it) => Wire::MarketPhaseSet(set_market_phase(it)),
        EventBody::MarketScheduleSet(it) => Wire::MarketScheduleSet(wire_command::set_market_schedule(it)),
        EventBody::PriceBandsSet(it) => Wire::PriceBandsSet(wire_command::set_price_bands(it)),
        EventBody::TradingLimitsSet(it) => Wire::TradingLimitsSet(market::trading_limits(it)),
        EventBody::AuctionEnded(it) => {
            let price = it.price.map_or(0, |price| price.0);
            Wire::AuctionEnded(pb::AuctionEnded { market_id: it.market.0, price, quantity: it.quantity.0 })
        }
        EventBody::AuctionCalled(it) => {
            Wire::AuctionCalled(pb::AuctionCalled { market_id: it.market.0, until_time: it.until.0 })
        }
        EventBody::MarketAmended(it) => Wire::MarketAmended(venue::amend_market(it)),
        EventBody::MarketDelisted(it) => Wire::MarketDelisted(pb::DelistMarket { market_id: it.market.0 }),
        EventBody::FeeTierSet(it) => Wire::FeeTierSet(venue::set_fee_tier(it)),
        EventBody::FeeTierAssigned(it) => Wire::FeeTierAssigned(venue::assign_fee_tier(it)),
        EventBody::MarketSuspended(it) => Wire::MarketSuspended(venue::suspend_market(it)),
        EventBody::ReferencePriceSet(it) => Wire::ReferencePriceSet(venue::set_reference_price(it)),
        EventBody::AuctionRulesSet(it) => Wire::AuctionRulesSet(venue::set_auction_rules(it.market, it.rules, 0)),
        EventBody::AuctionExtended(it) => Wire::AuctionExtended(auction_extended(it)),
        EventBody::TradingHoursSet(it) => Wire::TradingHoursSet(venue::set_trading_hours(it)),
        EventBody::StopAmended(it) => Wire::StopAmended(stop_amended(it)),
        EventBody::SessionTimerSet(it) => Wire::SessionTimerSet(session_timer_set(it)),
        EventBody::TradeReported(it) => Wire::TradeReported(venue::trade_report(it)),
        EventBody::TradeSettled(it) => Wire::TradeSettled(venue::settled_trade(it)),
        EventBody::TradeCancelled(it) => Wire::TradeCancelled(trade_cancelled(it)),
        EventBody::FeatureLevelRaised(it) => {
            Wire::FeatureLevelRaised(pb::FeatureLevelRaised { feature_level: it.to, previous_feature_level: it.from })
        }
        EventBody::Transferred(it) => {
            Wire::Transferred(pb::Transferred { transfer_id: id_bytes(it.id), transfer: Some(transfer(&it.transfer)) })
        }
        EventBody::PendingPosted(it) => {
            Wire::PendingPosted(pb::PendingPosted { transfer_id: id_bytes(it.transfer), amount: unsigned(it.amount) })
        }
        EventBody::TransferReversed(it) => Wire::TransferReversed(pb::TransferReversed {
            original_id: id_bytes(it.original),
            debit_account_id: it.left.debit.0,
            credit_account_id: it.left.credit.0,
            asset_id: it.left.asset.0,
            reversible: unsigned(it.left.amount),
        }),
        EventBody::PendingVoided(it) => Wire::PendingVoided(pending_ended(it)),
        EventBody::PendingExpired(it) => Wire::PendingExpired(pending_ended(it)),
        EventBody::OrderAccepted(it) => Wire::OrderAccepted(order_accepted(it)),
        EventBody::Trade(it) => Wire::Trade(trade(sequence, time, it)),
        EventBody::OrderReplaced(it) => Wire::OrderReplaced(order_replaced(it)),
        EventBody::OrderReduced(it) => Wire::OrderReduced(order_reduced(it)),
        EventBody::OrderCancelled(it) => Wire::OrderCancelled(order_cancelled(it)),
        EventBody::OrderTermsSet(it) => Wire::OrderTermsSet(order_terms_set(it)),
        EventBody::OrderTriggered(it) => Wire::OrderTriggered(order_triggered(it)),
        EventBody::OrderDisplayed(it) => Wire::OrderDisplayed(order_displayed(it)),
        EventBody::CancelAllSet(it) => {
            let cancel_all_at = it.at.map_or(0, |at| at.0);
            Wire::CancelAllSet(pb::CancelAllSet { account_id: it.account.0, cancel_all_at })
        }
        EventBody::MassCancelled(it) => Wire::MassCancelled(mass_cancelled(it)),
        EventBody::PlantDefined(it) => Wire::PlantDefined(production::define_plant(it)),
        EventBody::CalendarSet(it) => Wire::CalendarSet(production::set_calendar(it)),
        EventBody::ItemDefined(it) => Wire::ItemDefined(production::define_item(it)),
        EventBody::BomDefined(it) => Wire::BomDefined(production::define_bom(it)),
        EventBody::StockMoved(it) => Wire::StockMoved(production::stock_moved(it)),
        EventBody::LotsMoved(it) => Wire::LotsMoved(production::lots_moved(it)),
        EventBody::LotSet(it) => Wire::LotSet(lots::set(it)),
        EventBody::LotExpired(it) => Wire::LotExpired(pb::LotExpired { terms: Some(lots::terms(&it.terms)) }),
        EventBody::WorkOrderCreated(it) => Wire::WorkOrderCreated(production::created(it)),
        EventBody::WorkOrderReleased(it) => Wire::WorkOrderReleased(production::released(it)),
        EventBody::WorkOrderChanged(it) => Wire::WorkOrderChanged(production::changed(it)),
        EventBody::MaterialsIssued(it) => Wire::MaterialsIssued(production::issued(it)),
        EventBody::MaterialsReturned(it) => Wire::MaterialsReturned(production::returned(it)),
        EventBody::OperationReported(it) => Wire::OperationReported(production::reported(it)),
        EventBody::WorkOrderCompleted(it) => Wire::WorkOrderCompleted(production::completed(it)),
        EventBody::ReservationLost(it) => Wire::ReservationLost(production::reservation_lost(it)),
        EventBody::MaterialsMissing(it) => Wire::MaterialsMissing(production::missing(it)),
        EventBody::PlanCreated(it) => Wire::PlanCreated(planning::created(it)),
        EventBody::PlanLinesSet(it) => Wire::PlanLinesSet(planning::lines_set(it)),
        EventBody::PlanFirmed(it) => Wire::PlanFirmed(planning::firmed(it)),
        EventBody::PlanClosed(it) => Wire::PlanClosed(planning::closed(it)),
        EventBody::PurchasePlanned(it) => Wire::PurchasePlanned(planning::purchase_planned(it)),
        EventBody::PurchaseReceived(it) => Wire::PurchaseReceived(planning::purchase_received(it)),
        EventBody::PurchaseClosed(it) => Wire::PurchaseClosed(planning::purchase_closed(it)),
        EventBody::PurchaseLinked(it) => Wire::PurchaseLinked(planning::purchase_linked(it)),
        EventBody::WorkOrderReplanned(it) => Wire::WorkOrderReplanned(supply::replanned(it)),
        EventBody::MaterialsChanged(it) => Wire::MaterialsChanged(supply::materials_changed(it)),
        EventBody::ItemDescribed(it) => Wire::ItemDescribed(master_data::described(it)),
        EventBody::StockPolicySet(it) => Wire::StockPolicySet(master_data::stock_policy_set(it)),
        EventBody::WorkCentreSet(it) => Wire::WorkCentreSet(master_data::work_centre_set(it)),
        EventBody::CompletionUndone(it) => Wire::CompletionUndone(supply::undone(it)),
        EventBody::CustomerOrderPlaced(it) => Wire::CustomerOrderPlaced(planning::customer_order_placed(it)),
        EventBody::PurchaseOrdered(it) => {
            Wire::PurchaseOrdered(pb::PurchaseOrdered { purchase: Some(planning::ordered(&it.purchase, &it.terms)) })
        }
        EventBody::PurchaseConfirmed(it) => Wire::PurchaseConfirmed(pb::PurchaseConfirmed {
            purchase: Some(planning::ordered(&it.purchase, &it.terms)),
        }),
        EventBody::PurchaseReturned(it) => {
            let purchase = Some(planning::ordered(&it.purchase, &it.terms));
            Wire::PurchaseReturned(pb::PurchaseReturned { purchase, quantity: it.quantity.0, replace: it.replace })
        }
        EventBody::ItemUpdated(it) => Wire::ItemUpdated(Box::new(inventory::to_update_item(it))),
        EventBody::IssuedLotReleased(it) => Wire::IssuedLotReleased(inventory::to_release(it)),
        EventBody::PartsReleased(reason) => Wire::PartsReleased(reason.to_string()),
        EventBody::BlockedStock(it) => Wire::BlockedStock(inventory::blocked_stock(it)),
        EventBody::ReceiptTermsSet(it) => Wire::ReceiptTermsSet(inventory::to_receipt_terms(it)),
        EventBody::PurchasePriced(it) => Wire::PurchasePriced(pb::PurchasePriced {
            purchase_id: it.purchase.0,
            price: Some(inventory::to_exact_price(it.price)),
        }),
        EventBody::StockValued(it) => Wire::StockValued(inventory::stock_valued(it)),
        EventBody::StockRevalued(it) => Wire::StockRevalued(inventory::to_revalue_stock(it)),
        EventBody::ValueCarriedOver(it) => Wire::ValueCarriedOver(inventory::to_carry_over(it)),
        EventBody::DemandDelivered(it) => Wire::DemandDelivered(planning::delivered(it)),
        EventBody::AccountDescribed(it) => Wire::AccountDescribed(accounting::described(it)),
        EventBody::LegChanged(it) => Wire::LegChanged(accounting::leg_changed(it)),
        EventBody::LegReversed(it) => Wire::LegReversed(accounting::leg_reversed(it)),
        EventBody::LegRejected(leg) => Wire::LegRejected((*leg).into()),
        EventBody::PeriodClosed(it) => Wire::PeriodClosed(pb::PeriodClosed {
            through_date: it.through.map(accounting::date_text).unwrap_or_default(),
        }),
        EventBody::Annotated(it) => Wire::Annotated(accounting::annotations(it)),
        EventBody::RoleSet(it) => Wire::RoleSet(access::role_set(it)),
        EventBody::PrincipalSuspended(it) => Wire::PrincipalSuspended(access::suspended(it)),
        EventBody::TokenAdded(it) => Wire::TokenAdded(access::token_added(it)),
        EventBody::TokenRemoved(it) => Wire::TokenRemoved(access::token_removed(it)),
        EventBody::KeyWindowSet(it) => Wire::KeyWindowSet(pb::SetKeyWindow { seconds: it.seconds.unwrap_or(0) }),
        EventBody::AccessSet(it) => Wire::AccessSet(pb::SetAccess { enabled: it.enabled }),
        EventBody::RightMissing(it) => Wire::RightMissing(access::to_right(*it)),
        EventBody::CommandDenied(it) => Wire::CommandDenied(wire_command::denied(it)),
        EventBody::AuditEntryAdded(it) => Wire::AuditEntryAdded(access::to_audit_entry(it)),
    };
    pb::Event { sequence: sequence.0, body: Some(body), postings: postings.iter().map(posting).collect() }
}

/// Converts a posting.
#[must_use]
pub fn posting(posting: &Posting) -> pb::Posting {
    pb::Posting {
        account_id: posting.account.0,
        asset_id: posting.asset.0,
        amount: posting.amount.0,
        hold: posting.hold.0,
        posted: posting.posted.0,
        reserved: posting.reserved.0,
        number: posting.number,
    }
}

/// Converts a trade. Its id is the sequence of its event.
#[must_use]
pub fn trade(sequence: Sequence, time: Timestamp, trade: &Trade) -> pb::Trade {
    pb::Trade {
        trade_id: sequence.0,
        market_id: trade.market.0,
        price: trade.price.0,
        quantity: trade.quantity.0,
        notional: unsigned(trade.notional),
        taker_side: wire_number!(trade.taker_side),
        maker_order_id: trade.maker.0,
        maker_account_id: trade.maker_account.0,
        taker_order_id: trade.taker.0,
        taker_account_id: trade.taker_account.0,
        maker_fee: trade.maker_fee.0,
        taker_fee: trade.taker_fee.0,
        maker_open: trade.maker_open.0,
        taker_open: trade.taker_open.0,
        time: time.0,
        maker_hidden: false,
        taker_hidden: false,
        cancelled: false,
        corrects_trade_id: 0,
    }
}

/// Converts a transfer.
#[must_use]
pub fn transfer(transfer: &Transfer) -> pb::Transfer {
    let (pending, expires_at) = match transfer.mode {
        TransferMode::Immediate => (false, None),
        TransferMode::Pending { expires_at } => (true, expires_at),
    };
    pb::Transfer {
        debit_account_id: transfer.debit.0,
        credit_account_id: transfer.credit.0,
        asset_id: transfer.asset.0,
        amount: unsigned(transfer.amount),
        pending,
        expires_at: expires_at.map_or(0, |time| time.0),
        user_data: user_data_bytes(transfer.user_data),
        code: transfer.code,
    }
}

pub(super) fn create_asset(it: &CreateAsset) -> pb::CreateAsset {
    pb::CreateAsset {
        asset_id: it.asset.0,
        code: it.code.as_str().to_owned(),
        scale: u32::from(it.scale),
        kind: wire_number!(it.kind),
    }
}

pub(super) fn create_account(it: &CreateAccount) -> pb::CreateAccount {
    pb::CreateAccount {
        account_id: it.account.0,
        issuer: it.issuer,
        restricted: it.restricted,
        user_data: user_data_bytes(it.user_data),
    }
}

pub(super) fn set_account_state(it: &SetAccountState) -> pb::SetAccountState {
    pb::SetAccountState { account_id: it.account.0, state: wire_number!(it.state) }
}

pub(super) fn set_account_asset(it: &SetAccountAsset) -> pb::SetAccountAsset {
    pb::SetAccountAsset {
        account_id: it.account.0,
        asset_id: it.asset.0,
        allowed: it.allowed,
        credit_limit: unsigned(it.credit_limit),
    }
}

pub(super) fn create_market(it: &CreateMarket) -> pb::CreateMarket {
    pb::CreateMarket {
        market_id: it.market.0,
        symbol: it.symbol.as_str().to_owned(),
        base_asset_id: it.base.0,
        quote_asset_id: it.quote.0,
        tick: it.tick.0,
        lot: it.lot.0,
        maker_fee: it.maker_fee.0,
        taker_fee: it.taker_fee.0,
        fee_account_id: it.fee_account.0,
        quantity_max: it.quantity_max.0,
        notional_max: unsigned(it.notional_max),
        phase: wire_number!(it.phase),
    }
}

pub(super) fn set_market_phase(it: &SetMarketPhase) -> pb::SetMarketPhase {
    pb::SetMarketPhase { market_id: it.market.0, phase: wire_number!(it.phase) }
}

fn pending_ended(it: &PendingEnded) -> pb::PendingEnded {
    pb::PendingEnded { transfer_id: id_bytes(it.transfer), amount: unsigned(it.amount) }
}

fn order_accepted(it: &OrderAccepted) -> pb::OrderAccepted {
    pb::OrderAccepted { client_order_id: id_bytes(it.id), order: Some(new_order(&it.order)) }
}

pub(super) fn new_order(it: &NewOrder) -> pb::NewOrder {
    use pb::new_order::Pricing as Wire;
    pb::NewOrder {
        account_id: it.account.0,
        market_id: it.market.0,
        side: wire_number!(it.side),
        quantity: it.quantity.0,
        pricing: Some(match it.pricing {
            Pricing::Limit(price) => Wire::LimitPrice(price.0),
            Pricing::MarketToPrice(price) => Wire::WorstPrice(price.0),
            Pricing::MarketForBudget(budget) => Wire::QuoteBudget(unsigned(budget)),
        }),
        time_in_force: wire_number!(it.time_in_force),
        expires_at: it.expires_at.map_or(0, |time| time.0),
        post_only: it.post_only,
        self_trade_prevention: wire_number!(it.self_trade_prevention),
        // The stop and iceberg fields stay unset. A separate `OrderTermsSet` event reports them.
        ..Default::default()
    }
}

fn order_terms_set(it: &OrderTermsSet) -> pb::OrderTermsSet {
    let terms = order_terms(&OrderTerms::of(&it.terms));
    pb::OrderTermsSet { order_id: it.order.0, account_id: it.account.0, market_id: it.market.0, ..terms }
}

pub(super) fn order_terms(terms: &OrderTerms) -> pb::OrderTermsSet {
    let (stop_limit_price, stop_worst_price) = match terms.stop_leg {
        Some(Pricing::Limit(price)) => (price.0, 0),
        Some(Pricing::MarketToPrice(price)) => (0, price.0),
        Some(Pricing::MarketForBudget(_)) | None => (0, 0),
    };
    pb::OrderTermsSet {
        stop_price: terms.stop.unwrap_or_default().0,
        display_quantity: terms.display.unwrap_or_default().0,
        trail: terms.trail.unwrap_or_default().0,
        stop_limit_price,
        stop_worst_price,
        trail_rate: terms.trail_rate.unwrap_or_default(),
        activation_price: terms.activation.unwrap_or_default().0,
        session_id: terms.session.unwrap_or_default().0,
        ..Default::default()
    }
}

fn order_displayed(it: &OrderDisplayed) -> pb::OrderDisplayed {
    pb::OrderDisplayed {
        order_id: it.order.0,
        account_id: it.account.0,
        market_id: it.market.0,
        shown: it.shown.0,
        open: it.open.0,
        queued: it.queued,
    }
}

fn order_triggered(it: &OrderTriggered) -> pb::OrderTriggered {
    pb::OrderTriggered {
        order_id: it.order.0,
        account_id: it.account.0,
        market_id: it.market.0,
        side: wire_number!(it.side),
        price: it.price.0,
        open: it.open.0,
    }
}

fn order_replaced(it: &OrderReplaced) -> pb::OrderReplaced {
    pb::OrderReplaced {
        order_id: it.order.0,
        account_id: it.account.0,
        market_id: it.market.0,
        side: wire_number!(it.side),
        quantity: it.quantity.0,
        limit_price: it.price.0,
        open: it.open.0,
        priority_kept: it.priority_kept,
    }
}

fn order_reduced(it: &OrderReduced) -> pb::OrderReduced {
    pb::OrderReduced {
        order_id: it.order.0,
        account_id: it.account.0,
        market_id: it.market.0,
        reduced: it.reduced.0,
        open: it.open.0,
    }
}

fn order_cancelled(it: &OrderCancelled) -> pb::OrderCancelled {
    pb::OrderCancelled {
        order_id: it.order.0,
        account_id: it.account.0,
        market_id: it.market.0,
        open: it.open.0,
        reason: wire_number!(it.reason),
    }
}

fn stop_amended(it: &StopAmended) -> pb::StopAmended {
    pb::StopAmended { order_id: it.order.0, account_id: it.account.0, market_id: it.market.0, stop_price: it.price.0 }
}

fn session_timer_set(it: &SessionTimerSet) -> pb::SessionTimerSet {
    pb::SessionTimerSet { account_id: it.account.0, session_id: it.session.0, cancel_at: it.at.map_or(0, |at| at.0) }
}

fn auction_extended(it: &AuctionExtended) -> pb::AuctionExtended {
    pb::AuctionExtended {
        market_id: it.market.0,
        until_time: it.until.0,
        price: it.price.unwrap_or_default().0,
        next_phase: wire_number!(it.next_phase),
    }
}

fn trade_cancelled(it: &TradeCancelled) -> pb::TradeCancelled {
    pb::TradeCancelled { trade: Some(venue::settled_trade(&it.trade)), last_price: it.last_price.unwrap_or_default().0 }
}

fn mass_cancelled(it: &MassCancelled) -> pb::MassCancelled {
    pb::MassCancelled {
        account_id: it.account.0,
        market_id: it.market.map_or(0, |market| market.0),
        side: it.side.map_or(0, |side| wire_number!(side)),
        count: it.count,
    }
}
