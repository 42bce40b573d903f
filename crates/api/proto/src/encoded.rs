//! Pre-encoded messages.

use std::marker::PhantomData;

use bytes::{Buf, BufMut};
use prost::encoding::{DecodeContext, WireType};
use prost::{DecodeError, Message};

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
}

impl<M: Message> From<M> for Encoded<M> {
    fn from(message: M) -> Self {
        Self::new(message.encode_to_vec())
    }
}

impl<M: Message + Default> Message for Encoded<M> {
    fn encode_raw(&self, buffer: &mut impl BufMut) {
        buffer.put_slice(&self.bytes);
    }

    fn encoded_len(&self) -> usize {
        self.bytes.len()
    }

    /// Appends the field's encoding. Protobuf merges concatenated encodings, with later fields merged into earlier
    /// ones.
    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        buffer: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), DecodeError> {
        let mut field = M::default();
        field.merge_field(tag, wire_type, buffer, context)?;
        field.encode_raw(&mut self.bytes);
        Ok(())
    }

    fn clear(&mut self) {
        self.bytes.clear();
    }
}
