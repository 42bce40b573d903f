//! The data that a session saves in the cluster: its state, and the messages since the previous save.
//!
//! The cluster locates only the latest save. Each save therefore links to earlier ones, at distances that double, so
//! that any message is found in a logarithmic number of reads.

use bytes::Bytes;
use prost::Message as _;

use super::record::{Commit, StoredMessage};
use crate::error::Error;

/// The ledger's limit on the data of one save.
const DATA_BYTES_MAX: usize = 64 << 10;
/// The size of the messages that one save tries to hold, before compression.
const MESSAGE_BYTES_MAX: usize = 256 << 10;
/// The maximum size of a save after decompression.
const DECODED_BYTES_MAX: usize = 1 << 20;
const COMPRESSION_LEVEL: i32 = 1;

/// One save.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Saved {
    /// The state and the messages.
    #[prost(message, required, tag = "1")]
    pub commit: Commit,
    /// The owner sends only sequence numbers below this one. 0 if it saved everything and stopped.
    #[prost(uint64, tag = "2")]
    pub limit: u64,
    /// All stored messages with lower sequence numbers are in this save or an earlier one. It is below the state's
    /// next number only while files are being copied.
    #[prost(uint64, tag = "3")]
    pub end: u64,
    /// Some earlier saves that have messages, oldest first. They include the latest.
    #[prost(message, repeated, tag = "4")]
    pub links: Vec<Link>,
}

/// A save that has messages.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Link {
    /// The number of such saves since the last sequence reset, including this one.
    #[prost(uint64, tag = "1")]
    pub number: u64,
    #[prost(uint64, tag = "2")]
    pub last_seq_num: u64,
    /// The save's position in the ledger.
    #[prost(uint64, tag = "3")]
    pub saved_at: u64,
}

impl Saved {
    pub fn decode_compressed(data: &[u8]) -> Result<Self, Error> {
        let bytes = zstd::bulk::decompress(data, DECODED_BYTES_MAX).ok();
        let saved = bytes.and_then(|bytes| Self::decode(bytes.as_slice()).ok());
        saved.ok_or_else(|| Error::session("the session's data in the cluster is unreadable"))
    }

    pub fn compress(&self) -> Bytes {
        zstd::bulk::compress(&self.encode_to_vec(), COMPRESSION_LEVEL).expect("the level is valid").into()
    }

    /// Returns the save that follows this one, and its data. It has as many of `messages` as fit. The state is that of
    /// `target` only if all of them do, because that state says that they were stored.
    pub fn next(&self, target: &Self, messages: &[StoredMessage]) -> (Self, Bytes) {
        let mut bytes = 0;
        let fits = |message: &&StoredMessage| {
            bytes += message.encoded_len();
            bytes <= MESSAGE_BYTES_MAX
        };
        let mut count = messages.iter().take_while(fits).count().max(1).min(messages.len());
        loop {
            let (state, end) = messages.get(count).map_or((target, target.end), |rest| (self, rest.seq_num));
            let commit = Commit { messages: messages[..count].to_vec(), ..state.commit.state() };
            let next = Self { commit, limit: state.limit, end, links: self.links.clone() };
            let data = next.compress();
            if data.len() <= DATA_BYTES_MAX || count <= 1 {
                return (next, data);
            }
            count /= 2;
        }
    }

    /// Replaces the messages with a link to them, once the save has a position.
    pub fn linked(mut self, saved_at: u64) -> Self {
        if let Some(last) = std::mem::take(&mut self.commit.messages).pop() {
            let number = self.links.last().map_or(1, |link| link.number + 1);
            self.links.retain(|link| (number - link.number) >> link.number.trailing_zeros() < 2);
            self.links.push(Link { number, last_seq_num: last.seq_num, saved_at });
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use counterfoil_rng::Rng;

    use super::*;
    use crate::codec::Body;

    fn message(seq_num: u64, text: &str) -> StoredMessage {
        StoredMessage { seq_num, time: 1, body: Body::new("8").with(58, text) }
    }

    #[test]
    fn few_links_lead_to_any_save() {
        let mut saves = vec![Saved::default()];
        for seq_num in 1..=1_000 {
            let mut next = saves.last().unwrap().clone();
            next.commit.messages.push(message(seq_num, ""));
            saves.push(next.linked(seq_num));
        }
        assert!(saves.iter().all(|saved| saved.links.len() <= 11));
        for wanted in 1..=1_000 {
            let earlier = |at: &usize| {
                let link = saves[*at - 1].links.iter().find(|link| link.last_seq_num >= wanted)?;
                Some(link.saved_at as usize)
            };
            let path: Vec<_> = std::iter::successors(earlier(&1_001), earlier).collect();
            assert!(path.len() <= 11 && path.last() == Some(&(wanted as usize)), "{path:?}");
        }
    }

    #[test]
    fn a_state_is_saved_only_with_the_last_of_its_messages() {
        let rng = &mut Rng::new(1);
        let mut noise = || (0..20).map(|_| rng.next().to_string()).collect::<String>();
        let messages: Vec<_> = (1..=2_000).map(|seq_num| message(seq_num, &noise())).collect();
        let target = Saved { commit: Commit::first(), limit: 9_000, end: 2_001, links: Vec::new() };
        let (mut last, mut stored) = (Saved::default(), Vec::new());
        while stored.len() < messages.len() {
            assert_eq!(last.limit, 0);
            let (next, data) = last.next(&target, &messages[stored.len()..]);
            assert!(data.len() <= DATA_BYTES_MAX);
            stored.extend(Saved::decode_compressed(&data).unwrap().commit.messages);
            assert_eq!(next.end, stored.len() as u64 + 1);
            last = next.linked(1);
        }
        assert_eq!((stored, last.limit), (messages, 9_000));
    }
}
