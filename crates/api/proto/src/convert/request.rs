//! Validation of query parameters: consistency levels, ids, page sizes and filters.

use super::shape::optional_enum;
use super::{Invalid, Reason, production, shape};
use crate::v1 as pb;
use counterfoil_core::command::{CommandKey, Scope};
use counterfoil_core::types::{
    AccountId, AssetId, Code, CommandId, MarketId, PlantId, Quantity, Sequence, Side, WorkOrderId, WorkOrderState,
};

/// The consistency level of a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Consistency {
    /// The read sees every command that was acknowledged before it.
    Linearizable,
    /// The read sees at least the event with this sequence.
    AtLeast(Sequence),
    /// The read sees the node's local state, which may be out of date.
    Stale,
}

/// Converts a consistency level. The default is linearizable.
///
/// # Errors
/// Returns [`Invalid`] if a level is selected but set to `false`.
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

/// Validates an account id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn account_id(number: u64, field: &str) -> Result<AccountId, Invalid> {
    shape::account(number, field)
}

/// Converts an account filter. Zero becomes `None`, which means all accounts.
#[must_use]
pub fn account_id_or_all(number: u64) -> Option<AccountId> {
    (number != 0).then_some(AccountId(number))
}

/// Validates an asset id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn asset_id(number: u32, field: &str) -> Result<AssetId, Invalid> {
    shape::asset(number, field)
}

/// Converts an asset filter. Zero becomes `None`, which means all assets.
#[must_use]
pub fn asset_id_or_all(number: u32) -> Option<AssetId> {
    (number != 0).then_some(AssetId(number))
}

/// Validates a market id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn market_id(number: u32, field: &str) -> Result<MarketId, Invalid> {
    shape::market(number, field)
}

/// Converts a market filter. Zero becomes `None`, which means all markets.
#[must_use]
pub fn market_id_or_all(number: u32) -> Option<MarketId> {
    (number != 0).then_some(MarketId(number))
}

/// Validates the id of a trade report.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn report_id(number: u64) -> Result<Sequence, Invalid> {
    shape::id(number, "report_id").map(Sequence)
}

/// Validates a quantity.
///
/// # Errors
/// Returns [`Invalid`] if the quantity is zero or does not fit in 63 bits.
pub fn quantity(number: u64, field: &str) -> Result<Quantity, Invalid> {
    shape::quantity(number, field)
}

/// Validates a plant id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn plant_id(number: u32) -> Result<PlantId, Invalid> {
    production::plant(number)
}

/// Validates a work order id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn work_order_id(number: u64) -> Result<WorkOrderId, Invalid> {
    production::work_order(number)
}

/// Converts a work order state filter. Unspecified becomes `None`, which means all states.
///
/// # Errors
/// Returns [`Invalid`] if the value is unknown.
pub fn work_order_state_or_all(number: i32, field: &str) -> Result<Option<WorkOrderState>, Invalid> {
    optional_enum(number, WorkOrderState::from_number, field)
}

/// Validates a lot number.
///
/// # Errors
/// Returns [`Invalid`] if the text is empty or not a valid code.
pub fn lot_number(text: &str, field: &str) -> Result<Code, Invalid> {
    shape::code(text, field)
}

/// Validates a command's binary id or text key, and returns the id.
///
/// # Errors
/// Returns [`Invalid`] if the bytes are neither a valid id nor a valid key.
pub fn client_id(bytes: &[u8], field: &str) -> Result<CommandId, Invalid> {
    shape::command_id(bytes, field)
}

/// Validates application-defined user data. Empty data becomes zero.
///
/// # Errors
/// Returns [`Invalid`] if the data is neither empty nor 16 bytes.
pub fn user_data(bytes: &[u8], field: &str) -> Result<u128, Invalid> {
    shape::user_data(bytes, field)
}

/// Converts a side filter. Unspecified becomes `None`, which means both sides.
///
/// # Errors
/// Returns [`Invalid`] if the value is unknown.
pub fn side_or_both(number: i32, field: &str) -> Result<Option<Side>, Invalid> {
    optional_enum(number, Side::from_number, field)
}

/// Validates the idempotency key in a `GetCommandResult` request.
///
/// # Errors
/// Returns [`Invalid`] if the scope, account or id is invalid.
pub fn command_key(wire: &pb::GetCommandResultRequest) -> Result<CommandKey, Invalid> {
    let scope = shape::required_enum(wire.scope, Scope::from_number, "scope")?;
    let account = match scope {
        Scope::Trading => shape::account(wire.account_id, "account_id")?,
        Scope::Admin | Scope::Transfer | Scope::Production if wire.account_id != 0 => {
            return Err(Invalid::not_allowed("account_id", "is allowed only in the trading scope"));
        }
        Scope::Admin | Scope::Transfer | Scope::Production => AccountId(0),
    };
    Ok(CommandKey { scope, account, id: shape::command_id(&wire.id, "id")? })
}

/// Validates a size between 1 and `max`. Zero selects `default`.
///
/// # Errors
/// Returns [`Invalid`] if the size exceeds `max`.
pub fn size(number: u32, field: &str, default: usize, max: usize) -> Result<usize, Invalid> {
    match number as usize {
        0 => Ok(default),
        size if size <= max => Ok(size),
        _ => Err(Invalid::new(field, Reason::OutOfRange, format!("must be at most {max}"))),
    }
}
