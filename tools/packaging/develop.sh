#!/usr/bin/env bash
# Builds the unoptimised libraries and puts them beside the sources of the bindings, for plain `pytest`, `npm test` and `go test`.
set -euo pipefail
cd "$(dirname "$0")/../.."

tools/setup/programs.sh toolchains redis pytest
# This leaves Go's library and Node's JavaScript in the tree.
PONOS_PROFILE=${PONOS_PROFILE:-dev} tools/packaging/package.sh python,node,go

# `install` makes a new file. Writing over a library would crash a program that has it loaded.
mkdir -p bindings-node/native
install target/staging/node/native/*.node bindings-node/native
install target/staging/python/ponos/_ponos.abi3.so bindings-python/python/ponos

site=$(.venv/bin/python -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
echo "$PWD/bindings-python/python" >"$site/ponos.pth"
printf '#!/bin/bash\nexec %q -P -m ponos "$@"\n' "$PWD/.venv/bin/python" >.venv/bin/ponos
chmod +x .venv/bin/ponos
