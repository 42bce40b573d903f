//! Trade reports, fee tiers, cancel timers and quotes.

use super::Queries;
use super::reference::no_account;
use super::trades::check_exists;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::Ledger;
use counterfoil_core::command::UnitFees;
use counterfoil_core::event::{EventBody, TradeReport};
use counterfoil_core::types::{AccountId, LeaseId, Sequence};
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Queries {
    pub(super) async fn get_trade_report(
        &self,
        req: pb::GetTradeReportRequest,
    ) -> Result<pb::GetTradeReportResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::report_id(req.report_id)?;
        let find = move |ledger: &Ledger| ledger.open_report(id).map(|it| it.to_wire());
        let state_read = self.reads.inspect(consistency, find).await?;
        let last = state_read.sequence;
        let report = match state_read.value {
            None if id <= last => self.history.read(move |reading| ended_report(reading, id, last)).await?,
            open => open,
        };
        let report = report.ok_or_else(|| ApiError::NotFound { what: "trade report", key: id.0.to_string() })?;
        Ok(pb::GetTradeReportResponse { report: Some(report), position: Some(state_read.position) })
    }

    pub(super) async fn list_trade_reports(
        &self,
        req: pb::ListTradeReportsRequest,
    ) -> Result<pb::ListTradeReportsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id_or_all(req.account_id);
        let page = PageQuery::of(req.page.as_ref(), "trade reports", &[req.account_id])?;
        let list = move |ledger: &Ledger| {
            check_exists(ledger, account, None)?;
            // Include the cursor in the range and filter it out below. Excluding it could put the range's start after
            // its end.
            let after = page.after_within(ledger.sequence())?.map(|after| Sequence(after.key));
            let ids = match after {
                Some(after) if page.descending => Sequence(0)..=after,
                after => after.unwrap_or_default()..=Sequence(u64::MAX),
            };
            let reports = ledger.open_reports(account, ids).filter(|report| Some(report.id) != after);
            let item = |report: &TradeReport| (Cursor::at(report.id.0), report.to_wire());
            let items = reports.map(item);
            Ok::<_, ApiError>(if page.descending { page.fill(items.rev(), None) } else { page.fill(items, None) })
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (reports, next_page_token) = state_read.value?;
        Ok(pb::ListTradeReportsResponse { reports, next_page_token, position: Some(state_read.position) })
    }

    pub(super) async fn list_fee_tiers(
        &self,
        req: pb::ListFeeTiersRequest,
    ) -> Result<pb::ListFeeTiersResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let list = |ledger: &Ledger| ledger.fee_tiers().map(|tier| tier.to_wire()).collect();
        let state_read = self.reads.inspect(consistency, list).await?;
        Ok(pb::ListFeeTiersResponse { tiers: state_read.value, position: Some(state_read.position) })
    }

    pub(super) async fn get_fee_rates(&self, req: pb::GetFeeRatesRequest) -> Result<pb::GetFeeRatesResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let market = request::market_id(req.market_id, "market_id")?;
        let find = move |ledger: &Ledger| {
            check_exists(ledger, Some(account), Some(market))
                .map(|()| (ledger.fee_schedule(account, market).unwrap_or_default(), ledger.fee_tier(account)))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (schedule, tier) = state_read.value?;
        Ok(pb::GetFeeRatesResponse {
            rates: schedule.rates.to_wire(),
            unit_fees: Some(schedule.unit_fees).filter(|fees| *fees != UnitFees::default()).to_wire(),
            tier: tier.map(|tier| tier.to_string()).unwrap_or_default(),
            position: Some(state_read.position),
        })
    }

    pub(super) async fn get_cancel_timers(
        &self,
        req: pb::GetCancelTimersRequest,
    ) -> Result<pb::GetCancelTimersResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::account_id(req.account_id, "account_id")?;
        let find = move |ledger: &Ledger| {
            let cancel_all_at = ledger.account(id)?.cancel_all_at.map_or(0, |at| at.0);
            let timers = ledger.session_timers(id).map(|(session, at)| (LeaseId(0), session, at));
            let sessions = timers.chain(ledger.leases(id)).map(|(lease, session, at)| {
                let held_end = ledger.held_lease_end(id, lease);
                let cancel_at = held_end.unwrap_or(at).0;
                pb::SessionTimer { session_id: session.0, cancel_at, lease_id: lease.0, held: held_end.is_some() }
            });
            Some((cancel_all_at, sessions.collect()))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (cancel_all_at, sessions) = state_read.value.ok_or_else(|| no_account(id))?;
        Ok(pb::GetCancelTimersResponse { cancel_all_at, sessions, position: Some(state_read.position) })
    }

    pub(super) async fn get_quotes(&self, req: pb::GetQuotesRequest) -> Result<pb::GetQuotesResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::account_id(req.account_id, "account_id")?;
        let find = move |ledger: &Ledger| ledger.account(id).map(|_| quotes_of(ledger, id));
        let state_read = self.reads.inspect(consistency, find).await?;
        let response = state_read.value.ok_or_else(|| no_account(id))?;
        Ok(pb::GetQuotesResponse { position: Some(state_read.position), ..response })
    }
}

fn quotes_of(ledger: &Ledger, account: AccountId) -> pb::GetQuotesResponse {
    let quotes = ledger.quotes(account).map(|order| pb::OpenQuote {
        market_id: order.market.0,
        side: order.side.to_wire(),
        price: order.limit().to_wire(),
        open: order.open.0,
        order_id: order.id.0,
    });
    let protections = ledger.quote_protections(account).map(|it| pb::QuoteProtection {
        limits: it.limits.to_wire(),
        traded: it.traded.to_wire(),
        net: it.net.0,
    });
    let block = ledger.quote_block(account);
    pb::GetQuotesResponse {
        quotes: quotes.collect(),
        protections: protections.collect(),
        blocked: block.is_some(),
        blocked_until: block.and_then(|block| block.until).to_wire(),
        position: None,
    }
}

/// Returns a report that had ended by event `last`, from the record of its last change.
fn ended_report(reading: &HistoryReader, id: Sequence, last: Sequence) -> Result<Option<pb::TradeReport>, ReadFault> {
    let changed = reading.last_in(HistoryKey::ChangesOfReport(id), id..=last)?;
    let mut events = EventReader::new(reading);
    let (record, body, _) = events.event(changed.unwrap_or(id))?;
    let report = match body {
        EventBody::TradeReported(report) if report.id == id => report.to_wire(),
        _ => return Ok(None),
    };
    let trade_id = record.view().events().find_map(|(_, body, _)| match body {
        EventBody::TradeSettled(trade) if trade.report == id => Some(trade.id.0),
        _ => None,
    });
    Ok(Some(pb::TradeReport { trade_id: trade_id.unwrap_or_default(), ..report }))
}
