# shellcheck shell=bash
# The benchmarks outside benches/. Each executable in benches/ is a task without an entry here.
. .ci/common.sh

## Measures how much continuous backups reduce throughput.
task_bench-backup-cost() { .ci/backup-cost "$target/release/counterfoil" "$@"; }

## Runs the microbenchmarks of the ledger.
task_bench-core() { cargo bench --locked --package counterfoil-core --bench core -- "$@"; }

## Runs the microbenchmarks of the store.
task_bench-store() { cargo bench --locked --package counterfoil-store --bench store -- "$@"; }
