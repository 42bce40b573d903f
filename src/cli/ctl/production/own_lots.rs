//! Chooses the lot for a return to a supplier or an undone completion: a lot that the purchase or work order brought
//! into stock. Without a lot number, the ledger would take whichever lot is next to be issued.

use std::collections::BTreeMap;

use super::super::{Context, Key};
use crate::cli::CliError;
use crate::cli::table::amount;
use crate::client::{api, stock};
use api::event::Body;

/// The API's maximum page size.
const PAGE_SIZE: u32 = 1_000;
/// The maximum number of lots that an error lists.
const LOTS_SHOWN: usize = 10;

/// A purchase or a work order, as the source of goods.
pub struct Source<'a> {
    /// The id of the purchase or work order. It is also the sequence number of the event that created it.
    pub id: u64,
    /// `purchase` or `work order`.
    pub noun: &'static str,
    pub item: &'a api::Asset,
    /// The location that received the goods.
    pub location_id: u64,
    /// The quantity received or completed, net of reversals.
    pub total: u64,
    /// The position at which `total` was read.
    pub position: Option<api::Position>,
}

/// The net quantity of each lot.
type Quantities = BTreeMap<String, i128>;

/// Returns the lot from which to take `quantity` back. `named` is the user's choice, or empty.
pub async fn choose(
    context: &mut Context,
    key: &Key,
    source: &Source<'_>,
    quantity: u64,
    named: String,
) -> Result<String, CliError> {
    let Source { id, noun, item, location_id, total, .. } = *source;
    if !context.names.item(item.asset_id).await?.lot_tracked {
        return Ok(named);
    }
    // The first attempt has changed the history, so a retry cannot derive the lot again.
    if let Some(earlier) = earlier_lot(context, key).await? {
        return Ok(if named.is_empty() { earlier } else { named });
    }
    // No lot has to be chosen if no good units move, or if the ledger will reject the quantity as too large.
    if quantity == 0 || quantity > total {
        return Ok(named);
    }
    let mut own = own_lots(context, source).await?;
    own.retain(|_, quantity| *quantity > 0);
    // A receipt that moved no goods refers to stock that was already there, in any lot.
    let unattributed = (i128::from(total) - own.values().sum::<i128>()).max(0);
    let mut candidates = own.clone();
    if named.is_empty() && unattributed > 0 {
        for held in stock::lots_of(&context.client, location_id, item.asset_id, None).await? {
            candidates.entry(held.lot).or_insert(held.quantity.into());
        }
    }
    let usage = |reason| Err(CliError::Usage { option: "--lot", reason });
    let lot = match candidates.keys().next() {
        _ if !named.is_empty() => named,
        Some(only) if candidates.len() == 1 => only.clone(),
        Some(_) => {
            return usage(format!("is required: the goods of {noun} {id} may be in lots {}", list(&candidates, item)));
        }
        // The location has no stock, so the ledger rejects the command.
        None => return Ok(named),
    };
    if own.get(&lot).unwrap_or(&0) + unattributed < quantity.into() {
        let quantity = amount(quantity, item.scale);
        let lots = list(&own, item);
        return usage(format!("{quantity} {} of lot {lot} did not come from {noun} {id}; its lots: {lots}", item.code));
    }
    Ok(lot)
}

/// Formats lots with their quantities, such as `G-1 (5), G-2 (3)`.
fn list(lots: &Quantities, item: &api::Asset) -> String {
    let shown =
        lots.iter().take(LOTS_SHOWN).map(|(lot, quantity)| format!("{lot} ({})", amount(*quantity, item.scale)));
    let more = (lots.len() > LOTS_SHOWN).then(|| format!("and {} more", lots.len() - LOTS_SHOWN));
    shown.chain(more).collect::<Vec<_>>().join(", ")
}

/// Returns the lot that the accepted command with this key specified, or `None` if there is no such command.
async fn earlier_lot(context: &Context, key: &Key) -> Result<Option<String>, CliError> {
    let result = context.earlier_production_result(key).await?.filter(|result| result.rejection == 0);
    let Some(position) = result.and_then(|result| result.position) else { return Ok(None) };
    let lot = context.client.record_events(position.sequence).await?.into_iter().find_map(|event| match event.body? {
        Body::StockMoved(moved) => Some(moved.lot),
        Body::CompletionUndone(undone) => Some(undone.lot),
        _ => None,
    });
    Ok(Some(lot.unwrap_or_default()))
}

/// Reads the lots that the source's own records moved into and out of its location.
async fn own_lots(context: &mut Context, source: &Source<'_>) -> Result<Quantities, CliError> {
    let (mut lots, last) = (Quantities::new(), source.position.map_or(0, |position| position.sequence));
    if context.names.reads_account(source.location_id).await {
        let mut read_through = 0;
        for sequence in movements(context, source, last).await? {
            if sequence > read_through {
                let events = context.client.record_events(sequence).await?;
                read_through = events.last().map_or(sequence, |event| event.sequence);
                source.add_lots(&events, &mut lots);
            }
        }
        return Ok(lots);
    }
    // A planner may be allowed to read a plant but not its accounts' postings. In that case use `Watch`, for which the
    // node has to scan the journal.
    let filter = api::EventFilter { asset_ids: vec![source.item.asset_id], ..Default::default() };
    let mut watch = context.client.watch(source.id, Some(filter));
    loop {
        let response = watch.next().await?;
        for record in response.records.iter().filter(|it| it.position.is_some_and(|it| it.sequence <= last)) {
            source.add_lots(&record.events, &mut lots);
        }
        if response.through_sequence >= last {
            return Ok(lots);
        }
    }
}

/// Returns the sequences of the events that moved the item at the location, from the source's creation through `last`.
async fn movements(context: &Context, source: &Source<'_>, last: u64) -> Result<Vec<u64>, CliError> {
    let (account_id, asset_id) = (source.location_id, source.item.asset_id);
    let (mut sequences, mut token) = (Vec::new(), String::new());
    loop {
        let page = Some(api::Page { size: PAGE_SIZE, token, descending: true });
        let request = api::ListPostingsRequest { account_id, asset_id, page, ..Default::default() };
        let response = context.client.list_postings(request).await?;
        let moved = response.postings.iter().filter(|entry| entry.posting.is_some_and(|it| it.amount != 0));
        sequences.extend(moved.map(|entry| entry.sequence).filter(|sequence| (source.id..=last).contains(sequence)));
        token = response.next_page_token;
        if token.is_empty() || response.postings.last().is_some_and(|entry| entry.sequence < source.id) {
            sequences.reverse();
            return Ok(sequences);
        }
    }
}

impl Source<'_> {
    /// Adds a record's lot movements to `lots`, if the record is a receipt or a completion of this source, or reverses
    /// one.
    fn add_lots(&self, events: &[api::Event], lots: &mut Quantities) {
        let bodies = || events.iter().filter_map(|event| event.body.as_ref());
        let source_id = |body: &Body| match body {
            Body::PurchaseReceived(it) => Some(it.purchase.as_ref()?.purchase_id),
            Body::PurchaseReturned(it) => Some(it.purchase.as_ref()?.purchase_id),
            Body::WorkOrderCompleted(it) => Some(it.work_order.as_ref()?.work_order_id),
            Body::CompletionUndone(it) => Some(it.work_order.as_ref()?.work_order_id),
            _ => None,
        };
        if !bodies().any(|body| source_id(body) == Some(self.id)) {
            return;
        }
        for body in bodies() {
            let Body::LotsMoved(event) = body else { continue };
            for moved in event.moves.iter().filter(|moved| moved.asset_id == self.item.asset_id) {
                if moved.to_account_id == self.location_id {
                    let lot = if moved.counted_to.is_empty() { &moved.lot } else { &moved.counted_to };
                    *lots.entry(lot.clone()).or_default() += i128::from(moved.quantity);
                } else if moved.from_account_id == self.location_id {
                    *lots.entry(moved.lot.clone()).or_default() -= i128::from(moved.quantity);
                }
            }
        }
    }
}
