//! Translates MassQuote and QuoteCancel into the ledger's mass quote, and its result into the acknowledgement.

use std::sync::Arc;

use counterfoil_client::api::{self, Rejection, Side, command::Body as Command};
use counterfoil_client::rejections;

use super::failure::{Failure, RequestError, invalid};
use super::{Orders, Request, terms};
use crate::codec::{Body, Decimal, Message};
use crate::instruments::Instrument;
use crate::tags;

/// QuoteStatus(297) of a request that was accepted, and of one that was rejected as a whole.
const ACCEPTED: &str = "0";
const REJECTED: &str = "5";
/// QuoteCancelType(298), which is also the QuoteStatus of its acknowledgement.
const CANCEL_SYMBOLS: &str = "1";
const CANCEL_ALL: &str = "4";

/// A price and a size, as the client wrote them.
#[derive(Debug, Clone, Copy, Default)]
struct EntrySide<'a> {
    price: Option<&'a str>,
    size: Option<&'a str>,
}

/// An entry of a MassQuote.
#[derive(Debug, Clone, Copy, Default)]
struct Entry<'a> {
    set_id: &'a str,
    id: &'a str,
    symbol: &'a str,
    bid: EntrySide<'a>,
    offer: EntrySide<'a>,
}

/// Returns whether a message is a MassQuote or a QuoteCancel.
pub fn is_quote_request(message: &Message) -> bool {
    matches!(message.msg_type(), "i" | "Z")
}

/// Returns the entries of all quote sets. The dictionary has validated their structure.
fn entries(message: &Message) -> Vec<Entry<'_>> {
    let (mut entries, mut set_id) = (Vec::<Entry<'_>>::new(), "");
    for (tag, value) in message.fields().filter_map(|(tag, value)| Some((tag, str::from_utf8(value).ok()?))) {
        match (tag, entries.last_mut()) {
            (tags::QUOTE_SET_ID, _) => set_id = value,
            (tags::QUOTE_ENTRY_ID, _) => entries.push(Entry { set_id, id: value, ..Entry::default() }),
            (tags::SYMBOL, Some(entry)) => entry.symbol = value,
            (tags::BID_PX, Some(entry)) => entry.bid.price = Some(value),
            (tags::BID_SIZE, Some(entry)) => entry.bid.size = Some(value),
            (tags::OFFER_PX, Some(entry)) => entry.offer.price = Some(value),
            (tags::OFFER_SIZE, Some(entry)) => entry.offer.size = Some(value),
            _ => {}
        }
    }
    entries
}

impl Entry<'_> {
    fn to_quote(self, instrument: &Instrument) -> Result<api::Quote, Failure> {
        let units = |text: Option<&str>, tag: u32, scale| {
            let malformed =
                || invalid(format!("{}: tag {tag} must be a multiple of {}", self.symbol, Decimal(1, scale)));
            text.map(|text| Decimal::units(text, scale).ok_or_else(malformed)).transpose()
        };
        Ok(api::Quote {
            market_id: instrument.market_id,
            bid_price: units(self.bid.price, tags::BID_PX, instrument.price_scale)?.unwrap_or(0),
            bid_quantity: units(self.bid.size, tags::BID_SIZE, instrument.quantity_scale)?,
            ask_price: units(self.offer.price, tags::OFFER_PX, instrument.price_scale)?.unwrap_or(0),
            ask_quantity: units(self.offer.size, tags::OFFER_SIZE, instrument.quantity_scale)?,
        })
    }
}

impl Orders {
    /// Returns the command for a MassQuote or a QuoteCancel, and sets the request's `account_id`.
    pub(super) async fn mass_quote(&mut self, request: &mut Request) -> Result<Command, RequestError> {
        let is_cancel_without_account =
            request.message.msg_type() == "Z" && request.message.get(tags::ACCOUNT).is_none();
        if is_cancel_without_account && self.config.accounts.len() > 1 {
            return Err(
                invalid("the session has several accounts; set Account(1), or send OrderMassCancelRequest").into()
            );
        }
        request.account_id = self.account_or_default(request).await?;
        let message = &request.message;
        let command =
            if message.msg_type() == "i" { self.quotes(message).await? } else { self.cancels(message).await? };
        Ok(Command::MassQuote(api::MassQuote {
            account_id: request.account_id,
            session_id: self.session_id,
            ..command
        }))
    }

    async fn quotes(&mut self, message: &Message) -> Result<api::MassQuote, RequestError> {
        let mut quotes = Vec::new();
        for entry in entries(message) {
            quotes.push(entry.to_quote(&*self.quoted_instrument(entry.symbol).await?)?);
        }
        let post_only = match message.get(tags::EXEC_INST) {
            None => false,
            Some("6") => true,
            Some(_) => return Err(invalid("ExecInst(18) supports only 6 (post-only)").into()),
        };
        Ok(api::MassQuote {
            quotes,
            post_only,
            self_trade_prevention: terms::self_trade_prevention(message)?.into(),
            reset_protection: message.flag(tags::MM_PROTECTION_RESET),
            ..Default::default()
        })
    }

    async fn cancels(&mut self, message: &Message) -> Result<api::MassQuote, RequestError> {
        match message.get(tags::QUOTE_CANCEL_TYPE) {
            Some(CANCEL_ALL) => Ok(api::MassQuote { cancel_others: true, ..Default::default() }),
            Some(CANCEL_SYMBOLS) => {
                let mut quotes = Vec::new();
                for symbol in message.all(tags::SYMBOL) {
                    let market_id = self.quoted_instrument(symbol).await?.market_id;
                    quotes.push(api::Quote {
                        market_id,
                        bid_quantity: Some(0),
                        ask_quantity: Some(0),
                        ..Default::default()
                    });
                }
                Ok(api::MassQuote { quotes, ..Default::default() })
            }
            _ => Err(invalid("QuoteCancelType(298) must be 1 (the listed symbols) or 4 (all quotes)").into()),
        }
    }

    async fn quoted_instrument(&mut self, symbol: &str) -> Result<Arc<Instrument>, RequestError> {
        Ok(self.reporter.instruments.by_symbol(symbol).await?.ok_or(Rejection::UnknownMarket)?)
    }
}

/// Returns QuoteRejectReason(300), whose values QuoteEntryRejectReason(368) shares.
fn reject_reason(rejection: Rejection) -> u32 {
    use Rejection as R;
    match rejection {
        R::UnknownMarket | R::MarketDelisted => 1,
        R::MarketClosed | R::MarketHalted | R::MarketSuspended => 2,
        R::InsufficientAvailable | R::AboveTradingLimit | R::OpenOrdersAboveMax => 3,
        R::QuantityAboveMax | R::NotionalAboveMax | R::QuotingBlocked => 3,
        R::IdReused => 6,
        R::PriceNotOnTick | R::PostOnlyWouldTrade => 8,
        R::NotAllowed | R::UnknownAccount => 9,
        _ => 99,
    }
}

fn start_acknowledgement(request: &Message, status: &str) -> Body {
    Body::new("b").with_some(tags::QUOTE_ID, request.get(tags::QUOTE_ID)).with(tags::QUOTE_STATUS, status)
}

/// Builds the acknowledgement of a request that failed as a whole.
pub fn rejection(request: &Message, failure: &Failure) -> Body {
    let reason = reject_reason(if let Failure::Rejection(reason) = failure { *reason } else { Rejection::Unspecified });
    start_acknowledgement(request, REJECTED).with(tags::QUOTE_REJECT_REASON, reason).with(tags::TEXT, failure.text())
}

/// Builds the acknowledgement of an executed request, unless the client wants none. It has an entry for each rejected side.
pub fn acknowledgement(request: &Message, results: &[api::QuoteResult]) -> Option<Body> {
    let entries = entries(request);
    let sides = entries.iter().flat_map(|entry| [entry.bid, entry.offer].map(|side| (entry, side)));
    // The ledger has a result for each side that has a size.
    let sides = sides.filter(|(_, side)| side.size.is_some()).zip(results);
    let rejected: Vec<_> = sides.filter(|(_, result)| result.rejection != 0).collect();
    let mut body = start_acknowledgement(request, request.get(tags::QUOTE_CANCEL_TYPE).unwrap_or(ACCEPTED));
    if rejected.is_empty() {
        return (!matches!(request.get(tags::QUOTE_RESPONSE_LEVEL), Some("0" | "1"))).then_some(body);
    }
    let reasons: Vec<String> = rejected.iter().map(|(_, result)| rejections::name(result.rejection)).collect();
    body.push(tags::TEXT, reasons.join(" "));
    let sets: Vec<_> = rejected.chunk_by(|((one, _), _), ((other, _), _)| one.set_id == other.set_id).collect();
    body.push(tags::NO_QUOTE_SETS, sets.len());
    for set in sets {
        let ((first, _), _) = set[0];
        body.push(tags::QUOTE_SET_ID, first.set_id);
        body.push(tags::TOT_NO_QUOTE_ENTRIES, set.len());
        body.push(tags::NO_QUOTE_ENTRIES, set.len());
        for ((entry, side), result) in set {
            let is_bid = result.side() == Side::Buy;
            let (price, size) =
                if is_bid { (tags::BID_PX, tags::BID_SIZE) } else { (tags::OFFER_PX, tags::OFFER_SIZE) };
            body = body
                .with(tags::QUOTE_ENTRY_ID, entry.id)
                .with(tags::SYMBOL, entry.symbol)
                .with_some(price, side.price)
                .with_some(size, side.size)
                .with(tags::QUOTE_ENTRY_REJECT_REASON, reject_reason(result.rejection()));
        }
    }
    Some(body)
}
