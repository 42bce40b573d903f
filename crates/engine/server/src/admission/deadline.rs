//! Call deadlines, derived from the `grpc-timeout` header and the server's own limit.

use std::time::Duration;

use tonic::body::Body;
use tonic::codegen::http;

use counterfoil_machine::Instant;

/// The time by which a call must complete.
#[derive(Debug, Clone, Copy)]
pub struct Deadline(pub(super) Instant);

impl Deadline {
    /// Returns the deadline that the admission layer set for this request.
    #[must_use]
    pub fn of<T>(request: &tonic::Request<T>) -> Option<Self> {
        request.extensions().get::<Self>().copied()
    }

    /// Returns the time remaining.
    #[must_use]
    pub fn left(self) -> Duration {
        self.0.saturating_duration_since(Instant::now())
    }
}

/// How long before the client's deadline a call is ended. The transport enforces the same deadline with its own timer
/// and reports the call as cancelled. Without this margin the two timers would race.
const TRANSPORT_LEAD: Duration = Duration::from_millis(2);

static TIMEOUT_HEADER: http::HeaderName = http::HeaderName::from_static("grpc-timeout");

/// Returns the timeout that the client set on its request, if any.
pub(super) fn requested_timeout(request: &http::Request<Body>) -> Option<Duration> {
    let time = grpc_timeout(request.headers().get(&TIMEOUT_HEADER)?.as_bytes())?;
    Some(time.saturating_sub(TRANSPORT_LEAD))
}

/// Parses a `grpc-timeout` header value: up to eight digits and a unit.
fn grpc_timeout(text: &[u8]) -> Option<Duration> {
    let (unit, digits) = text.split_last()?;
    if digits.is_empty() || digits.len() > 8 {
        return None;
    }
    let number: u64 = std::str::from_utf8(digits).ok()?.parse().ok()?;
    match unit {
        b'H' => Some(Duration::from_secs(number * 3_600)),
        b'M' => Some(Duration::from_secs(number * 60)),
        b'S' => Some(Duration::from_secs(number)),
        b'm' => Some(Duration::from_millis(number)),
        b'u' => Some(Duration::from_micros(number)),
        b'n' => Some(Duration::from_nanos(number)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeout_header_is_read() {
        assert_eq!(grpc_timeout(b"250m"), Some(Duration::from_millis(250)));
        assert_eq!(grpc_timeout(b"3S"), Some(Duration::from_secs(3)));
        for bad in [&b""[..], b"m", b"5", b"5x", b"123456789m", b"-1S"] {
            assert_eq!(grpc_timeout(bad), None);
        }
    }
}
