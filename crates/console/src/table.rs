//! Table headers.

use maud::{Markup, html};

/// Renders a header row from column names separated by `|`. A trailing colon right-aligns the column, as in Markdown;
/// use it for numbers.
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
