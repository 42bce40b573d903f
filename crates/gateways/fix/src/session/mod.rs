//! The acceptor's side of the FIX session protocol: logon, sequence numbers, gap recovery, heartbeats and logout. It
//! performs no I/O.

#[cfg(test)]
mod acceptance;
mod outbox;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use tokio::time::Instant;

pub use self::outbox::Outbox;
use crate::codec::{Body, CLOCK_SKEW_MAX, Encoding, Message, Timestamp, VERSION};
use crate::dictionary::Dictionary;
use crate::error::Error;
use crate::reject::{self, Violation};
use crate::tags;

/// The allowed values of HeartBtInt(108), in seconds.
const HEARTBEAT_SECONDS: RangeInclusive<u64> = 1..=300;
/// The maximum number of messages queued after a sequence gap. Further messages are dropped; the client resends them,
/// because the gateway's ResendRequest is open-ended.
const QUEUED_MAX: usize = 256;
/// The time without progress after which a ResendRequest is repeated.
const RESEND_TIMEOUT: Duration = Duration::from_secs(10);
/// The time allowed for each step of a logout.
const LOGOUT_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of characters of a client's Text(58) that are logged.
const LOGGED_TEXT_MAX: usize = 200;
/// The highest sequence number, low enough that counting cannot overflow.
const SEQ_NUM_MAX: u64 = i64::MAX as u64;

/// The stage of a connection after its Logon.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Active,
    /// The client has sent a Logout, and the requests in flight may finish.
    LogoutReceived,
    /// The gateway sends a Logout once the requests in flight have finished.
    Draining,
    /// The gateway has sent a Logout, and waits for the client's.
    LogoutSent,
    Closed,
}

/// The protocol state of one connection.
#[derive(Debug)]
pub struct Session {
    pub outbox: Outbox,
    dictionary: &'static Dictionary,
    stage: Stage,
    stage_since: Instant,
    end_reason: Option<String>,
    /// The message whose invalid header ends the session. The Reject is delayed until all earlier requests have
    /// responses. Otherwise the client could resend the rejected message with a valid header, and the gateway would
    /// execute it.
    invalid_header: Option<(Message, Violation)>,
    next_incoming: u64,
    /// The messages that arrived after a gap. `None` stands for a message that was processed on arrival.
    queued: BTreeMap<u64, Option<Message>>,
    last_dequeued: u64,
    /// The MsgSeqNum of the message that revealed the current gap, and the time of the last progress in filling it.
    gap: Option<(u64, Instant)>,
    /// The expected MsgSeqNum when the last garbled message arrived.
    last_garbled: u64,
    heartbeat: Duration,
    last_received: Instant,
    test_request_at: Option<Instant>,
    was_reset: bool,
    /// Whether the client has sent a Logout.
    has_logout: bool,
}

/// Checks the parts of a connection's first message that do not depend on the session's state.
pub fn check_logon(logon: &Message, comp_id: &str, dictionary: &Dictionary) -> Result<(), Error> {
    let problem = if logon.msg_type() != "A" || logon.get(tags::BEGIN_STRING) != Some(VERSION) {
        format!("the first message must be a {VERSION} Logon")
    } else if let Err(violation) = dictionary.validate(logon).and_then(|()| check_times(logon)) {
        let (_, tag, text) = violation.describe();
        format!("invalid Logon: {text}{}", tag.map(|tag| format!(" ({tag})")).unwrap_or_default())
    } else if logon.get(tags::TARGET_COMP_ID) != Some(comp_id) {
        "unknown TargetCompID".to_owned()
    } else {
        return Ok(());
    };
    Err(Error::Session(problem))
}

/// Checks that a message is recent. The dictionary detects missing and malformed times.
fn check_times(message: &Message) -> Result<(), Violation> {
    let time = |tag| message.get(tag).and_then(Timestamp::parse);
    let Some(sent) = time(tags::SENDING_TIME) else { return Ok(()) };
    let is_skewed = Duration::from_nanos(sent.0.abs_diff(Timestamp::now().0)) > CLOCK_SKEW_MAX;
    let is_reversed = message.flag(tags::POSS_DUP_FLAG) && time(tags::ORIG_SENDING_TIME) > Some(sent);
    if is_skewed || is_reversed { Err(Violation::SendingTime) } else { Ok(()) }
}

impl Session {
    pub fn new(dictionary: &'static Dictionary, outbox: Outbox, next_incoming: u64) -> Self {
        Self {
            outbox,
            dictionary,
            stage: Stage::Active,
            stage_since: Instant::now(),
            end_reason: None,
            invalid_header: None,
            next_incoming,
            queued: BTreeMap::new(),
            last_dequeued: 0,
            gap: None,
            last_garbled: 0,
            heartbeat: Duration::ZERO,
            last_received: Instant::now(),
            test_request_at: None,
            was_reset: false,
            has_logout: false,
        }
    }

    pub const fn stage(&self) -> Stage {
        self.stage
    }

    pub const fn next_incoming(&self) -> u64 {
        self.next_incoming
    }

    /// Returns whether the connection has ended with a Logout from both sides.
    pub fn has_logged_out(&self) -> bool {
        self.has_logout && self.stage == Stage::Closed
    }

    pub fn end_reason(&self) -> &str {
        self.end_reason.as_deref().unwrap_or("the client closed the connection")
    }

    /// Returns whether the sequence numbers were reset since the last call.
    pub fn take_reset(&mut self) -> bool {
        std::mem::take(&mut self.was_reset)
    }

    /// Responds to a valid and authenticated Logon.
    pub fn log_on(&mut self, logon: &Message, always_resets: bool) {
        let (seq_num, requests_reset) = (logon.seq_num(), logon.flag(tags::RESET_SEQ_NUM_FLAG));
        let Some(seconds) = logon.number(tags::HEART_BT_INT).filter(|it| HEARTBEAT_SECONDS.contains(it)) else {
            let (min, max) = HEARTBEAT_SECONDS.into_inner();
            return self.abort(&format!("HeartBtInt must be between {min} and {max} seconds"));
        };
        if logon.number(tags::ENCRYPT_METHOD) != Some(0) {
            return self.abort("EncryptMethod must be 0");
        }
        if requests_reset && seq_num != 1 {
            return self.abort("MsgSeqNum must be 1 if ResetSeqNumFlag is set");
        }
        let resets = requests_reset || always_resets;
        let (next_incoming, next) = if resets { (1, 1) } else { (self.next_incoming, self.outbox.next_seq_num()) };
        if seq_num < next_incoming {
            return self.abort_too_low(seq_num);
        }
        let expected = logon.number(tags::NEXT_EXPECTED_MSG_SEQ_NUM);
        if expected > Some(next) {
            return self.abort(&format!("NextExpectedMsgSeqNum too high, the next message is {next}"));
        }
        // A reset discards the stored messages, so it happens only after all checks have passed.
        if resets {
            self.outbox.reset();
            self.queued.clear();
            (self.next_incoming, self.last_dequeued, self.gap, self.was_reset) = (1, 0, None, true);
        }
        let has_gap = seq_num > self.next_incoming;
        self.next_incoming += u64::from(!has_gap);
        self.heartbeat = Duration::from_secs(seconds);
        let response = Body::new("A")
            .with(tags::ENCRYPT_METHOD, 0)
            .with(tags::HEART_BT_INT, seconds)
            .with_some(tags::RESET_SEQ_NUM_FLAG, requests_reset.then_some('Y'))
            .with_some(tags::NEXT_EXPECTED_MSG_SEQ_NUM, expected.map(|_| self.next_incoming));
        self.outbox.send_transient(&response);
        if let Some(expected) = expected.filter(|expected| *expected < next) {
            self.outbox.start_resend(expected.max(1), next);
        }
        if has_gap {
            // NextExpectedMsgSeqNum in the response replaces the ResendRequest.
            self.gap = expected.map(|_| (seq_num, Instant::now()));
            self.queue(seq_num, None);
        }
    }

    /// Processes a message from the client. Returns it if it is the next message for the application.
    pub fn receive(&mut self, message: Message) -> Option<Message> {
        let message = if self.outbox.encoding == Encoding::Latin1 { message.decode_latin1() } else { message };
        self.note_activity();
        if self.stage != Stage::Active {
            self.receive_after_logout(&message);
            return None;
        }
        let seq_num = self.check_header(&message)?;
        match message.msg_type() {
            "5" => {
                self.count(seq_num);
                self.has_logout = true;
                self.enter(Stage::LogoutReceived, "the client logged out");
            }
            "A" if message.flag(tags::RESET_SEQ_NUM_FLAG) && !message.flag(tags::POSS_DUP_FLAG) => {
                self.validate(&message)?;
                self.log_on(&message, false);
            }
            // A SequenceReset in reset mode applies whatever its own number is.
            "4" if !message.flag(tags::GAP_FILL_FLAG) => return self.process(message),
            // Both sides can have a gap at once, so a ResendRequest never waits for earlier messages.
            "2" if seq_num != self.next_incoming => {
                self.process(message);
                if seq_num > self.next_incoming {
                    self.queue(seq_num, None);
                }
            }
            _ if seq_num > self.next_incoming => self.queue(seq_num, Some(message)),
            _ if seq_num < self.next_incoming => self.receive_duplicate(&message),
            _ => {
                self.count(seq_num);
                return self.process(message);
            }
        }
        None
    }

    /// Records a garbled message. It may have been part of a resend, so the next message out of sequence causes a new
    /// ResendRequest. This happens once per sequence number, so that a message that is always garbled causes no loop.
    pub fn receive_garbled(&mut self) {
        self.outbox.metrics().invalid.inc();
        if std::mem::replace(&mut self.last_garbled, self.next_incoming) != self.next_incoming {
            self.gap = None;
        }
    }

    /// Processes the queued messages that are now in sequence, up to the first one for the application.
    pub fn next_queued(&mut self) -> Option<Message> {
        while self.stage == Stage::Active {
            let (seq_num, message) =
                self.queued.first_entry().filter(|it| *it.key() <= self.next_incoming)?.remove_entry();
            if seq_num == self.next_incoming {
                self.count(seq_num);
                self.last_dequeued = seq_num;
                if let Some(message) = message.and_then(|message| self.process(message)) {
                    return Some(message);
                }
            }
        }
        None
    }

    /// Handles only a Logout or a ResendRequest. Other messages do not advance the incoming sequence number, so the
    /// client resends them after its next Logon.
    fn receive_after_logout(&mut self, message: &Message) {
        match message.msg_type() {
            "5" if self.stage == Stage::LogoutSent => {
                self.count(message.seq_num());
                self.has_logout = true;
                self.close();
            }
            "2" => self.start_resend(message),
            _ => {}
        }
    }

    /// Returns the message's sequence number, or starts a logout if the header does not belong to this session.
    fn check_header(&mut self, message: &Message) -> Option<u64> {
        let version = message.get(tags::BEGIN_STRING).unwrap_or_default();
        let Some(seq_num) = message.number(tags::MSG_SEQ_NUM).filter(|number| *number <= SEQ_NUM_MAX) else {
            self.abort("MsgSeqNum is missing or invalid");
            return None;
        };
        let differs = |tag, expected| message.get(tag).is_some_and(|given| given != expected);
        let (own, client) = self.outbox.comp_ids();
        let is_foreign = differs(tags::SENDER_COMP_ID, client) || differs(tags::TARGET_COMP_ID, own);
        if version != VERSION {
            self.start_logout(&format!("Incorrect BeginString ({version})"));
            self.count(seq_num);
        } else if let Err(violation) = if is_foreign { Err(Violation::CompId) } else { check_times(message) } {
            self.start_logout(&violation.describe().2);
            self.invalid_header = Some((message.clone(), violation));
        } else {
            return Some(seq_num);
        }
        None
    }

    fn count(&mut self, seq_num: u64) {
        if seq_num == self.next_incoming {
            self.next_incoming += 1;
            self.gap = self.gap.filter(|(end, _)| *end > seq_num).map(|(end, _)| (end, Instant::now()));
        }
    }

    fn queue(&mut self, seq_num: u64, message: Option<Message>) {
        if self.queued.len() < QUEUED_MAX {
            self.queued.entry(seq_num).or_insert(message);
        }
        if self.gap.is_none_or(|(end, progress)| end < self.next_incoming || progress.elapsed() > RESEND_TIMEOUT) {
            self.gap = Some((seq_num, Instant::now()));
            let request = Body::new("2").with(tags::BEGIN_SEQ_NO, self.next_incoming).with(tags::END_SEQ_NO, 0);
            self.outbox.send_transient(&request);
        }
    }

    fn receive_duplicate(&mut self, message: &Message) {
        if !message.flag(tags::POSS_DUP_FLAG) {
            self.abort_too_low(message.seq_num());
        } else if message.msg_type() == "4" {
            // A gap fill can start at a message that was taken from the queue, and extend beyond it.
            if message.seq_num() <= self.last_dequeued {
                self.next_incoming = self.new_seq_num(message).unwrap_or(self.next_incoming);
            }
        } else if message.get(tags::ORIG_SENDING_TIME).is_none() {
            self.reject(message, Violation::MissingTag(tags::ORIG_SENDING_TIME));
        }
    }

    fn new_seq_num(&self, reset: &Message) -> Option<u64> {
        reset.number(tags::NEW_SEQ_NO).filter(|number| (self.next_incoming..=SEQ_NUM_MAX).contains(number))
    }

    fn process(&mut self, message: Message) -> Option<Message> {
        self.validate(&message)?;
        match message.msg_type() {
            "0" => {}
            "1" => {
                self.outbox.send_transient(&Body::new("0").with_some(tags::TEST_REQ_ID, message.get(tags::TEST_REQ_ID)))
            }
            "2" => self.start_resend(&message),
            "3" | "j" => {
                let text: String = message.get(tags::TEXT).unwrap_or_default().chars().take(LOGGED_TEXT_MAX).collect();
                let (seq_num, tag) = (message.number(tags::REF_SEQ_NUM), message.number(tags::REF_TAG_ID));
                tracing::warn!(seq_num, tag, text, "the client rejected a message");
            }
            "4" => match self.new_seq_num(&message) {
                Some(seq_num) => self.next_incoming = seq_num,
                None => self.reject(&message, Violation::OutOfRange(None)),
            },
            "A" => self.start_logout("the session is already logged on"),
            _ => return Some(message),
        }
        None
    }

    fn start_resend(&mut self, request: &Message) {
        let first = request.number(tags::BEGIN_SEQ_NO).unwrap_or_default();
        let last = request.number(tags::END_SEQ_NO).filter(|last| *last != 0).unwrap_or(u64::MAX);
        if first == 0 || first > last || first > self.outbox.next_seq_num() {
            return self.reject(request, Violation::OutOfRange(Some(tags::BEGIN_SEQ_NO)));
        }
        self.outbox.start_resend(first, last);
    }

    fn validate(&mut self, message: &Message) -> Option<()> {
        self.dictionary.validate(message).map_err(|violation| self.reject(message, violation)).ok()
    }

    fn reject(&mut self, message: &Message, violation: Violation) {
        self.outbox.metrics().invalid.inc();
        self.outbox.send(reject::session(message, violation));
    }

    fn enter(&mut self, stage: Stage, reason: &str) {
        (self.stage, self.stage_since) = (stage, Instant::now());
        self.end_reason.get_or_insert_with(|| reason.to_owned());
    }

    /// Starts a logout, in which the requests in flight may finish.
    pub fn start_logout(&mut self, text: &str) {
        if self.stage == Stage::Active {
            self.enter(Stage::Draining, text);
        }
    }

    /// Continues a logout, if one has started. The caller must have stored a response to every request.
    pub fn continue_logout(&mut self) {
        match self.stage {
            Stage::LogoutReceived => self.close(),
            Stage::Draining => match self.invalid_header.take() {
                // A message that follows a gap cannot be counted, so it will be resent and must not be rejected.
                Some((message, violation)) if message.seq_num() <= self.next_incoming => {
                    self.reject(&message, violation);
                    self.count(message.seq_num());
                    self.send_logout(None);
                }
                _ => self.send_logout(self.end_reason.clone()),
            },
            Stage::Active | Stage::LogoutSent | Stage::Closed => {}
        }
    }

    fn send_logout(&mut self, text: Option<String>) {
        self.outbox.send_transient(&Body::new("5").with_some(tags::TEXT, text));
        (self.stage, self.stage_since) = (Stage::LogoutSent, Instant::now());
    }

    /// Sends a Logout and ends the connection without waiting.
    pub fn abort(&mut self, text: &str) {
        self.start_logout(text);
        if self.stage == Stage::Draining {
            self.send_logout(self.end_reason.clone());
        }
        self.close();
    }

    fn abort_too_low(&mut self, seq_num: u64) {
        self.abort(&format!("MsgSeqNum too low, expecting {} but received {seq_num}", self.next_incoming));
    }

    /// Ends the connection, and confirms the client's Logout if there was one.
    pub fn close(&mut self) {
        if std::mem::replace(&mut self.stage, Stage::Closed) == Stage::LogoutReceived {
            self.outbox.send_transient(&Body::new("5"));
        }
    }

    /// Restarts the timeout for the client's next message.
    pub fn note_activity(&mut self) {
        (self.last_received, self.test_request_at) = (Instant::now(), None);
    }

    /// Sends any Heartbeat or TestRequest that is due, and detects timeouts.
    pub fn tick(&mut self) {
        // The specification suggests 20% of the interval as the allowance for transmission.
        let timeout = self.heartbeat + self.heartbeat / 5;
        if self.stage != Stage::Active {
            if self.stage_since.elapsed() >= LOGOUT_TIMEOUT {
                if self.stage == Stage::Draining { self.send_logout(self.end_reason.clone()) } else { self.close() }
            }
        } else if let Some(sent) = self.test_request_at {
            if sent.elapsed() >= timeout {
                self.enter(Stage::Closed, "the client did not respond to a TestRequest");
            }
        } else if self.last_received.elapsed() >= timeout {
            self.outbox.send_transient(&Body::new("1").with(tags::TEST_REQ_ID, "TEST"));
            self.test_request_at = Some(Instant::now());
        } else if self.outbox.idle_time() >= self.heartbeat {
            self.outbox.send_transient(&Body::new("0"));
        }
    }
}
