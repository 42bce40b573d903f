//! Production: what lacks a part, what is made, and what there is of everything.
//!
//! [`plants`] are where one begins; [`plans`], [`work_orders`], [`items`] and [`lots`] are what one follows from there.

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

use maud::{Markup, html};

use crate::format::today;
use crate::names::Assets;

/// An item by its code.
fn item_link(assets: &Assets, id: u32) -> Markup {
    html! {
        a href=(format!("/items/{id}")) { (assets.code(id)) }
    }
}

/// A day on which something is due, and whether that is over.
fn due(day: i32) -> Markup {
    html! {
        span.bad[day < today()] { (crate::format::day(day)) }
    }
}
