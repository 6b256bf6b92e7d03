# shellcheck shell=bash
# The stages of Rust's tests that take more than one command, for tools/test/stages.toml. To be sourced at the root.

rust_tests() { python3 -B tools/test/rust_tests.py "$@"; }

# with_huge_pages COMMAND…: lets the allocators of rustc and gcc use huge pages, which saves page faults.
# It is only for builds, because Redis reads the same variables, and tests measure memory.
with_huge_pages() { MALLOC_CONF=thp:always,metadata_thp:always GLIBC_TUNABLES=glibc.malloc.hugetlb=1 "$@"; }

# The tests that have PONOS_PRIMITIVE as a word in their path. The ring also has crates of its own.
test_rust_primitive() {
    local filter="test(/(^|[:_])${PONOS_PRIMITIVE}s?([:_]|$)/)"
    if [ "$PONOS_PRIMITIVE" = ring ]; then
        filter+=" or package(ponos-ring*) or package(ponos-apps)"
    fi
    rust_tests --filterset "$filter"
}

# simulate_failovers ARGUMENT…: on each topology, with replicas that have every write and with replicas that do not.
simulate_failovers() {
    local topology
    for topology in sentinel cluster; do
        tools/test/sim.sh --topology "$topology" "$@"
        tools/test/sim.sh --topology "$topology" --lossy "$@"
    done
}
