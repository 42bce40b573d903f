//! Checks each trader's profit and loss (P&L) against the change in value of its balances.

use counterfoil_client::{Client, ClientError, api};
use counterfoil_core::types::Side;
use serde::Serialize;

use crate::stage::{MONEY, SHARES, Stage};

/// One trader's result, in quote units. The field names are the keys of the JSON output.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Profit {
    /// The trader's account.
    pub account_id: u64,
    /// The realised plus the unrealised P&L, minus fees, according to `ListPositions`.
    pub net: i64,
    /// The change in value of the account's balances, at the market's last price.
    pub balance_change: i64,
}

impl Profit {
    /// Returns whether the P&L equals the change in value.
    #[must_use]
    pub const fn matches_balances(&self) -> bool {
        self.net == self.balance_change
    }
}

/// Returns the result of each trader. The market must be idle.
pub(crate) async fn of_traders(client: &Client, stage: &Stage) -> Result<Vec<Profit>, ClientError> {
    let market_id = stage.market_id();
    let mark = client.get_book(api::GetBookRequest { market_id, depth: 1, consistency: None }).await?.last_price;
    let mut profits = Vec::new();
    for account_id in stage.trader_account_ids() {
        let request = api::ListPositionsRequest { account_id, market_id, ..Default::default() };
        let positions = client.list_positions(request).await?.positions;
        let balances = client.list_balances(api::ListBalancesRequest { account_id, ..Default::default() }).await?;
        let change = |side, initial: u64| {
            let balance = balances.balances.iter().find(|it| it.asset_id == stage.held_asset_id(side));
            balance.map_or(0, |it| it.posted).saturating_sub_unsigned(initial)
        };
        let shares_value = change(Side::Sell, SHARES).saturating_mul(mark.cast_signed());
        let net = positions.first().map_or(0, |it| it.realised.saturating_add(it.unrealised).saturating_sub(it.fees));
        profits.push(Profit { account_id, net, balance_change: change(Side::Buy, MONEY).saturating_add(shares_value) });
    }
    Ok(profits)
}
