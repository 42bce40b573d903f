//! `ctl production item define`: defines an item, or changes some of its planning parameters.

use super::super::values::{parse, positive};
use super::super::words::Source;
use super::super::{Context, Key};
use super::{earlier_event, has_level_3};
use crate::cli::CliError;
use crate::cli::table::FINE_PLACES;
use crate::client::api;
use crate::client::items::{self, FineCostError};
use api::command::Body;
use api::event::Body as Event;
use api::lot_rule::Rule;

#[derive(Debug, clap::Args)]
pub struct Define {
    /// Asset code or id
    #[arg(long)]
    asset: String,
    /// Whether the item is made or bought; required for a new item
    #[arg(long, ignore_case = true, value_enum)]
    source: Option<Source>,
    /// Lead time in working days. For a manufactured item, planning uses this value or the duration of the item's
    /// operations, whichever is longer [default: unchanged; 0 for a new item]
    #[arg(long)]
    lead_days: Option<u32>,
    /// Standard cost of one unit in the item's currency, such as 2.50; it may have up to six more decimal places than
    /// the currency [default: unchanged; 0 for a new item]
    #[arg(long)]
    cost: Option<String>,
    /// Currency of the cost (code or id); required for a new item, and cannot be changed later
    #[arg(long)]
    currency: Option<String>,
    /// Order in fixed lots of this quantity instead of the exact requirement
    #[arg(long, conflicts_with_all = ["lot_minimum", "lot_multiple"])]
    lot_fixed: Option<String>,
    /// Minimum order quantity
    #[arg(long)]
    lot_minimum: Option<String>,
    /// Round order quantities up to a multiple of this quantity
    #[arg(long)]
    lot_multiple: Option<String>,
    /// Order the exact requirement: remove the fixed lot, the minimum and the multiple
    #[arg(long, conflicts_with_all = ["lot_fixed", "lot_minimum", "lot_multiple"])]
    lot_for_lot: bool,
    /// Safety stock: the quantity that planning keeps in stock in addition to what demand requires
    #[arg(long)]
    safety_stock: Option<String>,
    /// List the item in `inventory reorder` when available plus on-order stock is at or below this level; 0 means no
    /// reorder point
    #[arg(long)]
    reorder_point: Option<String>,
    /// Track the item by lot number. Allowed only for a new item whose asset no account has ever held; cannot be
    /// changed later
    #[arg(long)]
    lot_tracked: bool,
    /// Make it a phantom item: it is never stocked, and its components replace it in bills of materials
    #[arg(long)]
    phantom: bool,
    /// Make a phantom item an ordinary item again
    #[arg(long, conflicts_with = "phantom")]
    no_phantom: bool,
    #[command(flatten)]
    key: Key,
}

impl Define {
    /// Returns the changes that the options specify.
    fn changes(
        &self,
        asset: &api::Asset,
        currency: &api::Asset,
        rule_before: Option<api::LotRule>,
    ) -> Result<api::UpdateItem, CliError> {
        let quantity =
            |option, text: &Option<String>| text.as_deref().map(|text| parse(option, text, asset.scale)).transpose();
        let cost = self.cost.as_deref().map(|text| cost(text, currency.scale)).transpose()?;
        let fine_cost = cost.and_then(|(_, fine)| fine);
        Ok(api::UpdateItem {
            describe: Some(api::DescribeItem { asset_id: asset.asset_id, fine_cost, ..Default::default() }),
            source: self.source.map_or(0, Into::into),
            lead_days: self.lead_days,
            lot_rule: self.lot_rule(asset.scale, rule_before.and_then(|it| it.rule))?,
            safety_stock: quantity("--safety-stock", &self.safety_stock)?,
            reorder_point: quantity("--reorder-point", &self.reorder_point)?,
            standard_cost: cost.map(|(whole, _)| whole),
            phantom: (self.phantom || self.no_phantom).then_some(self.phantom),
            ..Default::default()
        })
    }

    /// Returns the new lot rule, if an option changes it. A new minimum keeps the multiple, and vice versa.
    fn lot_rule(&self, scale: u32, before: Option<Rule>) -> Result<Option<api::LotRule>, CliError> {
        let quantity =
            |option, text: &Option<String>| text.as_deref().map(|text| positive(option, text, scale)).transpose();
        let fixed = quantity("--lot-fixed", &self.lot_fixed)?;
        let minimum = quantity("--lot-minimum", &self.lot_minimum)?;
        let multiple = quantity("--lot-multiple", &self.lot_multiple)?;
        let kept = match before {
            Some(Rule::Multiple(rule)) => rule,
            _ => api::MultipleLot { minimum: 0, multiple: 1 },
        };
        let rule = match (fixed, minimum, multiple) {
            (Some(fixed), ..) => Rule::Fixed(fixed),
            (None, None, None) => return Ok(self.lot_for_lot.then(api::LotRule::default)),
            (None, minimum, multiple) => Rule::Multiple(api::MultipleLot {
                minimum: minimum.unwrap_or(kept.minimum),
                multiple: multiple.unwrap_or(kept.multiple),
            }),
        };
        Ok(Some(api::LotRule { rule: Some(rule) }))
    }
}

pub async fn define(context: &mut Context, args: Define) -> Result<(), CliError> {
    let asset = context.names.item_asset(&args.asset).await?;
    let existing = items::find(&context.client, asset.asset_id).await?;
    // The item may have changed since the first attempt, so a retry takes the omitted values from that attempt's record.
    let (earlier, earlier_rule) = match earlier_event(context, &args.key).await? {
        Some(Event::ItemDefined(it)) if it.asset_id == asset.asset_id => (Some(it), None),
        Some(Event::ItemUpdated(it)) => (None, it.lot_rule),
        _ => (None, None),
    };
    let required =
        |option| CliError::Usage { option, reason: format!("is required, because {} is not an item yet", asset.code) };
    let currency = match (&args.currency, &existing) {
        (Some(currency), _) => context.names.asset(currency).await?,
        (None, Some(item)) => context.names.asset_by_id(item.currency_asset_id).await?,
        (None, None) => return Err(required("--currency")),
    };
    if existing.is_none() && args.source.is_none() {
        return Err(required("--source"));
    }
    let before = earlier.or(existing.as_ref().map(items::definition)).unwrap_or_default();
    let changes = args.changes(&asset, &currency, earlier_rule.or(before.lot_rule))?;

    // `UpdateItem` cannot express a change to the currency or to lot tracking. Such a change is sent as `DefineItem`,
    // so that the ledger rejects it.
    let keeps_fixed = before.currency_asset_id == currency.asset_id && (before.lot_tracked || !args.lot_tracked);
    if keeps_fixed && earlier.is_none() && has_level_3(context).await? {
        return context.execute(args.key, Body::UpdateItem(Box::new(changes))).await;
    }
    let item = api::DefineItem {
        asset_id: asset.asset_id,
        source: args.source.map_or(before.source, Into::into),
        lead_days: changes.lead_days.unwrap_or(before.lead_days),
        lot_rule: changes.lot_rule.or(before.lot_rule).filter(|it| it.rule.is_some()),
        safety_stock: changes.safety_stock.unwrap_or(before.safety_stock),
        reorder_point: changes.reorder_point.unwrap_or(before.reorder_point),
        standard_cost: changes.standard_cost.unwrap_or(before.standard_cost),
        currency_asset_id: currency.asset_id,
        lot_tracked: args.lot_tracked || before.lot_tracked,
        phantom: changes.phantom.unwrap_or(before.phantom),
    };
    let fine_cost = match changes.standard_cost {
        Some(_) => changes.describe.and_then(|describe| describe.fine_cost),
        // `DefineItem` clears the exact cost, so set that cost again. A retry is not applied again, so it clears
        // nothing.
        None => existing.map(|item| item.fine_cost).filter(|cost| *cost > 0 && earlier.is_none()),
    };
    let Some(fine_cost) = fine_cost else {
        return context.execute(args.key, Body::DefineItem(item)).await;
    };
    context.require_non_spreadsheet()?;
    let result = items::define_with_fine_cost_and_key(&context.client, args.key.or_random(), item, fine_cost).await?;
    context.report(&result, None).await
}

/// Parses a cost into the currency's smallest unit. If the cost is more precise than that, also returns it in
/// millionths of that unit.
fn cost(text: &str, scale: u32) -> Result<(u64, Option<u64>), CliError> {
    parse("--cost", text, scale).map(|cost| (cost, None)).or_else(|_| {
        let fine = parse("--cost", text, scale + FINE_PLACES)?;
        Ok((fine / 10_u64.pow(FINE_PLACES), Some(fine)))
    })
}

impl From<FineCostError> for CliError {
    fn from(error: FineCostError) -> Self {
        match error {
            FineCostError::Client(error) => Self::Client(error),
            error => Self::Usage { option: "--cost", reason: error.to_string() },
        }
    }
}
