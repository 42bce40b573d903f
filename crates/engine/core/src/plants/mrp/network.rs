//! Items and their BOMs, validated once and indexed for the algorithms. Items are sorted by id and refer to ranges of
//! flat lists that hold everything else.

use std::ops::Range;

use super::calendar::{Calendar, Day};
use super::item::{Bom, ByProduct, Item, Line, LotRule, Operation, Overflow, QUANTITY_MAX, Source, Work};
use super::levels::{Edge, Levels, Yield};
use super::situation::PlanError;
use crate::types::{AssetId, Quantity};

/// The reason why items and BOMs do not form a valid network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NetworkError {
    /// Two items have this id.
    DuplicateItem(AssetId),
    /// A BOM refers to an unknown item.
    UnknownItem {
        /// The product of the BOM.
        parent: AssetId,
        /// The unknown item.
        named: AssetId,
    },
    /// These items form a cycle: each contains the next, and the last contains the first.
    Cycle(Vec<AssetId>),
    /// The item is made but has no BOM.
    NoBom(AssetId),
    /// Two of the item's BOM versions take effect on the same day.
    SameEffectiveDay(AssetId, Day),
    /// One of the item's BOMs has an output of zero.
    NoOutput(AssetId),
    /// The item's lot rule has a size or multiple of zero.
    EmptyLot(AssetId),
    /// The item is both a phantom and bought.
    BoughtPhantom(AssetId),
    /// A quantity of the item or its BOMs does not fit in 63 bits.
    QuantityTooLarge(AssetId),
    /// One of the item's operations has a negative cost.
    NegativeCost(AssetId),
}

impl NetworkError {
    /// Formats the error, using `name` to display items.
    #[must_use]
    pub fn describe(&self, name: &dyn Fn(AssetId) -> String) -> String {
        match self {
            Self::DuplicateItem(id) => format!("item {} is defined twice", name(*id)),
            Self::UnknownItem { parent, named } => {
                format!("the bill of materials of item {} refers to {named}, which is not an item", name(*parent))
            }
            Self::Cycle(path) => {
                let names: Vec<String> = path.iter().map(|id| name(*id)).collect();
                format!("the bills of materials form a cycle: {}", names.join(" contains "))
            }
            Self::NoBom(id) => format!("item {} is made but has no bill of materials", name(*id)),
            Self::SameEffectiveDay(id, day) => format!("two BOM versions of item {} start on day {day}", name(*id)),
            Self::NoOutput(id) => format!("a bill of materials of item {} has an output of zero", name(*id)),
            Self::EmptyLot(id) => format!("the lot rule of item {} has a size of zero", name(*id)),
            Self::BoughtPhantom(id) => format!("item {} is a phantom and cannot be bought", name(*id)),
            Self::QuantityTooLarge(id) => format!("a quantity of item {} does not fit in 63 bits", name(*id)),
            Self::NegativeCost(id) => format!("an operation of item {} has a negative cost", name(*id)),
        }
    }
}

impl std::fmt::Display for NetworkError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.describe(&|id| id.to_string()))
    }
}

impl std::error::Error for NetworkError {}

/// An acyclic graph of items and their BOMs.
#[derive(Debug, Clone)]
pub struct Network {
    /// The items, sorted by id. All other fields refer to an item by its index here.
    pub(super) nodes: Vec<Node>,
    versions: Vec<Version>,
    lines: Vec<CompiledLine>,
    by_products: Vec<CompiledByProduct>,
    /// The low-level code of each item. See [`Network::level`].
    pub(super) levels: Vec<u32>,
    /// The items in netting order: each after all items that use it.
    pub(super) order: Vec<u32>,
    /// The items in the order of the upward pass: each item comes after its components, and a by-product also comes
    /// after the items that yield it.
    pub(super) upwards: Vec<u32>,
    /// The index of each item in `order`.
    pub(super) rank: Vec<u32>,
    /// The start of each item's range in `uses`, plus a final end offset.
    use_starts: Vec<u32>,
    /// The lines that use each item, as indexes into `lines` and `versions`.
    uses: Vec<UseOf>,
}

/// An item.
#[derive(Debug, Clone)]
pub(super) struct Node {
    pub id: AssetId,
    pub lot: LotRule,
    pub safety_stock: u64,
    /// The stock level that an order fills up to. Zero if the item has no maximum.
    pub maximum: u64,
    pub phantom: bool,
    /// The lead time of a purchase, or the minimum lead time of a made item, in working days.
    pub lead_days: u32,
    /// The item's BOM versions, sorted by effective day. Empty for a bought item.
    versions: Range<u32>,
}

impl Node {
    pub(super) fn is_made(&self) -> bool {
        !self.versions.is_empty()
    }

    /// Returns an order's lead time in working days: the time that its operations take, but at least the item's minimum
    /// lead time.
    pub(super) fn days_to_make(&self, by: &Version, size: Quantity, calendar: &Calendar) -> Result<u32, PlanError> {
        let worked = by.work.lead_days(size, by.output, calendar);
        worked.map(|days| days.max(self.lead_days)).map_err(|Overflow| PlanError::NoSuchDay(self.id))
    }
}

/// A version of a bill of materials.
#[derive(Debug, Clone)]
pub(super) struct Version {
    pub number: u32,
    pub item: u32,
    effective_from: Day,
    pub output: Quantity,
    pub work: Work,
    lines: Range<u32>,
    by_products: Range<u32>,
    /// The operations, kept for costing. See [`super::cost`].
    pub operations: Vec<Operation>,
}

/// A BOM line with the index of its component.
#[derive(Debug, Clone)]
pub(super) struct CompiledLine {
    pub component: u32,
    pub line: Line,
}

/// A by-product with the index of its item.
#[derive(Debug, Clone)]
pub(super) struct CompiledByProduct {
    pub item: u32,
    pub by_product: ByProduct,
    /// Whether the by-product counts as supply before it is in stock. See [`super::levels`].
    pub counted: bool,
}

#[derive(Debug, Clone, Copy)]
struct UseOf {
    version: u32,
    line: u32,
}

impl Network {
    /// Validates and indexes the items, which may be in any order.
    ///
    /// # Errors
    /// Returns a [`NetworkError`] if the items do not form a valid network.
    pub fn new(mut items: Vec<Item>) -> Result<Self, NetworkError> {
        items.sort_by_key(|item| item.id);
        if let Some(pair) = items.windows(2).find(|pair| pair[0].id == pair[1].id) {
            return Err(NetworkError::DuplicateItem(pair[0].id));
        }
        items.iter().try_for_each(check_item)?;
        let ids: Vec<AssetId> = items.iter().map(|item| item.id).collect();
        let mut network = Self {
            nodes: Vec::with_capacity(items.len()),
            versions: Vec::new(),
            lines: Vec::new(),
            by_products: Vec::new(),
            levels: Vec::new(),
            order: Vec::new(),
            upwards: Vec::new(),
            rank: Vec::new(),
            use_starts: Vec::new(),
            uses: Vec::new(),
        };
        for item in items {
            network.add(item, &ids)?;
        }
        network.index_uses();
        network.assign_levels()?;
        Ok(network)
    }

    /// Returns the number of items.
    #[must_use]
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Returns whether there are no items.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Returns the item ids in ascending order.
    pub fn items(&self) -> impl Iterator<Item = AssetId> {
        self.nodes.iter().map(|node| node.id)
    }

    /// Returns the item's low-level code, or `None` if the item is unknown. The code is 0 for an item that nothing
    /// uses, and otherwise one more than the highest code of the items that use it. A by-product is treated like a
    /// component, because its quantity is known only after the order that yields it has been planned.
    #[must_use]
    pub fn level(&self, item: AssetId) -> Option<u32> {
        self.position(item).map(|position| self.levels[position])
    }

    /// Returns the pairs of product and by-product where the by-product is not counted as supply until it is in stock.
    /// This happens if either of the two requires the other, directly or through other by-products.
    pub fn uncounted_by_products(&self) -> impl Iterator<Item = (AssetId, AssetId)> {
        self.versions.iter().flat_map(|version| {
            let parent = self.nodes[version.item as usize].id;
            let uncounted = self.by_products_of(version).iter().filter(|by_product| !by_product.counted);
            uncounted.map(move |by_product| (parent, by_product.by_product.item))
        })
    }

    pub(super) fn position(&self, item: AssetId) -> Option<usize> {
        self.nodes.binary_search_by_key(&item, |node| node.id).ok()
    }

    /// Returns a made item's BOM version in effect on `day`.
    pub(super) fn version(&self, item: usize, day: Day) -> Option<&Version> {
        let versions = self.versions_of(item);
        let begun = versions.partition_point(|version| version.effective_from <= day);
        versions.get(begun.saturating_sub(1))
    }

    fn versions_of(&self, item: usize) -> &[Version] {
        &self.versions[range(&self.nodes[item].versions)]
    }

    pub(super) fn lines_of(&self, version: &Version) -> &[CompiledLine] {
        &self.lines[range(&version.lines)]
    }

    pub(super) fn by_products_of(&self, version: &Version) -> &[CompiledByProduct] {
        &self.by_products[range(&version.by_products)]
    }

    /// Returns the lines that use the item, each with its BOM version.
    pub(super) fn uses_of(&self, item: usize) -> impl Iterator<Item = (&Version, &CompiledLine)> {
        let range = self.use_starts[item] as usize..self.use_starts[item + 1] as usize;
        self.uses[range].iter().map(|of| (&self.versions[of.version as usize], &self.lines[of.line as usize]))
    }

    fn add(&mut self, item: Item, ids: &[AssetId]) -> Result<(), NetworkError> {
        let position = self.nodes.len() as u32;
        let find = |named: AssetId| {
            let found = ids.binary_search(&named).map_err(|_| NetworkError::UnknownItem { parent: item.id, named })?;
            Ok(found as u32)
        };
        let first = self.versions.len() as u32;
        let mut lead_days = item.lead_days_min;
        match item.source {
            Source::Buy { lead_days: days } => lead_days = days,
            Source::Make(mut boms) => {
                boms.sort_by_key(|bom| bom.effective_from);
                if let Some(pair) = boms.windows(2).find(|pair| pair[0].effective_from == pair[1].effective_from) {
                    return Err(NetworkError::SameEffectiveDay(item.id, pair[0].effective_from));
                }
                for bom in boms {
                    let work = Work::of(&bom.operations);
                    let (lines, by_products) = (self.lines.len() as u32, self.by_products.len() as u32);
                    for line in bom.lines {
                        self.lines.push(CompiledLine { component: find(line.component)?, line });
                    }
                    for by_product in bom.by_products {
                        let item = find(by_product.item)?;
                        self.by_products.push(CompiledByProduct { item, by_product, counted: true });
                    }
                    self.versions.push(Version {
                        number: bom.version,
                        item: position,
                        effective_from: bom.effective_from,
                        output: bom.output,
                        work,
                        lines: lines..self.lines.len() as u32,
                        by_products: by_products..self.by_products.len() as u32,
                        operations: bom.operations,
                    });
                }
            }
        }
        self.nodes.push(Node {
            id: item.id,
            lot: item.lot,
            safety_stock: item.safety_stock.0,
            maximum: item.maximum.0,
            phantom: item.phantom,
            lead_days,
            versions: first..self.versions.len() as u32,
        });
        Ok(())
    }

    /// Indexes the lines by component.
    fn index_uses(&mut self) {
        let mut starts = vec![0_u32; self.nodes.len() + 1];
        for line in &self.lines {
            starts[line.component as usize + 1] += 1;
        }
        for item in 1..starts.len() {
            starts[item] += starts[item - 1];
        }
        let mut next = starts.clone();
        let mut uses = vec![UseOf { version: 0, line: 0 }; self.lines.len()];
        for (number, version) in (0..).zip(&self.versions) {
            for line in version.lines.clone() {
                let slot = &mut next[self.lines[line as usize].component as usize];
                uses[*slot as usize] = UseOf { version: number, line };
                *slot += 1;
            }
        }
        self.use_starts = starts;
        self.uses = uses;
    }

    fn assign_levels(&mut self) -> Result<(), NetworkError> {
        let mut components = Vec::with_capacity(self.lines.len());
        for version in &self.versions {
            let edge = |line: &CompiledLine| Edge { from: version.item, to: line.component };
            components.extend(self.lines_of(version).iter().map(edge));
        }
        let names = |cycle: Vec<u32>| cycle.into_iter().map(|item| self.nodes[item as usize].id).collect();
        let levels = Levels::new(self.nodes.len(), &components, &self.yields())
            .map_err(|cycle| NetworkError::Cycle(names(cycle)))?;
        for (by_product, counted) in self.by_products.iter_mut().zip(levels.counted) {
            by_product.counted = counted;
        }
        let mut order: Vec<u32> = (0..self.nodes.len() as u32).collect();
        order.sort_by_key(|item| levels.down[*item as usize]);
        let mut upwards = order.clone();
        upwards.sort_by_key(|item| std::cmp::Reverse(levels.up[*item as usize]));
        self.rank = vec![0; order.len()];
        for (rank, item) in (0..).zip(&order) {
            self.rank[*item as usize] = rank;
        }
        self.order = order;
        self.upwards = upwards;
        self.levels = levels.down;
        Ok(())
    }

    /// Pairs each by-product with every item whose orders yield it: its own product and, if that is a phantom, the
    /// items that use the phantom.
    fn yields(&self) -> Vec<Yield> {
        let mut yields = Vec::new();
        let mut seen = vec![u32::MAX; self.nodes.len()];
        for (number, version) in (0..).zip(&self.versions).filter(|(_, version)| !version.by_products.is_empty()) {
            let mut open = vec![version.item];
            while let Some(from) = open.pop() {
                if std::mem::replace(&mut seen[from as usize], number) == number {
                    continue;
                }
                for by_product in version.by_products.clone() {
                    let to = self.by_products[by_product as usize].item;
                    yields.push(Yield { by_product, edge: Edge { from, to } });
                }
                if self.nodes[from as usize].phantom {
                    open.extend(self.uses_of(from as usize).map(|(version, _)| version.item));
                }
            }
        }
        yields
    }
}

fn range(range: &Range<u32>) -> Range<usize> {
    range.start as usize..range.end as usize
}

fn check_item(item: &Item) -> Result<(), NetworkError> {
    let fits = |quantity: Quantity| {
        if quantity.0 > QUANTITY_MAX { Err(NetworkError::QuantityTooLarge(item.id)) } else { Ok(()) }
    };
    fits(item.safety_stock)?;
    fits(item.maximum)?;
    match item.lot {
        LotRule::Fixed(Quantity(0)) | LotRule::Multiple { multiple: Quantity(0), .. } => {
            return Err(NetworkError::EmptyLot(item.id));
        }
        LotRule::LotForLot => {}
        LotRule::Fixed(size) => fits(size)?,
        LotRule::Multiple { minimum, multiple } => {
            fits(minimum)?;
            fits(multiple)?;
        }
    }
    match &item.source {
        Source::Buy { .. } if item.phantom => Err(NetworkError::BoughtPhantom(item.id)),
        Source::Buy { .. } => Ok(()),
        Source::Make(boms) if boms.is_empty() => Err(NetworkError::NoBom(item.id)),
        Source::Make(boms) => boms.iter().try_for_each(|bom| check_bom(item.id, bom)),
    }
}

fn check_bom(item: AssetId, bom: &Bom) -> Result<(), NetworkError> {
    if bom.output.0 == 0 {
        return Err(NetworkError::NoOutput(item));
    }
    if bom.operations.iter().any(|operation| operation.cost_per_hour.0 < 0) {
        return Err(NetworkError::NegativeCost(item));
    }
    let of_lines = bom.lines.iter().flat_map(|line| [line.quantity, line.setup, line.multiple]);
    let of_by_products = bom.by_products.iter().map(|by_product| by_product.quantity);
    let all = of_lines.chain(of_by_products).chain([bom.output]);
    if all.into_iter().any(|quantity| quantity.0 > QUANTITY_MAX) {
        return Err(NetworkError::QuantityTooLarge(item));
    }
    Ok(())
}
