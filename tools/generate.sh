#!/usr/bin/env bash
# Generates the code and the docs of each language from bindings-core/src/api. With --check it only compares.
set -euo pipefail
cd "$(dirname "$0")/.."
cargo run --quiet -p ponos-apigen -- "$@"
