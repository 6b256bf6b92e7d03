#!/usr/bin/env bash
# Installs programs that builds and tests need, unless they are there: tools/setup/programs.sh NAME…
# Each stage of tools/test/stages.toml names its own. Only those of `system_package` need root; all others go into this tree.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/setup/path.sh
source tools/setup/installers.sh

setup_toolchains() {
    require_version Rust 1.100 "$(rustc --version 2>/dev/null | cut -d ' ' -f 2)" "rustup installs and updates it"
    require_version Python 3.15 "$(python3 --version 2>/dev/null | cut -d ' ' -f 2)"
    require_version Node 26 "$(node --version 2>/dev/null | tr -d v)"
    has cc || fail "a C compiler is needed, as cc: install gcc or clang"
    has npm || fail "npm is needed: install it with Node"
}

setup_go() {
    require_version Go 1.27 "$(go version 2>/dev/null | cut -d ' ' -f 3 | sed 's/^go//')"
    [ "$(go env CGO_ENABLED)" = 1 ] || fail "Go needs cgo: set CGO_ENABLED=1"
}

setup_redis() {
    local server=${PONOS_REDIS_SERVER:-redis-server}
    local cure="Install Redis 7 or Valkey with your package manager. If redis-server is then not in PATH, put its path into PONOS_REDIS_SERVER"
    if ! runs "$server"; then
        [ -z "${PONOS_REDIS_SERVER:-}" ] || fail "PONOS_REDIS_SERVER is $server, which does not run: correct or unset it"
        unpack_redis || fail "redis-server is missing, and apt-get cannot fetch it. $cure"
    fi
    require_version Redis 7.0 "$("$server" --version | sed -E 's/.* v=([^ ]*).*/\1/')" "$cure"
}

unpack_redis() { unpack redis 'usr/bin/redis-*' redis-server redis-tools; }

setup_redis_tools() { runs redis-cli redis-benchmark || unpack_redis; }
setup_pgbouncer() { runs pgbouncer || unpack pgbouncer usr/sbin/pgbouncer pgbouncer; }
setup_etcd() { { runs etcd && has etcdctl; } || unpack etcd 'usr/bin/etcd*' etcd-server etcd-client; }
setup_prometheus() { runs prometheus promtool || unpack prometheus 'usr/bin/prom*' prometheus; }

setup_postgres() {
    local server
    if compgen -G "${PONOS_POSTGRES_BIN:-/usr/lib/postgresql/*/bin}/postgres" >/dev/null; then return; fi
    [ -z "${PONOS_POSTGRES_BIN:-}" ] || fail "PONOS_POSTGRES_BIN is $PONOS_POSTGRES_BIN, which has no postgres: correct or unset it"
    server=$programs/bin/postgres
    # The tests need the clients in the server's folder, also if the system has them.
    runs "$server" || unpack postgres 'usr/lib/postgresql/*/bin/*' '?name("^postgresql-(client-)?[0-9]+$")'
}

# Its packages have no launcher that works outside /usr.
setup_luacheck() {
    local usr=$programs/luacheck/usr launcher=$programs/bin/luacheck
    if runs luacheck; then return; fi
    unpack luacheck usr/bin/lua5.1 lua-check lua5.1 lua-argparse lua-filesystem
    printf '#!/bin/bash\nLUA_PATH=%q LUA_CPATH=%q exec %q %q "$@"\n' "$usr/share/lua/5.1/?.lua;$usr/share/lua/5.1/?/init.lua" \
        "$(compgen -G "$usr/lib/*/lua/5.1")/?.so" "$programs/bin/lua5.1" "$usr/bin/luacheck" >"$launcher"
    chmod +x "$launcher"
}

setup_chromium() { system_package "${PONOS_CHROMIUM:-chromium}" chromium; }
setup_ip() { system_package ip iproute2; }
setup_mingw() { system_package x86_64-w64-mingw32-gcc gcc-mingw-w64-x86-64-win32; }
setup_wine() { system_package wine wine; }
setup_openssl() { system_package openssl openssl; }

setup_jdk() {
    require_version Java 25 "$(javac --version 2>/dev/null | cut -d ' ' -f 2)" "Install a JDK"
    require_version Maven 3.10 "$(mvn --version 2>/dev/null | sed -n 's/^Apache Maven \([0-9.]*\).*/\1/p')"
}

setup_micromamba() { has micromamba || fail "micromamba is needed, for servers from conda-forge: install it"; }

setup_nextest() {
    local version=0.9.132
    runs cargo-nextest || conda_program cargo-nextest "$version" ||
        CARGO_PROFILE_DEV_DEBUG=0 cargo install --quiet --locked --debug --force --root "$programs" "cargo-nextest@$version"
}

setup_cargo_deny() {
    local version=0.19.0
    runs cargo-deny || conda_program cargo-deny "$version" ||
        CARGO_PROFILE_DEV_DEBUG=0 cargo install --quiet --locked --debug --force --root "$programs" "cargo-deny@$version"
}

setup_actionlint() {
    local version=1.7.12
    runs actionlint || conda_program actionlint "$version" ||
        GOBIN=$programs/bin go install "github.com/rhysd/actionlint/cmd/actionlint@v$version"
}

setup_pytest() { python_packages .venv tools/setup/requirements/pytest.txt; }
setup_mypy() { python_packages .venv tools/setup/requirements/mypy.txt; }
setup_frameworks() { python_packages .venv tools/setup/requirements/frameworks.txt; }
setup_celery() { python_folder .venv/celery tests/system/frameworks/celery_requirements.txt; }
setup_typescript() { node_packages bindings-node; }
setup_bullmq() { node_packages tests/system/bullmq; }
setup_playwright() { node_packages tests/system/dashboard; }

setup_linters() {
    python_packages .venv tools/setup/requirements/linters.txt
    node_packages bindings-node
}

setup_packaging() {
    setup_typescript
    # The installed wheel finds its dependency, and the tools of its tests, in .venv. It should not find zig there.
    setup_pytest
    python_packages .venv tools/setup/requirements/maturin.txt
    python_packages target/packaging tools/packaging/requirements.txt
}

setup_redis_clients() {
    python_folder .venv/sidecar tests/system/sidecar/requirements.txt
    node_packages tests/system/sidecar
}

setup_postgres_drivers() {
    python_folder .venv/transactions tests/system/transactions/requirements.txt
    node_packages tests/system/transactions
}

known=$(compgen -A function setup_ | sed 's/^setup_//; y/_/-/' | paste -s -d ' ' -)
[ $# -gt 0 ] || fail "name some of these: $known"
for name; do
    [[ " $known " == *" $name "* ]] || fail "unknown name '$name'; choose from: $known"
done

# Test programs that run side by side may all ask for Redis. macOS has no flock, and only builds packages.
mkdir -p "$programs/bin"
exec 9>"$programs/lock"
for name; do
    # These two only compare versions, and so need not wait for an installation.
    if [[ $name != toolchains && $name != go ]] && has flock; then flock 9; fi
    "setup_${name//-/_}"
done
