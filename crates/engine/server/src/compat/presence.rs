//! Field presence in commands: at API level 5, zero does not mean "everything", and an omitted setting is not reset.
//!
//! Protobuf does not send a zero, so the harmful meaning requires an explicit field: `full_amount` or `clear`.

use tonic::Response;
use tonic::metadata::MetadataValue;

use super::Profile;
use counterfoil_proto::api_level::{Change, WARNING_METADATA};
use counterfoil_proto::convert::settings::clear_field;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use pb::command::Body;

const CREDIT_RESET_WARNING: &str = "the request sets a maximum balance without a credit limit, which removes any \
    credit limit; declare API level 5 to keep the settings that a request omits";

/// Gives a command the fields that state what its caller means by a zero or an omitted setting.
#[inline]
pub(super) fn state_presence(body: &mut Body, profile: Profile) -> Result<(), Invalid> {
    match body {
        Body::PostPending(post) => {
            check_amount(post.amount, post.full_amount, profile).map_err(|error| error.within("post_pending"))
        }
        Body::ConfirmPurchase(it) => check_day(it.due_day, "confirm_purchase.due_day", profile),
        Body::ReplanWorkOrder(it) => check_day(it.start_day, "replan_work_order.start_day", profile),
        Body::SetPlanLines(it) => {
            it.set.iter().try_for_each(|it| check_day(it.due_day, "set_plan_lines.set.due_day", profile))
        }
        Body::SetAccountAsset(set) if set.reset_omitted => Ok(()),
        _ => match clear_field(body) {
            Some(_) => keep_omitted(body, profile),
            None => Ok(()),
        },
    }
}

/// Makes a command keep the settings that it omits, if its caller means that.
#[cold]
fn keep_omitted(body: &mut Body, profile: Profile) -> Result<(), Invalid> {
    let is_empty = has_no_setting(body);
    let (clear, field) = clear_field(body).expect("the command has settings");
    if clear.is_none() && profile.has(Change::FieldPresence) {
        // This request removes everything at an older level. It must not silently do nothing instead.
        if is_empty {
            return Err(Invalid::new(
                field,
                Reason::Missing,
                "is required without a setting: name one, or set clear.all",
            ));
        }
        *clear = Some(pb::ClearedSettings::default());
    }
    // A message that is absent would remove all its settings.
    if clear.is_some_and(|clear| !clear.all) {
        match body {
            Body::SetAuctionRules(set) => _ = set.rules.get_or_insert_default(),
            Body::SetFeeTier(set) => _ = set.rates.get_or_insert_default(),
            Body::SetStockPolicy(set) => _ = set.policy.get_or_insert_default(),
            Body::SetWorkCentre(set) => _ = set.capacity.get_or_insert_default(),
            _ => {}
        }
    }
    Ok(())
}

fn has_no_setting(body: &Body) -> bool {
    match body {
        Body::SetTradingLimits(set) => set.limits.unwrap_or_default() == pb::TradingLimits::default(),
        Body::SetPriceBands(set) => set.bands.unwrap_or_default() == pb::PriceBands::default(),
        Body::SetAuctionRules(set) => set.rules.is_none(),
        Body::SetFeeTier(set) => set.rates.is_none() && set.unit_fees.is_none(),
        Body::SetQuoteProtection(set) => (set.window_ms, set.traded_max, set.net_max, set.block_ms) == (0, 0, 0, 0),
        Body::SetRateLimits(set) => set.limits.unwrap_or_default() == pb::RateLimits::default(),
        Body::SetStockPolicy(set) => set.policy.is_none(),
        Body::SetWorkCentre(set) => set.capacity.is_none(),
        Body::SetTradingHours(set) => set.calendar.is_none() && set.changes.is_empty(),
        _ => false,
    }
}

/// Refuses a day that is omitted, and would therefore become 1970-01-01.
fn check_day(day: i32, field: &str, profile: Profile) -> Result<(), Invalid> {
    if day == 0 && profile.has(Change::FieldPresence) { Err(Invalid::missing(field)) } else { Ok(()) }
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
