//! Pre-encoded messages.

use std::marker::PhantomData;

use prost::Message;

/// The encoding of an `M`, which is sent unchanged. It allows a large response to be written incrementally instead of
/// being built as messages first.
#[derive(Debug, Default)]
pub struct Encoded<M> {
    bytes: Vec<u8>,
    message: PhantomData<fn() -> M>,
}

impl<M> Encoded<M> {
    /// Wraps `bytes`, which must be a valid encoding of an `M`.
    #[must_use]
    pub fn new(bytes: Vec<u8>) -> Self {
        Self { bytes, message: PhantomData }
    }

    /// Returns the encoding.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes
    }
}

impl<M: Message> From<M> for Encoded<M> {
    fn from(message: M) -> Self {
        Self::new(message.encode_to_vec())
    }
}
