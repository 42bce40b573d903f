//! Gives a response the form that an older caller expects.

use std::any::Any;

use tonic::Response;

use super::{Profile, with_warning};
use counterfoil_proto::api_level::Change;
use counterfoil_proto::v1 as pb;

const OLDER_ACCOUNTS_WARNING: &str = "the request has tonic's default user agent and no API level, so an asset or \
    expense account is reported as an issuer, and a freeze of one side as FROZEN; send the metadata \
    counterfoil-api-level to get the account's real terms";

const INFERRED_CLOSING_WARNING: &str = "the income statement omits unmarked entries that look like closing entries, \
    but may be corrections; mark each with MarkClosingEntry (ctl period mark-closing, or mark-ordinary), or declare \
    API level 5 to omit only marked entries";

/// Returns the response to a unary call, with any warning in its metadata.
pub fn respond<M: Any>(mut message: M, profile: Profile) -> Response<M> {
    let warning = translate_response(&mut message, profile);
    with_warning(Response::new(message), warning)
}

/// Translates a response of any type. Returns a warning if the result could mislead a caller that has declared no level.
pub fn translate_response(response: &mut dyn Any, profile: Profile) -> Option<&'static str> {
    if let Some(pb::GetTrialBalanceResponse { inferred_closing_entries, .. }) = response.downcast_mut() {
        let is_misleading = profile.declared_level().is_none() && !inferred_closing_entries.is_empty();
        return is_misleading.then_some(INFERRED_CLOSING_WARNING);
    }
    if profile.may_be_older_rust_client() {
        let has_merged = merge_freezes(response);
        let has_marked = mark_debit_account_as_issuer(response);
        return (has_merged || has_marked).then_some(OLDER_ACCOUNTS_WARNING);
    }
    if !profile.has(Change::OneSidedFreezes) {
        merge_freezes(response);
    }
    None
}

/// `ctl books import` of version 0.2.0 debits only issuers, which all asset and expense accounts then were. Returns
/// whether the response has changed.
fn mark_debit_account_as_issuer(response: &mut dyn Any) -> bool {
    let Some(pb::GetAccountResponse { account: Some(account), .. }) = response.downcast_mut() else { return false };
    account.normal_side() == pb::EntrySide::Debit && !std::mem::replace(&mut account.issuer, true)
}

/// Reports each freeze of one side as a freeze. Returns whether there was one.
fn merge_freezes(response: &mut dyn Any) -> bool {
    let mut has_changed = false;
    visit_account_states(response, &mut |state| {
        if matches!((*state).try_into(), Ok(pb::AccountState::DebitsFrozen | pb::AccountState::CreditsFrozen)) {
            *state = pb::AccountState::Frozen.into();
            has_changed = true;
        }
    });
    has_changed
}

fn visit_account_states(response: &mut dyn Any, visit: &mut dyn FnMut(&mut i32)) {
    if let Some(pb::GetAccountResponse { account: Some(account), .. }) = response.downcast_mut() {
        visit(&mut account.state);
    } else if let Some(pb::ListAccountsResponse { accounts, .. }) = response.downcast_mut() {
        accounts.iter_mut().for_each(|account| visit(&mut account.state));
    } else if let Some(pb::ListNamedAccountsResponse { accounts, .. }) = response.downcast_mut() {
        accounts.iter_mut().flat_map(|named| &mut named.account).for_each(|account| visit(&mut account.state));
    } else if let Some(pb::GetStatementResponse { account: Some(account), .. }) = response.downcast_mut() {
        visit(&mut account.state);
    } else if let Some(pb::WatchResponse { records, .. }) = response.downcast_mut() {
        for event in records.iter_mut().flat_map(|record| &mut record.events) {
            if let Some(pb::event::Body::AccountStateSet(set)) = &mut event.body {
                visit(&mut set.state);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn watched(state: pb::AccountState) -> pb::WatchResponse {
        let set = pb::SetAccountState { state: state.into(), ..Default::default() };
        let event = pb::Event { body: Some(pb::event::Body::AccountStateSet(set)), ..Default::default() };
        pb::WatchResponse {
            records: vec![pb::Record { events: vec![event], ..Default::default() }],
            ..Default::default()
        }
    }

    #[test]
    fn a_freeze_of_one_side_is_a_freeze() {
        use pb::AccountState::{Closed, CreditsFrozen, DebitsFrozen, Frozen};
        for (state, expected) in [(DebitsFrozen, Frozen), (CreditsFrozen, Frozen), (Closed, Closed)] {
            let mut response = watched(state);
            assert_eq!(merge_freezes(&mut response), state != expected);
            assert_eq!(response, watched(expected));
        }
    }
}
