//! Property tests of the archive's horizons, and tests of its steps.

use std::collections::BTreeMap;

use counterfoil_core::archive::{AcceptedLoss, ArchiveStep, EventRange, Horizons, Timeline, Volume};
use counterfoil_core::command::{Body, Command, CommandKey, Proposal, Receipt, ReceivePurchase, SetKeyWindow};
use counterfoil_core::event::{EventBody, Outcome, Record};
use counterfoil_core::rules::{ACCEPTED_LOSS_SINCE, ARCHIVE_SINCE, LEVEL_NEWEST};
use counterfoil_core::types::{CommandId, PrincipalId, Sequence, StockCause, Timestamp};
use counterfoil_core::{Decode as _, Encode as _, Rejection};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::{AccountingKind, Kind, VenueKind};

const STEPS: usize = 48;

/// The kinds of command that read the history, and the kinds that create the records that are read. Most sequences have
/// many of both.
const READ_HISTORY: [Kind; 12] = [
    Kind::Transfer,
    Kind::Pending,
    Kind::Post,
    Kind::Reverse,
    Kind::Chain,
    Kind::ReuseId,
    Kind::Limit,
    Kind::Venue(VenueKind::CancelTrade),
    Kind::Accounting(AccountingKind::Transaction),
    Kind::Accounting(AccountingKind::Hold),
    Kind::Accounting(AccountingKind::ChangeHold),
    Kind::Accounting(AccountingKind::Refund),
];

/// Runs a generated sequence without an archive. Many of its proposals repeat earlier ones.
fn generate(seed: u64, has_window: bool, has_access_control: bool) -> Bench {
    let mut generator = Generator::new(seed);
    // A session with fractional prices starts at the newest level.
    generator.swarm.fractions = true;
    if !seed.is_multiple_of(4) {
        generator.swarm.weights.extend(READ_HISTORY.map(|kind| (kind, 25)));
    }
    let (mut session, rng) = (Session::with(generator).unaudited(), &mut Rng::new(!seed));
    let mut preamble = vec![session.generator.command(set_window(has_window.then_some(0)))];
    if has_access_control {
        preamble.extend(session.generator.access_preamble(rng, &session.fold));
    }
    session.propose(session.generator.now, preamble);
    let setup = session.bench.proposals.len();
    for _ in 0..STEPS {
        if has_access_control {
            for sent in session.generator.access_proposals(rng, &session.fold) {
                session.propose_by(sent.by, sent.time, sent.commands);
            }
        } else {
            session.step(rng.next());
        }
        if rng.chance(40) {
            let (_, earlier) = rng.pick(&session.bench.proposals[setup..]).clone();
            let by = earlier.callers.first().map_or(PrincipalId(0), |run| run.by);
            session.propose_by(by, earlier.time, earlier.commands);
        }
    }
    session.bench
}

const fn set_window(seconds: Option<u32>) -> Body {
    Body::SetKeyWindow(SetKeyWindow { seconds })
}

/// Returns a random archive step, or none. The step may be invalid for the ledger's state, in which case the ledger
/// ignores it.
fn any_step(rng: &mut Rng, bench: &Bench) -> Option<ArchiveStep> {
    let volumes = bench.ledger.volumes();
    match rng.below(4) {
        0 if volumes.len() % 16 == 15 => Some(ArchiveStep::AddLostVolume(bench.next_volume())),
        0 => Some(ArchiveStep::AddVolume(bench.next_volume())),
        1 if !volumes.is_empty() => {
            let records = rng.pick(&volumes[volumes.len().saturating_sub(2)..]).last;
            let keys = if rng.chance(50) { rng.pick(volumes).last } else { bench.ledger.horizons().keys };
            Some(ArchiveStep::Advance(Horizons { records, keys }))
        }
        2 if !volumes.is_empty() => {
            let range = EventRange { first: rng.pick(volumes).first, last: rng.pick(volumes).last };
            Some(match rng.below(3) {
                0 => ArchiveStep::AcceptLoss(AcceptedLoss::new(range, &[range.last.0 as usize])),
                1 => ArchiveStep::AcceptLoss(AcceptedLoss::new(range, &[])),
                _ => ArchiveStep::Fork(Timeline { id: range.last.0.into(), parent_cluster: 1, first_retimed: None }),
            })
        }
        _ => None,
    }
}

/// The amounts posted and reversed, by command id and leg. If an id was reused after the key window, only its newest
/// use counts. A transfer counts as leg 0.
#[derive(Default)]
struct Reversals {
    posted: BTreeMap<(CommandId, u16), i64>,
    returned: BTreeMap<(CommandId, u16), i64>,
}

impl Reversals {
    /// Asserts that the totals in a reversal's events include only the newest use of the original's id.
    fn add(&mut self, record: &Record) {
        // A rejected command creates no transfer, so its id still names the earlier one.
        let origin = record.origin.filter(|_| record.events[0].body.rejection().is_none());
        if let Some(key) = origin.map(|it| it.key).filter(|key| *key == CommandKey::transfer(key.id)) {
            self.posted.retain(|(id, _), _| *id != key.id);
            self.returned.retain(|(id, _), _| *id != key.id);
        }
        let own = record.origin.map(|origin| origin.key.id).unwrap_or_default();
        let restored = record.view().restored_transaction();
        let mut total = |original, leg, posted: &BTreeMap<_, i64>| {
            let returned = self.returned.entry((original, leg)).or_default();
            *returned += if restored == Some(original) { -1 } else { 1 } * posted[&(own, leg)];
            assert!(posted.get(&(original, leg)).is_some_and(|amount| *returned <= *amount), "{record:?}");
            *returned
        };
        for body in record.view().bodies() {
            match body {
                EventBody::Transferred(it) if body.settled_transfer().is_some() => {
                    self.posted.insert((it.id, 0), it.transfer.amount.0);
                }
                EventBody::PendingPosted(it) => _ = self.posted.insert((it.transfer, 0), it.amount.0),
                EventBody::LegChanged(it) => _ = self.posted.insert((it.transaction, it.leg), it.posted.0),
                EventBody::TransferReversed(it) => {
                    let returned = total(it.original, 0, &self.posted);
                    assert_eq!(it.left.amount.0, self.posted[&(it.original, 0)] - returned);
                }
                EventBody::LegReversed(it) => assert_eq!(it.reversed.0, total(it.original, it.leg, &self.posted)),
                _ => {}
            }
        }
    }
}

/// A node that drops all history up to the horizons, and restarts now and then, gives the same results as a node that
/// keeps everything. If a command id is reused, reversals of its earlier use do not count against the new one.
#[test]
fn pruned_history_gives_identical_effects() {
    let mut seen = Coverage::default();
    for seed in 0..scaled(4_000) {
        let rng = &mut Rng::new(seed);
        let plain = generate(seed, rng.chance(70), rng.chance(30));
        let (mut full, mut pruned, mut reversals) = (Bench::new(), Bench::new(), Reversals::default());
        let mut uses = BTreeMap::new();
        for (stamp, proposal) in plain.proposals {
            let attached = if rng.chance(80) { full.records_to_attach(&proposal.commands) } else { Vec::new() };
            let proposal = Proposal { archive: any_step(rng, &full), attached, ..proposal };
            let logged = Proposal::from_bytes(&proposal.to_bytes()).unwrap();
            let (outcomes, first) = full.apply(stamp, proposal);
            let (pruned_outcomes, pruned_first) = pruned.apply(stamp, logged);
            assert_eq!(outcomes, pruned_outcomes, "seed {seed}");
            assert_eq!(full.records[first..], pruned.records[pruned_first..], "seed {seed}");
            assert_eq!(full.digest, pruned.digest, "seed {seed}");
            pruned.history.prune(pruned.ledger.horizons());
            if rng.chance(5) {
                pruned = Bench::restored_from(&pruned);
            }
            let live = outcomes.iter().filter(|it| **it == Outcome::IdReused { sequence: Sequence(0) });
            live.for_each(|_| seen.see("id of a live object"));
            for record in &full.records[first..] {
                reversals.add(record);
                seen.record(record);
                if record.origin.is_some_and(|origin| uses.insert(origin.key, record.sequence).is_some()) {
                    seen.see("id used again");
                }
            }
        }
        full.ledger.check_invariants().unwrap();
        full.check_every_change_was_marked();
    }
    let archived = format!("Rejected {}", Rejection::HistoryArchived);
    let cases =
        ["id of a live object", "id used again", "TransferReversed", "LegReversed", "TradeCancelled", &archived];
    seen.demand(scaled(100), cases);
}

/// Returns the events other than the valuation, and the value that enters, if a record prices earlier receipts.
fn late_cost(record: &Record) -> Option<(Vec<&EventBody>, i128)> {
    let events = record.view().bodies().filter(|body| !matches!(body, EventBody::StockValued(_)));
    let supplied = record.view().value_changes().filter(|it| it.cause == StockCause::Supplied);
    let is_late = matches!(record.events[0].body, EventBody::PurchaseReceived(_) | EventBody::PriceCorrected(_));
    is_late.then(|| (events.collect(), supplied.map(|it| it.change.value).sum()))
}

/// Returns whether a record has the result that a purchase must get if it names no receipt, and the sender of one is archived. A command
/// that refuses ambiguity is rejected. Any other command is assigned the archived receipt, as it is below feature level 5.
fn follows_unknown_sender(record: &Record, commands: &[Command], horizon: Sequence) -> bool {
    let command = commands.iter().find(|it| record.origin.is_some_and(|origin| origin.key.id == it.id));
    let Some(Body::ReceiveGoods(goods)) = command.map(|it| &it.body) else { return false };
    let Receipt::Purchase(receive @ ReceivePurchase { receipt: None, earlier_receipt: None, .. }) = &goods.receipt
    else {
        return false;
    };
    match &record.events[0].body {
        EventBody::PurchaseReceived(it) => {
            !receive.refuse_ambiguous && it.receipts.iter().flatten().any(|event| *event <= horizon)
        }
        other => receive.refuse_ambiguous && other.rejection() == Some(Rejection::ReceiptRequired),
    }
}

/// Without a key window, archiving changes no result until a command corrects an event that it names, apart from where the late price of an
/// archived receipt goes, and whether a purchase can leave such a receipt unnamed.
#[test]
fn archiving_changes_no_retry_and_no_reversal() {
    let mut archived_originals = 0;
    for seed in 0..scaled(2_000) {
        let (plain, rng) = (generate(seed, false, false), &mut Rng::new(seed));
        let (mut without, mut with) = (Bench::new(), Bench::new());
        let names_event = |command: &Command| match &command.body {
            Body::CancelTrade(_) | Body::CancelMovement(_) => true,
            Body::CorrectPrice(it) => matches!(it.goods, counterfoil_core::command::ReceivedGoods::Receipt(_)),
            _ => false,
        };
        for (stamp, proposal) in plain.proposals.into_iter().take_while(|(_, it)| !it.commands.iter().any(names_event))
        {
            let (archive, attached) = (any_step(rng, &with), with.records_to_attach(&proposal.commands));
            archived_originals += attached.iter().filter(|it| it.sequence <= with.ledger.horizons().records).count();
            let expected = without.apply(stamp, proposal.clone());
            let commands = proposal.commands.clone();
            assert_eq!(with.apply(stamp, Proposal { archive, attached, ..proposal }), expected, "seed {seed}");
            with.history.prune(with.ledger.horizons());
            let [ours, theirs] = [&with, &without].map(|bench| &bench.records[expected.1..]);
            assert_eq!(ours.len(), theirs.len(), "seed {seed}");
            if let Some(pair) = ours.iter().zip(theirs).find(|(ours, theirs)| ours != theirs) {
                let horizon = with.ledger.horizons().records;
                assert!(horizon > Sequence(0), "seed {seed}");
                if !follows_unknown_sender(pair.0, &commands, horizon) {
                    assert_eq!(late_cost(pair.0), late_cost(pair.1), "seed {seed}");
                    assert!(late_cost(pair.0).is_some(), "seed {seed}");
                }
                break;
            }
        }
    }
    assert!(archived_originals as u64 > scaled(500), "only {archived_originals} archived records were attached");
}

/// Returns a ledger at this level that has `events` events.
fn with_events(level: u32, events: u64) -> Bench {
    let mut bench = Bench::new();
    bench.raise(level);
    let command = |id: u64| Command::new(CommandId(id.into()), set_window(Some(0)));
    bench.propose(Timestamp(1), (1..=events).map(command).collect());
    bench
}

/// Returns the volume with this number, which has two segments and two events.
fn volume(number: u64) -> Volume {
    let (first, last) = (Sequence(2 * number + 1), Sequence(2 * number + 2));
    Volume { first_segment: 2 * number, end_segment: 2 * number + 2, first, last, ..Volume::default() }
}

fn add(volume: Volume) -> ArchiveStep {
    ArchiveStep::AddVolume(Box::new(volume))
}

fn advance(records: u64, keys: u64) -> ArchiveStep {
    ArchiveStep::Advance(Horizons { records: Sequence(records), keys: Sequence(keys) })
}

#[test]
fn steps_that_do_not_fit_are_ignored() {
    let mut old = with_events(ARCHIVE_SINCE - 1, 2);
    old.propose_step(add(volume(0)));
    assert_eq!(old.ledger.volumes(), []);

    let mut bench = with_events(LEVEL_NEWEST, 8);
    [add(volume(0)), add(volume(1)), add(volume(2)), advance(4, 2)].into_iter().for_each(|it| bench.propose_step(it));
    assert_eq!(bench.ledger.horizons(), Horizons { records: Sequence(4), keys: Sequence(2) });
    let (digest, next) = (bench.digest, volume(3));
    let volumes = [
        volume(2),
        Volume { first: Sequence(8), ..next },
        Volume { first_segment: 7, ..next },
        Volume { end_segment: 6, ..next },
        Volume { last: Sequence(6), ..next },
        Volume { last: Sequence(9), ..next },
    ];
    let horizons = [(2, 2), (6, 0), (5, 2), (6, 3), (4, 6), (8, 2)].map(|(records, keys)| advance(records, keys));
    for step in volumes.map(add).into_iter().chain(horizons) {
        bench.propose_step(step.clone());
        assert_eq!(bench.digest, digest, "{step:?}");
    }
}

#[test]
fn adding_a_volume_changes_few_records_however_many_there_are() {
    let count = scaled(200_000);
    let mut bench = with_events(LEVEL_NEWEST, 2 * count);
    for number in 0..count {
        bench.propose_step(add(volume(number)));
        assert!(bench.changed().len() <= 4, "{:?}", bench.changed());
    }
    bench.propose_step(advance(2 * count, 2));
    let restored = Bench::restored_from(&bench).ledger;
    assert_eq!((restored.volumes().len() as u64, restored.horizons().keys), (count, Sequence(2)));
    assert_eq!((restored.volumes(), restored.key_window()), (bench.ledger.volumes(), bench.ledger.key_window()));
}

#[test]
fn losses_require_their_level_and_timelines_only_a_newer_program() {
    for level in ARCHIVE_SINCE..=LEVEL_NEWEST {
        let mut bench = with_events(level, 4);
        assert_eq!(bench.ledger.format_level(), level);
        let fork = ArchiveStep::Fork(Timeline { id: 7, parent_cluster: 1, first_retimed: None });
        for step in
            [add(volume(0)), ArchiveStep::AcceptLoss(AcceptedLoss::whole(volume(0).events())), fork.clone(), fork]
        {
            bench.propose_step(step);
        }
        let restored = Bench::restored_from(&bench).ledger;
        assert_eq!(restored.lost_volumes().len(), usize::from(level >= ACCEPTED_LOSS_SINCE));
        assert_eq!((restored.forks().len(), restored.forks()[0].sequence), (1, Sequence(4)));
        assert_eq!((restored.feature_level(), restored.format_level()), (level, level.max(4)));
    }
}

#[test]
fn a_restore_records_a_lost_volume_at_every_level() {
    for level in 1..=LEVEL_NEWEST {
        let mut bench = with_events(level, 4);
        for number in [1, 0, 0] {
            bench.propose_step(ArchiveStep::AddLostVolume(Box::new(volume(number))));
        }
        let restored = Bench::restored_from(&bench).ledger;
        assert_eq!(restored.lost_volumes(), [AcceptedLoss::whole(volume(0).events())]);
        assert_eq!((restored.feature_level(), restored.horizons().records), (level, volume(0).last));
    }
}
