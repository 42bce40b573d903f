//! The reasons why a request fails, and the messages that report them.

use std::fmt::Display;

use counterfoil_client::api::Rejection;
use counterfoil_client::{ClientError, derived_id, id_to_bytes, id_to_hex, rejections};

use super::order::{NONE, Order};
use crate::codec::{Body, Message, Timestamp};
use crate::{reject, tags};

/// The value for "other" in OrdRejReason(103) and CxlRejReason(102).
const OTHER: u32 = 99;
/// The ExecID of a status report, as FIX 4.4 prescribes.
pub const STATUS_EXEC_ID: u32 = 0;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Failure {
    /// The ledger rejected the command, or would have.
    Rejection(Rejection),
    /// The request cannot be expressed as a command.
    Invalid(String),
    /// The same, because of OrderQty(38).
    InvalidQuantity(String),
    /// The cluster returned an error that is not retryable.
    Cluster(String),
    /// A cancel or replace refers by OrderID to an order that ended with this OrdStatus and has left the cache.
    Ended(char),
    Throttled,
    /// The request was resent, and may have been executed under the key of an earlier trading day.
    EarlierDay,
}

impl From<Rejection> for Failure {
    fn from(rejection: Rejection) -> Self {
        Self::Rejection(rejection)
    }
}

/// A failure of one request, or an error that ends the session because the request's outcome is unknown.
#[derive(Debug)]
pub enum RequestError {
    Failure(Failure),
    Fatal(ClientError),
}

impl<T: Into<Failure>> From<T> for RequestError {
    fn from(failure: T) -> Self {
        Self::Failure(failure.into())
    }
}

impl From<ClientError> for RequestError {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::Refused(refusal) => Self::Failure(Failure::Cluster(refusal.to_string())),
            other => Self::Fatal(other),
        }
    }
}

impl RequestError {
    pub fn into_failure(self) -> Result<Failure, ClientError> {
        match self {
            Self::Failure(failure) => Ok(failure),
            Self::Fatal(error) => Err(error),
        }
    }
}

pub fn invalid(text: impl Into<String>) -> Failure {
    Failure::Invalid(text.into())
}

/// Returns the ExecID of a rejected order. Many rejections have no event, so it is a hash that a resend does not change.
pub fn rejection_id(request: &Message) -> String {
    let time = if request.flag(tags::POSS_DUP_FLAG) { tags::ORIG_SENDING_TIME } else { tags::SENDING_TIME };
    let parts = [tags::SENDER_COMP_ID, tags::MSG_SEQ_NUM, time, tags::CL_ORD_ID];
    let parts = parts.map(|tag| request.get(tag).unwrap_or_default().as_bytes());
    format!("R{}", id_to_hex(&id_to_bytes(derived_id(&parts))[4..]))
}

fn echo(request: &Message, body: Body, tags: &[u32]) -> Body {
    tags.iter().fold(body, |body, tag| body.with_some(*tag, request.get(*tag)))
}

/// Builds an ExecutionReport for a request that has no order.
pub fn report_without_order(request: &Message, exec_type: char, exec_id: impl Display) -> Body {
    use tags::{ACCOUNT, CL_ORD_ID, ORD_STATUS_REQ_ID, ORD_TYPE, ORDER_QTY, PRICE};
    let report = Body::new("8")
        .with(tags::ORDER_ID, request.get(tags::ORDER_ID).unwrap_or(NONE))
        .with(tags::EXEC_ID, exec_id)
        .with(tags::EXEC_TYPE, exec_type)
        .with(tags::ORD_STATUS, '8')
        .with(tags::SYMBOL, request.get(tags::SYMBOL).unwrap_or("[N/A]"))
        // Side 7 is "undisclosed".
        .with(tags::SIDE, request.get(tags::SIDE).unwrap_or("7"));
    echo(request, report, &[CL_ORD_ID, ORD_STATUS_REQ_ID, ACCOUNT, ORDER_QTY, ORD_TYPE, PRICE])
        .with(tags::LEAVES_QTY, 0)
        .with(tags::CUM_QTY, 0)
        .with(tags::AVG_PX, 0)
        .with(tags::TRANSACT_TIME, Timestamp::now())
}

/// Starts an OrderMassCancelReport.
pub fn mass_cancel_report(request: &Message, order_id: impl Display) -> Body {
    let echoed = [tags::CL_ORD_ID, tags::MASS_CANCEL_REQUEST_TYPE, tags::SYMBOL, tags::SIDE];
    echo(request, Body::new("r").with(tags::ORDER_ID, order_id), &echoed)
}

impl Failure {
    /// Builds the response to a failed request. `order` is the order that a cancel or replace refers to.
    pub fn response(&self, request: &Message, order: Option<&Order>) -> Body {
        match request.msg_type() {
            _ if *self == Self::Throttled => reject::throttled(request),
            _ if *self == Self::EarlierDay => reject::business(request, reject::OTHER, &self.text()),
            "D" => self.add_to_report(report_without_order(request, '8', rejection_id(request))),
            "H" => self.add_to_report(report_without_order(request, 'I', STATUS_EXEC_ID)),
            "F" | "G" => self.cancel_reject(request, order),
            "i" | "Z" => super::quotes::rejection(request, self),
            "q" => mass_cancel_report(request, NONE)
                .with(tags::MASS_CANCEL_RESPONSE, 0)
                .with(tags::MASS_CANCEL_REJECT_REASON, self.mass_cancel_reason())
                .with(tags::TEXT, self.text()),
            _ => reject::business(request, reject::OTHER, &self.text())
                .with_some(tags::BUSINESS_REJECT_REF_ID, request.get(tags::MASS_STATUS_REQ_ID)),
        }
    }

    pub fn add_to_report(&self, report: Body) -> Body {
        use Rejection as R;
        let reason = match self {
            Self::Rejection(R::UnknownMarket | R::MarketDelisted) => 1,
            Self::Rejection(R::MarketClosed | R::MarketHalted | R::MarketSuspended) => 2,
            Self::Rejection(R::InsufficientAvailable | R::AboveTradingLimit | R::OpenOrdersAboveMax) => 3,
            Self::Rejection(R::QuantityAboveMax | R::NotionalAboveMax) => 3,
            Self::Rejection(R::AlreadyExpired) => 4,
            Self::Rejection(R::UnknownOrder) => 5,
            Self::Rejection(R::IdReused) => 6,
            Self::Rejection(R::NoClosingTime | R::OrderNotForPhase) | Self::Invalid(_) => 11,
            Self::Rejection(R::QuantityNotInLots | R::DisplayTooSmall | R::NotionalBelowMin)
            | Self::InvalidQuantity(_) => 13,
            Self::Rejection(R::UnknownAccount) => 15,
            _ => OTHER,
        };
        report.with(tags::ORD_REJ_REASON, reason).with(tags::TEXT, self.text())
    }

    /// Returns MassCancelRejectReason(532). It is never 99 (other), because common dictionaries define the field as a
    /// single character.
    fn mass_cancel_reason(&self) -> u32 {
        (*self == Self::Rejection(Rejection::UnknownMarket)).into()
    }

    fn cancel_reject(&self, request: &Message, order: Option<&Order>) -> Body {
        let reason = match self {
            Self::Rejection(Rejection::OrderNotOpen) if order.is_some() => 0,
            Self::Ended(_) => 0,
            // To the ledger, an order that it rejected is not open. In FIX, that order is unknown.
            Self::Rejection(Rejection::UnknownOrder | Rejection::OrderNotOpen) => 1,
            Self::Rejection(Rejection::IdReused) => 6,
            _ => OTHER,
        };
        let original = request.get(tags::ORIG_CL_ORD_ID).or(order.map(|order| order.cl_ord_id.as_str()));
        let (order_id, status) = match (self, order) {
            (Self::Ended(status), _) => (request.number(tags::ORDER_ID), *status),
            (_, Some(order)) => (Some(order.id), order.status()),
            (_, None) => (None, '8'),
        };
        Body::new("9")
            .with(tags::ORDER_ID, order_id.map_or(NONE.to_owned(), |id| id.to_string()))
            .with_some(tags::CL_ORD_ID, request.get(tags::CL_ORD_ID))
            .with(tags::ORIG_CL_ORD_ID, original.unwrap_or(NONE))
            .with(tags::ORD_STATUS, status)
            .with(tags::CXL_REJ_RESPONSE_TO, if request.msg_type() == "F" { 1 } else { 2 })
            .with(tags::CXL_REJ_REASON, reason)
            .with(tags::TEXT, self.text())
    }

    pub fn text(&self) -> String {
        match self {
            Self::Rejection(rejection) => {
                let advice = match rejection {
                    Rejection::NoClosingTime => {
                        ": a day order requires a market with a scheduled close; send TimeInForce(59) 1 or 6"
                    }
                    Rejection::IdReused => ": the ClOrdID has already been used",
                    _ => "",
                };
                rejections::name((*rejection).into()) + advice
            }
            Self::Invalid(text) | Self::InvalidQuantity(text) | Self::Cluster(text) => text.clone(),
            Self::Ended(_) => rejections::name(Rejection::OrderNotOpen.into()),
            Self::EarlierDay => {
                "the request may have been sent on an earlier trading day; it is not processed again".to_owned()
            }
            Self::Throttled => "rate limit exceeded".to_owned(),
        }
    }
}
