//! The fields that all market data requests have: a type, an id and a subscription mode.

use super::tags;
use crate::codec::{Body, Message};

/// The message type of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    MarketData,
    SecurityList,
    SessionStatus,
    SecurityStatus,
}

/// SubscriptionRequestType(263).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Snapshot,
    Subscribe,
    Unsubscribe,
}

/// A request that is valid according to the dictionary.
#[derive(Debug)]
pub struct DataRequest {
    pub kind: Kind,
    pub mode: Mode,
    pub message: Message,
    id_tag: u32,
}

impl DataRequest {
    /// Returns `None` if the message is not a market data request.
    pub fn new(message: &Message) -> Option<Self> {
        let (kind, id_tag) = match message.msg_type() {
            "V" => (Kind::MarketData, tags::MD_REQ_ID),
            "x" => (Kind::SecurityList, tags::SECURITY_REQ_ID),
            "g" => (Kind::SessionStatus, tags::TRAD_SES_REQ_ID),
            "e" => (Kind::SecurityStatus, tags::SECURITY_STATUS_REQ_ID),
            _ => return None,
        };
        let mode = match message.get(tags::SUBSCRIPTION_REQUEST_TYPE) {
            Some("1") => Mode::Subscribe,
            Some("2") => Mode::Unsubscribe,
            _ => Mode::Snapshot,
        };
        Some(Self { kind, mode, message: message.clone(), id_tag })
    }

    /// Returns the id that the client chose.
    pub fn id(&self) -> &str {
        self.message.get(self.id_tag).unwrap_or_default()
    }

    /// Starts a response, which repeats the id.
    pub fn response(&self, msg_type: &str) -> Body {
        Body::new(msg_type).with(self.id_tag, self.id())
    }
}
