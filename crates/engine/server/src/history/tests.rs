//! Tests of the permits, cancellation and the cold pool.

use std::time::Duration;

use super::testing::{Condition, POLL_INTERVAL, TestStore};
use super::*;
use crate::limits::{ARCHIVE_QUEUE_MAX, CALCULATIONS_MAX};
use counterfoil_core::archive::Volume;
use counterfoil_store::engine::{Engine, EngineOptions};
use counterfoil_store::testing::workload::Workload;

fn history(reads_max: usize) -> (tempfile::TempDir, History) {
    let dir = tempfile::tempdir().expect("create a temporary directory");
    let (engine, _) = Engine::open(dir.path(), EngineOptions::default()).expect("open a new store");
    (dir, History::new(engine.readers(), reads_max, FaultCell::default()))
}

#[tokio::test]
async fn events_are_withheld_until_they_are_published() {
    let dir = tempfile::tempdir().expect("create a temporary directory");
    let (mut engine, _persister) = Engine::open(dir.path(), EngineOptions::default()).expect("open a new store");
    let mut index = 0;
    while engine.ledger().sequence() == Sequence(0) {
        index += 1;
        let entry = Workload(1).entry(index);
        engine.apply(entry.position, entry.payload()).expect("applied");
    }
    let (publish, published) = watch::channel(AppliedPosition::default());
    let history = History::new(engine.readers(), 1, FaultCell::default()).following(published);
    let mut read = std::pin::pin!(history.read(|reading| reading.records(Sequence(1), 1, 1 << 20)));
    assert!(tokio::time::timeout(Duration::from_millis(100), &mut read).await.is_err());
    publish.send_modify(|now| now.sequence = engine.ledger().sequence());
    assert_eq!(read.await.expect("the first record").len(), 1);
}

#[tokio::test]
async fn cancelled_read_releases_its_permit() {
    let (_directory, history) = history(1);
    let endless = history.read(|reading| -> Result<(), ReadFault> {
        loop {
            reading.check()?;
        }
    });
    assert!(tokio::time::timeout(Duration::from_millis(50), endless).await.is_err());
    let next = tokio::time::timeout(Duration::from_secs(30), history.read(|_| Ok(7)));
    assert_eq!(next.await.expect("the permit was released"), Ok(7));
}

#[tokio::test]
async fn full_pool_does_not_block_another_pool() {
    let (_directory, history) = history(1);
    let (end, ended) = std::sync::mpsc::channel::<()>();
    let busy = tokio::spawn({
        let history = history.clone();
        async move { history.read(move |_| Ok(ended.recv().is_err())).await }
    });
    while history.permits.available_permits() > 0 {
        tokio::task::yield_now().await;
    }
    let other = history.with_own_permits(1);
    let with_own_permits = tokio::time::timeout(Duration::from_secs(30), other.read(|_| Ok(7)));
    assert_eq!(with_own_permits.await.expect("the other handle has its own permits"), Ok(7));
    drop(end);
    assert_eq!(busy.await.expect("no panic"), Ok(true));
}

const OVERLOADED: ApiError = ApiError::Overloaded("reads of archived history");

/// Returns a history with one ordinary permit, and a read that sends one request to the object store. The request finds
/// nothing, so the read fails once the store responds.
fn with_cold_read(
    store: &TestStore,
    reads_max: usize,
) -> (History, impl Fn(&HistoryReader) -> Result<(), ReadFault> + Clone + use<>) {
    let archive = store.engine().readers().archive;
    let read = move |_: &HistoryReader| Ok(archive.check_manifest(&Volume::default())?);
    (store.history().with_cold_pool(ColdPool::new(reads_max)), read)
}

async fn until(condition: impl Fn() -> bool) {
    let wait = async {
        while !condition() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), wait).await.expect("the condition holds");
}

#[tokio::test]
async fn a_hung_store_blocks_a_bounded_number_of_reads_and_no_recent_read() {
    let store = TestStore::new();
    let (history, read) = with_cold_read(&store, 2);
    store.set_condition(Condition::Hung);
    let spawn = |_| {
        let (history, read) = (history.clone(), read.clone());
        tokio::spawn(async move { history.read(read).await })
    };
    let running: Vec<_> = (0..2).map(spawn).collect();
    until(|| history.cold.running() == 2).await;
    let mut waiting: Vec<_> = (0..ARCHIVE_QUEUE_MAX).map(spawn).collect();
    until(|| history.cold.waiting() == ARCHIVE_QUEUE_MAX).await;
    assert_eq!(history.read(read.clone()).await, Err(OVERLOADED));
    assert_eq!(history.read(|_| Ok(7)).await, Ok(7));

    // A cancelled read leaves the queue without sending its request.
    waiting.drain(1..).for_each(|read| read.abort());
    until(|| history.cold.waiting() == 1).await;
    store.set_condition(Condition::Down);
    for read in running.into_iter().chain(waiting) {
        assert_eq!(read.await.expect("no panic"), Err(ApiError::ArchiveUnavailable));
    }
    assert_eq!((store.requests(), history.cold.admitted(), history.cold.refused()), (3, 3, 1));
    assert_eq!((history.cold.running(), history.cold.waiting()), (0, 0));
    assert!(history.faults.get().is_none());
    assert!(history.cold.last_failure().is_some_and(|(reason, _)| reason.ends_with("down")));
}

#[tokio::test]
async fn a_cancelled_cold_read_stops_at_its_next_request() {
    let store = TestStore::new();
    let (history, read) = with_cold_read(&store, 1);
    let endless = move |reading: &HistoryReader| loop {
        match read(reading) {
            Err(ReadFault::Store(StoreError::Archive { reason })) if reason.contains("missing") => {}
            result => return result,
        }
    };
    tokio::select! {
        result = history.read(endless) => panic!("the read ended with {result:?}"),
        () = until(|| store.requests() > 1) => {}
    }
    until(|| history.cold.running() == 0).await;
}

#[tokio::test]
async fn a_cold_calculation_releases_its_permit_and_has_a_limit_of_its_own() {
    let store = TestStore::new();
    let (history, read) = with_cold_read(&store, CALCULATIONS_MAX + 1);
    store.set_condition(Condition::Hung);
    let calculations = Arc::new(Semaphore::new(1));
    let calculate = || {
        let (history, read, calculations) = (history.clone(), read.clone(), Arc::clone(&calculations));
        tokio::spawn(async move { history.calculate(calculations.acquire_owned().await.ok(), read).await })
    };
    let _running: Vec<_> = (0..CALCULATIONS_MAX).map(|_| calculate()).collect();
    until(|| history.cold.running() == CALCULATIONS_MAX).await;
    assert_eq!(calculate().await.expect("no panic"), Err(OVERLOADED));
    assert_eq!(calculations.available_permits(), 1);
}

#[tokio::test]
async fn a_read_with_a_partial_result_does_not_wait_for_the_store() {
    let store = TestStore::new();
    let (history, read) = with_cold_read(&store, 4);
    for condition in [Condition::Down, Condition::Hung] {
        store.set_condition(condition);
        let read = read.clone();
        assert_eq!(history.read_available(move |reading| reading.optional(read(reading))).await, Ok(None));
    }
    assert_eq!(store.requests(), 2, "a partial read sends no request");
    store.set_condition(Condition::Down);
    assert_eq!(history.read_available(read).await, Err(ApiError::ArchiveUnavailable));
}

#[tokio::test]
async fn a_command_has_its_own_permits_and_a_timeout() {
    let store = TestStore::new();
    let (history, read) = with_cold_read(&store, 1);
    store.set_condition(Condition::Hung);
    let (of_query, query) = (history.clone(), read.clone());
    let _running = tokio::spawn(async move { of_query.read(query).await });
    until(|| history.cold.running() == 1).await;
    let of_command = history.clone().with_cold_pool(history.cold.for_commands());
    assert_eq!(of_command.read_within(POLL_INTERVAL, read).await, Err(ApiError::ArchiveUnavailable));
    until(|| history.cold.admitted() == 2).await;
}

#[test]
fn a_failure_of_the_archive_is_not_a_fault() {
    let faults = FaultCell::default();
    faults.report_read_error(StoreError::Archive { reason: "down".to_owned() });
    assert!(faults.get().is_none());
}
