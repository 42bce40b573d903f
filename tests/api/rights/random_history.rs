//! Seeded random roles and histories of payments, trading and production.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::right::Over;
use tonic::transport::Channel;

use super::samples::leg_by_number;
use super::{channel, grant, grant_all_roles, grant_prefix};
use crate::api::certificates::TestPki;
use crate::api::node::{AAPL, ANN, BOB, FEES, FUNDS, ISSUER, MARKET, TIMEOUT, TestNode, USD};
use crate::api::node::{account, command, order, set_up, transfer};
use crate::api::planning::line;
use crate::api::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, WORKS, YARD, act, market, stock};

const CAT: u64 = 12;
/// The location of the second plant.
const DEPOT: u64 = 104;
pub const ACCOUNTS: [u64; 10] = [ISSUER, FEES, ANN, BOB, CAT, SHELF, YARD, WORKS, SUPPLIER, DEPOT];
const TRADERS: [u64; 3] = [ANN, BOB, CAT];
/// Each location with its plant.
pub const LOCATIONS: [(u64, u32); 3] = [(SHELF, PLANT), (YARD, PLANT), (DEPOT, 2)];
pub const PLANTS: [u32; 2] = [PLANT, 2];
/// The second market trades glue, which is lot-tracked.
pub const MARKETS: [u32; 2] = [MARKET, 2];

/// The reference of every transaction.
pub const REFERENCE: &str = "INV-7";

const STEPS: usize = 140;
const RANDOM_PRINCIPALS: usize = 5;

/// A principal and the scopes on which it has a role. A role on an account may be granted through a name prefix.
pub struct Principal {
    pub channel: Channel,
    pub scopes: Vec<Over>,
}

/// A random history, and the principals that read it.
pub struct History {
    pub principals: Vec<Principal>,
    /// The ids of all transfers and reversals, including rejected ones.
    pub transfers: Vec<Bytes>,
    /// The ids of all accepted transactions and reversals of transactions.
    pub transactions: Vec<Bytes>,
    /// The sequence of the last event, which is visible to every principal.
    pub last: u64,
}

struct Generator<'a> {
    node: &'a TestNode,
    rng: Rng,
    history: History,
}

/// Creates a history on an empty node.
pub async fn generate(node: &TestNode, pki: &TestPki, seed: u64) -> History {
    let history = History { principals: Vec::new(), transfers: Vec::new(), transactions: Vec::new(), last: 0 };
    let mut generator = Generator { node, rng: Rng::new(seed), history };
    generator.set_up().await;
    generator.grant_roles(pki).await;
    for step in 0..STEPS {
        match generator.rng.below(10) {
            0..=2 => generator.pay().await,
            3..=6 => generator.trade().await,
            7 => generator.move_stock().await,
            8 => generator.manufacture(step).await,
            _ => generator.plan(step).await,
        }
        if step % 7 == 0 {
            generator.transact().await;
        }
    }
    generator.let_a_hold_expire().await;
    let kind = pb::AssetKind::Currency.into();
    let end = pb::CreateAsset { asset_id: 99, code: "END".to_owned(), scale: 2, kind };
    let last = node.accept(command(Body::CreateAsset(end))).await.position.expect("a position").sequence;
    History { last, ..generator.history }
}

/// Returns the sequence of an accepted command's first event, which is the id of what it created.
fn created(result: &pb::CommandResult) -> Option<u64> {
    result.position.filter(|_| result.rejection == 0).map(|position| position.sequence)
}

impl Generator<'_> {
    async fn set_up(&self) {
        let node = self.node;
        grant_all_roles(node).await;
        set_up(node).await;
        stock(node).await;
        node.submit(vec![account(CAT, false), account(DEPOT, false)]).await;
        for account_id in ACCOUNTS {
            let name = format!("account-{account_id}:main");
            act(node, Body::DescribeAccount(pb::DescribeAccount { account_id, name, ..Default::default() })).await;
        }
        let plant = pb::DefinePlant {
            plant_id: PLANTS[1],
            name: "EAST".to_owned(),
            production_account_id: WORKS,
            scrap_account_id: WORKS,
            adjustment_account_id: WORKS,
            location_ids: vec![DEPOT],
        };
        act(node, Body::DefinePlant(plant)).await;
        act(node, market(MARKETS[1], "GLUE/USD", GLUE)).await;
        for asset in [USD, AAPL] {
            act(node, Body::Transfer(transfer(ISSUER, CAT, asset, FUNDS))).await;
        }
        for (location_id, _) in LOCATIONS {
            for (asset_id, lot) in [(WHEEL, ""), (GLUE, "G-3")] {
                let lot = lot.to_owned();
                let goods = pb::ReceiveStock { location_id, asset_id, quantity: 500, from_account_id: SUPPLIER, lot };
                act(node, Body::ReceiveStock(goods)).await;
            }
        }
    }

    /// Creates a principal for each kind of scope, and some with random combinations.
    async fn grant_roles(&mut self, pki: &TestPki) {
        let mut assignments: Vec<Vec<Over>> =
            [FEES, BOB, SHELF, WORKS, SUPPLIER].iter().map(|id| vec![Over::AccountId(*id)]).collect();
        assignments.extend([vec![Over::PlantId(PLANT)], vec![Over::MarketId(MARKET)]]);
        for _ in 0..RANDOM_PRINCIPALS {
            let accounts = ACCOUNTS.into_iter().map(Over::AccountId);
            let all = accounts.chain(PLANTS.map(Over::PlantId)).chain(MARKETS.map(Over::MarketId));
            let mut scopes: Vec<Over> = all.filter(|_| self.rng.chance(35)).collect();
            if scopes.is_empty() {
                scopes.push(Over::AccountId(ANN));
            }
            assignments.push(scopes);
        }
        for (number, scopes) in assignments.into_iter().enumerate() {
            let name = format!("principal-{number}");
            for over in &scopes {
                let writer = if matches!(over, Over::PlantId(_)) { pb::Role::Planner } else { pb::Role::Trader };
                let role = *self.rng.pick(&[pb::Role::Reader, writer, writer]);
                match over {
                    Over::AccountId(id) if self.rng.chance(50) => {
                        grant_prefix(self.node, &name, role, &format!("account-{id}")).await;
                    }
                    _ => grant(self.node, &name, role, *over).await,
                }
            }
            self.history.principals.push(Principal { channel: channel(pki, &name, self.node), scopes });
        }
    }

    /// Sends a command, sometimes as a random principal. If that principal is denied, the administrator sends it again.
    /// Half of the commands have a text key.
    async fn send(&mut self, body: Body) -> pb::CommandResult {
        let mut senders = vec![self.node.channel.clone()];
        if self.rng.chance(40) {
            senders.push(self.rng.pick(&self.history.principals).channel.clone());
        }
        loop {
            let mut client = CommandServiceClient::new(senders.pop().expect("the administrator is never denied"));
            let mut command = command(body.clone());
            if self.rng.chance(50) {
                // Every principal may use a UUID as its key.
                command.id = format!("{:012x}4000a{:015x}", 0, self.rng.next() >> 4).into();
            }
            let request = pb::ExecuteRequest { command: Some(command) };
            let result = client.execute(request).await.expect("a response").into_inner().result.expect("a result");
            if matches!(body, Body::Transfer(_) | Body::ReverseTransfer(_)) {
                self.history.transfers.push(result.id.clone());
            }
            if result.rejection() != pb::Rejection::NotAllowed {
                return result;
            }
        }
    }

    /// Sends a transfer or a hold, which may then be posted, voided or reversed.
    async fn pay(&mut self) {
        let (debit, credit) = (*self.rng.pick(&[ISSUER, ANN, BOB, CAT]), *self.rng.pick(&[FEES, ANN, BOB, CAT]));
        let payment = pb::Transfer { pending: self.rng.chance(70), ..transfer(debit, credit, USD, 100) };
        let transfer_id = self.send(Body::Transfer(payment.clone())).await.id;
        if payment.pending {
            let end = match self.rng.below(5) {
                0 => return,
                1 | 2 => Body::VoidPending(pb::VoidPending { transfer_id: transfer_id.clone() }),
                _ => Body::PostPending(pb::PostPending {
                    transfer_id: transfer_id.clone(),
                    amount: 60,
                    full_amount: false,
                }),
            };
            self.send(end).await;
        }
        if self.rng.chance(50) {
            let back = Some(transfer(credit, debit, USD, 10));
            self.send(Body::ReverseTransfer(pb::ReverseTransfer { original_id: transfer_id, transfer: back })).await;
        }
    }

    /// Sends a transaction with two legs. It may be captured, voided and reversed.
    async fn transact(&mut self) {
        let legs =
            (0..2).map(|_| leg_by_number(*self.rng.pick(&[ISSUER, ANN, BOB]), *self.rng.pick(&[FEES, CAT]), 100));
        let (legs, pending, reference) = (legs.collect(), self.rng.chance(60), REFERENCE.to_owned());
        let id =
            self.send(Body::Transaction(pb::Transaction { legs, pending, reference, ..Default::default() })).await.id;
        self.history.transactions.push(id.clone());
        if pending {
            let (transaction_id, amounts, keep_pending) = (id.clone(), vec![60, 30], self.rng.chance(70));
            let post = pb::PostTransaction { transaction_id, amounts, keep_pending, ..Default::default() };
            self.send(Body::PostTransaction(Box::new(post))).await;
            if keep_pending && self.rng.chance(50) {
                self.send(Body::VoidTransaction(pb::VoidTransaction {
                    transaction_id: id.clone(),
                    memo: String::new(),
                }))
                .await;
            }
        }
        if self.rng.chance(50) {
            let (amounts, reference) = (vec![10, 0], REFERENCE.to_owned());
            let refund = pb::ReverseTransaction { original_id: id, amounts, reference, ..Default::default() };
            let id = self.send(Body::ReverseTransaction(Box::new(refund))).await.id;
            self.history.transactions.push(id);
        }
    }

    async fn trade(&mut self) {
        let (side, market_id) = (*self.rng.pick(&[pb::Side::Buy, pb::Side::Sell]), *self.rng.pick(&MARKETS));
        let sells_glue = market_id != MARKET && side == pb::Side::Sell;
        let account = if sells_glue { self.rng.pick(&LOCATIONS).0 } else { *self.rng.pick(&TRADERS) };
        let price = self.rng.below(4) + if side == pb::Side::Buy { 1_000 } else { 998 };
        let order = pb::NewOrder { market_id, ..order(account, side, 1 + self.rng.below(6), price) };
        self.send(Body::NewOrder(order)).await;
    }

    async fn move_stock(&mut self) {
        let (location_id, other) = (self.rng.pick(&LOCATIONS).0, self.rng.pick(&LOCATIONS).0);
        let (asset_id, quantity, lot) = (GLUE, 1 + self.rng.below(3), String::new());
        let body = match self.rng.below(3) {
            0 => Body::IssueStock(pb::IssueStock {
                location_id,
                asset_id,
                quantity,
                to_account_id: BOB,
                lot,
                order_line: None,
            }),
            1 => {
                let (from_location_id, to_location_id) = (location_id, other);
                Body::MoveStock(pb::MoveStock { from_location_id, to_location_id, asset_id, quantity, lot })
            }
            _ => {
                let (counted, reason) = (400 + self.rng.below(50), "COUNT".to_owned());
                Body::CountStock(pb::CountStock {
                    location_id,
                    asset_id: WHEEL,
                    counted,
                    lot,
                    reason,
                    require_lot: false,
                })
            }
        };
        self.send(body).await;
    }

    /// Creates a work order and takes it through some of its steps.
    async fn manufacture(&mut self, step: usize) {
        let (location_id, plant_id) = *self.rng.pick(&LOCATIONS);
        let order = pb::CreateWorkOrder {
            plant_id,
            product_id: CART,
            quantity: 1,
            location_id,
            output_id: location_id,
            start_day: 1,
            due_day: 9,
            ..Default::default()
        };
        let Some(work_order_id) = created(&self.send(Body::CreateWorkOrder(order)).await) else { return };
        let complete = pb::CompleteWorkOrder { work_order_id, good: 1, lot: format!("C-{step}"), ..Default::default() };
        let report =
            |operation| Body::ReportOperation(pb::ReportOperation { work_order_id, operation, good: 1, scrap: 0 });
        let steps = [
            Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false }),
            Body::IssueMaterials(pb::IssueMaterials { work_order_id, materials: Vec::new() }),
            report(0),
            report(1),
            Body::CompleteWorkOrder(complete),
        ];
        for body in steps.into_iter().take(1 + self.rng.below(12) as usize) {
            self.send(body).await;
        }
    }

    /// Creates a draft plan, or a customer order for glue. Sales and stock issues of glue count as deliveries of that
    /// order.
    async fn plan(&mut self, step: usize) {
        let (plant_id, name) = (*self.rng.pick(&PLANTS), format!("P-{step}"));
        let lines = vec![line(1, GLUE, 5, 20)];
        if self.rng.chance(50) {
            let customer_account_id = *self.rng.pick(&TRADERS);
            let order = pb::PlaceCustomerOrder { plant_id, customer_account_id, number: name, lines };
            self.send(Body::PlaceCustomerOrder(order)).await;
        } else if let Some(plan_id) = created(&self.send(Body::CreatePlan(pb::CreatePlan { plant_id, name })).await) {
            self.send(Body::SetPlanLines(pb::SetPlanLines { plan_id, set: lines, remove_line_ids: Vec::new() })).await;
        }
    }

    async fn let_a_hold_expire(&mut self) {
        // On a busy machine, a short timeout can expire before the transfer is applied. Double it until the transfer is
        // accepted.
        let mut timeout = Duration::from_millis(50);
        let transfer_id = loop {
            let at = SystemTime::now().duration_since(UNIX_EPOCH).expect("a time after 1970") + timeout;
            let hold = pb::Transfer { pending: true, expires_at: at.as_nanos() as u64, ..transfer(ANN, BOB, USD, 7) };
            let result = self.send(Body::Transfer(hold)).await;
            if result.rejection() != pb::Rejection::AlreadyExpired {
                break result.id;
            }
            timeout *= 2;
        };
        let expired = async {
            let request = pb::GetTransferRequest { transfer_id, consistency: None };
            loop {
                let response = self.node.queries().get_transfer(request.clone()).await.expect("the hold exists");
                if response.into_inner().state() == pb::TransferState::Expired {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        tokio::time::timeout(TIMEOUT, expired).await.expect("the hold expires");
    }
}
