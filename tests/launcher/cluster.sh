# shellcheck shell=bash
# The local cluster of all shell checks, and a trade to test any cluster with.
. "$(dirname "${BASH_SOURCE[0]}")/../../.ci/common.sh"

cluster_pid=''

# start_cluster BINARY PORT [DEV_OPTION…]: replaces the cluster with a new `counterfoil dev`. Call stop_cluster on exit.
start_cluster() {
  stop_cluster 0
  cluster_binary=$1
  cluster_directory=$(mktemp -d)
  "$cluster_binary" dev --dir "$cluster_directory" --port "${@:2}" >"$cluster_directory/dev.out" 2>&1 &
  cluster_pid=$!
  wait_for "a cluster at port $2" is_ready_or_exited
  cluster_endpoints=$(sed -n 's/^ready: //p' "$cluster_directory/dev.out")
  [ -n "$cluster_endpoints" ] || fail "counterfoil dev exited before the cluster was ready"
}

is_ready_or_exited() { grep -q '^ready:' "$cluster_directory/dev.out" || ! kill -0 "$cluster_pid"; }

# stop_cluster [STATUS]: stops the cluster and deletes its data. Prints its logs unless STATUS, by default $?, is 0.
stop_cluster() {
  local status=${1:-$?}
  [ -n "$cluster_pid" ] || return 0
  stop_process "$cluster_pid"
  cluster_pid=''
  [ "$status" = 0 ] || find "$cluster_directory" -maxdepth 1 \( -name dev.out -o -name '*.log' \) -exec tail -n 20 {} + >&2
  rm -rf "$cluster_directory"
}

# stop_process [PID]: stops a child process, if it is still running.
stop_process() { if [ -n "$1" ] && kill "$1" 2>/dev/null; then wait "$1" || true; fi; }

ctl() { "$cluster_binary" ctl --endpoint "$cluster_endpoints" "$@"; }

leader_id() { ctl --output json cluster status | python3 -c 'import json, sys; print(json.load(sys.stdin)["leader_id"])'; }

# Crashes the leader. `dev` restarts it after half a second.
kill_leader() {
  local leader pid
  leader=$(leader_id)
  pid=$(sed -n "s/^node $leader: pid \([0-9]*\),.*/\1/p" "$cluster_directory/dev.out" | tail -n 1)
  echo "killing the leader, node $leader, pid $pid"
  kill -9 "$pid"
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

# drill COUNTERFOIL…: kills the leader of a temporary three-node cluster under load, and checks that nothing is lost.
drill() { "$@" chaos --scenario kill-leader --kills 3; }
