//! The vocabulary's events, and the effects in which the ledger collects them.

mod effects;

pub use counterfoil_vocabulary::event::*;
pub(crate) use effects::EffectsMark;
pub use effects::{Effects, Outcome};
