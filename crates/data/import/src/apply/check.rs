//! Validates bills of materials before any command is sent.

use std::collections::BTreeMap;

use counterfoil_client::api;
use counterfoil_core::command::DefineBom;

use crate::apply::identity::Parts;
use crate::apply::known::LedgerState;
use crate::base::ImportError;
use crate::interpret::Catalogue;

/// Checks the new bills of materials for too many lines, too many levels and cycles, taking the ledger's existing
/// products and versions into account.
pub fn bills(
    catalogue: &Catalogue,
    parts: &Parts,
    known: &LedgerState,
    new: &[(String, api::DefineBom)],
) -> Result<(), ImportError> {
    if let Some((name, bom)) = new.iter().find(|(_, bom)| bom.lines.len() > DefineBom::LINES_MAX) {
        let reason = format!("{} lines; the maximum is {}", bom.lines.len(), DefineBom::LINES_MAX);
        return Err(ImportError::Invalid(format!("the bill of materials of {name} has {reason}")));
    }
    let names = catalogue.parts.iter().map(|(key, part)| (parts.ids[key], part.name.as_str()));
    let mut walk = Walk { known, new: BTreeMap::new(), names: names.collect(), levels: BTreeMap::new() };
    for (_, bom) in new {
        walk.new.insert(bom.product_id, bom);
    }
    for (_, bom) in new {
        let levels = walk.levels_below(bom.product_id, &mut Vec::new())?;
        if levels > DefineBom::LEVELS_MAX {
            let most = DefineBom::LEVELS_MAX;
            let reason =
                format!("{} has {levels} levels of components; the maximum is {most}", walk.name(bom.product_id));
            return Err(ImportError::Invalid(reason));
        }
    }
    Ok(())
}

/// A depth-first traversal of the components of every version of a product's bill of materials.
struct Walk<'a> {
    known: &'a LedgerState,
    new: BTreeMap<u32, &'a api::DefineBom>,
    names: BTreeMap<u32, &'a str>,
    /// The memoized depth of each visited item.
    levels: BTreeMap<u32, u32>,
}

impl Walk<'_> {
    fn name(&self, id: u32) -> &str {
        let code = || self.known.assets.get(&id).map(|asset| asset.code.as_str());
        self.names.get(&id).copied().or_else(code).unwrap_or_default()
    }

    /// Returns the number of levels below an item. `above` is the path from the root to the item.
    fn levels_below(&mut self, id: u32, above: &mut Vec<u32>) -> Result<u32, ImportError> {
        if let Some(index) = above.iter().position(|other| *other == id) {
            let names: Vec<&str> = above[index..].iter().chain([&id]).map(|id| self.name(*id)).collect();
            return Err(ImportError::Invalid(format!(
                "the bill of materials of {} contains a cycle: {}. Give different parts different names, or ignore \
                 the wrong line with --skip-rows",
                self.name(id),
                names.join(" ← ")
            )));
        }
        if above.len() > DefineBom::LEVELS_MAX as usize {
            let (top, most) = (self.name(above[0]), DefineBom::LEVELS_MAX);
            return Err(ImportError::Invalid(format!("{top} has more than {most} levels of components")));
        }
        if let Some(levels) = self.levels.get(&id) {
            return Ok(*levels);
        }
        let known = self.known.boms_of(id).iter().flat_map(|bom| &bom.lines);
        let lines = known.chain(self.new.get(&id).into_iter().flat_map(|bom| &bom.lines));
        let components: Vec<u32> = lines.map(|line| line.component_id).collect();
        above.push(id);
        let mut levels = 0;
        for component in components {
            levels = levels.max(1 + self.levels_below(component, above)?);
        }
        above.pop();
        self.levels.insert(id, levels);
        Ok(levels)
    }
}
