# shellcheck shell=bash
# The toolchain for a platform other than this machine's. To be sourced, after platform_of.
#
#   cross_toolchain    fetches missing parts into target/toolchains, and tells cargo about them by the environment and the array cargo_options
#
# A standard library works only with the build of rustc that compiled it, so each comes with its own rustc.
# shellcheck disable=SC2154 # platform.sh sets the variables

# The version that both Debian 12 and conda-forge have. It is older than the one that Cargo.toml asks for, and must still compile the packages.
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

# conda-forge has no standard library for musl or MinGW, so cargo compiles it from its source.
builds_standard_library() { [[ $platform == *-musl || $platform == windows-* ]]; }

# Cargo does not compile the two objects that begin and end each program for Windows.
windows_startup_objects() {
    local name libraries=$1/lib/rustlib/$triple/lib
    mkdir -p "$libraries"
    for name in rsbegin rsend; do
        RUSTC_BOOTSTRAP=1 "$1/bin/rustc" --target "$triple" --emit obj -o "$libraries/$name.o" "$1/lib/rustlib/src/rust/library/rtstartup/$name.rs"
    done
}

# Without dependencies, which are a second gcc.
rust_from_conda() {
    local library=rust-std-$triple
    if builds_standard_library; then library="rust-src"; fi
    micromamba create --yes --quiet --prefix "$1" --channel conda-forge --no-deps \
        "rust=$cross_rust" "rust-std-x86_64-unknown-linux-gnu=$cross_rust" "$library=$cross_rust"
    if [ "$platform" = windows-x64 ]; then windows_startup_objects "$1"; fi
}

fetch_rust() {
    local source=conda client=micromamba
    if [[ $triple == *-linux-gnu ]]; then source=debian client=apt-get; fi
    if [ "$(uname -sm)" != "Linux x86_64" ] || ! command -v "$client" >/dev/null; then
        echo "package: Rust lacks the target $triple: run \`rustup target add $triple\`, or build on Debian 12 x86-64 with $client" >&2
        exit 1
    fi
    echo "package: fetching Rust for $triple into $1; \`rustup target add $triple\` would do instead"
    rm -rf "$1"
    "rust_from_$source" "$1"
    touch "$1/complete"
}

mingw_toolchain() {
    tools/setup/programs.sh mingw
    # napi insists on a library of Node, although the addon finds all its functions when it is loaded.
    export LIBNODE_PATH=$PWD/target/toolchains/libnode
    mkdir -p "$LIBNODE_PATH"
    printf '!<arch>\n' >"$LIBNODE_PATH/libnode.a"
    touch "$LIBNODE_PATH/libnode.dll"
}

cross_toolchain() {
    local rust=$PWD/target/toolchains/rust-$cross_rust-$platform unwinder=$PWD/target/toolchains/unwinder-$platform
    if [ ! -d "$(rustc --print target-libdir --target "$triple")" ]; then
        [ -e "$rust/complete" ] || fetch_rust "$rust"
        export RUSTC=$rust/bin/rustc
        cargo_options+=(--ignore-rust-version)
        if builds_standard_library; then export RUSTC_BOOTSTRAP=1 CARGO_UNSTABLE_BUILD_STD=std; fi
    fi
    export CARGO_BUILD_TARGET=$triple
    if [ "$platform" = windows-x64 ]; then
        mingw_toolchain
        return
    elif [ "$platform" = macos-arm64 ]; then
        python3 tools/packaging/frameworks.py target/toolchains/frameworks
    elif [[ $triple == *-linux-gnu ]]; then
        [ -d "$unwinder/usr" ] || tools/packaging/debian.sh "$unwinder" "${go_platform#*_}" libgcc-s1
        PONOS_UNWINDER=$(find "$unwinder" -name libgcc_s.so.1)
        export PONOS_UNWINDER
    fi
    export "CC_${triple//-/_}=$PWD/tools/packaging/zig.sh" "AR_${triple//-/_}=$PWD/target/packaging/bin/python -m ziglang ar"
}
