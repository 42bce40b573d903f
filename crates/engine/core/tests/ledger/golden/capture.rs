//! Parses and prints trade reports and cancellations in transcripts. crates/engine/core/tests/golden/README.md describes the
//! notation.

use counterfoil_core::Ledger;
use counterfoil_core::command::{Body, CancelTrade, ConfirmTrade, Correction, ReportTrade, TradeFees, WithdrawTrade};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{EventBody, TradeReport, TradeTerms};
use counterfoil_core::types::{AccountId, Amount, Price, Quantity, Sequence, Side};

use crate::golden::names::Names;
use crate::golden::parse::{Parser, Result, number};
use crate::golden::print::word;
use crate::golden::venue::{price, time, write_lines};

impl Parser<'_, '_> {
    /// Parses a command on a trade or a trade report. Returns `None` for any other verb.
    pub fn capture(&mut self, verb: &str) -> Option<Result<Body>> {
        Some(match verb {
            "report-trade" => self.report_trade(),
            "confirm-trade" => {
                self.own_report().map(|(account, report)| Body::ConfirmTrade(ConfirmTrade { account, report }))
            }
            "withdraw-trade" => {
                self.own_report().map(|(account, report)| Body::WithdrawTrade(WithdrawTrade { account, report }))
            }
            "cancel-trade" | "correct-trade" => self.cancel_trade(verb == "correct-trade"),
            _ => return None,
        })
    }

    pub fn event_sequence(&mut self) -> Result<Sequence> {
        number(self.next("an id")?.strip_prefix('#').ok_or("an id starts with #")?, 0).map(Sequence)
    }

    pub fn signed(&mut self, scale: u8) -> Result<Amount> {
        let text = self.next("an amount")?;
        let (sign, text) = text.strip_prefix('-').map_or((1, text), |text| (-1, text));
        Ok(Amount(sign * number(text, scale)? as i64))
    }

    fn own_report(&mut self) -> Result<(AccountId, Sequence)> {
        let account = if self.eat("operator") { AccountId(0) } else { self.known_account()? };
        Ok((account, self.event_sequence()?))
    }

    fn report_trade(&mut self) -> Result<Body> {
        let (buyer, seller) = (self.known_account()?, self.known_account()?);
        let (quantity, market) = (self.next("a quantity")?, self.known_market()?);
        let (quantity, scale) = (Quantity(number(quantity, market.base.scale)?), market.quote.scale);
        let price = Price(self.number_after("@", market.places)?.ok_or("'@ PRICE' is missing")?);
        let reporter = match self.eat("by").then(|| self.next("a side")).transpose()? {
            None => None,
            Some("buyer") => Some(Side::Buy),
            Some("seller") => Some(Side::Sell),
            Some(other) => return Err(format!("{other:?} is neither buyer nor seller")),
        };
        let settles_at = self.eat("settles").then(|| self.seconds()).transpose()?;
        let mut fees = None;
        if self.eat("fees") {
            fees = Some(TradeFees { buyer: self.signed(scale)?, seller: self.signed(scale)? });
        }
        let report = ReportTrade { market: market.id, buyer, seller, price, quantity, reporter, settles_at, fees };
        Ok(Body::ReportTrade(Box::new(report)))
    }

    fn cancel_trade(&mut self, is_correction: bool) -> Result<Body> {
        let (trade, mut correction) = (self.event_sequence()?, None);
        if is_correction {
            let market = self.in_market()?;
            let quantity = self.number_after("to", market.base.scale)?.map(Quantity);
            correction = Some(Correction { quantity, price: self.number_after("@", market.places)?.map(Price) });
        }
        Ok(Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: self.eat("overdraft") })))
    }
}

fn terms(terms: &TradeTerms, names: &Names) -> String {
    let (symbol, market) = names.market_symbol(terms.market);
    let side =
        |account, fee: i64| format!("{}, fee {}", names.account_name(account), decimal(fee.into(), market.quote.scale));
    format!(
        "{} {symbol} @ {} | buyer {} | seller {}",
        decimal(terms.quantity.0.into(), market.base.scale),
        price(terms.price, terms.market, names),
        side(terms.buyer, terms.fees.buyer.0),
        side(terms.seller, terms.fees.seller.0),
    )
}

fn report(report: &TradeReport, names: &Names) -> String {
    let settles = report.settles_at.map(|at| format!(" | settles {}", time(at))).unwrap_or_default();
    format!("report #{} is {}: {}{settles}", report.id, word(&report.state), terms(&report.terms, names))
}

/// Formats an event of trade capture. Returns `None` for any other event.
pub fn event(body: &EventBody, names: &Names) -> Option<String> {
    Some(match body {
        EventBody::TradeReported(it) => report(it, names),
        EventBody::TradeSettled(it) if it.corrects == Sequence(0) => format!("trade of report #{}", it.report),
        EventBody::TradeSettled(it) => format!("correction of #{}: {}", it.corrects, terms(&it.terms, names)),
        EventBody::TradeCancelled(it) => {
            let last = it.last_price.map_or("none".to_owned(), |last| price(last, it.trade.terms.market, names));
            format!("trade #{} is cancelled, last price {last}", it.trade.id)
        }
        _ => return None,
    })
}

/// Writes an account's open reports.
pub fn reports(ledger: &Ledger, account: &str, names: &Names, out: &mut String) {
    let open = ledger.open_reports(Some(names.account(account)), Sequence(0)..=Sequence(u64::MAX));
    write_lines(open.map(|it| report(it, names)), out);
}
