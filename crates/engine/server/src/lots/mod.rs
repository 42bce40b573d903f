//! The lot rules that require the history: the parts of a disassembly (`disassembly`, `allocation`), the lot of
//! an undone completion or a return to a supplier (`own_lots`, `by_products`), and the limit of a material return (`material_return`).
//! Every command that takes goods back out of a work order subtracts the same draws (`batch`).
//!
//! The sequencer resolves each such command, and the ledger applies the resolution. The
//! operations resolve it beforehand too, to explain a failure.

mod allocation;
mod batch;
mod by_products;
mod disassembly;
mod material_return;
mod outcome;
mod own_lots;
mod provenance;
mod resolver;

pub(crate) use outcome::{Failure, Selection};
pub(crate) use resolver::{LotCommand, LotResolver};
