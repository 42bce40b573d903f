//! Resolves market symbols and asset codes to ids, for the HTTP gateway.

use crate::errors::ApiError;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::types::Code;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::{CODE_PREFIX, Symbol};

/// Looks up symbols in this node's state. Cheap to clone.
///
/// It checks no permission. Use it only for admitted requests: every principal with a role may read markets and assets.
#[derive(Debug, Clone)]
pub struct SymbolResolver(pub(crate) Reads);

impl SymbolResolver {
    /// Returns the id of each symbol, or `None` for a symbol that does not exist.
    ///
    /// # Errors
    /// Returns an error if a symbol is unknown and the node cannot confirm that it is up to date.
    pub async fn resolve(
        &self,
        symbols: Vec<Symbol>,
        requested: Option<Consistency>,
    ) -> Result<Vec<Option<u32>>, ApiError> {
        let are_ids: Vec<bool> = symbols.iter().map(|symbol| text_of(symbol).parse::<u32>().is_ok()).collect();
        let find = move |ledger: &Ledger| symbols.iter().map(|symbol| id_of(ledger, symbol)).collect::<Vec<_>>();
        // A symbol never changes its id, so only a missing symbol requires a linearizable read.
        let ids = self.0.inspect(Consistency::Stale, find.clone()).await?.value;
        if ids.iter().all(Option::is_some) {
            return Ok(ids);
        }
        // A quoted id is only checked for ambiguity, so it requires no newer state than the request itself reads.
        let only_ids_missing = ids.iter().zip(are_ids).all(|(id, is_id)| is_id || id.is_some());
        let level = requested.filter(|_| only_ids_missing).unwrap_or(Consistency::Linearizable);
        let latest = self.0.inspect(level, find).await;
        // A request with quoted ids may not require a quorum.
        if latest.is_err() && only_ids_missing {
            return Ok(ids);
        }
        Ok(latest?.value)
    }
}

fn text_of(symbol: &Symbol) -> &str {
    let (Symbol::Market(text) | Symbol::Asset(text)) = symbol;
    text
}

fn id_of(ledger: &Ledger, symbol: &Symbol) -> Option<u32> {
    let find = |text: &str| match symbol {
        Symbol::Market(_) => Some(ledger.market_by_symbol(Code::new(text)?)?.id.0),
        Symbol::Asset(_) => Some(ledger.asset_by_code(Code::new(text)?)?.id.0),
    };
    // A code may itself start with the prefix.
    find(text_of(symbol)).or_else(|| find(text_of(symbol).strip_prefix(CODE_PREFIX)?))
}
