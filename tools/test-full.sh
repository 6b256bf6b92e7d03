#!/usr/bin/env bash
# What the third tier adds to test.sh: optimised packages, earlier releases beside this one, installs as users do them,
# other servers, all seeds, and bounds in real time. These bounds need a machine that does nothing else.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/stages.sh
source tools/suites.sh

export PONOS_PROFILE=dist PONOS_ALL_TOPOLOGIES=1 PONOS_EXITS=50
export PONOS_RELEASED=$PWD/target/released
export PONOS_SERVERS=$PWD/target/servers

# released COMMIT: installs the wheel of an earlier release, built from the history of this repository.
released() {
    local home=$PONOS_RELEASED/$1 source=$PONOS_RELEASED/source
    if "$home/bin/python" -c 'import ponos' 2>/dev/null; then return; fi
    rm -rf "$source"
    mkdir -p "$source"
    git archive "$1" | tar --extract --touch --directory "$source"
    python3 -m venv --clear "$home"
    CARGO_TARGET_DIR=$PONOS_RELEASED/target .venv/bin/maturin build --profile dev --strip \
        --manifest-path "$source/bindings-python/Cargo.toml" --interpreter "$home/bin/python" --out "$home/wheel"
    "$home/bin/pip" install --quiet --no-index "$home"/wheel/*.whl
}

# on_server PACKAGE: the tests of the engine, on the newest build of a server that conda-forge has.
on_server() {
    local home=$PWD/target/servers/$1
    if [ ! -x "$home/bin/$1" ]; then
        command -v micromamba >/dev/null || { echo "micromamba is needed, to install $1 from conda-forge" >&2 && false; }
        micromamba create --yes --quiet --prefix "$home" --channel conda-forge "$1"
    fi
    export PONOS_REDIS_SERVER=$home/bin/$1
    "$PONOS_REDIS_SERVER" --version
    cargo test "${crates[@]}" --test engine -- conformance:: scripts::
    cargo test "${crates[@]}" --test formats --test topology
    target/debug/scenarios rust
    test_python tests/formats
}

# The rings that need more than etcd: Kubernetes and Consul from conda-forge, ZooKeeper from Maven Central.
on_registries() {
    if [ ! -x "$PONOS_SERVERS/conda/bin/consul" ]; then
        micromamba create --yes --quiet --prefix "$PONOS_SERVERS/conda" --channel conda-forge \
            kubernetes-server=1.34.3 kubernetes-client=1.34.3 consul=1.7.3
    fi
    if [ ! -d "$PONOS_SERVERS/zookeeper" ]; then
        mvn --quiet --file tests/rings/zookeeper.pom.xml dependency:copy-dependencies \
            -DoutputDirectory="$PONOS_SERVERS/zookeeper" -DmarkersDirectory="$PONOS_SERVERS/markers"
    fi
    test_python tests/rings/other_registries.py
    test_python tests/sidecar/on_kubernetes.py
}

fuzz_sidecar() {
    PROPTEST_CASES=20000 cargo test "${crates[@]}" --lib sidecar::
    PONOS_SEED=$(date +%s) PONOS_PIPELINES=3000 test_python tests/sidecar/test_against_redis.py
}

real_time() {
    export PONOS_QUIET=1 PONOS_KILLS=10
    cargo test --profile dist -p ponos --test soon --test pool -- --nocapture clear:: failover:: handover:: work_goes_on_soon
}

stage "setup" tools/setup.sh
build_programs
stage "optimised packages" install_packages
if [ "$stage_status" -eq 0 ]; then test_packages; else skip "tests of the packages" "they are not installed"; fi
for commit in e5ebcbd 2aa90445; do stage "release $commit" released "$commit"; done
stage "releases side by side" test_python tests/formats/side_by_side.py
stage "upgrade of a ring" test_python tests/rings/upgrades.py
stage "rings on other registries" on_registries
stage "sidecar: random input" fuzz_sidecar
for server in redis-server valkey-server; do stage "on $server" on_server "$server"; done
stage "failovers and slot moves" env PONOS_FAILOVERS=25 PONOS_MOVES=100 RUST_TEST_THREADS=5 \
    cargo test "${crates[@]}" --test topology -- --nocapture load::
stage "installs" tools/installs.sh
stage "other platforms" env PONOS_PROFILE=dev tools/platforms.sh
stage "frameworks and runtimes" tools/runtimes.sh
stage "simulation" tools/sim.sh
stage "simulation on memory" tools/sim.sh --memory
for topology in sentinel cluster; do
    stage "simulation on $topology" tools/sim.sh --topology "$topology" --seeds 100
    stage "simulation on $topology, lossy" tools/sim.sh --topology "$topology" --lossy --seeds 100
done
stage "simulation of rings" tools/sim.sh ring
stage "bounds in real time" real_time
tally
