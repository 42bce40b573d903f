//! Converts amounts to one currency, at the marks of a past event.
//!
//! A *route* leads from an asset through its markets to a quote asset, and from there back through the markets of the
//! currency. ETH reaches EUR through ETH/BTC, BTC/USD and EUR/USD. The shortest route whose markets all have a price
//! gives the rate. Among routes of one length, older markets come first.

use std::collections::BTreeMap;

use super::marks::Marks;
use crate::errors::ApiError;
use crate::history::ReadFault;
use counterfoil_core::Ledger;
use counterfoil_core::trading::{MarkSource, scaled};
use counterfoil_core::types::{AssetId, MarketId, Sequence};
use counterfoil_proto::convert::Invalid;

/// The maximum number of markets on each side of a route.
const PATH_MARKETS_MAX: usize = 2;
/// The number of parts of a smallest unit that an amount keeps between the markets of a route.
const PRECISION: i128 = 1_000_000_000;

/// The markets that routes can use.
#[derive(Debug)]
pub struct Markets {
    by_base: BTreeMap<AssetId, Vec<MarkSource>>,
    bases: BTreeMap<MarketId, AssetId>,
}

/// A path from an asset to `end`, in which each market's quote asset is the base asset of the next.
#[derive(Debug, Clone)]
struct Path {
    markets: Vec<MarkSource>,
    end: AssetId,
}

/// One market of a route.
#[derive(Debug, Clone, Copy)]
struct Step {
    source: MarkSource,
    /// Whether the step converts the quote asset to the base asset.
    is_inverse: bool,
}

impl Markets {
    /// Copies the markets on the paths from these assets.
    pub fn of(ledger: &Ledger, mut assets: Vec<AssetId>) -> Self {
        let mut by_base = BTreeMap::new();
        for _ in 0..PATH_MARKETS_MAX {
            for asset in std::mem::take(&mut assets) {
                by_base.entry(asset).or_insert_with(|| {
                    let sources = ledger.mark_sources(asset);
                    assets.extend(sources.iter().map(|source| source.quote));
                    sources
                });
            }
        }
        let bases = by_base.iter().flat_map(|(base, sources)| sources.iter().map(|it| (it.market, *base))).collect();
        Self { by_base, bases }
    }

    /// Returns a market's base asset, if that is one of the assets or on a path from one.
    pub fn base_of(&self, market: MarketId) -> Option<AssetId> {
        self.bases.get(&market).copied()
    }

    /// Returns the paths from an asset, shortest first. The first one is empty.
    fn paths(&self, from: AssetId) -> Vec<Path> {
        let mut paths = vec![Path { markets: Vec::new(), end: from }];
        let mut next = 0;
        while let Some(path) = paths.get(next).filter(|path| path.markets.len() < PATH_MARKETS_MAX).cloned() {
            let extend =
                |source: &MarkSource| Path { markets: [&path.markets[..], &[*source]].concat(), end: source.quote };
            paths.extend(self.by_base[&path.end].iter().map(extend));
            next += 1;
        }
        paths
    }

    fn routes(&self, asset: AssetId, currency: AssetId) -> Vec<Vec<Step>> {
        let (outward, inward) = (self.paths(asset), self.paths(currency));
        let mut routes = Vec::new();
        for first in &outward {
            for second in inward.iter().filter(|second| second.end == first.end) {
                let forward = first.markets.iter().map(|&source| Step { source, is_inverse: false });
                let inverse = second.markets.iter().rev().map(|&source| Step { source, is_inverse: true });
                routes.push(forward.chain(inverse).collect());
            }
        }
        routes.sort_by_key(Vec::len);
        routes
    }
}

/// An amount in the currency.
#[derive(Debug, Clone, Copy, Default)]
pub struct Value {
    pub amount: i128,
    /// Whether the conversion precedes an asset's first price, and used that price.
    pub uses_first_price: bool,
}

/// Converts amounts of the assets with which its [`Markets`] were made.
pub struct Rates<'a> {
    markets: &'a Markets,
    marks: Marks<'a>,
    currency: AssetId,
    routes: BTreeMap<AssetId, Vec<Vec<Step>>>,
}

impl<'a> Rates<'a> {
    pub fn new(markets: &'a Markets, marks: Marks<'a>, currency: AssetId) -> Self {
        Self { markets, marks, currency, routes: BTreeMap::new() }
    }

    /// Returns the value of an amount just after event `at`, or `None` if there was no rate. Zero requires no rate.
    pub fn value(&mut self, asset: AssetId, amount: i128, at: Sequence) -> Result<Option<Value>, ReadFault> {
        if amount == 0 {
            return Ok(Some(Value::default()));
        }
        let routes = self.routes.entry(asset).or_insert_with(|| self.markets.routes(asset, self.currency));
        for route in routes {
            if let Some(value) = convert(&mut self.marks, route, amount, at)? {
                return Ok(Some(value));
            }
        }
        Ok(None)
    }
}

fn convert(marks: &mut Marks<'_>, route: &[Step], amount: i128, at: Sequence) -> Result<Option<Value>, ReadFault> {
    let (mut precise, mut uses_first_price) = (amount * PRECISION, false);
    for Step { source, is_inverse } in route {
        let (price, divisor) = match (marks.at(source, at)?, source.first) {
            (Some(mark), _) => (mark.0, source.divisor),
            (None, Some(first)) if at <= first.after => {
                uses_first_price = true;
                (first.price, first.divisor)
            }
            (None, _) => return Ok(None),
        };
        let (numerator, denominator) = if *is_inverse { (divisor, price) } else { (price, divisor) };
        precise = scaled(precise, numerator.into(), denominator.into());
        if precise == i128::MIN || precise == i128::MAX {
            return Err(too_large().into());
        }
    }
    Ok(Some(Value { amount: scaled(precise, 1, PRECISION), uses_first_price }))
}

/// Returns the error for a value that the API cannot represent.
pub fn too_large() -> ApiError {
    let problem = "gives a value above 63 bits; choose an asset with fewer decimal places";
    Invalid::not_allowed("currency_asset_id", problem).into()
}
