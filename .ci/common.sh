# shellcheck shell=bash
# Helpers for all shell checks.

root=$(realpath -- "$(dirname "${BASH_SOURCE[0]}")/..")
target=$(realpath -m -- "${CARGO_TARGET_DIR:-$root/target}")

step() { printf '\n== %s (%ss)\n' "$1" "$SECONDS"; }
fail() { echo "FAILED: $*" >&2; exit 1; }

# not_run REASON: ends a check that cannot run here. `cargo xtask` recognises the line and the exit status.
not_run() { echo "NOT RUN: $*" >&2; exit 77; }

require() {
  local tool
  for tool; do command -v "$tool" >/dev/null || not_run "$tool is not installed"; done
}

require_docker() { docker info >/dev/null 2>&1 || not_run "the Docker engine is not reachable"; }

# wait_for DESCRIPTION COMMAND…: retries the command for up to 90 s until it succeeds.
wait_for() {
  local deadline=$((SECONDS + 90)) what=$1 output
  shift
  until output=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for $what: $output"
    sleep 0.2
  done
}

# expect PATTERN COMMAND…: checks that the command succeeds and that a line of its output matches the pattern.
expect() {
  local pattern=$1 output
  shift
  output=$("$@") || fail "$* exited with status $?: $output"
  grep -E -m 1 -- "$pattern" <<<"$output" || fail "the output of $* does not match $pattern: $output"
}

# cargo_test FILTER TARGET… -- [TEST_OPTION…]: runs the matching tests, and fails if there are none.
# Select targets, not packages: `--package` resolves other features than `cargo test`, and recompiles dependencies.
cargo_test() {
  local filter=$1 tests
  shift
  tests=$(cargo test --locked --quiet "$@" "$filter" --list)
  grep -q ': test$' <<<"$tests" || fail "no test matches: cargo test $* $filter"
  cargo test --locked --no-fail-fast "$@" "$filter"
}

# Sets `binary` to the debug binary, built with the tests' features so that nothing is compiled twice.
build_debug() {
  binary=$target/debug/counterfoil
  # After the gate's build step, another call would only wait for Clippy to unlock the target directory.
  [[ " ${XTASK_PASSED:-} " == *" build "* ]] || cargo test --locked --no-run --test system
}

# Sets `binary` to the release binary.
build_release() {
  binary=$target/release/counterfoil
  require make
  cargo ship
}
