//! What goes over the wire: the messages and services that build.rs makes of proto/, and [`convert`], the only
//! place that translates between their words and the core's.
//!
//! The generated types are seen by the conversion, the gRPC services and the clients: nothing below the wire
//! knows them. May call the core, for its types.

mod codec;
pub mod convert;
mod encoded;
mod weight;

pub use codec::{Codec, EncodedCodec, RequestCodec};
pub use encoded::Encoded;

/// What clients speak.
#[allow(missing_docs, clippy::all, clippy::pedantic, clippy::nursery)]
pub mod v1 {
    tonic::include_proto!("counterfoil.v1");
}

/// What the nodes of a cluster speak among themselves.
pub mod raft {
    /// The first version.
    #[allow(missing_docs, clippy::all, clippy::pedantic, clippy::nursery)]
    pub mod v1 {
        tonic::include_proto!("counterfoil.raft.v1");
    }
}

/// Every .proto file, encoded as a `FileDescriptorSet`, for gRPC reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = tonic::include_file_descriptor_set!("counterfoil");
