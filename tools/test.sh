#!/usr/bin/env bash
# The whole test run: the core, then the installed packages of each language, then all languages together.
# Tests that need a redis-server start it themselves: the one in PATH, or PONOS_REDIS_SERVER.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/stages.sh

# Tests run in the installed places: this is how they find the files of this tree (the scenarios, say).
export PONOS_ROOT=$PWD
export PONOS_INSTALLED=$PWD/target/installed
# With checks for overflow and the like; most of it is built for the tests of Rust already.
export PONOS_PROFILE=dev
# Everything is built once, and nobody steps through it. A panic still names its line.
export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=0
export PYTHONDONTWRITEBYTECODE=1

test_python() {
    cd "$PONOS_INSTALLED/python"
    bin/python -m pytest -p no:cacheprovider "$PONOS_ROOT/bindings-python/tests"
}

# The tests are copied: in Node an import is looked for upwards from the file that has it.
test_node() {
    local files
    cd "$PONOS_INSTALLED/node"
    rm -rf tests
    cp -R "$PONOS_ROOT/bindings-node/tests" tests
    mapfile -t files < <(find tests -name '*.test.mjs' -o -name '*.test.js' -o -name '*.test.cjs' | sort)
    node --test "${files[@]:?no tests named *.test.mjs}"
}

# go_tests [FLAGS]: tests the installed module.
go_tests() (
    local name
    name=$(awk '$1 == "module" { print $2 }' "$PONOS_ROOT/bindings-go/go.mod")
    cd "$PONOS_INSTALLED/go"
    export GOENV=$PWD/goenv
    go vet "$name/..."
    go test -timeout 10m "$@" "$name/..."
)

# With the race detector; what measures memory once more without it, because it takes some itself.
test_go() {
    go_tests -race
    go_tests -run 'LeaveNoMemory'
}

# language NAME: packages, installs and tests one binding.
language() {
    stage "$1: package" tools/package.sh "$1"
    if [ "$stage_status" -eq 0 ]; then
        stage "$1: install" tools/install.sh "$1"
    fi
    if [ "$stage_status" -eq 0 ]; then
        stage "$1: tests" "test_$1"
    else
        skip "$1: tests" "it is not installed"
    fi
}

stage "setup" tools/setup.sh
# Simulated time does not pass by any clock: these take the processors while other tests wait.
beside "simulation" tools/sim.sh
beside "simulation on memory" tools/sim.sh --memory
beside "simulation of rings" tools/sim.sh ring
# `make verify` checks the benchmarks, which have no tests. `make soak` has more seeds of the pool's model.
crates=(--workspace --exclude ponos-benches)
export PONOS_POOL_SEEDS=200
# The skipped test is for `make mutants`: the simulation of rings has its seeds, and runs them optimised.
stage "rust: tests" env RUST_TEST_THREADS=4 cargo test "${crates[@]}" --no-fail-fast -- --skip where_mistakes_show
for each in python node go; do language "$each"; done

# What drives all languages. Built with the tests of Rust, they use the same libraries, and those are there already.
stage "programs" cargo build "${crates[@]}" --tests --bins
for each in scenarios cross parity readme; do stage "$each" "target/debug/$each"; done
export PONOS_BUILT=1
stage "demo in all languages" tools/demo.sh --lang all
stage "demo of a ring" tools/demo.sh --ring
await
tally
