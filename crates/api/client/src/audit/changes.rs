//! Describes changes to permissions and reference data, both as completed and as attempted actions.

use super::{Labels, plural, venue};
use crate::accounting::{account_type, metadata};
use crate::amounts::format_percent as percent;
use crate::calendar::WEEKDAYS;
use crate::format::enum_name;
use crate::{amounts, api, dates, id_to_hex};

/// A verb's past tense and its noun.
pub type Verb = (&'static str, &'static str);

const CREATE: Verb = ("created", "creation");
const DEFINE: Verb = ("defined", "definition");
pub const SET: Verb = ("set", "setting");
pub const REMOVE: Verb = ("removed", "removal");
const REVOKE: Verb = ("revoked", "revocation");

/// A verb and its object.
pub struct Change(pub Verb, pub String);

impl Change {
    /// Returns the sentence for a change that happened: `created account 7`.
    pub fn completed(&self) -> String {
        format!("{} {}", self.0.0, self.1)
    }

    /// Returns the phrase for a change that was attempted: `creation of account 7`.
    pub fn attempted(&self) -> String {
        format!("{} of {}", self.0.1, self.1)
    }
}

/// Returns the change that an event reports, or `None` if the event is not an audited change.
pub fn of_event(body: &api::event::Body, labels: &Labels) -> Option<Change> {
    use api::event::Body;
    Some(match body {
        Body::RoleSet(it) if !it.name_prefix.is_empty() => {
            role(&it.principal, &prefix_role(it.right.unwrap_or_default().role(), &it.name_prefix), it.granted)
        }
        Body::RoleSet(it) => role(&it.principal, &labels.role(it.right.as_ref()), it.granted),
        Body::PrincipalSuspended(it) if it.suspended => {
            let left = if it.left == 0 { String::new() } else { format!(", {} still open", it.left) };
            let cancelled = plural(it.cancelled as usize, "open order");
            suspension(format!("{} ({cancelled} cancelled{left})", it.principal), true)
        }
        Body::PrincipalSuspended(it) => suspension(it.principal.clone(), false),
        Body::TokenAdded(it) => {
            let (id, expiry) = (id_to_hex(&it.token_id), expiry(it.expires_at));
            Change(CREATE, format!("a token for {} (id {id}, {expiry})", it.principal))
        }
        Body::TokenRemoved(it) => {
            Change(REVOKE, format!("token {} of {}", id_to_hex(&it.token_id), labels.principal(it.principal_id)))
        }
        Body::AccessSet(it) => access(it.enabled),
        Body::KeyWindowSet(it) => key_window(it.seconds),
        Body::AssetCreated(it) => asset(it),
        Body::AccountCreated(it) => account(it),
        Body::AccountDescribed(it) => description(it.account_id, &it.name, it.r#type, &it.metadata),
        Body::PeriodClosed(it) => closing_date(&it.through_date),
        Body::AccountStateSet(it) => account_state(it),
        Body::AccountAssetSet(it) => account_asset(it, labels),
        Body::MarketCreated(it) => market(it, labels),
        Body::MarketPhaseSet(it) => phase(it, labels),
        Body::MarketScheduleSet(it) => schedule(it, labels),
        Body::PriceBandsSet(it) => bands(it, labels),
        Body::TradingLimitsSet(it) => limits(it, labels),
        Body::AuctionCalled(it) => {
            let object = format!("an auction in {} until {}", labels.market(it.market_id), time(it.until_time));
            Change(("triggered", "triggering"), object)
        }
        Body::AuctionEnded(it) => {
            let outcome = match it.quantity {
                0 => "no orders crossed".to_owned(),
                _ => format!(
                    "{} at {}",
                    labels.quantity(it.market_id, it.quantity),
                    labels.price(it.market_id, it.price)
                ),
            };
            Change(("ended", "ending"), format!("the auction in {} ({outcome})", labels.market(it.market_id)))
        }
        Body::PlantDefined(it) => plant(it),
        Body::CalendarSet(it) => calendar(it, labels),
        Body::ItemDefined(it) => item(it, labels),
        Body::ItemDescribed(it) => item_details(it, labels),
        Body::StockPolicySet(it) => stock_policy(it, labels),
        Body::WorkCentreSet(it) => work_centre(it, labels),
        Body::BomDefined(it) => bom(it, labels),
        _ => return venue::of_event(body, labels),
    })
}

/// Returns the change that a command requests, if it changes permissions or reference data.
pub fn of_command(body: &api::command::Body, labels: &Labels) -> Option<Change> {
    use api::command::Body;
    Some(match body {
        Body::SetRole(it) => role(&it.principal, &labels.role(it.right.as_ref()), it.granted),
        Body::SetPrefixRole(it) => role(&it.principal, &prefix_role(it.role(), &it.name_prefix), it.granted),
        Body::SuspendPrincipal(it) => suspension(it.principal.clone(), it.suspended),
        Body::AddToken(it) => Change(CREATE, format!("a token for {} ({})", it.principal, expiry(it.expires_at))),
        Body::RemoveToken(it) => Change(REVOKE, format!("token {}", id_to_hex(&it.token_id))),
        Body::SetAccess(it) => access(it.enabled),
        Body::SetKeyWindow(it) => key_window(it.seconds),
        Body::CreateAsset(it) => asset(it),
        Body::CreateAccount(it) => account(it),
        Body::OpenAccount(it) => named_account(it),
        Body::DescribeAccount(it) => description(it.account_id, &it.name, it.r#type, &it.metadata),
        Body::ClosePeriod(it) => closing_date(&it.through_date),
        Body::SetAccountState(it) => account_state(it),
        Body::SetAccountAsset(it) => account_asset(it, labels),
        Body::CreateMarket(it) => market(it, labels),
        Body::SetMarketPhase(it) => phase(it, labels),
        Body::SetMarketSchedule(it) => schedule(it, labels),
        Body::SetPriceBands(it) => bands(it, labels),
        Body::SetTradingLimits(it) => limits(it, labels),
        Body::DefinePlant(it) => plant(it),
        Body::SetCalendar(it) => calendar(it, labels),
        Body::DefineItem(it) => item(it, labels),
        Body::DescribeItem(it) => item_details(it, labels),
        Body::SetStockPolicy(it) => stock_policy(it, labels),
        Body::SetWorkCentre(it) => work_centre(it, labels),
        Body::DefineBom(it) => bom(it, labels),
        _ => return venue::of_command(body, labels),
    })
}

pub fn time(nanoseconds: u64) -> String {
    format!("{} UTC", dates::format_time_ms(nanoseconds / 1_000_000))
}

fn expiry(expires_at: u64) -> String {
    if expires_at == 0 { "never expires".to_owned() } else { format!("expires {}", time(expires_at)) }
}

/// Formats an amount for which 0 means that there is no threshold.
fn threshold(asset_id: u32, amount: u64, labels: &Labels) -> String {
    if amount == 0 { "none".to_owned() } else { labels.amount(asset_id, amount) }
}

fn prefix_role(role: api::Role, prefix: &str) -> String {
    format!("the role {} on the accounts at or below {prefix}", enum_name(role.as_str_name(), "ROLE"))
}

fn role(principal: &str, role: &str, granted: bool) -> Change {
    let (verb, preposition) = if granted { (("granted", "grant"), "to") } else { (REVOKE, "from") };
    Change(verb, format!("{role} {preposition} {principal}"))
}

pub fn suspension(object: String, suspended: bool) -> Change {
    Change(if suspended { ("suspended", "suspension") } else { ("resumed", "resumption") }, object)
}

fn key_window(seconds: u32) -> Change {
    let window = match seconds as usize {
        0 => "unlimited".to_owned(),
        seconds if seconds.is_multiple_of(86_400) => plural(seconds / 86_400, "day"),
        seconds => plural(seconds, "second"),
    };
    Change(SET, format!("the key window ({window})"))
}

fn access(enabled: bool) -> Change {
    Change(if enabled { ("enabled", "enabling") } else { ("disabled", "disabling") }, "access control".to_owned())
}

fn asset(it: &api::CreateAsset) -> Change {
    let (kind, places) = (enum_name(it.kind().as_str_name(), "ASSET_KIND"), plural(it.scale as usize, "decimal place"));
    Change(CREATE, format!("asset {} (id {}, {kind}, {places})", it.code, it.asset_id))
}

fn account(it: &api::CreateAccount) -> Change {
    let restricted = if it.restricted { "restricted " } else { "" };
    let issuer = if it.issuer { "issuer " } else { "" };
    Change(CREATE, format!("{restricted}{issuer}account {}", it.account_id))
}

fn named_account(it: &api::OpenAccount) -> Change {
    let restricted = if it.restricted { "restricted " } else { "" };
    let issuer = if it.issuer { "issuer " } else { "" };
    let kind = if it.r#type == 0 { String::new() } else { account_type(it.r#type) + " " };
    let number = if it.account_id == 0 { String::new() } else { format!(" (number {})", it.account_id) };
    Change(CREATE, format!("{restricted}{issuer}{kind}account {}{number}", it.name))
}

fn description(account_id: u64, name: &str, kind: i32, entries: &[api::MetadataEntry]) -> Change {
    let parts = [("name", name.to_owned()), ("type", account_type(kind)), ("metadata", metadata(entries))];
    let parts = parts.iter().filter(|(_, value)| !value.is_empty()).map(|(part, value)| format!("{part} {value}"));
    let parts = parts.collect::<Vec<_>>().join(", ");
    let parts = if parts.is_empty() { "empty" } else { &parts };
    Change(SET, format!("the description of account {account_id} ({parts})"))
}

fn closing_date(through_date: &str) -> Change {
    match through_date {
        "" => Change(("reopened", "reopening"), "all accounting periods".to_owned()),
        date => Change(SET, format!("the closing date of the books to {date}")),
    }
}

fn account_state(it: &api::SetAccountState) -> Change {
    let state = enum_name(it.state().as_str_name(), "ACCOUNT_STATE");
    Change(SET, format!("the state of account {} to {state}", it.account_id))
}

fn account_asset(it: &api::SetAccountAsset, labels: &Labels) -> Change {
    let (asset, limit) = (labels.asset(it.asset_id), labels.amount(it.asset_id, it.credit_limit));
    let allowed = if it.allowed { "allowed" } else { "not allowed" };
    let terms = format!("credit limit {limit}, {allowed} if the account is restricted");
    Change(SET, format!("the terms of account {} for {asset} ({terms})", it.account_id))
}

fn market(it: &api::CreateMarket, labels: &Labels) -> Change {
    let terms = format!(
        "id {}, tick {}, lot {}, maker fee {}, taker fee {}, fee account {}",
        it.market_id,
        labels.amount(it.quote_asset_id, it.tick),
        labels.amount(it.base_asset_id, it.lot),
        percent(it.maker_fee),
        percent(it.taker_fee),
        it.fee_account_id,
    );
    Change(CREATE, format!("market {} ({terms})", it.symbol))
}

fn phase(it: &api::SetMarketPhase, labels: &Labels) -> Change {
    let phase = enum_name(it.phase().as_str_name(), "PHASE");
    Change(SET, format!("the phase of {} to {phase}", labels.market(it.market_id)))
}

fn schedule(it: &api::SetMarketSchedule, labels: &Labels) -> Change {
    let object = format!("the schedule of {}", labels.market(it.market_id));
    let Some(last) = it.changes.last() else { return Change(REMOVE, object) };
    Change(SET, format!("{object} ({} until {})", plural(it.changes.len(), "phase change"), time(last.time)))
}

fn bands(it: &api::SetPriceBands, labels: &Labels) -> Change {
    let object = format!("the price bands of {}", labels.market(it.market_id));
    let Some(bands) = it.bands.filter(|bands| bands.static_band > 0 || bands.dynamic_band > 0) else {
        return Change(REMOVE, object);
    };
    let [fixed, dynamic] =
        [bands.static_band, bands.dynamic_band].map(|band| if band == 0 { "none".to_owned() } else { percent(band) });
    let breach = match bands.auction_seconds {
        0 => "cancels the order".to_owned(),
        seconds => format!("starts an auction of {seconds} s"),
    };
    Change(SET, format!("{object} (static {fixed}, dynamic {dynamic}; a breach {breach})"))
}

fn limits(it: &api::SetTradingLimits, labels: &Labels) -> Change {
    let object = format!("the {} trading limits of account {}", labels.asset(it.asset_id), it.account_id);
    let Some(limits) = it.limits.filter(|limits| *limits != api::TradingLimits::default()) else {
        return Change(REMOVE, object);
    };
    let [order, open, position] =
        [limits.order_max, limits.open_max, limits.position_max].map(|limit| threshold(it.asset_id, limit, labels));
    Change(SET, format!("{object} (per order {order}, open orders {open}, position {position})"))
}

fn plant(it: &api::DefinePlant) -> Change {
    Change(DEFINE, format!("plant {} (id {}, {})", it.name, it.plant_id, plural(it.location_ids.len(), "location")))
}

fn calendar(it: &api::SetCalendar, labels: &Labels) -> Change {
    let days = WEEKDAYS.iter().enumerate().filter(|(bit, _)| (it.weekdays >> bit) & 1 == 1);
    let days = days.map(|(_, day)| *day).collect::<Vec<_>>().join(" ");
    let terms = format!("{days}, {} s per day, {}", it.seconds_per_day, plural(it.holidays.len(), "holiday"));
    Change(SET, format!("the calendar of {} ({terms})", labels.plant(it.plant_id)))
}

fn item(it: &api::DefineItem, labels: &Labels) -> Change {
    let terms = format!(
        "{}, standard cost {}, lead time {} days, safety stock {}, reorder point {}, {}lot-tracked{}",
        enum_name(it.source().as_str_name(), "SOURCE"),
        labels.amount(it.currency_asset_id, it.standard_cost),
        it.lead_days,
        threshold(it.asset_id, it.safety_stock, labels),
        threshold(it.asset_id, it.reorder_point, labels),
        if it.lot_tracked { "" } else { "not " },
        if it.phantom { ", phantom" } else { "" },
    );
    Change(DEFINE, format!("item {} ({terms})", labels.asset(it.asset_id)))
}

fn item_details(it: &api::DescribeItem, labels: &Labels) -> Change {
    let text =
        |field: &str, text: &str| if text.is_empty() { format!("no {field}") } else { format!("{field} \"{text}\"") };
    let units =
        |it: &api::Units| format!("{}, {}", text("unit", &it.stock_unit), plural(it.conversions.len(), "conversion"));
    let details = [
        it.name.as_ref().map(|name| text("name", name)),
        it.description.as_ref().map(|description| text("description", description)),
        it.units.as_ref().map(units),
        it.substitutes.as_ref().map(|it| plural(it.substitutes.len(), "substitute")),
        it.suppliers.as_ref().map(|it| plural(it.suppliers.len(), "supplier")),
        it.fine_cost.map(|cost| format!("standard cost {} smallest currency units", amounts::format_fine(cost, 0))),
    ];
    let details = details.into_iter().flatten().collect::<Vec<_>>().join(", ");
    Change(SET, format!("details of item {} ({details})", labels.asset(it.asset_id)))
}

fn stock_policy(it: &api::SetStockPolicy, labels: &Labels) -> Change {
    let location = if it.location_id == 0 { String::new() } else { format!("location {} of ", it.location_id) };
    let object =
        format!("the stock policy for {} in {location}{}", labels.asset(it.item_id), labels.plant(it.plant_id));
    let Some(policy) = it.policy else { return Change(REMOVE, object) };
    let [safety, reorder, maximum] =
        [policy.safety_stock, policy.reorder_point, policy.maximum].map(|level| threshold(it.item_id, level, labels));
    let source = match policy.from_location_id {
        0 => String::new(),
        id => format!(", supplied from location {id}"),
    };
    Change(SET, format!("{object} (safety stock {safety}, reorder point {reorder}, maximum {maximum}{source})"))
}

fn work_centre(it: &api::SetWorkCentre, labels: &Labels) -> Change {
    let object = format!("the capacity of work centre {} in {}", it.work_centre, labels.plant(it.plant_id));
    let Some(capacity) = &it.capacity else { return Change(("reset", "reset"), object) };
    let exceptions = plural(capacity.days.len(), "exception");
    Change(SET, format!("{object} ({} s per day, {exceptions})", capacity.seconds_per_day))
}

fn bom(it: &api::DefineBom, labels: &Labels) -> Change {
    let (lines, operations) = (plural(it.lines.len(), "component"), plural(it.operations.len(), "operation"));
    let terms = format!("from {}, {lines}, {operations}", dates::format(it.from_day));
    let product = labels.asset(it.product_id);
    Change(DEFINE, format!("version {} of the bill of materials of {product} ({terms})", it.version))
}
