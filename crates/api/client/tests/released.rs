//! Released programs compile against the client with the features of their release. `cargo xtask released-rust` checks
//! this file with each of them. It is empty in a build of the workspace, because the server enables `api-5`.

#![cfg(not(feature = "api-5"))]

// The programs name a few types by the core's paths. The client does not depend on the core, which only re-exports those
// types. `tests/released/mod.rs` compiles the same programs against the core itself.
extern crate counterfoil_vocabulary as counterfoil_core;

#[path = "../../../../tests/released/rust_client.rs"]
mod level_2;
#[path = "../../../../tests/released/86b1b5a/rust_client.rs"]
mod level_3;
#[cfg(feature = "api-4")]
#[path = "../../../../tests/released/f8ea26d5/rust_client.rs"]
mod level_4;

use counterfoil_client::api;

/// A struct literal of level 3. The message has since gained a field.
#[cfg(not(feature = "api-4"))]
const _: api::Disassemble = api::Disassemble { location_id: 1, product: None, recovered: Vec::new() };

/// The same literal at level 4.
#[cfg(feature = "api-4")]
const _: api::Disassemble = api::Disassemble { location_id: 1, product: None, recovered: Vec::new(), options: None };
