//! Sends the orders workload through a FIX session. A request completes with the first message that has its ClOrdID.
//!
//! The fixture's assets have no decimal places, so prices and quantities need no conversion.

use std::collections::{HashMap, VecDeque};

use bytes::BytesMut;
use counterfoil_client::api::{self, command};
use counterfoil_fix::codec::{Body, Frame, Header, Message, Timestamp, decode};
use counterfoil_fix::tags;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

use super::{Transport, connect, limit_price, order_id, session_error};
use crate::BenchError;
use crate::workload::symbol;

const TARGET_COMP_ID: &str = "COUNTERFOIL";
const HEARTBEAT_SECONDS: u32 = 30;
const READ_BYTES: usize = 64 << 10;
/// SelfMatchPreventionInstruction (2964): cancel the resting order, as the workload specifies.
const CANCEL_PASSIVE: u32 = 2;

/// A request without a delivered result.
#[derive(Debug)]
struct Request {
    order: api::NewOrder,
    result: Option<api::CommandResult>,
}

/// An initiator that resets its sequence numbers at logon.
#[derive(Debug)]
pub struct FixSession {
    stream: TcpStream,
    comp_id: String,
    seq_num: u64,
    input: BytesMut,
    output: Vec<u8>,
    /// The requests in flight, which have consecutive ClOrdIDs from `first_id`.
    pending: VecDeque<Request>,
    first_id: u64,
    /// The ClOrdID and terms of each order that the workload may still cancel or replace.
    orders: HashMap<u64, (u64, api::NewOrder)>,
    /// The number of taker fills since the last result. An order's fills arrive after its acknowledgement, so they are
    /// counted in a later request's result.
    trades: u32,
}

impl FixSession {
    /// Connects and logs on as the client with this number.
    pub async fn open(address: &str, number: u32) -> Result<Self, BenchError> {
        let mut session = Self {
            stream: connect(address).await?,
            comp_id: format!("BENCH{number}"),
            seq_num: 0,
            input: BytesMut::new(),
            output: Vec::new(),
            pending: VecDeque::new(),
            // Starting at the time in nanoseconds avoids the ids of earlier runs.
            first_id: Timestamp::now().0,
            orders: HashMap::new(),
            trades: 0,
        };
        let logon = Body::new("A").with(tags::ENCRYPT_METHOD, 0).with(tags::HEART_BT_INT, HEARTBEAT_SECONDS);
        session.queue(&logon.with(tags::RESET_SEQ_NUM_FLAG, 'Y'));
        let response = session.read().await?;
        if response.msg_type() == "A" { Ok(session) } else { Err(unexpected(&response)) }
    }

    fn queue(&mut self, body: &Body) {
        self.seq_num += 1;
        let (sender, seq_num, time) = (self.comp_id.as_str(), self.seq_num, Timestamp::now());
        body.write(Header { sender, target: TARGET_COMP_ID, seq_num, time, original_time: None }, &mut self.output);
    }

    /// Returns the next message. Writes the queued requests only if it must wait.
    async fn read(&mut self) -> Result<Message, BenchError> {
        loop {
            match decode(&mut self.input) {
                Frame::Message(message) => return Ok(message),
                Frame::Incomplete => self.input.reserve(READ_BYTES),
                _ => return Err(session_error("received a garbled message")),
            }
            let (mut reader, mut writer) = self.stream.split();
            tokio::select! {
                biased;
                written = writer.write(&self.output), if !self.output.is_empty() => {
                    self.output.drain(..written.map_err(session_error)?);
                }
                read = reader.read_buf(&mut self.input) => if read.map_err(session_error)? == 0 {
                    return Err(session_error(format!("the gateway disconnected {}; see its log", self.comp_id)));
                },
            }
        }
    }

    /// Starts a request that cancels or replaces an order. Returns the order's terms too.
    fn amend(&mut self, msg_type: &str, order_id: u64) -> Result<(Body, api::NewOrder), BenchError> {
        let (id, order) = self.orders.remove(&order_id).ok_or_else(|| session_error("the order is unknown"))?;
        Ok((Body::new(msg_type).with(tags::ORIG_CL_ORD_ID, id).with(tags::ORDER_ID, order_id), order))
    }

    /// Records the result in an ExecutionReport or OrderCancelReject, if it is the first response to a request.
    fn record(&mut self, report: &Message) {
        self.trades += u32::from(report.get(tags::LAST_LIQUIDITY_IND) == Some("2"));
        let id = report.number(tags::CL_ORD_ID).unwrap_or(0);
        let request = id.checked_sub(self.first_id).and_then(|index| self.pending.get_mut(index as usize));
        let Some(Request { order, result: result @ None }) = request else { return };
        let rejection = match (report.get(tags::EXEC_TYPE), report.get(tags::CXL_REJ_REASON)) {
            (None, Some("0" | "1")) => api::Rejection::OrderNotOpen,
            // The workload does not distinguish between the other reasons.
            (None | Some("8"), _) => api::Rejection::UnknownOrder,
            _ => api::Rejection::Unspecified,
        };
        let order_id = report.number(tags::ORDER_ID).unwrap_or(0);
        let open = report.number(tags::LEAVES_QTY).filter(|_| rests(order)).unwrap_or(0);
        if open > 0 {
            self.orders.insert(order_id, (id, *order));
        }
        let trade_count = std::mem::take(&mut self.trades);
        let order = Some(api::OrderResult { order_id, open, trade_count, ..Default::default() });
        *result = Some(api::CommandResult { rejection: rejection.into(), order, ..Default::default() });
    }
}

impl Transport for FixSession {
    async fn send(&mut self, commands: Vec<api::Command>) -> Result<(), BenchError> {
        let (body, order) = match commands.first().and_then(|command| command.body.as_ref()) {
            Some(command::Body::NewOrder(order)) => (with_terms(Body::new("D"), order, order.quantity), *order),
            Some(command::Body::CancelOrder(cancel)) => self.amend("F", order_id(cancel.order.as_ref()))?,
            Some(command::Body::ReplaceOrder(replace)) => {
                let (body, order) = self.amend("G", order_id(replace.order.as_ref()))?;
                (with_terms(body, &order, replace.quantity), order)
            }
            _ => return Err(session_error("only orders are supported")),
        };
        let body = body
            .with(tags::CL_ORD_ID, self.first_id + self.pending.len() as u64)
            .with(tags::ACCOUNT, order.account_id)
            .with(tags::SYMBOL, symbol(order.market_id))
            .with(tags::SIDE, if order.side() == api::Side::Buy { '1' } else { '2' })
            .with(tags::TRANSACT_TIME, Timestamp::now());
        self.queue(&body);
        self.pending.push_back(Request { order, result: None });
        Ok(())
    }

    async fn receive(&mut self) -> Result<Vec<api::CommandResult>, BenchError> {
        loop {
            if let Some(request) = self.pending.pop_front_if(|request| request.result.is_some()) {
                self.first_id += 1;
                return Ok(request.result.into_iter().collect());
            }
            let message = self.read().await?;
            match message.msg_type() {
                "8" | "9" => self.record(&message),
                "0" => {}
                "1" => self.queue(&Body::new("0").with_some(tags::TEST_REQ_ID, message.get(tags::TEST_REQ_ID))),
                _ => return Err(unexpected(&message)),
            }
        }
    }
}

/// Returns whether an order is good till cancel. The workload's other orders are immediate or cancel.
fn rests(order: &api::NewOrder) -> bool {
    order.time_in_force() == api::TimeInForce::GoodTillCancel
}

fn with_terms(body: Body, order: &api::NewOrder, quantity: u64) -> Body {
    body.with(tags::ORDER_QTY, quantity)
        .with(tags::ORD_TYPE, '2')
        .with(tags::PRICE, limit_price(order))
        .with(tags::TIME_IN_FORCE, if rests(order) { '1' } else { '3' })
        .with(tags::SELF_MATCH_PREVENTION_INSTRUCTION, CANCEL_PASSIVE)
}

fn unexpected(message: &Message) -> BenchError {
    session_error(format!("received 35={}: {}", message.msg_type(), message.get(tags::TEXT).unwrap_or("no text")))
}
