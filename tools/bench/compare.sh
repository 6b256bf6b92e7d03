#!/usr/bin/env bash
# Measures this tree beside another commit on one machine: tools/bench/compare.sh COMMIT [ROUNDS] [rust|python|node|go …]. Each program of
# the one runs right after the same program of the other, as machines change their speed. The ratios go to
# target/compare/since-COMMIT.md. Peers are left out: they are the same for both.
#
# The other commit is built in a clone of its own, under target/compare; PONOS_OTHER names one that is there. With PONOS_BUILT=1 both
# are built already.
set -euo pipefail
cd "$(dirname "$0")/../.."

commit=${1:?usage: tools/bench/compare.sh COMMIT [ROUNDS] [rust|python|node|go …]}
rounds=${2:-5}
programs=("${@:3}")
[ ${#programs[@]} -gt 0 ] || programs=(rust python node go)
here=$PWD
folder=$here/target/compare
other=${PONOS_OTHER:-$folder/$commit}

# build FOLDER: its packages, and its bench as its users would build it.
build() {
    (cd "$1" && make setup package && cargo build --profile dist -p ponos-benches)
}

# view NAME FOLDER: what the bench looks for in a tree, without the peers.
view() {
    local view=$folder/$1
    rm -rf "$view"
    mkdir -p "$view"/benches/results "$view"/docs "$view"/target
    ln -s "$2/benches/bindings" "$view/benches/bindings"
    ln -s "$2/target/installed" "$view/target/installed"
    # The bench of an earlier commit writes its tables into these pages.
    cp "$2/README.md" "$view"
    cp docs/benchmarks.md "$view/docs"
}

# measure NAME FOLDER PROGRAM ROUND: Rust's figures come from the bench of that tree, those of a package from ours.
measure() {
    local work view=$folder/$1 bench=$here/target/dist/ponos-benches
    local to=$view/rounds/$4/$3 language=("$3")
    if [ "$3" = rust ]; then
        bench=$2/target/dist/ponos-benches language=()
        mv "$view/benches/bindings" "$view/benches/away"
    fi
    for work in maps streams; do
        echo "compare: round $4 of $rounds, $3, $1, $work"
        PONOS_ROOT=$view "$bench" "$work" 1 "${language[@]}" >"$view/log"
    done
    [ "$3" != rust ] || mv "$view/benches/away" "$view/benches/bindings"
    mkdir -p "$to"
    cp "$view"/benches/results/*.json "$to"
}

mkdir -p "$folder"
if [ ! -d "$other" ]; then
    git clone --quiet "$here" "$other"
    git -C "$other" checkout --quiet "$commit"
fi
if [ -z "${PONOS_BUILT:-}" ]; then
    build "$other"
    build "$here"
fi
view before "$other"
view now "$here"
for ((round = 1; round <= rounds; round++)); do
    for program in "${programs[@]}"; do
        # Each goes first every other time, so that a machine that gets slower is no one's fault.
        if ((round % 2)); then
            measure before "$other" "$program" "$round"
            measure now "$here" "$program" "$round"
        else
            measure now "$here" "$program" "$round"
            measure before "$other" "$program" "$round"
        fi
    done
done
python3 tools/bench/compare.py "$folder" "$commit" "$rounds"
