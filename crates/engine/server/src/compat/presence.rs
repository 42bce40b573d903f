//! Field presence in commands: at API level 5, zero does not mean "everything", and an omitted setting is not reset.
//!
//! Protobuf does not send a zero, so the harmful meaning requires an explicit field: `full_amount` or `clear`.

use tonic::Response;
use tonic::metadata::MetadataValue;

use super::Profile;
use counterfoil_proto::api_level::{Change, WARNING_METADATA};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

const CREDIT_RESET_WARNING: &str = "the request sets a maximum balance without a credit limit, which removes any \
    credit limit; declare API level 5 to keep the settings that a request omits";

/// Gives a command the fields that state what its caller means by a zero or an omitted setting.
#[inline]
pub fn translate_command(command: &mut pb::Command, profile: Profile) -> Result<(), Invalid> {
    let (clear, empty_field) = match &mut command.body {
        Some(Body::PostPending(post)) => {
            return check_amount(post.amount, post.full_amount, profile).map_err(|error| error.within("post_pending"));
        }
        Some(Body::SetAccountAsset(set)) if !set.reset_omitted => (&mut set.clear, None),
        Some(Body::SetTradingLimits(set)) => {
            let is_empty = set.limits.unwrap_or_default() == pb::TradingLimits::default();
            (&mut set.clear, is_empty.then_some("set_trading_limits.limits"))
        }
        Some(Body::SetPriceBands(set)) => {
            let is_empty = set.bands.unwrap_or_default() == pb::PriceBands::default();
            (&mut set.clear, is_empty.then_some("set_price_bands.bands"))
        }
        _ => return Ok(()),
    };
    if clear.is_some() || !profile.has(Change::FieldPresence) {
        return Ok(());
    }
    // This request removes everything at an older level. It must not silently do nothing instead.
    if let Some(field) = empty_field {
        return Err(Invalid::new(field, Reason::Missing, "must have a setting: to remove one, name it in clear"));
    }
    *clear = Some(pb::ClearedSettings::default());
    Ok(())
}

/// Checks the fields `amount` and `full_amount` of a request. Afterwards, an amount of 0 means the full amount.
#[inline]
pub fn check_amount(amount: u64, is_full: bool, profile: Profile) -> Result<(), Invalid> {
    match (amount, is_full) {
        (1.., true) => Err(Invalid::not_allowed("amount", "cannot be combined with full_amount")),
        (0, false) if profile.has(Change::FieldPresence) => {
            Err(Invalid::new("amount", Reason::OutOfRange, "must be at least 1, unless full_amount is set"))
        }
        _ => Ok(()),
    }
}

/// Returns a warning if a caller that has declared no level may lose a setting that it did not mention.
pub fn command_warning(commands: &[pb::Command], profile: Profile) -> Option<&'static str> {
    let resets_credit = |command: &pb::Command| {
        matches!(
            command.body,
            Some(Body::SetAccountAsset(pb::SetAccountAsset {
                credit_limit: 0,
                balance_max: Some(_),
                reset_omitted: false,
                clear: None,
                ..
            }))
        )
    };
    (profile.declared_level().is_none() && commands.iter().any(resets_credit)).then_some(CREDIT_RESET_WARNING)
}

/// Adds a warning, if there is one, to a response.
pub fn with_warning<M>(mut response: Response<M>, warning: Option<&'static str>) -> Response<M> {
    if let Some(warning) = warning {
        response.metadata_mut().append(WARNING_METADATA, MetadataValue::from_static(warning));
    }
    response
}
