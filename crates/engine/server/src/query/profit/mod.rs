//! An account's profit in a period, in a currency that the caller chooses.
//!
//! The profit is the change in the value of the balances that transfers do not explain. Every amount is converted at the
//! [marks](marks) of its own time, so a change in an exchange rate counts for the assets that were held while it happened.
//! A trade moves one value from its quote asset to its base asset. The assets' results therefore add up to the total exactly.

mod marks;
mod rates;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::marks::Marks;
use self::rates::{Markets, Rates, Value, too_large};
use super::Queries;
use super::reference::no_account;
use super::trail::PostingChain;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::PROFIT_POSTINGS_MAX;
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, Posting, SettledTrade, TradeTerms};
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AssetId, Sequence, Timestamp};
use counterfoil_proto::convert::{Invalid, request};
use counterfoil_proto::v1 as pb;

/// A report that must read more postings than this waits for a calculation permit, so that few long reads run at once.
const POSTINGS_WITHOUT_PERMIT_MAX: u64 = 20_000;

/// What a report requires of the state.
#[derive(Debug)]
struct Subject {
    account: AccountId,
    currency: AssetId,
    balances: Vec<Balance>,
    markets: Markets,
    marks_indexed_after: Sequence,
    last: Sequence,
}

/// The events of a period, and the balances that the account had or changed in it.
#[derive(Debug)]
struct Period {
    from_time: Timestamp,
    after: Sequence,
    through: Sequence,
    holdings: Vec<Holding>,
}

#[derive(Debug, Clone, Copy)]
struct Holding {
    /// The balance as it is now.
    balance: Balance,
    opening: i64,
    closing: i64,
    postings: u64,
}

/// The values of one asset, or their sums.
#[derive(Debug, Clone, Copy, Default)]
struct Values {
    opening: i128,
    transferred: i128,
    traded: i128,
    closing: i128,
    fees: i128,
    uses_first_price: bool,
    lacks_rate: bool,
}

/// What a trade, or its cancellation, moves for one account.
#[derive(Debug, Clone, Copy, Default)]
struct Exchange {
    /// The change in the base asset.
    quantity: i128,
    /// The amount of the quote asset that is paid, before fees.
    notional: i128,
    fees: i128,
}

impl Queries {
    pub(super) async fn get_profit(&self, req: pb::GetProfitRequest) -> Result<pb::GetProfitResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let currency = request::asset_id(req.currency_asset_id, "currency_asset_id")?;
        let (from_time, until_time) =
            (Timestamp(req.from_time), Some(Timestamp(req.until_time)).filter(|it| it.0 != 0));
        let state_read =
            self.reads.inspect(consistency, move |ledger: &Ledger| Subject::of(ledger, account, currency)).await?;
        let subject = Arc::new(state_read.value?);

        let shared = Arc::clone(&subject);
        let period = self.history.read(move |reading| shared.period(reading, from_time, until_time)).await?;
        let postings: u64 = period.holdings.iter().map(|holding| holding.postings).sum();
        if postings > PROFIT_POSTINGS_MAX {
            let problem = format!(
                "starts a period with {postings} postings, but the limit is {PROFIT_POSTINGS_MAX}; add up shorter periods"
            );
            return Err(Invalid::not_allowed("from_time", &problem).into());
        }
        let permit = match postings > POSTINGS_WITHOUT_PERMIT_MAX {
            true => Some(self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?),
            false => None,
        };
        let response = self.history.calculate(permit, move |reading| subject.report(reading, &period)).await?;
        Ok(pb::GetProfitResponse { position: Some(state_read.position), ..response })
    }
}

impl Subject {
    fn of(ledger: &Ledger, account: AccountId, currency: AssetId) -> Result<Self, ApiError> {
        ledger.account(account).ok_or_else(|| no_account(account))?;
        ledger.asset(currency).ok_or_else(|| ApiError::NotFound { what: "asset", key: currency.to_string() })?;
        let balances: Vec<Balance> = ledger.balances(account).copied().collect();
        let markets = Markets::of(ledger, balances.iter().map(|balance| balance.asset).chain([currency]).collect());
        let (marks_indexed_after, last) = (ledger.marks_indexed_after(), ledger.sequence());
        Ok(Self { account, currency, balances, markets, marks_indexed_after, last })
    }

    fn period(&self, reading: &HistoryReader, from: Timestamp, until: Option<Timestamp>) -> Result<Period, ReadFault> {
        let mut events = EventReader::new(reading);
        let earliest = match self.marks_indexed_after {
            Sequence(0) => Timestamp(0),
            // The upgrade can have the time of the commands before it.
            upgrade => Timestamp(events.record(upgrade)?.stamp.time.0 + 1),
        };
        let from_time = if from.0 == 0 { earliest } else { from };
        let refuse = |field, problem| Err(ApiError::from(Invalid::not_allowed(field, problem)).into());
        if from_time < earliest {
            return refuse("from_time", "precedes the upgrade to feature level 5, before which marks are not indexed");
        }
        if until.is_some_and(|until| until < from_time) {
            return refuse("until_time", "precedes the start of the period");
        }
        let after = reading.last_before(from, self.last)?.max(self.marks_indexed_after);
        let through = until.map_or(Ok(self.last), |time| reading.last_before(time, self.last))?.max(after);
        let mut holdings = Vec::new();
        for &balance in &self.balances {
            let mut at = |event| -> Result<_, ReadFault> {
                let past = PostingChain::balance_at(&balance, event, &mut events)?;
                Ok(past.map_or((0, 0), |it| (it.posted.0, it.postings)))
            };
            let ((opening, earlier_postings), (closing, postings)) = (at(after)?, at(through)?);
            if opening != 0 || postings > earlier_postings {
                holdings.push(Holding { balance, opening, closing, postings: postings - earlier_postings });
            }
        }
        holdings.sort_unstable_by_key(|holding| holding.balance.asset);
        Ok(Period { from_time, after, through, holdings })
    }

    fn report(&self, reading: &HistoryReader, period: &Period) -> Result<pb::GetProfitResponse, ReadFault> {
        let rates = Rates::new(&self.markets, Marks::new(reading, self.marks_indexed_after), self.currency);
        let mut valuation = Valuation { subject: self, rates, assets: BTreeMap::new() };
        let mut events = EventReader::new(reading);
        for holding in &period.holdings {
            valuation.add_holding(holding, period, &mut events)?;
        }
        let assets = period.holdings.iter().map(|holding| {
            let asset = holding.balance.asset;
            let profit = valuation.assets[&asset].to_wire(self.currency)?;
            Ok(pb::AssetProfit {
                asset_id: asset.0,
                opening_quantity: holding.opening,
                closing_quantity: holding.closing,
                profit,
            })
        });
        let assets = assets.collect::<Result<_, ApiError>>()?;
        let total = valuation.assets.into_values().fold(Values::default(), Values::plus).to_wire(self.currency)?;
        Ok(pb::GetProfitResponse { assets, total, from_time: period.from_time.0, position: None })
    }
}

/// A report while it is being calculated.
struct Valuation<'a> {
    subject: &'a Subject,
    rates: Rates<'a>,
    assets: BTreeMap<AssetId, Values>,
}

impl Valuation<'_> {
    fn add_holding(
        &mut self,
        holding: &Holding,
        period: &Period,
        events: &mut EventReader<'_>,
    ) -> Result<(), ReadFault> {
        let asset = holding.balance.asset;
        let closing = self.rates.value(asset, holding.closing.into(), period.through)?;
        self.add(asset, closing, |values| &mut values.closing);
        if holding.postings > 0 {
            let mut chain = PostingChain::begin(&holding.balance, period.through, true, events)?;
            while let Some(sequence) = chain.next(events)?.filter(|sequence| *sequence > period.after) {
                let (record, body, postings) = events.event(sequence)?;
                let own = postings.iter().filter(|posting| chain.contains_posting(posting));
                let change: i128 = own.map(|posting: &Posting| i128::from(posting.amount.0)).sum();
                let traded = match trade_of(sequence, record.stamp.time, body) {
                    Some((terms, sign)) => self.add_trade(asset, &terms, sign, sequence)?,
                    None => 0,
                };
                let transferred = self.rates.value(asset, change - traded, sequence)?;
                self.add(asset, transferred, |values| &mut values.transferred);
            }
        }
        let opening = self.rates.value(asset, holding.opening.into(), period.after)?;
        self.add(asset, opening, |values| &mut values.opening);
        Ok(())
    }

    /// Returns the change that a trade made to the account's balance of `asset`, not counting its income as a fee account.
    /// A trade is valued once, with the postings of its quote asset.
    fn add_trade(&mut self, asset: AssetId, terms: &TradeTerms, sign: i128, at: Sequence) -> Result<i128, ReadFault> {
        let Some(base) = self.subject.markets.base_of(terms.market) else { return Ok(0) };
        let Exchange { quantity, notional, fees } = Exchange::of(self.subject.account, terms, sign);
        if asset == base {
            return Ok(quantity);
        }
        if (notional, fees) != (0, 0) {
            let bought = match base == self.subject.currency {
                true => self.rates.value(base, quantity, at)?,
                false => self.rates.value(asset, notional, at)?,
            };
            let fees = self.rates.value(asset, fees, at)?;
            self.add(base, fees, |values| &mut values.fees);
            for paid in [bought, fees] {
                self.add(base, paid, |values| &mut values.traded);
                self.add(asset, paid.map(|it| Value { amount: -it.amount, ..it }), |values| &mut values.traded);
            }
        }
        Ok(-notional - fees)
    }

    fn add(&mut self, asset: AssetId, value: Option<Value>, field: fn(&mut Values) -> &mut i128) {
        let values = self.assets.entry(asset).or_default();
        match value {
            Some(value) => {
                *field(values) += value.amount;
                values.uses_first_price |= value.uses_first_price;
            }
            None => values.lacks_rate = true,
        }
    }
}

/// Returns the terms of the trade that an event settles or cancels, with a sign of 1 or -1.
fn trade_of(sequence: Sequence, time: Timestamp, body: &EventBody) -> Option<(TradeTerms, i128)> {
    match body {
        EventBody::TradeCancelled(cancelled) => Some((cancelled.trade.terms, -1)),
        _ => SettledTrade::of(sequence, time, body).map(|trade| (trade.terms, 1)),
    }
}

impl Exchange {
    fn of(account: AccountId, terms: &TradeTerms, sign: i128) -> Self {
        let mut exchange = Self::default();
        for (party, direction, fee) in [(terms.buyer, sign, terms.fees.buyer), (terms.seller, -sign, terms.fees.seller)]
        {
            if party == account {
                exchange.quantity += direction * i128::from(terms.quantity.0);
                exchange.notional += direction * i128::from(terms.notional.0);
                exchange.fees += sign * i128::from(fee.0);
            }
        }
        exchange
    }
}

impl Values {
    fn plus(self, other: Self) -> Self {
        Self {
            opening: self.opening + other.opening,
            transferred: self.transferred + other.transferred,
            traded: self.traded + other.traded,
            closing: self.closing + other.closing,
            fees: self.fees + other.fees,
            uses_first_price: self.uses_first_price || other.uses_first_price,
            lacks_rate: self.lacks_rate || other.lacks_rate,
        }
    }

    fn to_wire(self, currency: AssetId) -> Result<Option<pb::Profit>, ApiError> {
        if self.lacks_rate {
            return Ok(None);
        }
        let narrow = |amount| i64::try_from(amount).map_err(|_| too_large());
        Ok(Some(pb::Profit {
            currency_asset_id: currency.0,
            opening_value: narrow(self.opening)?,
            transferred: narrow(self.transferred)?,
            traded: narrow(self.traded)?,
            closing_value: narrow(self.closing)?,
            fees: narrow(self.fees)?,
            net: narrow(self.closing - self.opening - self.transferred - self.traded)?,
            uses_first_price: self.uses_first_price,
        }))
    }
}
