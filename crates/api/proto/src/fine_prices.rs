//! The declaration without which a node of version 0.4.0 neither accepts nor returns the prices of a market with
//! `price_decimals`. Later versions ignore it.

/// The request metadata key of the declaration. Its value is [`DECLARED`].
pub const METADATA: &str = "counterfoil-fine-prices";

/// The value of [`METADATA`].
pub const DECLARED: &str = "1";
