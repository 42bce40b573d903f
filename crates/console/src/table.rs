//! What stands above a table's columns.

use maud::{Markup, html};

/// The names of columns, with bars between them. A colon behind one puts it to the right, as in Markdown: numbers stand one
/// below the other.
pub fn head(columns: &str) -> Markup {
    html! {
        thead {
            tr {
                @for column in columns.split('|').map(str::trim) {
                    @match column.strip_suffix(':') {
                        Some(name) => th.number { (name) },
                        None => th { (column) },
                    }
                }
            }
        }
    }
}
