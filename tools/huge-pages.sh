#!/usr/bin/env bash
# Runs a build, and lets the allocator of rustc use huge pages: tools/huge-pages.sh COMMAND…
# That saves page faults, which are slow on a virtual machine. It is not for tests, whose Redis has the same allocator.
set -euo pipefail
if [ "$(uname)" = Linux ]; then export MALLOC_CONF=thp:always,metadata_thp:always; fi
exec "$@"
