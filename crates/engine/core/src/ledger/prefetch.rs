//! Prefetches the records that a proposal's commands will access.
//!
//! In a large state, nearly every record access is a cache miss, and most accesses are known long before the command
//! runs. Each command's data is therefore prefetched in three stages: the index buckets, then the records, then the
//! data that the records point to. Other commands run between two stages (except at the start of a proposal), so the
//! data has arrived by the next stage. This is software-pipelined prefetching (Chen, Ailamaki, Gibbons and Mowry,
//! "Improving hash join performance through prefetching", 2004).
//!
//! The slots that were found are cached until the command runs, so the command compares keys instead of repeating the
//! lookups. Nothing in this module affects an outcome.

use super::Ledger;
use crate::base::{Context, LEGS_MAX, RING_SIZE, STAGE_DISTANCE, STAGES};
use crate::command::{Body, Command};
use crate::prefetch::{prefetch, prefetch_at};

impl Ledger {
    /// Advances the pipeline before the command at index `current` runs. Later commands move on by one stage.
    pub(super) fn advance_prefetch(&mut self, commands: &[Command], current: usize, cx: &Context<'_>) {
        self.pipeline.current = current;
        // A linked chain runs as a unit, so `current` can jump past commands that never entered the pipeline. Skip
        // those commands.
        self.pipeline.next = if current == 0 { 0 } else { self.pipeline.next.max(current) };
        let is_large = self.books.is_large();
        while self.pipeline.next <= current + STAGES * STAGE_DISTANCE {
            let next = self.pipeline.next;
            self.pipeline.next += 1;
            prefetch_commands(commands, next);
            if let Some(command) = commands.get(next) {
                cx.history().prefetch(&command.key());
            }
            if !is_large {
                continue;
            }
            let at_stage = |steps: usize| {
                let index = next.checked_sub(steps * STAGE_DISTANCE)?;
                Some((index % RING_SIZE, commands.get(index)?))
            };
            if let Some((index, command)) = at_stage(0) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_indexes(index, &new.legs),
                    _ => self.pipeline.hashes[index] = self.prefetch_indexes(command),
                }
            }
            if let Some((index, command)) = at_stage(1) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_accounts(index, &new.legs),
                    _ => self.pipeline.hints[index] = self.prefetch_records(command, &self.pipeline.hashes[index]),
                }
            }
            if let Some((index, command)) = at_stage(2) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_profiles(index, &new.legs),
                    _ => {
                        self.pipeline.hints[index].balances = self.prefetch_lists(command, &self.pipeline.hints[index])
                    }
                }
            }
        }
    }
}

/// Prefetches the commands that will enter the pipeline after `next`, and then what they point to. Another thread may have
/// decoded them.
#[inline]
fn prefetch_commands(commands: &[Command], next: usize) {
    prefetch_at(commands, next + 2 * STAGE_DISTANCE);
    let Some(command) = commands.get(next + STAGE_DISTANCE) else { return };
    if let Body::Transaction(new) = &command.body {
        new.legs.iter().take(LEGS_MAX).for_each(prefetch);
    }
    if let Some(annotations) = &command.annotations {
        prefetch(&**annotations);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{CancelOrder, OrderRef, Proposal};
    use crate::digest::SECRETS;
    use crate::event::Outcome;
    use crate::fixture::{ANN, Exchange, limit};
    use crate::table::{HashSeed, Key as _};
    use crate::types::{CommandId, Side, Timestamp};

    #[test]
    fn an_order_is_found_among_others_of_the_same_hash() {
        let id = |number: u128| CommandId(number << 64 | u128::from(SECRETS[2]));
        let hashes = (1..=6).map(|number| (ANN, id(number)).hash(HashSeed::default()));
        assert!(hashes.clone().all(|hash| Some(hash) == hashes.clone().next()), "all ids must collide");

        let mut exchange = Exchange::new();
        let enter = |number: u128| {
            let order = limit(ANN, Side::Buy, 1, number as u64);
            Command { id: id(number), linked: false, body: Body::NewOrder(order), annotations: None }
        };
        let cancel = |command, number| {
            let body = Body::CancelOrder(CancelOrder { account: ANN, order: OrderRef::ClientOrderId(id(number)) });
            Command { id: CommandId(command), linked: false, body, annotations: None }
        };
        exchange.apply(&Proposal::new(Timestamp(0), (1..=5).map(enter).collect()));
        let commands = vec![cancel(901, 3), enter(6), cancel(902, 5), cancel(903, 6), cancel(904, 1)];
        let outcomes = exchange.apply(&Proposal::new(Timestamp(0), commands));
        assert!(outcomes.iter().all(|outcome| matches!(outcome, Outcome::Applied { .. })));
        let left: Vec<CommandId> = exchange.ledger.orders(ANN).map(|order| order.client_order_id).collect();
        assert_eq!(left, [id(2), id(4)]);
    }
}
