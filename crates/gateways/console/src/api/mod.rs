//! The API as the console's user sees it: calls, permissions, and the names behind ids.

pub mod account_names;
pub mod assets;
pub mod client;
pub mod instrument;
pub mod orders;
pub mod principals;
pub mod survey;
pub mod transport;
pub mod viewer;
