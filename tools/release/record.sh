#!/usr/bin/env bash
# Puts this tree's version on record: its API listings, its stored data and an export. The tests find these files by themselves.
# A file that exists is kept, unless --anew replaces those of a version that has no tag yet.
# With PONOS_BUILT, the installed packages are those of this tree.
set -euo pipefail
cd "$(dirname "$0")/../.."

version=$(cargo pkgid --package ponos | sed 's/.*[#@]//')
if [ "${1:-}" = --anew ]; then
    if [ -n "$(git tag --list "v$version")" ]; then
        echo "record: $version is released, so its record stays; raise the version" >&2
        exit 1
    fi
    rm -rf "tests/records/api/$version" "tests/records/data/$version".*
fi
if [ -z "${PONOS_BUILT:-}" ]; then
    PONOS_PROFILE=${PONOS_PROFILE:-dev} tools/packaging/package.sh all
    tools/packaging/install.sh all
fi
tools/release/api.sh --write "$version"
PYTHONPATH=$PWD/tests/support/python target/installed/python/bin/python -B tests/system/stored_data/record.py
