//! BOM explosion and where-used queries. They ignore stock, lot rules and lead times.

use std::collections::BTreeMap;

use super::calendar::Day;
use super::item::{Overflow, Presence, sum};
use super::network::{CompiledLine, Network, Version};
use super::situation::PlanError;
use crate::types::{AssetId, Quantity};

/// The total gross requirement for one item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GrossNeed {
    /// The item.
    pub item: AssetId,
    /// The quantity, summed over all items that use it.
    pub quantity: Quantity,
    /// Whether the item has no components: it is bought, or its BOM is empty.
    pub leaf: bool,
}

/// One line of an indented bill of materials.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct IndentedLine {
    /// The depth, with 0 for the requested item.
    pub depth: u32,
    /// The item.
    pub item: AssetId,
    /// The quantity required by the parent line.
    pub quantity: Quantity,
    /// The BOM version whose lines follow, or `None` for a bought item.
    pub version: Option<u32>,
    /// Whether the item is a phantom.
    pub phantom: bool,
}

/// A BOM line that uses an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Use {
    /// The product of the BOM.
    pub parent: AssetId,
    /// The BOM's version number.
    pub version: u32,
    /// The quantity of the item that one run requires.
    pub quantity: Quantity,
    /// The quantity of the parent that one run makes.
    pub output: Quantity,
    /// Whether the line is included.
    pub presence: Presence,
}

impl Network {
    /// Returns the gross requirements for `quantity` of an item by the BOMs in effect on `day`, level by level. If
    /// several items use a component, their requirements for it are summed before the component is exploded, so the
    /// attrition, setup and rounding of its own BOM lines apply once. The item itself comes first, followed by the
    /// others in order of low-level code.
    ///
    /// # Errors
    /// Returns an error if the item is unknown or a quantity overflows.
    pub fn explode(&self, item: AssetId, quantity: Quantity, day: Day) -> Result<Vec<GrossNeed>, PlanError> {
        let first = self.position(item).ok_or(PlanError::UnknownItem(item))?;
        let mut open = BTreeMap::from([(self.rank[first], quantity)]);
        let mut needs = Vec::new();
        while let Some((rank, quantity)) = open.pop_first() {
            let position = self.order[rank as usize] as usize;
            let lines = self.lines_on(position, day);
            let below = lines.iter().flat_map(|(version, lines)| lines.iter().map(|line| (*version, *line)));
            for (version, line) in below {
                let component = line.component as usize;
                let overflow = |Overflow| PlanError::Overflow(self.nodes[component].id);
                let more = line.line.required(quantity, version.output).map_err(overflow)?;
                if more.0 > 0 {
                    let all = open.entry(self.rank[component]).or_default();
                    all.0 = sum(all.0, more.0).map_err(overflow)?;
                }
            }
            let leaf = lines.is_none_or(|(_, lines)| lines.is_empty());
            needs.push(GrossNeed { item: self.nodes[position].id, quantity, leaf });
        }
        Ok(needs)
    }

    /// Returns the indented BOM for `quantity` of an item: each line followed by its components, down to `depth_max`
    /// levels below the item (1 gives the single-level BOM). The result can be very long, because a shared component
    /// appears under each parent, so it is produced lazily. It ends with an error if a quantity overflows.
    ///
    /// # Errors
    /// Returns an error if the item is unknown.
    pub fn indented(
        &self,
        item: AssetId,
        quantity: Quantity,
        day: Day,
        depth_max: u32,
    ) -> Result<impl Iterator<Item = Result<IndentedLine, PlanError>>, PlanError> {
        let position = self.position(item).ok_or(PlanError::UnknownItem(item))?;
        let mut open = vec![(0, position, quantity)];
        Ok(std::iter::from_fn(move || {
            let (depth, position, quantity) = open.pop()?;
            let node = &self.nodes[position];
            let lines = self.lines_on(position, day);
            if depth < depth_max {
                // Push in reverse, so that the lines are popped in BOM order.
                let below = lines.iter().flat_map(|(version, lines)| lines.iter().rev().map(|line| (*version, *line)));
                for (version, line) in below {
                    let component = line.component as usize;
                    match line.line.required(quantity, version.output) {
                        Ok(quantity) => open.push((depth + 1, component, quantity)),
                        Err(Overflow) => {
                            open.clear();
                            return Some(Err(PlanError::Overflow(self.nodes[component].id)));
                        }
                    }
                }
            }
            let version = lines.map(|(version, _)| version.number);
            Some(Ok(IndentedLine { depth, item: node.id, quantity, version, phantom: node.phantom }))
        }))
    }

    /// Returns the lines of all BOM versions that use an item directly.
    ///
    /// # Errors
    /// Returns an error if the item is unknown.
    pub fn where_used(&self, item: AssetId) -> Result<impl Iterator<Item = Use>, PlanError> {
        let position = self.position(item).ok_or(PlanError::UnknownItem(item))?;
        Ok(self.uses_of(position).map(|(version, line)| Use {
            parent: self.nodes[version.item as usize].id,
            version: version.number,
            quantity: line.line.quantity,
            output: version.output,
            presence: line.line.presence,
        }))
    }

    /// Returns every item that uses an item directly or indirectly in any BOM version. Each appears once, ordered by
    /// its minimum distance in levels (1 for direct use), then by item.
    ///
    /// # Errors
    /// Returns an error if the item is unknown.
    pub fn where_used_multi_level(&self, item: AssetId) -> Result<Vec<(u32, AssetId)>, PlanError> {
        let position = self.position(item).ok_or(PlanError::UnknownItem(item))?;
        let mut seen = vec![false; self.nodes.len()];
        let mut layer = vec![position];
        let mut found = Vec::new();
        for levels in 1.. {
            let parents = layer.iter().flat_map(|item| self.uses_of(*item));
            let mut next: Vec<usize> = parents.map(|(version, _)| version.item as usize).collect();
            next.sort_unstable();
            next.dedup();
            next.retain(|parent| !std::mem::replace(&mut seen[*parent], true));
            if next.is_empty() {
                break;
            }
            found.extend(next.iter().map(|parent| (levels, self.nodes[*parent].id)));
            layer = next;
        }
        Ok(found)
    }

    /// Returns a made item's BOM version in effect on `day` and its included lines.
    fn lines_on(&self, item: usize, day: Day) -> Option<(&Version, Vec<&CompiledLine>)> {
        let version = self.version(item, day)?;
        let lines = self.lines_of(version).iter().filter(|line| line.line.presence.counts());
        Some((version, lines.collect()))
    }
}
