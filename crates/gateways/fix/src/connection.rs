//! Drives one logged-on connection. Each turn of the loop processes the available input, stores one commit, and then
//! writes its messages together.

use std::io;
use std::time::Duration;

use bytes::{Buf as _, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use crate::codec::{BODY_BYTES_MAX, Body, Frame, Message, Timestamp, decode};
use crate::error::Error;
use crate::rate_limit::{Admission, RateLimit};
use crate::schedule::SessionDay;
use crate::session::{Session, Stage};
use crate::store::{Commit, Store};

/// The number of requests in flight at which the session stops reading.
pub const IN_FLIGHT_MAX: usize = 1_024;
/// The maximum size of one read.
const READ_BYTES: usize = 32 << 10;
/// The amount of unsent output above which the session stops reading requests and events.
const OUTPUT_BYTES_MAX: usize = 1 << 20;
/// The time after which a client that accepts no output is disconnected.
const SLOW_READER_TIMEOUT: Duration = Duration::from_secs(30);
/// The time allowed for the last output of a connection.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
/// The resolution of the session's timers.
const TICK: Duration = Duration::from_millis(100);
/// The time after which a turn stops processing input. Some requests wait for a query to the cluster, and a series of
/// them would otherwise delay earlier commands and their reports.
const INPUT_TIME_MAX: Duration = Duration::from_millis(5);
/// After each step of a resend, the session pauses for this multiple of the step's duration, up to [`TICK`]. A
/// client that repeats ResendRequests therefore takes about a quarter of a core at most.
const RESEND_PAUSE_FACTOR: u32 = 3;

/// Returns the reason why a session must be logged out now, if there is one.
pub type StopReason<'a> = dyn Fn() -> Option<&'static str> + Sync + 'a;

/// The messages that an application produced.
#[derive(Debug, Default)]
pub struct Responses {
    /// Messages that are stored, and resent after a ResendRequest.
    pub stored: Vec<Body>,
    /// Messages that are not stored. A ResendRequest gets a gap fill instead.
    pub transient: Vec<Body>,
    /// Whether a message rejects a request that could succeed if a next owner of the session processed it again.
    pub must_replicate: bool,
}

/// The layer above the session protocol. After an error, its state is discarded and only the stored state counts.
pub trait Application {
    /// Accepts the next valid request.
    async fn accept(&mut self, request: Message, is_throttled: bool) -> Result<(), Error>;

    /// Waits until [`Self::respond`] may make progress. This method must be cancel safe.
    async fn ready(&mut self) -> Result<(), Error>;

    /// Returns the messages that can be sent now.
    async fn respond(&mut self) -> Result<Responses, Error>;

    /// Returns the number of requests that have no response yet, and the sequence number of the oldest.
    fn in_flight(&self) -> Option<(usize, u64)>;

    /// Encodes the state.
    fn checkpoint(&mut self) -> Vec<u8>;

    /// Sets the MsgSeqNum of every request in flight to 1 after a sequence reset, so that these requests still precede
    /// all later ones.
    fn forget_seq_nums(&mut self);

    /// Records that the client has sent a message while no output was waiting, or has completed a logout.
    fn note_delivery(&mut self, has_logged_out: bool);
}

/// Reads a connection's first message. Fails if the connection starts with garbled or oversized input.
pub async fn first_message(stream: &mut (impl AsyncRead + Unpin), input: &mut BytesMut) -> Result<Message, Error> {
    loop {
        match decode(input) {
            Frame::Message(message) => return Ok(message),
            Frame::Garbled | Frame::Oversized => {
                return Err(Error::session("the first message is garbled or too large"));
            }
            Frame::Incomplete => {
                if read(stream, input).await.map_err(Error::Connection)? == 0 {
                    return Err(Error::Connection(io::ErrorKind::UnexpectedEof.into()));
                }
            }
        }
    }
}

async fn read(stream: &mut (impl AsyncRead + Unpin), input: &mut BytesMut) -> io::Result<usize> {
    input.reserve(READ_BYTES);
    stream.take(READ_BYTES as u64).read_buf(input).await
}

/// The bytes that are committed but not yet sent.
#[derive(Debug, Default)]
struct Output {
    bytes: BytesMut,
    /// The time since which the bytes have waited without a successful write, or `None` if everything is flushed.
    waiting_since: Option<Instant>,
}

impl Output {
    /// Writes some bytes, or flushes the stream after the last ones. This method is cancel safe.
    async fn write(&mut self, stream: &mut (impl AsyncWrite + Unpin)) -> io::Result<()> {
        if !self.bytes.is_empty() {
            match stream.write(&self.bytes).await? {
                0 => return Err(io::ErrorKind::WriteZero.into()),
                written => self.bytes.advance(written),
            }
            self.waiting_since = Some(Instant::now());
        }
        if self.bytes.is_empty() {
            stream.flush().await?;
            self.waiting_since = None;
        }
        Ok(())
    }
}

/// A session with its store and its application.
#[derive(Debug)]
pub struct Connection<A> {
    session: Session,
    store: Store,
    application: A,
    rate_limit: RateLimit,
    input: BytesMut,
    output: Output,
    /// The trading day that the commits record.
    pub day: SessionDay,
}

impl<A: Application> Connection<A> {
    /// Creates a connection. `input` holds the bytes that followed the Logon.
    pub fn new(session: Session, store: Store, application: A, rate_limit: RateLimit, input: BytesMut) -> Self {
        Self { day: store.day(), session, store, application, rate_limit, input, output: Output::default() }
    }

    /// Serves the session, and returns the reason why it ended. The session is logged out once `stop` returns a reason.
    pub async fn run(
        mut self,
        mut stream: impl AsyncRead + AsyncWrite + Unpin,
        stop: &StopReason<'_>,
    ) -> Result<String, Error> {
        let result = self.serve(&mut stream, stop).await;
        match result {
            Err(error) if !self.store.is_usable() => return Err(error),
            // The application may have stopped in the middle of a change, so only the Logout is committed.
            Err(ref error @ (Error::Cluster(_) | Error::Session(_))) => {
                self.session.abort(&error.client_text());
                let Commit { next_incoming, application, .. } = self.store.state().state();
                self.commit(next_incoming, application, false).await?;
            }
            _ => {}
        }
        // Release the store before writing the Logout, so that the client can log on again as soon as it receives it.
        drop(self.application);
        self.store.close().await?;
        let close = async {
            stream.write_all(&self.output.bytes).await?;
            stream.shutdown().await?;
            // Closing a socket with unread input resets the connection, which can discard the Logout.
            tokio::io::copy(&mut stream, &mut tokio::io::sink()).await
        };
        // The client may already have disconnected.
        let _ = timeout(CLOSE_TIMEOUT, close).await;
        result.map(|()| self.session.end_reason().to_owned())
    }

    async fn serve(&mut self, stream: impl AsyncRead + AsyncWrite, stop: &StopReason<'_>) -> Result<(), Error> {
        let (mut reader, mut writer) = tokio::io::split(stream);
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        self.apply_reset();
        self.checkpoint(false).await?;
        loop {
            let started = Instant::now();
            let needs_input = self.turn().await?;
            if started.elapsed() > TICK {
                // The client's messages were waiting unread, which must not count against its rate limit.
                self.rate_limit.refill(false);
            }
            if self.session.stage() == Stage::Closed {
                return Ok(());
            }
            self.store.advance()?;
            let (can_respond, has_backlog) = (self.can_respond(), !needs_input && self.can_accept());
            tokio::select! {
                written = self.output.write(&mut writer), if self.output.waiting_since.is_some() => {
                    written.map_err(Error::Connection)?;
                }
                read = read(&mut reader, &mut self.input), if needs_input => {
                    if read.map_err(Error::Connection)? == 0 {
                        self.session.close();
                    } else if self.output.waiting_since.is_none() {
                        self.application.note_delivery(false);
                    }
                }
                ready = self.application.ready(), if can_respond => ready?,
                () = tokio::task::yield_now(), if has_backlog => {}
                _ = ticks.tick() => self.tick(needs_input, stop)?,
            }
            self.rate_limit.refill(needs_input);
        }
    }

    fn tick(&mut self, is_reading: bool, stop: &StopReason<'_>) -> Result<(), Error> {
        if self.output.waiting_since.is_some_and(|since| since.elapsed() > SLOW_READER_TIMEOUT) {
            return Err(Error::session(format!("the client has not read its messages for {SLOW_READER_TIMEOUT:?}")));
        }
        if let Some(reason) = stop() {
            self.session.start_logout(reason);
        }
        if !is_reading {
            self.session.note_activity();
        }
        self.session.tick();
        Ok(())
    }

    fn can_send(&self) -> bool {
        self.output.bytes.len() < OUTPUT_BYTES_MAX && self.session.outbox.resend_range().is_none()
    }

    fn can_respond(&self) -> bool {
        self.can_send() && matches!(self.session.stage(), Stage::Active | Stage::LogoutReceived | Stage::Draining)
    }

    fn can_accept(&self) -> bool {
        let has_room = self.application.in_flight().is_none_or(|(count, _)| count < IN_FLIGHT_MAX);
        let is_open = matches!(self.session.stage(), Stage::Active | Stage::LogoutSent);
        self.can_send() && has_room && is_open && !self.rate_limit.is_paused()
    }

    /// Does all the work that is possible now. Returns whether the input is exhausted.
    async fn turn(&mut self) -> Result<bool, Error> {
        let needs_input = self.process_input().await?;
        if self.can_respond() {
            self.respond().await?;
            if self.application.in_flight().is_none() {
                self.session.continue_logout();
            }
        }
        if self.session.has_logged_out() {
            self.application.note_delivery(true);
        }
        if !self.session.outbox.is_empty() || self.session.stage() == Stage::Closed {
            self.checkpoint(false).await?;
        }
        if let Some(range) = self.session.outbox.resend_range().filter(|_| self.output.bytes.len() < OUTPUT_BYTES_MAX) {
            let started = Instant::now();
            let (messages, through) = self.store.messages(range).await?;
            self.session.outbox.resend(&messages, through);
            self.checkpoint(false).await?;
            sleep(TICK.min(started.elapsed() * RESEND_PAUSE_FACTOR)).await;
        }
        Ok(needs_input)
    }

    /// Sends the application's messages. They are committed at once, together with the state that they reflect.
    async fn respond(&mut self) -> Result<(), Error> {
        let Responses { stored, transient, must_replicate } = self.application.respond().await?;
        stored.into_iter().for_each(|body| self.session.outbox.send(body));
        transient.iter().for_each(|body| self.session.outbox.send_transient(body));
        if self.session.outbox.is_empty() { Ok(()) } else { self.checkpoint(must_replicate).await }
    }

    async fn process_input(&mut self) -> Result<bool, Error> {
        let started = Instant::now();
        while self.can_accept() && started.elapsed() < INPUT_TIME_MAX {
            let request = match self.session.next_queued() {
                Some(request) => Some(request),
                None => match decode(&mut self.input) {
                    Frame::Incomplete => return Ok(true),
                    frame => self.receive(frame),
                },
            };
            let admission = self.rate_limit.admit(request.as_ref());
            if self.apply_reset() {
                self.checkpoint(false).await?;
            }
            if let Some(request) = request {
                let is_throttled = admission != Admission::Accept;
                self.session.outbox.metrics().throttled.inc_by(is_throttled.into());
                self.application.accept(request, is_throttled).await?;
            }
            if admission == Admission::LogOut {
                if self.can_respond() {
                    self.respond().await?;
                }
                self.session.abort("rate limit exceeded");
            }
        }
        Ok(false)
    }

    fn receive(&mut self, frame: Frame) -> Option<Message> {
        let Frame::Message(message) = frame else {
            self.session.receive_garbled();
            if matches!(frame, Frame::Oversized) {
                self.session.abort(&format!("BodyLength exceeds the maximum of {BODY_BYTES_MAX}"));
            }
            return None;
        };
        tracing::trace!(fields = ?message, "received");
        self.session.outbox.metrics().received.inc();
        self.session.receive(message)
    }

    /// Returns whether the sequence numbers were reset since the last call.
    fn apply_reset(&mut self) -> bool {
        let was_reset = self.session.take_reset();
        if was_reset {
            self.store.reset();
            self.application.forget_seq_nums();
        }
        was_reset
    }

    async fn checkpoint(&mut self, must_replicate: bool) -> Result<(), Error> {
        let oldest = self.application.in_flight().map_or(u64::MAX, |(_, seq_num)| seq_num);
        let state = self.application.checkpoint();
        self.commit(oldest.min(self.session.next_incoming()), state, must_replicate).await
    }

    /// Stores the outbox's messages, and then appends them to the output. No other code adds to the output.
    async fn commit(&mut self, next_incoming: u64, application: Vec<u8>, must_replicate: bool) -> Result<(), Error> {
        let (messages, bytes) = self.session.outbox.take();
        // After a Reject, the client can resend the same request with a valid header.
        let must_replicate = must_replicate || messages.iter().any(|message| message.body.msg_type() == "3");
        let next_outgoing = self.session.outbox.next_seq_num();
        let SessionDay { date: day, start: Timestamp(day_start) } = self.day;
        let Timestamp(time) = Timestamp::now();
        let commit =
            Commit { next_incoming, next_outgoing, messages, application, day, day_start, time, ..Commit::default() };
        self.store.commit(commit, must_replicate).await?;
        self.output.bytes.extend_from_slice(&bytes);
        self.output.waiting_since.get_or_insert_with(Instant::now);
        Ok(())
    }
}
