#!/usr/bin/env bash
# Keeps the public API of every release: tools/release/api/main.py says how.
#   tools/release/api.sh [SURFACE…]         fails if something of a listing in tests/records/api is gone or narrower
#   tools/release/api.sh --write RELEASE    lists the API of this tree as that of a release; tools/release/record.sh calls it
# The surfaces python, node, go, rust, features and tracing need only the source. kotlin needs the installed jar; command, django,
# dashboard, sidecar, urls, metrics and sql need the installed wheel. metrics also starts a redis-server, and sql a Postgres.
set -euo pipefail
cd "$(dirname "$0")/../.."
if [ ! -x .venv/bin/python ]; then
    echo "there is no .venv: run make setup" >&2
    exit 1
fi
export PYTHONPATH=$PWD/tests/support/python
PYTHONDONTWRITEBYTECODE=1 exec .venv/bin/python tools/release/api/main.py "$@"
