//! Released programs compile against the client's default features. `cargo xtask released-rust` checks this file, which
//! is empty in a build of the workspace because the server enables `api-4`.

#![cfg(not(feature = "api-4"))]

#[path = "../../../../tests/released/rust_client.rs"]
mod level_2;
#[path = "../../../../tests/released/86b1b5a/rust_client.rs"]
mod level_3;

use counterfoil_client::api;

/// A struct literal of level 3. The message has since gained a field.
const _: api::Disassemble = api::Disassemble { location_id: 1, product: None, recovered: Vec::new() };
