//! An import of parts that is ready to be sent.

use crate::apply::identity::Parts;
use crate::apply::known::LedgerState;
use crate::apply::locations::Site;
use crate::apply::work::Work;
use crate::interpret::Catalogue;

/// An import that has been read, validated and compared with the ledger, but not yet sent.
#[derive(Debug)]
pub struct PreparedImport {
    pub(crate) catalogue: Catalogue,
    pub(crate) parts: Parts,
    pub(crate) known: LedgerState,
    pub(crate) site: Site,
    pub(crate) work: Work,
}
