//! Tests of registrations and their renewals.

use super::*;

const fn switch(seconds: u32, while_connected: bool) -> Body {
    Body::CancelAllAfter(pb::CancelAllAfter { account_id: 7, seconds, while_connected })
}

/// Passes a command to the timers, and returns it as it goes to the ledger.
fn send(timers: &mut CancelTimers, body: Body) -> Body {
    let mut commands = [with_random_id(body)];
    let prepared = timers.prepare(&mut commands).expect("within the limit");
    timers.note(&prepared.timers);
    commands[0].body.take().expect("a body")
}

/// Returns the renewal commands that are due, for a leader that holds no lease.
fn logged_renewals(timers: &mut CancelTimers) -> Vec<pb::Command> {
    timers.renewals(|_, _, _| false).unwrap_or_default().commands
}

/// Returns the renewals of the next `seconds` seconds.
async fn run(timers: &mut CancelTimers, seconds: u64, responds: bool) -> Vec<Body> {
    let (end, mut bodies) = (Instant::now() + Duration::from_millis(seconds * 1_000 + 10), Vec::new());
    while tokio::time::timeout_at(end, timers.due()).await.is_ok() {
        if responds {
            timers.detector.activity.note_read();
        }
        let renewals = logged_renewals(timers);
        if !renewals.is_empty() {
            timers.note_submitted();
        }
        bodies.extend(renewals.into_iter().filter_map(|command| command.body));
    }
    bodies
}

#[tokio::test(start_paused = true)]
async fn renewals_pause_while_the_client_is_silent() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    assert_eq!(send(&mut timers, switch(3, true)), session_timer(7, 0, 3));
    assert_eq!(run(&mut timers, 5, true).await, vec![session_timer(7, 0, 3); 5]);
    assert!(run(&mut timers, 2, false).await.len() <= 2);
    assert_eq!(run(&mut timers, 60, false).await, []);
    assert_eq!(run(&mut timers, 1, true).await, [session_timer(7, 0, 3)]);
}

#[tokio::test(start_paused = true)]
async fn a_switch_replaces_only_a_registration_by_the_same_command() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    send(&mut timers, switch(3, true));
    send(&mut timers, session_timer(7, 5, 3));
    assert_eq!(send(&mut timers, switch(60, false)), switch(60, false));
    assert_eq!(run(&mut timers, 1, true).await, [session_timer(7, 5, 3)]);
    send(&mut timers, session_timer(7, 5, 0));
    assert_eq!(run(&mut timers, 5, true).await, []);
}

#[tokio::test(start_paused = true)]
async fn a_rejection_ends_only_its_own_registration() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    let mut commands = [1, 2, 3].map(|session| with_random_id(session_timer(7, session, 3)));
    let prepared = timers.prepare(&mut commands).expect("within the limit");
    timers.note(&prepared.timers);
    send(&mut timers, session_timer(7, 1, 3));
    timers.forget_rejected(&prepared.timers, &[true, true, false]);
    assert_eq!(run(&mut timers, 1, true).await, [session_timer(7, 1, 3), session_timer(7, 3, 3)]);
}

#[tokio::test]
async fn a_session_has_a_limited_number_of_timers() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    let timer = |session| with_random_id(session_timer(7, session, 3));
    let mut commands: Vec<_> = (0..SESSION_TIMERS_MAX as u64).map(timer).collect();
    let prepared = timers.prepare(&mut commands).expect("within the limit");
    timers.note(&prepared.timers);
    assert!(timers.prepare(&mut [timer(0)]).is_ok(), "an existing timer can be changed");
    assert!(timers.prepare(&mut [timer(u64::MAX >> 1)]).is_err());
}

/// Returns the lease that the session gives an order.
fn lease_of_order(timers: &mut CancelTimers, account_id: u64, session_id: u64) -> Option<LeaseId> {
    let order = Body::NewOrder(pb::NewOrder { account_id, session_id, ..Default::default() });
    let changes = timers.prepare(&mut [with_random_id(order)]).expect("within the limit");
    changes.leases.first().copied().flatten()
}

#[tokio::test(start_paused = true)]
async fn an_order_belongs_to_the_lease_that_covers_it() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    send(&mut timers, session_timer(7, 5, 3));
    let of_session = lease_of_order(&mut timers, 7, 5).expect("a lease");
    assert_eq!([(7, 0), (7, 6), (8, 5)].map(|(account, it)| lease_of_order(&mut timers, account, it)), [None; 3]);
    send(&mut timers, switch(3, true));
    let of_account = lease_of_order(&mut timers, 7, 0).expect("a lease");
    assert_ne!(of_account, of_session);
    assert_eq!([5, 6].map(|session| lease_of_order(&mut timers, 7, session)), [Some(of_session), Some(of_account)]);

    let changes = timers.prepare(&mut [with_random_id(switch(60, false))]).expect("within the limit");
    timers.note(&changes.timers);
    assert_eq!((changes.releases.leases, lease_of_order(&mut timers, 7, 0)), (vec![Some(of_account)], None));
}

#[tokio::test(start_paused = true)]
async fn a_silent_client_loses_its_lease() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    send(&mut timers, switch(3, true));
    run(&mut timers, 9, true).await;
    assert!(lease_of_order(&mut timers, 7, 0).is_some() && !timers.has_lost_lease(None));
    run(&mut timers, 6, false).await;
    assert!(timers.has_lost_lease(None) && timers.has_lost_lease(Some(Duration::from_secs(6))));
}

#[tokio::test]
async fn only_the_same_client_and_session_resume_a_lease() {
    let [first, again, other_client, other_session] = [(1, 5), (1, 5), (2, 5), (1, 6)].map(|(client, session)| {
        let mut timers = CancelTimers::new(Activity::default(), Some(ClientId(client)));
        send(&mut timers, session_timer(7, session, 3));
        lease_of_order(&mut timers, 7, session).expect("a lease")
    });
    assert_eq!([again, other_client, other_session].map(|lease| lease == first), [true, false, false]);
}

#[tokio::test(start_paused = true)]
async fn a_stall_does_not_excuse_a_stale_lease() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    send(&mut timers, session_timer(7, 5, 3));
    for (seconds, stall, is_lost) in [(12, 12, false), (2, 14, true)] {
        tokio::time::advance(Duration::from_secs(seconds)).await;
        let stall = Some(Duration::from_secs(stall));
        assert_eq!(timers.has_lost_lease(stall), is_lost);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lease_that_the_leader_does_not_hold_has_at_most_three_commands_per_timeout() {
    let mut timers = CancelTimers::new(Activity::default(), None);
    send(&mut timers, session_timer(7, 5, 30));
    assert_eq!(run(&mut timers, 65, true).await.len(), 6);
}
