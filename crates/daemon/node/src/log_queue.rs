//! A bounded queue between the threads that emit log lines and the one thread that writes those lines.
//!
//! Raft emits log lines from the tasks that run elections, so those tasks must not block when the output does, for
//! example on a full pipe. A full queue drops its oldest lines, because the newest lines explain why a node stopped.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::sync::Mutex;
use std::time::Duration;

use counterfoil_machine::{self as machine, Instant, Signal};

/// The maximum size of the queued lines, in bytes.
const BYTES_MAX: usize = 1 << 20;

/// A queue of log lines. Each write to it is one line.
#[derive(Debug, Default)]
pub(crate) struct LogQueue {
    state: Mutex<State>,
    changed: Signal,
}

#[derive(Debug, Default)]
struct State {
    lines: VecDeque<Vec<u8>>,
    bytes: usize,
    /// Whether the writer thread has removed a line that it has not written yet.
    is_writing: bool,
    dropped: u64,
}

impl LogQueue {
    /// Queues a line. Never waits for the sink.
    pub fn push(&self, line: &[u8]) {
        let mut state = machine::lock(&self.state);
        while state.bytes + line.len() > BYTES_MAX
            && let Some(oldest) = state.lines.pop_front()
        {
            state.bytes -= oldest.len();
            state.dropped += 1;
        }
        state.bytes += line.len();
        state.lines.push_back(line.to_vec());
        drop(state);
        self.changed.notify();
    }

    /// Returns the number of lines that did not fit in the queue or could not be written.
    pub fn dropped(&self) -> u64 {
        machine::lock(&self.state).dropped
    }

    /// Waits until the queued lines are written, or for at most `timeout`.
    pub fn wait_until_written(&self, timeout: Duration) {
        let started = Instant::now();
        let mut state = machine::lock(&self.state);
        while (state.is_writing || !state.lines.is_empty())
            && let Some(left) = timeout.checked_sub(started.elapsed())
        {
            state = self.changed.wait_for(&self.state, state, left).0;
        }
    }

    /// Writes lines to `sink` until the process exits. If lines were dropped, calls `report` with the number of dropped
    /// lines once the sink has caught up.
    pub fn write_to(&self, mut sink: impl Write, report: impl Fn(u64)) {
        let mut reported = 0;
        loop {
            let is_written = sink.write_all(&self.next_line()).is_ok();
            let mut state = machine::lock(&self.state);
            state.dropped += u64::from(!is_written);
            let (dropped, has_caught_up) = (state.dropped, is_written && state.lines.is_empty());
            drop(state);
            if has_caught_up && dropped > reported {
                report(dropped - reported);
                reported = dropped;
            }
        }
    }

    /// Marks the previous line as written, and waits for the next one.
    fn next_line(&self) -> Vec<u8> {
        let mut state = machine::lock(&self.state);
        loop {
            let line = state.lines.pop_front();
            state.is_writing = line.is_some();
            if let Some(line) = line {
                state.bytes -= line.len();
                return line;
            }
            self.changed.notify();
            state = self.changed.wait(&self.state, state);
        }
    }
}

impl Write for &LogQueue {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.push(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader};
    use std::sync::Arc;

    use super::*;

    #[test]
    fn a_blocked_sink_loses_the_oldest_lines_and_learns_their_number() {
        const LINES: u64 = 4_000;
        let (reader, sink) = io::pipe().expect("a pipe");
        let queue = Arc::new(LogQueue::default());
        let writer = Arc::clone(&queue);
        let write = move || writer.write_to(sink, |count| writer.push(format!("dropped {count}\n").as_bytes()));
        machine::spawn("logging", write).expect("a thread");
        (1..=LINES).for_each(|number| queue.push(format!("{number:01023}\n").as_bytes()));
        queue.wait_until_written(Duration::from_millis(10));
        let dropped = queue.dropped();
        assert!(dropped > 0 && machine::lock(&queue.state).bytes <= BYTES_MAX);

        let lines = BufReader::new(reader).lines().take((LINES - dropped + 1) as usize);
        let mut lines: Vec<String> = lines.map(|line| line.expect("a line")).collect();
        assert_eq!(lines.pop(), Some(format!("dropped {dropped}")));
        assert_eq!(lines.pop(), Some(format!("{LINES:01023}")));
    }
}
