//! Limits the memory that a request may occupy once decoded.
//!
//! An empty message in a list takes 2 bytes on the wire and a few hundred in memory. A request of the maximum size
//! could therefore expand 100-fold, before validation rejects its first element.

/// The maximum ratio of a request's decoded size to its encoded size, beyond [`MEMORY_ALLOWANCE`].
const EXPANSION_RATIO_MAX: usize = 16;

/// The memory that any request may occupy, whatever its encoded size. A valid command with a one-byte key expands by
/// more than the maximum ratio, so this allowance is large enough for a full batch of such commands.
const MEMORY_ALLOWANCE: usize = 2 << 20;

/// Requests below this size are not checked, because they use little memory whatever they contain.
pub const ESTIMATED_BYTES_MIN: usize = 16 << 10;

/// Returns whether a request of `encoded_len` bytes may occupy `memory` bytes once decoded.
pub const fn is_allowed(memory: usize, encoded_len: usize) -> bool {
    memory.saturating_sub(MEMORY_ALLOWANCE) / EXPANSION_RATIO_MAX <= encoded_len
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::shape::Shaped as _;
    use crate::v1 as pb;
    use pb::command::Body;

    fn times(message: &pb::SubmitRequest) -> usize {
        let bytes = message.encode_to_vec();
        pb::SubmitRequest::SHAPE.memory(&bytes) / bytes.len()
    }

    fn batch(body: Body) -> pb::SubmitRequest {
        let command = pb::Command { id: vec![7; 16].into(), linked: false, body: Some(body) };
        pb::SubmitRequest { commands: vec![command; 1_000] }
    }

    #[test]
    fn only_empty_messages_exceed_the_expansion_ratio() {
        let empty = pb::SubmitRequest { commands: vec![pb::Command::default(); 1_000] };
        assert_eq!(pb::SubmitRequest::SHAPE.memory(&empty.encode_to_vec()), 1_000 * size_of::<pb::Command>());
        assert!(times(&empty) > 2 * EXPANSION_RATIO_MAX);
        let small = pb::VoidPending { transfer_id: vec![7; 16].into() };
        assert!(times(&batch(Body::VoidPending(small))) < EXPANSION_RATIO_MAX, "smallest valid command");
        let line = |line| pb::DefineBom { lines: vec![line; 500], ..Default::default() };
        let real = line(pb::BomLine { component_id: 9, quantity: 1, ..Default::default() });
        assert!(times(&batch(Body::DefineBom(real))) < EXPANSION_RATIO_MAX, "small numbers");
        assert!(times(&batch(Body::DefineBom(line(pb::BomLine::default())))) > EXPANSION_RATIO_MAX);
    }

    #[test]
    fn a_full_batch_of_the_smallest_valid_commands_is_allowed() {
        let is_accepted = |command: pb::Command, count| {
            let bytes = pb::SubmitRequest { commands: vec![command; count] }.encode_to_vec();
            is_allowed(pb::SubmitRequest::SHAPE.memory(&bytes), bytes.len())
        };
        let keyed = |body| pb::Command { id: vec![b'k'].into(), linked: false, body: Some(body) };
        assert!(is_accepted(keyed(Body::SetAccess(pb::SetAccess::default())), 8_190));
        let legs =
            vec![pb::Leg { debit_account_id: 1, credit_account_id: 2, asset_id: 1, ..Default::default() }; 1_000];
        assert!(is_accepted(keyed(Body::Transaction(pb::Transaction { legs, ..Default::default() })), 500));
        assert!(!is_accepted(pb::Command::default(), 100_000));
    }

    #[test]
    fn malformed_input_is_estimated_up_to_the_first_error() {
        let whole = batch(Body::Transfer(pb::Transfer::default())).encode_to_vec();
        for end in 0..200 {
            assert!(pb::SubmitRequest::SHAPE.memory(&whole[..end]) <= 10 * size_of::<pb::Command>());
        }
        assert_eq!(pb::SubmitRequest::SHAPE.memory(&[0xff; 64]), 0);
    }
}
