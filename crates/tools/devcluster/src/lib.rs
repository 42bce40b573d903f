//! Runs a cluster as processes on this machine, and loads demo or fixture data into a cluster.
//!
//! `counterfoil dev`, `bench` and `chaos` share this crate. [`Layout`] writes the configuration files and certificates,
//! [`Nodes`] starts and supervises one process per node, and [`wait_until_ready`] waits for a leader.
//!
//! Each node is started as `current_exe() serve` (see [`std::env::current_exe`]). A program that uses this crate must
//! therefore implement the `serve` subcommand of `counterfoil`.

pub mod demo;
mod error;
pub mod fixture;
mod nodes;
mod plant;
pub mod process;
mod ready;

pub use error::ClusterError;
pub use nodes::{AdminFiles, Layout, Nodes};
pub use plant::FixturePlant;
pub use ready::wait_until_ready;
