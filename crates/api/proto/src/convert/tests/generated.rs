//! Properties of generated commands of every kind.

use std::collections::BTreeSet;

use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;
use counterfoil_vocabulary::command::{Body, Command};
use counterfoil_vocabulary::rules::{LEVEL_FIRST, LEVEL_NEWEST};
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
    session.generator.sent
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

/// Clients refuse a command by the levels in the protobuf options, and the server by [`Command::since`].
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
