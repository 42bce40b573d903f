//! Per-principal concurrency and rate limits, so that one principal cannot starve the others.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::errors::ApiError;
pub use crate::limits::QuotaConfig;
use counterfoil_core::command::RateLimits;
use counterfoil_core::types::PrincipalName;
use counterfoil_machine::Instant;

/// The number of tracked principals above which idle ones are evicted.
const IDLE_MAX: usize = 4_096;

/// A principal may be this far ahead of its rate of cancellations that cancel nothing. A client that restarts often
/// cancels many orders that have already ended.
const FUTILE_CANCELS_DEBT_MAX: Duration = Duration::from_secs(10);

/// The quotas of all principals.
#[derive(Debug, Default)]
pub struct Quotas {
    config: QuotaConfig,
    used: Mutex<HashMap<PrincipalName, Arc<Quota>>>,
}

/// The quota of one principal.
#[derive(Debug)]
pub struct Quota {
    /// The limits of a principal that has none of its own.
    config: QuotaConfig,
    calls: Arc<Semaphore>,
    streams: Arc<Semaphore>,
    commands: Rate,
    /// The cancellations that cancelled nothing. The others are bounded by the principal's orders.
    futile_cancels: Rate,
    reads: Rate,
}

/// A rate limiter that allows a burst of one second's allowance. Each unit of usage adds a debt of `interval`, which is
/// paid off as time passes.
#[derive(Debug)]
struct Rate {
    /// The cost of one unit in nanoseconds, or 0 if there is no limit.
    interval: AtomicU64,
    began: Instant,
    /// The time at which past usage is paid off, on the clock of [`Self::now`].
    paid_off_at: AtomicU64,
}

const SECOND_NS: u64 = 1_000_000_000;

impl Quotas {
    /// Creates quotas with these limits.
    #[must_use]
    pub fn new(config: QuotaConfig) -> Self {
        Self { config, used: Mutex::default() }
    }

    /// Returns whether the configuration sets any limit.
    #[must_use]
    pub fn has_limits(&self) -> bool {
        self.config != QuotaConfig::default()
    }

    /// Returns this principal's quota. Even a principal without limits has one, because it can get some at any time.
    pub fn of(&self, name: PrincipalName) -> Arc<Quota> {
        // No code panics while holding the lock.
        let mut used = self.used.lock().unwrap_or_else(PoisonError::into_inner);
        if used.len() > IDLE_MAX && !used.contains_key(&name) {
            used.retain(|_, quota| Arc::strong_count(quota) > 1 || quota.owes());
        }
        used.entry(name).or_insert_with(|| Arc::new(Quota::new(self.config))).clone()
    }
}

impl Quota {
    fn new(config: QuotaConfig) -> Self {
        let permits = |limit| Arc::new(Semaphore::new(if limit == 0 { Semaphore::MAX_PERMITS } else { limit }));
        Self {
            config,
            calls: permits(config.calls),
            streams: permits(config.streams),
            commands: Rate::new(config.commands_per_second),
            futile_cancels: Rate::new(config.commands_per_second),
            reads: Rate::new(config.reads_per_second),
        }
    }

    /// Applies the principal's own rate limits.
    pub fn follow(&self, own: RateLimits) {
        let commands_per_second = own.commands_per_second.map_or(self.config.commands_per_second, u64::from);
        self.commands.set(commands_per_second);
        self.futile_cancels.set(commands_per_second);
        self.reads.set(own.reads_per_second.map_or(self.config.reads_per_second, u64::from));
    }

    /// Returns whether the rate of commands is limited.
    #[must_use]
    pub fn limits_commands(&self) -> bool {
        self.commands.interval.load(Ordering::Relaxed) > 0
    }

    /// Acquires a permit for a call.
    ///
    /// # Errors
    /// Returns [`ApiError::Overloaded`] if no permit is available.
    pub fn call(&self) -> Result<OwnedSemaphorePermit, ApiError> {
        self.calls.clone().try_acquire_owned().map_err(|_| ApiError::Overloaded("concurrent calls for this principal"))
    }

    /// Acquires a permit for a stream.
    ///
    /// # Errors
    /// Same as [`Self::call`].
    pub fn stream(&self) -> Result<OwnedSemaphorePermit, ApiError> {
        self.streams.clone().try_acquire_owned().map_err(|_| ApiError::Overloaded("open streams for this principal"))
    }

    /// Charges commands to the rate limit.
    ///
    /// # Errors
    /// Returns [`ApiError::Overloaded`] if earlier commands have used up the allowance.
    pub fn take(&self, commands: usize) -> Result<(), ApiError> {
        self.commands.take(commands).then_some(()).ok_or(ApiError::Overloaded("commands per second for this principal"))
    }

    /// Charges commands that are executed even if the principal is over its rate limit.
    pub fn charge(&self, commands: usize) {
        self.commands.charge(commands, Duration::MAX);
    }

    /// Returns whether cancellations are exempt from the rate limit of commands.
    #[must_use]
    pub fn exempts_cancels(&self) -> bool {
        self.futile_cancels.owed() <= FUTILE_CANCELS_DEBT_MAX
    }

    /// Charges exempt cancellations that cancelled nothing.
    pub fn charge_futile_cancels(&self, commands: usize) {
        self.futile_cancels.charge(commands, Duration::MAX);
    }

    /// Returns the time until the rate limit admits more commands.
    #[must_use]
    pub fn command_rate_delay(&self) -> Duration {
        self.commands.owed()
    }

    /// Charges a request without commands to the read rate limit.
    ///
    /// # Errors
    /// Same as [`Self::take`].
    pub fn read(&self) -> Result<(), ApiError> {
        self.reads.take(1).then_some(()).ok_or(ApiError::Overloaded("reads per second for this principal"))
    }

    fn owes(&self) -> bool {
        [&self.commands, &self.futile_cancels, &self.reads].iter().any(|rate| !rate.owed().is_zero())
    }
}

impl Rate {
    fn new(per_second: u64) -> Self {
        Self { interval: Self::interval_of(per_second).into(), began: Instant::now(), paid_off_at: AtomicU64::new(0) }
    }

    fn interval_of(per_second: u64) -> u64 {
        SECOND_NS.checked_div(per_second).unwrap_or(0)
    }

    /// Sets the limit. A change cancels the debt, so that a higher limit helps at once.
    fn set(&self, per_second: u64) {
        let interval = Self::interval_of(per_second);
        if self.interval.load(Ordering::Relaxed) != interval {
            self.interval.store(interval, Ordering::Relaxed);
            self.paid_off_at.store(0, Ordering::Relaxed);
        }
    }

    /// Returns the time in nanoseconds. The clock starts at one second, so a new principal has a full burst allowance.
    fn now(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_nanos()).unwrap_or(u64::MAX).saturating_add(SECOND_NS)
    }

    fn owed(&self) -> Duration {
        Duration::from_nanos(self.paid_off_at.load(Ordering::Relaxed).saturating_sub(self.now()))
    }

    /// Charges `count` units, unless earlier usage is not yet paid off. The unused allowance of the last second is
    /// available as a burst. A batch may exceed the allowance, in which case the next request waits longer.
    fn take(&self, count: usize) -> bool {
        self.charge(count, Duration::ZERO)
    }

    /// Like [`Self::take`], but succeeds as long as the debt of earlier usage is at most `debt_max`.
    fn charge(&self, count: usize, debt_max: Duration) -> bool {
        let interval = self.interval.load(Ordering::Relaxed);
        if interval == 0 {
            return true;
        }
        let now = self.now();
        let take = |until: u64| {
            let from = until.max(now.saturating_sub(SECOND_NS));
            let debt = Duration::from_nanos(until.saturating_sub(now));
            (debt <= debt_max).then(|| from.saturating_add(interval.saturating_mul(count as u64)))
        };
        self.paid_off_at.try_update(Ordering::Relaxed, Ordering::Relaxed, take).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quota_limits_only_the_flooding_principal() {
        let quotas = Quotas::new(QuotaConfig { calls: 1, commands_per_second: 1_000, ..QuotaConfig::default() });
        let of = |name| quotas.of(PrincipalName::new(name).expect("valid name"));
        let permit = of("ann").call().expect("the first call is admitted");
        assert_eq!(of("ann").call().err(), Some(ApiError::Overloaded("concurrent calls for this principal")));
        assert!(of("bob").call().is_ok() && of("ann").stream().is_ok());
        drop(permit);
        assert!(of("ann").call().is_ok());
        assert_eq!(of("ann").take(5_000_000), Ok(()), "one batch may exceed an hour's allowance");
        assert_eq!(of("ann").take(1), Err(ApiError::Overloaded("commands per second for this principal")));
        assert!(
            of("ann").command_rate_delay() > Duration::from_secs(3_600) && of("bob").command_rate_delay().is_zero()
        );
        assert_eq!((of("bob").take(1), of("ann").read()), (Ok(()), Ok(())));
        of("ann").follow(RateLimits { commands_per_second: Some(0), reads_per_second: None });
        assert_eq!([5_000_000, 1].map(|commands| of("ann").take(commands)), [Ok(()), Ok(())]);
        of("ann").follow(RateLimits::default());
        assert_eq!([5_000_000, 1].map(|commands| of("ann").take(commands).is_ok()), [true, false]);
    }

    #[tokio::test(start_paused = true)]
    async fn rate_limit_allows_a_one_second_burst() {
        let quota = Quota::new(QuotaConfig { reads_per_second: 10, ..QuotaConfig::default() });
        let at_once = || (0..100).filter(|_| quota.read().is_ok()).count();
        // The burst allowance of ten, plus the one that is due now.
        assert_eq!(at_once(), 11);
        assert_eq!(quota.read(), Err(ApiError::Overloaded("reads per second for this principal")));
        tokio::time::advance(Duration::from_millis(500)).await;
        assert_eq!(at_once(), 5);
        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!(at_once(), 11, "the burst allowance is capped at one second");
    }
}
