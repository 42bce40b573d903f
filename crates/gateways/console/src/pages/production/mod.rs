//! The production pages: shortages, work in progress and stock.
//!
//! [`plants`] is the entry point, and links to [`plans`], [`work_orders`], [`items`] and [`lots`]. [`import`] uploads
//! files.

pub mod import;
pub mod import_form;
mod items;
mod lots;
mod plans;
mod plants;
mod work_orders;

pub use items::item;
pub use lots::lot;
pub use plans::plan;
pub use plants::{plant, plants};
pub use work_orders::work_order;
