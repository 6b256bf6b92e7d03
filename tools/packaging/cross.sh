# shellcheck shell=bash
# The toolchain for a platform other than this machine's. To be sourced, after platform_of.
#
#   cross_toolchain    fetches missing parts into target/toolchains, and tells cargo about them by the environment
#
# A standard library works only with the build of rustc that compiled it, so each comes with its own rustc.
# shellcheck disable=SC2154 # platform.sh sets the variables

# The version that both Debian 12 and conda-forge have.
cross_rust=1.96

rust_from_debian() {
    tools/packaging/debian.sh "$1" amd64 rustc-web "libstd-rust-web-$cross_rust" libstd-rust-web-dev libllvm22 libz3-4 libedit2 libxml2 libicu72
    tools/packaging/debian.sh "$1" arm64 libstd-rust-web-dev
    mkdir -p "$1/bin"
    cat >"$1/bin/rustc" <<'END'
#!/bin/sh
usr=$(dirname "$0")/../usr
LD_LIBRARY_PATH=$usr/lib/x86_64-linux-gnu exec "$usr/bin/rustc" --sysroot "$usr" "$@"
END
    chmod +x "$1/bin/rustc"
}

# Without dependencies, which are a second gcc.
rust_from_conda() {
    local library=rust-std-$triple
    # conda-forge has no standard library for musl, so cargo compiles it from its source.
    if [[ $platform == *-musl ]]; then library="rust-src"; fi
    micromamba create --yes --quiet --prefix "$1" --channel conda-forge --no-deps \
        "rust=$cross_rust" "rust-std-x86_64-unknown-linux-gnu=$cross_rust" "$library=$cross_rust"
}

fetch_rust() {
    local source=conda client=micromamba
    if [[ $triple == *-gnu ]]; then source=debian client=apt-get; fi
    if [ "$(uname -sm)" != "Linux x86_64" ] || ! command -v "$client" >/dev/null; then
        echo "package: Rust lacks the target $triple: run \`rustup target add $triple\`, or build on Debian 12 x86-64 with $client" >&2
        exit 1
    fi
    echo "package: fetching Rust for $triple into $1; \`rustup target add $triple\` would do instead"
    rm -rf "$1"
    "rust_from_$source" "$1"
    touch "$1/complete"
}

cross_toolchain() {
    local rust=$PWD/target/toolchains/rust-$cross_rust-$platform unwinder=$PWD/target/toolchains/unwinder-$platform
    if [ ! -d "$(rustc --print target-libdir --target "$triple")" ]; then
        [ -e "$rust/complete" ] || fetch_rust "$rust"
        export RUSTC=$rust/bin/rustc
        if [[ $platform == *-musl ]]; then export RUSTC_BOOTSTRAP=1 CARGO_UNSTABLE_BUILD_STD=std; fi
    fi
    if [ "$platform" = macos-arm64 ]; then
        python3 tools/packaging/frameworks.py target/toolchains/frameworks
    elif [[ $triple == *-gnu ]]; then
        [ -d "$unwinder/usr" ] || tools/packaging/debian.sh "$unwinder" "${go_platform#*_}" libgcc-s1
        PONOS_UNWINDER=$(find "$unwinder" -name libgcc_s.so.1)
        export PONOS_UNWINDER
    fi
    export "CC_${triple//-/_}=$PWD/tools/packaging/zig.sh" "AR_${triple//-/_}=$PWD/target/packaging/bin/python -m ziglang ar"
    export CARGO_BUILD_TARGET=$triple
}
