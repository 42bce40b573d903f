//! The HTML that pages share: the layout, tables, charts, input fields, and the links to each kind of entity.

pub mod chart;
pub mod filter;
pub mod markets;
pub mod page;
pub mod permissions;
pub mod table;
