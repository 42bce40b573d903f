//! Parses a transcript line into a command. crates/engine/core/tests/golden/README.md describes the notation.

use counterfoil_core::command::{
    Body, BuyPurchase, CancelAllAfter, CancelOrder, Command, CreateAccount, CreateAsset, CreateMarket, EnterOrder,
    LeaseLapse, MassCancel, NewOrder, OrderRef, OrderTerm, PhaseChange, PostPending, PriceBands, Pricing, ReplaceOrder,
    ReverseTransfer, SetAccountAsset, SetAccountState, SetMarketPhase, SetMarketSchedule, SetPriceBands,
    SetTradingLimits, TradingLimits, Transfer, TransferMode, VoidPending,
};
use counterfoil_core::decimal;
use counterfoil_core::types::{
    AccountId, AccountState, Amount, AssetKind, Code, CommandId, FeeRate, OrderId, Phase, Price, Quantity,
    SelfTradePrevention, SessionId, Side, TimeInForce, Timestamp,
};

use crate::golden::names::{Asset, Market, Names};

pub type Result<T> = std::result::Result<T, String>;

/// Parses one command. Deadlines are relative to `start`.
pub fn command(line: &str, names: &mut Names, start: Timestamp) -> Result<Command> {
    let mut parser = Parser { start, ..Parser::new(line, names) };
    let linked = parser.eat("linked");
    let verb = parser.next("a verb")?;
    let body = parser.body(verb)?;
    let mut key = None;
    if parser.eat("as") {
        key = if parser.eat("key") { parser.peek() } else { None };
        parser.id = Some(parser.label()?);
    }
    let owner = parser.owner("owner")?;
    let annotations = parser.annotations(key)?;
    parser.end()?;
    let id = match parser.id {
        Some(id) => id,
        None => parser.names.fresh(),
    };
    let mut command = Command { id, linked, body, annotations };
    owner.into_iter().for_each(|owner| command.fence(owner));
    Ok(command)
}

/// Parses the account, the id and the end of a lease that has lapsed.
pub fn lapse(line: &str, names: &mut Names, start: Timestamp) -> Result<LeaseLapse> {
    let mut parser = Parser { start, ..Parser::new(line, names) };
    Ok(LeaseLapse { account: parser.known_account()?, lease: parser.lease()?, ends_at: parser.seconds()? })
}

pub struct Parser<'a, 'n> {
    words: Vec<&'a str>,
    at: usize,
    pub names: &'n mut Names,
    start: Timestamp,
    id: Option<CommandId>,
}

impl<'a, 'n> Parser<'a, 'n> {
    pub fn new(line: &'a str, names: &'n mut Names) -> Self {
        Self { words: line.split_whitespace().collect(), at: 0, names, start: Timestamp(0), id: None }
    }

    /// Returns an error if any words remain.
    pub fn end(&self) -> Result<()> {
        self.peek().map_or(Ok(()), |word| Err(format!("{word:?} is not understood")))
    }

    pub fn next(&mut self, what: &str) -> Result<&'a str> {
        let word = self.words.get(self.at).copied().ok_or(format!("{what} is missing"))?;
        self.at += 1;
        Ok(word)
    }

    pub fn peek(&self) -> Option<&'a str> {
        self.words.get(self.at).copied()
    }

    pub fn eat(&mut self, word: &str) -> bool {
        let found = self.peek() == Some(word);
        self.at += usize::from(found);
        found
    }

    pub fn label(&mut self) -> Result<CommandId> {
        let label = self.next("a label")?;
        Ok(self.names.label(label))
    }

    pub fn known_account(&mut self) -> Result<AccountId> {
        let name = self.next("an account")?;
        Ok(self.names.account(name))
    }

    pub fn known_asset(&mut self) -> Result<Asset> {
        let code = self.next("an asset")?;
        Ok(self.names.asset(code))
    }

    pub fn known_market(&mut self) -> Result<Market> {
        let symbol = self.next("a market")?;
        Ok(self.names.market(symbol))
    }

    pub fn decimal(&mut self, what: &str, scale: u8) -> Result<u64> {
        let text = self.next(what)?;
        number(text, scale)
    }

    fn amount(&mut self, what: &str, scale: u8) -> Result<Amount> {
        let text = self.next(what)?;
        decimal::parse_amount(text, scale).map_err(|error| format!("{text}: {error}"))
    }

    pub fn keyed(&mut self, key: &str, scale: u8, default: u64) -> Result<u64> {
        if self.eat(key) { self.decimal(key, scale) } else { Ok(default) }
    }

    pub fn seconds(&mut self) -> Result<Timestamp> {
        let text = self.next("a time")?;
        Ok(Timestamp(self.start.0 + seconds(text)?))
    }

    fn body(&mut self, verb: &str) -> Result<Body> {
        match verb {
            "with-id" => self.with_id(),
            "gateway" => self.gateway_session(),
            "asset" => self.asset(),
            "account" => self.account(),
            "freeze-debits" => self.account_state(AccountState::DebitsFrozen),
            "freeze-credits" => self.account_state(AccountState::CreditsFrozen),
            "freeze" => self.account_state(AccountState::Frozen),
            "unfreeze" => self.account_state(AccountState::Active),
            "close" => self.account_state(AccountState::Closed),
            "allow" => self.account_asset(true),
            "forbid" => self.account_asset(false),
            "market" => self.market(),
            "phase" => {
                let market = self.known_market()?.id;
                Ok(Body::SetMarketPhase(SetMarketPhase { market, phase: phase(self.next("a phase")?)? }))
            }
            "schedule" => self.schedule(),
            "bands" => self.bands(),
            "limits" => self.limits(),
            "transfer" => self.transfer().map(Body::Transfer),
            "reverse" => {
                let (original, transfer) = (self.label()?, self.transfer()?);
                Ok(Body::ReverseTransfer(Box::new(ReverseTransfer { original, transfer })))
            }
            "post" => self.post(),
            "void" => Ok(Body::VoidPending(VoidPending { transfer: self.label()? })),
            "order" => self.order(),
            "replace" => self.replace(),
            "cancel" => {
                let (account, order) = (self.known_account()?, self.order_ref()?);
                Ok(Body::CancelOrder(CancelOrder { account, order }))
            }
            "cancel-all" => self.mass_cancel(),
            "cancel-all-after" => {
                let (account, seconds) = (self.known_account()?, self.decimal("seconds", 0)? as u32);
                Ok(Body::CancelAllAfter(CancelAllAfter { account, seconds }))
            }
            other => {
                let body = self.access(other).or_else(|| self.accounting(other)).or_else(|| self.production(other));
                let body = body
                    .or_else(|| self.venue(other))
                    .or_else(|| self.capture(other))
                    .or_else(|| self.inventory(other));
                body.unwrap_or_else(|| Err(format!("{other:?} is not a command")))
            }
        }
    }

    /// Parses the arguments of `with-id 0 asset EUR 2`, which overrides the id that the transcript would choose.
    fn with_id(&mut self) -> Result<Body> {
        let id = self.decimal("an id", 0)? as u32;
        let verb = self.next("a command")?;
        let mut body = self.body(verb)?;
        match &mut body {
            Body::CreateAsset(new) => new.asset.0 = id,
            Body::CreateAccount(new) => new.account.0 = id.into(),
            Body::CreateMarket(new) => new.market.0 = id,
            Body::DefinePlant(new) => new.plant.0 = id,
            _ => return Err(format!("{verb:?} creates nothing")),
        }
        Ok(body)
    }

    fn asset(&mut self) -> Result<Body> {
        let code = self.next("a code")?;
        let scale = self.decimal("a scale", 0)? as u8;
        let kinds =
            [("security", AssetKind::Security), ("material", AssetKind::Material), ("product", AssetKind::Product)];
        let kind = kinds.into_iter().find(|(word, _)| self.eat(word)).map_or(AssetKind::Currency, |(_, kind)| kind);
        let asset = self.names.add_asset(code, scale);
        Ok(Body::CreateAsset(CreateAsset { asset, code: Code::new(code).ok_or("a bad code")?, scale, kind }))
    }

    fn account(&mut self) -> Result<Body> {
        let name = self.next("a name")?;
        let account = self.names.add_account(name);
        let (issuer, restricted) = (self.eat("issuer"), self.eat("restricted"));
        Ok(Body::CreateAccount(CreateAccount { account, issuer, restricted, user_data: 0, description: None }))
    }

    fn account_state(&mut self, state: AccountState) -> Result<Body> {
        Ok(Body::SetAccountState(SetAccountState { account: self.known_account()?, state, lift: self.eat("lift") }))
    }

    fn account_asset(&mut self, allowed: bool) -> Result<Body> {
        let (account, asset) = (self.known_account()?, self.known_asset()?);
        let credit_limit = if self.eat("credit") { self.amount("credit", asset.scale)? } else { Amount(0) };
        let may_issue = if self.eat("issue") { Some(true) } else { self.eat("no-issue").then_some(false) };
        let balance_max = self.bound("max", asset.scale)?;
        Ok(Body::SetAccountAsset(SetAccountAsset {
            account,
            asset: asset.id,
            allowed,
            credit_limit,
            may_issue,
            balance_max,
            reset_omitted: self.eat("reset"),
        }))
    }

    fn market(&mut self) -> Result<Body> {
        let symbol = self.next("a symbol")?;
        let price_decimals = self.keyed("decimals", 0, 0)? as u8;
        let Market { id, base, quote, places } = self.names.add_market(symbol, price_decimals)?;
        let whole = 10_u64.pow(u32::from(base.scale));
        let tick = Price(self.keyed("tick", places, 1)?);
        let lot = Quantity(self.keyed("lot", base.scale, whole)?);
        let (maker_fee, taker_fee) = (self.fee("maker")?, self.fee("taker")?);
        let fee_account = if self.eat("fees") { self.known_account()? } else { self.names.account("house") };
        let quantity_max = Quantity(self.keyed("max", base.scale, 1_000_000 * whole)?);
        let notional_max = Amount(self.keyed("notional", quote.scale, 100_000_000_000)? as i64);
        let phase = self.peek().map_or(Ok(Phase::Continuous), |_| phase(self.next("a phase")?))?;
        Ok(Body::CreateMarket(CreateMarket {
            market: id,
            symbol: Code::new(symbol).ok_or("a bad symbol")?,
            base: base.id,
            quote: quote.id,
            tick,
            lot,
            maker_fee,
            taker_fee,
            fee_account,
            quantity_max,
            notional_max,
            phase,
            price_decimals,
        }))
    }

    /// Parses the arguments of `schedule AAPL/USD 10s auction 20s continuous`.
    fn schedule(&mut self) -> Result<Body> {
        let (market, changes) = (self.known_market()?.id, self.phase_changes()?);
        Ok(Body::from(SetMarketSchedule { market, changes }))
    }

    pub fn phase_changes(&mut self) -> Result<Vec<PhaseChange>> {
        let mut changes = Vec::new();
        while self.peek().is_some_and(|word| word != "as") {
            changes.push(PhaseChange { at: self.seconds()?, phase: phase(self.next("a phase")?)? });
        }
        Ok(changes)
    }

    /// Parses the arguments of `bands AAPL/USD static 10% dynamic 2% auction 30`.
    fn bands(&mut self) -> Result<Body> {
        let market = self.known_market()?.id;
        let [static_band, dynamic_band] = [self.percent("static")?, self.percent("dynamic")?];
        let auction_seconds = self.keyed("auction", 0, 0)? as u32;
        let bands = PriceBands { static_band, dynamic_band, auction_seconds };
        Ok(Body::SetPriceBands(SetPriceBands { market, bands }))
    }

    /// Parses the arguments of `limits ann USD order 1000 open 5000 position 100`.
    fn limits(&mut self) -> Result<Body> {
        let (account, Asset { id: asset, scale }) = (self.known_account()?, self.known_asset()?);
        let mut limit = |key| self.keyed(key, scale, 0).map(|amount| Amount(amount as i64));
        let limits =
            TradingLimits { order_max: limit("order")?, open_max: limit("open")?, position_max: limit("position")? };
        Ok(Body::SetTradingLimits(SetTradingLimits { account, asset, limits }))
    }

    fn percent(&mut self, key: &str) -> Result<u32> {
        if !self.eat(key) {
            return Ok(0);
        }
        let text = self.next(key)?.strip_suffix('%').ok_or("a band is in %")?;
        Ok(number(text, 4)? as u32)
    }

    /// Parses a fee in basis points, such as `taker 2.5bp`. A `FeeRate` counts hundredths of a basis point.
    pub fn fee(&mut self, key: &str) -> Result<FeeRate> {
        if !self.eat(key) {
            return Ok(FeeRate(0));
        }
        let text = self.next(key)?.strip_suffix("bp").ok_or("a fee is in bp")?;
        let (sign, text) = text.strip_prefix('-').map_or((1, text), |text| (-1, text));
        Ok(FeeRate(sign * number(text, 2)? as i32))
    }

    fn transfer(&mut self) -> Result<Transfer> {
        let (debit, credit) = (self.known_account()?, self.known_account()?);
        let amount = self.next("an amount")?;
        let asset = self.known_asset()?;
        let amount = decimal::parse_amount(amount, asset.scale).map_err(|error| format!("{amount}: {error}"))?;
        let mut mode = TransferMode::Immediate;
        if self.eat("pending") {
            let expires_at = if self.eat("until") { Some(self.seconds()?) } else { None };
            mode = TransferMode::Pending { expires_at };
        }
        Ok(Transfer { debit, credit, asset: asset.id, amount, mode, user_data: 0, code: 0 })
    }

    fn post(&mut self) -> Result<Body> {
        let transfer = self.label()?;
        let mut amount = None;
        if self.eat("only") {
            let text = self.next("an amount")?;
            let scale = self.known_asset()?.scale;
            amount = Some(Amount(number(text, scale)? as i64));
        }
        Ok(Body::PostPending(PostPending { transfer, amount }))
    }

    fn pricing(&mut self, market: Market) -> Result<Pricing> {
        let scale = market.places;
        Ok(match self.next("a price")? {
            "@" => Pricing::Limit(Price(self.decimal("a price", scale)?)),
            "worst" => Pricing::MarketToPrice(Price(self.decimal("a price", scale)?)),
            "budget" => Pricing::MarketForBudget(self.amount("a budget", market.quote.scale)?),
            other => return Err(format!("{other:?} is not a price")),
        })
    }

    fn order(&mut self) -> Result<Body> {
        let account = self.known_account()?;
        let side = side(self.next("a side")?)?;
        let quantity = self.next("a quantity")?;
        let known @ Market { id: market, base, places, .. } = self.known_market()?;
        let protection = (self.peek() == Some("protected")).then(|| self.percent("protected")).transpose()?;
        let pricing = if protection.is_some() { Pricing::MarketToPrice(Price(0)) } else { self.pricing(known)? };
        let limit = matches!(pricing, Pricing::Limit(_));
        let usual = if limit { TimeInForce::GoodTillCancel } else { TimeInForce::ImmediateOrCancel };
        let quantity = Quantity(number(quantity, base.scale)?);
        let order = NewOrder::limit(account, market, side, quantity, Price(0));
        let mut order = NewOrder { pricing, time_in_force: usual, ..order };
        let (mut purchase, mut terms) = (None, Vec::from_iter(protection.map(OrderTerm::Protection)));
        while let Some(word) = self.peek().filter(|word| *word != "as") {
            self.at += 1;
            match word {
                "gtc" => order.time_in_force = TimeInForce::GoodTillCancel,
                "ioc" => order.time_in_force = TimeInForce::ImmediateOrCancel,
                "fok" => order.time_in_force = TimeInForce::FillOrKill,
                "day" => order.time_in_force = TimeInForce::Day,
                "for-auction" => order.time_in_force = TimeInForce::GoodForAuction,
                "at-open" => order.time_in_force = TimeInForce::AtTheOpen,
                "at-close" => order.time_in_force = TimeInForce::AtTheClose,
                "until" => {
                    order.time_in_force = TimeInForce::GoodTillDate;
                    order.expires_at = Some(self.seconds()?);
                }
                "stop" => terms.push(OrderTerm::Stop(Price(self.decimal("a stop price", places)?))),
                "showing" => terms.push(OrderTerm::Display(Quantity(self.decimal("a quantity", base.scale)?))),
                "trailing" => {
                    let distance = self.next("a distance")?;
                    terms.push(match distance.strip_suffix('%') {
                        Some(rate) => OrderTerm::TrailRate(number(rate, 4)? as u32),
                        None => OrderTerm::Trail(Price(number(distance, places)?)),
                    });
                }
                "activation" => terms.push(OrderTerm::Activation(Price(self.decimal("a price", places)?))),
                "session" => terms.push(OrderTerm::Session(SessionId(self.decimal("a session", 0)?))),
                "short" => terms.push(OrderTerm::ShortSale(true)),
                "deadline" => terms.push(OrderTerm::Deadline(self.seconds()?)),
                "kept" => terms.push(OrderTerm::KeptOnDisconnect(true)),
                "lease" => terms.push(OrderTerm::Lease(self.lease()?)),
                "then" => terms.push(OrderTerm::StopLeg(self.pricing(known)?)),
                "buys" => purchase = Some(self.known_purchase()?.0),
                "post-only" => order.post_only = true,
                "stp" => order.self_trade_prevention = prevention(self.next("a mode")?)?,
                other => return Err(format!("{other:?} is not a term of an order")),
            }
        }
        terms.sort_by_key(OrderTerm::tag);
        Ok(match purchase {
            Some(purchase) => Body::BuyPurchase(BuyPurchase { purchase, order }),
            None if terms.is_empty() => Body::NewOrder(order),
            None => Body::EnterOrder(Box::new(EnterOrder { order, terms })),
        })
    }

    /// Parses an order reference: a client order id such as `s1`, or an order id such as `#12`.
    pub fn order_ref(&mut self) -> Result<OrderRef> {
        let Some(text) = self.peek().and_then(|word| word.strip_prefix('#')) else {
            return Ok(OrderRef::ClientOrderId(self.label()?));
        };
        self.at += 1;
        Ok(OrderRef::OrderId(OrderId(number(text, 0)?)))
    }

    fn replace(&mut self) -> Result<Body> {
        let (account, order) = (self.known_account()?, self.order_ref()?);
        if !self.eat("to") {
            return Err("replace ACCOUNT ORDER to QUANTITY MARKET [@ PRICE]".to_owned());
        }
        let quantity = self.next("a quantity")?;
        let market = self.known_market()?;
        let quantity = Quantity(number(quantity, market.base.scale)?);
        let price = if self.eat("@") { Some(Price(self.decimal("a price", market.places)?)) } else { None };
        Ok(Body::from(ReplaceOrder { account, order, quantity, price }))
    }

    fn mass_cancel(&mut self) -> Result<Body> {
        let mut mass = MassCancel { account: self.known_account()?, market: None, side: None };
        while let Some(word) = self.peek().filter(|word| *word != "as") {
            self.at += 1;
            match word {
                "buy" | "sell" => mass.side = Some(side(word)?),
                symbol => mass.market = Some(self.names.market(symbol).id),
            }
        }
        Ok(Body::MassCancel(mass))
    }
}

pub fn number(text: &str, scale: u8) -> Result<u64> {
    decimal::parse(text, scale).map_err(|error| format!("{text}: {error}"))
}

fn side(word: &str) -> Result<Side> {
    match word {
        "buy" => Ok(Side::Buy),
        "sell" => Ok(Side::Sell),
        other => Err(format!("{other:?} is not a side")),
    }
}

fn phase(word: &str) -> Result<Phase> {
    match word {
        "continuous" => Ok(Phase::Continuous),
        "halted" => Ok(Phase::Halted),
        "closed" => Ok(Phase::Closed),
        "auction" => Ok(Phase::Auction),
        other => Err(format!("{other:?} is not a phase")),
    }
}

pub fn prevention(word: &str) -> Result<SelfTradePrevention> {
    match word {
        "newest" => Ok(SelfTradePrevention::CancelNewest),
        "oldest" => Ok(SelfTradePrevention::CancelOldest),
        "both" => Ok(SelfTradePrevention::CancelBoth),
        "decrement" => Ok(SelfTradePrevention::Decrement),
        other => Err(format!("{other:?} is not a mode of self-trade prevention")),
    }
}

/// Parses a time such as `10s` into nanoseconds.
pub fn seconds(text: &str) -> Result<u64> {
    number(text.strip_suffix('s').ok_or(format!("{text:?} is not a time, such as 10s"))?, 9)
}
