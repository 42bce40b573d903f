//! A session's message rate limit: a token bucket that holds one second of messages.
//!
//! Cancellations have a larger bucket of their own, and are never rejected. When it is empty, the session stops reading
//! until it has refilled.

use tokio::time::Instant;

use crate::codec::{Decimal, Message};
use crate::tags;

/// A session is logged out when [`RateLimit::excess`] exceeds this multiple of its per-second limit.
const EXCESS_SECONDS_MAX: f64 = 10.0;

/// The size of the cancellations' bucket, as a multiple of the per-second limit.
const CANCEL_BURST_SECONDS: f64 = 10.0;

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
    cancel_tokens: f64,
    refilled_at: Instant,
}

impl RateLimit {
    /// Creates a limit. A rate of 0 accepts every message.
    pub fn new(per_second: u32) -> Self {
        let per_second = f64::from(per_second);
        let cancel_tokens = per_second * CANCEL_BURST_SECONDS;
        Self { per_second, tokens: per_second, excess: 0.0, cancel_tokens, refilled_at: Instant::now() }
    }

    /// Adds the tokens for the time since the last call. While the gateway is not reading, the bucket can grow beyond
    /// its size, because the resulting burst is not the client's fault.
    pub fn refill(&mut self, was_reading: bool) {
        let now = Instant::now();
        let earned = (now - std::mem::replace(&mut self.refilled_at, now)).as_secs_f64() * self.per_second;
        let size = if was_reading { self.per_second } else { self.per_second * EXCESS_SECONDS_MAX };
        self.tokens = (self.tokens + earned).min(size.max(self.tokens));
        self.excess = (self.excess - earned).max(0.0);
        self.cancel_tokens = (self.cancel_tokens + earned).min(self.per_second * CANCEL_BURST_SECONDS);
    }

    /// Returns whether the session must stop reading, because it has sent too many cancellations.
    pub fn is_paused(&self) -> bool {
        self.cancel_tokens < 0.0
    }

    /// Charges a message. `request` is `None` unless the message is a request to the application.
    pub fn admit(&mut self, request: Option<&Message>) -> Admission {
        if self.per_second == 0.0 {
            return Admission::Accept;
        }
        if request.is_some_and(only_cancels) {
            self.cancel_tokens -= 1.0;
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

/// Returns whether a request is an OrderCancelRequest, an OrderMassCancelRequest, a QuoteCancel, or a MassQuote whose
/// sizes are all zero.
pub fn only_cancels(request: &Message) -> bool {
    let mut sizes = request.all(tags::BID_SIZE).chain(request.all(tags::OFFER_SIZE));
    match request.msg_type() {
        "F" | "q" | "Z" => true,
        "i" => !request.flag(tags::MM_PROTECTION_RESET) && sizes.all(|size| Decimal::units(size, 0) == Some(0)),
        _ => false,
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
            assert_eq!((0..).find(|_| limit.admit(None) != Admission::Accept), Some(burst));
        }
        assert_eq!((1..).find(|_| limit.admit(None) == Admission::LogOut), Some(100));
    }

    #[tokio::test(start_paused = true)]
    async fn cancellations_pause_the_session_instead_of_being_rejected() {
        let mut limit = RateLimit::new(10);
        let message = |fields| Message::from_text(&format!("35={fields}|")).expect("a message");
        let (order, cancels) = (message("i|134=0|135=1"), ["F", "q", "Z", "i|134=0|135=0.0"].map(message));
        assert_eq!((0..).find(|_| limit.admit(Some(&order)) == Admission::Throttle), Some(10));
        for (seconds, burst) in [(0, 101), (1, 10), (3_600, 101)] {
            tokio::time::advance(std::time::Duration::from_secs(seconds)).await;
            limit.refill(true);
            let mut accepted = 0;
            while !limit.is_paused() {
                assert_eq!(limit.admit(Some(&cancels[accepted % 4])), Admission::Accept);
                accepted += 1;
            }
            assert_eq!(accepted, burst);
        }
        assert_eq!(limit.admit(Some(&order)), Admission::Accept, "cancellations do not use the orders' allowance");
    }
}
