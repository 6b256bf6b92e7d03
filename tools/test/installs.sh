#!/usr/bin/env bash
# Installs Ponos as users do, in empty folders outside the checkout, and runs the program of docs/install.md.
# Each call runs one of its functions after tools/release/release.sh, for a stage of `make test-full ONLY=installs`.
# The commands are those of the page's table, from a git URL and from a built package. The repository is a copy of this tree as it is now.
# PONOS_PROFILE is the profile of the packages and of pip's build from git: `dist`, or `dev` to try it sooner.
# The other builds from source are not optimised: they compile the same core, and each would take minutes.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/docs/blocks.sh

root=$PWD
export PONOS_PROFILE=${PONOS_PROFILE:-dist}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export PONOS=$scratch/ponos

# The files that git has or would add, so nothing that was built; the packages lie where the page says.
snapshot() {
    mkdir -p "$PONOS/target"
    git ls-files --cached --others --exclude-standard | sort | comm -23 - <(git ls-files --deleted | sort) | tar -cf - -T - | tar -xf - -C "$PONOS"
    git -C "$PONOS" init --quiet --initial-branch main
    git -C "$PONOS" add --all
    git -C "$PONOS" -c user.name=test -c user.email= commit --quiet --message "The tree under test"
    ln -s "$root/target/packages" "$PONOS/target/packages"
}

# commands LANGUAGE git|package: those of a cell of the page's table, one a line.
commands() {
    local column=3
    [ "$2" = git ] || column=4
    # shellcheck disable=SC2016 # the backticks are Markdown's
    grep -i "^| $1 ≥" "$root/docs/install.md" | cut -d '|' -f "$column" | grep -o '`[^`]*`' | tr -d '`'
}

# What a user has before Ponos: an empty project with the program in it.
project_python() {
    python3 -m venv venv
    PATH=$PWD/venv/bin:$PATH
    block docs/install.md python >main.py
    program=(python main.py)
}

project_node() {
    npm init --yes >/dev/null
    cp "$root/docs/programs/first/main.ts" main.mjs
    program=(node main.mjs)
}

project_go() {
    # A cache of its own, or the module of an earlier install would be found there. The page sets git's global options.
    export GOMODCACHE=$PWD.modules GOFLAGS=-modcacherw GIT_CONFIG_GLOBAL=$PWD.gitconfig GIT_ALLOW_PROTOCOL=file
    go mod init user
    cp "$root/docs/programs/first/main.go" main.go
    program=(go run .)
}

project_kotlin() {
    # The repository of the tests has the compiler already; the jar has to come from the page's command.
    export MAVEN_OPTS=-Dmaven.repo.local=$root/target/maven
    rm -rf "$root/target/maven/io/github/ponos-dev" "$root/target/installed/kotlin/first"
    mkdir src
    cp "$root/docs/programs/first/Main.kt" src/Main.kt
    program=(run_kotlin)
}

run_kotlin() {
    "$root/tools/packaging/kotlin.sh" compile first "$PWD/src" >&2
    java "@$root/target/installed/kotlin/first/options" MainKt
}

project_rust() {
    cargo init --quiet --vcs none --name user
    cargo add --quiet tokio --features full
    cp "$root/docs/programs/first/main.rs" src/main.rs
    program=(cargo run --quiet)
}

# enter LANGUAGE FOLDER
enter() {
    mkdir "$scratch/$2"
    cd "$scratch/$2"
    [ "$2" = python-git ] || PONOS_PROFILE=dev
    # The builds from source share their dependencies, also with the next run.
    export CARGO_TARGET_DIR=$root/target/installs MATURIN_PEP517_ARGS="--profile $PONOS_PROFILE" PIP_NO_CACHE_DIR=1
    "project_$1"
}

prints_what_the_page_says() {
    "${program[@]}" >printed
    block docs/install.md text | diff - printed
}

# installs LANGUAGE git|package
installs() {
    local lines
    mapfile -t lines < <(commands "$1" "$2")
    if [ ${#lines[@]} -lt 1 ] || [ ${#lines[@]} -gt 2 ]; then
        echo "the page has ${#lines[@]} commands for this, not one or two" >&2
        return 1
    fi
    enter "$1" "$1-$2"
    printf '%s\n' "${lines[@]}" | bash -ex
    prints_what_the_page_says
}

sdist() {
    enter python python-sdist
    tar -xOf "$PONOS"/target/packages/ponos-[0-9]*.tar.gz --wildcards '*/PKG-INFO' | sed -n '/](\.\.\//p' | diff /dev/null -
    pip install "$PONOS"/target/packages/ponos-[0-9]*.tar.gz
    prints_what_the_page_says
}

# Without a library the linker says what to run, and that helps.
go_from_source() {
    enter go go-from-source
    go mod edit -require github.com/ponos-dev/ponos-go@v0.0.0 -replace "github.com/ponos-dev/ponos-go=$PONOS/bindings-go"
    if go build . 2>errors; then
        echo "it builds without a library" >&2
        return 1
    fi
    grep tools/go-library.sh errors || { cat errors && false; }
    "$PONOS/tools/go-library.sh"
    prints_what_the_page_says
}

snapshot
"${@:?run make test-full ONLY=installs}"
