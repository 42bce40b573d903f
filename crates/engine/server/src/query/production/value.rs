//! The opening and closing value of a plant's stock and work in progress, and the causes of the changes.
//!
//! From feature level 3, a valuation is the difference between running totals (`totals`). The part of a period before
//! that level is replayed from the postings (`replay`), and the two parts are joined.

mod replay;
#[cfg(test)]
mod tests;
mod totals;
mod work_order;

pub use replay::ReplayCache;
pub use totals::total_at;
pub use work_order::{ActualCost, actual_cost};

use std::collections::BTreeMap;

use self::replay::StockedItem;
use self::totals::{Period, Totals};
use super::known_plant;
use crate::convert::production_state::{self, TooLarge};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::{LIST_EVENTS_MAX, VALUE_DAYS_MAX};
use crate::paging::PageQuery;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::command::CarryOverValue;
use counterfoil_core::event::Valuation;
use counterfoil_core::production::records::Item;
use counterfoil_core::production::{StockValue, UnitCost};
use counterfoil_core::types::{Amount, AssetId, Day, PlantId, Sequence, StockCause, Timestamp, ValueStage};
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;

/// A valuation method.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Method {
    /// The current standard cost.
    Standard,
    /// The moving average cost.
    Average,
}

/// The valuation of an item's stock, or of its work in progress, over a period.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Report {
    value: StockValue,
    /// The closing quantity and value for each day with a change, in chronological order.
    days: Vec<(Day, Valuation)>,
}

/// What the state holds about a page of a plant's items.
struct ItemPage {
    items: Vec<ListedItem>,
    page: PageQuery,
    next_page_token: String,
    /// The event with which feature level 3 began, if it has.
    since: Option<Sequence>,
    /// The event at which the state was read.
    last: Sequence,
}

/// What the state holds about one item of a page.
struct ListedItem {
    /// The item's index among all items.
    index: usize,
    stocked: StockedItem,
    stock: Totals,
    in_progress: Totals,
    provisional: bool,
}

impl Queries {
    pub(in crate::query) async fn list_stock_value(
        &self,
        req: pb::ListStockValueRequest,
    ) -> Result<pb::ListStockValueResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let page =
            PageQuery::of(req.page.as_ref(), "stock value", &[u64::from(plant.0), req.from_time, req.until_time])?;
        let state_read = self.reads.inspect(consistency, move |ledger| ItemPage::of(ledger, plant, page)).await?;
        let (items, replays) = (state_read.value?, self.replays.clone());
        let response = self.history.read(move |reading| items.values(&req, &replays, reading)).await?;
        Ok(pb::ListStockValueResponse { position: Some(state_read.position), ..response })
    }

    /// Returns the commands that give a plant's items the moving average that they had when feature level 3 began.
    ///
    /// # Errors
    /// Returns an error if the state or the history cannot be read.
    pub async fn carried_values(&self, plant: PlantId, items: Vec<AssetId>) -> Result<Vec<CarryOverValue>, ApiError> {
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            let items: Vec<_> = items.iter().filter_map(|item| ledger.item(*item)).collect();
            Ok((StockedItem::collect(ledger, known_plant(ledger, plant)?, &items), ledger.valued_since()))
        };
        let (items, since) = self.reads.inspect(Consistency::Stale, find).await?.value?;
        let Some(since) = since else { return Ok(Vec::new()) };
        let replays = self.replays.clone();
        let read = move |reading: &HistoryReader| {
            let mut events = EventReader::new(reading);
            let carry = |stocked: &StockedItem| -> Result<_, ReadFault> {
                let item = stocked.item.asset;
                let held = replays.replay(stocked, Method::Average, (Sequence(1), since), &mut events)?.value.closing;
                // The replay covers the plant's current locations. If one was added after the upgrade, the replayed
                // quantity can differ from the opening quantity, so the value is scaled to the opening quantity.
                let opened = totals::first_opening(plant, item, &mut events)?;
                let value = match opened.filter(|opened| opened.quantity != held.quantity) {
                    Some(opened) => {
                        held.value.saturating_mul(opened.quantity).checked_div(held.quantity).unwrap_or(opened.value)
                    }
                    None => held.value,
                };
                let value = i64::try_from(value).unwrap_or(if value < 0 { -i64::MAX } else { i64::MAX });
                Ok(CarryOverValue { plant, item, value: Amount(value) })
            };
            items.iter().map(carry).collect()
        };
        self.history.read(read).await
    }
}

impl ItemPage {
    /// Reads a page of the items that a plant has ever held or worked on.
    fn of(ledger: &Ledger, id: PlantId, page: PageQuery) -> Result<Self, ApiError> {
        let plant = known_plant(ledger, id)?;
        let is_listed = |item: &Item| {
            plant.locations.iter().any(|&at| ledger.balance(at, item.asset).is_some())
                || ledger.value_totals(id, item.asset, ValueStage::InProgress).next().is_some()
        };
        let (items, next_page_token) =
            page.filtered_candidates(ledger.items_used_by(id, page.item_cursor()), |item| is_listed(item));
        let (indexes, items): (Vec<_>, Vec<_>) = items.into_iter().unzip();
        let listed = |(index, stocked): (usize, StockedItem)| {
            let item = stocked.item.asset;
            let [stock, in_progress] =
                [ValueStage::Stock, ValueStage::InProgress].map(|stage| Totals::of(ledger, id, item, stage));
            ListedItem { index, stocked, stock, in_progress, provisional: ledger.is_value_provisional(id, item) }
        };
        let items = indexes.into_iter().zip(StockedItem::collect(ledger, plant, &items)).map(listed).collect();
        Ok(Self { items, page, next_page_token, since: ledger.valued_since(), last: ledger.sequence() })
    }

    /// Values the items over the requested period. The page ends early if that requires too many events.
    fn values(
        self,
        req: &pb::ListStockValueRequest,
        replays: &ReplayCache,
        reading: &HistoryReader,
    ) -> Result<pb::ListStockValueResponse, ReadFault> {
        let Self { items, page, mut next_page_token, since, last } = self;
        let method = if req.moving_average { Method::Average } else { Method::Standard };
        let before = |time| reading.last_before(Timestamp(time), last);
        let end = if req.until_time == 0 { last } else { before(req.until_time)? };
        let period = Period { opening: before(req.from_time)?.min(end), end, last, by_day: req.by_day };
        let recomputed = since.is_none_or(|since| period.opening < since);
        let upgrade = since.filter(|since| *since < end);
        let mut events = EventReader::new(reading);
        let (mut values, mut day_count) = (Vec::new(), 0);
        for item in &items {
            if events.events_read() >= LIST_EVENTS_MAX || day_count >= VALUE_DAYS_MAX {
                next_page_token = page.token_before(item.index);
                break;
            }
            let mut stock = item.stock.over(period, &mut events)?;
            if recomputed {
                let replayed = (period.opening.plus(1), upgrade.unwrap_or(end));
                let earlier = replays.replay(&item.stocked, method, replayed, &mut events)?;
                // A replay saturates on overflow, so check its result before adding to it.
                production_state::stock_value(&item.stocked.item, &earlier.value, &[]).map_err(too_large)?;
                stock = if upgrade.is_some() { earlier.followed_by(stock) } else { Report::clone(&earlier) };
                stock.days.retain(|_| req.by_day);
            }
            let (stock, in_progress) = match method {
                Method::Standard => (stock.at_cost(item.stocked.standard), Report::default()),
                Method::Average => (stock, item.in_progress.over(period, &mut events)?),
            };
            day_count += stock.days.len() + in_progress.days.len();
            if stock != Report::default() || in_progress != Report::default() {
                let value = convert(&item.stocked.item, &stock, &in_progress).map_err(too_large)?;
                values.push(pb::StockValue { provisional: req.moving_average && item.provisional, ..value });
            }
        }
        Ok(pb::ListStockValueResponse { values, next_page_token, position: None, recomputed })
    }
}

fn convert(item: &Item, stock: &Report, in_progress: &Report) -> Result<pb::StockValue, TooLarge> {
    let in_progress = Some(in_progress).filter(|it| **it != Report::default());
    let work_in_progress =
        in_progress.map(|it| production_state::work_in_progress_value(item, &it.value, &it.days)).transpose()?;
    Ok(pb::StockValue { work_in_progress, ..production_state::stock_value(item, &stock.value, &stock.days)? })
}

fn too_large(TooLarge(item): TooLarge) -> ApiError {
    ApiError::Incalculable(format!("a stock quantity or value of item {item} does not fit in 63 bits"))
}

/// Returns the valuation that results from an opening stock and its changes. Changes with the same cause are added up.
fn stock_value(opening: Valuation, changes: impl IntoIterator<Item = (StockCause, Valuation)>) -> StockValue {
    let mut sums = BTreeMap::<_, Valuation>::new();
    for (cause, change) in changes {
        *sums.entry(cause.reported()).or_default() += change;
    }
    let closing = opening + sums.values().copied().sum::<Valuation>();
    StockValue { opening, changes: sums.into_iter().filter(|(_, sum)| *sum != Valuation::default()).collect(), closing }
}

impl Report {
    /// Joins the part of a period before feature level 3 with the part after. The later part books the existing stock
    /// as `Opened`. The earlier part's closing stock is subtracted from that change, so that it is not counted twice.
    fn followed_by(&self, later: Self) -> Self {
        let closed = (StockCause::Opened, later.value.opening - self.value.closing);
        let changes = self.value.changes.iter().copied().chain([closed]).chain(later.value.changes);
        let days: BTreeMap<_, _> = self.days.iter().copied().chain(later.days).collect();
        Self { value: stock_value(self.value.opening, changes), days: days.into_iter().collect() }
    }

    /// Values the same quantities at a fixed cost.
    fn at_cost(self, cost: UnitCost) -> Self {
        let changes = self.value.changes.iter().map(|(cause, change)| (*cause, change.quantity)).collect();
        let days = self.days.into_iter().map(|(day, held)| (day, cost.worth(held.quantity))).collect();
        Self { value: StockValue::at_cost(self.value.opening.quantity, &changes, cost), days }
    }
}
