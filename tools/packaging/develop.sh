#!/usr/bin/env bash
# Builds the unoptimised libraries and puts them beside the sources of the bindings, for plain `pytest`, `npm test` and `go test`:
# tools/packaging/develop.sh [python,node,go]. It builds no package.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/packaging/languages.sh
source tools/packaging/platform.sh

languages_of "${1:-python,node,go}"
platform_of ""
profile=${PONOS_PROFILE:-dev}
built=${CARGO_TARGET_DIR:-target}/${profile/#dev/debug}

# `install` makes a new file. Writing over a library would crash a program that has it loaded.
develop_python() {
    local site
    tools/setup/programs.sh pytest
    install "$built/lib_ponos.$suffix" bindings-python/python/ponos/_ponos.abi3.so
    site=$(.venv/bin/python -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
    echo "$PWD/bindings-python/python" >"$site/ponos.pth"
    printf '#!/bin/bash\nexec %q -P -m ponos "$@"\n' "$PWD/.venv/bin/python" >.venv/bin/ponos
    chmod +x .venv/bin/ponos
}

develop_node() {
    tools/setup/programs.sh typescript
    node bindings-node/build.mjs --no-library
    mkdir -p bindings-node/native
    install "$built/libponos_node.$suffix" "bindings-node/native/ponos.$node_platform.node"
}

develop_go() { tools/go-library.sh "$built/libponos_go.a" >/dev/null; }

tools/setup/programs.sh toolchains redis
# There are no examples. Asking for them makes cargo choose the features of the tests, and so share their build.
cargo build --profile "$profile" --lib --examples
for language in "${languages[@]}"; do "develop_$language"; done
