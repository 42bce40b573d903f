//! What lies in the data folder, opened; and what is done when it is damaged.
//!
//! The store makes good what its own folder can. Beyond that a node that has others to be brought up by begins its
//! repair here, in the same start: see [`counterfoil_store::repair`] for what that is, and [`counterfoil_replication::repair::log_repair`] for
//! why it is safe. It is done only where its two conditions are certain: that the vote is known, and that there
//! are other voters. Anything else ends the start, with the name of the file and the place.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use crate::config::Config;
use crate::error::NodeError;
use counterfoil_machine as machine;
use counterfoil_replication::repair::journal_repair::mend_from;
use counterfoil_replication::repair::log_repair::{Others, Repair, is_newer_vote, is_vote, others};
use counterfoil_replication::{Node, Peers};
use counterfoil_store::engine::{Engine, EngineOptions};
use counterfoil_store::identity::{self, ClusterId, DataFolder, DiskId, Identity, NodeId};
use counterfoil_store::journal::{self, DamagedBlock};
use counterfoil_store::log::{Log, LogOptions, LogWriter};
use counterfoil_store::persister::Persister;
use counterfoil_store::repair::{self, Damage, RepairHistory, Scope, Stage};
use counterfoil_store::vote::{self, VoteCopy};
use counterfoil_store::{self as store, Disk, Position, StoreError, backup};

/// Rounds of setting aside in one start: the log, then everything, then what else the disk has in store.
const ROUNDS_MAX: usize = 3;

/// What lies in the data folder, open and recovered.
pub(crate) struct Store {
    pub folder: DataFolder,
    pub log: Log,
    pub log_writer: LogWriter,
    pub engine: Engine,
    pub persister: Persister,
    pub repair: Repair,
    /// Blocks of the journal are damaged, and nobody can make them good.
    pub damaged_history: bool,
}

/// The folder that is opened, and by whom.
struct Opening<'a> {
    config: &'a Config,
    disk: Disk,
    cluster: ClusterId,
    /// A block of the journal that was found damaged by the run before keeps the folder from being opened.
    stops_at_damage: bool,
}

/// What of the folder could not be opened.
struct Broken {
    scope: Scope,
    /// The log, when that is whole; it can be read as long as its writer is there.
    log: Option<(Log, LogWriter)>,
    /// Only a block of the journal that nothing needs for now.
    suspected: bool,
    error: StoreError,
}

/// What can be done.
enum Remedy {
    Mend(Vec<DamagedBlock>, BTreeMap<u64, Node>),
    Repair(Damage),
}

/// How far the mending of damaged blocks has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mending {
    /// Nobody was asked yet.
    Possible,
    Done,
    Failed,
}

/// What came of a start.
pub(crate) enum Opened {
    /// The node can run.
    Whole(Box<Store>),
    /// Nothing but blocks of the journal is damaged, and these nodes have them, too.
    Mendable(Vec<DamagedBlock>, BTreeMap<u64, Node>),
}

/// Opens the data folder of this node. Blocks of the journal that are damaged are made good from the other nodes first,
/// which `peers` reaches once this folder's identity is known.
///
/// # Errors
/// When it is somebody else's, in use, or damaged beyond what this node and the others can make good.
pub(crate) async fn open(
    config: &Config,
    disk: &Disk,
    cluster: ClusterId,
    peers: impl Fn(Identity) -> Result<Peers, NodeError>,
) -> Result<Store, NodeError> {
    let open = |mending| {
        let (config, disk) = (config.clone(), disk.clone());
        machine::blocking(move || open_store(&config, disk, cluster, mending))
    };
    let failed = |_| NodeError::Ended("recovery");
    let (blocks, others) = match open(Mending::Possible).await.map_err(failed)?? {
        Opened::Whole(store) => return Ok(*store),
        Opened::Mendable(blocks, others) => (blocks, others),
    };
    let mut mending = Mending::Failed;
    if let Some(identity) = identity::read(disk, &config.node.data_dir)? {
        let count = blocks.len();
        tracing::warn!(blocks = count, damage = %blocks[0], "the journal is damaged: asking the other nodes for its records");
        match mend_from(&peers(identity)?, &others, disk, blocks).await {
            Ok(bytes) => {
                tracing::info!(blocks = count, bytes, "the journal is whole again");
                mending = Mending::Done;
            }
            Err(reason) => tracing::warn!(reason, "the damaged blocks are not made good one by one"),
        }
    }
    match open(mending).await.map_err(failed)?? {
        Opened::Whole(store) => Ok(*store),
        Opened::Mendable(..) => Err(NodeError::Ended("recovery")),
    }
}

fn open_store(config: &Config, disk: Disk, cluster: ClusterId, mending: Mending) -> Result<Opened, NodeError> {
    let dir: &Path = &config.node.data_dir;
    backup::restore::refuse_unfinished(&disk, dir)?;
    let node = NodeId(config.node.id);
    let mut folder = DataFolder::open(&disk, dir)?;
    folder.check(cluster, node)?;
    // First of all: on a full disk even the log could not be opened.
    store::remove_unfinished(&disk, dir)?;
    // Old blocks that nobody could give now are no reason to give up a log and a state that are whole: the next start asks again.
    let stops_at_damage = mending != Mending::Failed;
    let mut opening = Opening { config, disk: disk.clone(), cluster, stops_at_damage };
    let mut book = repair::carry_on(&disk, dir, repair::read(&disk, dir)?, opening.segment_bytes())?;
    let mut rounds = 0;
    loop {
        let broken = match opening.open(&mut folder, &book) {
            Ok((log, log_writer, engine, persister)) => {
                let repair = Repair::new(disk, dir, book);
                // What others have is asked for again when somebody reads it and the node ends.
                let damaged_history = !opening.stops_at_damage && mending != Mending::Failed;
                let store = Store { folder, log, log_writer, engine, persister, repair, damaged_history };
                return Ok(Opened::Whole(Box::new(store)));
            }
            Err(broken) => broken,
        };
        rounds += 1;
        if rounds > ROUNDS_MAX || folder.identity.is_none() || !is_lost(&broken.error) {
            return Err(broken.error.into());
        }
        let (error, suspected) = (broken.error.clone(), broken.suspected);
        match opening.remedy(&book, broken, mending == Mending::Possible)? {
            Some(Remedy::Mend(blocks, others)) => return Ok(Opened::Mendable(blocks, others)),
            Some(Remedy::Repair(damage)) => {
                opening.stops_at_damage = true;
                book = repair::begin(&disk, dir, book, &damage, machine::unix_ms(), opening.segment_bytes())?;
                tracing::warn!(
                    damage = damage.cause,
                    aside = book.mark.as_ref().map(|mark| mark.case.aside()),
                    "under repair: the damaged files are set aside, and this node neither votes nor leads until the \
                     others have brought it up"
                );
            }
            // Only who reads that part of the history cannot be answered.
            None if suspected => opening.stops_at_damage = false,
            None => return Err(error.into()),
        }
    }
}

/// Whether what is stored is lost.
fn is_lost(error: &StoreError) -> bool {
    matches!(error, StoreError::JournalShort { .. } | StoreError::Unrecoverable { .. }) || error.is_damage()
}

impl Opening<'_> {
    fn dir(&self) -> &Path {
        &self.config.node.data_dir
    }

    fn segment_bytes(&self) -> u64 {
        self.config.store.log_segment_mib << 20
    }

    fn open(
        &self,
        folder: &mut DataFolder,
        book: &RepairHistory,
    ) -> Result<(Log, LogWriter, Engine, Persister), Box<Broken>> {
        let in_log = |error| Box::new(Broken { scope: Scope::Log, log: None, suspected: false, error });
        let options = LogOptions {
            segment_bytes: self.segment_bytes(),
            cache_bytes: (self.config.store.log_cache_mib << 20) as usize,
            // A folder that was used has a log: one that is missing is a lost vote, not a fresh start.
            create: folder.identity.is_none(),
            vote_copy: Some(VoteCopy { path: self.dir().join(vote::FILE_NAME), newer: is_newer_vote }),
            disk: self.disk.clone(),
            ..LogOptions::default()
        };
        let (log, log_writer) = Log::open(&self.dir().join("log"), options).map_err(in_log)?;
        folder.claim(self.cluster, NodeId(self.config.node.id), DiskId::random()).map_err(in_log)?;
        let bounds = log.bounds();
        // An empty log after a repair began does not say that all began with it: the state goes on before it.
        let empty = bounds.last.is_none() && keeps_state(book);
        let options = EngineOptions {
            disk: self.disk.clone(),
            cluster: self.cluster,
            log_purged: if empty { Some(Position::default()) } else { bounds.purged },
            sync_interval: Duration::from_millis(self.config.store.state_sync_ms),
            ..EngineOptions::default()
        };
        let suspicion = match self.stops_at_damage {
            true => journal::suspected_damage(&self.disk, &self.dir().join("journal")).transpose(),
            false => None,
        };
        let suspected = suspicion.is_some();
        let opened =
            suspicion.map_or_else(|| Engine::open(self.dir(), options), |damage| Err(damage.unwrap_or_else(|e| e)));
        match opened {
            Ok((engine, persister)) => Ok((log, log_writer, engine, persister)),
            Err(error) => {
                let log = Some((log, log_writer));
                Err(Box::new(Broken { scope: Scope::Everything, log, suspected, error }))
            }
        }
    }

    /// What can be done about what is broken. Why nothing can be is told.
    fn remedy(&self, book: &RepairHistory, broken: Box<Broken>, may_mend: bool) -> Result<Option<Remedy>, NodeError> {
        let Broken { scope, log, error, .. } = *broken;
        let stop = |reason: &str| {
            tracing::error!(damage = %error, "{reason}");
            Ok(None)
        };
        let whole = log.as_ref().map(|(log, _)| log);
        let known = others(&self.disk, &self.dir().join("snapshots"), whole, self.config.node.id)?;
        // Who waits to be added knows nobody yet; who has become the only voter since knows that.
        let waits = known.is_none() && self.config.cluster.join;
        let others = known.unwrap_or_else(|| self.configured_others());
        if !others.values().any(|(_, votes)| *votes) && !waits {
            return stop("the folder is damaged, and there is no other voter to repair it from");
        }
        if may_mend && log.is_some() && book.mark.is_none() {
            let blocks = journal::damaged_blocks(&self.disk, &self.dir().join("journal"))?;
            if let Some(blocks) = blocks.filter(|blocks| !blocks.is_empty()) {
                return Ok(Some(Remedy::Mend(blocks, others.into_iter().map(|(id, (node, _))| (id, node)).collect())));
            }
        }
        let vote = match whole {
            Some(log) => log.vote(),
            None => match vote::read(&self.disk, &self.dir().join(vote::FILE_NAME)) {
                Ok(vote) => vote,
                Err(StoreError::Corrupt { .. }) => None,
                Err(error) => return Err(error.into()),
            },
        };
        let Some(vote) = vote.filter(|vote| is_vote(vote)) else {
            return stop(
                "the log is damaged, and this node's vote is not known for sure: it might vote twice, so only a new node \
                 can take its place",
            );
        };
        // A log that was begun anew in this repair says nothing of what was acknowledged before.
        let last = whole.and_then(|log| log.bounds().last).filter(|_| book.mark.is_none());
        Ok(Some(Remedy::Repair(Damage { scope, cause: error.to_string(), vote, last })))
    }

    /// The other members, as the configuration has them.
    fn configured_others(&self) -> Others {
        crate::own_id::others(self.config).into_iter().map(|(id, node)| (id, (node, true))).collect()
    }
}

/// Whether a repair is under way that gave up the log alone.
fn keeps_state(book: &RepairHistory) -> bool {
    book.mark.as_ref().is_some_and(|mark| mark.stage == Stage::Following && mark.scope == Scope::Log)
}
