# shellcheck shell=bash
# The checks that run nothing of the product, for tools/stages.toml. To be sourced at the root.
# They change nothing outside target/.

export RUFF_NO_CACHE=true
export MYPY_CACHE_DIR=$PWD/target/mypy
export PYTHONDONTWRITEBYTECODE=1

python_sources=(tools bindings-python examples/python docs/programs tests/administration tests/frameworks tests/lifetimes tests/parts tests/workflows tests/manual tests/parity tests/drivers tests/durable tests/formats tests/handlers tests/monitoring tests/rings tests/postgres tests/services tests/sidecar tests/sqlite tests/release tests/support tests/tiers)
# These scripts are older than the check of shell scripts.
unchecked_scripts='^tools/(bench|compare|demo|fix|generate|install|languages|runtimes|sim|sizes)\.sh$'

node_tool() (cd bindings-node && npx --no-install "$@")

go_format() {
    local bad
    bad=$(gofmt -l bindings-go tests/drivers/go tests/durable tests/handlers tests/monitoring tests/sidecar/go tests/services tests/postgres examples/go docs/programs benches/costs benches/queues benches/postgres tools)
    if [ -n "$bad" ]; then
        printf 'not as gofmt writes it:\n%s\n' "$bad"
        return 1
    fi
}

go_vet() {
    # The driver of the scenarios is a module of its own: in a workspace it finds the one of this tree.
    export GOWORK=$PWD/target/verify/go.work
    mkdir -p target/verify
    rm -f "$GOWORK"
    go work init ./bindings-go ./tests/drivers/go
    go vet ./bindings-go/... ./tests/drivers/go/...
    GOWORK=off go -C bindings-go/otelponos vet ./...
    GOWORK=off go -C tools/api/go vet ./...
}

rust_format() {
    cargo fmt --all --check
    rustfmt --edition 2024 --check docs/programs/*/main.rs
}

shell_scripts() {
    find tools -name '*.sh' | grep -Ev "$unchecked_scripts" | xargs .venv/bin/shellcheck --external-sources .ci/run
}

typed_tools() {
    local folder
    for folder in $(find tools -mindepth 2 -name '*.py' -printf '%h\n' | sort -u); do
        MYPYPATH=tests/support/python .venv/bin/mypy --strict "$folder"
    done
}

licences() {
    if command -v cargo-deny >/dev/null; then
        cargo deny check licenses bans sources
    else
        python3 tools/licenses.py
    fi
    .venv/bin/python tools/licenses.py wheel
}

python_lint() {
    .venv/bin/ruff check "${python_sources[@]}"
    .venv/bin/ruff format --check "${python_sources[@]}"
}

node_lint() {
    node_tool biome check . ../tests/parity ../tests/drivers ../tests/monitoring ../examples/node ../benches/costs/caller.mjs ../benches/queues ../benches/postgres \
        ../cli/web ../tests/browser ../tests/durable ../tests/handlers ../tests/sidecar ../tests/services ../tests/postgres ../tests/manual ../docs/programs ../tools/reference
    # It has its own settings, for decorators.
    env -C examples/nestjs ../../bindings-node/node_modules/.bin/biome check .
}

node_types() {
    node_tool tsc --strict --noEmit
    node_tool tsc --project ../cli/web
}

# The stubs are compared with the built module, so the wheel of this tree has to be installed.
python_types() {
    cd target/installed/python || return
    bin/python -m mypy.stubtest ponos
    bin/python -m mypy --strict -p ponos
}
