//! Parses and prints mass quotes and their protection in transcripts.

use counterfoil_core::Ledger;
use counterfoil_core::command::{Body, MassQuote, Quote, QuoteSide, SetQuoteProtection};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{EventBody, QuoteResult};
use counterfoil_core::types::{Amount, AssetId, MarketId, Price, Quantity, SelfTradePrevention, SessionId, Side};

use super::names::{Market, Names};
use super::parse::{Parser, Result, prevention};
use super::venue::{price, time, write_lines};

impl Parser<'_, '_> {
    /// Parses `ann in AAPL/USD bid 10 @ 49.00 ask 0 post-only`.
    pub fn mass_quote(&mut self) -> Result<Body> {
        let account = self.known_account()?;
        let mut quotes = Vec::new();
        while self.eat("in") {
            let market = self.known_market()?;
            quotes.push(Quote { market: market.id, bid: self.side("bid", market)?, ask: self.side("ask", market)? });
        }
        let post_only = self.eat("post-only");
        let self_trade_prevention =
            if self.eat("stp") { prevention(self.next("a mode")?)? } else { SelfTradePrevention::CancelNewest };
        Ok(Body::MassQuote(Box::new(MassQuote {
            account,
            quotes,
            post_only,
            self_trade_prevention,
            cancel_others: self.eat("cancel-others"),
            reset_protection: self.eat("reset"),
            session: self.number_after("session", 0)?.map(SessionId),
            lease: if self.eat("lease") { Some(self.lease()?) } else { None },
            deadline: if self.eat("deadline") { Some(self.seconds()?) } else { None },
        })))
    }

    fn side(&mut self, key: &str, market: Market) -> Result<Option<QuoteSide>> {
        let Some(quantity) = self.number_after(key, market.base.scale)?.map(Quantity) else { return Ok(None) };
        Ok(Some(QuoteSide { quantity, price: Price(self.keyed("@", market.places, 0)?) }))
    }

    /// Parses `ann AAPL window 1000 traded 20 net 10 block 5000`.
    pub fn quote_protection(&mut self) -> Result<Body> {
        let (account, asset) = (self.known_account()?, self.known_asset()?);
        Ok(Body::SetQuoteProtection(Box::new(SetQuoteProtection {
            account,
            asset: asset.id,
            window_ms: self.keyed("window", 0, 0)? as u32,
            traded_max: Amount(self.keyed("traded", asset.scale, 0)? as i64),
            net_max: Amount(self.keyed("net", asset.scale, 0)? as i64),
            block_ms: self.keyed("block", 0, 0)? as u32,
        })))
    }
}

fn side_of(market: MarketId, side: Side, names: &Names) -> String {
    format!("{} {}", names.market_symbol(market).0, if side == Side::Buy { "bid" } else { "ask" })
}

fn quantity(quantity: Quantity, market: MarketId, names: &Names) -> String {
    decimal(quantity.0.into(), names.market_symbol(market).1.base.scale)
}

fn totals(asset: AssetId, traded: Amount, net: Amount, names: &Names) -> String {
    let (code, scale) = names.asset_code(asset);
    format!("{code} traded {}, net {}", decimal(traded.0.into(), scale), decimal(net.0.into(), scale))
}

fn result(result: &QuoteResult, names: &Names) -> String {
    let outcome = match (result.rejection, result.order) {
        (Some(reason), _) => reason.to_string(),
        (None, Some(order)) => format!("#{order} open {}", quantity(result.open, result.market, names)),
        (None, None) => "none".to_owned(),
    };
    format!("; {} {outcome}", side_of(result.market, result.side, names))
}

/// Formats an event of quotes. Returns `None` for any other event.
pub fn event(body: &EventBody, names: &Names) -> Option<String> {
    Some(match body {
        EventBody::QuotesSet(set) => {
            let others = (set.cancelled_others > 0).then(|| format!("; {} others cancelled", set.cancelled_others));
            let results: String = set.results.iter().map(|it| result(it, names)).chain(others).collect();
            format!("{} quoted{results}", names.account_name(set.request.account))
        }
        EventBody::QuoteProtectionSet(it) => {
            let state = if it.is_removal() { "no longer" } else { "now" };
            format!(
                "quotes of {} are {state} protected in {}",
                names.account_name(it.account),
                names.asset_code(it.asset).0
            )
        }
        EventBody::QuoteProtectionTriggered(it) => {
            let (totals, until) = (totals(it.asset, it.traded, it.net, names), it.blocked_until);
            let until = until.map_or("a reset".to_owned(), time);
            format!("quotes of {} are blocked until {until}: {totals}", names.account_name(it.account))
        }
        _ => return None,
    })
}

/// Prints an account's quotes, the counts of its protections, and its block.
pub fn quotes(ledger: &Ledger, account: &str, names: &Names, out: &mut String) {
    let account = names.account(account);
    let quotes = ledger.quotes(account).map(|it| {
        let (open, limit) = (quantity(it.open, it.market, names), it.limit().unwrap());
        format!("{} #{} {open} @ {}", side_of(it.market, it.side, names), it.id, price(limit, it.market, names))
    });
    let counts = ledger.quote_protections(account).map(|it| totals(it.limits.asset, it.traded, it.net, names));
    write_lines(quotes.chain(counts).chain(ledger.quote_block(account).map(|_| "blocked".to_owned())), out);
}
