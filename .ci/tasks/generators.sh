# shellcheck shell=bash
# The tasks that rewrite generated files.
. .ci/common.sh

export UPDATE_GOLDEN=1

## Updates the output in the golden transcripts.
task_generate-golden() { cargo_test golden:: --test ledger --; }

## Updates the API, CLI and rejection references, and the output in the guides.
task_generate-manual() { cargo_test manual:: --test system --; }

## Updates the Python client after a change in proto/.
task_generate-python() { clients/python/generate "$@"; }

## Updates the types of the TypeScript client after a change in proto/.
task_generate-typescript() { cargo_test typescript --lib --; }
