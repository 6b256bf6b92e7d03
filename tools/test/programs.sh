#!/usr/bin/env bash
# Builds the programs of the tests against the installed packages: the worker, the scenario driver and the example `order`.
#
#   tools/test/programs.sh [go|node|kotlin] [worker|driver|order]     without arguments: all programs of each installed language
#
# Go's are target/installed/go/programs/NAME/NAME, and Node's are in target/installed/node/programs/NAME. Kotlin's are classes of
# tools/packaging/kotlin.sh tests. For Go and Node, PONOS_INSTALLED replaces target/installed.
#
# A program that is up to date is left alone, so whoever needs one calls this first, even while others run it.
set -euo pipefail
cd "$(dirname "$0")/../.."

installed=${PONOS_INSTALLED:-$PWD/target/installed}

usage() {
    sed -n 's/^#   /usage: /p' tools/test/programs.sh >&2
    exit 2
}

# sources LANGUAGE PROGRAM
sources() {
    case $1/$2 in
    go/worker) echo tests/programs/workers/go/*.go ;;
    go/driver) echo tests/programs/drivers/go/*.go ;;
    go/order) echo examples/go/order/*.go ;;
    node/worker) echo tests/programs/workers/node/*.mjs ;;
    node/driver) echo tests/programs/drivers/node/*.mjs ;;
    node/order) echo examples/node/order.mjs ;;
    esac
}

# link_go FOLDER PROGRAM
link_go() {
    # These would override the file that names the installed module.
    unset GOPROXY GONOSUMDB GOMODCACHE GOFLAGS
    GOENV=$installed/go/goenv go -C "$1" build -buildvcs=false -o "$2"
}

# build LANGUAGE PROGRAM. Node and Go look for a package upwards from the file that imports it, so the sources are copied.
build() (
    local folder=$installed/$1/programs/$2 files fingerprint
    mkdir -p "$installed/$1/programs"
    # Stages run side by side. macOS has no flock, and runs only one.
    exec 9>"$folder.lock"
    if command -v flock >/dev/null; then flock 9; fi

    read -ra files <<<"$(sources "$1" "$2")"
    # The package needs no fingerprint: installing it again removes this folder.
    fingerprint=$(cksum "${files[@]}")
    if [ "$(cat "$folder/fingerprint" 2>/dev/null)" = "$fingerprint" ]; then return; fi

    rm -rf "$folder"
    mkdir "$folder"
    cp "${files[@]}" "$folder"
    if [ "$1" = go ]; then link_go "$folder" "$2"; fi
    # Last, so that a build that fails is tried again.
    echo "$fingerprint" >"$folder/fingerprint"
)

# build_language LANGUAGE [PROGRAM]
build_language() {
    local program
    if [ ! -d "$installed/$1" ]; then
        echo "$installed/$1 is missing: run make package" >&2
        exit 1
    fi
    if [ "$1" = kotlin ]; then
        # It compiles all in one run, with a lock and a fingerprint of its own.
        tools/packaging/kotlin.sh tests
        return
    fi
    for program in ${2:-worker driver order}; do build "$1" "$program"; done
}

if [ $# = 0 ]; then
    for language in node go kotlin; do
        if [ -d "$installed/$language" ]; then build_language "$language"; else echo "$language: skipped: it is not installed" >&2; fi
    done
elif [[ $* =~ ^(go|node|kotlin)( (worker|driver|order))?$ ]]; then
    build_language "$@"
else
    usage
fi
