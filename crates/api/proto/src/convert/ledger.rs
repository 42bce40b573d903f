//! The mappings of assets, accounts, transfers and the ledger's settings.

use super::prelude::*;

two_way! {
    |wire, it|
    CreateAsset {
        asset_id: asset = or(AssetId(0)),
        code, scale = scale, kind,
    };
    CreateAccount {
        account_id: account = or(AccountId(0)),
        issuer, restricted, user_data,
    } incoming { description: None };
    SetAccountState { account_id: account, state, lift } check lifts_a_freeze;
    SetAccountAsset {
        account_id: account, asset_id: asset, allowed, credit_limit = or_zero, may_issue, balance_max, reset_omitted,
    }
    outgoing { clear: None }
    check issues_or_is_limited;
    SetKeyWindow { seconds = key_window };

    Transfer { debit_account_id: debit, credit_account_id: credit, asset_id: asset, amount, user_data, code }
    incoming { mode: transfer_mode(wire)? }
    outgoing { pending: it.mode != TransferMode::Immediate, expires_at: expiry(it.mode).to_wire() }
    unmapped { expires_after_seconds };

    PostPending { transfer_id: transfer, amount } outgoing { full_amount: false };
    VoidPending { transfer_id: transfer };
    ReverseTransfer { original_id: original, transfer } check reversal_is_immediate;
}

one_way! {
    |it|
    Posting { account_id: account, asset_id: asset, amount, hold, posted, reserved, number };
    FeatureLevelRaised { feature_level: to, previous_feature_level: from };
    Transferred { transfer_id: id, transfer };
    PendingPosted { transfer_id: transfer, amount };
    PendingEnded { transfer_id: transfer, amount };
    TransferReversed {
        original_id: original,
        debit_account_id: left.debit,
        credit_account_id: left.credit,
        asset_id: left.asset,
        reversible: left.amount,
    };
}

fn lifts_a_freeze(set: &SetAccountState) -> Validated<()> {
    let is_freeze = !matches!(set.state, AccountState::Active | AccountState::Closed);
    forbid(set.lift && !is_freeze, "lift", "is allowed only with a frozen state")
}

fn scale(wire: &u32, field: &str) -> Validated<u8> {
    let max = CreateAsset::SCALE_MAX;
    at_most(wire, field, max).map_err(|error| Invalid { message: format!("must be between 0 and {max}"), ..error })
}

fn key_window(seconds: &u32, field: &str) -> Validated<Option<u32>> {
    if (1..SetKeyWindow::SECONDS_MIN).contains(seconds) {
        let message = format!("must be at least {}, or 0 for an unlimited window", SetKeyWindow::SECONDS_MIN);
        return Err(Invalid::new(field, Reason::OutOfRange, message));
    }
    FromWire::from_wire(seconds, field)
}

#[inline]
fn transfer_mode(wire: &pb::Transfer) -> Validated<TransferMode> {
    if wire.pending {
        return Ok(TransferMode::Pending { expires_at: FromWire::from_wire(&wire.expires_at, "expires_at")? });
    }
    forbid(wire.expires_at != 0, "expires_at", "is allowed only for pending transfers")?;
    Ok(TransferMode::Immediate)
}

const fn expiry(mode: TransferMode) -> Option<Timestamp> {
    match mode {
        TransferMode::Immediate => None,
        TransferMode::Pending { expires_at } => expires_at,
    }
}

fn issues_or_is_limited(it: &SetAccountAsset) -> Validated<()> {
    forbid(
        it.may_issue == Some(true) && it.credit_limit > Amount(0),
        "credit_limit",
        "cannot be combined with may_issue",
    )
}

fn reversal_is_immediate(it: &ReverseTransfer) -> Validated<()> {
    forbid(it.transfer.mode != TransferMode::Immediate, "transfer.pending", "is not allowed for reversals")
}
