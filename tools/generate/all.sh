#!/usr/bin/env bash
# Generates the scripts of the Redis engine from core/crates/redis/lua.
# Generates the code and the docs of each language from bindings-core/src/api, and the examples and tables in the manual.
# With --check it only compares.
set -euo pipefail
cd "$(dirname "$0")/../.."
tools/setup/programs.sh linters # they format what is generated
# With the features of the workspace's tests, so that the build of `make ci` is used as it is. Asking for examples chooses them,
# and builds nothing more: only the benchmarks have any.
cargo build --quiet --workspace --exclude ponos-sim --exclude ponos-benches --examples --bin ponos-luagen --bin ponos-apigen
built=${CARGO_TARGET_DIR:-target}/debug
# A test of luagen compares the scripts, so that `cargo test` cannot pass on outdated ones.
[ "${1:-}" = --check ] || "$built/ponos-luagen"
"$built/ponos-apigen" "$@"
python3 -B tools/docs/manual/generate.py "$@"
