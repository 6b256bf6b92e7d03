#!/usr/bin/env bash
# Takes the tree to a release: its record, all tiers of tests, and the packages. It uploads nothing.
# After a failure or an interruption, run it again. It repeats only the stages whose inputs have changed since they passed.
set -euo pipefail
cd "$(dirname "$0")/../.."

version=$(cargo pkgid --package ponos | sed 's/.*[#@]//')
if ! grep --quiet --line-regexp --fixed-strings "## $version" CHANGELOG.md; then
    echo "prepare-release: CHANGELOG.md has no heading '## $version'; finish its lines, and remove '(unreleased)'" >&2
    exit 1
fi

export RESUME=1
# The tests read the record, so it comes first.
python3 -B tools/test/tiers/main.py record
make --no-print-directory test-full
make --no-print-directory release
echo "prepare-release: commit the tree, and push the tag v$version"
