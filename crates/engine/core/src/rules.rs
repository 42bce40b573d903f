//! The vocabulary's feature levels and rules, and the level of a stored state.

use crate::codec::{Decode as _, Reader};
use crate::header::Header;
use crate::state::{RecordKey, Table};

pub use counterfoil_vocabulary::rules::*;

/// Returns the feature level of a stored state. Check the level before restoring the state, because a newer version may
/// have stored records that this version cannot read.
pub fn stored_level<'a>(mut records: impl Iterator<Item = (RecordKey, &'a [u8])>) -> Option<u32> {
    let (_, bytes) = records.find(|(key, _)| key.table == Table::Header)?;
    // The optional fields are not decoded, because a newer version may have added some.
    let header = Header::decode(&mut Reader::new(bytes.get(1..)?)).ok()?;
    Some(header.feature_level)
}
