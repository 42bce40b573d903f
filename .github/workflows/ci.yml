name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-26.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      # Only the dependencies are reused, because a checkout makes every source file newer than its build.
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            target/debug
          key: gate-ubuntu-26.04-${{ hashFiles('rust-toolchain.toml', '.cargo/config.toml', 'Cargo.toml', 'Cargo.lock') }}
      # Tests attach strace to node processes that are not its children.
      - run: sudo sysctl kernel.yama.ptrace_scope=0
      - run: .ci/run

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-26.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build the released commits.
          fetch-depth: 0
      # The oldest supported grpcio has no wheel for a later Python.
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - run: sudo sysctl kernel.yama.ptrace_scope=0
      # Status 77 means that no part failed, but not all could run: the runner has no third-party data, for example.
      - run: |
          .ci/nightly || {
            [ $? = 77 ] || exit 1
            echo "::warning::Some nightly parts did not run; the table at the end of the log gives the reasons"
          }
