//! The Rust client for Counterfoil, with leader discovery, idempotent retries and deadlines.
//!
//! Every command takes effect exactly once, so retries are safe. If a response is lost or a node fails, the client
//! sends the same command with the same id to another node and receives the original result. [`Client`] makes unary
//! calls, [`Session`] pipelines commands, [`Combiner`] shares a session among tasks,
//! [`Watch`] streams events and [`Feed`] streams market data. Errors are retried
//! if [`Refusal::is_retryable`] returns true.
//!
//! Later versions add fields to request structs, so end each struct literal with `..Default::default()`.
//!
//! The public modules help to build user-facing tools:
//!
//! | module | purpose |
//! | --- | --- |
//! | [`names`] | resolves accounts, assets, markets, plants and plans by name or id |
//! | [`accounting`] | formats statements and trial balances; has an example of a transaction |
//! | [`amounts`], [`units`], [`prices`], [`dates`] | parse and format amounts, quantities with units, prices, dates and timestamps |
//! | [`notation`] | parses durations, times and rates as users type them |
//! | [`calendar`], [`time_zones`] | build and edit a market's calendar; look up time zones |
//! | [`firming`], [`bom`] | firm a production plan; expand a bill of materials |
//! | [`items`], [`stock`] | define and describe items; quarantine lots and value stock |
//! | [`display`] | formats any message, with names for ids and scaled amounts |
//! | [`rejections`] | names a rejection and describes the limit or balance that caused it |
//! | [`tokens`], [`audit`] | generate access tokens; describe the audit trail |
//! | [`membership`], [`backups`] | wait for a new node to catch up; wait for a backup to be verified |
//! | [`load`] | computes throughput, latency and replication lag, and keeps their history |
//! | [`polling`], [`health`], [`mod@format`] | poll all members; evaluate cluster health; format durations and sizes |
//! | [`conditions`] | names the conditions that a node reports, and has their rules |
//! | [`readiness`] | lists what makes a cluster unfit for production |
//!
//! This example buys four shares on the cluster that `counterfoil dev` runs:
//!
//! ```no_run
//! use counterfoil_client::api::{Command, NewOrder, Side, command::Body, new_order::Pricing};
//! use counterfoil_client::{Client, ClientOptions, id_to_bytes, random_id};
//!
//! #[tokio::main(flavor = "current_thread")]
//! async fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     let endpoints = ["127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403"];
//!     let client = Client::new(&endpoints, ClientOptions::default())?;
//!     let order = NewOrder {
//!         account_id: 1001,
//!         market_id: 1,
//!         side: Side::Buy.into(),
//!         quantity: 4,
//!         pricing: Some(Pricing::LimitPrice(18_730)), // in cents
//!         ..NewOrder::default()
//!     };
//!     let command = Command { id: id_to_bytes(random_id()), linked: false, body: Some(Body::NewOrder(order)) };
//!     let result = client.execute(command).await?;
//!     match &result.order {
//!         Some(order) => println!("{:?} {}", order.status(), order.filled),
//!         None => println!("refused: {:?}", result.rejection()),
//!     }
//!     Ok(())
//! }
//! ```

pub mod accounting;
pub mod amounts;
pub mod audit;
pub mod backups;
pub mod bom;
pub mod calendar;
mod calls;
mod combiner;
pub mod conditions;
mod connect;
pub mod dates;
pub mod display;
mod error;
mod failover;
mod feed;
pub mod firming;
pub mod format;
pub mod health;
mod id;
pub mod items;
mod last_failure;
mod ledgers;
pub mod load;
pub mod membership;
mod metadata;
pub mod names;
pub mod notation;
mod pager;
pub mod polling;
pub mod prices;
pub mod readiness;
pub mod rejections;
mod session;
pub mod stock;
mod stream;
pub mod tokens;
mod transport;
pub mod units;
mod watch;

pub use calls::Client;
pub use combiner::Combiner;
pub use connect::{ClientOptions, ConnectionOptions, DEFAULT_ENDPOINTS};
pub use counterfoil_proto::api_level::{ApiLevel, InvalidApiLevel};
pub use counterfoil_proto::keys::record_key;
pub use counterfoil_proto::rpc::{ApiRequest, PagedRequest, UnaryRequest};
pub use counterfoil_proto::time_zones;
pub use counterfoil_proto::v1 as api;
pub use error::{ClientError, Refusal};
pub use feed::{Feed, Subscription};
pub use id::{DerivedIds, derived_id, id_from_hex, id_of_key, id_to_bytes, id_to_hex, key_to_bytes, random_id};
pub use pager::Pager;
pub use session::{Answer, Session, SessionOptions, SessionReceiver, SessionSender};
pub use transport::Transport;
pub use watch::Watch;
