//! Production workload for a later feature level: delivery of planned goods, stock write-offs and the resulting
//! shortages.

use super::production::{CART, SHELF, WHEEL, YARD, receive, release_all};
use super::{ISSUER, code, plain, planning, transfer};
use counterfoil_core::command::{Body, Command, CountStock, ReceiveStock, TransferMode};
use counterfoil_core::types::{AccountId, Quantity, Sequence};

/// Returns commands that firm plans, deliver goods, and count zero wheels although work orders have reserved some.
/// Their events must directly follow the event `last`, with no expiry in between.
pub fn write_off(last: Sequence) -> Vec<Command> {
    let mut bodies = planning::setup(last.0);
    bodies.extend(planning::firm(last.0, last.0 + bodies.len() as u64));
    let (quantity, lot) = (Quantity(9), None);
    bodies.push(Body::from(ReceiveStock { location: YARD, asset: CART, quantity, from: ISSUER, lot }));
    bodies.push(Body::Transfer(transfer(YARD, AccountId(1), CART, 3, TransferMode::Immediate)));
    bodies.extend(release_all());
    let (counted, reason) = (Quantity(0), code("STOCKTAKING"));
    bodies.push(Body::CountStock(CountStock {
        location: SHELF,
        asset: WHEEL,
        counted,
        lot,
        reason,
        require_lot: false,
    }));
    bodies.extend(release_all());
    bodies.push(receive(WHEEL, 100_000));
    let ids = (1_u128 << 121) + (u128::from(last.0) << 8)..;
    bodies.into_iter().zip(ids).map(|(body, id)| plain(id, body)).collect()
}
