//! Chooses the failure that a call reports when its deadline expires.

use tonic::Code;

use crate::error::Refusal;

/// The last failure of the most informative kind. The deadline usually ends an
/// attempt, and that timeout must not hide why the earlier attempts failed.
#[derive(Debug)]
pub(crate) struct LastFailure {
    pub text: String,
    kind: FailureKind,
}

/// The kinds of failure, from the least to the most informative.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FailureKind {
    Timeout,
    Transport,
    WithReason,
}

impl LastFailure {
    pub fn new() -> Self {
        Self { text: "no request was sent".to_owned(), kind: FailureKind::Timeout }
    }

    pub fn note(&mut self, endpoint: &str, refusal: &Refusal) {
        let kind = match refusal.code {
            Code::DeadlineExceeded => FailureKind::Timeout,
            _ if refusal.reason.is_empty() => FailureKind::Transport,
            _ => FailureKind::WithReason,
        };
        if kind >= self.kind {
            // If the node knows of no leader, report that. Its own message says only that it is not the leader.
            let leaderless = refusal.reason == "NOT_LEADER" && refusal.leader.is_none();
            let what =
                if leaderless { "the node knows of no leader [NOT_LEADER]".to_owned() } else { refusal.to_string() };
            *self = Self { text: format!("{endpoint}: {what}"), kind };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tonic::Status;

    #[test]
    fn a_timeout_does_not_hide_an_earlier_failure() {
        let mut last = LastFailure::new();
        last.note("a:1", &Status::unavailable("CertificateRevoked").into());
        last.note("a:1", &Status::deadline_exceeded("no response within 5ms").into());
        assert!(last.text.contains("CertificateRevoked"), "{}", last.text);
    }
}
