//! Resolves market symbols and asset codes to ids, for the HTTP gateway.

use crate::errors::ApiError;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::types::Code;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::Symbol;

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
    pub async fn resolve(&self, symbols: Vec<Symbol>) -> Result<Vec<Option<u32>>, ApiError> {
        let find = move |ledger: &Ledger| symbols.iter().map(|symbol| id_of(ledger, symbol)).collect::<Vec<_>>();
        // A symbol never changes its id, so only a missing symbol requires a linearizable read.
        let ids = self.0.inspect(Consistency::Stale, find.clone()).await?.value;
        if ids.iter().all(Option::is_some) {
            return Ok(ids);
        }
        Ok(self.0.inspect(Consistency::Linearizable, find).await?.value)
    }
}

fn id_of(ledger: &Ledger, symbol: &Symbol) -> Option<u32> {
    match symbol {
        Symbol::Market(symbol) => Some(ledger.market_by_symbol(Code::new(symbol)?)?.id.0),
        Symbol::Asset(code) => Some(ledger.asset_by_code(Code::new(code)?)?.id.0),
    }
}
