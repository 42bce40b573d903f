//! The size of randomised tests: small in `cargo test`, and full in `.ci/nightly`.

const DEFAULT_CASES: u32 = 1_000;
const FULL_CASES: u64 = 10_000;

/// Returns the number of cases for each property: `PROPTEST_CASES`, or 1,000.
#[must_use]
pub fn cases() -> u32 {
    std::env::var("PROPTEST_CASES").map_or(DEFAULT_CASES, |text| text.parse().expect("PROPTEST_CASES is a number"))
}

/// Scales a count that is given for a run of 10,000 cases to the size of this run.
#[must_use]
pub fn scaled(count: u64) -> u64 {
    count * u64::from(cases()) / FULL_CASES
}
