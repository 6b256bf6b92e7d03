#!/usr/bin/env bash
# Installs the packages of target/packages as a user would, each into a fresh place under target/installed:
# tools/packaging/install.sh [python|node|go|kotlin|all]. pip and npm work offline here.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/packaging/languages.sh
source tools/setup/path.sh

root=$PWD
packages=$root/target/packages
installed=$root/target/installed

# A fresh virtual environment: the wheel, and behind it .venv, with msgspec for the wheel and the tools of the tests.
install_python() {
    local site='import sysconfig; print(sysconfig.get_path("purelib"))'
    python3 -m venv "$installed/python"
    .venv/bin/python -c "$site" >"$("$installed/python/bin/python" -c "$site")/test-tools.pth"
    "$installed/python/bin/pip" install --quiet --disable-pip-version-check --no-index "$packages"/*.whl
    # A script that runs in this environment finds the servers of tools/setup/programs.sh too.
    find "$programs/bin" -type f -exec ln -s {} "$installed/python/bin" \;
}

# An empty folder with the tarball.
install_node() {
    mkdir "$installed/node"
    cd "$installed/node"
    printf '{ "name": "installed", "private": true, "type": "module" }\n' >package.json
    npm install --offline --no-audit --no-fund --loglevel=error "$packages"/*.tgz
}

# A module in an empty folder, with a module cache of its own so that nothing of an earlier build is seen.
# Whoever runs Go in it sets GOENV to the file written here.
install_go() {
    local proxies name cache flags='-mod=mod -modcacherw'
    proxies="file://$packages/goproxy,$(go env GOPROXY)"
    name=$(awk '$1 == "module" { print $2 }' bindings-go/go.mod)
    # Go remembers the files of a module by its path, also over a new installation: each build has its own.
    cache=$installed/go/modcache-$(find "$packages/goproxy" -name '*.zip' -exec git hash-object {} + | sort | git hash-object --stdin | cut -c1-12)
    # Beside an unoptimised library, the Go code is not optimised either, and compiles in less than half the time.
    if [ "${PONOS_PROFILE:-}" = dev ]; then flags+=" '-gcflags=$name/...=-N -l -dwarf=false'"; fi
    mkdir "$installed/go"
    cd "$installed/go"
    cat >goenv <<END
GOPROXY=$proxies
GONOSUMDB=$name
GOMODCACHE=$cache
GOFLAGS=$flags
GOTOOLCHAIN=local
END
    unset GOPROXY GONOSUMDB GOMODCACHE GOFLAGS GOTOOLCHAIN
    export GOENV=$installed/go/goenv
    go mod init installed
    go get -t "$name/...@latest"
}

install_kotlin() { tools/packaging/kotlin.sh install; }

artefact() {
    case $1 in
    python) echo "$packages/*.whl" ;;
    node) echo "$packages/*.tgz" ;;
    go) echo "$packages/goproxy" ;;
    kotlin) echo "$packages/*.jar" ;;
    esac
}

languages_of "$@"
mkdir -p "$installed"
for language in "${languages[@]}"; do
    rm -rf "${installed:?}/$language"
    if ! compgen -G "$(artefact "$language")" >/dev/null; then
        echo "install $language: skipped: there is no package; tools/packaging/package.sh $language makes it"
    else
        echo "install $language: into target/installed/$language"
        ("install_$language")
    fi
done
