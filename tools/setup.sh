#!/usr/bin/env bash
# Installs what building and testing need beyond the four toolchains: a JDK, Maven, redis-server, Postgres, PgBouncer, etcd, Prometheus, Chromium, openssl and ip (by apt), cargo-nextest, the tools of
# tools/requirements.txt in .venv, the packages of bindings-node, tests/browser and tests/sidecar. Nothing else leaves this tree.
set -euo pipefail
cd "$(dirname "$0")/.."

say() { printf 'setup: %s\n' "$*"; }

# at_least NAME WANTED FOUND: fails with a sentence when a toolchain is missing or too old.
at_least() {
    if [ -z "$3" ] || [ "$(printf '%s\n%s\n' "$2" "$3" | sort -V | head -n 1)" != "$2" ]; then
        say "$1 $2 or newer is needed, found: ${3:-none}" >&2
        exit 1
    fi
}

toolchains() {
    at_least Rust 1.95 "$(rustc --version 2>/dev/null | cut -d ' ' -f 2)"
    at_least Python 3.11 "$(python3 --version 2>/dev/null | cut -d ' ' -f 2)"
    at_least Node 20 "$(node --version 2>/dev/null | tr -d v)"
    at_least Go 1.26 "$(go version 2>/dev/null | cut -d ' ' -f 3 | sed 's/^go//')"
}

# server PROGRAM PACKAGE…: installs the Debian packages, unless the program is there.
server() {
    local program=$1 root=()
    shift
    if command -v "$program" >/dev/null; then
        say "$1: skipped, $(command -v "$program") is there"
        return
    fi
    if [ "$(id -u)" -ne 0 ]; then root=(sudo); fi
    if ! command -v apt-get >/dev/null || ! command -v "${root[0]:-apt-get}" >/dev/null; then
        say "$program is missing, and apt-get cannot be run as root: install $*" >&2
        exit 1
    fi
    say "$*: installing by apt-get"
    ${root[@]+"${root[@]}"} apt-get -qq -o DPkg::Lock::Timeout=300 update
    ${root[@]+"${root[@]}"} env DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o DPkg::Lock::Timeout=300 \
        install --no-install-recommends "$@" >/dev/null
}

python_tools() {
    local want
    want="$(python3 --version) $(sha256sum <tools/requirements.txt)"
    if [ "$(cat .venv/ponos-setup 2>/dev/null)" = "$want" ]; then
        say "python tools: skipped, .venv is as tools/requirements.txt says"
        return
    fi
    say "python tools: making .venv"
    python3 -m venv --clear .venv
    .venv/bin/pip install --quiet --requirement tools/requirements.txt
    printf '%s\n' "$want" >.venv/ponos-setup
}

# The Redis clients of tests/sidecar, in a folder of their own: the packages are tested without them.
python_clients() {
    if cmp --silent tests/sidecar/requirements.txt .venv/sidecar/ponos-setup; then
        say "python clients: skipped, .venv/sidecar is as tests/sidecar/requirements.txt says"
        return
    fi
    say "python clients: making .venv/sidecar"
    rm -rf .venv/sidecar
    .venv/bin/pip install --quiet --target .venv/sidecar --requirement tests/sidecar/requirements.txt
    cp tests/sidecar/requirements.txt .venv/sidecar/ponos-setup
}

# The Postgres drivers of tests/postgres/transactions, likewise.
python_drivers() {
    local wanted=tests/postgres/transactions/requirements.txt
    if cmp --silent "$wanted" .venv/transactions/ponos-setup; then
        say "python drivers: skipped, .venv/transactions is as $wanted says"
        return
    fi
    say "python drivers: making .venv/transactions"
    rm -rf .venv/transactions
    .venv/bin/pip install --quiet --target .venv/transactions --requirement "$wanted"
    cp "$wanted" .venv/transactions/ponos-setup
}

# What the installed packages depend on: a changed answer means that they are to be installed again.
node_state() {
    node --version
    sha256sum "$1/package.json"
    if [ -f "$1/package-lock.json" ]; then sha256sum "$1/package-lock.json"; fi
}

# The lock file leaves out where packages were downloaded from: that is the business of each machine. `npm ci` takes
# such a file for incomplete where a package has a variant for each platform, so `npm install` keeps to it instead.
node_packages() {
    if [ "$(cat "$1/node_modules/.ponos-setup" 2>/dev/null)" = "$(node_state "$1")" ]; then
        say "node packages: skipped, $1/node_modules is as package.json says"
        return
    fi
    say "node packages: npm install in $1"
    (cd "$1" && npm install --no-save --omit-lockfile-registry-resolved --no-audit --no-fund --loglevel=error)
    mkdir -p "$1/node_modules"
    node_state "$1" >"$1/node_modules/.ponos-setup"
}

# It runs each Rust test in a process of its own. conda-forge has it built; compiling it takes some minutes.
nextest() {
    local version=0.9.132
    if PATH=$PWD/target/nextest/bin:$PATH command -v cargo-nextest >/dev/null; then
        say "cargo-nextest: skipped, it is there"
        return
    fi
    say "cargo-nextest: installing into target/nextest"
    if command -v micromamba >/dev/null &&
        micromamba create --yes --quiet --prefix "$PWD/target/nextest" --channel conda-forge "cargo-nextest=$version"; then
        return
    fi
    CARGO_PROFILE_DEV_DEBUG=0 cargo install --quiet --locked --debug --root target/nextest "cargo-nextest@$version"
}

toolchains
# Packages need no servers, which only apt can install.
if [ "${1:-}" = packaging ]; then python_tools; node_packages bindings-node; exit; fi
server javac default-jdk-headless
server mvn maven
server "${PONOS_REDIS_SERVER:-redis-server}" redis-server
server redis-benchmark redis-tools
server "$(compgen -G "${PONOS_POSTGRES_BIN:-/usr/lib/postgresql/*/bin}/postgres" | tail -n 1 | grep . || echo postgres)" postgresql
server /usr/sbin/pgbouncer pgbouncer
server etcd etcd-server
server etcdctl etcd-client
server openssl openssl
server ip iproute2
server prometheus prometheus
server "${PONOS_CHROMIUM:-chromium}" chromium
nextest
python_tools
python_clients
python_drivers
node_packages bindings-node
node_packages tests/browser
node_packages tests/sidecar
node_packages tests/postgres/transactions
