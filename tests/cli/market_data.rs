//! Follows market data with `ctl` while the node that streams it is killed.

use std::io::{BufRead as _, BufReader};
use std::process::{Child, Stdio};
use std::sync::mpsc;

use nix::sys::signal::{Signal, kill};

use crate::support::dev::{Dev, TIMEOUT, free_ports};

/// A running command that streams its output. Dropping it kills the command.
struct Watcher {
    process: Child,
    lines: mpsc::Receiver<String>,
}

impl Watcher {
    fn start(dev: &Dev, line: &str) -> Self {
        let words: Vec<_> = line.split_whitespace().collect();
        let mut process = dev.command(&words).stdout(Stdio::piped()).spawn().expect("the process starts");
        let (sender, lines) = mpsc::sync_channel(1_000);
        let output = BufReader::new(process.stdout.take().expect("a stdout pipe"));
        std::thread::spawn(move || output.lines().map_while(Result::ok).try_for_each(|line| sender.send(line)));
        Self { process, lines }
    }

    /// Waits for a line that contains `text` and returns the lines before it.
    fn until(&self, text: &str) -> Vec<String> {
        let next = || Some(self.lines.recv_timeout(TIMEOUT).unwrap_or_else(|_| panic!("no line contains {text:?}")));
        std::iter::from_fn(next).take_while(|line| !line.contains(text)).collect()
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn trade(dev: &Dev, price: &str) {
    for (account, side) in [("1001", "buy"), ("1002", "sell")] {
        let order = ["--account", account, "--market", "AAPL/USD", "--side", side, "--quantity", "1", "--limit", price];
        dev.ctl(&[&["order", "place"], &order[..]].concat());
    }
}

#[test]
fn market_data_streams_survive_the_loss_of_their_node() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    trade(&dev, "187.01");
    let [book, statistics, candles, trades] = [
        "ctl book AAPL/USD --watch",
        "ctl market statistics AAPL/USD --watch",
        "ctl --output csv market candles AAPL/USD --interval 1d --from 2000-01-01 --watch",
        "ctl trade watch --market AAPL/USD --from 1",
    ]
    .map(|line| Watcher::start(&dev, line));
    for watcher in [&book, &statistics, &candles, &trades] {
        watcher.until("187.01");
    }
    // The watchers are connected to the first endpoint.
    kill(dev.pid_of(1), Signal::SIGKILL).expect("the node is running");
    trade(&dev, "187.02");
    for watcher in [&book, &statistics, &candles] {
        watcher.until("187.02");
    }
    assert_eq!(trades.until("187.02"), [""; 0], "no trade is printed twice");
    let first = &dev.ctl(&["trade", "list", "--market", "AAPL/USD"])["trades"][0]["trade_id"];
    dev.ctl(&["trade", "cancel", &first.to_string()]);
    trades.until("cancelled");
    drop([book, statistics, candles, trades]);

    let (code, _, error) = dev.run(&["ctl", "market", "bands", "AAPL/USD", "--dynamic", "200%"]);
    assert!(code == 2 && error.contains("cannot exceed 100%"), "{error}");
    let (code, _, error) = dev.run(&["ctl", "market", "bands", "AAPL/USD", "--static", "10%"]);
    assert!(code == 0 && error.contains("until AAPL/USD has had an auction"), "{error}");
    dev.stop();
}
