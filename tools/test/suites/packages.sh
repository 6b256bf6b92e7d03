# shellcheck shell=bash
# The tests of the installed packages, for tools/test/stages.toml: one function for each stage. To be sourced at the root.
# Once the packages are installed, the stages may run side by side: they share no port, server or folder.
#
#   PONOS_FULL=1                           adds the bounds in real time, and every language on every engine
#   PONOS_PRIMITIVE=map|stream|pool|ring   leaves only that primitive's tests in the languages' suites, the scenarios and cross

# Tests run in the installed places: this is how they find the files of this tree (the scenarios, say).
export PONOS_ROOT=$PWD
export PONOS_INSTALLED=$PWD/target/installed
export PYTHONDONTWRITEBYTECODE=1

# The stages link a dozen Go programs with the unoptimised library, at which GNU ld is slow. PONOS_FULL=1 links as users do.
rust_linkers=$(rustc --print target-libdir)/../bin/gcc-ld
if [ "${PONOS_FULL:-}" != 1 ] && [ -x "$rust_linkers/ld.lld" ]; then
    export PATH=$PATH:$rust_linkers CGO_LDFLAGS=-fuse-ld=lld
fi

# subjects: a regular expression for the names of the test files of PONOS_PRIMITIVE, without `test` and the extension.
# Scenario files begin with the name of their primitive, and Kotlin's tests have it as a tag.
subjects() {
    case ${PONOS_PRIMITIVE:-} in
    "") echo '[^/]*' ;;
    map) echo 'map|watch|txn|cache|codec|typed' ;;
    stream) echo 'stream|sink|serve|merge|opening' ;;
    pool) echo 'pool|durable|app|task_values|deploy|unawaited|handlers|worker|processes|middleware|failure|coming_from|examples' ;;
    ring) echo 'ring|ring_applications' ;;
    *) echo "PONOS_PRIMITIVE is map, stream, pool or ring, not $PONOS_PRIMITIVE" >&2 && return 2 ;;
    esac
}

# test_files FOLDER…: the test files of a binding that are to run.
test_files() {
    local names
    names=$(subjects) || return
    find "$@" -maxdepth 1 | sort | grep -E "/(test_($names)\.py|($names)(\.test\.[cm]?js|_test\.go))$"
}

# test_python ARGUMENT…: pytest, with paths from the root of this tree.
test_python() (
    local argument arguments=()
    for argument; do
        if [[ $argument == -* ]]; then arguments+=("$argument"); else arguments+=("$PONOS_ROOT/$argument"); fi
    done
    cd "$PONOS_INSTALLED/python" || return
    bin/python -m pytest -p no:cacheprovider -ra --durations=10 "${arguments[@]}"
)

test_python_binding() {
    local files
    mapfile -t files < <(test_files bindings-python/tests)
    test_python "${files[@]:?no tests}" "$@"
}

test_formats() { test_python tests/system/stored_data; }
test_postgres() { test_python tests/system/postgres/test_*.py "$@"; }
test_rings() { test_python tests/system/rings; }
test_sidecar() { test_python tests/system/sidecar; }
test_monitoring() { test_python tests/system/monitoring; }

# test_node FOLDER…. The tests are copied: in Node an import is looked for upwards from the file that has it.
test_node() (
    local files
    cd "$PONOS_INSTALLED/node" || return
    rm -rf tests
    cp -R "$PONOS_ROOT/bindings-node/tests" tests
    mapfile -t files < <(test_files "$@")
    node --test --test-concurrency=2 --test-reporter=spec "${files[@]:?no tests}"
)

# The dashboard in Chromium, served by the installed npm package.
test_browser() { node --test tests/system/dashboard/*.test.mjs; }

# Passes the output of `go test` on. After a timeout it repeats where tests and examples stood: the stacks of all goroutines are long.
name_what_hangs() {
    awk '{ print; fflush() }
        /^panic: test timed out/ { late = 1 }
        late && caller ~ /^[^ ]*\.(Test|Example)/ && /_test\.go:/ && !seen[$1]++ && found++ < 20 {
            sub(/\([^(]*$/, "", caller)
            places = places "timed out in " caller " at " $1 "\n"
        }
        { caller = $0 }
        END { printf "%s", places }'
}

# go_tests [FLAGS]: tests the installed module.
go_tests() (
    local name
    name=$(awk '$1 == "module" { print $2 }' "$PONOS_ROOT/bindings-go/go.mod")
    cd "$PONOS_INSTALLED/go" || return
    export GOENV=$PWD/goenv
    go test -count=1 -v -vet=off -timeout 20m "$@" "$name/..." | name_what_hangs
)

# The race detector takes memory itself, so the tests that measure memory run without it.
test_go() {
    local names
    export PONOS_CI=1
    if [ -n "${PONOS_PRIMITIVE:-}" ]; then
        names=$(test_files bindings-go | xargs sed -n 's/^func \(Test[^(]*\)(.*/\1/p' | paste -s -d '|')
        go_tests -race -run "^($names)$"
        return
    fi
    if [ "${PONOS_FULL:-}" = 1 ]; then go_tests -race "$@"; else go_tests -race -skip LeaveNoMemory "$@"; fi
    # Go moves a test between threads, and glibc's arena for each of them keeps freed memory, which would count as a leak.
    MALLOC_ARENA_MAX=1 go -C bindings-go test -count=1 -v -run LeaveNoMemory "$@" | name_what_hangs
}

# A stage that needs these programs compiles them itself if this has not run.
compile_kotlin() { tools/packaging/kotlin.sh tests; }

test_kotlin() {
    local compiled=$PONOS_INSTALLED/kotlin/tests
    compile_kotlin
    timeout 20m java "@$compiled/options" -Djava.util.logging.config.file=/dev/null org.junit.platform.console.ConsoleLauncher \
        execute --scan-class-path "$compiled/classes" --fail-if-no-tests --disable-banner --disable-ansi-colors \
        ${PONOS_PRIMITIVE:+"--include-tag=$PONOS_PRIMITIVE"}
}

# These need the programs of the crate ponos-tests.
test_cross() { target/debug/cross; }
test_parity() { target/debug/parity; }
test_readme() { target/debug/readme; }

# One stage, because the demos share their folders. It needs the programs of examples/rust.
# Those that kill processes need them to be still at work then, which depends on the machine's pace.
test_demos() {
    export PONOS_BUILT=1 PONOS_PROFILE=dev
    tools/demo.sh --pool --lang all
    if [ "${PONOS_FULL:-}" = 1 ]; then
        tools/demo.sh --lang all
        rm -f target/demo/flights.db*
        tools/demo.sh --lang all --url sqlite://target/demo/flights.db
        export PYTHONPATH=$PWD/tests/support/python
        python3 tests/system/postgres/with_server.py tools/demo.sh --lang all --url
        python3 tests/system/postgres/with_server.py tools/demo.sh --pool --lang all --url
        tools/demo.sh --ring
    else
        echo "SKIPPED the demos that kill processes: bounds in real time, for PONOS_FULL=1"
    fi
}
