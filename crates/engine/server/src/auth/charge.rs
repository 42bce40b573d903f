//! The cost of a request with commands to its caller's rate limit.

use std::sync::Arc;

use crate::auth::authenticate::Caller;
use crate::auth::quota::Quota;
use crate::errors::ApiError;
use counterfoil_core::command::{MassQuote, Transaction};
use counterfoil_proto::v1 as pb;

/// The amount of a gateway session's data that counts as one command.
const DATA_BYTES_PER_COMMAND: usize = 1_024;

/// What a request was charged before its commands ran.
#[derive(Debug, Default)]
pub enum Charge {
    /// The caller has no limits.
    #[default]
    Nothing,
    /// This number of commands.
    Commands(usize),
    /// The request only cancels orders, so it is exempt.
    Cancels(ExemptCancels),
}

/// Cancellations that count as futile unless their results show otherwise. They are charged when this value is dropped,
/// so a caller cannot avoid the charge by abandoning its request.
#[derive(Debug)]
pub struct ExemptCancels {
    quota: Arc<Quota>,
    futile: usize,
}

impl Drop for ExemptCancels {
    fn drop(&mut self) {
        self.quota.charge_futile_cancels(self.futile);
    }
}

/// What only the results of a request show.
#[derive(Debug, Clone, Copy)]
pub struct Usage {
    /// The number of commands, where a command on a transaction counts once per leg.
    pub legs: usize,
    /// The number of commands that were new and had an effect.
    pub effective: usize,
}

impl Charge {
    /// Returns the cost of a request.
    #[must_use]
    pub fn of(wire: &[pb::Command], caller: &Caller) -> Self {
        match caller.quota().filter(|quota| quota.limits_commands()) {
            None => Self::Nothing,
            Some(quota) if wire.iter().all(is_cancel) && quota.exempts_cancels() => {
                Self::Cancels(ExemptCancels { quota: Arc::clone(quota), futile: wire.len() })
            }
            Some(_) => Self::Commands(wire.iter().map(rate_limit_cost).sum()),
        }
    }

    /// Charges the caller.
    ///
    /// # Errors
    /// Returns [`ApiError::Overloaded`] if the caller is over its rate limit.
    pub fn take(&self, caller: &Caller) -> Result<(), ApiError> {
        match self {
            Self::Commands(count) => caller.take(*count),
            Self::Nothing | Self::Cancels(_) => Ok(()),
        }
    }

    /// Charges the rest, once the results are known.
    pub fn settle(self, caller: &Caller, usage: Usage) {
        match self {
            Self::Commands(count) if usage.legs > count => caller.charge(usage.legs - count),
            Self::Cancels(mut cancels) => cancels.futile -= usage.effective,
            Self::Commands(_) | Self::Nothing => {}
        }
    }
}

/// Returns whether a command can only cancel orders.
fn is_cancel(wire: &pb::Command) -> bool {
    let only_cancels = |it: &pb::Quote| it.bid_quantity.max(it.ask_quantity).unwrap_or_default() == 0;
    match &wire.body {
        Some(pb::command::Body::CancelOrder(_) | pb::command::Body::MassCancel(_)) => true,
        Some(pb::command::Body::MassQuote(it)) => !it.reset_protection && it.quotes.iter().all(only_cancels),
        _ => false,
    }
}

/// Returns the number of commands that a command counts as. Each leg of a transaction costs as much as a transfer, and
/// each market of a mass quote as much as an order.
fn rate_limit_cost(wire: &pb::Command) -> usize {
    match &wire.body {
        Some(pb::command::Body::Transaction(transaction)) => transaction.legs.len().clamp(1, Transaction::LEGS_MAX),
        Some(pb::command::Body::MassQuote(it)) => it.quotes.len().clamp(1, MassQuote::MARKETS_MAX),
        Some(pb::command::Body::UpdateGatewaySession(update)) => 1 + update.data.len() / DATA_BYTES_PER_COMMAND,
        _ => 1,
    }
}
