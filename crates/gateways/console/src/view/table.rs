//! Table headers and links to further pages.

use maud::{Html, html};

use crate::http::query::Query;

/// Renders the link to a list's next page, unless `token` is empty. The link puts the token in the query field `field`.
pub fn next_page(query: &Query, path: &str, field: &str, token: &str, label: &str) -> Html {
    html! {
        @if !token.is_empty() {
            p { a href=(query.with(path, field, token)) { (label) } }
        }
    }
}

/// Renders a header row from column names separated by `|`. A trailing colon right-aligns the column, as in Markdown;
/// use it for numbers.
pub fn head(columns: &str) -> Html {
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
