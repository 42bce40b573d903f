//! Low-level codes: the order in which items are netted. A component that several items use is visited once, after all
//! its requirements are known (Orlicky, Material Requirements Planning, 1975).
//!
//! A by-product is netted after the item that yields it, and becomes available when that item's order is completed.
//! Each of these two dependencies can form a cycle, possibly through other by-products: the by-product may require the
//! yielding item, or the yielding item may require the by-product. A by-product on such a cycle is not counted as
//! supply until it is in stock. The set of these by-products does not depend on the order of the input.

/// An edge from a product to one of its components or by-products.
#[derive(Debug, Clone, Copy)]
pub(super) struct Edge {
    pub from: u32,
    pub to: u32,
}

impl Edge {
    fn reversed(self) -> Self {
        Self { from: self.to, to: self.from }
    }
}

/// A by-product yielded by the orders of one item.
#[derive(Debug, Clone, Copy)]
pub(super) struct Yield {
    /// The by-product's index.
    pub by_product: u32,
    /// The edge from the product to the by-product.
    pub edge: Edge,
}

/// The levels derived from the edges.
#[derive(Debug)]
pub(super) struct Levels {
    /// Each node's level for the downward pass. A node is above all its components and by-products.
    pub down: Vec<u32>,
    /// Each node's level for the upward pass, which visits levels in reverse. A node is above everything that it waits
    /// for: its components and, for a by-product, the items that yield it.
    pub up: Vec<u32>,
    /// For each by-product index: whether the by-product counts as supply.
    pub counted: Vec<bool>,
}

impl Levels {
    /// Computes the levels of `count` nodes. If the component edges form a cycle, returns the cycle's nodes as the
    /// error. One by-product of a BOM can be yielded by the orders of several items (if the BOM is a phantom's). That
    /// by-product counts as supply either from all of those items or from none.
    pub(super) fn new(count: usize, components: &[Edge], yields: &[Yield]) -> Result<Self, Vec<u32>> {
        let (levels, settled) = Graph::new(count, components.iter().copied()).longest_paths();
        if settled < count {
            return Err(cycle(&levels, components));
        }
        if yields.is_empty() {
            let levels = levels_of_all(levels);
            return Ok(Self { up: levels.clone(), down: levels, counted: Vec::new() });
        }
        let down = || components.iter().copied().chain(yields.iter().map(|of| of.edge));
        let up = || components.iter().copied().chain(yields.iter().map(|of| of.edge.reversed()));
        let mut counted = vec![true; yields.iter().map(|of| of.by_product as usize + 1).max().unwrap_or_default()];
        for scc in [Graph::new(count, down()).strong_components(), Graph::new(count, up()).strong_components()] {
            for Yield { by_product, edge } in yields {
                counted[*by_product as usize] &= scc[edge.from as usize] != scc[edge.to as usize];
            }
        }
        // The remaining graphs are acyclic: the component edges alone have no cycle, and every by-product edge that lay
        // on a cycle is now excluded.
        let left = || yields.iter().filter(|of| counted[of.by_product as usize]).map(|of| of.edge);
        let down = Graph::new(count, components.iter().copied().chain(left())).longest_paths().0;
        let up = Graph::new(count, components.iter().copied().chain(left().map(Edge::reversed))).longest_paths().0;
        Ok(Self { down: levels_of_all(down), up: levels_of_all(up), counted })
    }
}

fn levels_of_all(levels: Vec<Option<u32>>) -> Vec<u32> {
    levels.into_iter().map(|level| level.expect("every node of an acyclic graph has a level")).collect()
}

/// Adjacency lists: the edges grouped by source node.
struct Graph {
    starts: Vec<u32>,
    to: Vec<u32>,
}

impl Graph {
    fn new(count: usize, edges: impl Iterator<Item = Edge> + Clone) -> Self {
        let mut starts = vec![0_u32; count + 1];
        for edge in edges.clone() {
            starts[edge.from as usize + 1] += 1;
        }
        for node in 1..starts.len() {
            starts[node] += starts[node - 1];
        }
        let mut next = starts.clone();
        let mut to = vec![0; starts[count] as usize];
        for edge in edges {
            let slot = &mut next[edge.from as usize];
            to[*slot as usize] = edge.to;
            *slot += 1;
        }
        Self { starts, to }
    }

    fn count(&self) -> usize {
        self.starts.len() - 1
    }

    fn outgoing(&self, node: u32) -> &[u32] {
        &self.to[self.starts[node as usize] as usize..self.starts[node as usize + 1] as usize]
    }

    /// Returns the length of the longest path to each node, which is `None` for a node that is reachable from a cycle.
    /// Also returns the number of nodes that have a length (Kahn 1962).
    fn longest_paths(&self) -> (Vec<Option<u32>>, usize) {
        let mut waiting_for = vec![0_u32; self.count()];
        for to in &self.to {
            waiting_for[*to as usize] += 1;
        }
        let mut lengths = vec![0; self.count()];
        let mut ready: Vec<u32> = (0..self.count() as u32).filter(|node| waiting_for[*node as usize] == 0).collect();
        let mut levels = vec![None; self.count()];
        let mut settled = 0;
        while let Some(node) = ready.pop() {
            let length = lengths[node as usize];
            levels[node as usize] = Some(length);
            settled += 1;
            for &to in self.outgoing(node) {
                lengths[to as usize] = lengths[to as usize].max(length + 1);
                waiting_for[to as usize] -= 1;
                if waiting_for[to as usize] == 0 {
                    ready.push(to);
                }
            }
        }
        (levels, settled)
    }

    /// Returns the number of each node's strongly connected component (Tarjan 1972). Uses an explicit stack, because a
    /// network may be deep.
    fn strong_components(&self) -> Vec<u32> {
        const NONE: u32 = u32::MAX;
        let mut part = vec![NONE; self.count()];
        let mut found = vec![NONE; self.count()];
        let mut low = vec![0_u32; self.count()];
        let (mut finds, mut parts) = (0, 0);
        let mut open = Vec::new();
        let mut path: Vec<(u32, usize)> = Vec::new();
        for root in 0..self.count() as u32 {
            if found[root as usize] != NONE {
                continue;
            }
            path.push((root, 0));
            while let Some((node, next)) = path.pop() {
                let at = node as usize;
                if next == 0 {
                    found[at] = finds;
                    low[at] = finds;
                    finds += 1;
                    open.push(node);
                }
                if let Some(&to) = self.outgoing(node).get(next) {
                    path.push((node, next + 1));
                    if found[to as usize] == NONE {
                        path.push((to, 0));
                    } else if part[to as usize] == NONE {
                        low[at] = low[at].min(found[to as usize]);
                    }
                    continue;
                }
                if low[at] == found[at] {
                    while let Some(member) = open.pop() {
                        part[member as usize] = parts;
                        if member == node {
                            break;
                        }
                    }
                    parts += 1;
                }
                if let Some((parent, _)) = path.last() {
                    low[*parent as usize] = low[*parent as usize].min(low[at]);
                }
            }
        }
        part
    }
}

/// Returns the nodes of a cycle, each before its component. `levels` is `None` for the nodes on a cycle and for those
/// reachable from one.
fn cycle(levels: &[Option<u32>], components: &[Edge]) -> Vec<u32> {
    // Every node without a level has a parent without a level, so following parents must reach a cycle.
    let mut parent = vec![None; levels.len()];
    for edge in components.iter().filter(|edge| levels[edge.from as usize].is_none()) {
        parent[edge.to as usize] = Some(edge.from);
    }
    let mut seen = vec![false; levels.len()];
    let mut node = (0..levels.len() as u32).find(|node| levels[*node as usize].is_none());
    while let Some(at) = node.filter(|at| !seen[*at as usize]) {
        seen[at as usize] = true;
        node = parent[at as usize];
    }
    let mut path = Vec::new();
    let last = node;
    while let Some(at) = node {
        path.push(at);
        node = parent[at as usize].filter(|next| Some(*next) != last);
    }
    path.reverse();
    path
}
