//! Translation between account names and numbers.

use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::limits::NAME_LOOKUPS_MAX;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, AccountName, Role};
use counterfoil_proto::convert::accounting::account_name;
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_account_names(
        &self,
        req: pb::GetAccountNamesRequest,
        caller: Caller,
    ) -> Result<pb::GetAccountNamesResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        for (field, count) in [("names", req.names.len()), ("account_ids", req.account_ids.len())] {
            if count > NAME_LOOKUPS_MAX {
                let message = format!("has {count} items, at most {NAME_LOOKUPS_MAX} are allowed");
                return Err(Invalid::new(field, Reason::TooMany, message).into());
            }
        }
        let names = req.names.iter().enumerate().map(|(index, name)| account_name(name, &format!("names[{index}]")));
        let names: Vec<AccountName> = names.collect::<Result<_, _>>()?;
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            let viewer = Viewer::of(&caller)?;
            let is_trader =
                caller.name().is_some_and(|name| caller.principals().has_role_in_any_account(name, Role::Trader));
            let by_name = names.iter().map(|name| {
                let id = ledger.account_by_name(name).map(|account| account.id.0);
                let account_id = id.filter(|id| is_trader || viewer.reads_account(*id)).unwrap_or_default();
                pb::AccountLabel { account_id, name: name.to_string() }
            });
            let by_number = req.account_ids.iter().map(|&account_id| {
                let name = if viewer.reads_account(account_id) { name_of(ledger, account_id) } else { String::new() };
                pb::AccountLabel { account_id, name }
            });
            Ok(by_name.chain(by_number).collect())
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        Ok(pb::GetAccountNamesResponse { accounts: state_read.value?, position: Some(state_read.position) })
    }
}

/// Returns an account's name, or empty text if it has none.
fn name_of(ledger: &Ledger, account_id: u64) -> String {
    ledger.account_name(AccountId(account_id)).map(ToString::to_string).unwrap_or_default()
}

/// Adds the names of a leg's accounts. The two parties to a leg know each other.
pub(super) fn name_accounts(ledger: &Ledger, leg: &mut pb::LegState) {
    leg.debit_account = name_of(ledger, leg.debit_account_id);
    leg.credit_account = name_of(ledger, leg.credit_account_id);
}
