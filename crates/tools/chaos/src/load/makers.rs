//! Manufacturing clients. They receive, move, adjust and scrap parts, take work orders through all their states, and
//! sell the products to traders. They all use one location, so they compete for the same stock.

use std::collections::VecDeque;

use api::command::Body;
use tokio::time::sleep;

use super::super::fixture::{self, PLANT, PRODUCT_MARKET};
use super::{TRADE_PERIOD, Trader};
use counterfoil_client::api;
use counterfoil_devcluster::FixturePlant;

/// The maximum number of open work orders per client. Beyond it, the oldest are cancelled or closed.
const OPEN_ORDERS: usize = 64;
/// The price of one product.
const PRODUCT_PRICE: u64 = 100;

impl Trader {
    /// Moves stock, makes products and sells them.
    pub(super) async fn make(mut self, number: u64) {
        let mut orders: VecDeque<u64> = VecDeque::new();
        // The work order to which the previous command issued materials. The next command returns some of them, because
        // later the work order rarely has any left to return.
        let mut issued = None;
        while self.is_running() {
            let body = match (issued.take(), self.random.below(16)) {
                (Some(order), _) => Self::give_back(order, 1),
                (_, 0 | 1) => self.stock(),
                (_, 2..=4) => {
                    let (quantity, backflush) = (1 + self.random.below(20), self.random.below(2) == 0);
                    PLANT.create(quantity, backflush)
                }
                (_, 5) => self.sale(number),
                _ => self.work(&mut orders),
            };
            let is_issue = matches!(body, Body::IssueMaterials(_));
            let command = self.command(body);
            let results = self.submit(vec![command]).await;
            for order in results.into_iter().filter_map(|result| result.work_order) {
                issued = is_issue.then_some(order.work_order_id);
                let ended = [api::WorkOrderState::Closed, api::WorkOrderState::Cancelled].contains(&order.state());
                orders.retain(|known| *known != order.work_order_id);
                if !ended {
                    orders.push_back(order.work_order_id);
                }
            }
            sleep(TRADE_PERIOD).await;
        }
    }

    /// Returns a random command for one of the open work orders.
    fn work(&mut self, orders: &mut VecDeque<u64>) -> Body {
        use api::WorkOrderChange as Change;
        if orders.len() > OPEN_ORDERS
            && let Some(oldest) = orders.pop_front()
        {
            let change = if self.random.below(2) == 0 { Change::Cancel } else { Change::Close };
            return FixturePlant::set(oldest, change);
        }
        if orders.is_empty() {
            return PLANT.create(1, true);
        }
        let work_order_id = orders[self.random.below(orders.len() as u64) as usize];
        match self.random.below(12) {
            0..=2 => {
                let partial = self.random.below(2) == 0;
                Body::ReleaseWorkOrder(api::ReleaseWorkOrder { work_order_id, partial })
            }
            3 | 4 => Body::IssueMaterials(api::IssueMaterials { work_order_id, materials: Vec::new() }),
            5..=7 => FixturePlant::complete(work_order_id, 1 + self.random.below(8)),
            8 => Self::give_back(work_order_id, 1 + self.random.below(3)),
            9 => {
                FixturePlant::set(work_order_id, if self.random.below(2) == 0 { Change::Hold } else { Change::Resume })
            }
            10 => FixturePlant::set(work_order_id, Change::Cancel),
            _ => FixturePlant::set(work_order_id, Change::Close),
        }
    }

    fn give_back(work_order_id: u64, quantity: u64) -> Body {
        let material = Some(api::Material { component_id: PLANT.plain, quantity, lot: String::new() });
        Body::ReturnMaterials(api::ReturnMaterials { work_order_id, material })
    }

    /// Returns a random stock command for one of the parts.
    fn stock(&mut self) -> Body {
        let asset_id = if self.random.below(2) == 0 { PLANT.tracked } else { PLANT.plain };
        let quantity = 1 + self.random.below(40);
        let (location_id, lot, reason) = (PLANT.shelf, String::new(), "DRILL".to_owned());
        match self.random.below(6) {
            0 | 1 => PLANT.receive(asset_id, quantity),
            2 => {
                let there = self.random.below(2) == 0;
                let (from_location_id, to_location_id) =
                    if there { (PLANT.shelf, PLANT.yard) } else { (PLANT.yard, PLANT.shelf) };
                Body::MoveStock(api::MoveStock { from_location_id, to_location_id, asset_id, quantity, lot })
            }
            3 => Body::ScrapStock(api::ScrapStock { location_id, asset_id, quantity, lot, reason }),
            4 => {
                let difference = quantity as i64 - 20;
                let difference = if difference == 0 { 1 } else { difference };
                Body::AdjustStock(api::AdjustStock {
                    location_id,
                    asset_id,
                    difference,
                    lot,
                    reason,
                    require_lot: false,
                })
            }
            _ => {
                let to_account_id = PLANT.issuer;
                Body::IssueStock(api::IssueStock {
                    location_id,
                    asset_id,
                    quantity,
                    to_account_id,
                    lot,
                    order_line: None,
                })
            }
        }
    }

    /// Returns an order in the product market: a sell by the output location, or a buy by a trader.
    fn sale(&mut self, number: u64) -> Body {
        let (account_id, side) = match self.random.below(2) {
            0 => (PLANT.yard, api::Side::Sell),
            _ => (fixture::trader(number), api::Side::Buy),
        };
        Body::NewOrder(api::NewOrder {
            account_id,
            market_id: PRODUCT_MARKET,
            side: side.into(),
            quantity: 1 + self.random.below(5),
            pricing: Some(api::new_order::Pricing::LimitPrice(PRODUCT_PRICE)),
            ..api::NewOrder::default()
        })
    }
}
