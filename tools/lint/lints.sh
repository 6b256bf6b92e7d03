# shellcheck shell=bash
# The checks that run nothing of the product, for tools/test/stages.toml. To be sourced at the root.
# They change nothing outside target/.

export RUFF_NO_CACHE=true
export MYPY_CACHE_DIR=$PWD/target/mypy
export PYTHONDONTWRITEBYTECODE=1

# What is linted and formatted. The two suites that are left out are older than the checks.
mapfile -t suites < <(find tests/system -mindepth 1 -maxdepth 1 -type d ! -name runtimes ! -name windows)
everywhere=(tools docs/programs tests/programs "${suites[@]}")
python_sources=("${everywhere[@]}" conftest.py bindings-python examples/python tests/support)
go_sources=("${everywhere[@]}" bindings-go examples/go benches/{costs,queues,postgres})
mapfile -t node_sources < <(find "${everywhere[@]}" -name node_modules -prune -o -name '*.mjs' -print -o -name '*.ts' -print)
node_sources+=(bindings-node cli/web examples/node benches/{costs/caller.mjs,queues,postgres})
# These scripts are older than the check of shell scripts.
unchecked_scripts='/(bench/run|compare|demo|all|install|languages|runtimes|sizes)\.sh$'

node_tool() (cd bindings-node && npx --no-install "$@")

go_format() {
    local bad
    bad=$(gofmt -l "${go_sources[@]}")
    if [ -n "$bad" ]; then
        printf 'not as gofmt writes it:\n%s\n' "$bad"
        return 1
    fi
}

go_vet() {
    # The driver of the scenarios is a module of its own: in a workspace it finds the one of this tree.
    export GOWORK=$PWD/target/verify/go.work
    # With an empty cache, garbage collection would take much of the time.
    export GOGC=400
    mkdir -p target/verify
    rm -f "$GOWORK"
    go work init ./bindings-go ./tests/programs/drivers/go
    go vet ./bindings-go/... ./tests/programs/drivers/go/...
    GOWORK=off go -C bindings-go/otelponos vet ./...
    GOWORK=off go -C tools/release/api/go vet ./...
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
        MYPYPATH=tests/support/python .venv/bin/mypy --strict "$folder"/*.py
    done
}

licences() {
    cargo deny --log-level error check licenses bans sources
    .venv/bin/python tools/lint/wheel_licences.py
}

python_lint() {
    .venv/bin/ruff check "${python_sources[@]}"
    .venv/bin/ruff format --check "${python_sources[@]}"
}

# node_lint [--write]
node_lint() {
    node_tool biome check "$@" "${node_sources[@]/#/../}"
    # It has its own settings, for decorators.
    env -C examples/nestjs ../../bindings-node/node_modules/.bin/biome check "$@" .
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
