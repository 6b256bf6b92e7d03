# shellcheck shell=bash
# The tests of the installed packages, for test.sh and test-full.sh. To be sourced after stages.sh.

# Tests run in the installed places: this is how they find the files of this tree (the scenarios, say).
export PONOS_ROOT=$PWD
export PONOS_INSTALLED=$PWD/target/installed
# Everything is built once, and nobody steps through it. A panic still names its line.
export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=0
export PYTHONDONTWRITEBYTECODE=1

# `make verify` checks the benchmarks, which have no tests, and runs the rules of the tree.
crates=(--workspace --exclude ponos-benches --exclude ponos-tidy)

install_packages() {
    tools/package.sh all
    tools/install.sh all
}

# test_python PATH: a folder or a file of this tree.
test_python() {
    cd "$PONOS_INSTALLED/python" || return
    bin/python -m pytest -p no:cacheprovider --durations=10 "$PONOS_ROOT/$1"
}

# The tests are copied: in Node an import is looked for upwards from the file that has it.
test_node() {
    local files
    cd "$PONOS_INSTALLED/node" || return
    rm -rf tests
    cp -R "$PONOS_ROOT/bindings-node/tests" tests
    mapfile -t files < <(find tests -name '*.test.mjs' -o -name '*.test.js' -o -name '*.test.cjs' | sort)
    node --test "${files[@]:?no tests named *.test.mjs}"
}

# The dashboard in Chromium, served by the installed npm package.
test_browser() { node --test tests/browser/*.test.mjs; }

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
    go vet "$name/..."
    go test -timeout 10m "$@" "$name/..." | name_what_hangs
)

# With the race detector; what measures memory once more without it, because it takes some itself.
test_go() {
    go_tests -race
    go_tests -run 'LeaveNoMemory'
}

test_kotlin() {
    local compiled=$PONOS_INSTALLED/kotlin/tests
    tools/kotlin.sh compile tests bindings-kotlin/tests
    timeout 20m java "@$compiled/options" -Djava.util.logging.config.file=/dev/null org.junit.platform.console.ConsoleLauncher \
        execute --scan-class-path "$compiled/classes" --fail-if-no-tests --disable-banner --disable-ansi-colors
}

# What drives all languages. Built with the tests of Rust, they use the same libraries, and those are there already.
build_programs() { stage "programs" cargo build "${crates[@]}" --tests --bins; }

test_packages() {
    local each
    stage "python: tests" test_python bindings-python/tests
    stage "stored formats" test_python tests/formats
    stage "rings on etcd" test_python tests/rings
    stage "sidecar" test_python tests/sidecar
    stage "node: tests" test_node
    stage "dashboard in a browser" test_browser
    stage "go: tests" test_go
    stage "kotlin: tests" test_kotlin
    stage "metrics and traces" test_python tests/monitoring
    for each in scenarios cross parity readme; do stage "$each" "target/debug/$each"; done
    stage "demo in all languages" env PONOS_BUILT=1 tools/demo.sh --lang all
    stage "demo of a pool" env PONOS_BUILT=1 tools/demo.sh --pool --lang all
    stage "demo of a ring" env PONOS_BUILT=1 tools/demo.sh --ring
}
