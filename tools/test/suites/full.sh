# shellcheck shell=bash
# The stages that only `make test-full` has, for tools/test/stages.toml. To be sourced at the root, after packages.sh.

export PONOS_RELEASED=$PWD/target/released
export PONOS_SERVERS=$PWD/target/servers

unpack_release() {
    rm -rf "$PONOS_RELEASED/source"
    mkdir -p "$PONOS_RELEASED/source"
    git archive "$1" | tar --extract --touch --directory "$PONOS_RELEASED/source"
}

# released COMMIT: installs the wheel of an earlier release, built from the history of this repository.
released() {
    local home=$PONOS_RELEASED/$1 source=$PONOS_RELEASED/source
    if "$home/bin/python" -c 'import ponos' 2>/dev/null; then return; fi
    unpack_release "$1"
    python3 -m venv --clear "$home"
    CARGO_TARGET_DIR=$PONOS_RELEASED/target .venv/bin/maturin build --profile dev --strip \
        --manifest-path "$source/bindings-python/Cargo.toml" --interpreter "$home/bin/python" --out "$home/wheel"
    "$home/bin/pip" install --quiet "$home"/wheel/*.whl
}

# released_go COMMIT: puts the Go module of an earlier release, with its library, beside the wheel that `released` has installed.
released_go() {
    local module=$PONOS_RELEASED/$1/go
    if [ -d "$module" ]; then return; fi
    unpack_release "$1"
    PONOS_PROFILE=dev CARGO_TARGET_DIR=$PONOS_RELEASED/target "$PONOS_RELEASED/source/tools/go-library.sh"
    mv "$PONOS_RELEASED/source/bindings-go" "$module"
}

# on_server PACKAGE VERSION: the tests of the engine, on the newest build of a major version that conda-forge has.
on_server() {
    local home=$PONOS_SERVERS/$1-$2
    from_conda "$home" "$1" "$1=$2"
    export PONOS_REDIS_SERVER=$home/bin/$1
    "$PONOS_REDIS_SERVER" --version
    rust_tests --filterset 'kind(test) and test(/^(engine::conformance|engine::scripts|formats|topology)::/)'
    target/debug/scenarios rust
    test_python tests/system/stored_data
}

on_newest_postgres() {
    from_conda "$PONOS_SERVERS/postgres" postgres postgresql=18
    export PONOS_POSTGRES_BIN=$PONOS_SERVERS/postgres/bin
    "$PONOS_POSTGRES_BIN/postgres" --version
    PONOS_TIER='' test_python tests/system/postgres
    test_python tests/system/stored_data
}

# drill_on SERVER: all events on the oldest Postgres or on the newest. pg_upgrade goes to the newest.
drill_on() {
    from_conda "$PONOS_SERVERS/postgres-14" postgres postgresql=14
    from_conda "$PONOS_SERVERS/postgres" postgres postgresql=18
    export PONOS_POSTGRES_BIN=$PONOS_SERVERS/$1/bin PONOS_NEWER_POSTGRES_BIN=$PONOS_SERVERS/postgres/bin
    test_python tests/system/administration/test_drill.py::test_on_postgres
}

# The rings that need more than etcd: Kubernetes and Consul from conda-forge, ZooKeeper from Maven Central.
on_registries() {
    if [ ! -x "$PONOS_SERVERS/conda/bin/consul" ]; then
        micromamba create --yes --quiet --prefix "$PONOS_SERVERS/conda" --channel conda-forge \
            kubernetes-server=1.34.3 kubernetes-client=1.34.3 consul=1.7.3
    fi
    if [ tests/system/rings/zookeeper.pom.xml -nt "$PONOS_SERVERS/zookeeper" ]; then
        mvn --quiet --file tests/system/rings/zookeeper.pom.xml dependency:copy-dependencies \
            -DoutputDirectory="$PONOS_SERVERS/zookeeper" -DmarkersDirectory="$PONOS_SERVERS/markers"
    fi
    test_python tests/system/rings/other_registries.py
    test_python tests/system/sidecar/on_kubernetes.py
    test_python tests/system/rings/full_peers.py -s
}

# New seeds, unless PONOS_SEED repeats a run. A case that fails here becomes a test with a fixed input.
free_seeds() {
    export PONOS_SEED=${PONOS_SEED:-$(date +%s)}
    export PROPTEST_RNG_SEED=$PONOS_SEED
    echo "PONOS_SEED=$PONOS_SEED"
    rust_tests --filterset 'kind(lib) or test(/^(decoders|engine::scripts)::/)'
    tools/test/sim.sh test --run-ignored=all same_answers::
    PROPTEST_CASES=20000 rust_tests --profile long --filterset 'kind(lib) and test(sidecar::)'
    PONOS_PIPELINES=3000 test_python tests/system/sidecar/test_against_redis.py
}

real_time() {
    export PONOS_QUIET=1 PONOS_KILLS=10 PONOS_TASKS=100000
    # A call whose cost grows with this backlog takes longer. The first calls of a script come close: see benches/results/faults.md.
    export PONOS_SLOW_CALL=25000
    # The bounds are promises about the code that users run, which is optimised.
    rust_tests --real-time --build '--release --package ponos --test integration' --test-threads 1
}
