//! Generates commands with a leader's lot resolution. The resolutions need not agree with the history.

use counterfoil_core::Rejection;
use counterfoil_core::command::{BatchDraw, Body, Command, Disassemble, LotResolution, Material, RecoveredPart};
use counterfoil_core::rules::LOT_RESOLUTION_SINCE;
use counterfoil_core::types::{AccountId, Code, Day, Quantity, WorkOrderId};

use super::Generator;
use super::production::PLANT;
use crate::fold::Fold;
use counterfoil_rng::Rng;

const REJECTIONS: [Rejection; 3] = [Rejection::LotRequired, Rejection::LotNotFromOrder, Rejection::PartsUnknown];

fn pick_any<T: Clone>(rng: &mut Rng, values: impl Iterator<Item = T>) -> Option<T> {
    let values: Vec<T> = values.collect();
    (!values.is_empty()).then(|| rng.pick(&values).clone())
}

impl Generator {
    /// The number of resolved commands that end a sequence.
    pub const RESOLVED_COMMANDS: usize = 4;

    /// Returns a command and its resolution, unless the feature level or the stock allows none.
    pub fn resolved_command(&mut self, rng: &mut Rng, fold: &Fold) -> Option<(Command, LotResolution)> {
        if fold.level < LOT_RESOLUTION_SINCE {
            return None;
        }
        let (body, mut resolution) =
            if rng.chance(30) { self.resolved_withdrawal(rng, fold)? } else { self.resolved_disassembly(rng, fold)? };
        if rng.chance(40) {
            resolution = LotResolution { rejection: Some(*rng.pick(&REJECTIONS)), ..LotResolution::default() };
        }
        Some((self.command(body), resolution))
    }

    fn resolved_withdrawal(&self, rng: &mut Rng, fold: &Fold) -> Option<(Body, LotResolution)> {
        let earlier = self.sent.iter().filter(|it| {
            matches!(it.body, Body::UndoCompletion(_) | Body::ReturnPurchase(_) | Body::ReturnMaterials(_))
        });
        let body = pick_any(rng, earlier)?.body.clone();
        let lot = pick_any(rng, fold.production.lots.keys().map(|key| key.2)).filter(|_| rng.chance(60));
        let held = fold.production.lots.iter().filter(|_| matches!(body, Body::UndoCompletion(_)) && rng.chance(50));
        let parts = held.map(|(&(_, component, lot), &quantity)| {
            let material = Material { component, quantity: Quantity(quantity), lot: Some(lot) };
            RecoveredPart { material, expires: None, source_lots: Vec::new() }
        });
        let parts = parts.collect();
        Some((body, LotResolution { lot, parts, ..LotResolution::default() }))
    }

    fn resolved_disassembly(&self, rng: &mut Rng, fold: &Fold) -> Option<(Body, LotResolution)> {
        let locations = &fold.production.plants.get(&PLANT)?.locations;
        let held = fold.balances.iter().filter(|(_, balance)| balance.posted > 0).map(|(key, _)| *key);
        let stock =
            held.filter(|(account, asset)| locations.contains(account) && fold.production.items.contains_key(asset));
        let (location, component) = pick_any(rng, stock)?;
        let lot = pick_any(rng, fold.lots_of(location, component).into_iter());
        let product = Material { component, quantity: Quantity(1), lot: lot.filter(|_| rng.chance(50)) };
        let parts = (0..rng.between(1, 3)).filter_map(|_| self.recovered_part(rng, fold, location)).collect();
        let draw =
            BatchDraw { work_order: WorkOrderId(1), lot, units: product.quantity, is_guess: false, parts: Vec::new() };
        let draws = Vec::from_iter(rng.chance(80).then_some(draw));
        let release_reason = Code::new("TESTED").filter(|_| rng.chance(20));
        let command = Disassemble { location, product, recovered: Vec::new(), options: None, release_reason };
        Some((Body::Disassemble(Box::new(command)), LotResolution { lot, parts, draws, ..LotResolution::default() }))
    }

    fn recovered_part(&self, rng: &mut Rng, fold: &Fold, location: AccountId) -> Option<RecoveredPart> {
        let (&component, item) = pick_any(rng, fold.production.items.iter())?;
        let lot = self.lot(rng, fold, location, component);
        let material = Material { component, quantity: Quantity(rng.between(1, 3)), lot };
        let expires = (item.lot_tracked && rng.chance(50)).then(|| Day(Day::of(self.now).0 + 1));
        Some(RecoveredPart { material, expires, source_lots: Vec::new() })
    }
}
