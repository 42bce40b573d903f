//! Looks up a proposal's keys in the runs before the proposal is executed.
//!
//! A new random id costs a cache miss in the summary, or disk reads if the filters do not fit in memory. The runs do not
//! depend on the proposals that are still being applied, so another thread can bear that cost.

use std::sync::Arc;

use super::IndexReader;
use super::parts::find_in_runs;
use counterfoil_core::command::CommandKey;
use counterfoil_core::types::Sequence;

/// The number of keys whose summary blocks are prefetched together.
const BATCH_KEYS: usize = 32;

/// Keys that no run had, in the order of their commands.
#[derive(Debug, Default)]
pub struct UnusedKeys {
    pub(super) keys: Vec<CommandKey>,
    /// The last event of the runs at that time.
    pub(super) runs_end: Option<Sequence>,
}

impl IndexReader {
    /// Returns the keys that are within the runs' id range, but in no run. A key whose lookup fails is omitted, so the
    /// apply thread repeats the lookup and reports the error.
    pub fn probe(&self, keys: impl Iterator<Item = CommandKey>) -> UnusedKeys {
        let parts = self.shared.read();
        let spanned = keys.filter(|key| parts.runs_span(key)).map(|key| (key, parts.runs_before(&key)));
        let spanned: Vec<(CommandKey, usize)> = spanned.collect();
        let (runs, summary) = (Arc::clone(&parts.runs), parts.summary.clone());
        let mut unused = UnusedKeys { keys: Vec::with_capacity(spanned.len()), runs_end: parts.runs_end() };
        drop(parts);
        for batch in spanned.chunks(BATCH_KEYS) {
            if let Some(summary) = &summary {
                batch.iter().for_each(|(key, _)| summary.prefetch(key));
            }
            for (key, skipped) in batch {
                let is_excluded = summary.as_ref().is_some_and(|summary| !summary.may_contain(key));
                if is_excluded || matches!(find_in_runs(&runs[*skipped..], key, Sequence(u64::MAX)), Ok(None)) {
                    unused.keys.push(*key);
                }
            }
        }
        unused
    }
}
