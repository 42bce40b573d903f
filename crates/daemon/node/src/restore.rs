//! Creates the first node of a new cluster offline: from a backup ([`Restore`]), or from the data directory of a
//! surviving node after a quorum was lost ([`Recovery`]).

use std::collections::BTreeMap;

use counterfoil_core::types::{PrincipalName, Timestamp};
use counterfoil_machine as machine;
use counterfoil_replication::backup::restore::create_cluster;
use counterfoil_replication::membership::recover::Survivor;
use counterfoil_replication::{Fault, Node};
use counterfoil_store::archive::Archive;
use counterfoil_store::backup::check::survey;
use counterfoil_store::backup::fallback::{restore_with_fallback, with_fallback, with_least_loss};
use counterfoil_store::backup::manifest::TimelineFacts;
use counterfoil_store::backup::objects::Timeouts;
use counterfoil_store::backup::plan::{Catalogue, Goal, Plan};
use counterfoil_store::backup::point::{self, Point};
use counterfoil_store::backup::preflight::preflight;
use counterfoil_store::backup::restore::{Gaps, RestoreOptions, Restored, Tolerance};
use counterfoil_store::backup::revocations::Revocations;
use counterfoil_store::backup::vault::Vault;
use counterfoil_store::backup::{BackupError, Control, Inventory, Lineage, Manifest, mark_text};
use counterfoil_store::identity::{ClusterId, NodeId};
use counterfoil_store::{Disk, StoreError};

use crate::config::Config;
use crate::{adopt_stored_id, cluster_id, cluster_id_of};

const SALVAGE_ADVICE: &str = "; if this part precedes a state image, --allow-missing-ids restores without it";

/// An error from a restore or a recovery.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The configuration is not suitable for the new cluster.
    #[error("{key}: {reason}")]
    Setting {
        /// The configuration key.
        key: &'static str,
        /// Why its value is not suitable.
        reason: String,
    },
    /// The catalogue contains backups of several clusters, each described by one line.
    #[error("the target holds backups of {} clusters; specify one by its name or id, or by its timeline:\n  {}", .0.len(), .0.join("\n  "))]
    SeveralClusters(Vec<String>),
    /// A backup's manifest is unreadable, so the restore cannot tell which backup is the newest.
    #[error(
        "{problem}; nothing was restored; the newest restorable point is {newest}: select it with --to-sequence or --backup"
    )]
    NewestUnknown {
        /// The problem with the manifest.
        problem: String,
        /// The newest point that can be restored from the other backups.
        newest: String,
    },
    /// A backup that the restore requires is corrupt.
    #[error("{problem}; nothing was restored; the newest restorable point is {newest}{advice}")]
    Corrupt {
        /// The problem with the backup.
        problem: String,
        /// The newest point that can be restored from the other backups.
        newest: String,
        /// Another way to continue, or an empty string.
        advice: &'static str,
    },
    /// A restore cannot tell, or cannot repeat, how access was restricted after its point.
    #[error(
        "the restore is unfinished, because it cannot repeat every later restriction of access: {}. Run it again with \
         --allow-missing-revocations and, before you admit clients, review `ctl access list` and the approval policy",
        .0.join("; ")
    )]
    MissingRevocations(Vec<String>),
    /// The backups restrict access after the end of the surviving node's log.
    #[error(
        "the backups are newer than this node's log, and a recovery would undo these later changes of access: {}. Use \
         `counterfoil restore` instead, which loses fewer commands and keeps these changes, or add \
         --allow-missing-revocations",
        .0.join("; ")
    )]
    RevokedAfterLog(Vec<String>),
    /// A recovery cannot compare the surviving node's log with the backups.
    #[error(
        "failed to check whether the backups revoke access after the end of this node's log: {0}. To recover without \
         that check, add --allow-missing-revocations"
    )]
    BackupsUnread(BackupError),
    /// The backups could not be read or restored.
    #[error(transparent)]
    Backup(#[from] BackupError),
    /// The data directory could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The data directory could not be opened or converted for the new cluster.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// An operator's decisions about the access that a restored ledger grants. By default, the restore fails unless it can
/// repeat every later revocation.
#[derive(Debug, Clone, Copy, Default)]
pub struct AccessOptions {
    /// A principal to make an administrator.
    pub administrator: Option<PrincipalName>,
    /// Whether later revocations may be unknown, or impossible to repeat.
    pub allows_missing_revocations: bool,
    /// Whether no revocation is repeated. Access control stays enabled.
    pub skips_revocations: bool,
}

/// A validated restore that has not written anything yet.
pub struct Restore<'a> {
    config: &'a Config,
    vault: &'a dyn Vault,
    archive: Archive,
    catalogue: Catalogue,
    goal: Goal,
    node: Node,
    rewinds_time: bool,
    access: AccessOptions,
    tolerance: Tolerance,
}

/// The backups that a restore reads, and the point that it reaches.
#[derive(Debug, Clone)]
pub struct RestoreReport {
    /// The id of the backup that supplies the state image; `None` if the restore starts at the first command.
    pub image: Option<String>,
    /// The sequence of the image's last event.
    pub image_sequence: u64,
    /// The last event that stays in the archive instead of being restored; 0 if the restore needs no archive.
    pub archived_sequence: u64,
    /// The ids of the backups that supply the journal up to the image.
    pub journal: Vec<String>,
    /// The ids of the backups that supply the log after the image.
    pub log: Vec<String>,
    /// The point that the restore reaches.
    pub point: Point,
    /// The restored state; `None` after a dry run.
    pub restored: Option<Restored>,
    /// What the ledger lacks. A dry run finds only missing events.
    pub gaps: Gaps,
    /// The later revocations that the new cluster repeats. A dry run also lists those of access granted after the point.
    pub revocations: Revocations,
}

impl RestoreReport {
    fn new(plan: &Plan<'_>, point: Point, gaps: Gaps, restored: Option<Restored>) -> Self {
        let ids =
            |manifests: &[&Manifest]| -> Vec<String> { manifests.iter().map(|manifest| manifest.id.clone()).collect() };
        Self {
            image: plan.image.map(|manifest| manifest.id.clone()),
            image_sequence: plan.start().sequence,
            archived_sequence: plan.base.map_or(0, |base| base.sequence),
            journal: ids(&plan.journal),
            log: ids(&plan.log),
            point,
            restored,
            gaps,
            revocations: Revocations::default(),
        }
    }
}

/// Reads the catalogue of the cluster with this name, id or timeline, or of the only cluster in the vault. Returns it
/// with the errors from unreadable manifests.
///
/// # Errors
/// Returns an error if the vault cannot be read, or if several clusters share it and none is selected.
pub fn catalogue_of(vault: &dyn Vault, cluster: Option<&str>) -> Result<(Catalogue, Vec<BackupError>), RestoreError> {
    let is_named = |lineage: &Lineage, name: &str| {
        lineage.cluster == Lineage::new(cluster_id_of(name), &[]).cluster
            || lineage.cluster.eq_ignore_ascii_case(name)
            || lineage.to_string().eq_ignore_ascii_case(name)
    };
    let inventory = Inventory::read(vault, &Inventory::default())?;
    let (mut catalogue, mut problems) = inventory.select(|lineage| cluster.is_none_or(|name| is_named(lineage, name)));
    if let Some(id) = cluster.filter(|id| catalogue.backups.is_empty() && u128::from_str_radix(id, 16).is_ok())
        && let Some(original) = Lineage::find_original(vault, &inventory.select(|_| true).0, id)?
    {
        (catalogue, problems) = inventory.select(|lineage| *lineage == original);
    }
    check_single_cluster(&catalogue)?;
    problems.retain(|problem| cluster.is_none() || !catalogue.is_unrelated(problem));
    Ok((catalogue, problems))
}

/// Checks that all backups in `catalogue` were made by the same cluster on the same timeline. Manifests record only a
/// cluster's id, not its name, so the error also describes each cluster's backups.
fn check_single_cluster(catalogue: &Catalogue) -> Result<(), RestoreError> {
    let mut clusters: BTreeMap<Lineage, Vec<&Manifest>> = BTreeMap::new();
    for manifest in &catalogue.backups {
        clusters.entry(Lineage::of(manifest)).or_default().push(manifest);
    }
    if clusters.len() <= 1 {
        return Ok(());
    }
    let describe = |(timeline, backups): (Lineage, Vec<&Manifest>)| {
        let Manifest { cluster, end, timelines, .. } = backups[backups.len() - 1];
        let origin = timelines.last().map(|TimelineFacts { parent_cluster, fork_sequence, .. }| {
            format!(", forked from {parent_cluster} after event {fork_sequence}")
        });
        let end = mark_text(Some(end));
        format!("{cluster}  backups: {}, up to {end}; timeline {timeline}{}", backups.len(), origin.unwrap_or_default())
    };
    Err(RestoreError::SeveralClusters(clusters.into_iter().map(describe).collect()))
}

impl<'a> Restore<'a> {
    /// Runs the checks of [`Self::new`] that do not require the backups. Call this before opening the backup target.
    ///
    /// # Errors
    /// Returns an error if the node is not in `cluster.members`.
    pub fn check_config(config: &Config) -> Result<(), RestoreError> {
        own_addresses(config).map(drop)
    }

    /// Prepares a restore to `goal` for the node that `config` describes. `problems` are the errors from reading the
    /// catalogue's manifests.
    ///
    /// # Errors
    /// Returns an error if the node is not in `cluster.members`, if the backups were made by several clusters or by a
    /// cluster named `cluster.name`, if the goal is the newest point and its manifest may be damaged, or if the
    /// `[archive]` section is invalid.
    pub fn new(
        config: &'a Config,
        vault: &'a dyn Vault,
        catalogue: Catalogue,
        problems: &[BackupError],
        goal: Goal,
    ) -> Result<Self, RestoreError> {
        let node = own_addresses(config)?;
        check_single_cluster(&catalogue)?;
        // Require a new cluster name. With the old name, the old nodes would accept this node as a member of their
        // cluster.
        let cluster = cluster_id(config);
        let had_name =
            |it: &Manifest| (0..=it.timelines.len()).any(|forks| it.cluster_after_forks(forks) == Some(cluster));
        if catalogue.newest().is_some_and(had_name) {
            let reason = "a cluster in the backup's history had this name; the restored cluster needs a new one";
            return Err(RestoreError::Setting { key: "cluster.name", reason: reason.to_owned() });
        }
        let damaged = problems.iter().find(|problem| catalogue.may_lack_newest(vault, problem));
        if goal == Goal::Newest
            && let Some(problem) = damaged.cloned().or(catalogue.lost_successor(vault)?)
        {
            let newest = mark_text(catalogue.newest_restorable().as_ref());
            return Err(RestoreError::NewestUnknown { problem: problem.to_string(), newest });
        }
        Ok(Self {
            config,
            vault,
            archive: config.archive.open()?,
            catalogue,
            goal,
            node,
            rewinds_time: false,
            access: AccessOptions::default(),
            tolerance: Tolerance::Nothing,
        })
    }

    /// Sets what the restored ledger may lack.
    #[must_use]
    pub fn tolerating(self, tolerance: Tolerance) -> Self {
        Self { tolerance, ..self }
    }

    /// Sets whether the restore moves the ledger's time back to this machine's time if the ledger's time is in the
    /// future.
    #[must_use]
    pub fn rewinding_time(self, rewinds_time: bool) -> Self {
        Self { rewinds_time, ..self }
    }

    /// Sets the decisions about access.
    #[must_use]
    pub fn with_access(self, access: AccessOptions) -> Self {
        Self { access, ..self }
    }

    /// Reports what [`Self::run`] would read and reach, without writing anything.
    ///
    /// # Errors
    /// Returns an error if the backups cannot be read or do not cover the goal, or if they refer to an archive that is
    /// unavailable.
    pub fn dry_run(&self) -> Result<RestoreReport, RestoreError> {
        let report = with_least_loss(&self.catalogue, self.tolerance, &|all, tolerance| self.preview(all, tolerance))?;
        Ok(RestoreReport { revocations: self.revocations_after(report.point, &Control::default())?, ..report })
    }

    fn revocations_after(&self, point: Point, control: &Control) -> Result<Revocations, BackupError> {
        let revocations = Revocations::read(self.vault, &self.catalogue, point.sequence, point.time, control)?;
        Ok(if self.access.skips_revocations { revocations.skipped() } else { revocations })
    }

    fn preview(&self, all: &Catalogue, tolerance: Tolerance) -> Result<RestoreReport, BackupError> {
        let control = Control::default();
        let attempt = |plan: &Plan<'_>| {
            let events = preflight(self.vault, plan, &self.archive, tolerance, &control)?.missing;
            Ok(RestoreReport::new(plan, point::of_plan(self.vault, plan)?, Gaps { events, ids: Vec::new() }, None))
        };
        Ok(with_fallback(self.vault, all, &self.goal, &control, &|_| {}, &attempt)?.1)
    }

    /// Restores into `node.data_dir` and makes the node the only voter of the new cluster. `control` counts the bytes
    /// restored. `skipped` is called for each corrupt backup that is skipped in favour of another backup.
    ///
    /// # Errors
    /// Returns an error if no intact backups cover the goal, if they refer to an archive that is unavailable, if
    /// access would be wider than it was, or if the data directory cannot be written.
    ///
    /// # Panics
    /// Panics if the catalogue has a manifest that was not validated.
    pub fn run(&self, control: &Control, skipped: &dyn Fn(&BackupError)) -> Result<RestoreReport, RestoreError> {
        let (config, cluster) = (self.config, cluster_id(self.config));
        let rewind_to = self.rewinds_time.then(|| Timestamp(machine::unix_ns()));
        let (dir, options) = (
            config.node.data_dir.as_path(),
            RestoreOptions {
                disk: Disk::real(),
                cluster,
                archive: self.archive.clone(),
                rewind_to,
                tolerance: self.tolerance,
            },
        );
        let result = restore_with_fallback(self.vault, &self.catalogue, &self.goal, (dir, &options, control), skipped);
        let (used, mut restored) = result.map_err(|error| self.with_newest(error))?;
        let plan = used.plan_among(&self.catalogue, &self.goal)?;
        let node = (NodeId(config.node.id), self.node.clone());
        // The point may be before a fork that the backups have, and then belongs to an earlier cluster.
        let parent = used.newest().and_then(|manifest| manifest.cluster_after_forks(restored.forks));
        let parent = parent.expect("a restore has a backup, whose cluster ids were validated");
        let point = Point { sequence: restored.sequence, time: restored.time };
        let mut revocations = self.revocations_after(point, control)?;
        let commands = revocations.commands_for(&restored.privileges, self.access.administrator)?;
        // With TLS, the events that cannot be read may have enabled access control.
        let has_access_control = commands.administrator.is_some() || config.tls.is_on();
        let omissions = revocations.omissions();
        if has_access_control && !omissions.is_empty() && !self.access.allows_missing_revocations {
            return Err(RestoreError::MissingRevocations(omissions));
        }
        restored.administrator = commands.administrator;
        let segment_bytes = config.store.log_segment_mib << 20;
        create_cluster(dir, &restored, (cluster, parent), node, &commands.proposals, segment_bytes)?;
        Ok(RestoreReport { revocations, ..RestoreReport::new(&plan, point, restored.gaps.clone(), Some(restored)) })
    }

    /// Adds the newest restorable point to an error that reports corruption.
    fn with_newest(&self, error: BackupError) -> RestoreError {
        // The survey does not count the points that lack history.
        if error.is_corruption()
            && self.tolerance < Tolerance::AnyHistory
            && let Ok(result) = survey(self.vault, &self.catalogue, &Control::default())
        {
            let is_history = error.object().is_some_and(|object| object.contains("/journal-"));
            let advice = if is_history { SALVAGE_ADVICE } else { "" };
            return RestoreError::Corrupt {
                advice,
                problem: error.to_string(),
                newest: mark_text(result.newest.as_ref()),
            };
        }
        RestoreError::Backup(error)
    }
}

/// A validated recovery that has not changed the data directory yet.
pub struct Recovery {
    /// The contents of the surviving node's data directory.
    pub survivor: Survivor,
    /// The id of the new cluster.
    pub cluster: ClusterId,
    node: Node,
}

impl Recovery {
    /// Opens `node.data_dir`. If the node is identified by its host, sets `node.id` to the stored id.
    ///
    /// # Errors
    /// Returns an error if the node is not in `cluster.members`, if the directory cannot be opened or belongs to
    /// another node, or if a cluster in the ledger's history had the name `cluster.name`.
    pub fn open(config: &mut Config) -> Result<Self, RestoreError> {
        adopt_stored_id(config, &Disk::real())?;
        let node = own_addresses(config)?;
        let survivor = Survivor::open(&config.node.data_dir, config.store.log_segment_mib << 20)?;
        let (identity, cluster) = (&survivor.identity, cluster_id(config));
        if identity.node.0 != config.node.id {
            let reason = format!("the directory belongs to node {}, but node.id is {}", identity.node, config.node.id);
            return Err(RestoreError::Setting { key: "node.data_dir", reason });
        }
        // Require a new cluster name. With the old name, the old nodes would accept this node as a member again,
        // although its log diverges from theirs from now on.
        if survivor.interrupted_cluster != Some(cluster) && survivor.ancestors()?.contains(&cluster) {
            let reason = "a cluster in the ledger's history had this name; a recovery needs a new name".to_owned();
            return Err(RestoreError::Setting { key: "cluster.name", reason });
        }
        Ok(Self { survivor, cluster, node })
    }

    /// Checks that the backups have no revocation that the node's log is missing. Only a cluster with TLS has access control.
    ///
    /// # Errors
    /// Returns an error if they have one, or cannot be read.
    pub fn check_revocations(&self, config: &Config) -> Result<(), RestoreError> {
        // An interrupted recovery has already passed this check, and has changed the log.
        if !config.tls.is_on() || !config.backup.is_on() || self.survivor.interrupted_cluster.is_some() {
            return Ok(());
        }
        let revocations = self.revocations_in_backups(config).map_err(RestoreError::BackupsUnread)?;
        let changes = [revocations.descriptions(), revocations.omissions()].concat();
        if changes.is_empty() { Ok(()) } else { Err(RestoreError::RevokedAfterLog(changes)) }
    }

    fn revocations_in_backups(&self, config: &Config) -> Result<Revocations, BackupError> {
        let vault = config.backup.targets().open(Timeouts::INTERACTIVE)?;
        let cluster = self.survivor.identity.cluster;
        let inventory = Inventory::read_for(vault.as_ref(), &Inventory::default(), Some(cluster))?;
        let own = Lineage::new(cluster, &[]).cluster;
        let (catalogue, _) = inventory.select(|lineage| lineage.cluster == own);
        Revocations::after_log(vault.as_ref(), &catalogue.backups, self.survivor.last)
    }

    /// Makes the node the only voter of the new cluster. This cannot be undone. If `fences` is set, nodes of the old
    /// cluster stop when they reach this node.
    ///
    /// # Errors
    /// Returns an error if the data directory cannot be written.
    pub fn run(self, fences: bool) -> Result<(), RestoreError> {
        Ok(self.survivor.create_cluster(self.cluster, self.node, fences)?)
    }
}

/// Returns this node's addresses from its entry in `cluster.members`.
fn own_addresses(config: &Config) -> Result<Node, RestoreError> {
    let member = config.this_member().ok_or_else(|| RestoreError::Setting {
        key: "cluster.members",
        reason: format!("node {} is not listed; add an entry with this node's addresses", config.node.id),
    })?;
    Ok(Node::at(&member.raft_endpoint, &member.client_endpoint))
}
