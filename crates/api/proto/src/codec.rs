//! The gRPC codecs that encode and decode messages.

use std::marker::PhantomData;

use bytes::{Buf as _, BufMut as _, Bytes};
use tonic::Status;
use tonic::codec::{DecodeBuf, EncodeBuf};
use tonic_prost::ProstEncoder;

use crate::rpc::Payload;

/// A codec that sends `E` and receives `D`. It differs from prost's codec only in the buffers that it uses.
pub type Codec<E, D> = GenericCodec<E, D, Encoder<E>, Decoder<D>>;

/// Like [`Codec`], but for [pre-encoded](crate::Encoded) responses, whose bytes are copied only once.
pub type EncodedCodec<E, D> = GenericCodec<E, D, ProstEncoder<E>, Decoder<D>>;

/// A codec with the encoder `W` and the decoder `R`.
#[derive(Debug)]
pub struct GenericCodec<E, D, W, R>(PhantomData<fn(E, D, W, R)>);

impl<E, D, W, R> Default for GenericCodec<E, D, W, R> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<E, D, W, R> tonic::codec::Codec for GenericCodec<E, D, W, R>
where
    E: Send + 'static,
    D: Send + 'static,
    W: tonic::codec::Encoder<Item = E, Error = Status> + Default + Send + 'static,
    R: tonic::codec::Decoder<Item = D, Error = Status> + Default + Send + 'static,
{
    type Encode = E;
    type Decode = D;
    type Encoder = W;
    type Decoder = R;

    fn encoder(&mut self) -> W {
        W::default()
    }

    fn decoder(&mut self) -> R {
        R::default()
    }
}

/// Encodes a message into a `Vec`, then copies it to the transport's buffer. prost writes integers byte by byte, which
/// is several times slower in the transport's buffer than in a `Vec`.
#[derive(Debug)]
pub struct Encoder<E>(PhantomData<fn() -> E>);

impl<E> Default for Encoder<E> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<E: Payload> tonic::codec::Encoder for Encoder<E> {
    type Item = E;
    type Error = Status;

    fn encode(&mut self, message: E, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message.to_bytes());
        Ok(())
    }
}

/// Takes a message's bytes out of the transport's buffer without copying, then decodes them. prost also reads integers
/// byte by byte, which is slower in the transport's buffer.
#[derive(Debug)]
pub struct Decoder<D>(PhantomData<fn() -> D>);

impl<D> Default for Decoder<D> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<D: Payload> tonic::codec::Decoder for Decoder<D> {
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
