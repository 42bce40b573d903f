//! External tools that some tests require. A test whose tool is missing fails, because the test harness can report it
//! only as passed or failed.

use std::process::{Command, Stdio};

/// Fails the current test because `tool` is missing.
pub fn missing(tool: &str) -> ! {
    panic!("NOT RUN: this test requires {tool}, which is not installed");
}

/// Fails the current test unless `program` is installed.
pub fn require(program: &str) {
    if Command::new(program).arg("--version").stdout(Stdio::null()).status().is_err() {
        missing(program);
    }
}
