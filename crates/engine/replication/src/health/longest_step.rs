//! The longest recent stall of the apply thread, or of the stages around it. Every later command waits for it.

use std::time::Duration;

use counterfoil_machine::Instant;

/// A step counts for at least this long after its end, and less than twice as long.
const PERIOD: Duration = Duration::from_secs(60);

/// Times the steps of one thread.
#[derive(Debug, Default)]
pub(crate) struct LongestStep {
    running_since: Option<Instant>,
    /// The start and the longest step of the last two periods, newest first.
    periods: [Option<(Instant, Duration)>; 2],
}

impl LongestStep {
    pub fn begin(&mut self, now: Instant) {
        self.running_since = Some(now);
    }

    pub fn end(&mut self, now: Instant) {
        let took = now - self.running_since.take().expect("a step has begun");
        match &mut self.periods[0] {
            Some((start, longest)) if now - *start < PERIOD => *longest = took.max(*longest),
            newest => self.periods[1] = newest.replace((now, took)),
        }
    }

    /// Returns the longest recent step, which may still be running.
    pub fn at(&self, now: Instant) -> Duration {
        let recent = self.periods.iter().flatten().filter(|(start, _)| now - *start < 2 * PERIOD);
        recent.map(|(_, longest)| *longest).chain(self.running_since.map(|since| now - since)).max().unwrap_or_default()
    }
}

/// Times each entry through all stages, from when it is the oldest unfinished entry until it is applied.
#[derive(Debug, Default)]
pub(crate) struct LongestEntry {
    unfinished: usize,
    steps: LongestStep,
}

impl LongestEntry {
    pub fn queued(&mut self, now: Instant) {
        self.unfinished += 1;
        if self.unfinished == 1 {
            self.steps.begin(now);
        }
    }

    pub fn applied(&mut self, now: Instant) {
        self.steps.end(now);
        self.unfinished -= 1;
        if self.unfinished > 0 {
            self.steps.begin(now);
        }
    }

    /// Returns the time of the slowest recent entry, which may be unfinished.
    pub fn at(&self, now: Instant) -> Duration {
        self.steps.at(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_counts_while_it_runs_and_for_a_minute_afterwards() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut steps = LongestStep::default();
        for (begin, end) in [(0, 1), (50, 59), (70, 72)] {
            steps.begin(at(begin));
            steps.end(at(end));
        }
        assert_eq!([119, 121, 192].map(|now| steps.at(at(now)).as_secs()), [9, 2, 0]);
        steps.begin(at(200));
        assert_eq!(steps.at(at(223)).as_secs(), 23);
    }

    #[test]
    fn an_entry_counts_from_the_end_of_its_predecessor() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut entries = LongestEntry::default();
        [0, 1, 1].into_iter().for_each(|now| entries.queued(at(now)));
        assert_eq!(entries.at(at(2)).as_secs(), 2, "no thread has started on the first entry");
        [3, 8, 10].into_iter().for_each(|now| entries.applied(at(now)));
        assert_eq!(entries.at(at(40)).as_secs(), 5);
    }
}
