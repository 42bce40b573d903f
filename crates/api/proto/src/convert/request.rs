//! Validation of query parameters: consistency levels, ids, page sizes and filters.

pub use super::fields::{code as lot_number, user_data};
pub use super::keys::command_id as client_id;
use super::prelude::*;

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
        None => Ok(Consistency::Linearizable),
        Some(Level::Linearizable(flag)) => {
            selected(*flag, "consistency.linearizable").map(|()| Consistency::Linearizable)
        }
        Some(Level::AtLeastSequence(sequence)) => Ok(Consistency::AtLeast(Sequence(*sequence))),
        Some(Level::Stale(flag)) => selected(*flag, "consistency.stale").map(|()| Consistency::Stale),
    }
}

/// Declares functions that apply the rule of a type to a parameter. A caller names the field, unless the row does.
macro_rules! parameters {
    ($($name:ident($wire:ty $(, $field:ident)?) $(in $fixed_field:literal)? -> $core:ty;)*) => {$(
        #[doc = concat!("Validates a parameter as `", stringify!($core), "`. `None` means that a filter is not set.")]
        ///
        /// # Errors
        /// Returns [`Invalid`] if the value is invalid, or is required and not set.
        pub fn $name(wire: $wire $(, $field: &str)?) -> Result<$core, Invalid> {
            FromWire::from_wire(&wire, $($field)? $($fixed_field)?)
        }
    )*};
}

parameters! {
    account_id(u64, field) -> AccountId;
    asset_id(u32, field) -> AssetId;
    market_id(u32, field) -> MarketId;
    quantity(u64, field) -> Quantity;
    side_or_both(i32, field) -> Option<Side>;
    work_order_state_or_all(i32, field) -> Option<WorkOrderState>;
    plant_id(u32) in "plant_id" -> PlantId;
    report_id(u64) in "report_id" -> Sequence;
    work_order_id(u64) in "work_order_id" -> WorkOrderId;
}

/// Converts an account filter. Zero becomes `None`, which means all accounts.
#[must_use]
pub fn account_id_or_all(number: u64) -> Option<AccountId> {
    (number != 0).then_some(AccountId(number))
}

/// Converts an asset filter. Zero becomes `None`, which means all assets.
#[must_use]
pub fn asset_id_or_all(number: u32) -> Option<AssetId> {
    (number != 0).then_some(AssetId(number))
}

/// Converts a market filter. Zero becomes `None`, which means all markets.
#[must_use]
pub fn market_id_or_all(number: u32) -> Option<MarketId> {
    (number != 0).then_some(MarketId(number))
}

/// Validates the idempotency key in a `GetCommandResult` request.
///
/// # Errors
/// Returns [`Invalid`] if the scope, account or id is invalid.
pub fn command_key(wire: &pb::GetCommandResultRequest) -> Result<CommandKey, Invalid> {
    let scope = FromWire::from_wire(&wire.scope, "scope")?;
    let account = match scope {
        Scope::Trading => FromWire::from_wire(&wire.account_id, "account_id")?,
        Scope::Admin | Scope::Transfer | Scope::Production if wire.account_id != 0 => {
            return Err(Invalid::not_allowed("account_id", "is allowed only in the trading scope"));
        }
        Scope::Admin | Scope::Transfer | Scope::Production => AccountId(0),
    };
    Ok(CommandKey { scope, account, id: client_id(&wire.id, "id")? })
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
