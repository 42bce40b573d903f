//! The meaning of a command's omitted fields.
//!
//! Protobuf does not send a zero, so the server cannot tell a zero from an omission. An omission therefore never has the
//! harmful meaning: it keeps a setting, or makes the ledger reject a guess, or is refused. The harmful meaning requires
//! an explicit field, such as `full_amount` or `clear`. The command in the log states the result in explicit fields.

use counterfoil_proto::convert::settings::clear_field;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::currencies::may_have_no_decimals;
use counterfoil_proto::defaults::complete_market;
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::receive_goods::Receipt;

/// The outcome of [`complete`].
#[derive(Debug)]
pub enum Completion {
    /// The command's fingerprint is the same in every release.
    Unchanged,
    /// The command may have gained fields. The value is the command as it was sent.
    Completed(Box<pb::Command>),
    /// The command omits a field that has no safe default. It is unchanged.
    Refused(Invalid),
}

/// Gives a command the fields that state what its caller means by omitting them.
///
/// # Errors
/// Returns an error for fields that contradict each other.
#[inline]
pub fn complete(command: &mut pb::Command) -> Result<Completion, Invalid> {
    match &command.body {
        None | Some(Body::NewOrder(_) | Body::Transfer(_) | Body::Transaction(_)) => Ok(Completion::Unchanged),
        Some(_) => complete_other(command),
    }
}

/// Gives a new command the fields with which it enters the log, for a tool that replays what clients have sent.
///
/// # Errors
/// Returns the error with which the server refuses the command.
pub fn complete_command(command: &mut pb::Command) -> Result<(), Invalid> {
    match complete(command)? {
        Completion::Unchanged | Completion::Completed(_) => Ok(()),
        Completion::Refused(invalid) => Err(invalid),
    }
}

fn complete_other(command: &mut pb::Command) -> Result<Completion, Invalid> {
    let Some(body) = &mut command.body else { return Ok(Completion::Unchanged) };
    if let Some(refusal) = missing_field(body)? {
        return Ok(Completion::Refused(refusal));
    }
    let add_fields: fn(&mut Body) = match body {
        Body::CreateMarket(market) => {
            complete_market(market);
            return Ok(Completion::Unchanged);
        }
        Body::CountStock(_)
        | Body::AdjustStock(_)
        | Body::CompleteWorkOrder(_)
        | Body::SetWorkOrder(_)
        | Body::ReceivePurchase(_)
        | Body::ReceiveGoods(_) => refuse_guesses,
        Body::SetAccountAsset(set) if set.reset_omitted => return Ok(Completion::Unchanged),
        _ => match clear_field(body) {
            Some(_) => keep_omitted,
            None => return Ok(Completion::Unchanged),
        },
    };
    let sent = pb::Command { id: command.id.clone(), linked: command.linked, body: Some(body.clone()) };
    add_fields(body);
    Ok(Completion::Completed(Box::new(sent)))
}

/// Returns the error for an omitted field that has no safe default.
fn missing_field(body: &mut Body) -> Result<Option<Invalid>, Invalid> {
    // An omitted day would become 1970-01-01.
    let missing_day = |day: i32, field: &str| (day == 0).then(|| Invalid::missing(field));
    Ok(match body {
        Body::PostPending(post) => {
            let locate = |invalid: Invalid| invalid.within("post_pending");
            missing_amount(post.amount, post.full_amount).map_err(locate)?.map(locate)
        }
        Body::ConfirmPurchase(it) => missing_day(it.due_day, "confirm_purchase.due_day"),
        Body::ReplanWorkOrder(it) => missing_day(it.start_day, "replan_work_order.start_day"),
        Body::SetPlanLines(it) => {
            it.set.iter().find_map(|line| missing_day(line.due_day, "set_plan_lines.set.due_day"))
        }
        Body::CreateAsset(new) => missing_scale(new),
        _ if has_no_setting(body) => clear_field(body).filter(|(clear, _)| clear.is_none()).map(|(_, field)| {
            Invalid::new(field, Reason::Missing, "is required without a setting: name one, or set clear.all")
        }),
        _ => None,
    })
}

/// Returns the error for a post or a refund that has neither an amount nor `full_amount`.
///
/// # Errors
/// Returns an error if it has both.
pub fn missing_amount(amount: u64, is_full: bool) -> Result<Option<Invalid>, Invalid> {
    match (amount, is_full) {
        (1.., true) => Err(Invalid::not_allowed("amount", "cannot be combined with full_amount")),
        (0, false) => {
            Ok(Some(Invalid::new("amount", Reason::OutOfRange, "must be at least 1, unless full_amount is set")))
        }
        _ => Ok(None),
    }
}

/// A scale is permanent, so a currency must not lose its cents to an omission.
fn missing_scale(new: &pb::CreateAsset) -> Option<Invalid> {
    let lacks_cents = new.kind() == pb::AssetKind::Currency && new.scale == 0;
    let message = "is required for a currency, such as 2 for cents. It can be 0 only if ISO 4217 gives the currency no \
                   minor unit, as for JPY. Create any other asset that has only whole units as a security";
    (lacks_cents && !may_have_no_decimals(&new.code))
        .then(|| Invalid::new("create_asset.scale", Reason::Missing, message))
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

/// Makes the ledger reject a stock command for which it would have to guess, and lets a return reopen its demand.
fn refuse_guesses(body: &mut Body) {
    match body {
        Body::CountStock(count) => count.require_lot = true,
        Body::AdjustStock(adjust) => adjust.require_lot = true,
        Body::CompleteWorkOrder(complete) if complete.missing_issues == 0 => {
            complete.set_missing_issues(pb::MissingIssues::Refuse);
        }
        Body::SetWorkOrder(set) if set.unused_materials == 0 => set.set_unused_materials(pb::UnusedMaterials::Refuse),
        Body::ReceivePurchase(receive) => receive.refuse_ambiguous = receive.receipt.is_none(),
        Body::ReceiveGoods(receive) => {
            if let Some(Receipt::Purchase(receive)) = &mut receive.receipt {
                receive.refuse_ambiguous = receive.receipt.is_none();
            }
            if let Some(terms) = receive.terms.as_mut().filter(|terms| terms.delivery_sequence != 0) {
                terms.reopen_demand.get_or_insert(true);
            }
        }
        _ => {}
    }
}

/// Makes a command keep the settings that it omits.
fn keep_omitted(body: &mut Body) {
    let Some((clear, _)) = clear_field(body) else { return };
    if clear.get_or_insert_default().all {
        return;
    }
    // A message that is absent would remove all its settings.
    match body {
        Body::SetAuctionRules(set) => _ = set.rules.get_or_insert_default(),
        Body::SetFeeTier(set) => _ = set.rates.get_or_insert_default(),
        Body::SetStockPolicy(set) => _ = set.policy.get_or_insert_default(),
        Body::SetWorkCentre(set) => _ = set.capacity.get_or_insert_default(),
        _ => {}
    }
}
