//! How messages are written for the transport, and read.

use std::marker::PhantomData;

use bytes::{Buf as _, BufMut as _, Bytes};
use prost::Message;
use tonic::Status;
use tonic::codec::{DecodeBuf, EncodeBuf};
use tonic_prost::ProstEncoder;

use crate::weight::{MEMORY_TIMES_MAX, Shaped, WEIGHED_BYTES_MIN, memory};

/// What sends an `E` and receives a `D`: prost's codec, but for the memory that messages are encoded into and decoded from.
pub type Codec<E, D> = With<E, D, Encoder<E>, Decoder<D>>;

/// The same for a service that anybody may ask: requests are [weighed](crate::weight) before they are decoded.
pub type RequestCodec<E, D> = With<E, D, Encoder<E>, RequestDecoder<D>>;

/// The same for what sends messages that are [encoded](crate::Encoded) already: their bytes are copied once.
pub type EncodedCodec<E, D> = With<E, D, ProstEncoder<E>, RequestDecoder<D>>;

/// A codec whose messages are written by a `W` and read by an `R`.
#[derive(Debug)]
pub struct With<E, D, W, R>(PhantomData<fn(E, D, W, R)>);

impl<E, D, W, R> Default for With<E, D, W, R> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<E, D, W, R> tonic::codec::Codec for With<E, D, W, R>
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

/// Encodes a message into a vector and copies it from there. prost writes integers byte by byte, and the
/// transport's buffer takes a byte several times slower than a vector does.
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

/// Takes a message's bytes out of the transport's buffer, without a copy, and decodes them then: prost reads integers byte by
/// byte, too, each of which costs more in that buffer.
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

/// The same, but for requests that would take far more memory than they have bytes.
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
        if bytes.len() >= WEIGHED_BYTES_MIN {
            let memory = memory(D::SHAPE, &bytes);
            if memory / MEMORY_TIMES_MAX > bytes.len() {
                // In the words in which the transport refuses what has too many bytes.
                let message = "decoded message length too large: its lists are of empty messages, and would take";
                return Err(Status::out_of_range(format!("{message} {memory} bytes")));
            }
        }
        decode(bytes)
    }
}
