//! Builds outgoing messages.

use std::fmt::{self, Display, Write as _};
use std::io::Write as _;

use super::{Encoding, SOH, Timestamp, VERSION, checksum};
use crate::tags;

/// The memory reserved in advance for a body or a header.
const BYTES_TYPICAL: usize = 256;

/// An outgoing message without the header fields that the session sets. The session store holds it as protobuf.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Body {
    #[prost(string, tag = "1")]
    msg_type: String,
    #[prost(string, tag = "2")]
    fields: String,
}

/// The header fields that the session sets.
#[derive(Debug, Clone, Copy)]
pub struct Header<'a> {
    /// SenderCompID(49).
    pub sender: &'a str,
    /// TargetCompID(56).
    pub target: &'a str,
    /// MsgSeqNum(34).
    pub seq_num: u64,
    /// SendingTime(52).
    pub time: Timestamp,
    /// For a resent message: OrigSendingTime(122). It also sets PossDupFlag(43).
    pub original_time: Option<Timestamp>,
}

impl Body {
    /// Creates a message without fields.
    #[must_use]
    pub fn new(msg_type: &str) -> Self {
        Self { msg_type: msg_type.to_owned(), fields: String::with_capacity(BYTES_TYPICAL) }
    }

    /// Returns MsgType(35).
    #[must_use]
    pub fn msg_type(&self) -> &str {
        &self.msg_type
    }

    /// Appends a field, unless its value is empty. A delimiter in the value becomes a space, so text cannot add fields.
    pub fn push(&mut self, tag: u32, value: impl Display) {
        append(&mut self.fields, tag, value);
    }

    /// Like [`Self::push`], for chaining.
    #[must_use]
    pub fn with(mut self, tag: u32, value: impl Display) -> Self {
        self.push(tag, value);
        self
    }

    /// Appends a field if there is a value.
    #[must_use]
    pub fn with_some(self, tag: u32, value: Option<impl Display>) -> Self {
        value.into_iter().fold(self, |body, value| body.with(tag, value))
    }

    /// Inserts a header field before all other fields.
    pub fn push_header(&mut self, tag: u32, value: impl Display) {
        let rest = std::mem::take(&mut self.fields);
        self.push(tag, value);
        self.fields.push_str(&rest);
    }

    /// Appends the complete message to `output`.
    pub fn write(&self, header: Header<'_>, output: &mut Vec<u8>) {
        self.write_as(Encoding::Utf8, header, output);
    }

    /// Like [`Self::write`], in an encoding. A character that the encoding does not have becomes `?`.
    pub fn write_as(&self, encoding: Encoding, header: Header<'_>, output: &mut Vec<u8>) {
        let mut fields = String::with_capacity(BYTES_TYPICAL);
        append(&mut fields, tags::MSG_TYPE, &self.msg_type);
        append(&mut fields, tags::MSG_SEQ_NUM, header.seq_num);
        append(&mut fields, tags::SENDER_COMP_ID, header.sender);
        append(&mut fields, tags::SENDING_TIME, header.time);
        append(&mut fields, tags::TARGET_COMP_ID, header.target);
        if let Some(time) = header.original_time {
            append(&mut fields, tags::POSS_DUP_FLAG, 'Y');
            // The clock of the gateway that first sent the message may be ahead of this one.
            append(&mut fields, tags::ORIG_SENDING_TIME, time.min(header.time));
        }
        if encoding == Encoding::Latin1 && !self.fields.is_ascii() {
            let body: Vec<u8> = self.fields.chars().map(|it| u8::try_from(it).unwrap_or(b'?')).collect();
            frame(&[fields.as_bytes(), &body], output);
        } else {
            frame(&[&fields, &self.fields], output);
        }
    }
}

impl Display for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "35={}|{}", self.msg_type, self.fields.replace(char::from(SOH), "|"))
    }
}

fn append(fields: &mut String, tag: u32, value: impl Display) {
    let field_start = fields.len();
    fields.push_str(itoa::Buffer::new().format(tag));
    fields.push('=');
    let start = fields.len();
    // Writing to memory cannot fail.
    let _ = write!(fields, "{value}");
    if fields.len() == start {
        return fields.truncate(field_start);
    }
    if fields.as_bytes()[start..].contains(&SOH) {
        let value = fields.split_off(start);
        fields.push_str(&value.replace(char::from(SOH), " "));
    }
    fields.push(SOH.into());
}

/// Appends BeginString, BodyLength, the encoded fields in `parts` and CheckSum to `output`.
pub fn frame(parts: &[impl AsRef<[u8]>], output: &mut Vec<u8>) {
    let (start, length) = (output.len(), parts.iter().map(|part| part.as_ref().len()).sum::<usize>());
    // Writing to memory cannot fail.
    let _ = write!(output, "8={VERSION}\x019={length}\x01");
    parts.iter().for_each(|part| output.extend_from_slice(part.as_ref()));
    let sum = checksum(&output[start..]);
    let _ = write!(output, "10={sum:03}\x01");
}
