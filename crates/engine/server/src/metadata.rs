//! The gRPC metadata keys that admission control and forwarding share.

/// The request metadata key for the id of the cluster that the client expects, in hexadecimal.
pub const CLUSTER_METADATA: &str = "counterfoil-cluster-id";

/// The metadata key for the ledger id. A request that carries it is valid only for that ledger. A request that omits it
/// gets the id in its response.
pub const LEDGER_METADATA: &str = "counterfoil-ledger-id";

/// The request metadata key that marks a forwarded request.
pub const FORWARDED_METADATA: &str = "counterfoil-forwarded";

/// The metadata key for the address of an administrative request's caller, which the leader audits.
pub const CALLER_ADDRESS_METADATA: &str = "counterfoil-caller-address";
