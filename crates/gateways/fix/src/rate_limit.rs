//! A session's message rate limit: a token bucket that holds one second of messages.

use tokio::time::Instant;

/// A session is logged out when [`RateLimit::excess`] exceeds this multiple of its per-second limit.
const EXCESS_SECONDS_MAX: f64 = 10.0;

/// The treatment of one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Admission {
    Accept,
    Throttle,
    LogOut,
}

#[derive(Debug)]
pub struct RateLimit {
    per_second: f64,
    tokens: f64,
    /// The number of recently throttled messages. It decays at the rate of the limit.
    excess: f64,
    refilled_at: Instant,
}

impl RateLimit {
    /// Creates a limit. A rate of 0 accepts every message.
    pub fn new(per_second: u32) -> Self {
        Self { per_second: per_second.into(), tokens: per_second.into(), excess: 0.0, refilled_at: Instant::now() }
    }

    /// Adds the tokens for the time since the last call. While the gateway is not reading, the bucket can grow beyond
    /// its size, because the resulting burst is not the client's fault.
    pub fn refill(&mut self, was_reading: bool) {
        let now = Instant::now();
        let earned = (now - std::mem::replace(&mut self.refilled_at, now)).as_secs_f64() * self.per_second;
        let size = if was_reading { self.per_second } else { self.per_second * EXCESS_SECONDS_MAX };
        self.tokens = (self.tokens + earned).min(size.max(self.tokens));
        self.excess = (self.excess - earned).max(0.0);
    }

    pub fn admit(&mut self) -> Admission {
        if self.per_second == 0.0 {
            return Admission::Accept;
        }
        if self.tokens >= 1.0 {
            self.tokens -= 1.0;
            return Admission::Accept;
        }
        self.excess += 1.0;
        if self.excess > self.per_second * EXCESS_SECONDS_MAX { Admission::LogOut } else { Admission::Throttle }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_a_stall_of_the_gateway_allows_a_longer_burst() {
        let mut limit = RateLimit::new(10);
        for (was_reading, burst) in [(true, 10), (false, 30), (true, 10)] {
            tokio::time::advance(std::time::Duration::from_secs(3)).await;
            limit.refill(was_reading);
            assert_eq!((0..).find(|_| limit.admit() != Admission::Accept), Some(burst));
        }
        assert_eq!((1..).find(|_| limit.admit() == Admission::LogOut), Some(100));
    }
}
