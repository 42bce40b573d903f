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
use super::plan::{Action, Planned, Step};
use super::stage::Stage;
use counterfoil_client::api;
use counterfoil_core::types::Side;

/// What was counted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Tally {
    /// Rows of the file that were played.
    pub events: u64,
    /// Commands that were answered.
    pub commands: u64,
    /// Of these, those that had been answered before this run.
    pub duplicates: u64,
    /// Of these, those that the ledger refused.
    pub rejected: u64,
    /// Orders that stand for what the file does not show.
    pub seeds: u64,
    /// Sides of the book that were compared: two an event.
    pub sides_total: u64,
    /// Of these, those with the recorded prices and sizes.
    pub sides_equal: u64,
    /// Executions of orders that the file showed entering.
    pub executions_known: u64,
    /// Executions of other orders.
    pub executions_unknown: u64,
    /// Known executions in which the cluster matched the order that Nasdaq executed, and no other.
    pub makers_equal: u64,
    /// The other known executions.
    pub makers_differ: u64,
    /// Records of the market that this replay did not cause.
    pub foreign_records: u64,
}

/// The comparison, event by event.
#[derive(Debug)]
pub struct Checker<'a> {
    day: &'a Day,
    /// The book that the cluster's records make.
    pub book: Book,
    orders: HashMap<Step, u64>,
    /// What was counted so far.
    pub tally: Tally,
    /// The invariants, of a day with random orders.
    pub audit: Option<Audit>,
}

impl<'a> Checker<'a> {
    /// Starts before the first event.
    #[must_use]
    pub fn new(day: &'a Day, stage: &Stage) -> Self {
        let audit = stage.seed.map(|_| Audit::new(stage));
        Self { day, book: Book::default(), orders: HashMap::new(), tally: Tally::default(), audit }
    }

    /// Counts an answer. A command that was added at random is not planned.
    pub fn answer(&mut self, planned: Option<&Planned>, result: &api::CommandResult) {
        self.tally.commands += 1;
        self.tally.duplicates += u64::from(result.duplicate);
        self.tally.rejected += u64::from(result.rejection != 0);
        self.tally.seeds +=
            u64::from(matches!(planned, Some(Planned { action: Action::Enter { seed: true, .. }, .. })));
    }

    /// Takes in the record of a command that was carried out.
    pub fn record(&mut self, planned: Option<&Planned>, record: &api::Record) {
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
            self.tally.executions_unknown += 1;
            return;
        };
        let expected = self.orders.get(&maker);
        let mut makers = record.events.iter().filter_map(|event| match &event.body {
            Some(api::event::Body::Trade(trade)) => Some(trade.maker_order_id),
            _ => None,
        });
        let first = makers.next();
        let equal = first.is_some() && first.as_ref() == expected && makers.all(|other| Some(&other) == expected);
        self.tally.executions_known += 1;
        self.tally.makers_equal += u64::from(equal);
        self.tally.makers_differ += u64::from(!equal);
    }

    /// Takes in a record that this replay did not cause.
    pub fn foreign(&mut self, record: &api::Record) {
        let refused = |event: &api::Event| matches!(event.body, Some(api::event::Body::Rejected(_)));
        // Time ends the auctions that the random price bands begin.
        let is_due = record.command_id.is_empty() && self.audit.is_some();
        if !is_due && !record.events.iter().all(refused) {
            self.tally.foreign_records += 1;
        }
        self.follow(record);
    }

    fn follow(&mut self, record: &api::Record) {
        self.book.follow(record);
        if let Some(audit) = &mut self.audit {
            audit.follow(record, &self.book);
        }
    }

    /// Compares the book after the commands of an event with the recorded one.
    pub fn end_of_event(&mut self, event: u32) {
        let row = &self.day.rows[event as usize];
        for side in [Side::Buy, Side::Sell] {
            self.tally.sides_total += 1;
            self.tally.sides_equal += u64::from(self.book.equals(side, row, self.day.depth));
        }
    }
}
