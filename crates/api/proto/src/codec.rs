//! The gRPC codecs that encode and decode messages.

use std::marker::PhantomData;

use bytes::{Buf as _, BufMut as _, Bytes};
use tonic::Status;
use tonic::codec::{DecodeBuf, EncodeBuf};

use crate::encoded::Encoded;
use crate::rpc::Payload;

/// A message that [`Codec`] can send.
pub trait Outgoing: Send + 'static {
    /// Copies the message's encoding to the transport's buffer.
    fn write(&self, buffer: &mut EncodeBuf<'_>);
}

impl<P: Payload> Outgoing for P {
    fn write(&self, buffer: &mut EncodeBuf<'_>) {
        buffer.put_slice(&self.to_bytes());
    }
}

impl<M: 'static> Outgoing for Encoded<M> {
    fn write(&self, buffer: &mut EncodeBuf<'_>) {
        buffer.put_slice(self.as_bytes());
    }
}

/// A codec that sends `E` and receives `D`.
///
/// prost writes and reads integers byte by byte, which is several times slower in the transport's buffer than in a
/// `Vec`. This codec therefore encodes and decodes outside that buffer. Received bytes leave it without a copy.
#[derive(Debug)]
pub struct Codec<E, D>(PhantomData<fn(E, D)>);

impl<E, D> Default for Codec<E, D> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<E: Outgoing, D: Payload> tonic::codec::Codec for Codec<E, D> {
    type Encode = E;
    type Decode = D;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self::default()
    }

    fn decoder(&mut self) -> Self {
        Self::default()
    }
}

impl<E: Outgoing, D> tonic::codec::Encoder for Codec<E, D> {
    type Item = E;
    type Error = Status;

    fn encode(&mut self, message: E, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        message.write(buffer);
        Ok(())
    }
}

impl<E, D: Payload> tonic::codec::Decoder for Codec<E, D> {
    type Item = D;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<D>, Status> {
        D::from_bytes(buffer.copy_to_bytes(buffer.remaining())).map(Some)
    }
}

/// A codec that passes already encoded messages through unchanged.
#[derive(Debug, Default, Clone, Copy)]
pub struct PassThroughCodec;

impl tonic::codec::Codec for PassThroughCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl tonic::codec::Encoder for PassThroughCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(message);
        Ok(())
    }
}

impl tonic::codec::Decoder for PassThroughCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}
