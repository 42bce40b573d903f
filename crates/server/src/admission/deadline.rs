//! The deadline of a call, from its `grpc-timeout` header and the server's own limit.

use std::time::Duration;

use tonic::body::Body;
use tonic::codegen::http;

use counterfoil_machine::Instant;

/// When a call has to be answered.
#[derive(Debug, Clone, Copy)]
pub struct Deadline(pub(super) Instant);

impl Deadline {
    /// The deadline that the layer set for this request.
    #[must_use]
    pub fn of<T>(request: &tonic::Request<T>) -> Option<Self> {
        request.extensions().get::<Self>().copied()
    }

    /// The time that is left.
    #[must_use]
    pub fn left(self) -> Duration {
        self.0.saturating_duration_since(Instant::now())
    }
}

/// How long before a client's deadline a call is ended. The transport keeps the same deadline, by a timer of its own, and says
/// that the call was cancelled: whichever of two timers of one time fires first would be chance.
const TRANSPORT_LEAD: Duration = Duration::from_millis(2);

/// The time that a client gives its request, if it names one.
pub(super) fn requested_timeout(request: &http::Request<Body>) -> Option<Duration> {
    let time = grpc_timeout(request.headers().get("grpc-timeout")?.as_bytes())?;
    Some(time.saturating_sub(TRANSPORT_LEAD))
}

/// The value of a `grpc-timeout` header: up to eight digits and a unit.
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
