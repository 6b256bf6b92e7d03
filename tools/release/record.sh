#!/usr/bin/env bash
# Puts this tree's version on record: its API listings, its stored data and an export. The tests find these files by themselves.
# A file that exists is kept, so an interrupted run can be repeated. With PONOS_BUILT, the installed packages are those of this tree.
set -euo pipefail
cd "$(dirname "$0")/../.."

version=$(cargo pkgid --package ponos | sed 's/.*[#@]//')
if [ -z "${PONOS_BUILT:-}" ]; then
    PONOS_PROFILE=${PONOS_PROFILE:-dev} tools/packaging/package.sh all
    tools/packaging/install.sh all
fi
tools/release/api.sh --write "$version"
PYTHONPATH=$PWD/tests/support/python target/installed/python/bin/python -B tests/system/stored_data/record.py
