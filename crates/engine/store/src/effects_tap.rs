//! The effects of the newest proposals, so that a reader which keeps up need not decode their records from the journal.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, Weak};

use counterfoil_core::Effects;
use counterfoil_core::types::Sequence;
use counterfoil_machine::lock;

/// Unread effects are dropped once they are this many events old, or once this many follow them.
const AGE_EVENTS_MAX: u64 = 1 << 15;
const PROPOSALS_MAX: usize = 48;

type Queue = Mutex<VecDeque<(RangeInclusive<Sequence>, Arc<Effects>)>>;

/// The engine's end. It keeps nothing unless a tap is open. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct AppliedEffects(Arc<Mutex<Weak<Queue>>>);

/// The reader's end.
#[derive(Debug)]
pub struct EffectsTap(Arc<Queue>);

impl AppliedEffects {
    /// Opens a tap. An earlier tap receives nothing more.
    #[must_use]
    pub fn tap(&self) -> EffectsTap {
        let queue = Arc::default();
        *lock(&self.0) = Arc::downgrade(&queue);
        EffectsTap(queue)
    }

    pub(crate) fn offer(&self, effects: &Arc<Effects>) {
        let Some(queue) = lock(&self.0).upgrade() else { return };
        let Some(last) = effects.record_count().checked_sub(1) else { return };
        let first = effects.record(0).sequence;
        let mut queue = lock(&queue);
        while queue.len() >= PROPOSALS_MAX
            || queue.front().is_some_and(|(events, _)| events.end().plus(AGE_EVENTS_MAX) < first)
        {
            queue.pop_front();
        }
        queue.push_back((first..=effects.record(last).last_sequence(), Arc::clone(effects)));
    }
}

impl EffectsTap {
    /// Returns the effects that contain the first of these events without a gap, and drops the older ones. Only the journal
    /// has the events of a gap, such as expiries.
    #[must_use]
    pub fn take(&self, wanted: RangeInclusive<Sequence>) -> Vec<Arc<Effects>> {
        let mut next = *wanted.start();
        let mut queue = lock(&self.0);
        let mut taken = Vec::new();
        while let Some((events, effects)) =
            queue.pop_front_if(|(events, _)| *events.start() <= next && events.end() <= wanted.end())
        {
            if events.contains(&next) {
                next = events.end().plus(1);
                taken.push(effects);
            }
        }
        taken
    }
}
