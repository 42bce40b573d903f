//! The gRPC codecs that encode and decode messages.

use std::marker::PhantomData;

use bytes::{Buf as _, BufMut as _, Bytes};
use prost::Message;
use tonic::Status;
use tonic::codec::{DecodeBuf, EncodeBuf};
use tonic_prost::ProstEncoder;

use crate::weight::{ESTIMATED_BYTES_MIN, Shaped, is_allowed, memory};

/// A codec that sends `E` and receives `D`. It differs from prost's codec only in the buffers that it uses.
pub type Codec<E, D> = GenericCodec<E, D, Encoder<E>, Decoder<D>>;

/// A codec for client-facing services. It [estimates](crate::weight) a request's memory use before decoding it.
pub type RequestCodec<E, D> = GenericCodec<E, D, Encoder<E>, RequestDecoder<D>>;

/// Like [`RequestCodec`], but for [pre-encoded](crate::Encoded) responses, whose bytes are copied only once.
pub type EncodedCodec<E, D> = GenericCodec<E, D, ProstEncoder<E>, RequestDecoder<D>>;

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

impl<E: Message> tonic::codec::Encoder for Encoder<E> {
    type Item = E;
    type Error = Status;

    fn encode(&mut self, message: E, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message.encode_to_vec());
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

impl<D: Message + Default> tonic::codec::Decoder for Decoder<D> {
    type Item = D;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<D>, Status> {
        decode(buffer.copy_to_bytes(buffer.remaining()))
    }
}

fn decode<D: Message + Default>(bytes: Bytes) -> Result<Option<D>, Status> {
    D::decode(bytes).map(Some).map_err(|error| Status::internal(error.to_string()))
}

/// Like [`Decoder`], but rejects requests whose decoded size would far exceed their encoded size.
#[derive(Debug)]
pub struct RequestDecoder<D>(PhantomData<fn() -> D>);

impl<D> Default for RequestDecoder<D> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<D: Message + Shaped + Default> tonic::codec::Decoder for RequestDecoder<D> {
    type Item = D;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<D>, Status> {
        let bytes = buffer.copy_to_bytes(buffer.remaining());
        if bytes.len() >= ESTIMATED_BYTES_MIN {
            let memory = memory(D::SHAPE, &bytes);
            if !is_allowed(memory, bytes.len()) {
                // Use the same prefix as the transport's error for oversized messages.
                let message = "decoded message length too large: its lists of mostly empty messages would occupy";
                return Err(Status::out_of_range(format!("{message} {memory} bytes of memory")));
            }
        }
        decode(bytes)
    }
}
