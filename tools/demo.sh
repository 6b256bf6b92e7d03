#!/usr/bin/env bash
# Runs the departures demo: tools/demo.sh [--lang rust|python|node|go|all] [--url URL] [arguments of the program…]
#
# Every language has the same program with the same arguments:
#   --url URL                    the engine; a SQLite file is used only if it is new, and is kept; on Postgres each run makes a schema
#   --role feed|count|board|all  feed: publish departures; count: add them up, as one of several consumers;
#                                board: show the totals and compare them with the file; all: all in one process
#   --data DIR                   where the flights are
#   --pace N                     flights a second
#   --kills N                    with "all": how many consumers are killed on the way and replaced
# With "all" languages, processes share one engine: Node publishes, a consumer in each language counts, each is killed
# (kill -9) in the middle of its work and another takes its place, Rust has the board. Without --url a redis-server of
# our own runs for as long as the demo does. Fails unless the totals are exactly those of the file.
# With --ring it is the other demo: four peers in four languages write the same flights to a ring, without a server.
# The fourth joins late. All are killed at once and start again from their disks, and then each in turn. Fails if a flight is missing whose write was acknowledged.
# They share a rate limiter, count long delays by a command with state, and publish the counts. Fails unless the board of each is exact.
# With --pool the flights are counted by the tasks of a worker pool, in one language after the other: on --url, or without it
# embedded and then on a redis-server of our own. Fails unless the totals are those of the file.
# With --dashboard [ADDRESS] the flights go through a stream, a map, a pool and a ring until Ctrl-C, and the dashboard shows them.
# PONOS_PROFILE is cargo's profile for what is still to be built. With PONOS_BUILT=1 the programs in Rust are built already.
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/setup/path.sh

root=$PWD
installed=$root/target/installed
data=$root/examples/data
logs=$root/target/demo
export PONOS_PROFILE=${PONOS_PROFILE:-dev}
# The programs that there are in each language: departures, ring and pool.
example=departures

# What runs, by name: none of it outlives us.
declare -A running=()
# The folder of our own SQLite files or disks of peers, if there are any.
scratch=

finish() {
    local pid
    for pid in "${running[@]}"; do
        kill "$pid" 2>/dev/null || true
        wait "$pid" 2>/dev/null || true
    done
    if [ -n "$scratch" ]; then rm -r "$scratch"; fi
}
trap finish EXIT

# fail NAME WHY: ends the demo with the last lines of a process.
fail() {
    echo "demo: $1 $2" >&2
    if [ -f "$logs/$1" ]; then tail -n 25 "$logs/$1" >&2; fi
    exit 1
}

source_of() {
    case $1 in
    rust) echo examples/rust/Cargo.toml ;;
    python) echo "examples/python/$example.py" ;;
    node) echo "examples/node/$example.mjs" ;;
    go) echo "examples/go/$example" ;;
    esac
}

# Makes sure that a language's program can run: the package installed, the program copied beside it.
prepare() {
    local language=$1 features=
    if [ ! -e "$(source_of "$language")" ]; then
        echo "demo: there is no $(source_of "$language") yet" >&2
        exit 1
    fi
    if [ "$language" = rust ]; then
        case $example in ring | live) features=$example ;; esac
        [ -n "${PONOS_BUILT:-}" ] || cargo build --profile "$PONOS_PROFILE" --package ponos-example-departures \
            --no-default-features --features "$features" --bin "ponos-example-$example"
        return
    fi
    if [ -d "$installed/$language" ]; then
        echo "demo: $language as installed in target/installed/$language; make package renews it"
    else
        tools/packaging/package.sh "$language"
        tools/packaging/install.sh "$language"
    fi
    if [ "$language" = python ]; then
        return
    fi
    rm -rf "$installed/$language/examples"
    cp -R "examples/$language" "$installed/$language/examples"
    if [ "$language" = go ]; then
        find "$installed/go/examples" \( -name go.mod -o -name go.sum \) -delete
        (cd "$installed/go" && GOENV=$PWD/goenv go build -o "$example" "./examples/$example")
    fi
}

# Becomes the program: run it in a subshell or in the background.
program() {
    local language=$1
    shift
    case $language in
    rust) exec "target/${PONOS_PROFILE/#dev/debug}/ponos-example-$example" "$@" ;;
    python) exec "$installed/python/bin/python" "$(source_of python)" "$@" ;;
    node) exec node "$installed/node/examples/$example.mjs" "$@" ;;
    go) exec "$installed/go/$example" "$@" ;;
    esac
}

# Starts a redis-server on a free port and sets `url`.
own_server() {
    local port folder=$logs/redis
    port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
    tools/setup/programs.sh redis
    mkdir -p "$folder"
    "${PONOS_REDIS_SERVER:-redis-server}" --bind 127.0.0.1 --port "$port" --dir "$folder" \
        --save '' --appendonly no >"$folder/log" 2>&1 &
    running[redis]=$!
    for _ in $(seq 100); do
        if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
            url=redis://127.0.0.1:$port
            return
        fi
        sleep 0.05
    done
    echo "demo: redis-server did not start; $folder/log says why" >&2
    exit 1
}

# The file of a sqlite:// URL.
file_of() {
    local path=${1#*:}
    path=${path%%\?*}
    path=${path#//}
    case $path in /./* | /../* | /\~/*) path=${path#/} ;; esac
    path=${path/#\~\//$HOME/}
    # Decodes %20 and the like.
    printf '%b' "$(sed -E 's/\\/\\\\/g; s/%([[:xdigit:]]{2})/\\x\1/g' <<<"$path")"
}

# SQLite has no prefix. So a file that exists is left alone, and the run gets one that is deleted at the end.
own_file() {
    local file parameters=${url#"${url%%\?*}"}
    if [ ! -e "$(file_of "$url")" ]; then return; fi
    scratch=${scratch:-$(mktemp -d target/demo/sqlite-XXXXXX)}
    file=$scratch/$(date +%s%N).db
    echo "demo: $(file_of "$url") exists and stays as it is; this run uses $file"
    url=sqlite://$file$parameters
}

# Postgres has no prefix either. Each run gets a schema, unless the URL names one.
own_schema() {
    local schema separator='?'
    if [[ $url == *[?\&]schema=* ]]; then return; fi
    if [[ $url == *\?* ]]; then separator='&'; fi
    schema=departures_$(date +%s%N)
    echo "demo: this run uses the schema $schema; DROP SCHEMA $schema CASCADE removes it"
    url=$url${separator}schema=$schema
}

# Names of its own for each run: what one left that was interrupted is not counted by the next.
own_names() {
    local prefix
    prefix=prefix=departures-$(date +%s%N):
    case $url in
    sqlite:* | sqlite3:*) own_file ;;
    postgres*) own_schema ;;
    memory:* | *prefix=*) ;;
    *\?*) url=$url\&$prefix ;;
    *) url=$url?$prefix ;;
    esac
}

# Starts a consumer or a peer in a language and waits until it has joined.
start() {
    local name=$1 language=$2
    shift 2
    program "$language" --data "$data" "$@" >"$logs/$name" 2>&1 &
    running[$name]=$!
    joined "$name"
}

joined() {
    local name=$1
    for _ in $(seq 600); do
        if grep -qs joins "$logs/$name"; then return; fi
        sleep 0.05
    done
    fail "$name" "does not join"
}

# Kills one that is at work, without a warning.
kill_at_work() {
    local name=$1
    kill -9 "${running[$name]}" || fail "$name" "had ended before it could be killed"
    wait "${running[$name]}" 2>/dev/null || true
    unset "running[$name]"
    echo "$name is killed in the middle of its work" | tee -a "$logs/$name"
}

# Waits until a process has ended by itself, and well.
ended() {
    local name=$1 seconds=$2 pid=${running[$1]}
    for _ in $(seq $((seconds * 20))); do
        if ! kill -0 "$pid" 2>/dev/null; then
            unset "running[$name]"
            wait "$pid" || fail "$name" "has failed"
            return
        fi
        sleep 0.05
    done
    fail "$name" "does not end"
}

all_languages() {
    local language counts
    case $url in
    "") own_server ;;
    memory:*)
        echo "demo: memory:// is inside one process; give a sqlite://, postgres:// or redis:// URL, or none" >&2
        exit 2
        ;;
    esac
    own_names
    counts=(--url "$url" --role count)
    for language in "${languages[@]}"; do start "$language-1" "$language" "${counts[@]}"; done
    program rust --url "$url" --role board --data "$data" "$@" &
    running[board]=$!
    program node --url "$url" --role feed --data "$data" "$@" &
    running[feed]=$!
    for language in "${languages[@]}"; do
        sleep 1
        kill_at_work "$language-1"
        start "$language-2" "$language" "${counts[@]}"
    done
    ended board 120
    ended feed 20
}

# run_peer NUMBER LIFE: starts a peer in its language, behind the last flight that it has written in an earlier life.
run_peer() {
    local at=$1 name=${languages[$1]}-$2 after
    : >"$logs/$name"
    after=$(awk '$1 == "wrote" { last = $2 } END { print last + 0 }' "$logs/${languages[at]}"-[0-9])
    program "${languages[at]}" --data "$data" --disk "$scratch/$at" --peer "$at" --after "$after" >"$logs/$name" 2>&1 &
    running[$name]=$!
}

ring() {
    local at
    scratch=$(mktemp -d target/demo/disks-XXXXXX)
    for at in 0 1 2; do run_peer "$at" 0; done
    for at in 0 1 2; do joined "${languages[at]}-0"; done
    run_peer 3 0
    joined "${languages[3]}-0"
    # They are stopped first, so that none notices the end of another.
    for at in "${!languages[@]}"; do kill -STOP "${running[${languages[at]}-0]}"; done
    for at in "${!languages[@]}"; do kill_at_work "${languages[at]}-0"; done
    for at in "${!languages[@]}"; do run_peer "$at" 1; done
    for at in "${!languages[@]}"; do joined "${languages[at]}-1"; done
    for at in "${!languages[@]}"; do
        kill_at_work "${languages[at]}-1"
        run_peer "$at" 2
        joined "${languages[at]}-2"
    done
}

pools() {
    local language engine engines=("$url")
    for language in "${languages[@]}"; do prepare "$language"; done
    if [ -z "$url" ]; then
        own_server
        engines=(memory:// "$url")
    fi
    for language in "${languages[@]}"; do
        for engine in "${engines[@]}"; do
            echo "demo: $language on ${engine%%:*}"
            url=$engine
            own_names
            (program "$language" "$url" "$data")
        done
    done
}

# Waits until all have ended, and shows the last word of each.
last_words() {
    local language name
    for language in "${languages[@]}"; do ended "$language-2" 300; done
    for name in "${languages[@]/%/-1}" "${languages[@]/%/-2}"; do
        echo "$name: $(tail -n 1 "$logs/$name")"
    done | sort
}

language=rust
languages=(python node go rust)
url=
mkdir -p "$logs"
while [ $# -gt 0 ]; do
    case $1 in
    --ring) example=ring language=all ;;
    --pool) example=pool ;;
    --dashboard) example=live ;;
    --lang) language=$2 && shift ;;
    --url) url=$2 && shift ;;
    *) break ;;
    esac
    shift
done

case $example:$language in
live:*)
    prepare rust
    url=${url:-memory://}
    own_names
    program rust "$url" "$data" "$@"
    ;;
pool:rust | pool:python | pool:node | pool:go | pool:all)
    [ "$language" = all ] || languages=("$language")
    pools
    ;;
*:rust | *:python | *:node | *:go)
    prepare "$language"
    url=${url:-memory://}
    own_names
    (program "$language" --url "$url" --role all --data "$data" "$@")
    ;;
*:all)
    for each in "${languages[@]}"; do prepare "$each"; done
    rm -f "$logs"/*-[012]
    if [ "$example" = ring ]; then ring; else all_languages "$@"; fi
    last_words
    ;;
*)
    echo "demo: --lang is one of rust, python, node, go, all; not $language" >&2
    exit 2
    ;;
esac
