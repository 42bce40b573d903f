//! Converts records to rows. Each function lists its values in the order of the table's columns in `schema.rs`.
//!
//! This file has the postings and the definitions; `payments`, `trading`, `terms` and `stock` have the other tables.

mod payments;
mod stock;
mod terms;
#[cfg(test)]
mod tests;
mod text;
mod trading;

use std::mem::discriminant;

use counterfoil_client::api::event::Body;
use counterfoil_client::{api, dates};

use self::payments::Command;
use self::text::{ShortText, json, optional};
use crate::catalog::{Asset, Catalog, MissingIds};
use crate::rows::Value::{self, AccountId, Boolean, Date, Decimal, Integer, Json, Null, Text, Timestamp};
use crate::schema::Table;
use crate::sink::{Batch, Cursor};

const NANOSECONDS_PER_DAY: u64 = 86_400_000_000_000;

/// A placeholder for an asset that is missing from the catalog.
static MISSING_ASSET: Asset = Asset { code: String::new(), factor: 0 };

/// Converts records that the catalog has [learned](Catalog::learn).
///
/// # Errors
/// Returns the ids that the catalog must fetch first.
pub fn convert(catalog: &Catalog, records: &[api::Record], cursor: &Cursor) -> Result<Batch, MissingIds> {
    let mut converter = Converter {
        catalog,
        missing: MissingIds::default(),
        batch: Batch::new(cursor.clone()),
        sequence: 0,
        time: Null,
        event: "",
        lines: [0; Table::ALL.len()],
    };
    for record in records {
        converter.record(record);
    }
    if converter.missing == MissingIds::default() { Ok(converter.batch) } else { Err(converter.missing) }
}

struct Converter<'a> {
    catalog: &'a Catalog,
    missing: MissingIds,
    batch: Batch,
    /// The current event's sequence, time and name, and its number of rows in each table.
    sequence: u64,
    time: Value<'static>,
    event: &'a str,
    lines: [i64; Table::ALL.len()],
}

impl<'a> Converter<'a> {
    fn record(&mut self, record: &api::Record) {
        self.time = timestamp(record.time);
        let command = Command::of(record);
        let day = command.annotations.and_then(|it| dates::parse(&it.effective_date).ok());
        let date = Date(day.unwrap_or((record.time / NANOSECONDS_PER_DAY) as i32));
        // An export can resume within a record, whose earlier events are then omitted.
        let first = record.position.map_or(0, |position| position.sequence);
        for (index, event) in record.events.iter().enumerate() {
            let name = event.body.as_ref().and_then(|body| self.catalog.event_names.get(&discriminant(body)));
            self.event = name.map_or("unknown", String::as_str);
            self.sequence = event.sequence;
            self.lines.fill(0);
            for posting in &event.postings {
                self.posting(posting, date);
            }
            if let Some(body) = &event.body {
                self.definition(body);
                self.payment(body, &event.postings, &command, date);
                self.trading(body, record.events.get(index + 1).and_then(|next| next.body.as_ref()));
                self.stock(body, &event.postings);
                if self.batch.cursor.schema_version >= Table::LotMovements.since() {
                    self.terms(body);
                    self.lots_and_value(body, first, date);
                }
            }
        }
    }

    /// Adds a row for the current event. Omitted trailing values are null.
    fn push(&mut self, table: Table, values: &[Value<'_>]) {
        let line = &mut self.lines[table as usize];
        *line += 1;
        let common = [Integer(self.sequence.cast_signed()), Integer(*line), self.time, Text(self.event)];
        self.batch.tables[table as usize].push(common.iter().chain(values).copied());
    }

    /// Returns an account's number and name. Both are null for 0, which means a hidden or absent account.
    fn account(&mut self, id: u64) -> (Value<'a>, Value<'a>) {
        if id == 0 {
            return (Null, Null);
        }
        let name = self.catalog.accounts.get(&id);
        if name.is_none() {
            self.missing.accounts.insert(id);
        }
        (AccountId(id), name.map_or(Null, |name| optional(name)))
    }

    fn asset(&mut self, id: u32) -> &'a Asset {
        self.catalog.assets.get(&id).unwrap_or_else(|| {
            self.missing.assets.insert(id);
            &MISSING_ASSET
        })
    }

    fn posting(&mut self, it: &api::Posting, date: Value<'_>) {
        let ((account_id, account), asset) = (self.account(it.account_id), self.asset(it.asset_id));
        let row = [
            account_id,
            account,
            Integer(it.asset_id.into()),
            Text(&asset.code),
            decimal(asset, it.amount),
            decimal(asset, it.hold),
            decimal(asset, it.posted),
            decimal(asset, it.reserved),
            Integer(it.number.cast_signed()),
            date,
        ];
        self.push(Table::Postings, &row);
    }

    fn definition(&mut self, body: &Body) {
        match body {
            Body::AssetCreated(it) => {
                let kind = ShortText::word(it.kind().as_str_name(), "ASSET_KIND_");
                let row = [Integer(it.asset_id.into()), Text(&it.code), Integer(it.scale.into()), kind.required()];
                self.push(Table::Assets, &row);
            }
            Body::MarketCreated(it) => {
                let row = [
                    Integer(it.market_id.into()),
                    Text(&it.symbol),
                    Integer(it.base_asset_id.into()),
                    Text(&self.asset(it.base_asset_id).code),
                    Integer(it.quote_asset_id.into()),
                    Text(&self.asset(it.quote_asset_id).code),
                ];
                self.push(Table::Markets, &row);
            }
            Body::AccountCreated(it) => {
                let ((id, name), data) = (self.account(it.account_id), ShortText::hex(&it.user_data));
                let row = [id, name, Text("active"), Boolean(it.issuer), Boolean(it.restricted), data.optional()];
                self.push(Table::Accounts, &row);
            }
            Body::AccountStateSet(it) => {
                let (id, name) = self.account(it.account_id);
                let state = ShortText::word(it.state().as_str_name(), "ACCOUNT_STATE_");
                self.push(Table::Accounts, &[id, name, state.optional()]);
            }
            Body::AccountDescribed(it) => {
                let (id, name) = self.account(it.account_id);
                let kind = ShortText::word(it.r#type().as_str_name(), "ACCOUNT_TYPE_");
                let metadata = json(&it.metadata);
                self.push(Table::Accounts, &[id, name, Null, Null, Null, Null, kind.optional(), Json(&metadata)]);
            }
            _ => {}
        }
    }
}

/// Converts an amount in an asset's smallest unit. An amount has at most 64 bits and the factor at most 40 bits, so
/// their product fits in an `i128`.
fn decimal(asset: &Asset, amount: impl Into<i128>) -> Value<'static> {
    Decimal(amount.into() * asset.factor)
}

/// Converts nanoseconds since the Unix epoch.
fn timestamp(nanoseconds: u64) -> Value<'static> {
    Timestamp((nanoseconds / 1_000).cast_signed())
}

/// Converts a field in which 0 means none.
fn unless_zero(field: u64, convert: impl FnOnce(u64) -> Value<'static>) -> Value<'static> {
    if field == 0 { Null } else { convert(field) }
}

/// Converts the id of an order, a trade or the like, which is a sequence, or 0 for none.
fn optional_id(id: u64) -> Value<'static> {
    unless_zero(id, |id| Integer(id.cast_signed()))
}
