//! Properties of generated commands of every kind.

use std::collections::BTreeSet;

use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_vocabulary::command::{
    ApprovalPolicy, Body, Command, DecideRequest, Decision, PaymentThreshold, SetApprovalPolicy, SignIn,
};
use counterfoil_vocabulary::rules::{LEVEL_FIRST, LEVEL_NEWEST};
use counterfoil_vocabulary::types::{
    Amount, AssetId, CommandId, PrincipalId, PrincipalName, Sequence, Text, Timestamp,
};
use prost::Message as _;

use crate::convert::ToWire;
use crate::convert::command::command;
use crate::shape::Shaped as _;
use crate::v1 as pb;

fn generated(seed: u64) -> Vec<Command> {
    let mut generator = Generator::new(seed);
    generator.swarm.fractions = true;
    let mut session = Session::with(generator).unaudited();
    let rng = &mut Rng::new(seed);
    // The commands that enable access control are generated but not applied.
    session.generator.access_preamble(rng, &session.fold);
    for _ in 0..100 {
        let sent = session.generator.access_proposals(rng, &session.fold).remove(0);
        if !matches!(sent.commands[..], [Command { body: Body::SetAccess(_), .. }]) {
            session.propose(sent.time, sent.commands);
        }
    }
    let command = |body| Command { id: CommandId(u128::from(seed) + 1), linked: false, body, annotations: None };
    session.generator.sent.into_iter().chain(of_approvals_and_sign_ins(rng).map(command)).collect()
}

fn of_approvals_and_sign_ins(rng: &mut Rng) -> [Body; 3] {
    let name = PrincipalName::new("sso:ann").unwrap();
    let threshold = PaymentThreshold { asset: AssetId(1), amount: Amount(rng.below(3) as i64) };
    let policy = ApprovalPolicy {
        access_changes: rng.chance(80),
        forced_postings: rng.chance(50),
        trade_corrections: rng.chance(50),
        credit_limits: rng.chance(50),
        payment_thresholds: Vec::from_iter(rng.chance(50).then_some(threshold)),
        automated_payers: Vec::from_iter(rng.chance(50).then_some(name)),
        lifetime: rng.below(3) as u32,
    };
    let (request, decision) = (Sequence(rng.between(1, 9)), *rng.pick(&[Decision::Approve, Decision::Decline]));
    let (groups, issued_at) = ((1..=rng.below(3) as u32).map(PrincipalId).collect(), Timestamp(rng.between(1, 9)));
    [
        Body::SetApprovalPolicy(Box::new(SetApprovalPolicy { policy })),
        Body::DecideRequest(Box::new(DecideRequest { request, decision, comment: Text::cut("agreed") })),
        Body::SignIn(Box::new(SignIn {
            issuer: Text::cut("issuer"),
            subject: Text::cut("7"),
            name,
            groups,
            issued_at,
        })),
    ]
}

#[test]
fn every_kind_of_command_round_trips() {
    let mut kinds = BTreeSet::from(["AddAuditEntry", "CarryOverValue"]);
    for original in (0..200).flat_map(generated) {
        // The generator also produces commands that validation refuses.
        if let Ok(converted) = command(&original.to_wire()) {
            assert_eq!(converted, original);
            kinds.insert(original.body.name());
        }
    }
    let missing: Vec<_> = Body::VARIANTS.iter().filter(|(_, name)| !kinds.contains(name)).collect();
    assert!(missing.is_empty(), "not generated: {missing:?}");
}

/// Returns the level that a command requires for an id that it omits. Options describe only the fields that are sent,
/// and an older server refuses such a command itself.
fn level_of_omitted_id(wire: &pb::Command) -> u32 {
    use pb::command::Body as Wire;
    match &wire.body {
        Some(
            Wire::CreateAccount(pb::CreateAccount { account_id: 0, .. })
            | Wire::CreateAsset(pb::CreateAsset { asset_id: 0, .. })
            | Wire::CreateMarket(pb::CreateMarket { market_id: 0, .. })
            | Wire::DefinePlant(pb::DefinePlant { plant_id: 0, .. }),
        ) => 4,
        _ => LEVEL_FIRST,
    }
}

/// The server names a field that is too new by the protobuf options, and refuses a command by [`Command::since`].
#[test]
fn protobuf_options_and_the_core_agree_on_levels() {
    let mut disagreements = BTreeSet::new();
    for original in (0..200).flat_map(generated) {
        // A text key raises the level, but uses the same field as a binary id.
        let wire = pb::Command { id: original.id.to_wire(), ..original.to_wire() };
        let Ok(converted) = command(&wire) else { continue };
        let encoded = wire.encode_to_vec();
        let is_supported = |level: &u32| pb::Command::SHAPE.first_unsupported(&encoded, *level).is_none();
        let from_options = (level_of_omitted_id(&wire)..=LEVEL_NEWEST).find(is_supported);
        if from_options != Some(converted.since()) {
            disagreements.insert((converted.body.name(), converted.since(), from_options));
        }
    }
    assert!(disagreements.is_empty(), "command, level in the core, level in the options: {disagreements:?}");
}
