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
use maud::{Markup, html};
pub use plans::plan;
pub use plants::{plant, plants};
pub use work_orders::work_order;

use crate::api::assets::Assets;
use crate::format::today;

/// Renders a link to an item, labelled with its code.
fn item_link(assets: &Assets, id: u32) -> Markup {
    html! {
        a href=(format!("/items/{id}")) { (assets.code(id)) }
    }
}

/// Renders a due date, highlighted if it is overdue.
fn due(day: i32) -> Markup {
    html! {
        span.bad[day < today()] { (crate::format::day(day)) }
    }
}
