//! Reconstructs commands that administer a market, set quotes, amend a stop, or report, cancel or correct a trade.

use api::command::Body;
use api::event::Body as Event;
use counterfoil_core::Ledger;
use counterfoil_core::command::{SetTradingHours, TradingCalendar};
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, Amount, MarketId, Over, PrincipalId, Quantity, Role, Timestamp};
use counterfoil_proto::convert::{FromWire, ToWire};
use counterfoil_proto::v1 as api;

use super::{NANOSECONDS, by_order_id};

/// A placeholder for the seed that determines random auction end times, which no record reveals. The replay therefore
/// diverges from the journal when an auction ends at a random time.
const UNKNOWN_SEED: u64 = 1;

/// Reconstructs the record's command if it is a kind that this module handles. `ledger` is the state before the
/// record's log entry.
pub(super) fn command_of(record: &api::Record, ledger: &Ledger) -> Option<Body> {
    let mut events = record.events.iter().filter_map(|event| event.body.as_ref());
    if let Some(Event::QuotesSet(set)) = events.clone().find(|event| matches!(event, Event::QuotesSet(_))) {
        return set.request.clone().map(Body::MassQuote);
    }
    Some(match (events.next()?.clone(), events.next()) {
        (Event::MarketAmended(it), _) => Body::AmendMarket(it),
        (Event::MarketDelisted(it), _) => Body::DelistMarket(it),
        (Event::MassCancelled(api::MassCancelled { account_id: 0, market_id, .. }), _) => {
            Body::CancelMarketOrders(api::CancelMarketOrders { market_id })
        }
        (Event::FeeTierSet(it), _) => Body::SetFeeTier(it),
        (Event::FeeTierAssigned(it), _) => Body::AssignFeeTier(it),
        (Event::SelfTradeGroupAssigned(it), _) => Body::AssignSelfTradeGroup(it),
        (Event::QuoteProtectionSet(it), _) => Body::SetQuoteProtection(it),
        (Event::MarketSuspended(it), _) => Body::SuspendMarket(it),
        (Event::ReferencePriceSet(it), _) => Body::SetReferencePrice(it),
        (Event::AuctionRulesSet(it), _) => Body::SetAuctionRules(api::SetAuctionRules { seed: UNKNOWN_SEED, ..it }),
        (Event::TradingHoursSet(it), next) => {
            let changes_phase = matches!(next, Some(Event::MarketPhaseSet(_) | Event::AuctionExtended(_)));
            calendar_command(&it, changes_phase, Timestamp(record.time), ledger)
                .unwrap_or_else(|| Body::SetTradingHours(Box::new(it)))
        }
        // The auction was extended, so the phase that the command requested appears only as `next_phase`. If the market
        // was halted, an event that returns it to the auction comes first.
        (Event::AuctionExtended(it), _) | (Event::MarketPhaseSet(_), Some(&Event::AuctionExtended(it))) => {
            Body::SetMarketPhase(api::SetMarketPhase { market_id: it.market_id, phase: it.next_phase })
        }
        (Event::StopAmended(stop), Some(Event::OrderReplaced(it))) => Body::AmendOrder(api::AmendOrder {
            account_id: it.account_id,
            order: by_order_id(it.order_id),
            quantity: it.quantity,
            limit_price: it.limit_price,
            stop_price: stop.stop_price,
        }),
        (Event::SessionTimerSet(it), _) => Body::CancelSessionAfter(api::CancelSessionAfter {
            account_id: it.account_id,
            session_id: it.session_id,
            seconds: u32::try_from(it.cancel_at.saturating_sub(record.time) / NANOSECONDS).ok()?,
            while_connected: false,
            lease_id: it.lease_id,
            renew_only: false,
        }),
        (Event::TradeReported(report), _) => return report_command(&report, record, ledger),
        (Event::TradeCancelled(it), _) => cancellation(&it.trade?, record)?,
        _ => return None,
    })
}

/// Reconstructs a command that made the ledger follow a calendar. Returns `None` for a fixed schedule.
fn calendar_command(
    event: &api::SetTradingHours,
    changes_phase: bool,
    now: Timestamp,
    ledger: &Ledger,
) -> Option<Body> {
    let set = api::SetTradingHours { changes: Vec::new(), ..event.clone() };
    let calendar = <SetTradingHours as FromWire<api::SetTradingHours>>::from_wire(&set, "").ok()?.calendar?;
    let session = calendar.next_session(now);
    let is_computed = session.iter().map(|change| change.at.0).eq(event.changes.iter().map(|change| change.time));
    if !is_computed {
        return None;
    }
    // Only an edit can keep an operator's phase, or leave no session.
    let stored = ledger.calendar_of(MarketId(set.market_id)).filter(|_| !changes_phase || session.is_empty());
    let old = stored.map(<TradingCalendar as ToWire<api::TradingCalendar>>::to_wire);
    let edit = old.zip(set.calendar.clone()).and_then(|(old, new)| calendar_edit(event, &old, new));
    Some(edit.unwrap_or_else(|| Body::SetTradingHours(Box::new(set))))
}

/// Returns the edit between two calendars, if they differ only in their dates.
fn calendar_edit(event: &api::SetTradingHours, old: &api::TradingCalendar, new: api::TradingCalendar) -> Option<Body> {
    let hours = |it: &api::TradingCalendar| api::TradingCalendar {
        holidays: Vec::new(),
        early_closes: Vec::new(),
        last_date: String::new(),
        one_off_sessions: Vec::new(),
        ..it.clone()
    };
    if hours(old) != hours(&new) {
        return None;
    }
    let removed = old.early_closes.iter().filter(|early| new.early_closes.iter().all(|it| it.date != early.date));
    let usual = old.one_off_sessions.iter().filter(|old| new.one_off_sessions.iter().all(|it| it.date != old.date));
    Some(Body::EditTradingCalendar(Box::new(api::EditTradingCalendar {
        market_id: event.market_id,
        remove_holidays: old.holidays.iter().filter(|date| !new.holidays.contains(date)).cloned().collect(),
        remove_early_closes: removed.map(|early| early.date.clone()).collect(),
        early_closes: new.early_closes.iter().filter(|early| !old.early_closes.contains(early)).cloned().collect(),
        add_holidays: new.holidays,
        remove_one_off_sessions: usual.map(|session| session.date.clone()).collect(),
        one_off_sessions: new.one_off_sessions,
        remove_last_date: new.last_date.is_empty(),
        // An edit that leaves no session has kept the last date.
        last_date: if event.changes.is_empty() { String::new() } else { new.last_date },
        zone: new.zone,
    })))
}

fn report_command(report: &api::TradeReport, record: &api::Record, ledger: &Ledger) -> Option<Body> {
    let (terms, report_id) = (report.terms?, report.report_id);
    let sides = [terms.buyer_account_id, terms.seller_account_id];
    match report.state() {
        _ if report_id == record.events.first()?.sequence => Some(Body::ReportTrade(api::ReportTrade {
            market_id: terms.market_id,
            buyer_account_id: terms.buyer_account_id,
            seller_account_id: terms.seller_account_id,
            price: terms.price,
            quantity: terms.quantity,
            reporter: report.reporter,
            settles_at: report.settles_at,
            // Only an operator may specify fees, so omit those that the ledger would have computed.
            fees: terms.fees.filter(|fees| Some(*fees) != default_fees(&terms, ledger)),
        })),
        api::ReportState::Confirmed => {
            let account_id = sides[usize::from(report.reporter() == api::Side::Buy)];
            Some(Body::ConfirmTrade(api::ConfirmTrade { account_id, report_id }))
        }
        api::ReportState::Withdrawn => {
            // The record does not show which account withdrew the report. Withdraw it as an operator (account 0) if the
            // caller is one, and otherwise for a side that the caller may trade for.
            let caller = ledger.access().principal(PrincipalId(record.principal_id));
            let may = |role, over| caller.is_some_and(|caller| caller.may(Right { role, over }, ledger));
            let is_operator =
                !ledger.access_control_enabled() || may(Role::Operator, Over::Market(MarketId(terms.market_id)));
            let side =
                sides.into_iter().find(|side| !is_operator && may(Role::Trader, Over::Account(AccountId(*side))));
            Some(Body::WithdrawTrade(api::WithdrawTrade { account_id: side.unwrap_or_default(), report_id }))
        }
        // A failed trade report is a side effect of another command, such as a write-off, whose record can start with
        // it.
        _ => None,
    }
}

fn default_fees(terms: &api::TradeTerms, ledger: &Ledger) -> Option<api::TradeFees> {
    let sides = [terms.buyer_account_id, terms.seller_account_id].map(AccountId);
    let notional = Amount(terms.notional.try_into().ok()?);
    let fees = ledger.default_report_fees(MarketId(terms.market_id), sides, Quantity(terms.quantity), notional)?;
    Some(api::TradeFees { buyer_fee: fees.buyer.0, seller_fee: fees.seller.0 })
}

fn cancellation(trade: &api::SettledTrade, record: &api::Record) -> Option<Body> {
    let (trade_id, allow_overdraft) = (trade.trade_id, true);
    let corrected = record.events.iter().find_map(|event| match event.body.as_ref()? {
        Event::TradeSettled(it) => it.terms,
        _ => None,
    });
    let Some(api::TradeTerms { price, quantity, .. }) = corrected else {
        return Some(Body::CancelTrade(api::CancelTrade { trade_id, allow_overdraft }));
    };
    // Send 0, which keeps the price, if the price is unchanged. The old price may not be a multiple of the market's
    // current tick size.
    let price = if price == trade.terms?.price { 0 } else { price };
    Some(Body::CorrectTrade(api::CorrectTrade { trade_id, price, quantity, allow_overdraft }))
}
