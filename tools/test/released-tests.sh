#!/usr/bin/env bash
# Runs the tests of a release, with its examples, on the packages of this tree: tools/test/released-tests.sh VERSION python|node|go|kotlin|rust
# tests/records/outdated/VERSION.txt lists the tests that are left out, and why. It also has the new names of internals that tests use.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/setup/path.sh

declare -A commits=([0.3.0]=0ab5575c [0.4.0]=533c145e)
version=${1:?name a version}
commit=${commits[$version]:?name one of these versions: ${!commits[*]}}
language=${2:?name a language}
root=$PWD
installed=$root/target/installed
released=$root/target/released/tests-$version-$language
export PONOS_ROOT=$released PONOS_INSTALLED=$installed PYTHONDONTWRITEBYTECODE=1
# The old tests have the layout, marks and variables of their release. All that its `make ci` ran are run, at that size.
export PONOS_CI=1 PONOS_FULL=''

# The names of the outdated tests, as a regular expression. Without any, it matches only an empty name.
outdated=$(sed -n "s/^$language: //p" "tests/records/outdated/$version.txt" | paste -s -d '|')

# follow_renames FILE…
follow_renames() { sed -i -f <(sed -n "s/^$language renames: //p" "$root/tests/records/outdated/$version.txt") "$@"; }

run_python() {
    touch "$released/pytest.ini" # Without one, pytest would take that of this tree.
    # Since Python 3.12, any process with threads prints this warning. Some old tests expect an empty output.
    export PYTHONWARNINGS='ignore:This process:DeprecationWarning'
    cd "$installed/python"
    bin/python -m pytest -p no:cacheprovider -ra --config-file "$released/pytest.ini" "$released/bindings-python/tests" \
        -m '' -k "${outdated:+not (${outdated//|/ or })}"
}

run_node() {
    mkdir "$released/user"
    cd "$released/user"
    cp -R "$installed"/node/{package.json,node_modules} "$released/bindings-node/tests" .
    ln -s "$root/bindings-node/node_modules" "$released/bindings-node"
    local files
    mapfile -t files < <(find tests -name '*.test.*js' | sort)
    node --test --test-skip-pattern="^($outdated)$" --test-concurrency=2 --test-reporter=spec "${files[@]}"
}

# Go's tests are a part of the package, so they replace those in a copy of the installed module.
run_go() {
    local module
    export GOENV=$installed/go/goenv
    module=$(go -C "$installed/go" list -m -f '{{.Dir}}' github.com/ponos-dev/ponos-go)
    cp -R "$module" "$released/module"
    cd "$released/module"
    rm -f ./*_test.go
    cp "$released"/bindings-go/*_test.go .
    follow_renames ./*_test.go
    MALLOC_ARENA_MAX=1 go test -count=1 -v -vet=off -timeout 20m -skip "^($outdated)$" .
}

run_kotlin() {
    local compiled=$installed/kotlin/released
    cp -R "$released/examples/kotlin" "$released/bindings-kotlin/tests/examples"
    tools/packaging/kotlin.sh compile released "$released/bindings-kotlin/tests"
    java "@$compiled/options" -Djava.util.logging.config.file=/dev/null org.junit.platform.console.ConsoleLauncher execute \
        --scan-class-path "$compiled/classes" --fail-if-no-tests --disable-banner --disable-ansi-colors --exclude-methodname ".*#($outdated)"
}

# The old tests and their helpers stay, and this tree replaces the core around them.
run_rust() {
    rm -r "$released"/core/{src,crates}
    git ls-files -- Cargo.toml Cargo.lock .cargo core ':!core/tests' | tar --create --files-from - | tar --extract --directory "$released"
    cd "$released"
    sed -i -E 's/^((default-)?members) = .*/\1 = ["core"]/' Cargo.toml
    # A test of internals may not even compile.
    local files
    mapfile -t files < <(find core/tests -name '*.rs')
    sed -i -E "s/^(async )?fn ($outdated)\(/#[cfg(any())] &/" "${files[@]}"
    follow_renames "${files[@]}"
    # In 0.3.0, an ignored test is a soak test, or the endless program of a child process.
    local ignored=all
    if [ "$version" = 0.3.0 ]; then ignored=default; fi
    CARGO_TARGET_DIR=$root/target/released/target cargo nextest run --run-ignored=$ignored --package ponos --test integration
}

rm -rf "$released"
mkdir -p "$released"
# With their old dates, cargo would take the helpers that it has built for another release.
git archive "$commit" | tar --extract --touch --directory "$released"
# The old tests look for servers and packages below their own root.
mkdir "$released/target"
ln -s "$root"/target/{programs,packages} "$released/target"
"run_$language"
