//! Commands that require several permissions at once, which testing one role on one scope cannot reveal.

use std::collections::BTreeMap;

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::right::Over;

use super::samples::{Objects, every_command};
use super::{channel, grant, kind, set_role};
use crate::api::certificates::TestPki;
use crate::api::node::{TestNode, command};
use crate::api::production::SUPPLIER;

/// The permissions of each command that requires more than one, keyed by table row.
pub type CompoundPermissions = BTreeMap<String, Vec<pb::Right>>;

pub async fn together(node: &TestNode, pki: &TestPki, objects: &Objects) -> CompoundPermissions {
    let receipt = Some(pb::PurchaseReceipt { from_account_id: SUPPLIER, ..Default::default() });
    let receive = pb::ReceivePurchase {
        purchase_id: objects.purchase,
        quantity: 1_000_000,
        receipt,
        earlier_receipt_sequence: 0,
        refuse_ambiguous: false,
    };
    let forms = [("ReceivePurchase with a receipt".to_owned(), Body::ReceivePurchase(receive))];
    let bodies = forms.into_iter().chain(every_command(objects).into_iter().map(|body| (kind(&body), body)));
    let mut found = CompoundPermissions::new();
    for (index, (row, body)) in bodies.enumerate() {
        let rights = required_permissions(node, pki, &format!("sender-{index}"), &body).await;
        if rights.len() > 1 {
            found.insert(row, rights);
        }
    }
    found
}

/// Returns the permissions that a command requires. Grants each permission that a rejection names until none is
/// missing, then checks that each one is necessary.
async fn required_permissions(node: &TestNode, pki: &TestPki, principal: &str, body: &Body) -> Vec<pb::Right> {
    // Let the principal read everything, because a denial names the owner of a resource only to a caller that may read
    // that owner.
    grant(node, principal, pb::Role::Reader, Over::Everything(true)).await;
    let commands = pb::command_service_client::CommandServiceClient::new(channel(pki, principal, node));
    let missing = async || {
        let response = commands.clone().execute(pb::ExecuteRequest { command: Some(command(body.clone())) }).await;
        response.expect("the request succeeds").into_inner().result.expect("a result").right_missing
    };
    let mut rights = Vec::new();
    while let Some(right) = missing().await {
        assert!(!rights.contains(&right), "{right:?} was granted for {body:?}");
        set_role(node, principal, right, true).await;
        rights.push(right);
    }
    // The loop above has already shown that the last permission is necessary.
    for &right in rights.iter().rev().skip(1) {
        set_role(node, principal, right, false).await;
        assert_eq!(missing().await, Some(right), "{body:?}");
        set_role(node, principal, right, true).await;
    }
    rights
}

/// Returns the table cell that lists the scopes on which `role` is required.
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
