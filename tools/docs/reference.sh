#!/usr/bin/env bash
# Writes the API reference of each language, as static HTML, to OUT/LANGUAGE/index.html:
#
#   tools/docs/reference.sh OUT [python|node|go|kotlin|rust]…
#
# Python, Node and Kotlin need the installed packages of `make package`. The tools are installed into target/reference on first use.
# Any warning is a failure. TypeDoc and Dokka also warn of a public name without a doc; for the others, `make ci` checks that.
set -euo pipefail

if [ $# = 0 ]; then
    sed -n 's/^#   /usage: /p' "$0" >&2
    exit 2
fi
mkdir -p "$1"
out=$(cd "$1" && pwd)
shift
if [ $# = 0 ]; then set -- python node go kotlin rust; fi

cd "$(dirname "$0")/../.."
settings=$PWD/tools/docs/reference
tools=$PWD/target/reference
installed=$PWD/target/installed
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)

needs_package() {
    if [ ! -d "$installed/$1" ]; then
        echo "reference: the package for $1 is not installed: run make package" >&2
        exit 1
    fi
}

# redirect FOLDER PAGE: for the tools whose first page is not at the top.
redirect() {
    printf '<!doctype html><meta charset="utf-8"><meta http-equiv="refresh" content="0; url=%s"><title>Ponos</title><a href="%s">Ponos</a>\n' \
        "$2" "$2" >"$1/index.html"
}

# quietly WARNING HARMLESS COMMAND…: fails if the command does, or if a line of its output matches the first pattern and not the second.
quietly() {
    local log=$tools/output.log
    if ! "${@:3}" >"$log" 2>&1; then
        cat "$log" >&2
        return 1
    fi
    ! grep -E "$1" "$log" | grep -Ev "$2" >&2
}

python_tools() {
    if ! cmp -s "$settings/requirements.txt" "$tools/python/requirements.txt"; then
        python3 -m venv --clear "$tools/python"
        "$tools/python/bin/pip" install --quiet --disable-pip-version-check --requirement "$settings/requirements.txt"
        cp "$settings/requirements.txt" "$tools/python"
    fi
}

reference_python() {
    local packages
    needs_package python
    python_tools
    packages=$("$installed/python/bin/python" -c 'import sysconfig; print(sysconfig.get_path("platlib"))')
    PYTHONPATH=$packages "$tools/python/bin/python" -B "$settings/python_pages.py" "$1"
    redirect "$1" ponos.html
}

reference_node() {
    needs_package node
    if ! cmp -s "$settings/package-lock.json" "$tools/node/installed.json"; then
        mkdir -p "$tools/node"
        cp "$settings"/package{,-lock}.json "$tools/node"
        npm ci --prefix "$tools/node" --no-audit --no-fund --loglevel=error
        cp "$settings/package-lock.json" "$tools/node/installed.json"
    fi
    # Imports are looked for upwards from a file, so the package and the settings have to lie beside the tools.
    rm -rf "$tools/node/package"
    mkdir "$tools/node/package"
    cp -R "$installed"/node/node_modules/@ponos/ponos/{dist,package.json} "$tools/node/package"
    cp "$settings"/{tsconfig.json,typedoc.mjs} "$tools/node/package"
    "$tools/node/node_modules/.bin/typedoc" --options "$tools/node/package/typedoc.mjs" --out "$1"
}

reference_go() {
    local pkgsite=v0.6.0
    python_tools
    if [ ! -x "$tools/go/$pkgsite/pkgsite" ]; then
        GOBIN=$tools/go/$pkgsite go install "golang.org/x/pkgsite/cmd/pkgsite@$pkgsite"
    fi
    # The second pattern is for the sites that go_pages.py keeps it from asking.
    quietly ' (Warning|Error): ' 'fetching url from' "$tools/python/bin/python" -B "$settings/go_pages.py" "$tools/go/$pkgsite/pkgsite" "$1"
}

reference_kotlin() {
    needs_package kotlin
    # Dokka's own failOnWarning would also count `toString`, and the members that the compiler adds to each enum.
    # Maven warns of a mirror that has no list of prefixes, unless it does not ask for one.
    MAVEN_OPTS="@$PWD/tools/packaging/short-lived.jvm ${MAVEN_OPTS:-}" \
        quietly '\[WARNING\]' 'Undocumented: .*/(toString|values|valueOf|entries)/#' \
        mvn --batch-mode --no-transfer-progress -Daether.remoteRepositoryFilter.prefixes=false -Dmaven.repo.local="$PWD/target/maven" \
        --file "$settings/pom.xml" -Dponos.version="$version" -Dreference.output="$1" dokka:dokka
}

reference_rust() {
    local pages=${CARGO_TARGET_DIR:-target}/doc
    # The search would also list the crates of earlier runs.
    rm -rf "$pages"
    RUSTDOCFLAGS='-D warnings' cargo doc --quiet --locked --no-deps --lib --package ponos --package ponos-apps --package ponos-cli \
        --features ponos/opentelemetry,ponos/srv
    cp -R "$pages" "$1"
    redirect "$1" ponos/index.html
}

for language; do
    if ! declare -F "reference_$language" >/dev/null; then
        echo "reference: there is none for $language; choose python, node, go, kotlin or rust" >&2
        exit 2
    fi
done
mkdir -p "$tools"
for language; do
    SECONDS=0
    rm -rf "${out:?}/$language"
    "reference_$language" "$out/$language"
    echo "reference $language: $out/$language/index.html, $SECONDS s"
done
