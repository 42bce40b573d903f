//! The simulated machine: threads run in lockstep, and the seed determines time and randomness.
//!
//! Each thread of a node is an OS thread with its own stack, but only one thread runs at a time. A thread that blocks
//! yields to the simulation thread. A task on the node's runtime resumes the thread when it is woken or its timeout
//! expires. A crash drops the runtime and its tasks, and each dropped task terminates its thread by unwinding.

use std::any::Any;
use std::collections::HashMap;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use counterfoil_machine::{self as machine, Body, Machine, Turns};
use counterfoil_rng::Rng;
use tokio::runtime::{Handle, Id};

use crate::interpose;

/// The start time of every simulation: 2027-01-01 00:00:00 UTC, in Unix seconds.
const EPOCH_SECONDS: u64 = 1_798_761_600;

/// Locks a mutex, ignoring poisoning: no holder panics in the middle of an update.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The side that is allowed to run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Simulation,
    Thread,
}

/// The condition that a yielding thread waits for.
#[derive(Debug, Clone, Copy)]
enum WaitReason {
    /// A wake-up, or the optional timeout.
    Woken(Option<Duration>),
    /// The end of a sleep. Wake-ups do not interrupt it.
    Time(Duration),
    /// Nothing, because the thread has exited.
    Ended,
}

#[derive(Debug)]
struct State {
    turn: Side,
    wait_reason: WaitReason,
    /// Whether the thread was woken since it last ran.
    woken: bool,
    /// Whether the thread must terminate.
    killed: bool,
    /// The waker of the task that resumes the thread.
    task: Option<Waker>,
}

/// Passes control between one thread and the simulation thread.
#[derive(Debug)]
struct Baton {
    state: Mutex<State>,
    changed: Condvar,
}

impl Wake for Baton {
    fn wake(self: Arc<Self>) {
        let mut state = lock(&self.state);
        state.woken = true;
        if let Some(task) = state.task.take() {
            drop(state);
            task.wake();
        }
    }
}

/// The panic payload with which a killed thread unwinds.
struct Killed;

impl Baton {
    fn new() -> Arc<Self> {
        let state = State {
            turn: Side::Simulation,
            wait_reason: WaitReason::Time(Duration::ZERO),
            woken: false,
            killed: false,
            task: None,
        };
        Arc::new(Self { state: Mutex::new(state), changed: Condvar::new() })
    }

    fn yield_to(&self, mut state: MutexGuard<'_, State>, to: Side) {
        let me = state.turn;
        state.turn = to;
        // Unlock first. Otherwise the other side would wake only to block on the lock.
        drop(state);
        self.changed.notify_all();
        let mut state = lock(&self.state);
        while state.turn != me {
            state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
        }
    }

    /// Runs the thread until it blocks, and returns what it waits for.
    fn run(&self) -> WaitReason {
        self.yield_to(lock(&self.state), Side::Thread);
        lock(&self.state).wait_reason
    }

    /// Yields from the thread to the simulation until `wait_reason` is satisfied. Returns whether the thread was woken.
    fn wait(&self, wait_reason: WaitReason) -> bool {
        if std::thread::panicking() {
            // The thread is unwinding and must not block.
            return true;
        }
        let mut state = lock(&self.state);
        if !state.killed {
            state.wait_reason = wait_reason;
            self.yield_to(state, Side::Simulation);
            state = lock(&self.state);
        }
        if state.killed {
            drop(state);
            resume_unwind(Box::new(Killed));
        }
        std::mem::take(&mut state.woken)
    }

    fn poll_woken(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = lock(&self.state);
        if state.woken {
            return Poll::Ready(());
        }
        state.task = Some(context.waker().clone());
        Poll::Pending
    }
}

/// The thread's handle to its baton.
struct ThreadHandle(Arc<Baton>);

impl Turns for ThreadHandle {
    fn waker(&self) -> Waker {
        Waker::from(Arc::clone(&self.0))
    }

    fn wait(&self, limit: Option<Duration>) -> bool {
        self.0.wait(WaitReason::Woken(limit))
    }
}

thread_local! {
    static CURRENT_BATON: std::cell::RefCell<Option<Arc<Baton>>> = const { std::cell::RefCell::new(None) };
}

/// Sleeps in simulated time. Does nothing on the simulation thread.
pub fn sleep(time: Duration) {
    if let Some(baton) = CURRENT_BATON.with(|mine| mine.borrow().clone()) {
        baton.wait(WaitReason::Time(time));
    }
}

/// Schedules one thread. Dropping the driver kills the thread if it is still running.
struct Driver {
    baton: Arc<Baton>,
    ended: bool,
}

impl Driver {
    async fn drive(mut self) {
        loop {
            let wait_reason = self.baton.run();
            match wait_reason {
                WaitReason::Ended => {
                    self.ended = true;
                    return;
                }
                WaitReason::Time(time) => tokio::time::sleep(time).await,
                WaitReason::Woken(limit) => {
                    let woken = std::future::poll_fn(|context| self.baton.poll_woken(context));
                    match limit {
                        None => woken.await,
                        Some(limit) => drop(tokio::time::timeout(limit, woken).await),
                    }
                }
            }
        }
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        if !self.ended {
            let mut state = lock(&self.baton.state);
            state.killed = true;
            self.baton.yield_to(state, Side::Thread);
        }
    }
}

/// The state shared by the threads of all nodes.
#[derive(Debug)]
pub struct Lockstep {
    random: Mutex<Rng>,
    /// The wall clock offset of each runtime's host, in milliseconds.
    clocks: Mutex<HashMap<Id, Arc<AtomicI64>>>,
}

/// The simulated time since the start, in milliseconds.
static ELAPSED_MS: AtomicU64 = AtomicU64::new(0);

/// Returns the simulated time since the start, in milliseconds.
pub fn elapsed_ms() -> u64 {
    ELAPSED_MS.load(Ordering::Relaxed)
}

/// Returns the simulated time since the Unix epoch, without any host's clock offset.
pub fn true_time() -> Duration {
    Duration::from_secs(EPOCH_SECONDS) + Duration::from_millis(elapsed_ms())
}

/// Sets the simulated time since the start.
pub fn set_elapsed(elapsed: Duration) {
    ELAPSED_MS.store(elapsed.as_millis() as u64, Ordering::Relaxed);
}

impl Lockstep {
    /// Replaces the real machine with one that the seed determines.
    pub fn install(seed: u64) -> Arc<Self> {
        let random = Mutex::new(Rng::new(seed ^ 0x6d61_6368_696e_6500));
        let shared = Arc::new(Self { random, clocks: Mutex::default() });
        assert!(machine::simulate(Box::new(SimulatedMachine(shared.clone()))), "a process can run only one simulation");
        shared
    }

    /// Registers the wall clock offset, in milliseconds, of the host that owns the current runtime.
    pub fn enter(&self, off_ms: Arc<AtomicI64>) {
        lock(&self.clocks).insert(Handle::current().id(), off_ms);
    }
}

/// The simulation's implementation of [`Machine`].
struct SimulatedMachine(Arc<Lockstep>);

impl Machine for SimulatedMachine {
    fn spawn(&self, name: &'static str, body: Body) -> io::Result<()> {
        // The restores after a run belong to no host, and use ordinary threads.
        let Ok(runtime) = Handle::try_current() else { return std::thread::Builder::new().spawn(body).map(drop) };
        let baton = Baton::new();
        let theirs = Arc::clone(&baton);
        let seed = self.random();
        std::thread::Builder::new().name(name.to_owned()).spawn(move || {
            interpose::seed_thread(seed);
            run(&theirs, &runtime, body);
        })?;
        Handle::current().spawn(Driver { baton, ended: false }.drive());
        Ok(())
    }

    fn time_of_day(&self) -> SystemTime {
        let clock = Handle::try_current().ok().and_then(|runtime| lock(&self.0.clocks).get(&runtime.id()).cloned());
        let off_ms = clock.map_or(0, |off| off.load(Ordering::Relaxed));
        let true_ms = true_time().as_millis() as u64;
        UNIX_EPOCH + Duration::from_millis(true_ms.saturating_add_signed(off_ms))
    }

    fn random(&self) -> u64 {
        lock(&self.0.random).next()
    }
}

/// Runs a simulated thread from start to exit.
fn run(baton: &Arc<Baton>, runtime: &Handle, body: Body) {
    {
        let mut state = lock(&baton.state);
        while state.turn != Side::Thread {
            state = baton.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
        }
        if state.killed {
            drop(state);
            drop(body);
            return end(baton);
        }
    }
    // Enter the runtime so that the thread uses its node's clock.
    let _entered = runtime.enter();
    machine::take_turns(Rc::new(ThreadHandle(Arc::clone(baton))));
    CURRENT_BATON.with(|mine| *mine.borrow_mut() = Some(Arc::clone(baton)));
    let ended = catch_unwind(AssertUnwindSafe(body));
    if let Err(panic) = ended
        && !panic.is::<Killed>()
    {
        tracing::error!(panic = panic_message(panic.as_ref()), "a thread panicked");
    }
    end(baton);
}

fn end(baton: &Baton) {
    let mut state = lock(&baton.state);
    state.wait_reason = WaitReason::Ended;
    state.turn = Side::Simulation;
    baton.changed.notify_all();
}

/// Returns the message of a panic.
pub fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().cloned();
    text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned())).unwrap_or_default()
}
