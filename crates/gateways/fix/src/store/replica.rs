//! The cluster's copy of a session. It is written in the background, and reserves blocks of outgoing sequence numbers.
//! A next owner skips the rest of the block, and repeats what happened after the last save.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures::FutureExt as _;
use tokio::sync::watch;
use tokio::task::JoinError;
use tokio::time::{Instant, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::owner::{FENCED, Owner, Standing};
use super::record::{Commit, RESERVATION_SIZE, StoredMessage};
use super::saved::Saved;
use crate::error::{Error, UNAVAILABLE};

/// The time for which a message may wait to be saved.
const SAVE_DELAY: Duration = Duration::from_secs(1);
/// A save starts at once when this many sequence numbers have been used since the last one.
const SAVE_SEQ_NUMS: u64 = RESERVATION_SIZE / 4;
/// The time for which a session waits for a save, if it cannot continue without one.
const SAVE_TIMEOUT: Duration = Duration::from_secs(30);
/// The time that an ending connection has to save and release its session.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
/// One step of a resend ends after this many saves or messages.
const STEP_SAVES_MAX: usize = 64;
const STEP_MESSAGES_MAX: usize = 4_096;

#[derive(Debug)]
pub struct Replica {
    owner: Owner,
    /// The last completed save.
    saved: Saved,
    /// The save in progress.
    saving: Option<AbortOnDropHandle<Result<Saved, Error>>>,
    /// The latest state, with the messages that no save has taken yet.
    unsaved: Commit,
    /// The time of the oldest of those messages.
    unsaved_since: Option<Instant>,
    /// The positions of the saves that the current resend has yet to read, by their last sequence numbers.
    ahead: BTreeMap<u64, u64>,
    standing: watch::Receiver<Standing>,
    _watcher: AbortOnDropHandle<()>,
    /// Whether a save failed. No later one may succeed, because it would hide the loss of its messages.
    has_failed: bool,
    is_released: bool,
}

/// Saves messages and then a state, after the save `last`.
async fn save(owner: Owner, mut last: Saved, target: Saved, messages: Vec<StoredMessage>) -> Result<Saved, Error> {
    let mut rest = messages.as_slice();
    loop {
        let (next, data) = last.next(&target, rest);
        rest = &rest[next.commit.messages.len()..];
        last = next.linked(owner.save(data).await?);
        if rest.is_empty() {
            return Ok(last);
        }
    }
}

impl Replica {
    /// Starts to follow a session that `owner` has claimed.
    pub fn new(owner: Owner) -> Self {
        let (standing, watcher) = owner.clone().watch();
        Self {
            owner,
            saved: Saved::default(),
            saving: None,
            unsaved: Commit::default(),
            unsaved_since: None,
            ahead: BTreeMap::new(),
            standing,
            _watcher: watcher,
            has_failed: false,
            is_released: false,
        }
    }

    /// Makes the next save follow `saved`, instead of starting without earlier messages.
    pub fn continue_after(&mut self, saved: Saved) {
        self.saved = saved;
    }

    /// Returns whether a commit's sequence numbers are reserved for this owner.
    pub fn covers(&self, commit: &Commit) -> bool {
        let saved = &self.saved.commit;
        (saved.owner, saved.resets) == (commit.owner, commit.resets) && commit.next_outgoing <= self.saved.limit
    }

    /// Saves older messages, which only the files have. `state` applies if the cluster has none of this sequence.
    pub async fn backfill(&mut self, messages: Vec<StoredMessage>, end: u64, state: &Commit) -> Result<(), Error> {
        self.start_sequence(state);
        let target = Saved { end, ..self.saved.clone() };
        self.spawn(target, messages);
        self.finish().await
    }

    /// Discards the earlier messages, if `state` follows a sequence reset or the cluster has no state.
    fn start_sequence(&mut self, state: &Commit) {
        if self.saved.end == 0 || self.saved.commit.resets != state.resets {
            let limit = state.next_outgoing + RESERVATION_SIZE;
            self.saved = Saved { commit: state.state(), limit, end: 1, links: Vec::new() };
            self.ahead.clear();
        }
    }

    /// Adds a commit, which a later save stores.
    pub fn add(&mut self, mut commit: Commit) {
        if commit.resets == self.unsaved.resets {
            self.unsaved.messages.append(&mut commit.messages);
            commit.messages = std::mem::take(&mut self.unsaved.messages);
        }
        if !commit.messages.is_empty() {
            self.unsaved_since.get_or_insert_with(Instant::now);
        }
        self.unsaved = commit;
    }

    /// Starts a save if one is due. Fails if the last one failed, or the session has another owner.
    pub fn advance(&mut self) -> Result<(), Error> {
        if let Some(saving) = &mut self.saving {
            let Some(result) = saving.is_finished().then(|| saving.now_or_never()).flatten() else { return Ok(()) };
            self.complete(result)?;
        }
        let is_news = self.standing.has_changed().unwrap_or(false);
        let standing = *self.standing.borrow_and_update();
        if standing == Standing::Lost {
            return Err(Error::session(FENCED));
        }
        let is_due = (is_news && standing == Standing::Contested)
            || self.unsaved_since.is_some_and(|since| since.elapsed() >= SAVE_DELAY)
            || self.unsaved.next_outgoing >= self.saved.end + SAVE_SEQ_NUMS;
        if is_due && !self.has_failed {
            self.start(RESERVATION_SIZE);
        }
        Ok(())
    }

    /// Saves every commit.
    pub async fn flush(&mut self) -> Result<(), Error> {
        self.finish().await?;
        self.start(RESERVATION_SIZE);
        self.finish().await
    }

    /// Starts to save every commit, and to reserve this many further sequence numbers.
    fn start(&mut self, reserved: u64) {
        let commit = self.unsaved.state();
        self.start_sequence(&commit);
        let end = commit.next_outgoing;
        let limit = if reserved == 0 { 0 } else { end + reserved };
        let messages = std::mem::take(&mut self.unsaved.messages);
        self.unsaved_since = None;
        self.spawn(Saved { commit, limit, end, links: Vec::new() }, messages);
    }

    fn spawn(&mut self, target: Saved, messages: Vec<StoredMessage>) {
        let task = tokio::spawn(save(self.owner.clone(), self.saved.clone(), target, messages));
        assert!(self.saving.replace(AbortOnDropHandle::new(task)).is_none(), "saves run one at a time");
    }

    /// Waits for the save in progress, if there is one.
    async fn finish(&mut self) -> Result<(), Error> {
        match &mut self.saving {
            Some(saving) => {
                let result = timeout(SAVE_TIMEOUT, saving).await;
                self.complete(result.unwrap_or_else(|_| Ok(Err(Error::session(UNAVAILABLE)))))
            }
            None if self.has_failed => Err(Error::session(UNAVAILABLE)),
            None => Ok(()),
        }
    }

    fn complete(&mut self, result: Result<Result<Saved, Error>, JoinError>) -> Result<(), Error> {
        self.saving = None;
        let result = result.unwrap_or_else(|_| Err(Error::session(UNAVAILABLE)));
        self.has_failed = result.is_err();
        self.saved = result?;
        Ok(())
    }

    /// Reads some messages from the start of `range`. Also returns the last sequence number that this read covers.
    pub async fn messages(&mut self, range: RangeInclusive<u64>) -> Result<(Vec<StoredMessage>, u64), Error> {
        self.finish().await?;
        if !self.unsaved.messages.is_empty() {
            self.flush().await?;
        }
        let (mut next, last) = range.into_inner();
        let mut messages = Vec::new();
        self.ahead.extend(self.saved.links.iter().map(|link| (link.last_seq_num, link.saved_at)));
        for _ in 0..STEP_SAVES_MAX {
            self.ahead = self.ahead.split_off(&next);
            let Some((&through, &saved_at)) = self.ahead.first_key_value() else { return Ok((messages, last)) };
            let saved = Saved::decode_compressed(&self.owner.data_at(saved_at).await?)?;
            if saved.links.last().is_some_and(|link| link.last_seq_num >= next) {
                self.ahead.extend(saved.links.iter().map(|link| (link.last_seq_num, link.saved_at)));
                continue;
            }
            messages.extend(saved.commit.messages.into_iter().filter(|it| (next..=last).contains(&it.seq_num)));
            next = through.min(last) + 1;
            if next > last || messages.len() >= STEP_MESSAGES_MAX {
                break;
            }
        }
        Ok((messages, next - 1))
    }

    /// Saves every commit, and releases the session. If that fails, the next owner continues as after a crash.
    pub async fn close(mut self) {
        let close = async {
            if self.unsaved.owner != 0 {
                self.finish().await?;
                self.start(0);
                self.finish().await?;
            }
            self.owner.release().await
        };
        match timeout(CLOSE_TIMEOUT, close).await {
            Ok(Ok(())) => self.is_released = true,
            Ok(Err(error)) => tracing::warn!(%error, "failed to save the session's last state"),
            Err(_) => tracing::warn!("the cluster did not save the session's last state in time"),
        }
    }
}

impl Drop for Replica {
    /// Spares the next logon the wait for an owner that will not respond.
    fn drop(&mut self) {
        if let Some(runtime) = tokio::runtime::Handle::try_current().ok().filter(|_| !self.is_released) {
            let owner = self.owner.clone();
            runtime.spawn(async move { owner.release().await });
        }
    }
}
