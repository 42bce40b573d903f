//! Reject (35=3) and BusinessMessageReject (35=j).

use crate::codec::{Body, Message};
use crate::tags;

/// BusinessRejectReason(380): other.
pub const OTHER: u32 = 0;
/// BusinessRejectReason(380): unsupported message type.
const UNSUPPORTED_MESSAGE_TYPE: u32 = 3;

/// The OnBehalfOf and DeliverTo tags of CompID, SubID and LocationID. A Reject swaps each pair.
const ROUTES: [(u32, u32); 3] = [(115, 128), (116, 129), (144, 145)];

/// A violation of the session protocol or of the dictionary, with the tag that caused it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Violation {
    InvalidTag(u32),
    MissingTag(u32),
    TagNotInMessage(u32),
    EmptyValue(u32),
    OutOfRange(Option<u32>),
    Format(u32),
    CompId,
    SendingTime,
    MsgType,
    RepeatedTag(u32),
    TagOrder(u32),
    GroupCount(u32),
    GroupDelimiter { group: u32, delimiter: u32 },
}

impl Violation {
    /// Returns SessionRejectReason(373), RefTagID(371) and the reason's name in the specification.
    pub fn describe(self) -> (u32, Option<u32>, String) {
        let (reason, tag, text) = match self {
            Self::InvalidTag(tag) => (0, Some(tag), "Invalid tag number"),
            Self::MissingTag(tag) => (1, Some(tag), "Required tag missing"),
            Self::TagNotInMessage(tag) => (2, Some(tag), "Tag not defined for this message type"),
            Self::EmptyValue(tag) => (4, Some(tag), "Tag specified without a value"),
            Self::OutOfRange(tag) => (5, tag, "Value is incorrect (out of range) for this tag"),
            Self::Format(tag) => (6, Some(tag), "Incorrect data format for value"),
            Self::CompId => (9, None, "CompID problem"),
            Self::SendingTime => (10, None, "SendingTime accuracy problem"),
            Self::MsgType => (11, None, "Invalid MsgType"),
            Self::RepeatedTag(tag) => (13, Some(tag), "Tag appears more than once"),
            Self::TagOrder(tag) => (14, Some(tag), "Tag specified out of required order"),
            Self::GroupCount(tag) => (16, Some(tag), "Incorrect NumInGroup count for repeating group"),
            Self::GroupDelimiter { group, delimiter } => {
                let text = format!("Group {group}'s first entry does not start with delimiter {delimiter}");
                return (99, Some(group), text);
            }
        };
        (reason, tag, text.to_owned())
    }
}

/// Builds a Reject.
pub fn session(message: &Message, violation: Violation) -> Body {
    let (reason, tag, text) = violation.describe();
    let swap = |body: Body, (one, other)| body.with_some(one, message.get(other)).with_some(other, message.get(one));
    let body = ROUTES.into_iter().fold(Body::new("3"), swap);
    body.with(tags::REF_SEQ_NUM, message.seq_num())
        .with_some(tags::REF_TAG_ID, tag.map(u32::cast_signed))
        .with(tags::REF_MSG_TYPE, message.msg_type())
        .with(tags::SESSION_REJECT_REASON, reason)
        .with(tags::TEXT, text)
}

/// Builds a BusinessMessageReject.
pub fn business(message: &Message, reason: u32, text: &str) -> Body {
    Body::new("j")
        .with(tags::REF_SEQ_NUM, message.seq_num())
        .with(tags::REF_MSG_TYPE, message.msg_type())
        .with_some(tags::BUSINESS_REJECT_REF_ID, message.get(tags::CL_ORD_ID).or_else(|| message.get(tags::QUOTE_ID)))
        .with(tags::BUSINESS_REJECT_REASON, reason)
        .with(tags::TEXT, text)
}

/// Rejects a valid message that the session does not serve.
pub fn unsupported(message: &Message) -> Body {
    business(message, UNSUPPORTED_MESSAGE_TYPE, "Unsupported Message Type")
}

/// Rejects a message that exceeds the session's rate limit.
pub fn throttled(message: &Message) -> Body {
    business(message, OTHER, "rate limit exceeded; the message was not processed")
}
