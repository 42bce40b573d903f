//! The names that mappings use.

pub(super) use super::fields::*;
pub(super) use super::mapping::{FromWire, ToWire, Validated, first, one_way, oneof, two_way};
pub(super) use super::{Invalid, Reason};
pub(super) use crate::v1 as pb;
pub(super) use counterfoil_vocabulary::command::*;
pub(super) use counterfoil_vocabulary::event::*;
pub(super) use counterfoil_vocabulary::types::*;
