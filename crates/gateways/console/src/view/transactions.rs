//! Links to transactions and transfers, and their user-supplied text.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::format::hex;

/// The number of hexadecimal digits that stand for an id in a link.
const DIGITS_SHOWN: usize = 8;

/// Renders a command's text key or, if it has none, the last digits of its id.
pub fn id_label(id: &[u8], key: &str) -> Html {
    let id = hex(id);
    html! {
        @if key.is_empty() {
            code { "…" (id.get(id.len().saturating_sub(DIGITS_SHOWN)..).unwrap_or(&id)) }
        } @else {
            code.key { bdi { (key) } }
        }
    }
}

/// Returns the URL of a transaction's page.
pub fn transaction_path(id: &[u8]) -> String {
    format!("/transactions/{}", hex(id))
}

/// Returns the URL of a transfer's page.
pub fn transfer_path(id: &[u8]) -> String {
    format!("/transfers/{}", hex(id))
}

/// Renders a link to a transaction. `key` is empty if it is unknown.
pub fn transaction_link(id: &[u8], key: &str) -> Html {
    html! {
        a href=(transaction_path(id)) title=(hex(id)) { (id_label(id, key)) }
    }
}

/// Renders a link to a transfer. `key` is empty if it is unknown.
pub fn transfer_link(id: &[u8], key: &str) -> Html {
    html! {
        a href=(transfer_path(id)) title=(hex(id)) { (id_label(id, key)) }
    }
}

/// Renders an entry of a description list, unless the user-supplied text is empty.
pub fn text_entry(term: &str, text: &str) -> Html {
    html! {
        @if !text.is_empty() {
            dt { (term) }
            dd { bdi { (text) } }
        }
    }
}

/// Renders metadata with one entry per line.
pub fn metadata(entries: &[pb::MetadataEntry]) -> Html {
    html! {
        @for entry in entries {
            div { bdi.quiet { (entry.key) } " " bdi { (entry.value) } }
        }
    }
}
