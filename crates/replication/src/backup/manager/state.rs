//! The backup manager's view of the target and of the jobs in progress.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::backup::work::{Lane, Work};
use crate::types::NodeId;
use counterfoil_core::types::LogIndex;
use counterfoil_machine::Instant;
use counterfoil_store::backup::check::Finding;
use counterfoil_store::backup::plan::Catalogue;
use counterfoil_store::backup::{BackupError, Control};

/// The cached contents of the target, and the jobs in progress.
#[derive(Debug, Default)]
pub struct ManagerState {
    pub catalogue: Catalogue,
    /// Check results by backup id, each with the time it was written.
    pub findings: BTreeMap<String, (u64, Finding)>,
    /// Errors from reading manifests.
    pub problems: Vec<String>,
    /// The running jobs.
    pub work: BTreeMap<Lane, (Work, Arc<Control>)>,
    /// Failed backups that may have left objects in the target.
    pub abandoned: BTreeSet<String>,
    /// The last assigned job of each lane, its node, and the time of assignment.
    pub assigned: BTreeMap<Lane, (Work, NodeId, Instant)>,
    /// Whether the target has been read at least once.
    pub seen: bool,
    /// Since when the target has been unreadable, and the error.
    pub unreadable: Option<(Instant, String)>,
    /// The backups that the target held before it was found empty. Cleared if any of them reappears.
    pub vanished: Vec<String>,
    /// Cancels the current run of retention.
    pub retention: Arc<Control>,
    /// Since when retention has failed, and its last error.
    pub retention_failure: Option<(Instant, BackupError)>,
    /// The id and the last event of the furthest backup that was ever seen verified.
    pub furthest: Option<(String, u64)>,
    /// The backups of all clusters in the target, as of the last repair that needed an ancestor's.
    pub all_clusters: Catalogue,
}

impl ManagerState {
    pub fn findings(&self) -> Vec<Finding> {
        self.findings.values().map(|(_, finding)| finding.clone()).collect()
    }

    pub fn finding(&self, id: &str) -> Option<&Finding> {
        self.findings.get(id).map(|(_, finding)| finding)
    }

    /// Returns the backups that have not failed a check.
    pub fn intact(&self) -> Catalogue {
        let is_intact = |id: &str| self.finding(id).is_none_or(|finding| finding.problem.is_none());
        Catalogue { backups: self.catalogue.backups.iter().filter(|it| is_intact(&it.id)).cloned().collect() }
    }

    /// Returns the first log entry that the next backup needs: the entry after the newest verified backup or, if none
    /// is verified, after the newest backup. A newer, unverified backup is ignored because an incremental backup does
    /// not wait for its verification, and builds on the verified backup instead.
    pub fn next_backup_start(&self) -> Option<LogIndex> {
        let is_verified = |id: &str| self.findings.get(id).is_some_and(|(_, finding)| finding.problem.is_none());
        let verified = self.catalogue.backups.iter().rfind(|manifest| is_verified(&manifest.id));
        verified.or(self.catalogue.newest()).map(|manifest| manifest.end.next_index())
    }

    /// Detects lost backups. Retention always keeps at least one backup, so a target that became empty was replaced or
    /// wiped.
    pub fn compare(&mut self, found: &Catalogue) {
        let old = &self.catalogue.backups;
        if found.backups.is_empty() && !old.is_empty() {
            self.vanished = old.iter().map(|manifest| manifest.id.clone()).collect();
        } else if self.vanished.iter().any(|id| found.find(id).is_some()) {
            self.vanished.clear();
        }
    }

    /// Returns why retention keeps expired backups. A failure of the target counts only after `grace`.
    pub fn retention_alarm(&self, grace: Duration) -> Option<String> {
        let (since, error) = self.retention_failure.as_ref()?;
        (matches!(error, BackupError::RetentionBlocked { .. }) || since.elapsed() > grace).then(|| error.to_string())
    }

    /// Returns a problem with the target itself that needs an operator's attention.
    pub fn target_alarm(&self, grace: Duration) -> Option<String> {
        if let Some(newest) = self.vanished.last() {
            let count = self.vanished.len();
            return Some(format!(
                "{count} backup(s), up to {newest}, have disappeared from the target: check whether it was \
                 replaced"
            ));
        }
        // Retention never removes the newest backup.
        if let Some((id, last)) = &self.furthest
            && self.catalogue.newest().is_none_or(|newest| newest.end.sequence < *last)
        {
            return Some(format!("the newest backup, {id}, has disappeared from the target"));
        }
        let (since, reason) = self.unreadable.as_ref()?;
        (since.elapsed() > grace).then(|| format!("the target cannot be read: {reason}"))
    }
}
