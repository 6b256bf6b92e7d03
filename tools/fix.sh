#!/usr/bin/env bash
# Mends what `make verify` finds, as far as tools can.
set -euo pipefail
cd "$(dirname "$0")/.."

tools/generate.sh
cargo clippy --workspace --all-targets --fix --allow-dirty --allow-staged
cargo fmt --all
rustfmt --edition 2024 docs/programs/*/main.rs

if [ -x .venv/bin/ruff ]; then
    sources=(tools)
    for folder in bindings-python examples/python docs/programs tests/administration tests/frameworks tests/lifetimes tests/parts tests/workflows tests/manual tests/parity tests/drivers tests/formats tests/rings tests/postgres tests/services tests/sidecar tests/sqlite tests/release tests/support tests/tiers; do
        if [ -d "$folder" ]; then sources+=("$folder"); fi
    done
    .venv/bin/ruff check --no-cache --fix "${sources[@]}"
    .venv/bin/ruff format --no-cache "${sources[@]}"
else
    echo "fix: python skipped: there is no .venv; tools/setup.sh linters makes it"
fi

if [ -d bindings-node/node_modules ]; then
    cd bindings-node
    if compgen -G 'biome.json*' >/dev/null; then
        npx --no-install biome check --write . ../tests/parity ../tests/drivers ../tests/sidecar ../tests/services ../cli/web ../tests/browser ../tests/manual ../docs/programs ../tools/reference
    elif compgen -G 'eslint.config.*' >/dev/null; then
        npx --no-install eslint --fix .
    fi
    cd ..
else
    echo "fix: node skipped: there is no bindings-node, or tools/setup.sh did not run since"
fi

for folder in bindings-go examples/go docs/programs tests/drivers/go tests/sidecar/go tests/services; do
    if [ -d "$folder" ]; then gofmt -w "$folder"; fi
done

tools/kotlin.sh lint --format
# The formatters may have changed the examples that the pages copy.
python3 -B tools/manual/generate.py
