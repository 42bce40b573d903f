//! Routes a session's application messages to order entry or market data.

use std::sync::Arc;

use counterfoil_client::Client;
use tokio::sync::mpsc;

use crate::codec::{Body, Message};
use crate::config::{SessionConfig, SessionKind};
use crate::connection::{Application, Responses};
use crate::error::Error;
use crate::market_data::MarketData;
use crate::orders::{Failure, Orders};
use crate::reject;
use crate::schedule::SessionDay;
use crate::store::Recovery;

/// The number of market data messages that may wait for the connection.
const UPDATES_MAX: usize = 256;

/// The gateway's application.
pub struct Services {
    day: SessionDay,
    kind: SessionKind,
    /// `None` in a market data session.
    orders: Option<Orders>,
    market_data: MarketData,
    updates: mpsc::Receiver<Body>,
    responses: Responses,
}

impl Services {
    pub async fn start(
        client: Client,
        config: &Arc<SessionConfig>,
        day: SessionDay,
        recovery: Recovery,
        owner: u64,
    ) -> Result<Self, Error> {
        let orders = match config.kind {
            SessionKind::MarketData => None,
            _ => Some(Orders::start(client.clone(), Arc::clone(config), day.date, recovery, owner).await?),
        };
        let (sender, updates) = mpsc::channel(UPDATES_MAX);
        let market_data = MarketData::new(client, sender);
        Ok(Self { day, kind: config.kind, orders, market_data, updates, responses: Responses::default() })
    }

    pub async fn register_cancel_on_disconnect(&mut self) -> Result<(), Error> {
        let Some(orders) = &mut self.orders else { return Ok(()) };
        orders.register_cancel_on_disconnect().await
    }
}

impl Application for Services {
    async fn accept(&mut self, request: Message, is_throttled: bool) -> Result<(), Error> {
        match (request.msg_type(), self.kind, &mut self.orders) {
            ("D" | "F" | "G" | "H" | "q" | "AF" | "i" | "Z", SessionKind::Trading, Some(orders)) => {
                let may_be_old = !matches!(request.msg_type(), "H" | "AF") && self.day.may_be_after(&request);
                let refusal = may_be_old.then_some(Failure::EarlierDay).or(is_throttled.then_some(Failure::Throttled));
                orders.accept(request, refusal).await?;
            }
            _ if is_throttled => self.responses.stored.push(reject::throttled(&request)),
            ("V" | "x" | "g" | "e", SessionKind::Trading | SessionKind::MarketData, _) => {
                self.responses.transient.extend(self.market_data.handle(&request));
            }
            _ => self.responses.stored.push(reject::unsupported(&request)),
        }
        Ok(())
    }

    async fn ready(&mut self) -> Result<(), Error> {
        tokio::select! {
            Some(result) = async { Some(self.orders.as_mut()?.ready().await) } => result,
            _ = self.updates.recv_many(&mut self.responses.transient, UPDATES_MAX) => Ok(()),
        }
    }

    async fn respond(&mut self) -> Result<Responses, Error> {
        if let Some(orders) = &mut self.orders {
            orders.respond(&mut self.responses.stored).await?;
            self.responses.must_replicate = orders.take_must_replicate();
        }
        Ok(std::mem::take(&mut self.responses))
    }

    fn in_flight(&self) -> Option<(usize, u64)> {
        self.orders.as_ref()?.in_flight()
    }

    fn checkpoint(&mut self) -> Vec<u8> {
        self.orders.as_mut().map(Orders::checkpoint).unwrap_or_default()
    }

    fn forget_seq_nums(&mut self) {
        self.orders.iter_mut().for_each(Orders::forget_seq_nums);
    }

    fn note_delivery(&mut self, has_logged_out: bool) {
        self.orders.iter_mut().for_each(|orders| orders.note_delivery(has_logged_out));
    }
}
