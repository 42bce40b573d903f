//! What one principal may take of a node, so that one that floods leaves the others their part.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::errors::Refusal;
use counterfoil_core::types::PrincipalName;
use counterfoil_machine::Instant;

/// The limits of each principal; 0 is none besides those of all together.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct QuotaConfig {
    /// Calls under way at once.
    pub calls: usize,
    /// Streams open at once.
    pub streams: usize,
    /// Commands a second, over each second.
    pub commands_per_second: u64,
    /// Other calls a second, and streams that are opened.
    pub reads_per_second: u64,
}

/// Names that are remembered without anything under way.
const IDLE_MAX: usize = 4_096;

/// What every principal takes.
#[derive(Debug, Default)]
pub struct Quotas {
    config: QuotaConfig,
    used: Mutex<HashMap<PrincipalName, Arc<Quota>>>,
}

/// What one principal takes.
#[derive(Debug)]
pub struct Quota {
    calls: Arc<Semaphore>,
    streams: Arc<Semaphore>,
    commands: Rate,
    reads: Rate,
}

/// How many of something may be taken in a second.
#[derive(Debug)]
struct Rate {
    /// How long one counts, in nanoseconds; 0 when they are not counted.
    interval: u64,
    began: Instant,
    /// Until when those that were taken count, as [`Self::now`] tells it.
    taken_until: AtomicU64,
}

const SECOND_NS: u64 = 1_000_000_000;

impl Quotas {
    /// With these limits.
    #[must_use]
    pub fn new(config: QuotaConfig) -> Self {
        Self { config, used: Mutex::default() }
    }

    /// Whether there is any limit.
    #[must_use]
    pub fn are_counted(&self) -> bool {
        self.config != QuotaConfig::default()
    }

    /// What this principal takes; `None` where nothing is counted.
    pub fn of(&self, name: PrincipalName) -> Option<Arc<Quota>> {
        if !self.are_counted() {
            return None;
        }
        // Nothing panics while it holds the lock.
        let mut used = self.used.lock().unwrap_or_else(PoisonError::into_inner);
        if used.len() > IDLE_MAX && !used.contains_key(&name) {
            used.retain(|_, quota| Arc::strong_count(quota) > 1 || quota.owes());
        }
        Some(used.entry(name).or_insert_with(|| Arc::new(Quota::new(self.config))).clone())
    }
}

impl Quota {
    fn new(config: QuotaConfig) -> Self {
        let places = |limit| Arc::new(Semaphore::new(if limit == 0 { Semaphore::MAX_PERMITS } else { limit }));
        Self {
            calls: places(config.calls),
            streams: places(config.streams),
            commands: Rate::new(config.commands_per_second),
            reads: Rate::new(config.reads_per_second),
        }
    }

    /// A place for a call.
    ///
    /// # Errors
    /// When there is none left.
    pub fn call(&self) -> Result<OwnedSemaphorePermit, Refusal> {
        self.calls.clone().try_acquire_owned().map_err(|_| Refusal::Overloaded("calls of this principal"))
    }

    /// A place for a stream.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn stream(&self) -> Result<OwnedSemaphorePermit, Refusal> {
        self.streams.clone().try_acquire_owned().map_err(|_| Refusal::Overloaded("streams of this principal"))
    }

    /// Takes commands.
    ///
    /// # Errors
    /// When those of before still count.
    pub fn take(&self, commands: usize) -> Result<(), Refusal> {
        self.commands.take(commands).then_some(()).ok_or(Refusal::Overloaded("commands a second of this principal"))
    }

    /// For how long the commands that were taken still count.
    #[must_use]
    pub fn commands_owed(&self) -> Duration {
        self.commands.owed()
    }

    /// Takes a request that gives no commands.
    ///
    /// # Errors
    /// As [`Self::take`].
    pub fn read(&self) -> Result<(), Refusal> {
        self.reads.take(1).then_some(()).ok_or(Refusal::Overloaded("reads a second of this principal"))
    }

    fn owes(&self) -> bool {
        !(self.commands.owed().is_zero() && self.reads.owed().is_zero())
    }
}

impl Rate {
    fn new(per_second: u64) -> Self {
        let interval = SECOND_NS.checked_div(per_second).unwrap_or(0);
        Self { interval, began: Instant::now(), taken_until: AtomicU64::new(0) }
    }

    /// In nanoseconds, since a second before the beginning: who is new has a whole second left over.
    fn now(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_nanos()).unwrap_or(u64::MAX).saturating_add(SECOND_NS)
    }

    fn owed(&self) -> Duration {
        Duration::from_nanos(self.taken_until.load(Ordering::Relaxed).saturating_sub(self.now()))
    }

    /// Takes so many, unless those of before still count. What was left over of the last second may be taken at once, and a
    /// batch may be larger than that: then the next one waits longer.
    fn take(&self, count: usize) -> bool {
        if self.interval == 0 {
            return true;
        }
        let now = self.now();
        let take = |until: u64| {
            let from = until.max(now.saturating_sub(SECOND_NS));
            (until <= now).then(|| from.saturating_add(self.interval.saturating_mul(count as u64)))
        };
        self.taken_until.fetch_update(Ordering::Relaxed, Ordering::Relaxed, take).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_that_floods_is_held_back_and_the_others_are_not() {
        let quotas = Quotas::new(QuotaConfig { calls: 1, commands_per_second: 1_000, ..QuotaConfig::default() });
        let of = |name| quotas.of(PrincipalName::new(name).expect("a name")).expect("it is counted");
        let place = of("ann").call().expect("the first");
        assert_eq!(of("ann").call().err(), Some(Refusal::Overloaded("calls of this principal")));
        assert!(of("bob").call().is_ok() && of("ann").stream().is_ok());
        drop(place);
        assert!(of("ann").call().is_ok());
        assert_eq!(of("ann").take(5_000_000), Ok(()), "one batch, more than an hour's worth");
        assert_eq!(of("ann").take(1), Err(Refusal::Overloaded("commands a second of this principal")));
        assert!(of("ann").commands_owed() > Duration::from_secs(3_600) && of("bob").commands_owed().is_zero());
        assert_eq!((of("bob").take(1), of("ann").read()), (Ok(()), Ok(())));
        assert!(Quotas::default().of(PrincipalName::new("ann").expect("a name")).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn what_is_left_over_of_a_second_may_be_taken_at_once() {
        let quota = Quota::new(QuotaConfig { reads_per_second: 10, ..QuotaConfig::default() });
        let at_once = || (0..100).filter(|_| quota.read().is_ok()).count();
        // Ten that were left over, and the one that is due.
        assert_eq!(at_once(), 11);
        assert_eq!(quota.read(), Err(Refusal::Overloaded("reads a second of this principal")));
        tokio::time::advance(Duration::from_millis(500)).await;
        assert_eq!(at_once(), 5);
        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!(at_once(), 11, "no more is saved up");
    }
}
