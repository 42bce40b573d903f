//! Compares the cluster's behavior with the recording.
//!
//! There are two independent checks. After each event, the top levels of the cluster's book, rebuilt from its records,
//! must equal the recorded row. For each execution of an order whose entry was recorded, the cluster must match the
//! same maker as Nasdaq did.

use std::collections::HashMap;

use serde::Serialize;

use super::audit::Audit;
use super::book::Book;
use super::lobster::Day;
use super::plan::{Action, PlannedCommand, Step};
use super::stage::Stage;
use counterfoil_client::api;
use counterfoil_core::types::Side;

/// The counts of a replay. The field names are keys of the JSON output.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Counts {
    /// The number of recorded events replayed.
    pub events: u64,
    /// The number of commands that returned a result.
    pub commands: u64,
    /// The number of commands that had already been applied before this run.
    pub duplicates: u64,
    /// The number of commands that the ledger rejected.
    pub rejected: u64,
    /// The number of seed orders, which substitute for orders whose entry was not recorded.
    pub seeds: u64,
    /// The number of book sides compared: two per event.
    pub sides_total: u64,
    /// The number of book sides that had the recorded prices and sizes.
    pub sides_equal: u64,
    /// The number of executions of orders whose entry was recorded.
    pub executions_known: u64,
    /// The number of executions of other orders.
    pub executions_unknown: u64,
    /// The number of executions of recorded orders in which the cluster matched exactly the order that Nasdaq executed.
    pub makers_equal: u64,
    /// The number of executions of recorded orders in which the cluster matched differently from Nasdaq.
    pub makers_differ: u64,
    /// The number of records in the market that this replay did not cause, excluding rejections.
    pub foreign_records: u64,
}

/// The state of the comparison.
#[derive(Debug)]
pub struct Checker<'a> {
    day: &'a Day,
    /// The book rebuilt from the cluster's records.
    pub book: Book,
    orders: HashMap<Step, u64>,
    /// The counts so far.
    pub counts: Counts,
    /// The invariant audit, if the replay has random orders.
    pub audit: Option<Audit>,
}

impl<'a> Checker<'a> {
    /// Creates a checker positioned before the first event.
    #[must_use]
    pub fn new(day: &'a Day, stage: &Stage) -> Self {
        let audit = stage.seed.map(|_| Audit::new(stage));
        Self { day, book: Book::default(), orders: HashMap::new(), counts: Counts::default(), audit }
    }

    /// Counts a command's result. `planned` is `None` for a random command.
    pub fn answer(&mut self, planned: Option<&PlannedCommand>, result: &api::CommandResult) {
        self.counts.commands += 1;
        self.counts.duplicates += u64::from(result.duplicate);
        self.counts.rejected += u64::from(result.rejection != 0);
        self.counts.seeds +=
            u64::from(matches!(planned, Some(PlannedCommand { action: Action::Enter { seed: true, .. }, .. })));
    }

    /// Processes the record of an accepted command.
    pub fn record(&mut self, planned: Option<&PlannedCommand>, record: &api::Record) {
        self.follow(record);
        let Some(planned) = planned else { return };
        match planned.action {
            Action::Enter { .. } => {
                let accepted =
                    record.events.iter().find(|event| matches!(event.body, Some(api::event::Body::OrderAccepted(_))));
                if let Some(accepted) = accepted {
                    self.orders.insert(planned.step, accepted.sequence);
                }
            }
            Action::Take { maker, .. } => self.execution(maker, record),
            Action::Reduce { .. } | Action::Cancel { .. } => {}
        }
    }

    fn execution(&mut self, maker: Option<Step>, record: &api::Record) {
        let Some(maker) = maker else {
            self.counts.executions_unknown += 1;
            return;
        };
        let expected = self.orders.get(&maker);
        let mut makers = record.events.iter().filter_map(|event| match &event.body {
            Some(api::event::Body::Trade(trade)) => Some(trade.maker_order_id),
            _ => None,
        });
        let first = makers.next();
        let equal = first.is_some() && first.as_ref() == expected && makers.all(|other| Some(&other) == expected);
        self.counts.executions_known += 1;
        self.counts.makers_equal += u64::from(equal);
        self.counts.makers_differ += u64::from(!equal);
    }

    /// Processes a record that this replay did not cause.
    pub fn foreign(&mut self, record: &api::Record) {
        let refused = |event: &api::Event| matches!(event.body, Some(api::event::Body::Rejected(_)));
        // A record without a command is expected if the replay has random orders: their price bands start auctions,
        // which end on a timer.
        let is_due = record.command_id.is_empty() && self.audit.is_some();
        if !is_due && !record.events.iter().all(refused) {
            self.counts.foreign_records += 1;
        }
        self.follow(record);
    }

    fn follow(&mut self, record: &api::Record) {
        self.book.follow(record);
        if let Some(audit) = &mut self.audit {
            audit.follow(record, &self.book);
        }
    }

    /// Compares the book after an event's commands with the recorded book.
    pub fn end_of_event(&mut self, event: u32) {
        let row = &self.day.rows[event as usize];
        for side in [Side::Buy, Side::Sell] {
            self.counts.sides_total += 1;
            self.counts.sides_equal += u64::from(self.book.equals(side, row, self.day.depth));
        }
    }
}
