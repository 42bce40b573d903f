//! Links to items, and due dates.

use maud::{Html, html};

use crate::api::assets::Assets;
use crate::format::today;

/// Renders a link to an item, labelled with its code.
pub fn item_link(assets: &Assets, id: u32) -> Html {
    html! {
        a href=(format!("/items/{id}")) { (assets.code(id)) }
    }
}

/// Renders a due date, highlighted if it is overdue.
pub fn due(day: i32) -> Html {
    html! {
        span.bad[day < today()] { (crate::format::day(day)) }
    }
}
