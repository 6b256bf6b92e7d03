# shellcheck shell=bash
# The tests of the installed packages, for tools/test/stages.toml: one function for each stage. To be sourced at the root.
# Once the packages are installed, the stages may run side by side: they share no port, server or folder.
#
#   PONOS_TIER=test,ci,long or full        the tiers whose tests run; full has all, and every language on every engine
#   PONOS_PRIMITIVE=map|stream|pool|ring   leaves only that primitive's tests in the languages' suites, the scenarios and cross

# Tests run in the installed places: this is how they find the files of this tree (the scenarios, say).
export PONOS_ROOT=$PWD
export PONOS_INSTALLED=$PWD/target/installed
export PYTHONDONTWRITEBYTECODE=1

# The stages link a dozen Go programs with the unoptimised library, at which GNU ld is slow. The full tier links as users do.
rust_linkers=$(rustc --print target-libdir)/../bin/gcc-ld
if [ "${PONOS_TIER:-}" != full ] && [ -x "$rust_linkers/ld.lld" ]; then
    export PATH=$PATH:$rust_linkers CGO_LDFLAGS=-fuse-ld=lld
fi

# subjects: a regular expression for the names of the test files of PONOS_PRIMITIVE, without `test` and the extension.
# Scenario files begin with the name of their primitive, and Kotlin's tests have it as a tag.
subjects() {
    case ${PONOS_PRIMITIVE:-} in
    "") echo '[^/]*' ;;
    map) echo 'map|watch|txn|cache|codec|typed' ;;
    stream) echo 'stream|sink|serve|merge|opening' ;;
    pool) echo 'pool|durable|app|task_values|deploy|unawaited|handlers|worker|processes|middleware|failure|retry_if|coming_from|examples' ;;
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
    test_python "${files[@]:?no tests}"
}

# node_folders FOLDER DEFAULT_TIER: Node's marker is a subfolder with the name of a tier. Prints the folders of this run's tiers.
node_folders() {
    local tier folder
    for tier in test ci long; do
        folder=$1/$tier
        if [ "$tier" = "$2" ]; then folder=$1; fi
        if [[ -d $folder && ,$PONOS_TIER, =~ ,($tier|full), ]]; then echo "$folder"; fi
    done
}

# The tests are copied: in Node an import is looked for upwards from the file that has it.
test_node() (
    local folders files
    cd "$PONOS_INSTALLED/node" || return
    rm -rf tests
    cp -R "$PONOS_ROOT/bindings-node/tests" tests
    mapfile -t folders < <(node_folders tests test)
    mapfile -t files < <(test_files "${folders[@]:?no tests}")
    node --test --test-concurrency=2 --test-reporter=spec "${files[@]:?no tests}"
)

# The dashboard in Chromium, served by the installed npm package.
test_dashboard() {
    local folders files
    mapfile -t folders < <(node_folders tests/system/dashboard long)
    mapfile -t files < <(test_files "${folders[@]:?no tests}")
    node --test --test-concurrency=1 --test-reporter=spec "${files[@]:?no tests}"
}

# The rows of docs/coming-from.md, on BullMQ and on the installed npm package.
test_bullmq() {
    local folders files
    mapfile -t folders < <(node_folders tests/system/bullmq long)
    mapfile -t files < <(test_files "${folders[@]:?no tests}")
    node --test --test-reporter=spec "${files[@]:?no tests}"
}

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

# The tests of leaks have a run of their own.
test_go() {
    local names
    if [ -n "${PONOS_PRIMITIVE:-}" ]; then
        names=$(test_files bindings-go | xargs sed -n 's/^func \(Test[^(]*\)(.*/\1/p' | paste -s -d '|')
        go_tests -race -run "^($names)$"
    else
        go_tests -skip LeaveNoMemory
    fi
}

# The race detector takes memory itself, so the tests that measure memory run without it.
test_go_races_and_leaks() {
    go_tests -race -skip LeaveNoMemory
    # Go moves a test between threads, and glibc's arena for each of them keeps freed memory, which would count as a leak.
    MALLOC_ARENA_MAX=1 go_tests -run LeaveNoMemory
}

# PONOS_KOTLIN_TEST selects tests by a part of their names.
test_kotlin() {
    local compiled=$PONOS_INSTALLED/kotlin/tests selection=(--fail-if-no-tests)
    if [ -n "${PONOS_KOTLIN_TEST:-}" ]; then
        selection+=("--include-methodname=.*$PONOS_KOTLIN_TEST.*")
    elif [ -n "${PONOS_PRIMITIVE:-}" ]; then
        selection+=("--include-tag=$PONOS_PRIMITIVE")
    elif [ "$PONOS_TIER" = ci ]; then
        selection+=(--exclude-tag=long)
    elif [ "$PONOS_TIER" = long ]; then
        selection=(--include-tag=long) # There may be none.
    fi
    tools/test/programs.sh kotlin
    timeout 20m java "@$compiled/options" -Djava.util.logging.config.file=/dev/null org.junit.platform.console.ConsoleLauncher \
        execute --scan-class-path "$compiled/classes" --disable-banner --disable-ansi-colors "${selection[@]}"
}

# One stage, because the demos share their folders. It needs the programs of examples/rust.
# Those that kill processes need them to be still at work then, which depends on the machine's pace: they are for the full tier.
test_demos() {
    export PONOS_BUILT=1 PONOS_PROFILE=dev
    tools/demo.sh --pool --lang all
    if [ "$PONOS_TIER" = full ]; then
        tools/demo.sh --lang all
        rm -f target/demo/flights.db*
        tools/demo.sh --lang all --url sqlite://target/demo/flights.db
        export PYTHONPATH=$PWD/tests/support/python
        python3 tests/system/postgres/with_server.py tools/demo.sh --lang all --url
        python3 tests/system/postgres/with_server.py tools/demo.sh --pool --lang all --url
        tools/demo.sh --ring
    fi
}
