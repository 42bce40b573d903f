//! The reasons why a request fails or a subscription ends, and the message that reports each.

use counterfoil_client::ClientError;
use tonic::Code;

use super::refresh::DEPTH_MAX;
use super::request::{DataRequest, Kind};
use super::{MARKETS_MAX, REQUESTS_MAX, tags};
use crate::codec::Body;
use crate::reject;

/// TradSesStatus(340) of a rejection.
const REQUEST_REJECTED: u32 = 6;

/// The reason why a request failed. Its text is sent in Text(58).
#[derive(Debug, thiserror::Error)]
pub enum DataError {
    #[error("unknown symbol: {0}")]
    UnknownSymbol(String),
    #[error("the request must name a symbol")]
    MissingSymbol,
    #[error("there are no listed markets")]
    NoMarkets,
    #[error("a subscription with this id is active")]
    DuplicateId,
    #[error("no subscription with this id is active")]
    UnknownId,
    #[error("a connection is limited to {REQUESTS_MAX} active requests, for {MARKETS_MAX} markets in total")]
    Limit,
    #[error("MarketDepth(264) must be between 0 and {DEPTH_MAX}")]
    Depth,
    #[error("AggregatedBook(266) must be Y")]
    NotAggregated,
    #[error("MDEntryType(269) must be 0, 1 or 2")]
    EntryType,
    #[error("only snapshots of one symbol or of all securities are supported")]
    ListType,
    #[error(transparent)]
    Denied(ClientError),
    #[error("market data is unavailable; retry the request")]
    Unavailable(ClientError),
}

const fn code(error: &ClientError) -> Option<Code> {
    if let ClientError::Refused(refusal) = error { Some(refusal.code) } else { None }
}

impl From<ClientError> for DataError {
    fn from(error: ClientError) -> Self {
        match code(&error) {
            Some(Code::PermissionDenied | Code::Unauthenticated) => Self::Denied(error),
            _ => Self::Unavailable(error),
        }
    }
}

impl DataError {
    /// Converts the error from looking up a symbol.
    pub fn of_lookup(symbol: &str, error: ClientError) -> Self {
        match code(&error) {
            Some(Code::NotFound | Code::InvalidArgument) => Self::UnknownSymbol(symbol.to_owned()),
            _ => error.into(),
        }
    }

    /// Returns the message that rejects `request`.
    pub fn rejection(&self, request: &DataRequest) -> Body {
        match request.kind {
            Kind::MarketData => request
                .response("Y")
                .with_some(tags::MD_REQ_REJ_REASON, self.md_req_rej_reason())
                .with(tags::TEXT, self),
            Kind::SecurityList => request
                .response("y")
                .with(tags::SECURITY_RESPONSE_ID, request.message.seq_num())
                .with(tags::SECURITY_REQUEST_RESULT, self.security_request_result()),
            Kind::SessionStatus => request
                .response("h")
                .with(tags::TRADING_SESSION_ID, request.message.get(tags::TRADING_SESSION_ID).unwrap_or("[N/A]"))
                .with(tags::TRAD_SES_STATUS, REQUEST_REJECTED)
                .with_some(tags::TRAD_SES_STATUS_REJ_REASON, matches!(self, Self::UnknownSymbol(_)).then_some(1))
                .with(tags::TEXT, self),
            Kind::SecurityStatus => {
                reject::business(&request.message, self.business_reject_reason(), &self.to_string())
                    .with(crate::tags::BUSINESS_REJECT_REF_ID, request.id())
            }
        }
    }

    const fn md_req_rej_reason(&self) -> Option<u32> {
        Some(match self {
            Self::UnknownSymbol(_) | Self::MissingSymbol => 0,
            Self::DuplicateId => 1,
            Self::Limit => 2,
            Self::Denied(_) => 3,
            Self::Depth => 5,
            Self::NotAggregated => 7,
            Self::EntryType => 8,
            _ => return None,
        })
    }

    const fn security_request_result(&self) -> u32 {
        match self {
            Self::UnknownSymbol(_) | Self::NoMarkets => 2,
            Self::Denied(_) => 3,
            Self::Unavailable(_) | Self::Limit => 4,
            _ => 1,
        }
    }

    const fn business_reject_reason(&self) -> u32 {
        match self {
            Self::UnknownId => 1,
            Self::UnknownSymbol(_) => 2,
            Self::Unavailable(_) => 4,
            Self::Denied(_) => 6,
            _ => 0,
        }
    }
}
