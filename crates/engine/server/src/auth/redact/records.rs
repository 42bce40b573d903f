//! Redaction of journal records for `Watch`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::hide_others;
use super::owners::{book_trade_market, owners};
use super::trades::{redact_report, redact_settled};
use super::viewer::{Owner, Viewer};
use crate::errors::ApiError;
use crate::filter::Filter;
use crate::history::{EventReader, History, HistoryReader};
use crate::reads::Reads;
use counterfoil_core::event::{EventBody, Posting};
use counterfoil_core::types::{AccountId, Day, PlanId, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::accounting::date_text;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::{ToWire, event};
use counterfoil_proto::v1 as pb;

impl Viewer {
    /// Looks up the owners that these records do not name: the plants of locations and plans, and the credit accounts
    /// of pending transfers that ended.
    ///
    /// # Errors
    /// Returns an error if the state or the history cannot be read.
    pub async fn prepared_for(
        mut self,
        records: &[Arc<Record>],
        reads: &Reads,
        history: &History,
    ) -> Result<Self, ApiError> {
        if self.reads_everything() {
            return Ok(self);
        }
        let (mut has_locations, mut plans, mut transfers) = (false, BTreeSet::<PlanId>::new(), BTreeSet::new());
        let reads_any_plant = self.reads(Owner::AnyPlant);
        for record in records {
            for (_, body, postings) in record.view().events() {
                for owner in owners(record, body, postings) {
                    match owner {
                        Owner::Location(_) if reads_any_plant => has_locations = true,
                        Owner::Plan(id) if reads_any_plant => plans.extend([id]),
                        // Looking up the transfer may read the archive, so skip the lookup if the caller may already
                        // read the event through another owner.
                        Owner::Payee(id, at) if !self.reads_event(record, body, postings) => {
                            transfers.extend([(id, at)])
                        }
                        _ => {}
                    }
                }
            }
        }
        if has_locations || !plans.is_empty() {
            let find = move |ledger: &Ledger| {
                self.find_locations(ledger);
                // Take an open plan's plant from the state, because the event that created the plan may be archived.
                self.plans = plans.iter().filter_map(|id| Some((*id, ledger.plan(*id)?.plant))).collect();
                plans.retain(|id| !self.plans.contains_key(id));
                (self, plans)
            };
            (self, plans) = reads.inspect(Consistency::Stale, find).await?.value;
        }
        if !plans.is_empty() || !transfers.is_empty() {
            let mut plants = std::mem::take(&mut self.plans);
            let find = move |reading: &HistoryReader| {
                let (mut events, mut payees) = (EventReader::new(reading), BTreeMap::new());
                // A plan's id is the sequence of the event that created it.
                for id in plans {
                    plants.extend(match events.event(Sequence(id.0))?.1 {
                        EventBody::PlanCreated(it) => Some((id, it.plan.plant)),
                        EventBody::CustomerOrderPlaced(it) => Some((id, it.plan.plant)),
                        _ => None,
                    });
                }
                for (id, at) in transfers {
                    if let Some(entered) = reading.transfer_as_of(id, at)?
                        && let EventBody::Transferred(it) = events.event(entered)?.1
                    {
                        payees.insert((id, at), it.transfer.credit);
                    }
                }
                Ok((plants, payees))
            };
            (self.plans, self.payees) = history.read(find).await?;
        }
        Ok(self)
    }
}

/// The part of a record that a caller may read.
pub struct RedactedRecord<'a> {
    viewer: &'a Viewer,
    record: &'a Record,
    events: Vec<RedactedEvent<'a>>,
}

struct RedactedEvent<'a> {
    sequence: Sequence,
    /// `None` if the caller may read only the postings.
    body: Option<&'a EventBody>,
    postings: Vec<Posting>,
    /// Whether the caller may know both accounts of each lot that the event lists.
    knows_counterparties: bool,
    /// The effective date, if the caller may read nothing else of the record's annotations.
    date: Option<Day>,
}

impl<'a> RedactedRecord<'a> {
    /// Selects the events and postings that the caller may read. The viewer must be [prepared](Viewer::prepared_for).
    pub fn new(viewer: &'a Viewer, record: &'a Record) -> Self {
        let (mut events, mut knows_counterparties) = (Vec::new(), false);
        for (sequence, body, all) in record.view().events() {
            // `LotsMoved` describes the postings of the event before it.
            if !matches!(body, EventBody::LotsMoved(_)) {
                knows_counterparties = viewer.knows_counterparties(record, body, all);
            }
            let postings: Vec<Posting> = all.iter().filter(|it| viewer.reads_account(it.account.0)).copied().collect();
            let is_visible = viewer.reads_event(record, body, all);
            if is_visible || !postings.is_empty() {
                // A reader of the market already sees this trade in the market data, so the body may be shown. But this
                // stream includes the trade only if the reader may also see one of its postings, such as a fee.
                let is_market_data = book_trade_market(body).is_some_and(|market| viewer.reads(Owner::Market(market)));
                let body = (is_visible || is_market_data).then_some(body);
                events.push(RedactedEvent { sequence, body, postings, knows_counterparties, date: None });
            } else if let EventBody::Annotated(annotations) = body
                && let Some(date) = annotations.effective_date
                && events.iter().any(|event| !event.postings.is_empty())
            {
                // The account's statement shows this date too.
                events.push(RedactedEvent { sequence, body: None, postings, knows_counterparties, date: Some(date) });
            }
        }
        Self { viewer, record, events }
    }

    /// Returns whether the visible part of the record matches the filter. Hidden parts never match, because the match
    /// would reveal them. The caller must be allowed to read the filter's accounts.
    pub fn passes(&self, filter: &Filter) -> bool {
        let postings = self.events.iter().flat_map(|event| &event.postings);
        let bodies = self.events.iter().filter_map(|event| event.body);
        !self.events.is_empty() && filter.matches(self.record.origin, postings, bodies)
    }

    /// Converts the record without its events.
    pub fn head(&self) -> pb::Record {
        let (mut head, hidden) = (event::record_head(self.record.view()), self.viewer.hidden_origin(self.record));
        if hidden.command_id {
            head.command_id.clear();
        }
        if hidden.principal {
            head.principal_id = 0;
        }
        pb::Record { command_id_hidden: hidden.command_id, principal_hidden: hidden.principal, ..head }
    }

    /// Converts the visible events from the sequence `from` onward.
    pub fn events(&self, from: Sequence) -> impl Iterator<Item = pb::Event> {
        self.events.iter().filter(move |event| event.sequence >= from).map(|event| self.convert(event))
    }

    fn convert(&self, visible: &RedactedEvent<'_>) -> pb::Event {
        use pb::event::Body;
        if let Some(date) = visible.date {
            let annotations = pb::Annotations { effective_date: date_text(date), ..Default::default() };
            return pb::Event {
                sequence: visible.sequence.0,
                body: Some(Body::Annotated(annotations)),
                postings: Vec::new(),
            };
        }
        let Some(body) = visible.body else {
            let postings = visible.postings.iter().map(|it| it.to_wire()).collect();
            return pb::Event { sequence: visible.sequence.0, body: Some(Body::Hidden(pb::HiddenEvent {})), postings };
        };
        let viewer = self.viewer;
        let mut event = event::event_of(self.record.view(), visible.sequence, body, &visible.postings);
        let reads = |account| viewer.reads_account(account);
        match &mut event.body {
            Some(Body::TradeReported(report)) => _ = redact_report(report, reads),
            Some(Body::TradeSettled(trade) | Body::TradeCancelled(pb::TradeCancelled { trade: Some(trade), .. })) => {
                redact_settled(trade, reads);
            }
            Some(Body::Trade(trade)) => hide_others(trade, viewer),
            Some(Body::DemandDelivered(it) | Body::DemandRestored(it)) => {
                it.lines.retain(|line| viewer.reads(Owner::Plan(PlanId(line.plan_id))))
            }
            Some(Body::LotsResolved(it)) if !viewer.reads_everything() => hide_provenance(it),
            Some(Body::LotsMoved(it)) => {
                it.moves.retain_mut(|moved| redact_lot_move(moved, visible.knows_counterparties, viewer));
            }
            _ => {}
        }
        event
    }
}

/// Hides what the caller may not read of a lot movement. Returns whether the caller may read either account.
fn redact_lot_move(moved: &mut pb::LotMove, knows_counterparties: bool, viewer: &Viewer) -> bool {
    let reads = |account| viewer.reads(Owner::Location(AccountId(account)));
    let (reads_from, reads_to) = (reads(moved.from_account_id), reads(moved.to_account_id));
    if !reads_to {
        // `counted_to` names a lot in the receiver's stock, which the caller may not read.
        moved.counted_to.clear();
    }
    if !reads_from && !knows_counterparties {
        (moved.from_account_id, moved.from_hidden) = (0, true);
    }
    if !reads_to && !knows_counterparties {
        (moved.to_account_id, moved.to_hidden) = (0, true);
    }
    reads_from || reads_to
}

/// Hides the work orders and source lots, which may be those of any plant. `TraceLot` requires the same permission.
fn hide_provenance(resolution: &mut pb::LotResolution) {
    resolution.draws.clear();
    for part in &mut resolution.parts {
        part.source_lots.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redacted_resolution_has_no_draws_or_source_lots() {
        let part = pb::RecoveredPart { expires_day: Some(1), ..Default::default() };
        let parts = vec![pb::RecoveredPart { source_lots: vec!["A".to_owned()], ..part.clone() }];
        let mut resolution = pb::LotResolution { parts, draws: vec![pb::BatchDraw::default()], ..Default::default() };
        hide_provenance(&mut resolution);
        assert_eq!(resolution, pb::LotResolution { parts: vec![part], ..Default::default() });
    }
}
