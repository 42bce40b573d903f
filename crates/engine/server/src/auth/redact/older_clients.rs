//! Gives fields the meaning that a Rust program from before feature level 4 relies on.

use std::any::Any;

use counterfoil_proto::v1 as pb;

/// Adapts a response of any type.
pub fn adapt(response: &mut dyn Any) {
    if let Some(pb::GetAccountResponse { account: Some(account), .. }) = response.downcast_mut() {
        // The released `ctl books import` debits only issuers, which all asset and expense accounts were at its level.
        account.issuer |= account.normal_side() == pb::EntrySide::Debit;
        adapt_state(&mut account.state);
    } else if let Some(pb::ListAccountsResponse { accounts, .. }) = response.downcast_mut() {
        accounts.iter_mut().for_each(|account| adapt_state(&mut account.state));
    } else if let Some(pb::ListNamedAccountsResponse { accounts, .. }) = response.downcast_mut() {
        accounts.iter_mut().flat_map(|it| &mut it.account).for_each(|account| adapt_state(&mut account.state));
    } else if let Some(pb::GetStatementResponse { account: Some(account), .. }) = response.downcast_mut() {
        adapt_state(&mut account.state);
    } else if let Some(pb::WatchResponse { records, .. }) = response.downcast_mut() {
        for event in records.iter_mut().flat_map(|record| &mut record.events) {
            if let Some(pb::event::Body::AccountStateSet(set)) = &mut event.body {
                adapt_state(&mut set.state);
            }
        }
    }
}

/// Reports a freeze of one side as a freeze.
fn adapt_state(state: &mut i32) {
    if matches!((*state).try_into(), Ok(pb::AccountState::DebitsFrozen | pb::AccountState::CreditsFrozen)) {
        *state = pb::AccountState::Frozen.into();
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
            adapt(&mut response);
            assert_eq!(response, watched(expected));
        }
    }
}
