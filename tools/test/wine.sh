#!/usr/bin/env bash
# Runs the packages for Windows under Wine, for the stages of `make test-full ONLY=windows`.
#
#   tools/test/wine.sh install      installs them beside Python and Node for Windows, into target/wine
#   tools/test/wine.sh run COMMAND  runs a command of Linux, for which `python` and `node` are those
set -euo pipefail
cd "$(dirname "$0")/../.."

root=$PWD
place=$root/target/wine
runtimes=$root/target/toolchains/runtimes-windows
packages=$root/target/packages/windows-x64
# The package asks for 3.15, which the tests cannot yet get for Windows from conda-forge.
python_version=3.14
# Later versions do not start under Debian's Wine 8: V8 cannot reserve its memory.
node_version=22
# The script `wine` would start a second process, which a test's signal would miss.
loaders=/usr/lib/wine

export WINEPREFIX=$place/prefix WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml=;winemenubuilder.exe=d' LC_ALL=C.UTF-8
export WINEPATH="Z:$runtimes;Z:$runtimes/Library/bin"

# The server and Wine's own programs start here, or they would keep the pipes of the first test open.
start_server() {
    mkdir -p "$WINEPREFIX"
    "$loaders/wineserver" --persistent
    trap '"$loaders/wineserver" --kill' EXIT
    "$loaders/wine64" winecfg -v win10 </dev/null &>/dev/null
}

# launcher PATH WORD…. Under Wine, Python can write to a pipe of Linux, but not to an inherited file.
launcher() {
    mkdir -p "$(dirname "$place/$1")"
    printf '#!/bin/bash\nexec %s "$@" > >(cat) 2> >(cat >&2)\n' "$(printf '%q ' "${@:2}")" >"$place/$1"
    chmod +x "$place/$1"
}

install_python() {
    local module
    # pip chooses dependencies for Linux, so it would leave colorama out.
    .venv/bin/pip install --quiet --disable-pip-version-check --platform win_amd64 --python-version "$python_version" \
        --ignore-requires-python --only-binary :all: --no-compile --target "$place/python/site" "$packages"/*.whl fastapi uvicorn pytest colorama
    echo "Z:$place/python/site" >"$runtimes/Lib/site-packages/ponos.pth"
    cp tests/system/windows/wine/sitecustomize.py "$runtimes/Lib/site-packages"
    launcher python/bin/python env --unset PYTHONDONTWRITEBYTECODE "$loaders/wine64" "$runtimes/python.exe"
    for module in ponos uvicorn pytest; do launcher "python/bin/$module" "$place/python/bin/python" -m "$module"; done
}

# Without --force, npm refuses a package for another system.
install_node() {
    launcher node/bin/node "$loaders/wine64" "$runtimes/node.exe" --require="Z:$root/tests/system/windows/wine/"{pipes,names}.cjs
    echo '{ "type": "module" }' >"$place/node/package.json"
    npm install --prefix "$place/node" --force --os win32 --ignore-scripts --no-audit --no-fund --loglevel=error "$packages"/*.tgz express@5 tsx@4
    launcher node/bin/ponos "$place/node/bin/node" "$(realpath "$place/node/node_modules/.bin/ponos")"
}

install() {
    if [ ! -e "$runtimes/node.exe" ]; then
        CONDA_OVERRIDE_WIN=10 micromamba create --yes --quiet --platform win-64 --prefix "$runtimes" --channel conda-forge \
            "python=$python_version" "nodejs=$node_version"
    fi
    start_server
    x86_64-w64-mingw32-gcc -shared tests/system/windows/wine/random.c -o "$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll"
    rm -rf "${place:?}"/{python,node,command}
    install_python
    install_node
    python3 -m zipfile --extract "$packages/ponos-windows-x64.zip" "$place/command"
    launcher command/bin/ponos "$loaders/wine64" "$place/command/ponos.exe"
}

run() {
    start_server
    PONOS_INSTALLED=$place PATH=$place/python/bin:$place/node/bin:$PATH "$@"
}

"${@:?run make test-full ONLY=windows}"
