//! The requests that have no response yet, in the order of their arrival.

use std::collections::{HashMap, VecDeque};

use counterfoil_client::api;

use super::failure::Failure;
use super::order::Order;
use super::overtaking::Cancellation;
use crate::codec::Message;
use crate::tags;

/// The progress of a request.
#[derive(Debug)]
pub enum Progress {
    /// The request was sent as this many commands, and waits for their results.
    Submitted(usize),
    /// The request failed before it reached the ledger.
    Refused(Failure),
    /// The response is due once the event with this sequence has been reported.
    Decided(u64, Outcome),
}

/// The response that a request gets in addition to the reports of its events.
#[derive(Debug)]
pub enum Outcome {
    Success,
    Failure(Failure),
    /// A mass cancel has one command per account, so it can cancel orders and also fail.
    MassCancel {
        count: u64,
        failure: Option<Failure>,
    },
    /// The result for each side of a mass quote.
    Quotes(Vec<api::QuoteResult>),
    Status,
}

#[derive(Debug)]
pub struct Request {
    pub message: Message,
    pub seq_num: u64,
    /// 0 if the account could not be determined.
    pub account_id: u64,
    /// The order that the request enters or refers to.
    pub order: Option<Order>,
    pub progress: Progress,
    /// Set if the request only cancels orders, and may therefore overtake other requests.
    pub cancellation: Option<Cancellation>,
}

impl Request {
    /// Returns the ClOrdID, or the QuoteID that takes its place.
    pub fn cl_ord_id(&self) -> &str {
        self.message.get(tags::CL_ORD_ID).or_else(|| self.message.get(tags::QUOTE_ID)).unwrap_or_default()
    }
}

/// Returns whether the client has marked a request as possibly sent before.
pub fn is_retry(request: &Message) -> bool {
    request.flag(tags::POSS_DUP_FLAG) || request.flag(tags::POSS_RESEND)
}

#[derive(Debug, Default)]
pub struct RequestQueue {
    requests: VecDeque<Request>,
    /// The number of requests removed so far.
    removed: usize,
    /// For each ClOrdID, the index of the first submitted request that assigns it to an order. Indexes count from the
    /// start of the connection, so they include the `removed` requests.
    offsets: HashMap<String, usize>,
}

impl RequestQueue {
    pub fn len(&self) -> usize {
        self.requests.len()
    }

    pub fn front(&self) -> Option<&Request> {
        self.requests.front()
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut Request> {
        self.requests.iter_mut()
    }

    pub fn push(&mut self, request: Request) {
        if request.order.is_some() && matches!(request.progress, Progress::Submitted(_)) {
            self.offsets.entry(request.cl_ord_id().to_owned()).or_insert(self.removed + self.requests.len());
        }
        self.requests.push_back(request);
    }

    pub fn pop(&mut self) -> Option<Request> {
        let request = self.requests.pop_front()?;
        if self.offsets.get(request.cl_ord_id()) == Some(&self.removed) {
            self.offsets.remove(request.cl_ord_id());
        }
        self.removed += 1;
        Some(request)
    }

    pub fn order_of(&self, cl_ord_id: &str) -> Option<&Order> {
        self.requests[self.offsets.get(cl_ord_id)? - self.removed].order.as_ref()
    }
}
