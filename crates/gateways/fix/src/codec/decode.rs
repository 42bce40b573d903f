//! Splits a byte stream into messages, and a message into fields.

use std::fmt;
use std::ops::Range;

use bytes::{Buf as _, BytesMut};
use memchr::{memchr, memmem};

use super::{SOH, checksum, digits, frame};
use crate::tags::{MSG_SEQ_NUM, MSG_TYPE, PASSWORD};

/// The maximum BodyLength(9) of an incoming message.
pub const BODY_BYTES_MAX: usize = 16 << 10;
/// The maximum length of the BeginString and BodyLength fields together.
const PREFIX_BYTES_MAX: usize = 40;
const START: &[u8] = b"8=FIX";
const TRAILER_BYTES: usize = "10=000|".len();
/// The number of fields for which memory is reserved in advance.
const FIELDS_TYPICAL: usize = 24;

/// The result of decoding the start of a buffer.
#[derive(Debug)]
pub enum Frame {
    /// A message with a correct length and checksum.
    Message(Message),
    /// More bytes are required.
    Incomplete,
    /// Bytes that are not a message were discarded.
    Garbled,
    /// The start of a message longer than [`BODY_BYTES_MAX`] was discarded.
    Oversized,
}

/// Removes the next frame from `input`.
pub fn decode(input: &mut BytesMut) -> Frame {
    let (frame, length) = next_frame(input);
    input.advance(length);
    frame
}

fn next_frame(input: &[u8]) -> (Frame, usize) {
    if START.starts_with(input) {
        return (Frame::Incomplete, 0);
    }
    if !input.starts_with(START) {
        // The last bytes may be the first part of the next message.
        let undecided = input.len().saturating_sub(START.len()).max(1);
        return (Frame::Garbled, memmem::find(input, START).unwrap_or(undecided));
    }
    let mut delimiters = memchr::memchr_iter(SOH, &input[..input.len().min(PREFIX_BYTES_MAX)]);
    let (Some(first), Some(second)) = (delimiters.next(), delimiters.next()) else {
        return if input.len() < PREFIX_BYTES_MAX { (Frame::Incomplete, 0) } else { (Frame::Garbled, START.len()) };
    };
    let end = match input[first + 1..second].strip_prefix(b"9=").and_then(digits) {
        None => return (Frame::Garbled, START.len()),
        Some(length) if length > BODY_BYTES_MAX as u64 => return (Frame::Oversized, second),
        Some(length) => second + 1 + length as usize,
    };
    let Some(trailer) = input.get(end..end + TRAILER_BYTES) else { return (Frame::Incomplete, 0) };
    let stated = trailer.strip_prefix(b"10=").and_then(|rest| rest.strip_suffix(&[SOH])).and_then(digits);
    if input[end - 1] != SOH || stated != Some(checksum(&input[..end]).into()) {
        return (Frame::Garbled, end);
    }
    let length = end + TRAILER_BYTES;
    (Message::parse(&input[..length]).map_or(Frame::Garbled, Frame::Message), length)
}

/// Returns the tag that holds the length of a data field, whose value may contain delimiters.
const fn length_tag(tag: u32) -> Option<u32> {
    match tag {
        89 => Some(93),
        91 | 96 | 213 | 349 | 351 | 353 | 355 | 357 | 359 | 361 | 363 | 365 | 446 | 619 | 622 => Some(tag - 1),
        _ => None,
    }
}

/// An incoming message, including its header and trailer.
#[derive(Clone)]
pub struct Message {
    bytes: Box<[u8]>,
    fields: Vec<(u32, Range<usize>)>,
}

impl Message {
    fn parse(bytes: &[u8]) -> Option<Self> {
        let mut fields: Vec<(u32, Range<usize>)> = Vec::with_capacity(FIELDS_TYPICAL);
        let mut offset = 0;
        while offset < bytes.len() {
            let start = offset + memchr(b'=', &bytes[offset..])? + 1;
            // A negative tag is invalid but not garbled, so it is kept for the Reject.
            let tag = str::from_utf8(&bytes[offset..start - 1]).ok()?.parse::<i32>().ok()?.cast_unsigned();
            let length = match fields.last() {
                Some((previous, value)) if length_tag(tag) == Some(*previous) => {
                    usize::try_from(digits(&bytes[value.clone()])?).ok()?
                }
                _ => memchr(SOH, &bytes[start..])?,
            };
            let end = start.checked_add(length).filter(|end| bytes.get(*end) == Some(&SOH))?;
            fields.push((tag, start..end));
            offset = end + 1;
        }
        (fields.get(2)?.0 == MSG_TYPE).then(|| Self { bytes: bytes.into(), fields })
    }

    /// Parses fields that start with MsgType and each end with `|`, such as `35=0|34=7|`.
    #[must_use]
    pub fn from_text(text: &str) -> Option<Self> {
        let mut bytes = Vec::new();
        frame(&[&text.replace('|', "\x01")], &mut bytes);
        Self::parse(&bytes)
    }

    /// Converts the values of a message that arrived in Latin-1 to UTF-8.
    #[must_use]
    pub fn decode_latin1(self) -> Self {
        if self.bytes.is_ascii() {
            return self;
        }
        let (mut text, mut fields) = (String::new(), Vec::with_capacity(self.fields.len()));
        for (tag, value) in self.fields() {
            let start = text.len();
            text.extend(value.iter().copied().map(char::from));
            fields.push((tag, start..text.len()));
        }
        Self { bytes: text.into_bytes().into(), fields }
    }

    /// Returns all fields in their order.
    pub fn fields(&self) -> impl Iterator<Item = (u32, &[u8])> {
        self.fields.iter().map(|(tag, value)| (*tag, &self.bytes[value.clone()]))
    }

    /// Returns every value of a tag that is not empty and is valid UTF-8.
    pub fn all(&self, tag: u32) -> impl Iterator<Item = &str> {
        let fields = self.fields.iter().filter(move |field| field.0 == tag && !field.1.is_empty());
        fields.filter_map(|(_, value)| str::from_utf8(&self.bytes[value.clone()]).ok())
    }

    /// Returns the first value of a tag.
    #[must_use]
    pub fn get(&self, tag: u32) -> Option<&str> {
        self.all(tag).next()
    }

    /// Returns the value of a tag, if it is an unsigned integer.
    #[must_use]
    pub fn number(&self, tag: u32) -> Option<u64> {
        digits(self.get(tag)?.as_bytes())
    }

    /// Returns whether a tag has the value `Y`.
    #[must_use]
    pub fn flag(&self, tag: u32) -> bool {
        self.get(tag) == Some("Y")
    }

    /// Returns MsgType(35).
    #[must_use]
    pub fn msg_type(&self) -> &str {
        self.get(MSG_TYPE).unwrap_or_default()
    }

    /// Returns MsgSeqNum(34), or 0 if it is missing.
    #[must_use]
    pub fn seq_num(&self) -> u64 {
        self.number(MSG_SEQ_NUM).unwrap_or_default()
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.fields().try_for_each(|(tag, value)| match tag {
            PASSWORD => write!(f, "{tag}=***|"),
            _ => write!(f, "{tag}={}|", value.escape_ascii()),
        })
    }
}
