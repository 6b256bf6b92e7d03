#!/usr/bin/env bash
# Measures Ponos beside its peers: tools/bench/run.sh [maps|streams|pools|queues|durable|sqlite|postgres|rings|apps|calls|jvm|servers|shards|operator|costs] [ROUNDS|tables]. Before calls are measured it installs
# the languages' own Redis clients, beside the installed packages of Ponos; before streams or apps are measured it fetches
# nats-server, unless there is one: Debian's package is unpacked under target/nats and nothing is installed, because
# an installed one is started as a service. Without it the rows beside NATS are left out, and it says why.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/setup/path.sh
tools/setup/programs.sh redis redis-tools

say() { printf 'bench: %s\n' "$*"; }

# apt's own user, who downloads when we are root, may not write here.
download() { (cd "$1" && apt-get -qq -o APT::Sandbox::User=root download nats-server); }

fetch() {
    local folder=target/nats
    rm -rf $folder
    mkdir -p $folder
    # A list of packages that is old or was never fetched; to get a new one needs root.
    download $folder || { apt-get -qq update && download $folder; } || return
    dpkg-deb --extract $folder/nats-server_*.deb $folder
}

nats() {
    local server=${PONOS_NATS_SERVER:-nats-server}
    if PATH=$PATH:/usr/sbin command -v "$server" >/dev/null || [ -x target/nats/usr/sbin/nats-server ]; then
        return
    fi
    if ! command -v apt-get >/dev/null || ! command -v dpkg-deb >/dev/null; then
        say "NATS is skipped: there is no nats-server and no apt-get; name one in PONOS_NATS_SERVER" >&2
        return
    fi
    say "nats-server: fetching Debian's package into target/nats"
    if ! fetch; then
        rm -rf target/nats
        say "NATS is skipped: apt-get has no nats-server to give; name one in PONOS_NATS_SERVER" >&2
    fi
}

# What calls are measured beside. Go gets its own with the program.
clients() {
    local installed=target/installed
    if [ -x $installed/python/bin/pip ] && ! [ -d $installed/clients/redis ]; then
        say "redis-py: installing into $installed/clients"
        $installed/python/bin/pip install --quiet --target $installed/clients redis hiredis
    fi
    if [ -d $installed/node ] && ! [ -d $installed/node_modules/ioredis ]; then
        say "ioredis: installing into $installed/node_modules"
        npm install --prefix $installed --no-audit --no-fund --loglevel=error ioredis
    fi
}

# BullMQ, which pools are measured beside.
bullmq() {
    if [ -d target/peers/node_modules/bullmq ]; then return; fi
    say "bullmq: installing into target/peers"
    mkdir -p target/peers
    npm install --prefix target/peers --no-audit --no-fund --loglevel=error bullmq@6 ioredis
}

# Each has a folder of its own, because they need different versions of redis-py.
python_queues() {
    local requirement name
    for requirement in 'arq<1' 'dramatiq[redis]<3' 'celery[redis]<6'; do
        name=${requirement%%[^a-z]*}
        if [ -d "target/peers/$name/$name" ]; then continue; fi
        say "$name: installing into target/peers/$name"
        python3 -m pip install --quiet --upgrade --target "target/peers/$name" "$requirement" hiredis
    done
}

# Temporal and DBOS. One that cannot be installed is left out, and so is one whose server is missing.
durable_peers() {
    local peer folder
    for peer in temporal:temporalio dbos:dbos; do
        folder=target/peers/${peer%:*}
        if [ -d "$folder" ]; then continue; fi
        say "${peer#*:}: installing into $folder"
        python3 -m pip install --quiet --target "$folder" "${peer#*:}" || rm -rf "$folder"
    done
    if command -v temporal >/dev/null || [ -d target/peers/temporal-cli ]; then return; fi
    say "temporal: installing conda-forge's package into target/peers/temporal-cli"
    micromamba create --quiet --yes --prefix "$PWD/target/peers/temporal-cli" --channel conda-forge temporalio-cli ||
        say "Temporal is skipped: put its command in PATH, or install micromamba" >&2
}

huey() {
    if [ -d target/peers/huey/huey ]; then return; fi
    say "huey: installing into target/peers/huey"
    python3 -m pip install --quiet --upgrade --target target/peers/huey huey==3.6.3
}

# Without a word for a part all are measured.
parts=$(printf '%s\n' "$@" | grep -x 'maps\|streams\|pools\|queues\|durable\|sqlite\|postgres\|rings\|apps\|limiter\|pubsub\|sidecar\|calls\|jvm\|servers\|shards\|operator\|costs' || echo "maps streams pools queues durable sqlite postgres rings apps calls jvm servers shards operator costs")
case " $* " in *" tables "*) parts= ;; esac
if [[ $parts =~ streams|apps|pubsub ]]; then nats; fi
if [[ $parts == *pools* ]]; then bullmq; fi
if [[ $parts =~ pools|costs ]]; then python_queues; fi
if [[ $parts == *durable* ]]; then durable_peers; fi
if [[ $parts == *sqlite* ]]; then huey; fi
if [[ $parts == *calls* ]]; then clients; fi
if [[ $parts =~ jvm|costs && -d target/installed/kotlin ]]; then tools/packaging/kotlin.sh compile bench benches/bindings/kotlin; fi
if [[ $parts == *costs* ]]; then python3 -B benches/costs/measure.py; fi
if [[ $parts != costs ]]; then
    mapfile -t others < <(printf '%s\n' "$@" | grep -vx 'costs\|')
    cargo run --profile "${PONOS_PROFILE:-dist}" -p ponos-benches -- "${others[@]}"
fi
python3 -B tools/docs/manual/generate.py
