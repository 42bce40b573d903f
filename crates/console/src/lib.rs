//! The web console: pages about the cluster, its markets, accounts and production, made by the node that is asked.
//!
//! A page is a function of its address and of what the API answers to its reader ([`ask`]): it passes the access check like
//! every client, and sees what that client would see. The same address asked as a stream of events is the page again, part by
//! part, whenever one has changed ([`live`]). So a page that was loaded goes on by itself, also while the cluster changes its
//! leader, and no page has a second way to its data. The cluster's page alone also has what the other members say (`survey`).
//!
//! [`route`] knows the addresses, [`page`] what surrounds each page, [`words`] how things are said. It may call the API through
//! `counterfoil_http`, and the client library for formatting and health rules.

mod accounts;
mod answer;
mod api;
mod audit;
mod backups;
mod chart;
mod cluster;
mod console;
mod format;
mod forms;
mod leaders;
mod live;
mod markets;
mod names;
mod orders;
mod page;
mod principals;
mod production;
mod query;
mod route;
mod search;
mod sign_in;
mod survey;
mod table;

use std::sync::Arc;

use tower::util::BoxCloneSyncService;

use self::console::Console;
pub use self::survey::{Survey, Surveys, merge_terms};
use counterfoil_http::{Api, Pages};

/// The console's pages, made of what `api` answers and of the node's `surveys`. `is_secure` says that they are served by TLS.
#[must_use]
pub fn pages(api: Api, surveys: Surveys, is_secure: bool) -> Pages {
    let console = Arc::new(Console::new(api, surveys, is_secure));
    BoxCloneSyncService::new(tower::service_fn(move |request| {
        let console = console.clone();
        async move { Ok(console.answer(request).await) }
    }))
}
