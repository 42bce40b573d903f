//! The HTML that pages share: the layout, tables, charts, input fields, and the links to each kind of entity.

pub mod accounts;
pub mod chart;
pub mod filter;
pub mod link_labels;
pub mod markets;
pub mod orders;
pub mod page;
pub mod permissions;
pub mod production;
pub mod table;
pub mod transactions;
