//! Sends a day's commands through a session, and checks the results against the cluster's records.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tokio::sync::mpsc;

use super::check::Checker;
use super::lobster::Day;
use super::plan::{PlannedCommand, Planner};
use super::random::RandomOrders;
use super::stage::Stage;
use crate::{Options, ReplayError};
use counterfoil_client::{Client, Session, SessionOptions, SessionReceiver, SessionSender, Watch, api};

/// The number of commands per request: about one log entry.
const REQUEST_COMMANDS: usize = 100;
/// The maximum number of requests in flight.
const IN_FLIGHT: usize = 128;
/// The timeout for a response, which is longer than any failover.
const DEADLINE: Duration = Duration::from_secs(60);

/// One step in processing the results of a request.
enum Item {
    /// The next result belongs to this planned command, or to a random command if `None`.
    Command(Option<PlannedCommand>),
    /// All commands of this event have completed.
    EndOfEvent(u32),
}

/// The commands of one request, and the steps for processing its results.
#[derive(Default)]
struct Batch {
    items: Vec<Item>,
    commands: Vec<api::Command>,
}

/// Replays `day` on `stage`, whose market was created at sequence `created`.
pub async fn play<'a>(
    client: &Client,
    day: &'a Day,
    stage: &Stage,
    created: u64,
    options: &Options,
    progress: &'a dyn Fn(u64),
) -> Result<Checker<'a>, ReplayError> {
    let session = SessionOptions { in_flight: IN_FLIGHT, deadline: DEADLINE, ..SessionOptions::default() };
    let Session { sender, receiver } = client.session(session);
    let (batches, planned) = mpsc::channel(IN_FLIGHT);
    let filter = api::EventFilter { market_ids: vec![stage.market_id()], ..api::EventFilter::default() };
    let records = options.check.then(|| Records::new(client.watch(created + 1, Some(filter))));
    let judge = Judge { checker: Checker::new(day, stage), receiver, records, last: created, progress };
    let ((), checker) = tokio::try_join!(send(day, stage, options.speed, sender, batches), judge.run(planned))?;
    Ok(checker)
}

/// Plans and sends the commands, as far ahead of the responses as the session allows.
async fn send(
    day: &Day,
    stage: &Stage,
    speed: Option<u32>,
    mut sender: SessionSender,
    batches: mpsc::Sender<Batch>,
) -> Result<(), ReplayError> {
    let (mut planner, mut batch) = (Planner::new(day), Batch::default());
    let mut random = RandomOrders::of(day, stage);
    let (started, first) = (Instant::now(), day.messages.first().map_or(0, |message| message.time));
    for (event, message) in (0..).zip(&day.messages) {
        if let Some(speed) = speed {
            let recorded = Duration::from_nanos(message.time.saturating_sub(first));
            let due = recorded / speed.max(1);
            if due > started.elapsed() {
                flush(&mut batch, &mut sender, &batches).await?;
                tokio::time::sleep_until((started + due).into()).await;
            }
        }
        let plan = planner.next_event().unwrap_or_default().iter();
        let added = random.as_mut().and_then(|random| random.after(event)).map(|command| (command, None));
        for (command, planned) in plan.map(|planned| (stage.command(planned), Some(*planned))).chain(added) {
            batch.commands.push(command);
            batch.items.push(Item::Command(planned));
            if batch.commands.len() == REQUEST_COMMANDS {
                flush(&mut batch, &mut sender, &batches).await?;
            }
        }
        batch.items.push(Item::EndOfEvent(event));
    }
    flush(&mut batch, &mut sender, &batches).await
}

async fn flush(
    batch: &mut Batch,
    sender: &mut SessionSender,
    batches: &mpsc::Sender<Batch>,
) -> Result<(), ReplayError> {
    let Batch { items, commands } = std::mem::take(batch);
    let has_commands = !commands.is_empty();
    let to_check = Batch { items, commands: Vec::new() };
    // If the task that checks the results has failed, never return, so that the replay reports that task's error
    // instead of a closed channel.
    if batches.send(to_check).await.is_err() {
        return std::future::pending().await;
    }
    if has_commands && sender.send(commands).await.is_err() {
        return std::future::pending().await;
    }
    Ok(())
}

/// Processes the results in order, each with its record.
struct Judge<'a> {
    checker: Checker<'a>,
    receiver: SessionReceiver,
    records: Option<Records>,
    /// The sequence of the last result.
    last: u64,
    progress: &'a dyn Fn(u64),
}

impl<'a> Judge<'a> {
    async fn run(mut self, mut planned: mpsc::Receiver<Batch>) -> Result<Checker<'a>, ReplayError> {
        while let Some(batch) = planned.recv().await {
            let has_commands = batch.items.iter().any(|item| matches!(item, Item::Command(_)));
            let results = if has_commands { self.answer().await? } else { Vec::new() };
            let mut results = results.into_iter();
            for item in batch.items {
                match (item, &mut results) {
                    (Item::EndOfEvent(event), _) => {
                        self.checker.counts.events += 1;
                        if self.records.is_some() {
                            self.checker.end_of_event(event);
                        }
                    }
                    (Item::Command(planned), results) => match results.next() {
                        Some(result) => self.result(planned.as_ref(), &result).await?,
                        None => {
                            return Err(ReplayError::Check("a response is missing the result of a command".to_owned()));
                        }
                    },
                }
            }
            (self.progress)(self.checker.counts.events);
        }
        Ok(self.checker)
    }

    async fn answer(&mut self) -> Result<Vec<api::CommandResult>, ReplayError> {
        match self.receiver.next().await? {
            Some(answer) => answer
                .results
                .map_err(|error| ReplayError::Check(format!("request {} failed: {error}", answer.request_number))),
            None => Err(ReplayError::Check("the session ended with requests in flight".to_owned())),
        }
    }

    async fn result(
        &mut self,
        planned: Option<&PlannedCommand>,
        result: &api::CommandResult,
    ) -> Result<(), ReplayError> {
        self.checker.answer(planned, result);
        let sequence = result.position.map_or(0, |position| position.sequence);
        if sequence <= self.last {
            let event = self.checker.counts.events + 1;
            let last = self.last;
            return Err(ReplayError::Check(format!(
                "event {event}: commands were applied out of order, at sequence {last} and then at {sequence}"
            )));
        }
        self.last = sequence;
        let Some(records) = &mut self.records else { return Ok(()) };
        if result.rejection == 0 {
            let record = records.at(sequence, &mut self.checker).await?;
            self.checker.record(planned, &record);
        }
        Ok(())
    }
}

/// The market's records, in order.
struct Records {
    watch: Watch,
    queue: VecDeque<api::Record>,
    through: u64,
}

impl Records {
    fn new(watch: Watch) -> Self {
        Self { watch, queue: VecDeque::new(), through: 0 }
    }

    /// Returns the record that starts at `sequence`. Earlier records were not caused by the replay and are passed to
    /// `checker` as foreign.
    async fn at(&mut self, sequence: u64, checker: &mut Checker<'_>) -> Result<api::Record, ReplayError> {
        loop {
            while let Some(record) = self.queue.pop_front() {
                let first = record.position.map_or(0, |position| position.sequence);
                match first.cmp(&sequence) {
                    std::cmp::Ordering::Less => checker.foreign(&record),
                    std::cmp::Ordering::Equal => return Ok(record),
                    std::cmp::Ordering::Greater => return Err(missing(sequence)),
                }
            }
            if self.through >= sequence {
                return Err(missing(sequence));
            }
            let response = self.watch.next().await?;
            self.through = response.through_sequence;
            self.queue.extend(response.records);
        }
    }
}

fn missing(sequence: u64) -> ReplayError {
    ReplayError::Check(format!("the record of the command at sequence {sequence} is missing from the event stream"))
}
