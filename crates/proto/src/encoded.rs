//! A message that is encoded before it is handed to the transport.

use std::marker::PhantomData;

use bytes::{Buf, BufMut};
use prost::encoding::{DecodeContext, WireType};
use prost::{DecodeError, Message};

/// The encoding of an `M`, which is sent as it is. Whoever makes a large answer can write it piece by piece,
/// instead of making messages of all of it first.
#[derive(Debug, Default)]
pub struct Encoded<M> {
    bytes: Vec<u8>,
    message: PhantomData<fn() -> M>,
}

impl<M> Encoded<M> {
    /// These bytes, which have to be the encoding of an `M`.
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

    /// Encodings of one message can be put behind one another: the later fields are merged into the earlier.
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
