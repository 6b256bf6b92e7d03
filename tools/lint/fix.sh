#!/usr/bin/env bash
# Fixes what `make verify` finds, as far as tools can.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/lint/lints.sh

tools/generate/all.sh # It also installs the linters.
cargo clippy --workspace --all-targets --fix --allow-dirty --allow-staged
cargo fmt --all
rustfmt --edition 2024 docs/programs/*/main.rs
.venv/bin/ruff check --fix "${python_sources[@]}"
.venv/bin/ruff format "${python_sources[@]}"
node_lint --write
gofmt -w "${go_sources[@]}"
tools/packaging/kotlin.sh lint --format
# The formatters may have changed the examples that the pages copy.
python3 -B tools/docs/manual/generate.py
