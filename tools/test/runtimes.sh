#!/usr/bin/env bash
# Runs the Python and JavaScript of docs/frameworks.md, and one program of the Node package in other runtimes. What they need is installed under
# target/runtimes, which takes two minutes and over 1 GB. Each call runs one of its functions, for a stage of `make test-full ONLY=runtimes`.
set -euo pipefail
cd "$(dirname "$0")/../.."

place=$PWD/target/runtimes
export PATH=$place/venv/bin:$PATH
export NEXT_TELEMETRY_DISABLED=1 DO_NOT_TRACK=1

# The programs of the page, each in the file that its first line names.
unpack() {
    awk -v place="$place" '
        /^```(python|js)$/ { getline; name = $2; sub(/:$/, "", name); file = place "/" name
            folder = file; sub(/\/[^\/]*$/, "", folder); system("mkdir -p " folder); printf "" >file; next }
        /^```/ { file = ""; next }
        file { print >>file }
    ' docs/frameworks.md
    cp tests/system/runtimes/* "$place"
}

install() {
    rm -rf "$place"
    mkdir -p "$place"
    unpack
    python3 -m venv "$place/venv"
    pip install --quiet target/packages/*.whl flask gunicorn starlette uvicorn
    cd "$place"
    printf '{ "name": "runtimes", "private": true }\n' >package.json
    # From a registry the library is a package of its own, which tools have to find.
    node registry.mjs ../packages/npm npm install --no-audit --no-fund --loglevel=error @ponos/ponos \
        @oven/bun-linux-x64@1 @deno/linux-x64-glibc@2 \
        esbuild@0.28 vitest@5 jest@30 next@16 react@19 react-dom@19 typescript57@npm:typescript@5.7 @types/node@26
}

# says_ok COMMAND: the program ends well, and has come to its end.
says_ok() { [ "$(cd "$place" && "$@")" = ok ]; }

bundled() {
    (cd "$place" && npx --no-install esbuild program.mjs --bundle --platform=node --format=esm \
        --external:@ponos/ponos --outfile=bundle.mjs --log-level=error)
    says_ok node bundle.mjs
}

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }

# answers PORT PATH WANTED: waits until a server answers, for 30 s at most.
answers() {
    local answer
    for _ in $(seq 300); do
        answer=$(curl --silent --fail "http://127.0.0.1:$1$2" || true)
        if [ -n "$answer" ]; then
            [ "$answer" = "$3" ]
            return
        fi
        sleep 0.1
    done
    return 1
}

# counts PATH COMMAND: a server whose page counts its visits, beside a Redis of its own; PORT is its port.
counts() {
    local path=$1 redis port server
    shift
    redis=$(free_port) port=$(free_port)
    "${PONOS_REDIS_SERVER:-redis-server}" --port "$redis" --bind 127.0.0.1 --save '' >/dev/null &
    trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
    (cd "$place" && PONOS_URL=redis://localhost:$redis exec "${@//PORT/$port}") &
    server=$!
    answers "$port" "$path" 1
    answers "$port" "$path" 2
    kill "$server"
    wait "$server" || true
}

# Sets `image` to a folder outside the tree, from which no node_modules can be found.
make_image() {
    image=$(mktemp -d)
    trap 'rm -rf "$image"' EXIT
}

bun_compiled() {
    make_image
    # An executable remembers the paths of its sources, so it is built from a copy that is then deleted.
    mkdir -p "$image/source/node_modules"
    cp -R node_modules/@ponos "$image/source/node_modules"
    cp program.mjs "$image/source"
    cd "$image"
    "$place/node_modules/@oven/bun-linux-x64/bin/bun" build --compile source/program.mjs --outfile program
    rm -r source
    [ "$(./program)" = ok ]
}

next_standalone() {
    make_image
    # A project of its own, because the check `next` may build at the same time.
    mkdir -p traced
    cp -R app traced
    printf '%s\n' 'import config from "../next.config.mjs";' \
        "export default { ...config, output: \"standalone\", outputFileTracingRoot: \"$place\" };" >traced/next.config.mjs
    npx --no-install next build traced --webpack
    cp -R traced/.next/standalone/. "$image"
    printf 'HOSTNAME=127.0.0.1 PORT=$1 exec node %q\n' "$image/traced/server.js" >"$image/start"
    (counts /api/visits bash "$image/start" PORT)
}

# check NAME: runs the program for one runtime, tool or server.
check() {
    cd "$place"
    case $1 in
    node) says_ok node program.mjs ;;
    python) says_ok python -W error program.py ;;
    bun) says_ok node_modules/@oven/bun-linux-x64/bin/bun program.mjs ;;
    deno) says_ok node_modules/@deno/linux-x64-glibc/deno run --allow-all --node-modules-dir=manual program.mjs ;;
    typescript57)
        node node_modules/typescript57/bin/tsc --strict --noEmit --target es2022 \
            --module nodenext --types node node_modules/@ponos/ponos/dist/index.d.mts
        ;;
    esbuild) bundled ;;
    bun_compiled | next_standalone) "$1" ;;
    jest) npx --no-install jest --rootDir . jest.test.cjs ;;
    vitest) npx --no-install vitest run vitest.test.mjs ;;
    uvicorn) counts / uvicorn asgi:app --workers 2 --port PORT ;;
    gunicorn) counts / gunicorn wsgi:app --workers 2 --preload --bind 127.0.0.1:PORT ;;
    next)
        npx --no-install next build
        counts /api/visits node node_modules/next/dist/bin/next start --hostname 127.0.0.1 --port PORT
        ;;
    *) echo "there is no check for $1" >&2 && return 2 ;;
    esac
}

"${@:?run make test-full ONLY=runtimes}"
