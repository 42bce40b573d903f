//! Numbers and encodes outgoing messages, and holds them until they are stored.

use std::ops::RangeInclusive;
use std::time::Duration;

use tokio::time::Instant;

use crate::codec::{Body, Encoding, Header, Timestamp};
use crate::metrics::SessionMetrics;
use crate::store::StoredMessage;
use crate::tags;

/// The outgoing half of a session.
#[derive(Debug)]
pub struct Outbox {
    pub encoding: Encoding,
    own_comp_id: String,
    client_comp_id: String,
    next_seq_num: u64,
    /// The encoded messages, which must not be sent before the next commit.
    bytes: Vec<u8>,
    /// The messages that the next commit stores.
    messages: Vec<StoredMessage>,
    resend: Option<RangeInclusive<u64>>,
    last_sent: Instant,
    metrics: SessionMetrics,
}

impl Outbox {
    pub fn new(own_comp_id: &str, client_comp_id: &str, next_seq_num: u64, metrics: SessionMetrics) -> Self {
        Self {
            encoding: Encoding::default(),
            own_comp_id: own_comp_id.to_owned(),
            client_comp_id: client_comp_id.to_owned(),
            next_seq_num,
            bytes: Vec::new(),
            messages: Vec::new(),
            resend: None,
            last_sent: Instant::now(),
            metrics,
        }
    }

    pub const fn next_seq_num(&self) -> u64 {
        self.next_seq_num
    }

    pub const fn metrics(&self) -> &SessionMetrics {
        &self.metrics
    }

    pub const fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    /// Returns the gateway's and the client's CompID.
    pub(super) fn comp_ids(&self) -> (&str, &str) {
        (&self.own_comp_id, &self.client_comp_id)
    }

    pub(super) fn idle_time(&self) -> Duration {
        self.last_sent.elapsed()
    }

    pub(super) fn reset(&mut self) {
        self.messages.clear();
        (self.next_seq_num, self.resend) = (1, None);
    }

    /// Sends a message and stores it for resends.
    pub fn send(&mut self, body: Body) {
        let (seq_num, time) = (self.next_seq_num, self.write(&body, self.next_seq_num, None));
        self.next_seq_num += 1;
        self.messages.push(StoredMessage { seq_num, time: time.0, body });
    }

    /// Sends a message without storing it. In a resend, a gap fill replaces it.
    pub fn send_transient(&mut self, body: &Body) {
        self.write(body, self.next_seq_num, None);
        self.next_seq_num += 1;
    }

    fn write(&mut self, body: &Body, seq_num: u64, original_time: Option<Timestamp>) -> Timestamp {
        let (sender, target, time) = (&self.own_comp_id, &self.client_comp_id, Timestamp::now());
        tracing::trace!(seq_num, body = ?body.to_string(), "sending");
        body.write_as(self.encoding, Header { sender, target, seq_num, time, original_time }, &mut self.bytes);
        self.last_sent = Instant::now();
        self.metrics.sent.inc();
        time
    }

    /// Removes the messages to store, and the bytes to send afterwards.
    pub fn take(&mut self) -> (Vec<StoredMessage>, Vec<u8>) {
        (std::mem::take(&mut self.messages), std::mem::take(&mut self.bytes))
    }

    pub(super) fn start_resend(&mut self, first: u64, last: u64) {
        self.resend = Some(first..=last.min(self.next_seq_num - 1)).filter(|range| !range.is_empty());
    }

    /// Returns the numbers that remain to be resent.
    pub fn resend_range(&self) -> Option<RangeInclusive<u64>> {
        self.resend.clone()
    }

    /// Resends the start of [`Self::resend_range`], up to `through`. Gap fills replace the numbers without a message.
    pub fn resend(&mut self, messages: &[StoredMessage], through: u64) {
        let Some((mut next, last)) = self.resend.take().map(RangeInclusive::into_inner) else { return };
        for message in messages {
            self.fill_gap(next, message.seq_num);
            self.write(&message.body, message.seq_num, Some(Timestamp(message.time)));
            self.metrics.resent.inc();
            next = message.seq_num + 1;
        }
        self.fill_gap(next, through + 1);
        self.start_resend(through + 1, last);
    }

    fn fill_gap(&mut self, first: u64, next: u64) {
        if first < next {
            let body = Body::new("4").with(tags::GAP_FILL_FLAG, 'Y').with(tags::NEW_SEQ_NO, next);
            self.write(&body, first, Some(Timestamp::now()));
        }
    }
}
