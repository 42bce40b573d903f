//! Workload for market administration and trade capture. It takes a market of its own from creation to delisting.

use super::{ISSUER, MONEY, SHARE, code, plain};
use counterfoil_core::command::{
    AmendMarket, AmendOrder, AssignFeeTier, AssignSelfTradeGroup, AuctionRules, Body, CancelMarketOrders,
    CancelSessionAfter, CancelTrade, Command, ConfirmTrade, Correction, CreateMarket, DelistMarket,
    EditTradingCalendar, EnterOrder, FeeRates, GatewayAction, MassQuote, NewOrder, OrderRef, OrderTerm, PhaseChange,
    PriceBands, Quote, QuoteSide, ReportTrade, SetAuctionRules, SetFeeTier, SetMarketPhase, SetPriceBands,
    SetQuoteProtection, SetReferencePrice, SetTradingHours, SuspendMarket, TradingCalendar, TradingPeriod,
    UpdateGatewaySession, WithdrawTrade,
};
use counterfoil_core::types::{
    AccountId, Amount, CommandId, FeeRate, MarketId, OwnerId, Phase, Price, Quantity, SelfTradePrevention, Sequence,
    SessionId, Side, Text, Timestamp,
};

const MARKET: MarketId = MarketId(901);
const BUYER: AccountId = AccountId(3);
const SELLER: AccountId = AccountId(4);

/// The first command id of this workload.
const FIRST_ID: u128 = 1 << 118;

/// Returns the commands. Their first event must directly follow the event `last`, because they refer to reports and
/// trades by sequence.
pub fn venue(last: Sequence) -> Vec<Command> {
    let id = CommandId(FIRST_ID);
    let stop = NewOrder::limit(BUYER, MARKET, Side::Buy, Quantity(1), Price(300));
    let stop = EnterOrder { order: stop, terms: vec![OrderTerm::Stop(Price(200)), OrderTerm::Session(SessionId(1))] };
    let order = OrderRef::ClientOrderId(id);
    let amend =
        AmendOrder { account: BUYER, order, quantity: None, price: None, stop: Some(Price(250)), older_form: false };
    let amend = [Body::AmendOrder(amend)];
    let number = |(body, number): (Body, u128)| plain(FIRST_ID + number, body);
    let mut commands: Vec<Command> = capture(last).into_iter().zip(1..).map(number).collect();
    commands.push(plain(id.0, Body::EnterOrder(Box::new(stop))));
    let rest = amend.into_iter().chain(terms()).chain(quotes()).chain(auction()).zip(commands.len() as u128..);
    commands.extend(rest.map(number));
    commands
}

/// Creates the market, withdraws one report, confirms another, and corrects the resulting trade.
fn capture(Sequence(last): Sequence) -> Vec<Body> {
    let report = Body::ReportTrade(Box::new(ReportTrade {
        market: MARKET,
        buyer: BUYER,
        seller: SELLER,
        price: Price(100),
        quantity: Quantity(5),
        reporter: Some(Side::Buy),
        settles_at: None,
        fees: None,
    }));
    let correction = Some(Correction { price: Some(Price(99)), quantity: None });
    vec![
        Body::CreateMarket(CreateMarket {
            market: MARKET,
            symbol: code("BLOCKS"),
            base: SHARE,
            quote: MONEY,
            tick: Price(1),
            lot: Quantity(1),
            maker_fee: FeeRate(100),
            taker_fee: FeeRate(2_000),
            fee_account: ISSUER,
            quantity_max: Quantity(1_000),
            notional_max: Amount(i64::MAX),
            phase: Phase::Continuous,
            price_decimals: 0,
        }),
        report.clone(),
        Body::WithdrawTrade(WithdrawTrade { account: SELLER, report: Sequence(last + 2) }),
        report,
        Body::ConfirmTrade(ConfirmTrade { account: SELLER, report: Sequence(last + 4) }),
        Body::CancelTrade(Box::new(CancelTrade { trade: Sequence(last + 6), correction, allow_overdraft: false })),
    ]
}

fn terms() -> Vec<Body> {
    let (market, tier) = (MARKET, code("MAKER"));
    let rates = Some(FeeRates { maker: FeeRate(-100), taker: FeeRate(500) });
    vec![
        Body::SetFeeTier(Box::new(SetFeeTier { tier, market: None, rates, unit_fees: Default::default() })),
        Body::AssignFeeTier(Box::new(AssignFeeTier { account: BUYER, tier: Some(tier) })),
        Body::AmendMarket(Box::new(AmendMarket { market, tick: Some(Price(5)), ..AmendMarket::default() })),
        Body::CancelSessionAfter(CancelSessionAfter {
            account: BUYER,
            session: SessionId(1),
            seconds: 1,
            lease: None,
            renew_only: false,
            held: false,
        }),
        Body::SuspendMarket(SuspendMarket { market, suspended: true }),
        Body::SuspendMarket(SuspendMarket { market, suspended: false }),
    ]
}

/// Sets a quote, and fills it beyond its protection.
fn quotes() -> Vec<Body> {
    let (traded_max, net_max) = (Amount(1), Amount(0));
    let limits = SetQuoteProtection { account: BUYER, asset: SHARE, window_ms: 1, traded_max, net_max, block_ms: 0 };
    let bid = QuoteSide { price: Price(100), quantity: Quantity(2) };
    let quotes = MassQuote {
        account: BUYER,
        quotes: vec![Quote { market: MARKET, bid: Some(bid), ask: None }],
        post_only: false,
        self_trade_prevention: SelfTradePrevention::CancelNewest,
        cancel_others: false,
        reset_protection: false,
        session: None,
        lease: None,
        deadline: None,
    };
    vec![
        Body::SetQuoteProtection(Box::new(limits)),
        Body::MassQuote(Box::new(quotes)),
        Body::NewOrder(NewOrder::limit(SELLER, MARKET, Side::Sell, Quantity(1), bid.price)),
    ]
}

/// Starts an auction whose price is outside the bands, so that it is extended, and then delists the market.
fn auction() -> Vec<Body> {
    let market = MARKET;
    let changes = vec![
        PhaseChange { at: Timestamp(1), phase: Phase::Auction },
        PhaseChange { at: Timestamp(u64::MAX / 2), phase: Phase::Closed },
    ];
    let (zone, periods) = (Text::cut("Europe/Berlin"), vec![TradingPeriod { open: 9 * 60, close: 17 * 60 }]);
    let calendar = Some(TradingCalendar { zone, weekdays: 0b1_1111, periods, ..TradingCalendar::default() });
    let rules = AuctionRules { extension_seconds: 60, extensions_max: 1, random_end_seconds: 30, nearest_limit: true };
    let bands = PriceBands { static_band: 100_000, dynamic_band: 0, auction_seconds: 0 };
    vec![
        Body::SetTradingHours(Box::new(SetTradingHours { market, changes, calendar, older_form: false })),
        Body::SetAuctionRules(SetAuctionRules { market, rules, seed: 7 }),
        Body::SetPriceBands(SetPriceBands { market, bands }),
        Body::SetReferencePrice(SetReferencePrice { market, price: Price(100), corrects_first_price: false }),
        Body::NewOrder(NewOrder::limit(BUYER, market, Side::Buy, Quantity(1), Price(150))),
        Body::NewOrder(NewOrder::limit(SELLER, market, Side::Sell, Quantity(1), Price(150))),
        Body::SetMarketPhase(SetMarketPhase { market, phase: Phase::Continuous }),
        Body::CancelMarketOrders(CancelMarketOrders { market }),
        Body::DelistMarket(DelistMarket { market }),
        Body::EditTradingCalendar(Box::new(EditTradingCalendar { market, ..EditTradingCalendar::default() })),
        Body::AssignSelfTradeGroup(Box::new(AssignSelfTradeGroup { account: BUYER, group: None })),
        Body::UpdateGatewaySession(Box::new(UpdateGatewaySession {
            name: Text::cut("fix:BUYER"),
            action: GatewayAction::Claim,
            owner: Some(OwnerId(7)),
            replaces: None,
            data: Vec::new(),
            principal: None,
        })),
    ]
}
