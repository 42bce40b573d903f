//! Commands that take several rights at once, which no single role over a single thing shows.

use std::collections::BTreeMap;

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::right::Over;

use super::asked::{Things, every_command};
use super::{OTHER_MARKET, channel, grant, kind, set_role};
use crate::api::certificates::Known;
use crate::api::node::{TestNode, command};
use crate::api::production::SUPPLIER;

/// The rights of each command that takes more than one, by its row in the table.
pub type Together = BTreeMap<String, Vec<pb::Right>>;

pub async fn together(node: &TestNode, known: &Known, things: &Things) -> Together {
    let receipt = Some(pb::PurchaseReceipt { from_account_id: SUPPLIER, ..Default::default() });
    let receive = pb::ReceivePurchase { purchase_id: things.purchase, quantity: 1_000_000, receipt };
    let forms = [("ReceivePurchase with a receipt".to_owned(), Body::ReceivePurchase(receive))];
    let bodies = forms.into_iter().chain(every_command(things).into_iter().map(|body| (kind(&body), body)));
    let mut found = Together::new();
    for (place, (row, body)) in bodies.enumerate() {
        let rights = taken(node, known, &format!("sender-{place}"), &body).await;
        if rights.len() > 1 {
            found.insert(row, rights);
        }
    }
    found
}

/// What a command takes: whatever a refusal names is granted until there is none, and each is missed when it is withdrawn.
async fn taken(node: &TestNode, known: &Known, principal: &str, body: &Body) -> Vec<pb::Right> {
    // Without any role nothing reaches the ledger.
    grant(node, principal, pb::Role::Reader, Over::MarketId(OTHER_MARKET)).await;
    let commands = pb::command_service_client::CommandServiceClient::new(channel(known, principal, node));
    let missing = async || {
        let answer = commands.clone().execute(pb::ExecuteRequest { command: Some(command(body.clone())) }).await;
        answer.expect("taken").into_inner().result.expect("a result").right_missing
    };
    let mut rights = Vec::new();
    while let Some(right) = missing().await {
        assert!(!rights.contains(&right), "{right:?} was granted for {body:?}");
        set_role(node, principal, right, true).await;
        rights.push(right);
    }
    // The last one was missed when it alone was not there.
    for &right in rights.iter().rev().skip(1) {
        set_role(node, principal, right, false).await;
        assert_eq!(missing().await, Some(right), "{body:?}");
        set_role(node, principal, right, true).await;
    }
    rights
}

/// All that one role has to be over, in words.
pub fn cell(rights: &[pb::Right], role: pb::Role) -> String {
    let words = rights.iter().filter(|right| right.role() == role).map(|right| match right.over {
        Some(Over::AccountId(SUPPLIER)) => "the supplier's account",
        Some(Over::AccountId(_)) => "the account",
        Some(Over::MarketId(_)) => "the market",
        Some(Over::PlantId(_)) => "the plant",
        _ => "everything",
    });
    words.collect::<Vec<_>>().join(" and ")
}
