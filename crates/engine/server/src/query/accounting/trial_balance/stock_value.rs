//! The rows of a trial balance that show stock value. They are a view of the valuation's running totals.

use std::collections::BTreeMap;

use super::rows::{Row, check_size};
use super::scope::{Scope, Selection};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::query::accounting::period::Period;
use crate::query::accounting::reports::{DatedRecords, Dating, for_each_record};
use crate::query::production::total_at;
use crate::reads::Reads;
use counterfoil_core::event::Valuation;
use counterfoil_core::production::TotalKey;
use counterfoil_core::types::{
    AccountId, AccountName, AssetId, Day, PlantId, Sequence, StockCause, ValueAccount, ValueStage,
};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// The number of totals that one read of the state copies, so that writes wait only briefly.
const CHUNK_TOTALS: usize = 8_192;

/// Credits minus debits, by plant, account and currency.
pub type Amounts = BTreeMap<(PlantId, ValueAccount, AssetId), i128>;

/// The running totals from the live state.
#[derive(Debug, Default)]
pub struct ValueTotals {
    /// Each total, with the event at which it was copied.
    totals: Vec<(TotalKey, (Valuation, Sequence))>,
    /// The currency of each item.
    currencies: BTreeMap<AssetId, AssetId>,
}

impl ValueTotals {
    /// Copies all totals, in many short reads.
    pub async fn read(reads: &Reads) -> Result<Self, ApiError> {
        let mut copy = Self::default();
        loop {
            let after = copy.totals.last().map(|(key, _)| *key);
            let chunk = reads.inspect(Consistency::Stale, move |ledger| Self::chunk(ledger, after)).await?.value;
            if chunk.totals.is_empty() {
                return Ok(copy);
            }
            copy.totals.extend(chunk.totals);
            copy.currencies.extend(chunk.currencies);
            check_size(copy.currencies.len())?;
        }
    }

    fn chunk(ledger: &Ledger, after: Option<TotalKey>) -> Self {
        let mut chunk = Self::default();
        for (key, total) in ledger.value_totals_after(after).take(CHUNK_TOTALS) {
            let item = ledger.item(key.stock.item).expect("only items have a value");
            chunk.currencies.insert(item.asset, item.currency);
            chunk.totals.push((key, (total, ledger.sequence())));
        }
        chunk
    }

    /// Returns the amounts of a period, from the commands that had started by event `last`.
    pub fn amounts(
        &self,
        reading: &HistoryReader,
        last: Sequence,
        period: Period,
        is_effective: bool,
    ) -> Result<Amounts, ReadFault> {
        if self.totals.is_empty() {
            return Ok(Amounts::new());
        }
        // A command reports its changes in value last.
        let is_current = self.totals.iter().all(|(_, (_, copied))| *copied == last);
        let last = if is_current { last } else { EventReader::new(reading).record(last)?.view().last_sequence() };
        let mut amounts = self.amounts_through(reading, last, period.through, is_effective)?;
        if let Some(day) = period.day_before() {
            for (key, opening) in self.amounts_through(reading, last, Some(day), is_effective)? {
                *amounts.entry(key).or_default() -= opening;
            }
        }
        Ok(amounts)
    }

    fn amounts_through(
        &self,
        reading: &HistoryReader,
        last: Sequence,
        through: Option<Day>,
        is_effective: bool,
    ) -> Result<Amounts, ReadFault> {
        let recorded = through.map_or(Ok(last), |day| reading.last_before(day.end(), last))?;
        let mut amounts = Amounts::new();
        let mut events = EventReader::new(reading);
        for &(TotalKey { stock, stage, cause }, current) in &self.totals {
            let total =
                total_at(HistoryKey::Value(stock.plant, stock.item, stage, cause), current, recorded, &mut events)?;
            self.post(&mut amounts, (stock.plant, stock.item, stage, cause), total.value);
        }
        let Some(through) = through.filter(|_| is_effective) else { return Ok(amounts) };
        // Adds the later records that are dated by that day, and removes the earlier ones that are dated after it.
        let mut adjust = |record: &Record| {
            let sign = i128::from(record.view().effective_date() <= through) - i128::from(record.sequence <= recorded);
            for it in record.view().value_changes() {
                self.post(&mut amounts, (it.plant, it.item, it.stage, it.cause), sign * it.change.value);
            }
            Ok(())
        };
        let records = DatedRecords::of(reading, through..=through, last)?;
        for dating in Dating::ALL {
            for_each_record(reading, records.scan(dating, None, records.range(dating)?), &mut adjust)?;
        }
        Ok(amounts)
    }

    fn post(
        &self,
        amounts: &mut Amounts,
        (plant, item, stage, cause): (PlantId, AssetId, ValueStage, StockCause),
        value: i128,
    ) {
        let offset = cause.offset_account().map(|account| (account, value));
        for (account, amount) in offset.into_iter().chain([(stage.account(), -value)]).filter(|_| value != 0) {
            *amounts.entry((plant, account, self.currencies[&item])).or_default() += amount;
        }
    }
}

/// Returns the rows that a report selects.
pub fn rows(amounts: Amounts, scope: &Scope, selection: Selection) -> impl Iterator<Item = Row> {
    amounts.into_iter().filter_map(move |((plant, account, currency), amount)| {
        let name = name_of(plant, account);
        let kind = Some(account.kind());
        let is_selected =
            scope.has_name(&name) && selection.has_type(kind) && selection.asset.is_none_or(|it| it == currency);
        is_selected.then(|| Row::new(AccountId(0), (Some(name), kind), currency, amount))
    })
}

/// Returns an account's name. It has the plant's id, because a plant's name can change.
fn name_of(plant: PlantId, account: ValueAccount) -> AccountName {
    let account = pb::ValueAccount::try_from(i32::from(account.number())).expect("the enums have the same numbers");
    let word = account.as_str_name().trim_start_matches("VALUE_ACCOUNT_").to_lowercase();
    AccountName::new(&format!("stock:{plant}:{word}")).expect("the name is valid")
}
