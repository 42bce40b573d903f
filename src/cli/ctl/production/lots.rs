//! The lot subcommands of `ctl inventory`: expiry, quarantine and recall.

use crate::cli::ctl::base::lot_notes::{NAMED_MAX, code_of, joined};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, PageArgs, rejection, warn, words};
use crate::cli::table::{Table, amount, nonzero, time};
use crate::client::stock::{self, LotError};
use crate::client::{api, dates};
use api::command::Body;
use api::set_lot::Change;
use api::withdraw_goods_request::Withdrawal;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Set a lot's expiry date
    #[command(group = clap::ArgGroup::new("until").required(true))]
    Expiry {
        #[command(flatten)]
        lot: LotArgs,
        /// Last day on which the lot may be used (YYYY-MM-DD)
        #[arg(long, group = "until", value_parser = dates::parse, value_name = "DATE")]
        day: Option<i32>,
        /// Remove the expiry date
        #[arg(long, group = "until")]
        never: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Quarantine a lot, so that no order, transfer or work order can use its units in plant locations
    Quarantine {
        #[command(flatten)]
        lot: LotArgs,
        /// Reason code of your choice: 1 to 24 ASCII characters without spaces
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        key: Key,
    },
    /// Release a lot from quarantine, either completely or only for use in one work order
    Release {
        #[command(flatten)]
        lot: LotArgs,
        /// Release only the units that were issued to this work order, so that they do not cause its products to be
        /// quarantined
        #[arg(long, value_name = "ID")]
        work_order: Option<u64>,
        /// Reason code of your choice: 1 to 24 ASCII characters without spaces
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        key: Key,
    },
    /// Locate a lot and everything made from it, whether in stock, scrapped or delivered
    Recall {
        #[command(flatten)]
        lot: LotArgs,
        /// Also quarantine every lot found, with this reason code
        #[arg(long, value_name = "REASON")]
        quarantine: Option<String>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List a plant's lots that expire soon, have expired or are quarantined
    Expiring {
        /// Plant name or id
        plant: String,
        /// Include lots that expire on or before this date (YYYY-MM-DD)
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
        by: i32,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

/// Options that identify a lot.
#[derive(Debug, clap::Args)]
pub struct LotArgs {
    /// Item code or id
    #[arg(long)]
    asset: String,
    /// Lot number
    #[arg(long)]
    lot: String,
}

impl LotArgs {
    /// Changes the lot, and returns its item's id.
    async fn set(&self, context: &mut Context, key: Key, change: Change) -> Result<u32, CliError> {
        let asset_id = context.names.item_asset(&self.asset).await?.asset_id;
        context
            .execute(key, Body::SetLot(api::SetLot { asset_id, lot: self.lot.clone(), change: Some(change) }))
            .await?;
        Ok(asset_id)
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    // The notes require lookups after the command has succeeded, so a failed lookup is not reported as an error.
    match verb {
        Verb::Expiry { lot, day, never: _, key } => {
            let asset_id = lot.set(context, key, day.map_or(Change::NeverExpires(true), Change::ExpiresDay)).await?;
            if stock::lot_terms(&context.client, asset_id, &lot.lot).await.is_ok_and(|terms| terms.quarantined) {
                warn(&format!("lot {} stays in quarantine until `inventory release` releases it", lot.lot));
            }
            Ok(())
        }
        Verb::Quarantine { lot, reason, key } => {
            let asset_id = lot.set(context, key, Change::Quarantine(reason)).await?;
            let request = api::GetRecallRequest { asset_id, lot: lot.lot, consistency: None };
            if let Ok(recall) = context.client.get_recall(request).await {
                note_products(context, &recall).await;
            }
            Ok(())
        }
        Verb::Release { lot: LotArgs { asset, lot }, work_order: Some(work_order_id), reason, key } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            context
                .execute(key, Body::ReleaseIssuedLot(api::ReleaseIssuedLot { work_order_id, asset_id, lot, reason }))
                .await
        }
        Verb::Release { lot, work_order: None, reason, key } => {
            let asset_id = lot.set(context, key, Change::Release(reason)).await?;
            if stock::lot_terms(&context.client, asset_id, &lot.lot).await.is_ok_and(|terms| terms.expired) {
                warn(&format!("lot {} stays blocked because it has expired; see `inventory expiry`", lot.lot));
            }
            Ok(())
        }
        Verb::Recall { lot, quarantine, fresh } => recall(context, lot, quarantine, fresh).await,
        Verb::Expiring { plant, by: by_day, page, fresh } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let request =
                api::ListExpiringLotsRequest { plant_id, by_day, page: None, consistency: fresh.consistency() };
            context.list(request, &page, print_expiring).await
        }
    }
}

/// Undoes a completion or returns goods to a supplier.
pub async fn withdraw(context: &mut Context, key: &Key, withdrawal: Withdrawal) -> Result<(), CliError> {
    let request = api::WithdrawGoodsRequest { withdrawal: Some(withdrawal), ..Default::default() };
    let options = [("lot", "--lot"), ("good", "--good"), ("work_order_id", "the work order")];
    context.operate(key, request, &options).await.map(drop)
}

impl From<LotError> for CliError {
    fn from(error: LotError) -> Self {
        match error {
            LotError::Client(error) => Self::Client(error),
            LotError::Rejected(reason) => rejection::error(&words::rejection(reason), reason, None),
        }
    }
}

/// Prints a note that lists the goods that contain a quarantined lot but are not quarantined themselves.
async fn note_products(context: &mut Context, recall: &api::GetRecallResponse) {
    let terms = recall.lots.iter().filter_map(|lot| lot.terms.as_ref());
    let free: Vec<_> = terms.filter(|terms| !terms.quarantined).collect();
    let mut named = Vec::new();
    for terms in free.iter().take(NAMED_MAX) {
        named.push(format!("{} lot {}", code_of(context, terms.asset_id).await, terms.lot));
    }
    if !free.is_empty() {
        warn(&format!(
            "the lot already went into {}; use `inventory recall --quarantine REASON` to quarantine those too",
            joined(&named, free.len())
        ));
    }
    note_untracked(context, &recall.untracked).await;
}

/// Prints a note that lists the goods that a recall cannot trace or block, because they are not lot-tracked.
async fn note_untracked(context: &mut Context, untracked: &[api::UntrackedGoods]) {
    let mut named = Vec::new();
    for goods in untracked.iter().take(NAMED_MAX) {
        let asset = context.names.asset_by_id(goods.asset_id).await.unwrap_or_default();
        let source = via(goods.work_order_id).unwrap_or_else(|| "disassembly".to_owned());
        named.push(format!("{} {} from {source}", amount(goods.quantity, asset.scale), asset.code));
    }
    if !untracked.is_empty() {
        warn(&format!(
            "affected goods that are not lot-tracked cannot be traced or blocked: {}",
            joined(&named, untracked.len())
        ));
    }
}

/// Formats a lot's expiry and quarantine status.
pub fn state(expires_day: Option<i32>, expired: bool, quarantined: bool) -> String {
    let day = expires_day.map(|day| format!("{} {}", if expired { "expired" } else { "until" }, dates::format(day)));
    let quarantined = quarantined.then(|| "in quarantine".to_owned());
    day.into_iter().chain(quarantined).collect::<Vec<_>>().join(", ")
}

fn state_of(terms: &api::LotTerms) -> String {
    state(terms.expires_day, terms.expired, terms.quarantined)
}

async fn print_expiring(context: &mut Context, lots: &[api::StockedLot]) -> Result<(), CliError> {
    let lots = lots.iter().filter_map(|lot| Some((lot, lot.terms.as_ref()?)));
    let rows = context.with_assets(lots, |(_, terms)| terms.asset_id).await?;
    let table = Table::of(&rows)
        .text("item", |(_, item)| &item.code)
        .text("lot", |((_, terms), _)| &terms.lot)
        .number("location", |((lot, _), _)| lot.location_id)
        .amount("quantity", |(lot, _)| lot.quantity)
        .text("state", |((_, terms), _)| state_of(terms))
        .names_of("location", "location name");
    context.print(table).await
}

async fn recall(
    context: &mut Context,
    lot: LotArgs,
    quarantine: Option<String>,
    fresh: ConsistencyArgs,
) -> Result<(), CliError> {
    let asset_id = context.names.item_asset(&lot.asset).await?.asset_id;
    let request = api::GetRecallRequest { asset_id, lot: lot.lot, consistency: fresh.consistency() };
    context.require_non_spreadsheet()?;
    let mut response = match &quarantine {
        Some(reason) => stock::quarantine_recalled(&context.client, request, reason).await?,
        None => context.client.get_recall(request).await?,
    };
    let completed = stock::complete_recall(&context.client, &mut response).await;
    if !context.printed_json(&response)? {
        print_recalled(context, &response.lots).await?;
        print_issued(context, &response.issued_lots).await?;
    }
    note_untracked(context, &response.untracked).await;
    completed.map_err(|error| CliError::Check(format!("the recall is incomplete: failed to read the rest: {error}")))
}

/// Prints the open work orders that hold recalled lots, if there are any.
async fn print_issued(context: &mut Context, issued: &[api::IssuedLot]) -> Result<(), CliError> {
    let products = context.with_assets(issued, |lot| lot.product_id).await?;
    Table::of(&context.with_assets(products, |(lot, _)| lot.asset_id).await?)
        .number("open work order", |((lot, _), _)| lot.work_order_id)
        .text("product", |((_, product), _)| &product.code)
        .text("item", |(_, item)| &item.code)
        .text("lot", |((lot, _), _)| &lot.lot)
        .amount("issued", |(lot, _)| lot.quantity)
        .print_unless_empty()
}

/// Prints a row for each account that holds a lot. Only a lot's first row names the lot.
async fn print_recalled(context: &mut Context, lots: &[api::RecalledLot]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for (lot, terms) in lots.iter().filter_map(|lot| Some((lot, lot.terms.as_ref()?))) {
        let item = context.names.asset_by_id(terms.asset_id).await?;
        for index in 0..lot.whereabouts.len().max(1) {
            rows.push(((index == 0).then_some((lot, terms)), lot.whereabouts.get(index), item.clone()));
        }
    }
    let table = Table::of(&rows)
        .text("item", |(head, _, item)| head.map(|_| &item.code))
        .text("lot", |(head, ..)| head.map(|(lot, terms)| indented(&terms.lot, lot.depth)))
        .text("via", |(head, ..)| head.map(|(lot, _)| via(lot.by_work_order_id)))
        .text("state", |(head, ..)| head.map(|(_, terms)| state_of(terms)))
        .number("quantity", |(_, at, item)| at.map(|at| amount(at.quantity, item.scale)))
        .text("where", |(_, at, _)| at.map(|at| place(at.place())))
        .number("account", |(_, at, _)| at.map(|at| at.account_id))
        .text("since", |(_, at, _)| at.map(|at| time(at.last_time)))
        .names_of("account", "account name");
    context.print(table).await
}

/// Formats a lot number at its depth in a trace.
pub fn indented(lot: &str, depth: u32) -> String {
    format!("{}{lot}", "· ".repeat(depth as usize))
}

/// Formats the work order through which a trace reached a lot.
pub fn via(work_order_id: u64) -> Option<String> {
    nonzero(work_order_id).map(|id| format!("order {id}"))
}

const fn place(place: api::LotPlace) -> &'static str {
    match place {
        api::LotPlace::Stock => "in stock",
        api::LotPlace::Production => "consumed",
        api::LotPlace::Scrap => "scrapped",
        api::LotPlace::Adjustment => "written off",
        api::LotPlace::Receiver | api::LotPlace::Unspecified => "received by",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_expiry_and_quarantine() {
        assert_eq!(state(None, false, false), "");
        assert_eq!(state(Some(15_512), false, false), "until 2012-06-21");
        assert_eq!(state(Some(15_512), true, true), "expired 2012-06-21, in quarantine");
    }
}
