//! Requests around the commands: consistency, ids, pages, filters.

use super::shape::choice;
use super::{Invalid, Reason, production, shape};
use crate::v1 as pb;
use counterfoil_core::command::{CommandKey, Scope};
use counterfoil_core::types::{
    AccountId, AssetId, Code, CommandId, MarketId, PlantId, Quantity, Sequence, Side, WorkOrderId, WorkOrderState,
};

/// How fresh a read must be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Consistency {
    /// Sees every command acknowledged before.
    Linearizable,
    /// Sees this event.
    AtLeast(Sequence),
    /// Sees what there is.
    Stale,
}

/// How fresh a read must be; linearizable when nothing is asked for.
///
/// # Errors
/// When a level is named and not meant.
pub fn consistency(wire: Option<&pb::Consistency>) -> Result<Consistency, Invalid> {
    use pb::consistency::Level;
    match wire.and_then(|wire| wire.level.as_ref()) {
        None | Some(Level::Linearizable(true)) => Ok(Consistency::Linearizable),
        Some(Level::AtLeastSequence(sequence)) => Ok(Consistency::AtLeast(Sequence(*sequence))),
        Some(Level::Stale(true)) => Ok(Consistency::Stale),
        Some(Level::Linearizable(false)) => {
            Err(Invalid::new("consistency.linearizable", Reason::OutOfRange, "must be true when it is set"))
        }
        Some(Level::Stale(false)) => {
            Err(Invalid::new("consistency.stale", Reason::OutOfRange, "must be true when it is set"))
        }
    }
}

/// An account's id.
///
/// # Errors
/// When it is zero.
pub fn account_id(number: u64, field: &str) -> Result<AccountId, Invalid> {
    shape::account(number, field)
}

/// An account's id, or nothing when it is left out.
#[must_use]
pub fn account_id_or_all(number: u64) -> Option<AccountId> {
    (number != 0).then_some(AccountId(number))
}

/// An asset's id.
///
/// # Errors
/// When it is zero.
pub fn asset_id(number: u32, field: &str) -> Result<AssetId, Invalid> {
    shape::asset(number, field)
}

/// An asset's id, or nothing when it is left out.
#[must_use]
pub fn asset_id_or_all(number: u32) -> Option<AssetId> {
    (number != 0).then_some(AssetId(number))
}

/// A market's id.
///
/// # Errors
/// When it is zero.
pub fn market_id(number: u32, field: &str) -> Result<MarketId, Invalid> {
    shape::market(number, field)
}

/// A market's id, or nothing when it is left out.
#[must_use]
pub fn market_id_or_all(number: u32) -> Option<MarketId> {
    (number != 0).then_some(MarketId(number))
}

/// A quantity.
///
/// # Errors
/// When it is nothing, or does not fit.
pub fn quantity(number: u64, field: &str) -> Result<Quantity, Invalid> {
    shape::quantity(number, field)
}

/// A plant's id.
///
/// # Errors
/// When it is zero.
pub fn plant_id(number: u32) -> Result<PlantId, Invalid> {
    production::plant(number)
}

/// A work order's id.
///
/// # Errors
/// When it is zero.
pub fn work_order_id(number: u64) -> Result<WorkOrderId, Invalid> {
    production::work_order(number)
}

/// A work order's state, or nothing for every one.
///
/// # Errors
/// When it is not known.
pub fn work_order_state_or_all(number: i32, field: &str) -> Result<Option<WorkOrderState>, Invalid> {
    choice(number, WorkOrderState::from_number, field)
}

/// A lot number.
///
/// # Errors
/// When it is none.
pub fn lot_number(text: &str, field: &str) -> Result<Code, Invalid> {
    shape::code(text, field)
}

/// A client's 128-bit id.
///
/// # Errors
/// When it is not 16 bytes, or all zero.
pub fn client_id(bytes: &[u8], field: &str) -> Result<CommandId, Invalid> {
    shape::command_id(bytes, field)
}

/// A number of the client's own; zero when it is empty.
///
/// # Errors
/// When it is longer than 16 bytes.
pub fn user_data(bytes: &[u8], field: &str) -> Result<u128, Invalid> {
    shape::user_data(bytes, field)
}

/// A side, or nothing for both.
///
/// # Errors
/// When it is not known.
pub fn side_or_both(number: i32, field: &str) -> Result<Option<Side>, Invalid> {
    choice(number, Side::from_number, field)
}

/// The idempotency key that a request names.
///
/// # Errors
/// When a part of it has no meaning.
pub fn command_key(wire: &pb::GetCommandResultRequest) -> Result<CommandKey, Invalid> {
    let scope = shape::chosen(wire.scope, Scope::from_number, "scope")?;
    let account = match scope {
        Scope::Trading => shape::account(wire.account_id, "account_id")?,
        Scope::Admin | Scope::Transfer | Scope::Production if wire.account_id != 0 => {
            return Err(Invalid::not_allowed("account_id", "is for the trading scope alone"));
        }
        Scope::Admin | Scope::Transfer | Scope::Production => AccountId(0),
    };
    Ok(CommandKey { scope, account, id: shape::command_id(&wire.id, "id")? })
}

/// A size between 1 and `max`; `default` when it is left out.
///
/// # Errors
/// When it is larger.
pub fn size(number: u32, field: &str, default: usize, max: usize) -> Result<usize, Invalid> {
    match number as usize {
        0 => Ok(default),
        size if size <= max => Ok(size),
        _ => Err(Invalid::new(field, Reason::OutOfRange, format!("must be at most {max}"))),
    }
}
