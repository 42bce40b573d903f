//! Resolves principal ids to names.

use std::collections::HashMap;

use counterfoil_proto::v1 as pb;
use tonic::Status;

use super::client::ApiClient;
use super::viewer::Viewer;

/// The maximum number of principal, market or plant names fetched. Others are displayed by id.
pub const NAMES_MAX: u32 = 1_000;

/// The principal names that a user may see: all names for an administrator, and otherwise only the user's own.
#[derive(Debug, Default)]
pub struct Principals(HashMap<u32, String>);

impl Principals {
    /// Fetches the names that this user may see. Lists the principals only for an administrator, because a denied
    /// request would appear in the audit trail.
    ///
    /// # Errors
    /// Returns the API's error if listing the principals fails.
    pub async fn visible_to(client: &ApiClient, viewer: &Viewer) -> Result<Self, Status> {
        let caller = &viewer.caller;
        let mut names = HashMap::from([(caller.principal_id, caller.principal.clone())]);
        if viewer.administers() {
            let page = Some(pb::Page { size: NAMES_MAX, ..pb::Page::default() });
            let all = client.call_optional(pb::ListPrincipalsRequest { page }).await?.unwrap_or_default().principals;
            names.extend(all.into_iter().map(|it| (it.principal_id, it.name)));
        }
        Ok(Self(names))
    }

    /// Returns a principal's name, text such as `principal 7` if the name is unknown, or an empty string for id 0.
    pub fn name(&self, id: u32) -> String {
        match self.0.get(&id) {
            _ if id == 0 => String::new(),
            Some(name) => name.clone(),
            None => format!("principal {id}"),
        }
    }
}
