//! The session store: sequence numbers, sent messages and the application's state.
//!
//! The cluster holds the store ([`replica`], [`saved`]) and decides who owns it ([`owner`]). That copy is up to a second
//! behind, so that no order waits for it. Optional [`files`] have every commit, which lets a restarted gateway continue
//! without repeating anything. The files of version 0.2.0 are a session's only copy, until they are copied to the cluster.

mod files;
mod owner;
pub mod record;
mod replica;
pub mod saved;
mod source;

use std::ops::RangeInclusive;
use std::path::Path;
use std::time::Duration;

use counterfoil_client::Client;
use tokio::time::sleep;

use self::files::{Files, Found};
pub use self::files::{StoreOptions, create_dir};
use self::owner::{LOGGED_ON, Owner};
pub use self::record::{Commit, StoredMessage};
use self::replica::Replica;
use self::saved::Saved;
use self::source::Source;
use crate::codec::Timestamp;
use crate::config::SessionConfig;
use crate::error::Error;
use crate::schedule::SessionDay;

/// A client can reconnect before its previous connection has released the files, so a Logon retries the lock.
const LOCK_ATTEMPTS: u32 = 20;
const LOCK_PAUSE: Duration = Duration::from_millis(50);

/// The application state that a store held when it was opened.
#[derive(Debug, Default)]
pub struct Recovery {
    /// The state; empty for a new session.
    pub application: Vec<u8>,
    /// Whether the previous owner may have sent messages whose commits were lost.
    pub may_be_stale: bool,
    /// Whether only the cluster knows that no other gateway has served the session since. A restore erases that fact.
    pub may_be_outdated: bool,
    /// Whether the Logon starts a trading day, which discards the stored messages without a request from the client.
    pub starts_day: bool,
}

/// The store of one session, for its only connection.
#[derive(Debug)]
pub struct Store {
    files: Option<Files>,
    /// `None` until the session is claimed in the cluster.
    replica: Option<Replica>,
    /// The last commit, without messages.
    state: Commit,
    /// The messages that only the files have. The first commit saves them.
    backlog: Option<Backlog>,
    is_usable: bool,
}

#[derive(Debug)]
struct Backlog {
    seq_nums: RangeInclusive<u64>,
    /// The files' last owner.
    owner: u64,
}

/// Returns `None` if another connection keeps the lock.
pub async fn lock(dir: &Path, options: &StoreOptions) -> Result<Option<(Files, Found)>, Error> {
    for _ in 0..LOCK_ATTEMPTS {
        match Files::open(dir, options)? {
            None => sleep(LOCK_PAUSE).await,
            opened => return Ok(opened),
        }
    }
    Ok(None)
}

impl Store {
    /// Takes a session, and recovers its latest state. `dir` is the directory of its files, if it has any.
    pub async fn open(
        client: &Client,
        config: &SessionConfig,
        dir: Option<&Path>,
        options: &StoreOptions,
    ) -> Result<(Self, Recovery), Error> {
        let owner = Owner::new(client.clone(), config);
        let files = match dir {
            Some(dir) => lock(dir, options).await?,
            None => None,
        };
        // Gateways may share the directory. Once the cluster has the session, it decides whether their owner is alive.
        if dir.is_some() && files.is_none() && !owner.is_saved().await? {
            return Err(Error::session(LOGGED_ON));
        }
        let (mut store, mut recovery) = Self::of_files(files);
        if ![Some(""), config.principal.as_deref()].contains(&Some(&store.state.principal)) {
            (store.state, recovery) = (Commit::first(), Recovery::default());
        }
        store.replicate(owner, &mut recovery).await?;
        Ok((store, recovery))
    }

    /// Copies files that the cluster has never had into it. Returns whether there were any. A connected session does this
    /// itself, and only a Logon can recover from a crash of the host.
    pub async fn migrate(
        client: &Client,
        config: &SessionConfig,
        dir: &Path,
        options: &StoreOptions,
    ) -> Result<bool, Error> {
        let (mut store, mut recovery) = Self::of_files(Files::open(dir, options)?);
        if store.state.owner != 0 || store.state.next_outgoing == 1 || recovery.may_be_stale {
            return Ok(false);
        }
        store.replicate(Owner::new(client.clone(), config), &mut recovery).await?;
        if store.backlog.is_none() {
            return Err(Error::session("another gateway has served the session without its files"));
        }
        store.commit(store.state.state(), true).await?;
        store.close().await.map(|()| true)
    }

    /// Opens a store that is not in the cluster.
    pub fn of_files(opened: Option<(Files, Found)>) -> (Self, Recovery) {
        let (files, Found { state, may_be_stale }) = match opened {
            Some((files, found)) => (Some(files), found),
            None => (None, Found { state: Commit::first(), may_be_stale: false }),
        };
        let (application, may_be_outdated) = (state.application.clone(), state.owner != 0);
        let recovery = Recovery { application, may_be_stale, may_be_outdated, starts_day: false };
        (Self { files, replica: None, state, backlog: None, is_usable: true }, recovery)
    }

    /// Claims the session in the cluster, and continues from the later of the two copies.
    async fn replicate(&mut self, owner: Owner, recovery: &mut Recovery) -> Result<(), Error> {
        // The files' last owner has stopped, because it no longer holds their lock.
        let claimed = owner.claim(self.state.owner).await?;
        let (id, principal) = (owner.id, owner.principal.clone().unwrap_or_default());
        let replica = self.replica.insert(Replica::new(owner));
        let saved = (!claimed.data.is_empty()).then(|| Saved::decode_compressed(&claimed.data)).transpose()?;
        let saved = saved.map(|saved| saved.linked(claimed.saved_at));
        let backlog = |first| Backlog { seq_nums: first..=self.state.next_outgoing - 1, owner: self.state.owner };
        match (Source::of(&self.state, recovery.may_be_stale, saved.as_ref(), claimed.saved_time..=claimed.time), saved)
        {
            (Source::FilesAfterSave, Some(saved)) => {
                self.backlog = Some(backlog(saved.end));
                replica.continue_after(saved);
            }
            (Source::Cluster, Some(saved)) if saved.end < saved.commit.next_outgoing => {
                return Err(Error::session("the session's files are still being copied; log on to their gateway"));
            }
            (Source::Cluster, Some(saved)) => {
                let next_outgoing = saved.commit.next_outgoing.max(saved.limit).max(saved.end);
                self.state = Commit { next_outgoing, ..saved.commit.state() };
                let application = self.state.application.clone();
                *recovery =
                    Recovery { application, may_be_stale: saved.limit > 0, may_be_outdated: true, starts_day: false };
                replica.continue_after(saved);
            }
            (Source::Cluster, None) => (self.state, *recovery) = (Commit::first(), Recovery::default()),
            (Source::Files | Source::FilesAfterSave, _) => self.backlog = Some(backlog(1)),
        }
        if let Some(files) = self.files.as_mut().filter(|_| self.backlog.is_none()) {
            files.restart_at(self.state.next_outgoing);
        }
        (self.state.owner, self.state.claimed_at, self.state.principal) = (id, claimed.time, principal);
        Ok(())
    }

    /// Returns the last commit, without messages.
    pub const fn state(&self) -> &Commit {
        &self.state
    }

    pub const fn day(&self) -> SessionDay {
        SessionDay { date: self.state.day, start: Timestamp(self.state.day_start) }
    }

    /// Returns `false` after a failed commit, which nothing may follow.
    pub const fn is_usable(&self) -> bool {
        self.is_usable
    }

    /// Restarts both sequences at 1. The next commit discards the stored messages.
    pub fn reset(&mut self) {
        (self.state.next_incoming, self.state.next_outgoing, self.backlog) = (1, 1, None);
        self.state.resets += 1;
        self.files.iter_mut().for_each(|files| files.restart_at(1));
    }

    /// Stores a commit. Its messages may be sent once this returns. With `must_replicate`, the commit is then in the
    /// cluster too.
    pub async fn commit(&mut self, commit: Commit, must_replicate: bool) -> Result<(), Error> {
        assert!(std::mem::take(&mut self.is_usable), "nothing follows a failed commit");
        let Commit { owner, claimed_at, resets, .. } = self.state;
        let commit = Commit { owner, claimed_at, resets, principal: self.state.principal.clone(), ..commit };
        if self.backlog.is_some() {
            Box::pin(self.save_backlog(&commit)).await?;
        }
        // The cluster comes first, so that files are never from an owner or a reset that it does not know.
        let is_replicated = match &mut self.replica {
            Some(replica) if must_replicate || !replica.covers(&commit) => {
                replica.add(commit.clone());
                Box::pin(replica.flush()).await.map(|()| true)?
            }
            _ => false,
        };
        if let Some(files) = &mut self.files {
            files.commit(&commit)?;
        }
        self.state = commit.state();
        if let Some(replica) = self.replica.as_mut().filter(|_| !is_replicated) {
            replica.add(commit);
        }
        self.is_usable = true;
        Ok(())
    }

    async fn save_backlog(&mut self, state: &Commit) -> Result<(), Error> {
        let (Some(backlog), Some(files), Some(replica)) = (self.backlog.take(), &self.files, &mut self.replica) else {
            return Ok(());
        };
        // Until every message is saved, the cluster's copy must not count as later than the files.
        let state = &Commit { owner: backlog.owner, ..state.state() };
        let (mut next, last) = backlog.seq_nums.into_inner();
        while next <= last {
            let (messages, through) = files.messages(next..=last)?;
            next = through + 1;
            if !messages.is_empty() {
                replica.backfill(messages, next, state).await?;
            }
        }
        Ok(())
    }

    /// Continues the replication. Fails if the connection must end.
    pub fn advance(&mut self) -> Result<(), Error> {
        self.replica.as_mut().map_or(Ok(()), Replica::advance)
    }

    /// Reads some messages from the start of `range`. Also returns the last sequence number that this read covers.
    pub async fn messages(&mut self, range: RangeInclusive<u64>) -> Result<(Vec<StoredMessage>, u64), Error> {
        match (&mut self.replica, &self.files) {
            (Some(replica), _) => Box::pin(replica.messages(range)).await,
            (None, files) => files.as_ref().expect("a store has files or a replica").messages(range),
        }
    }

    /// Makes all commits durable, and releases the session.
    pub async fn close(self) -> Result<(), Error> {
        // A client that reconnects waits only briefly for the files' lock.
        let closed = self.files.map_or(Ok(()), Files::close);
        if let Some(replica) = self.replica {
            Box::pin(replica.close()).await;
        }
        closed
    }
}
