//! One backup target, for the small requests about the ledger's record.
//!
//! Each target is used on its own, and not through a mirror, so that one that hangs cannot hide the other.

use std::sync::{Arc, OnceLock};

use tokio::sync::watch;

use crate::Links;
use crate::config::{BackupConfig, Config};
use counterfoil_machine as machine;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::objects::Timeouts;
use counterfoil_store::backup::vault::Vault;

/// How far the comparison with a target has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    /// The target did not respond at startup, so the node does not wait for it.
    Unread,
    /// The target has responded, but this node may have to catch up before it can be compared.
    Comparing,
    Passed,
}

/// A connection with shorter timeouts than that of the backups. It is opened on first use, because opening can fail too.
/// Clones share their state.
#[derive(Debug, Clone)]
pub(super) struct Target {
    config: Arc<BackupConfig>,
    /// The position among the configured targets.
    pub index: usize,
    vault: Arc<OnceLock<Arc<dyn Vault>>>,
    pub progress: watch::Sender<Progress>,
}

impl Target {
    /// Returns the node's backup targets. A vault in `links` replaces them.
    pub fn configured(config: &Config, links: &Links) -> Vec<Self> {
        let backup = Arc::new(config.backup.clone());
        let target = |index: usize, vault: OnceLock<Arc<dyn Vault>>| Self {
            config: Arc::clone(&backup),
            index,
            vault: Arc::new(vault),
            progress: watch::Sender::new(Progress::Unread),
        };
        match &links.backup_vault {
            Some(vault) if backup.is_on() => vec![target(0, Arc::clone(vault).into())],
            _ => (0..backup.targets().separately().count()).map(|index| target(index, OnceLock::new())).collect(),
        }
    }

    /// Runs `request` on a thread that may block.
    pub async fn call<T: Send + 'static>(
        &self,
        request: impl FnOnce(&dyn Vault) -> Result<T, BackupError> + Send + 'static,
    ) -> Result<T, BackupError> {
        let this = self.clone();
        machine::blocking(move || request(this.open()?)).await.map_err(|_| BackupError::Stopped)?
    }

    fn open(&self) -> Result<&dyn Vault, BackupError> {
        if let Some(vault) = self.vault.get() {
            return Ok(vault.as_ref());
        }
        let settings = self.config.targets().separately().nth(self.index).expect("the target is configured");
        let opened = settings.open(Timeouts::INTERACTIVE)?;
        Ok(self.vault.get_or_init(|| opened).as_ref())
    }
}
