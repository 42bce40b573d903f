//! The connection limit. A new connection replaces the oldest one without a successful call, so that clients without
//! credentials cannot lock out the others.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use tokio_util::sync::CancellationToken;

use crate::heartbeat::Liveness;

/// A connection's share of the limit, released when dropped.
#[derive(Debug, Default)]
pub struct Slot {
    pub liveness: Arc<Liveness>,
    /// Cancelled when another connection takes the slot.
    pub eviction: CancellationToken,
}

/// The slots in use, oldest first.
#[derive(Debug, Default)]
pub struct Slots(Mutex<Vec<Weak<Slot>>>);

impl Slots {
    /// Returns a slot, unless `limit` connections are open and each of them has had a successful call.
    pub fn acquire(&self, limit: usize) -> Option<Arc<Slot>> {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        slots.retain(|slot| slot.strong_count() > 0);
        if slots.len() >= limit {
            let is_admitted = |slot: Arc<Slot>| slot.liveness.is_admitted.load(Ordering::Relaxed);
            let oldest = slots.iter().position(|slot| !slot.upgrade().is_some_and(is_admitted))?;
            if let Some(slot) = slots.remove(oldest).upgrade() {
                slot.eviction.cancel();
            }
        }
        let slot = Arc::default();
        slots.push(Arc::downgrade(&slot));
        Some(slot)
    }
}
