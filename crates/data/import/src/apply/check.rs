//! Validates bills of materials before any command is sent.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api;
use counterfoil_vocabulary::command::DefineBom;

use crate::apply::identity::Parts;
use crate::apply::known::LedgerState;
use crate::base::{ImportError, Question, argument, listed};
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
    let mut walk = Walk {
        known,
        new: new.iter().map(|(_, bom)| (bom.product_id, bom)).collect(),
        names: catalogue.parts.iter().map(|(key, part)| (parts.ids[key], part.name.as_str())).collect(),
        levels: BTreeMap::new(),
        cycles: Vec::new(),
    };
    let deepest = new.iter().map(|(_, bom)| (walk.levels_below(bom.product_id, &mut Vec::new()), bom.product_id)).max();
    if !walk.cycles.is_empty() {
        return Err(ImportError::Questions(vec![walk.cycle_question(catalogue, parts)]));
    }
    let most = DefineBom::LEVELS_MAX;
    deepest.filter(|it| it.0 > most).map_or(Ok(()), |(_, id)| {
        Err(ImportError::Invalid(format!("{} has more than {most} levels of components", walk.name(id))))
    })
}

/// A depth-first traversal of the components of every version of a product's bill of materials.
struct Walk<'a> {
    known: &'a LedgerState,
    new: BTreeMap<u32, &'a api::DefineBom>,
    names: BTreeMap<u32, &'a str>,
    /// The memoized depth of each visited item.
    levels: BTreeMap<u32, u32>,
    /// The paths that lead from an item back to it.
    cycles: Vec<Vec<u32>>,
}

impl Walk<'_> {
    fn name(&self, id: u32) -> &str {
        let code = || self.known.assets.get(&id).map(|asset| asset.code.as_str());
        self.names.get(&id).copied().or_else(code).unwrap_or_default()
    }

    /// Names the lines of each cycle, and offers to skip the last of them.
    fn cycle_question(&self, catalogue: &Catalogue, parts: &Parts) -> Question {
        let mut rows: BTreeMap<[u32; 2], Vec<&str>> = BTreeMap::new();
        for (assembly, recipe) in &catalogue.boms {
            for (component, line) in &recipe.rows {
                rows.entry([parts.ids[assembly], parts.ids[component]]).or_default().push(line);
            }
        }
        let mut last_lines = BTreeSet::new();
        let reasons = self.cycles.iter().map(|cycle| {
            let lines: Vec<_> = cycle.windows(2).filter_map(|pair| Some(rows.get(pair)?.join(","))).collect();
            last_lines.extend(lines.last().cloned());
            let names: Vec<_> = cycle.iter().map(|id| self.name(*id)).collect();
            let path = names.join(" ← ");
            format!("the bill of materials of {} contains a cycle: {path} (lines {})", names[0], lines.join(", "))
        });
        let question = Question::new(listed(Vec::from_iter(reasons), "; ") + ". Give different parts different names");
        let skip = format!("--skip-rows {}", argument(&Vec::from_iter(last_lines).join(",")));
        question.answer(skip, "only if these are the wrong lines; otherwise skip another line of each cycle")
    }

    /// Returns the number of levels below an item. `above` is the path from the root, and ends beyond the maximum.
    fn levels_below(&mut self, id: u32, above: &mut Vec<u32>) -> u32 {
        if let Some(index) = above.iter().position(|other| *other == id) {
            self.cycles.push([&above[index..], &[id]].concat());
            return 0;
        }
        if let Some(levels) = self.levels.get(&id) {
            return *levels;
        }
        if above.len() > DefineBom::LEVELS_MAX as usize {
            return 0;
        }
        let known = self.known.boms_of(id).iter().flat_map(|bom| &bom.lines);
        let lines = known.chain(self.new.get(&id).into_iter().flat_map(|bom| &bom.lines));
        let components: Vec<u32> = lines.map(|line| line.component_id).collect();
        above.push(id);
        let levels = components.into_iter().map(|it| 1 + self.levels_below(it, above)).max().unwrap_or(0);
        above.pop();
        self.levels.insert(id, levels);
        levels
    }
}
