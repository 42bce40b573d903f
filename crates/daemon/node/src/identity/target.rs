//! The backup target, for the small requests about the ledger's record.

use std::sync::{Arc, OnceLock};

use crate::Links;
use crate::config::{BackupConfig, Config};
use counterfoil_machine as machine;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::objects::Timeouts;
use counterfoil_store::backup::vault::Vault;

/// A connection with shorter timeouts than that of the backups. It is opened on first use, because opening can fail too.
#[derive(Debug, Clone)]
pub(super) struct Target {
    config: Arc<BackupConfig>,
    vault: Arc<OnceLock<Arc<dyn Vault>>>,
}

impl Target {
    /// Returns the node's backup target, if it has one.
    pub fn configured(config: &Config, links: &Links) -> Option<Self> {
        let vault = links.backup_vault.clone().map_or_else(OnceLock::new, OnceLock::from);
        config.backup.is_on().then(|| Self { config: Arc::new(config.backup.clone()), vault: Arc::new(vault) })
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
        let opened = self.config.targets().open(Timeouts::INTERACTIVE)?;
        Ok(self.vault.get_or_init(|| opened).as_ref())
    }
}
