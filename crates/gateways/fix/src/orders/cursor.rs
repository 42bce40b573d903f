//! A session's position in the ledger's history, and how it follows a restore or a recovery.

use counterfoil_client::api;
use prost::Message as _;

use crate::error::Error;

const OTHER_LEDGER: &str = "the session's state belongs to another ledger; the operator must discard the session";

/// The number of default accounts that a session remembers.
const DEFAULT_ACCOUNTS_MAX: usize = 16;
/// The number of trading days that a session remembers, including the current one.
const DAYS_MAX: usize = 32;

/// Positions in the ledger's event stream. Stored cursors may have the tag 2, which must not be reused.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Cursor {
    /// The last event that has been reported or skipped.
    #[prost(uint64, tag = "1")]
    pub reported: u64,
    /// The last event that a failed host may have reported without storing the report.
    #[prost(uint64, tag = "3")]
    pub uncertain: u64,
    /// The ledger to which the positions refer; empty if it had no id yet.
    #[prost(string, tag = "4")]
    pub ledger_id: String,
    /// The ledger's timelines, oldest first; empty if the cluster reported none.
    #[prost(message, repeated, tag = "5")]
    pub timelines: Vec<api::Timeline>,
    /// The last event on which a message to the client depends. Version 0.2.0 did not store it.
    #[prost(uint64, optional, tag = "6")]
    pub last_sent: Option<u64>,
    /// The last event that version 0.2.0 may have reported, with no timeline in its ExecID.
    #[prost(uint64, tag = "7")]
    pub bare_ids_through: u64,
    /// The text with which `Watch` resumes; empty if no node has reported one.
    #[prost(string, tag = "8")]
    pub stream_timeline: String,
    /// Whether the last logon enabled cancel on disconnect.
    #[prost(bool, tag = "9")]
    pub has_leases: bool,
    /// The last event whose reports the client can be taken to have received. Version 0.2.0 did not store it.
    #[prost(uint64, optional, tag = "10")]
    pub delivered: Option<u64>,
    /// The accounts that orders without Account(1) have gone to, the current one last.
    #[prost(uint64, repeated, tag = "11")]
    pub default_accounts: Vec<u64>,
    /// The trading days on which the session has logged on, the current one last.
    #[prost(uint32, repeated, tag = "12")]
    pub days: Vec<u32>,
}

/// The stored state. Version 0.2.0 also stored orders in it.
#[derive(prost::Message)]
struct Checkpoint {
    #[prost(message, required, tag = "1")]
    cursor: Cursor,
}

/// The ledger as a logon finds it.
pub struct LedgerHead {
    pub ledger_id: String,
    pub sequence: u64,
    /// The response to [`Cursor::history`]. It is empty if the ledger is.
    pub ancestry: api::GetAncestryResponse,
}

impl Cursor {
    pub fn restore(checkpoint: &[u8]) -> Result<Self, Error> {
        Checkpoint::decode(checkpoint)
            .map(|it| it.cursor)
            .map_err(|_| Error::session("the session's state is unreadable"))
    }

    pub fn checkpoint(&self) -> Vec<u8> {
        Checkpoint { cursor: self.clone() }.encode_to_vec()
    }

    /// Returns the cursor of a new session, which starts after the ledger's last event.
    pub fn at(head: LedgerHead) -> Self {
        Self {
            reported: head.sequence,
            ledger_id: head.ledger_id,
            timelines: head.ancestry.timelines,
            last_sent: Some(0),
            ..Self::default()
        }
    }

    /// Returns the session's history, as `GetAncestry` expects it.
    pub fn history(&self) -> Vec<api::Timeline> {
        if self.timelines.is_empty() {
            return vec![api::Timeline { ledger_id: self.ledger_id.clone(), ..api::Timeline::default() }];
        }
        self.timelines.clone()
    }

    /// Goes back to the reports that the client may have missed, so that they are resent with PossResend.
    pub fn repeat_undelivered(&mut self) {
        self.uncertain = self.uncertain.max(self.reported);
        self.reported = self.delivered.map_or(self.reported, |delivered| delivered.min(self.reported));
    }

    /// Records the account that orders without Account(1) go to from now on.
    pub fn use_default_account(&mut self, account_id: u64) {
        self.default_accounts.retain(|id| *id != account_id);
        self.default_accounts.push(account_id);
        self.default_accounts.drain(..self.default_accounts.len().saturating_sub(DEFAULT_ACCOUNTS_MAX));
    }

    /// Records the trading day of a logon.
    pub fn use_day(&mut self, day: u32) {
        self.days.retain(|other| *other != day);
        self.days.push(day);
        self.days.drain(..self.days.len().saturating_sub(DAYS_MAX));
    }

    /// Records that a message to the client depends on an event.
    pub fn mark_sent(&mut self, sequence: u64) {
        self.last_sent = self.last_sent.max(Some(sequence));
    }

    /// Returns the timeline in the ExecIDs of an event. Later restores do not change it.
    pub fn id_suffix(&self, sequence: u64) -> Option<&str> {
        let timeline = self.timelines.iter().skip(1).rfind(|timeline| timeline.fork_sequence < sequence)?;
        (sequence > self.bare_ids_through).then_some(timeline.timeline_id.as_str())
    }

    /// Returns the OrderID by which to look up a request's order. A restore reuses the ids after its fork point, so
    /// for those the ClOrdID has priority.
    pub fn lookup_id(&self, order_id: Option<u64>, cl_ord_id: Option<&str>) -> Option<u64> {
        order_id.filter(|id| cl_ord_id.is_none() || self.timelines.iter().skip(1).all(|it| *id <= it.fork_sequence))
    }

    /// Moves a stored cursor to the ledger's timeline. Fails if the client may have an event that the ledger does not.
    pub fn resume(&mut self, head: LedgerHead, may_be_stale: bool) -> Result<(), Error> {
        if head.ledger_id.is_empty() && head.sequence > 0 {
            return Err(Error::session("the cluster is starting; log on again"));
        }
        if self.last_sent.is_none() {
            self.last_sent = Some(self.reported);
            self.bare_ids_through = if may_be_stale { head.sequence } else { self.reported.max(self.uncertain) };
        }
        if let Some(fork) = self.fork_point(&head)? {
            self.follow_fork(fork, may_be_stale)?;
        }
        if self.reported > head.sequence {
            return Err(Error::session(OTHER_LEDGER));
        }
        self.ledger_id = head.ledger_id;
        if !head.ancestry.timelines.is_empty() {
            self.timelines = head.ancestry.timelines;
        }
        Ok(())
    }

    /// Returns the last event that the session shares with the ledger, if the ledger is on another timeline.
    fn fork_point(&self, head: &LedgerHead) -> Result<Option<u64>, Error> {
        let timelines = &head.ancestry.timelines;
        match (self.timelines.last(), timelines.last()) {
            (Some(stored), Some(current)) if stored == current => Ok(None),
            (Some(_), Some(current)) if self.timelines.contains(current) => Err(Error::session(
                "the session has followed a restore or recovery of this cluster; the operator must connect the gateway \
                 to the new cluster, or discard the session",
            )),
            // The session started on an empty ledger, and therefore on the original timeline.
            (None, _) if self.ledger_id.is_empty() => Ok(timelines.get(1).map(|timeline| timeline.fork_sequence)),
            (None, _) | (_, None) if self.ledger_id == head.ledger_id => Ok(None),
            _ => head.ancestry.shared_sequence.map(Some).ok_or_else(|| Error::session(OTHER_LEDGER)),
        }
    }

    fn follow_fork(&mut self, fork: u64, may_be_stale: bool) -> Result<(), Error> {
        if may_be_stale || self.last_sent > Some(fork) || self.uncertain > fork.max(self.reported) {
            return Err(Error::session(format!(
                "a restore or recovery discarded the events after sequence {fork}, which this session may have \
                 reported; undo those reports, and have the operator discard the session"
            )));
        }
        self.reported = self.reported.min(fork);
        self.uncertain = self.uncertain.min(fork);
        self.delivered = self.delivered.map(|delivered| delivered.min(fork));
        self.bare_ids_through = self.bare_ids_through.min(fork);
        Ok(())
    }
}

/// Checks that a message belongs to the timelines of the logon, from which ExecIDs derive. `Watch` continues on a new
/// timeline if a restore kept its position.
pub fn check_timeline(timelines: &[api::Timeline], message: &api::WatchResponse) -> Result<(), Error> {
    let is_known = timelines.iter().any(|timeline| timeline.timeline_id == message.timeline_id);
    // While the client holds back part of a record, the id can be that of the next event.
    let mut later = timelines.iter().skip_while(|timeline| timeline.timeline_id != message.timeline_id).skip(1);
    let is_current = later.all(|timeline| timeline.fork_sequence >= message.through_sequence);
    if timelines.is_empty() || message.timeline_id.is_empty() || (is_known && is_current) {
        return Ok(());
    }
    Err(Error::session("the ledger was restored or recovered; log on again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORIGINAL: &[(&str, u64)] = &[("a", 0)];
    const RESTORED: &[(&str, u64)] = &[("a", 0), ("b", 8)];

    fn timeline(&(id, fork_sequence): &(&str, u64)) -> api::Timeline {
        api::Timeline { timeline_id: id.into(), fork_sequence, ledger_id: id.into(), first_retimed_sequence: None }
    }

    fn head(forks: &[(&str, u64)], shared_sequence: Option<u64>) -> LedgerHead {
        let ancestry = api::GetAncestryResponse { timelines: forks.iter().map(timeline).collect(), shared_sequence };
        LedgerHead { ledger_id: forks.last().unwrap().0.into(), sequence: 20, ancestry }
    }

    #[test]
    fn a_session_follows_a_restore_unless_it_may_have_sent_a_discarded_event() {
        for (last_sent, uncertain, may_be_stale, follows) in [
            (Some(8), 0, false, true),
            (Some(8), 20, false, true),
            (Some(9), 0, false, false),
            (None, 0, false, false),
            (Some(8), 21, false, false),
            (Some(8), 0, true, false),
        ] {
            let mut cursor = Cursor { last_sent, uncertain, ..Cursor::at(head(ORIGINAL, None)) };
            assert_eq!(cursor.resume(head(RESTORED, Some(8)), may_be_stale).is_ok(), follows, "{cursor:?}");
            assert_eq!(cursor.reported, if follows { 8 } else { 20 });
        }
    }

    #[test]
    fn a_session_refuses_an_unrelated_ledger_and_the_cluster_that_a_restore_replaced() {
        for other in [head(&[("c", 0)], None), head(ORIGINAL, Some(8))] {
            assert!(Cursor::at(head(RESTORED, None)).resume(other, false).is_err());
        }
    }

    #[test]
    fn a_reusable_order_id_does_not_override_a_cl_ord_id() {
        let restored = Cursor::at(head(RESTORED, None));
        assert_eq!([8, 9].map(|id| restored.lookup_id(Some(id), Some("x"))), [Some(8), None]);
        assert_eq!(restored.lookup_id(Some(9), None), Some(9));
        assert_eq!(Cursor::at(head(ORIGINAL, None)).lookup_id(Some(9), Some("x")), Some(9));
    }

    #[test]
    fn exec_ids_that_were_sent_do_not_change() {
        for (ledger_id, reported, last_bare) in [("a", 5, 8), ("b", 12, 12)] {
            let mut cursor = Cursor { reported, ledger_id: ledger_id.into(), ..Cursor::default() };
            cursor.resume(head(RESTORED, Some(8)), false).unwrap();
            cursor.resume(head(&[("a", 0), ("b", 8), ("c", 15)], Some(15)), false).unwrap();
            let suffixes = [last_bare, last_bare + 1, 15, 16].map(|sequence| cursor.id_suffix(sequence));
            assert_eq!(suffixes, [None, Some("b"), Some("b"), Some("c")]);
        }
    }

    #[test]
    fn a_message_of_another_timeline_ends_the_connection() {
        let timelines = head(RESTORED, None).ancestry.timelines;
        for (through_sequence, id, is_accepted) in
            [(8, "a", true), (8, "b", true), (9, "", true), (9, "a", false), (9, "c", false)]
        {
            let message = api::WatchResponse { through_sequence, timeline_id: id.into(), ..Default::default() };
            assert_eq!(check_timeline(&timelines, &message).is_ok(), is_accepted, "{message:?}");
        }
    }
}
