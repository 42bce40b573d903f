//! The wire format: the messages and services that generator/ compiles from proto/, and `convert`, which converts
//! between them and the vocabulary's types.
//!
//! Only the conversion, the gRPC services and the clients use the generated types; lower layers do not.

pub mod api_level;
pub mod audit;
mod codec;
pub mod convert;
pub mod currencies;
pub mod defaults;
mod edits;
mod encoded;
pub mod fine_prices;
pub mod gateway;
pub mod invalid;
pub mod keys;
mod permissions;
pub mod rpc;
pub mod schema;
pub mod shape;
pub mod text;
pub mod time_zones;
mod unknown_fields;
mod weight;

pub use codec::{Codec, PassThroughCodec};
pub use encoded::Encoded;

/// The client API.
#[allow(missing_docs, clippy::all, clippy::pedantic, clippy::nursery)]
pub mod v1 {
    tonic::include_proto!("counterfoil.v1");
}

/// The node-to-node API.
pub mod raft {
    /// Version 1.
    #[allow(missing_docs, clippy::all, clippy::pedantic, clippy::nursery)]
    pub mod v1 {
        tonic::include_proto!("counterfoil.raft.v1");
    }
}

/// Every .proto file, encoded as a `FileDescriptorSet`, for gRPC reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = tonic::include_file_descriptor_set!("counterfoil");
