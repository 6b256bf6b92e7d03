#!/usr/bin/env bash
# The whole client under simulation.
#
#   tools/test/sim.sh                     runs 1,000 seeds of ten simulated minutes
#   tools/test/sim.sh --seed 7 --shrink   repeats one, and makes it smaller if it fails
#   tools/test/sim.sh --forever           goes on until it is stopped
#   tools/test/sim.sh test [NAME]         runs the tests of sim/, with any arguments of `cargo nextest run`
#   tools/test/sim.sh list                lists them
#
# It is built apart from the rest: with tokio_unstable the runtime draws its chance from the seed, so that a seed repeats its run.
# With PONOS_SIM_PROFILE=dev it builds sooner after an edit, and runs slower.
set -euo pipefail
cd "$(dirname "$0")/../.."

export CARGO_TARGET_DIR=$PWD/target/sim
export RUSTFLAGS="--cfg tokio_unstable"
export RUSTC_WRAPPER=$PWD/tools/test/sim-rustc.sh
source tools/setup/path.sh
# Simulated tests do not wait, so more of them than cores would only take each other's caches.
export NEXTEST_TEST_THREADS=${NEXTEST_TEST_THREADS:-num-cpus}
profile=${PONOS_SIM_PROFILE:-sim}

case ${1:-} in test | list) tools/setup/programs.sh nextest ;; esac

case ${1:-} in
test) exec cargo nextest run --cargo-profile "$profile" --package ponos-sim "${@:2}" ;;
list) exec cargo nextest list --cargo-profile "$profile" --package ponos-sim "${@:2}" ;;
*) exec cargo run --profile "$profile" --package ponos-sim -- "$@" ;;
esac
