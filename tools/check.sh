#!/usr/bin/env bash
# The first tier, for after each edit: formats, lints, generated files and the unit tests.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/stages.sh
source tools/lints.sh

quick_lints
stage "rust: unit tests" env PONOS_POOL_SEEDS=20 \
    cargo test --quiet --workspace --exclude ponos-benches --exclude ponos-tidy --lib
tally
