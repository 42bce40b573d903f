//! Who is behind the number by which the ledger names a principal.

use std::collections::HashMap;

use counterfoil_proto::v1 as pb;
use tonic::Status;

use crate::api::Ask;
use crate::page::Reader;

/// Principals that are known by name.
const PRINCIPALS_MAX: u32 = 1_000;

/// The names that a reader may know: an administrator all, everybody else their own.
#[derive(Debug, Default)]
pub struct Principals(HashMap<u32, String>);

impl Principals {
    /// Those of this reader. Who may not ask does not: a refusal would stand in the audit trail.
    ///
    /// # Errors
    /// When the API refuses it.
    pub async fn known_to(ask: &Ask, reader: &Reader) -> Result<Self, Status> {
        let caller = &reader.caller;
        let mut names = HashMap::from([(caller.principal_id, caller.principal.clone())]);
        if caller.rights.iter().any(|right| right.role() == pb::Role::Administrator) {
            let page = Some(pb::Page { size: PRINCIPALS_MAX, ..pb::Page::default() });
            let all = ask.if_there(pb::ListPrincipalsRequest { page }).await?.unwrap_or_default().principals;
            names.extend(all.into_iter().map(|it| (it.principal_id, it.name)));
        }
        Ok(Self(names))
    }

    /// The name, or the number; nothing where the ledger names nobody.
    pub fn name(&self, id: u32) -> String {
        match self.0.get(&id) {
            _ if id == 0 => String::new(),
            Some(name) => name.clone(),
            None => format!("principal {id}"),
        }
    }
}
