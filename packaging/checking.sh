# shellcheck shell=bash
# Helpers shared by the check scripts in this directory.

step() { printf '\n== %s (%ss)\n' "$1" "$SECONDS"; }
fail() { echo "FAILED: $*" >&2; exit 1; }

# wait_for DESCRIPTION COMMAND…: retries the command for up to 90 s until it succeeds.
wait_for() {
  local deadline=$((SECONDS + 90)) what=$1
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for $what"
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

# open_market CTL…: creates the AAPL/USD market and the trader accounts of `dev` in an empty ledger.
open_market() {
  "$@" asset create --asset-id 1 --code USD --scale 2 --kind currency
  "$@" asset create --asset-id 2 --code AAPL --scale 0 --kind security
  "$@" account create --account-id 1 --issuer
  for account in 2 1001 1002; do "$@" account create --account-id "$account"; done
  "$@" market create --market-id 1 --symbol AAPL/USD --base AAPL --quote USD --tick 0.01 --lot 1 \
    --fee-account 2 --quantity-max 1000000 --notional-max 100000000.00
  "$@" transfer create --debit 1 --credit 1001 --asset USD --amount 100000.00
  "$@" transfer create --debit 1 --credit 1002 --asset AAPL --amount 1000
} >/dev/null

# offer CTL…: account 1002 offers four shares.
offer() { "$@" order place --account 1002 --market AAPL/USD --side sell --quantity 4 --limit 187.23 >/dev/null; }

# trade CTL…: account 1002 offers four shares, and account 1001 buys them.
trade() {
  offer "$@"
  expect '"status": *"(ORDER_STATUS_)?FILLED"' \
    "$@" --output json order place --account 1001 --market AAPL/USD --side buy --quantity 4 --limit 187.30
}
