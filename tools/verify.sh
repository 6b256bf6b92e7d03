#!/usr/bin/env bash
# Everything that can be checked without running the project: format, lints, docs, types, released APIs, tree rules, licences.
# Changes nothing outside target/; tools/fix.sh mends what can be mended by a tool.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/stages.sh
source tools/lints.sh

install_wheel() {
    PONOS_PROFILE=${PONOS_PROFILE:-dev} tools/package.sh python
    tools/install.sh python
}

quick_lints
# test.sh has installed it, and is using it.
[ -n "${PONOS_INSTALLED:-}" ] || stage "python: package" install_wheel
other_lints
tally
