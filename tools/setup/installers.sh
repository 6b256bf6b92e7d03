# shellcheck shell=bash
# The installers of tools/setup/programs.sh, one for each source of packages. To be sourced at the root, after path.sh.
# shellcheck disable=SC2154 # path.sh sets $programs

say() { printf 'setup: %s\n' "$*" >&2; }

fail() {
    say "$@"
    exit 1
}

has() { command -v "$1" >/dev/null; }

# runs PROGRAM…: whether all of them start. A launcher does not, after the tree has been moved.
runs() {
    local program
    for program; do "$program" --version >/dev/null 2>&1 || return; done
}

# require_version NAME OLDEST FOUND [CURE]
require_version() {
    if [ -z "$3" ] || [ "$(printf '%s\n%s\n' "$2" "$3" | sort -V | head -n 1)" != "$2" ]; then
        fail "$1 $2 or newer is needed, found: ${3:-none}${4:+. $4}"
    fi
}

# unpack NAME GLOB PACKAGE…: unpacks Debian packages into this tree, and writes a launcher for each program that matches.
# This needs no root, and starts no service, as installing a server's package would.
unpack() {
    local folder=$programs/$1 libraries program launcher
    say "$1: unpacking into target/programs"
    rm -rf "$folder"
    tools/packaging/debian.sh "$folder" "$(dpkg --print-architecture 2>/dev/null)" --with-missing-dependencies "${@:3}" || return
    libraries=$(compgen -G "$folder/usr/lib/*-linux-*" | paste -s -d : - || true)
    while read -r program; do
        launcher=$programs/bin/${program##*/}
        printf '#!/bin/bash\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$libraries" "$program" >"$launcher"
        chmod +x "$launcher"
    done < <(compgen -G "$folder/$2")
}

# system_package PROGRAM PACKAGE: for programs that work only from their place in the system. None of them is a service.
system_package() {
    local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300)
    if has "$1"; then return; fi
    # A stage has no terminal to ask for a password.
    if [ "$(id -u)" -ne 0 ]; then apt=(sudo --non-interactive "${apt[@]}"); fi
    say "$2: installing by apt-get"
    if ! "${apt[@]}" update || ! "${apt[@]}" install --no-install-recommends "$2" >/dev/null; then
        fail "$1 is missing, and cannot be installed from here. On Debian, run: sudo apt-get install $2"
    fi
}

# conda_program NAME VERSION: conda-forge has builds of programs that take minutes to compile.
conda_program() {
    say "$1: installing into target/programs"
    has micromamba || return
    micromamba create --yes --quiet --prefix "$programs/$1" --channel conda-forge "$1=$2" || return
    ln -sf "../$1/bin/$1" "$programs/bin"
}

# virtual_environment FOLDER: makes it again if Python has changed, or if the tree has moved.
virtual_environment() {
    local wanted
    wanted="$(python3 --version) $PWD"
    if [ "$(cat "$1/ponos-setup" 2>/dev/null)" = "$wanted" ]; then return; fi
    python3 -m venv --clear "$1" || fail "Python cannot make a virtual environment. On Debian, run: sudo apt-get install python3-venv"
    echo "$wanted" >"$1/ponos-setup"
}

# python_packages ENVIRONMENT REQUIREMENTS
python_packages() {
    local installed=$1/ponos-${2##*/}
    virtual_environment "$1"
    if cmp -s "$2" "$installed"; then return; fi
    say "$2: installing into $1"
    "$1/bin/pip" install --quiet --disable-pip-version-check --requirement "$2"
    cp "$2" "$installed"
}

# python_folder FOLDER REQUIREMENTS: for packages that only one suite may see.
python_folder() {
    virtual_environment .venv
    if cmp -s "$2" "$1/ponos-setup"; then return; fi
    say "$2: installing into $1"
    rm -rf "$1"
    .venv/bin/pip install --quiet --disable-pip-version-check --target "$1" --requirement "$2"
    cp "$2" "$1/ponos-setup"
}

# node_packages FOLDER. The lock file leaves out where packages were downloaded from, which differs by machine. `npm ci` takes
# such a file for incomplete where a package has a variant for each platform, so `npm install` keeps to it instead.
node_packages() {
    local wanted installed=$1/node_modules/.ponos-setup
    wanted="$(node --version) $(cat "$1"/package*.json | cksum)"
    if [ "$(cat "$installed" 2>/dev/null)" = "$wanted" ]; then return; fi
    say "$1/package.json: installing into $1/node_modules"
    (cd "$1" && npm install --include=dev --no-save --omit-lockfile-registry-resolved --no-audit --no-fund --loglevel=error)
    echo "$wanted" >"$installed"
}
