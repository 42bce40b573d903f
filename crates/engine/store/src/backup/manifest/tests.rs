//! Tests of the manifest's encoding and timelines.

use super::*;

#[test]
fn a_manifest_round_trips_and_corruption_is_detected() {
    let manifest = sample("20260101T000000Z-full");
    let object = Manifest::object(&manifest.id);
    let bytes = manifest.encode();
    assert_eq!(Manifest::decode(&object, &bytes).expect("intact"), manifest);
    for bit in 0..bytes.len() * 8 {
        let mut bad = bytes.clone();
        bad[bit / 8] ^= 1 << (bit % 8);
        assert!(Manifest::decode(&object, &bad).is_err(), "bit {bit}");
    }
    for cut in 0..bytes.len() {
        assert!(Manifest::decode(&object, &bytes[..cut]).is_err(), "truncated at {cut}");
    }
    assert!(Manifest::decode("manifests/other", &bytes).is_err(), "wrong object name");
}

#[test]
fn only_a_manifest_with_a_base_has_the_newer_format() {
    let plain = sample("a");
    let text = String::from_utf8(plain.encode()).expect("text");
    assert!(text.starts_with("counterfoil backup manifest 1\n") && !text.contains("base"), "{text}");
    let volume = counterfoil_core::archive::Volume { end_segment: 1, last: Sequence(5), ..Default::default() };
    let base = Base::new(&volume, Sequence(0));
    let image = Some(ImageFacts { at: plain.end, digest: hex128(1), records: 1, bytes: 1 });
    let based = Manifest { format: FORMAT_WITH_BASE, image, base: Some(base.clone()), ..plain };
    assert!(based.encode().starts_with(b"counterfoil backup manifest 2\n"));
    let decode = |manifest: &Manifest| Manifest::decode("manifests/a", &manifest.encode());
    assert_eq!(decode(&based).expect("valid"), based);
    for invalid in [
        Manifest { format: FORMAT, ..based.clone() },
        Manifest { base: None, ..based.clone() },
        Manifest { image: None, ..based.clone() },
        Manifest { base: Some(Base { sequence: 21, ..base.clone() }), ..based.clone() },
        Manifest { base: Some(Base { end_segment: u64::MAX, ..base.clone() }), ..based.clone() },
        Manifest { base: Some(Base { chain: String::new(), ..base }), ..based },
    ] {
        assert!(matches!(decode(&invalid), Err(BackupError::Corrupt { .. })), "{invalid:?}");
    }
}

#[test]
fn an_invalid_manifest_with_a_valid_digest_is_rejected() {
    let good = sample("a");
    let object = Manifest::object("a");
    type Spoil = fn(&mut Manifest);
    let spoils: [Spoil; 8] = [
        |bad| bad.end.entry = Some(LogPosition { term: 1, index: u64::MAX }),
        |bad| bad.parts[0].name = "../else".to_owned(),
        |bad| bad.parts[0].last = 0,
        |bad| bad.cluster = "7".to_owned(),
        |bad| bad.end_digest = "+".repeat(32),
        |bad| bad.end.entry = None,
        |bad| bad.journal_after = 21,
        |bad| bad.chain = Some(ChainFacts { sequence: 1, digest: "0".to_owned() }),
    ];
    for (number, spoil) in spoils.iter().enumerate() {
        let mut bad = good.clone();
        bad.parts[0].first = 1;
        spoil(&mut bad);
        let decoded = Manifest::decode(&object, &bad.encode());
        assert!(matches!(decoded, Err(BackupError::Corrupt { .. })), "{number}");
    }
    let newer = String::from_utf8(good.encode()).expect("text").replacen("manifest 1", "manifest 4", 1);
    let decoded = Manifest::decode(&object, newer.as_bytes());
    assert!(matches!(decoded, Err(BackupError::OtherFormat { found: 4, .. })));
}

#[test]
fn a_restore_that_stops_before_a_fork_inherits_its_changed_times() {
    let first_retimed = Some(Sequence(5));
    let timeline = counterfoil_core::archive::Timeline { id: 1, parent_cluster: 1, first_retimed };
    let timelines = vec![TimelineFacts::from(&Fork { timeline, sequence: Sequence(20) })];
    let manifest = Manifest { timelines, ..sample("rewound") };
    assert_eq!([0, 1].map(|forks| manifest.first_retimed_after_forks(forks)), [first_retimed, None]);
}
