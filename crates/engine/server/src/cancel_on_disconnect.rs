//! Cancel on disconnect: while a session's client responds, the node renews the timers that the session registered.
//!
//! The ledger owns the timers, and this module only resets them. The orders are therefore cancelled whether the client,
//! the connection or the leader fails. A frozen client's kernel keeps its connection open, so an open session is not
//! enough: the client must also send data, if only the responses to the node's HTTP/2 pings.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::sleep_until;

use crate::connection::Activity;
use crate::errors::ApiError;
use crate::limits::{SESSION_TIMERS_MAX, SILENCE_MAX};
use counterfoil_core::command::CancelAllAfter;
use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

/// Renewals per timeout period, so that one or two may be late.
const RENEWALS_PER_TIMEOUT: u32 = 3;

/// The number of checks for data from the client per [`SILENCE_MAX`].
const SILENT_CHECKS_MAX: u32 = 8;

/// The first feature level that has session timers. Below it, the node renews the account's dead man's switch.
const LEVEL_SESSION_TIMERS: u32 = 3;

/// Detects a connection on which nothing arrives. It counts checks instead of measuring time, so that a stall of this
/// node does not look like silence of the client.
#[derive(Debug)]
pub struct SilenceDetector {
    activity: Activity,
    reads: u64,
    silent_checks: u32,
    next_check: Instant,
}

impl SilenceDetector {
    /// Starts to watch a connection.
    pub fn new(activity: Activity) -> Self {
        Self { activity, reads: 0, silent_checks: 0, next_check: Instant::now() }
    }

    /// Waits until the client has been silent for [`SILENCE_MAX`].
    pub async fn silence(mut self) {
        while !self.is_silent() {
            sleep_until(self.next_check).await;
            self.check();
        }
    }

    fn check(&mut self) {
        let reads = self.activity.reads();
        let has_read = std::mem::replace(&mut self.reads, reads) != reads;
        self.silent_checks = if has_read { 0 } else { self.silent_checks.saturating_add(1) };
        self.next_check = Instant::now() + SILENCE_MAX / SILENT_CHECKS_MAX;
    }

    const fn is_silent(&self) -> bool {
        self.silent_checks >= SILENT_CHECKS_MAX
    }
}

/// A command that sets or clears a timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimerCommand {
    key: TimerKey,
    seconds: u32,
    while_connected: bool,
    /// Identifies the command's request. The session numbers the requests that contain timer commands.
    request: u64,
    /// The command's index in its request.
    index: usize,
}

/// An account id, with the session id of a `CancelSessionAfter` command or `None` for `CancelAllAfter`.
type TimerKey = (u64, Option<u64>);

impl TimerCommand {
    fn of(command: &pb::Command, request: u64, index: usize) -> Option<Self> {
        let (key, seconds, while_connected) = match command.body {
            Some(Body::CancelAllAfter(it)) => ((it.account_id, None), it.seconds, it.while_connected),
            Some(Body::CancelSessionAfter(it)) => {
                ((it.account_id, Some(it.session_id)), it.seconds, it.while_connected)
            }
            _ => return None,
        };
        Some(Self { key, seconds, while_connected, request, index })
    }
}

/// Returns the path of the field with which a command requests cancel on disconnect, if it does.
pub fn requesting_field(command: &pb::Command) -> Option<&'static str> {
    TimerCommand::of(command, 0, 0).filter(|timer| timer.while_connected).map(|timer| match timer.key {
        (_, None) => "cancel_all_after.while_connected",
        (_, Some(_)) => "cancel_session_after.while_connected",
    })
}

/// The timers that one session renews.
#[derive(Debug)]
pub struct CancelTimers {
    /// The latest registration of each timer. A timer with a timeout of zero is disabled by the next renewal.
    registered: BTreeMap<TimerKey, TimerCommand>,
    /// The number of requests with timer commands so far.
    requests: u64,
    /// Whether the `CancelAllAfter` timers were registered while the cluster was below [`LEVEL_SESSION_TIMERS`]. They
    /// then use the accounts' dead man's switches instead of session timers.
    uses_switches: bool,
    /// The time of the next renewal, or `None` if there are no timers.
    next_renewal: Option<Instant>,
    detector: SilenceDetector,
}

impl CancelTimers {
    /// Creates the timers of a session on the connection that has this activity.
    pub fn new(activity: Activity) -> Self {
        let detector = SilenceDetector::new(activity);
        Self { registered: BTreeMap::new(), requests: 0, uses_switches: false, next_renewal: None, detector }
    }

    /// Returns the timer commands of a request. If the feature level supports session timers, also rewrites each
    /// `CancelAllAfter` with `while_connected` to set session timer 0 instead of the dead man's switch. A command with
    /// zero seconds is not rewritten, because it already disables both the switch and that timer.
    ///
    /// # Errors
    /// Returns an error if the session would have too many timers.
    pub fn prepare(
        &mut self,
        commands: &mut [pb::Command],
        level: impl FnOnce() -> u32,
    ) -> Result<Vec<TimerCommand>, ApiError> {
        let timers: Vec<_> =
            commands.iter().enumerate().filter_map(|(index, it)| TimerCommand::of(it, self.requests, index)).collect();
        if timers.is_empty() {
            return Ok(timers);
        }
        self.requests += 1;
        let added = timers.iter().filter(|it| it.while_connected && it.seconds > 0);
        if self.registered.len() + added.filter(|it| !self.registered.contains_key(&it.key)).count()
            > SESSION_TIMERS_MAX
        {
            let message = format!("would give the session more than {SESSION_TIMERS_MAX} cancel-on-disconnect timers");
            return Err(Invalid::new("commands", Reason::TooMany, message).into());
        }
        if self.registered.is_empty() {
            self.uses_switches = level() < LEVEL_SESSION_TIMERS;
        }
        for command in commands.iter_mut().filter(|_| !self.uses_switches) {
            // An invalid command stays as it is, so that the error names the field that the client sent.
            if let Some(Body::CancelAllAfter(it)) = command.body
                && it.while_connected
                && it.account_id != 0
                && (1..=CancelAllAfter::SECONDS_MAX).contains(&it.seconds)
            {
                command.body = Some(session_timer(it.account_id, 0, it.seconds));
            }
        }
        Ok(timers)
    }

    /// Returns whether these commands could stop a renewal.
    pub fn may_be_stopped_by(&self, commands: &[pb::Command]) -> bool {
        !self.registered.is_empty() && commands.iter().any(|command| TimerCommand::of(command, 0, 0).is_some())
    }

    /// Starts or stops renewals. Pass only the commands of a valid request, because one invalid command would
    /// invalidate every later batch of renewals.
    pub fn note(&mut self, commands: &[TimerCommand]) {
        for &command in commands {
            let TimerCommand { key, seconds, while_connected, .. } = command;
            let was_renewed = self.registered.remove(&key).is_some();
            if while_connected && seconds > 0 {
                self.insert(command);
            } else if was_renewed && !while_connected && key.1.is_none() && !self.uses_switches {
                // This `CancelAllAfter` ends the renewals, but sets only the dead man's switch. Disable session timer 0
                // too. Otherwise that timer would fire, because the client does not renew it in its next session
                // either.
                self.insert(TimerCommand { seconds: 0, ..command });
            }
        }
        self.next_renewal = self.next_renewal.filter(|_| !self.registered.is_empty());
    }

    /// Stops renewing the timers that were registered by a request's rejected commands. A timer that a later command
    /// has registered again is still renewed.
    pub fn forget_rejected(&mut self, commands: &[TimerCommand], rejections: &[bool]) {
        for command in commands.iter().filter(|it| rejections.get(it.index) == Some(&true)) {
            if self.registered.get(&command.key) == Some(command) {
                self.registered.remove(&command.key);
            }
        }
        self.next_renewal = self.next_renewal.filter(|_| !self.registered.is_empty());
    }

    /// Registers a timer. This can make the next renewal earlier, but never later.
    fn insert(&mut self, command: TimerCommand) {
        self.registered.insert(command.key, command);
        let due = renewal_time(command.seconds);
        self.next_renewal = Some(self.next_renewal.map_or(due, |next| next.min(due)));
    }

    /// Waits until [`Self::renewals`] must be called.
    pub async fn due(&self) {
        let Some(renewal) = self.next_renewal else { return std::future::pending().await };
        let check = self.detector.next_check;
        sleep_until(if self.detector.is_silent() { check } else { check.min(renewal) }).await;
    }

    /// Returns the renewal commands. There are none if no renewal is due, or if the client is silent. Commands that
    /// disable a timer or a switch are needed only once, but every call returns them until [`Self::note_submitted`] is
    /// called.
    pub fn renewals(&mut self, level: u32) -> Vec<pb::Command> {
        let now = Instant::now();
        if self.detector.next_check <= now {
            self.detector.check();
        }
        if self.detector.is_silent() || self.next_renewal.is_none_or(|due| due > now) {
            return Vec::new();
        }
        let keeps_switches = self.uses_switches && level < LEVEL_SESSION_TIMERS;
        let mut bodies = Vec::with_capacity(self.registered.len());
        for (&(account_id, session), &TimerCommand { seconds, .. }) in &self.registered {
            if session.is_none() && self.uses_switches {
                // After an upgrade, the switch is disabled and the session timer takes over.
                let seconds = if keeps_switches { seconds } else { 0 };
                bodies.push(Body::CancelAllAfter(pb::CancelAllAfter { account_id, seconds, while_connected: true }));
            }
            if session.is_some() || !keeps_switches {
                bodies.push(session_timer(account_id, session.unwrap_or_default(), seconds));
            }
        }
        self.schedule();
        bodies.into_iter().map(with_random_id).collect()
    }

    /// Records that the renewals for this feature level were queued.
    pub fn note_submitted(&mut self, level: u32) {
        self.uses_switches &= level < LEVEL_SESSION_TIMERS;
        self.registered.retain(|_, command| command.seconds > 0);
        self.schedule();
    }

    fn schedule(&mut self) {
        // Treat a timeout of zero (a timer to disable) as one second, so that an overloaded node does not retry in a
        // busy loop.
        self.next_renewal = self.registered.values().map(|command| command.seconds.max(1)).min().map(renewal_time);
    }
}

fn renewal_time(seconds: u32) -> Instant {
    Instant::now() + Duration::from_secs(u64::from(seconds)) / RENEWALS_PER_TIMEOUT
}

const fn session_timer(account_id: u64, session_id: u64, seconds: u32) -> Body {
    Body::CancelSessionAfter(pb::CancelSessionAfter { account_id, session_id, seconds, while_connected: true })
}

fn with_random_id(body: Body) -> pb::Command {
    let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
    pb::Command { id: id.to_be_bytes().to_vec().into(), linked: false, body: Some(body) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn switch(seconds: u32, while_connected: bool) -> Body {
        Body::CancelAllAfter(pb::CancelAllAfter { account_id: 7, seconds, while_connected })
    }

    /// Passes a command to the timers, and returns it as it goes to the ledger.
    fn send(timers: &mut CancelTimers, body: Body, level: u32) -> Body {
        let mut commands = [with_random_id(body)];
        let prepared = timers.prepare(&mut commands, || level).expect("within the limit");
        timers.note(&prepared);
        commands[0].body.take().expect("a body")
    }

    /// Returns the renewals of the next `seconds` seconds.
    async fn run(timers: &mut CancelTimers, seconds: u64, level: u32, responds: bool) -> Vec<Body> {
        let (end, mut bodies) = (Instant::now() + Duration::from_millis(seconds * 1_000 + 10), Vec::new());
        while tokio::time::timeout_at(end, timers.due()).await.is_ok() {
            if responds {
                timers.detector.activity.note_read();
            }
            let renewals = timers.renewals(level);
            if !renewals.is_empty() {
                timers.note_submitted(level);
            }
            bodies.extend(renewals.into_iter().filter_map(|command| command.body));
        }
        bodies
    }

    #[tokio::test(start_paused = true)]
    async fn renewals_pause_while_the_client_is_silent() {
        let mut timers = CancelTimers::new(Activity::default());
        assert_eq!(send(&mut timers, switch(3, true), 3), session_timer(7, 0, 3));
        assert_eq!(run(&mut timers, 5, 3, true).await, vec![session_timer(7, 0, 3); 5]);
        assert!(run(&mut timers, 2, 3, false).await.len() <= 2);
        assert_eq!(run(&mut timers, 60, 3, false).await, []);
        assert_eq!(run(&mut timers, 1, 3, true).await, [session_timer(7, 0, 3)]);
    }

    #[tokio::test(start_paused = true)]
    async fn an_upgrade_moves_a_registration_from_the_switch_to_the_session_timer() {
        let mut timers = CancelTimers::new(Activity::default());
        assert_eq!(send(&mut timers, switch(3, true), 2), switch(3, true));
        assert_eq!(run(&mut timers, 1, 2, true).await, [switch(3, true)]);
        let expected = [switch(0, true), session_timer(7, 0, 3), session_timer(7, 0, 3)];
        assert_eq!(run(&mut timers, 2, 3, true).await, expected);
    }

    #[tokio::test(start_paused = true)]
    async fn a_switch_replaces_only_a_registration_by_the_same_command() {
        let mut timers = CancelTimers::new(Activity::default());
        send(&mut timers, switch(3, true), 3);
        send(&mut timers, session_timer(7, 5, 3), 3);
        assert_eq!(send(&mut timers, switch(60, false), 3), switch(60, false));
        let expected = [session_timer(7, 0, 0), session_timer(7, 5, 3), session_timer(7, 5, 3)];
        assert_eq!(run(&mut timers, 1, 3, true).await, expected);
        send(&mut timers, session_timer(7, 5, 0), 3);
        assert_eq!(run(&mut timers, 5, 3, true).await, []);
    }

    #[tokio::test(start_paused = true)]
    async fn a_disabling_command_is_repeated_until_it_is_submitted() {
        let cases = [(2, None, switch(0, true)), (3, Some(switch(60, false)), session_timer(7, 0, 0))];
        for (level, replacement, disabling) in cases {
            let mut timers = CancelTimers::new(Activity::default());
            for body in [switch(3, true)].into_iter().chain(replacement) {
                send(&mut timers, body, level);
            }
            tokio::time::advance(Duration::from_secs(1)).await;
            assert_eq!(timers.renewals(3)[0].body.as_ref(), Some(&disabling));
            assert_eq!(timers.renewals(3), [], "the retry waits");
            let later = run(&mut timers, 3, 3, true).await;
            assert_eq!(later.iter().filter(|body| **body == disabling).count(), 1);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_rejection_ends_only_its_own_registration() {
        let mut timers = CancelTimers::new(Activity::default());
        let mut commands = [1, 2, 3].map(|session| with_random_id(session_timer(7, session, 3)));
        let prepared = timers.prepare(&mut commands, || 3).expect("within the limit");
        timers.note(&prepared);
        send(&mut timers, session_timer(7, 1, 3), 3);
        timers.forget_rejected(&prepared, &[true, true, false]);
        assert_eq!(run(&mut timers, 1, 3, true).await, [session_timer(7, 1, 3), session_timer(7, 3, 3)]);
    }

    #[tokio::test]
    async fn a_session_has_a_limited_number_of_timers() {
        let mut timers = CancelTimers::new(Activity::default());
        let timer = |session| with_random_id(session_timer(7, session, 3));
        let mut commands: Vec<_> = (0..SESSION_TIMERS_MAX as u64).map(timer).collect();
        let prepared = timers.prepare(&mut commands, || 3).expect("within the limit");
        timers.note(&prepared);
        assert!(timers.prepare(&mut [timer(0)], || 3).is_ok(), "an existing timer can be changed");
        assert!(timers.prepare(&mut [timer(u64::MAX >> 1)], || 3).is_err());
    }
}
