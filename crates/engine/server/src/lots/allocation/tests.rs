//! The properties of any sequence of disassemblies.

use super::*;
use crate::query::{Content, Source};
use counterfoil_core::types::Day;
use counterfoil_rng::Rng;

const GLUE: AssetId = AssetId(1);
const LOTS: [&str; 6] = ["A", "B", "SOON", "FRESH", "BAD-1", "BAD-2"];

fn terms(lot: &str) -> LotTerms {
    let expires = match lot {
        "SOON" => Some(Day(10)),
        "FRESH" | "BAD-2" => Some(Day(20)),
        _ => None,
    };
    LotTerms { expires, quarantined: lot.starts_with("BAD"), ..LotTerms::none(GLUE, Code::new(lot).unwrap()) }
}

fn batch(order: u64, units: u64, lots: &[(&str, u64)]) -> Batch {
    let sources = lots.iter().map(|&(lot, issued)| Source { terms: terms(lot), limit: issued, issued }).collect();
    let quantity: u64 = lots.iter().map(|(_, quantity)| quantity).sum();
    let contents = BTreeMap::from([(GLUE, Content { quantity, issued: quantity, sources })]);
    Batch { order: WorkOrderId(order), lot: None, units, is_preferred: false, contents }
}

fn random_batch(order: u64, rng: &mut Rng) -> Batch {
    let lots: BTreeMap<&str, u64> = (0..rng.between(1, 3)).map(|_| (*rng.pick(&LOTS), rng.between(1, 5))).collect();
    batch(order, rng.between(1, 6), &Vec::from_iter(lots))
}

/// Requests all parts. An empty `lot` specifies none.
fn all_parts(lot: &str) -> Request {
    Request {
        listed: Vec::new(),
        part_lots: Vec::from_iter(Code::new(lot)),
        work_order: None,
        rounding: Rounding::Down,
        is_quarantined: false,
        is_released: false,
    }
}

fn listed(quantity: u64, lot: &str) -> Request {
    let listed = vec![Material { component: GLUE, quantity: Quantity(quantity), lot: Code::new(lot) }];
    Request { listed, rounding: Rounding::Up, ..all_parts("") }
}

#[derive(Default)]
struct Shop {
    batches: Vec<Batch>,
    totals: DrawTotals,
    parts: Vec<RecoveredPart>,
}

impl Shop {
    fn new(batches: Vec<Batch>) -> Self {
        Self { batches, ..Self::default() }
    }

    fn take(&mut self, units: u64, request: &Request) -> Result<(), Conflict> {
        let portion = Portion { units, batches: self.batches.clone(), is_mixed: false };
        let (parts, draws) = allocate(&[portion], &self.totals, request)?;
        draws.iter().for_each(|draw| self.totals.add(draw));
        self.parts.extend(parts);
        Ok(())
    }

    fn built_in(&self, counts: impl Fn(LotTerms) -> bool) -> u64 {
        self.batches.iter().flat_map(|it| it.sources(GLUE)).filter(|it| counts(it.terms)).map(|it| it.issued).sum()
    }

    fn recovered(&self, counts: impl Fn(LotTerms) -> bool) -> u64 {
        let terms_of = |part: &RecoveredPart| {
            let own = part.material.lot.map_or(terms("NEW"), |lot| terms(lot.as_str()));
            // The ledger rejects a lot that cannot take the part's date.
            LotTerms { expires: own.expires.into_iter().chain(part.expires).min(), ..own }
        };
        self.parts.iter().filter(|part| counts(terms_of(part))).map(|part| part.material.quantity.0).sum()
    }

    fn stock(&self, lot: &str) -> u64 {
        self.recovered(|terms| terms.number.as_str() == lot)
    }
}

#[test]
fn no_sequence_gains_parts_availability_or_shelf_life() {
    let mut accepted = 0;
    for seed in 0..500 {
        let rng = &mut Rng::new(seed);
        let mut shop = Shop::new((1..=rng.between(1, 3)).map(|order| random_batch(order, rng)).collect());
        for _ in 0..40 {
            let lot = if rng.chance(60) { *rng.pick(&LOTS) } else { *rng.pick(&["", "NEW"]) };
            let mut request = if rng.chance(50) { all_parts(lot) } else { listed(rng.between(1, 4), lot) };
            request.work_order = rng.chance(50).then(|| WorkOrderId(rng.between(1, 3)));
            accepted += u32::from(shop.take(rng.between(1, 3), &request).is_ok());
        }
        for day in [0, 10, 20] {
            let lasts = |terms: LotTerms| terms.expires.is_none_or(|last| last > Day(day));
            let is_usable = |terms: LotTerms| lasts(terms) && !terms.quarantined;
            assert!(shop.recovered(lasts) <= shop.built_in(lasts), "seed {seed}");
            assert!(shop.recovered(is_usable) <= shop.built_in(is_usable), "seed {seed}");
        }
        shop.parts.retain(|part| part.source_lots.is_empty());
        for lot in LOTS {
            assert!(shop.stock(lot) <= shop.built_in(|terms| terms.number.as_str() == lot), "seed {seed}");
        }
    }
    assert!(accepted > 500, "{accepted}");
}

#[test]
fn steps_recover_as_much_as_one_disassembly() {
    for seed in 0..500 {
        let rng = &mut Rng::new(seed);
        let mut in_steps = Shop::new(vec![random_batch(1, rng)]);
        for units in 1..=in_steps.batches[0].units {
            let mut at_once = Shop::new(in_steps.batches.clone());
            assert!(LOTS.iter().any(|lot| in_steps.take(1, &all_parts(lot)).is_ok()), "seed {seed}");
            assert!(LOTS.iter().any(|lot| at_once.take(units, &all_parts(lot)).is_ok()), "seed {seed}");
            assert_eq!(in_steps.recovered(|_| true), at_once.recovered(|_| true), "seed {seed}");
        }
        assert_eq!(in_steps.recovered(|_| true), in_steps.built_in(|_| true), "seed {seed}");
    }
}

#[test]
fn a_fraction_is_rounded_up_once() {
    let mut shop = Shop::new(vec![batch(1, 4, &[("A", 6)])]);
    shop.take(1, &listed(2, "")).unwrap();
    assert_eq!(shop.take(1, &listed(2, "")), Err(Conflict::TooFewParts(GLUE, 1)));
}

#[test]
fn a_second_step_does_not_extend_a_date() {
    let mut shop = Shop::new(vec![batch(1, 4, &[("SOON", 1), ("FRESH", 1), ("A", 2)])]);
    shop.take(1, &all_parts("FRESH")).unwrap();
    assert_eq!(shop.take(1, &all_parts("FRESH")), Err(Conflict::AboveSource(terms("FRESH").number)));
    for _ in 0..3 {
        shop.take(1, &listed(1, "NEW")).unwrap();
    }
    assert_eq!(shop.recovered(|terms| terms.expires == Some(Day(10))), 3);
}

#[test]
fn a_lot_that_took_other_units_still_gets_its_own() {
    let mut shop = Shop::new(vec![batch(1, 2, &[("SOON", 1), ("FRESH", 1)]), batch(2, 1, &[("SOON", 1)])]);
    shop.take(2, &Request { work_order: Some(WorkOrderId(1)), ..all_parts("SOON") }).unwrap();
    shop.take(1, &all_parts("")).unwrap();
    assert_eq!(shop.stock("SOON"), 3);
}

#[test]
fn quarantined_units_return_to_their_own_lots() {
    for request in [all_parts(""), all_parts("BAD-1"), listed(4, "BAD-2")] {
        let mut shop = Shop::new(vec![batch(1, 4, &[("BAD-1", 3), ("BAD-2", 1)])]);
        shop.take(4, &request).unwrap();
        assert_eq!([shop.stock("BAD-1"), shop.stock("BAD-2")], [3, 1]);
    }
}

#[test]
fn serial_numbers_share_the_lots_of_their_order() {
    let mut shop = Shop::new(vec![batch(1, 1, &[("SOON", 1), ("FRESH", 1)])]);
    shop.take(1, &listed(1, "FRESH")).unwrap();
    shop.batches[0].lot = Code::new("S-2");
    assert_eq!(shop.take(1, &listed(1, "FRESH")), Err(Conflict::AboveSource(terms("FRESH").number)));
}

#[test]
fn the_batches_of_an_order_recover_at_most_what_was_issued() {
    let contents = BTreeMap::from([(GLUE, Content { quantity: 2, issued: 3, sources: Vec::new() })]);
    let mut shop = Shop::new(vec![Batch { contents, ..batch(1, 1, &[]) }]);
    shop.take(1, &listed(2, "")).unwrap();
    shop.batches[0].lot = Code::new("S-2");
    assert_eq!(shop.take(1, &listed(2, "")), Err(Conflict::TooFewParts(GLUE, 1)));
}

#[test]
fn a_guessed_order_does_not_escape_a_later_quarantine() {
    let mut shop = Shop::new(vec![batch(1, 1, &[("A", 1)]), batch(2, 1, &[("B", 1)])]);
    shop.take(1, &listed(1, "")).unwrap();
    shop.batches[0].contents.get_mut(&GLUE).unwrap().sources[0].terms.quarantined = true;
    assert!(matches!(shop.take(1, &all_parts("")), Err(Conflict::SeveralLots(..))));
    assert_eq!(shop.take(1, &listed(1, "NEW")), Err(Conflict::FromBlocked(GLUE, terms("A").number)));
    shop.take(1, &Request { work_order: Some(WorkOrderId(2)), ..all_parts("") }).unwrap();
}

#[test]
fn a_choice_between_orders_with_the_same_two_lots_is_a_guess() {
    let mut shop = Shop::new((1..=2).map(|order| batch(order, 2, &[("A", 1), ("BAD-1", 1)])).collect());
    shop.take(1, &listed(1, "BAD-1")).unwrap();
    assert_eq!(Vec::from_iter(shop.totals.guessed_parts(GLUE)), [(WorkOrderId(1), 1)]);
}

#[test]
fn no_sequence_of_guesses_escapes_a_later_quarantine() {
    for seed in 0..500 {
        let rng = &mut Rng::new(seed);
        let mut shop = Shop::default();
        // The true part lot of each product in stock.
        let mut products: Vec<&str> = Vec::new();
        let mut quarantined = None;
        let upgrade = rng.between(0, 6);
        for order in 1..=12 {
            let made = *rng.pick(&LOTS[..4]);
            shop.batches.push(batch(order, 1, &[(made, 1)]));
            products.push(made);
            if rng.chance(30) {
                quarantined = Code::new(LOTS[rng.between(0, 4) as usize]);
                continue;
            }
            for content in shop.batches.iter_mut().flat_map(|it| it.contents.values_mut()) {
                content.sources[0].terms.quarantined = Some(content.sources[0].terms.number) == quarantined;
            }
            let taken = products.swap_remove(rng.between(1, products.len() as u64) as usize - 1);
            let request = listed(1, "NEW");
            if order < upgrade {
                draw_available(&mut shop.totals, shop.batches.iter().collect(), 1, &request.listed);
            } else if shop.take(1, &request).is_ok() {
                assert_ne!(Code::new(taken), quarantined, "seed {seed}");
                assert!(shop.parts.last().unwrap().source_lots.contains(&terms(taken).number), "seed {seed}");
            } else {
                products.push(taken);
            }
        }
    }
}

#[test]
fn a_specified_lot_outranks_the_bill_and_the_quantity() {
    let preferred = Batch { is_preferred: true, ..batch(2, 1, &[("FRESH", 2)]) };
    let mut shop = Shop::new(vec![batch(1, 1, &[("SOON", 1)]), preferred]);
    assert_eq!(shop.take(1, &listed(2, "SOON")), Err(Conflict::TooFewParts(GLUE, 1)));
    assert_eq!(shop.take(1, &all_parts("SOON")), Err(Conflict::BatchesDiffer));
    shop.take(1, &listed(1, "SOON")).unwrap();
    assert_eq!(shop.totals.units_left(&shop.batches[0]), 0);
}
