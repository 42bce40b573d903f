//! Cancel on disconnect: while a session's client responds, the node renews the leases that the session registered.
//!
//! The ledger owns the leases, and this module only renews them. The orders are therefore cancelled whether the client,
//! the connection or the leader fails. A frozen client's kernel keeps its connection open, so an open session is not
//! enough: the client must also send data, if only the responses to the node's HTTP/2 pings.
//!
//! The first renewal is a command that makes the leader hold the lease, and later renewals stay in the leader's memory.

mod renewal;
mod silence;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::sleep_until;

pub(crate) use self::renewal::{Renewal, submit_own};
pub use self::silence::SilenceDetector;
use crate::client_id::ClientId;
use crate::connection::Activity;
use crate::errors::ApiError;
use crate::limits::{HELD_RENEWAL_INTERVAL_MAX, RENEWALS_PER_TIMEOUT, SESSION_TIMERS_MAX};
use counterfoil_core::command::CancelAllAfter;
use counterfoil_core::trading::STALE_AFTER;
use counterfoil_core::types::{AccountId, LeaseId};
use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

/// A command that sets or clears a timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimerCommand {
    key: TimerKey,
    seconds: u32,
    while_connected: bool,
    /// The lease that the command names or, in a registration, that the session holds.
    lease: Option<LeaseId>,
    /// Whether the session did not hold `lease` before this command.
    is_new_lease: bool,
    /// Whether the command must not grant `lease` again.
    renew_only: bool,
    /// Identifies the command's request. The session numbers the requests that contain timer commands.
    request: u64,
    /// The command's index in its request.
    index: usize,
    /// The earliest time of the next command that renews the lease. It limits the history of rejected renewals.
    next_command: Option<Instant>,
}

/// An account id, with the session id of a `CancelSessionAfter` command or `None` for `CancelAllAfter`.
type TimerKey = (u64, Option<u64>);

impl TimerCommand {
    fn of(command: &pb::Command, request: u64, index: usize) -> Option<Self> {
        let (session, timer) = match command.body {
            Some(Body::CancelAllAfter(pb::CancelAllAfter { account_id, seconds, while_connected })) => {
                (None, pb::CancelSessionAfter { account_id, seconds, while_connected, ..Default::default() })
            }
            Some(Body::CancelSessionAfter(timer)) => (Some(timer.session_id), timer),
            _ => return None,
        };
        let pb::CancelSessionAfter { account_id, seconds, while_connected, lease_id, renew_only, .. } = timer;
        let key = (account_id, session);
        let lease = (lease_id != 0).then_some(LeaseId(lease_id));
        Some(Self {
            key,
            seconds,
            while_connected,
            lease,
            is_new_lease: false,
            renew_only,
            request,
            index,
            next_command: None,
        })
    }

    const fn is_registration(&self) -> bool {
        self.while_connected && self.seconds > 0
    }

    /// Returns the command that sets this timer, or this lease, to `seconds`.
    fn body(&self, seconds: u32) -> Body {
        session_timer(self.key.0, self.key.1.unwrap_or_default(), seconds)
    }

    /// Returns the command that renews this timer. Only an anonymous lease is granted again after its end.
    fn renewal(&self) -> Body {
        match (self.body(self.seconds), self.lease) {
            (Body::CancelSessionAfter(timer), Some(lease)) if !lease.is_anonymous() => {
                Body::CancelSessionAfter(pb::CancelSessionAfter { lease_id: lease.0, renew_only: true, ..timer })
            }
            (body, _) => body,
        }
    }
}

/// Returns the path of the field with which a command requests cancel on disconnect, if it does.
pub fn requesting_field(command: &pb::Command) -> Option<&'static str> {
    TimerCommand::of(command, 0, 0).filter(|timer| timer.while_connected).map(|timer| match timer.key {
        (_, None) => "cancel_all_after.while_connected",
        (_, Some(_)) => "cancel_session_after.while_connected",
    })
}

/// Commands that the node sends on behalf of a session, with the lease of each.
#[derive(Debug, Default)]
pub struct NodeCommands {
    /// The commands, with random ids.
    pub commands: Vec<pb::Command>,
    /// The lease of each command.
    pub leases: Vec<Option<LeaseId>>,
    /// Whether the leader holds the leases that the commands renew.
    pub holds_leases: bool,
}

impl NodeCommands {
    fn push(&mut self, body: Body, lease: Option<LeaseId>) {
        self.commands.push(with_random_id(body));
        self.leases.push(lease);
    }
}

/// The effect of one request on a session's timers and leases.
#[derive(Debug, Default)]
pub struct Changes {
    /// The request's timer commands.
    pub timers: Vec<TimerCommand>,
    /// The lease to put each of the request's commands under. It is empty if the session has no registrations.
    pub leases: Vec<Option<LeaseId>>,
    /// The grants to execute before the request. The client's own commands have no effect if they are duplicates.
    pub grants: NodeCommands,
    /// The releases to execute after the request.
    pub releases: NodeCommands,
}

/// The timers and leases that one session renews.
#[derive(Debug)]
pub struct CancelTimers {
    /// The latest registration of each timer.
    registered: BTreeMap<TimerKey, TimerCommand>,
    /// The number of requests with timer commands so far.
    requests: u64,
    /// The time of the next renewal, or `None` if there are no timers.
    next_renewal: Option<Instant>,
    /// The time at which the first lease ends unless it is renewed, or `None` if there are no leases.
    first_lease_end: Option<Instant>,
    detector: SilenceDetector,
    client: Option<ClientId>,
}

impl CancelTimers {
    /// Creates the timers of a session on the connection that has this activity.
    pub fn new(activity: Activity, client: Option<ClientId>) -> Self {
        Self {
            registered: BTreeMap::new(),
            requests: 0,
            next_renewal: None,
            first_lease_end: None,
            detector: SilenceDetector::new(activity),
            client,
        }
    }

    /// Returns the effect of a request. Also rewrites each `CancelAllAfter` with `while_connected` to
    /// `CancelSessionAfter` for session 0. A command with zero seconds is not rewritten, because it already disables both
    /// the switch and that timer.
    ///
    /// # Errors
    /// Returns an error if the session would have too many timers, or two leases for one timer.
    pub fn prepare(&mut self, commands: &mut [pb::Command]) -> Result<Changes, ApiError> {
        let timers: Vec<_> =
            commands.iter().enumerate().filter_map(|(index, it)| TimerCommand::of(it, self.requests, index)).collect();
        let mut changes = Changes { timers, ..Changes::default() };
        if changes.timers.is_empty() && self.registered.is_empty() {
            return Ok(changes);
        }
        changes.leases = vec![None; commands.len()];
        // The leases that the session holds after this request, for each timer that the request sets.
        let mut held = BTreeMap::new();
        if !changes.timers.is_empty() {
            self.admit(&changes.timers)?;
            commands.iter_mut().for_each(rewrite_registration);
            held = self.assign_leases(&mut changes)?;
        }
        let lease_of = |key| held.get(&key).copied().unwrap_or_else(|| self.registered.get(&key)?.lease);
        for (command, lease) in commands.iter().zip(&mut changes.leases) {
            if let Some(
                Body::NewOrder(pb::NewOrder { account_id, session_id, lease_id: 0, keep_on_disconnect: false, .. })
                | Body::MassQuote(pb::MassQuote { account_id, session_id, lease_id: 0, .. }),
            ) = &command.body
            {
                let sessions = [Some(*session_id), Some(0), None];
                *lease = sessions.into_iter().find_map(|session| lease_of((*account_id, session)));
            }
        }
        Ok(changes)
    }

    /// Counts a request that has timer commands, unless it would exceed the limit.
    fn admit(&mut self, timers: &[TimerCommand]) -> Result<(), Invalid> {
        let added = timers.iter().filter(|it| it.is_registration() && !self.registered.contains_key(&it.key));
        if self.registered.len() + added.count() > SESSION_TIMERS_MAX {
            let message = format!("would give the session more than {SESSION_TIMERS_MAX} cancel-on-disconnect timers");
            return Err(Invalid::new("commands", Reason::TooMany, message));
        }
        self.requests += 1;
        Ok(())
    }

    /// Gives each registration a lease. Returns the lease that each of the request's timers has afterwards.
    fn assign_leases(&self, changes: &mut Changes) -> Result<BTreeMap<TimerKey, Option<LeaseId>>, Invalid> {
        let mut held = BTreeMap::new();
        let mut replaced = Vec::new();
        for timer in &mut changes.timers {
            let before = held.get(&timer.key).copied().unwrap_or_else(|| self.registered.get(&timer.key)?.lease);
            if before.zip(timer.lease).is_some_and(|(held, named)| held != named) {
                let field = format!("commands[{}].cancel_session_after.lease_id", timer.index);
                let message = "differs from the lease that the session holds for this account and session_id";
                return Err(Invalid::not_allowed(&field, message));
            }
            let is_disabling = timer.seconds == 0 && timer.key.1.is_some();
            if timer.lease.is_none() && (timer.is_registration() || is_disabling) {
                timer.lease =
                    before.or_else(|| timer.is_registration().then(|| anonymous_lease(self.client, timer.key)));
                changes.leases[timer.index] = timer.lease;
            }
            timer.is_new_lease = timer.lease != before;
            if timer.is_registration() {
                let grant = if timer.renew_only { timer.renewal() } else { timer.body(timer.seconds) };
                changes.grants.push(grant, timer.lease);
            }
            replaced.extend(before.map(|lease| (*timer, lease)));
            held.insert(timer.key, timer.lease.filter(|_| timer.is_registration()));
        }
        for (timer, lease) in replaced {
            // A command that names the lease has left it to the client's own renewals.
            let is_taken_over = timer.lease == Some(lease) && timer.seconds > 0 && !timer.while_connected;
            if held[&timer.key] != Some(lease) && !is_taken_over {
                changes.releases.push(timer.body(0), Some(lease));
            }
        }
        Ok(held)
    }

    /// Returns whether these commands could stop a renewal.
    pub fn may_be_stopped_by(&self, commands: &[pb::Command]) -> bool {
        !self.registered.is_empty() && commands.iter().any(|command| TimerCommand::of(command, 0, 0).is_some())
    }

    /// Starts or stops renewals. Pass only the commands of a valid request, because one invalid command would
    /// invalidate every later batch of renewals.
    pub fn note(&mut self, commands: &[TimerCommand]) {
        for &command in commands {
            self.registered.remove(&command.key);
            if command.is_registration() {
                self.insert(command);
            }
        }
        self.stop_if_empty();
    }

    /// Stops renewing the timers that were registered by a request's rejected commands. A timer that a later command
    /// has registered again is still renewed. So is a lease that could not be resumed: it has ended, and the
    /// session's orders must still be put under it and rejected. Returns the releases of the anonymous leases that the node
    /// may have granted for the rejected commands.
    pub fn forget_rejected(&mut self, commands: &[TimerCommand], rejections: &[bool]) -> NodeCommands {
        let mut releases = NodeCommands::default();
        for command in commands.iter().filter(|it| !it.renew_only && rejections.get(it.index) == Some(&true)) {
            let is_same = |it: &TimerCommand| (it.request, it.index) == (command.request, command.index);
            if self.registered.get(&command.key).is_some_and(is_same) {
                self.registered.remove(&command.key);
                if command.is_new_lease && command.lease.is_some_and(LeaseId::is_anonymous) {
                    releases.push(command.body(0), command.lease);
                }
            }
        }
        self.stop_if_empty();
        releases
    }

    fn stop_if_empty(&mut self) {
        if self.registered.is_empty() {
            (self.next_renewal, self.first_lease_end) = (None, None);
        }
    }

    /// Registers a timer. This can make the next renewal earlier, but never later.
    fn insert(&mut self, command: TimerCommand) {
        self.registered.insert(command.key, command);
        self.next_renewal = self.next_renewal.into_iter().chain([renewal_time(command.seconds)]).min();
        self.first_lease_end = self.first_lease_end.into_iter().chain(lease_end(&command)).min();
    }

    /// Waits until [`Self::has_lost_lease`] and [`Self::renewals`] must be called.
    pub async fn due(&self) {
        let Some(renewal) = self.next_renewal else { return std::future::pending().await };
        let check = self.detector.next_check;
        sleep_until(if self.detector.is_silent() { check } else { check.min(renewal) }).await;
    }

    /// Returns whether a lease has gone without a renewal for its whole timeout. The client must learn that its orders
    /// may have been cancelled. The time `since_stall` does not count for a client that responds, because the ledger
    /// extends the lease, unless it is stale.
    pub fn has_lost_lease(&self, since_stall: Option<Duration>) -> bool {
        let excused = since_stall.filter(|_| !self.detector.is_silent()).unwrap_or(Duration::ZERO);
        let excused = excused.min(Duration::from_nanos(STALE_AFTER));
        self.first_lease_end.is_some_and(|end| end + excused <= Instant::now())
    }

    /// Stops all renewals.
    pub fn clear(&mut self) {
        self.registered.clear();
        self.stop_if_empty();
    }

    /// Returns the renewal commands, or `None` if no renewal is due or the client is silent. A lease needs no command if
    /// `renew_held`, which receives its timeout in seconds, renews it in memory.
    pub fn renewals(&mut self, mut renew_held: impl FnMut(AccountId, LeaseId, u32) -> bool) -> Option<NodeCommands> {
        let now = Instant::now();
        if self.detector.next_check <= now {
            self.detector.check();
        }
        if self.detector.is_silent() || self.next_renewal.is_none_or(|due| due > now) {
            return None;
        }
        let mut renewals = NodeCommands { holds_leases: true, ..NodeCommands::default() };
        for (&(account_id, _), timer) in &mut self.registered {
            let is_renewed = timer.lease.is_some_and(|lease| renew_held(AccountId(account_id), lease, timer.seconds));
            let is_early = timer.next_command.is_some_and(|next| now < next);
            if !is_renewed && !is_early {
                let interval = Duration::from_secs(timer.seconds.into()) / RENEWALS_PER_TIMEOUT;
                timer.next_command = (interval > HELD_RENEWAL_INTERVAL_MAX).then(|| now + interval);
                renewals.push(timer.renewal(), timer.lease);
            }
        }
        self.schedule();
        Some(renewals)
    }

    /// Records that the renewals were queued.
    pub fn note_submitted(&mut self) {
        self.first_lease_end = self.registered.values().filter_map(lease_end).min();
        self.schedule();
    }

    fn schedule(&mut self) {
        let shortest = self.registered.values().map(|command| command.seconds).min();
        let latest = Instant::now() + HELD_RENEWAL_INTERVAL_MAX;
        self.next_renewal = shortest.map(|seconds| renewal_time(seconds).min(latest));
    }
}

/// Rewrites a registration by `CancelAllAfter`. An invalid command stays as it is, so that the error names the field
/// that the client sent.
fn rewrite_registration(command: &mut pb::Command) {
    if let Some(Body::CancelAllAfter(it)) = command.body
        && it.while_connected
        && it.account_id != 0
        && (1..=CancelAllAfter::SECONDS_MAX).contains(&it.seconds)
    {
        command.body = Some(session_timer(it.account_id, 0, it.seconds));
    }
}

/// Returns the lease of a registration that names none.
fn anonymous_lease(client: Option<ClientId>, key: TimerKey) -> LeaseId {
    client.map_or_else(|| LeaseId::anonymous(machine::random()), |client| client.lease(key.1))
}

fn renewal_time(seconds: u32) -> Instant {
    Instant::now() + Duration::from_secs(seconds.into()) / RENEWALS_PER_TIMEOUT
}

/// Returns the time at which a registration's lease ends if it is renewed now.
fn lease_end(command: &TimerCommand) -> Option<Instant> {
    command.lease.map(|_| Instant::now() + Duration::from_secs(command.seconds.into()))
}

const fn session_timer(account_id: u64, session_id: u64, seconds: u32) -> Body {
    let timer = pb::CancelSessionAfter {
        account_id,
        session_id,
        seconds,
        while_connected: true,
        lease_id: 0,
        renew_only: false,
    };
    Body::CancelSessionAfter(timer)
}

fn with_random_id(body: Body) -> pb::Command {
    let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
    pb::Command { id: id.to_be_bytes().to_vec().into(), linked: false, body: Some(body) }
}
