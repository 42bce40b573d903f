//! Allocates a batch's list of commands before decoding. Commands are large, so a growing list is costly to copy.

use std::any::Any;

use prost::encoding::{WireType, decode_key, decode_varint};

use crate::v1::{SessionRequest, SubmitRequest};

/// The largest list that is allocated for bytes that are not validated yet.
const COMMANDS_MAX: usize = 8_192;

/// Reserves space for the commands in `bytes`, if the message is a batch.
pub(super) fn reserve(message: &mut dyn Any, bytes: &[u8]) {
    if let Some(SessionRequest { commands, .. }) = message.downcast_mut() {
        commands.reserve_exact(count_delimited(bytes));
    } else if let Some(SubmitRequest { commands, .. }) = message.downcast_mut() {
        commands.reserve_exact(count_delimited(bytes));
    }
}

/// Counts the length-delimited fields, up to the first field that a batch cannot have.
fn count_delimited(mut bytes: &[u8]) -> usize {
    let mut count = 0;
    while !bytes.is_empty() && count < COMMANDS_MAX {
        match (decode_key(&mut bytes), decode_varint(&mut bytes)) {
            (Ok((_, WireType::Varint)), Ok(_)) => {}
            (Ok((_, WireType::LengthDelimited)), Ok(len)) if len <= bytes.len() as u64 => {
                bytes = &bytes[len as usize..];
                count += 1;
            }
            _ => break,
        }
    }
    count
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rpc::Payload as _;

    #[test]
    fn a_batch_is_allocated_once() {
        let commands = vec![crate::v1::Command { id: vec![1; 16].into(), ..Default::default() }; 5];
        let bytes = SessionRequest { request_number: 300, commands, ..Default::default() }.to_bytes();
        assert_eq!(count_delimited(&bytes[..bytes.len() - 1]), 4);
        assert_eq!(SessionRequest::from_bytes(bytes).expect("a request").commands.capacity(), 5);
        assert_eq!(count_delimited(&[10, 0].repeat(2 * COMMANDS_MAX)), COMMANDS_MAX);
    }
}
