//! Short series of dependent commands that end in a rejection which random commands almost never reach. They run on the
//! state that a random sequence has left, so any of their steps may be rejected.

use counterfoil_core::command::{
    AccountRef, AmendMarket, AmendOrder, Body, CancelMovement, CancelOrder, CreateAccount, CreateMarket, EnterOrder,
    Leg, MassQuote, NewOrder, OrderRef, OrderTerm, Pricing, Quote, QuoteSide, Receipt, ReceiptTerms, ReceiveGoods,
    ReceiveStock, ReplaceOrder, ReverseTransfer, SetAccountState, SetQuoteProtection, Transaction, Transfer,
    TransferMode, UnitFees,
};
use counterfoil_core::types::{
    AccountId, AccountState, Amount, Code, CommandId, MarketId, OwnerId, Price, Quantity, SelfTradePrevention,
    Sequence, Side,
};
use counterfoil_rng::Rng;

use crate::session::Session;
use crate::swarm::{BANK, FIRST_TRADER, USD};

/// A market and an account that the generator does not use.
const FINE_MARKET: MarketId = MarketId(500);
const PAYEE: AccountId = AccountId(500);

impl Session {
    /// Sometimes runs a scenario.
    pub(crate) fn run_scenario(&mut self, rng: &mut Rng) {
        match rng.below(20) {
            _ if self.fold.level < 4 => {}
            0 => self.amend_protected_stop(),
            1 => self.close_payee(),
            2 => self.reverse_returned_goods(),
            _ if self.fold.level < 5 => {}
            3 => self.quote_while_blocked(),
            4 => self.enlarge_after_new_maximum_fee(),
            5 => self.cancel_receipt_twice(),
            _ => {}
        }
    }

    /// Amends a stop beyond its protection, then from a client without fine prices, and cancels it from a fenced gateway.
    fn amend_protected_stop(&mut self) {
        self.create_fine_market();
        let limit = NewOrder::limit(BANK, FINE_MARKET, Side::Buy, Quantity(1), Price(0));
        let order = NewOrder { pricing: Pricing::MarketToPrice(Price(0)), ..limit };
        let terms = vec![OrderTerm::Stop(Price(100)), OrderTerm::Protection(100_000)];
        let order = OrderRef::ClientOrderId(self.send(Body::EnterOrder(Box::new(EnterOrder { order, terms }))));
        let price = Some(Price(200));
        let amend =
            Body::AmendOrder(AmendOrder { account: BANK, order, quantity: None, price, stop: None, older_form: false });
        self.send(amend.clone());
        self.bench.coarse = vec![0];
        self.send(amend);
        let mut cancel = self.generator.command(Body::CancelOrder(CancelOrder { account: BANK, order }));
        cancel.fence(OwnerId(1));
        self.propose(self.generator.now, vec![cancel]);
    }

    /// Closes an empty account to which a hold is payable.
    fn close_payee(&mut self) {
        let payee = CreateAccount { account: PAYEE, issuer: false, restricted: false, user_data: 0, description: None };
        self.send(Body::CreateAccount(payee));
        let [debit, credit] = [BANK, PAYEE].map(AccountRef::Id);
        let legs = vec![Leg { debit, credit, asset: USD, amount: Amount(1), terms: Default::default() }];
        self.send(Body::Transaction(Transaction {
            legs,
            pending: true,
            expires_after: 0,
            conditions: Vec::new(),
            force: false,
            allow_deficit: false,
        }));
        self.send(Body::SetAccountState(SetAccountState { account: PAYEE, state: AccountState::Closed, lift: false }));
    }

    /// Transfers a unit of a lot out of a plant, returns it, and reverses the transfer too.
    fn reverse_returned_goods(&mut self) {
        let production = &self.fold.production;
        let is_location = |account| production.plants.values().any(|plant| plant.locations.contains(account));
        let Some(&(location, asset, _)) = production.lots.keys().find(|lot| is_location(&lot.0)) else { return };
        let mode = TransferMode::Immediate;
        let sale = Transfer { debit: location, credit: BANK, asset, amount: Amount(1), mode, user_data: 0, code: 0 };
        let terms = ReceiptTerms { delivery: Some(Sequence(self.fold.sequence + 1)), ..ReceiptTerms::default() };
        let original = self.send(Body::Transfer(sale.clone()));
        let receipt = Receipt::Stock(ReceiveStock { location, asset, quantity: Quantity(1), from: BANK, lot: None });
        self.send(Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false })));
        let transfer = Transfer { debit: BANK, credit: location, ..sale };
        self.send(Body::ReverseTransfer(Box::new(ReverseTransfer { original, transfer })));
    }

    /// Quotes again after a fill has triggered the quote protection.
    fn quote_while_blocked(&mut self) {
        self.create_fine_market();
        let (account, asset) = (BANK, self.generator.swarm.markets[0].base);
        let protection = SetQuoteProtection {
            account,
            asset,
            window_ms: 1_000,
            traded_max: Amount(1),
            net_max: Amount(0),
            block_ms: 0,
        };
        self.send(Body::SetQuoteProtection(Box::new(protection)));
        let bid = Some(QuoteSide { price: Price(100), quantity: Quantity(3) });
        let quote = Body::MassQuote(Box::new(MassQuote {
            account,
            quotes: vec![Quote { market: FINE_MARKET, bid, ask: None }],
            post_only: false,
            self_trade_prevention: SelfTradePrevention::CancelNewest,
            cancel_others: false,
            reset_protection: false,
            session: None,
            lease: None,
            deadline: None,
        }));
        self.send(quote.clone());
        self.sell_two_units();
        self.send(quote);
    }

    /// Enlarges a partly filled order after its market has got a maximum fee.
    fn enlarge_after_new_maximum_fee(&mut self) {
        self.create_fine_market();
        let buy = NewOrder::limit(BANK, FINE_MARKET, Side::Buy, Quantity(3), Price(100));
        let order = OrderRef::ClientOrderId(self.send(Body::NewOrder(buy)));
        self.sell_two_units();
        let unit_fees = Some(UnitFees { maximum: Amount(5), ..UnitFees::default() });
        self.send(Body::AmendMarket(Box::new(AmendMarket {
            market: FINE_MARKET,
            unit_fees,
            ..AmendMarket::default()
        })));
        self.send(Body::from(ReplaceOrder { account: BANK, order, quantity: Quantity(4), price: None }));
    }

    /// Receives a unit into a plant, and cancels the receipt twice.
    fn cancel_receipt_twice(&mut self) {
        let production = &self.fold.production;
        let Some(&location) = production.plants.values().find_map(|plant| plant.locations.first()) else { return };
        let Some(&asset) = production.items.keys().next() else { return };
        let movement = Sequence(self.fold.sequence + 1);
        self.send(Body::from(ReceiveStock { location, asset, quantity: Quantity(1), from: BANK, lot: None }));
        let cancel = Body::CancelMovement(CancelMovement { movement, reason: Code::new("TYPO").expect("a code") });
        self.send(cancel.clone());
        self.send(cancel);
    }

    fn create_fine_market(&mut self) {
        self.send(Body::CreateMarket(CreateMarket {
            market: FINE_MARKET,
            symbol: Code::new("FINE").expect("a code"),
            tick: Price(10),
            lot: Quantity(1),
            price_decimals: 1,
            ..self.generator.swarm.markets[0].clone()
        }));
    }

    fn sell_two_units(&mut self) {
        let sell = NewOrder::limit(AccountId(FIRST_TRADER), FINE_MARKET, Side::Sell, Quantity(2), Price(100));
        self.send(Body::NewOrder(sell));
    }

    fn send(&mut self, body: Body) -> CommandId {
        let command = self.generator.command(body);
        let id = command.id;
        self.propose(self.generator.now, vec![command]);
        id
    }
}
