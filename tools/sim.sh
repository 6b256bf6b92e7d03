#!/usr/bin/env bash
# The whole client under simulation: `tools/sim.sh` runs 1,000 seeds of ten simulated minutes; `tools/sim.sh --seed 7 --shrink`
# repeats one and makes it smaller if it fails; `tools/sim.sh --forever` goes on until it is stopped.
#
# It is built apart from the rest: with tokio_unstable the runtime draws its chance from the seed, so that a seed repeats its run.
set -euo pipefail
cd "$(dirname "$0")/.."

export CARGO_TARGET_DIR=$PWD/target/sim
export RUSTFLAGS="--cfg tokio_unstable -C target-cpu=native"
# It runs where it is built. Thin LTO builds on all cores, which counts for more in a run of some hundred seeds.
export CARGO_PROFILE_RELEASE_LTO=thin
export CARGO_PROFILE_RELEASE_DEBUG=0

if [ $# -eq 0 ]; then
    set -- --seeds 1000 --minutes 10
fi
exec cargo run --release -p ponos-sim -- "$@"
