//! Lets cancellations overtake the requests that the cluster delays because of a rate limit.
//!
//! The command stream keeps its order, so a cancellation in it waits for every earlier order. Whenever the cluster delays
//! the stream, the gateway therefore cancels the open orders that queued requests cover, in a call of their own, which no
//! rate limit refuses. Each of those commands names one order, so it cannot affect a later one, whenever it is executed.
//! The requests stay in the stream, where they cancel whatever has been entered since.

use std::time::Duration;

use counterfoil_client::api::order_reference::Reference;
use counterfoil_client::api::{self, Side, command::Body};
use counterfoil_client::{id_to_bytes, random_id};
use tokio::time::timeout;

use super::Orders;
use super::order::Order;
use super::queue::{Progress, is_retry};
use crate::codec::Message;
use crate::rate_limit::only_cancels;

/// The maximum number of orders that are cancelled after one delay. The others follow after the next.
const ORDERS_MAX: usize = 1_000;
/// The time for which the connection waits for the results.
const TIMEOUT: Duration = Duration::from_secs(1);

/// A request that only cancels orders.
#[derive(Debug)]
pub struct Cancellation {
    commands: Vec<api::Command>,
    /// The last reported event when the request's own command was sent ahead. A result after it is not a duplicate.
    pub sent_after: Option<u64>,
    /// The number of orders that other commands have cancelled for this request.
    pub cancelled: u64,
}

impl Cancellation {
    /// Returns `None` for a resent request, because its first execution may precede the orders that are open now.
    pub fn of(request: &Message, commands: &[api::Command]) -> Option<Self> {
        (only_cancels(request) && !is_retry(request)).then(|| Self {
            commands: commands.to_vec(),
            sent_after: None,
            cancelled: 0,
        })
    }

    /// Returns the request's own command, if it cancels a single order.
    fn single(&self) -> Option<&api::Command> {
        self.commands.first().filter(|command| matches!(command.body, Some(Body::CancelOrder(_))))
    }

    fn covers(&self, order: &Order) -> bool {
        let api::NewOrder { account_id, market_id, .. } = order.terms;
        let side = order.terms.side();
        self.commands.iter().any(|command| match &command.body {
            Some(Body::MassCancel(it)) => {
                it.account_id == account_id
                    && [0, market_id].contains(&it.market_id)
                    && [Side::Unspecified, side].contains(&it.side())
            }
            Some(Body::MassQuote(it)) if order.is_quote && it.account_id == account_id => {
                let size = |quote: &api::Quote| if side == Side::Buy { quote.bid_quantity } else { quote.ask_quantity };
                let quote = it.quotes.iter().find(|quote| quote.market_id == market_id);
                quote.map_or(it.cancel_others, |quote| size(quote) == Some(0))
            }
            _ => false,
        })
    }
}

fn cancel_by_id(order: &Order) -> api::Command {
    let reference = api::OrderReference { reference: Some(Reference::OrderId(order.id)) };
    let body = Body::CancelOrder(api::CancelOrder { account_id: order.terms.account_id, order: Some(reference) });
    api::Command { id: id_to_bytes(random_id()), linked: false, body: Some(body) }
}

impl Orders {
    /// Cancels the open orders that the queued cancellations cover. After a failure, they are cancelled in their turn.
    pub(super) async fn cancel_ahead(&mut self) {
        let (cache, reported) = (&self.reporter.cache, self.reporter.cursor.reported);
        let mut commands = Vec::new();
        // Each request with the number of commands that it has added.
        let mut senders = Vec::new();
        for request in self.queue.iter_mut().filter(|request| matches!(request.progress, Progress::Submitted(_))) {
            let Some(cancellation) = &mut request.cancellation else { continue };
            let (first, room) = (commands.len(), ORDERS_MAX - commands.len());
            if let Some(command) = cancellation.single().cloned() {
                // The order may have been accepted since the request arrived.
                let order =
                    request.order.as_ref().and_then(|it| cache.get(it.id).or(cache.by_cl_ord_id(&it.cl_ord_id)));
                if room > 0 && order.is_some_and(|order| order.open > 0 && self.cancelled_ahead.insert(order.id)) {
                    cancellation.sent_after = Some(reported);
                    commands.push(command);
                }
            } else {
                let orders =
                    cache.open().filter(|order| cancellation.covers(order) && self.cancelled_ahead.insert(order.id));
                commands.extend(orders.take(room).map(cancel_by_id));
            }
            senders.push((cancellation, commands.len() - first));
        }
        if commands.is_empty() {
            return;
        }
        match timeout(TIMEOUT, self.reporter.lookup.client.submit(api::SubmitRequest { commands })).await {
            Ok(Ok(response)) => {
                let mut results = response.results.iter();
                for (cancellation, count) in senders {
                    cancellation.cancelled +=
                        results.by_ref().take(count).filter(|it| it.rejection == 0).count() as u64;
                }
            }
            Ok(Err(error)) => tracing::warn!(%error, "failed to cancel orders ahead of delayed requests"),
            Err(_) => tracing::warn!("failed to cancel orders ahead of delayed requests: no response in time"),
        }
    }
}
