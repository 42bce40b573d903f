//! Random captures of a held exchange by its parties, through the core and the reference model.

use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{Day, PrincipalId};
use counterfoil_rng::Rng;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::scale::cases;

use crate::against_model::Pair;
use crate::golden::names::Names;
use crate::golden::parse;

const ROOT: PrincipalId = PrincipalId(1);
const BOB: PrincipalId = PrincipalId(2);
const SETUP: &str = "asset USD 0; asset AAPL 0 security; account bank issuer; account ann; account bob; account fees;
    transfer bank ann 1000 USD; transfer bank bob 1000 USD; transfer bank bob 1000 AAPL; grant root administrator everything;
    grant root operator everything; grant root trader everything; grant bob trader account bob";

struct Exchange {
    pair: Pair,
    names: Names,
}

impl Exchange {
    fn send(&mut self, by: PrincipalId, line: &str) {
        let now = Day(15_000).end();
        let command =
            parse::command(line.trim(), &mut self.names, now).unwrap_or_else(|error| panic!("{line}: {error}"));
        self.pair.model.caller = by;
        self.pair.propose(now, vec![command]);
    }

    fn posted(&self, account: &str, asset: &str) -> u64 {
        let balance = self.pair.bench.ledger.balance(self.names.account(account), self.names.asset(asset).id);
        balance.map_or(0, |balance| balance.posted.0.unsigned_abs())
    }
}

#[test]
fn a_party_cannot_capture_its_payment_without_the_delivery_and_the_fee() {
    let mut total = Coverage::default();
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let mut exchange = Exchange { pair: Pair::at_level(LEVEL_NEWEST), names: Names::default() };
        SETUP.split(';').for_each(|line| exchange.send(PrincipalId(0), line));
        let [price, shares, fee] = [1_000, 8, 30].map(|most| rng.between(1, most));
        exchange.send(ROOT, "access on");
        exchange.send(
            ROOT,
            &format!("authorize ann bob {price} USD and bob ann {shares} AAPL and bob fees {fee} USD as swap"),
        );
        exchange.send(ROOT, "close fees");
        for _ in 0..8 {
            let [money, goods, commission] = [price, shares, fee].map(|amount| rng.between(0, amount.div_ceil(3)));
            exchange.send(BOB, &format!("capture swap {money} USD and {goods} AAPL and {commission} USD keep"));
            let paid = 1_000 - exchange.posted("ann", "USD");
            assert!(paid * shares <= exchange.posted("ann", "AAPL") * price, "seed {seed}");
            assert!(paid * fee < (exchange.posted("fees", "USD") + 1) * price, "seed {seed}");
        }
        total.add(&exchange.pair.counters);
    }
    total.demand(10, ["LegChanged Captured", "Rejected CAPTURE_OUT_OF_PROPORTION", "Rejected ACCOUNT_HAS_HOLDS"]);
}
