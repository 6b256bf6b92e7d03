#!/usr/bin/env bash
# Builds what users install, into target/packages: tools/packaging/package.sh [LANGUAGE|all] [TARGET]
# The packages for another platform than this machine's go into target/packages/TARGET, so that `pip install *.whl` finds one wheel.
# PONOS_PROFILE is the profile of cargo: `dist` unless it says `dev` (as the tests are built) or `fat` (for a release).
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/packaging/languages.sh
source tools/packaging/platform.sh
source tools/packaging/cross.sh

languages_of "$@"
platform_of "${2:-}"
if [ "$platform" = other ]; then
    echo "package: there are no packages for $triple. Install from git as docs/install.md says; for Go, run tools/go-library.sh" >&2
    exit 2
fi
if [ "$platform" = windows-x64 ]; then
    if [[ $1 =~ go|kotlin ]]; then
        echo "package: Go and Kotlin have no package for Windows yet: use WSL with the packages for linux-x64" >&2
        exit 2
    fi
    if [ "$1" = all ]; then languages=(python node cli); fi
fi

root=$PWD
packages=$root/target/packages${cross:+/$platform}
staging=$root/target/staging${cross:+/$platform}
profile=${PONOS_PROFILE:-dist}
builds=${CARGO_TARGET_DIR:-$root/target}${cross:+/cross/$platform}
built=$builds${cross:+/$triple}/${profile/#dev/debug}
notices=THIRD-PARTY-NOTICES.txt

# One cargo call for all libraries, so that what they share is built once and their last steps run side by side.
libraries() (
    local crates=("${languages[@]/#/--package=ponos-}") cargo_options=(--target-dir "$builds" --profile "$profile")
    crates=("${crates[@]/%kotlin/uniffi}")
    if [[ ${languages[*]} == *cli ]]; then crates+=(--bin ponos); fi
    if [ -n "$cross" ]; then
        cross_toolchain
    elif [ "$profile" = dev ]; then
        # The features of `cargo test`, whose core and dependencies are then used as they are. There are no
        # examples to build: asking for them is what makes cargo count the features of dev-dependencies.
        crates=(--examples)
    elif [ "${PONOS_TIER:-}" = full ]; then
        # `make test-full` needs all of them. Each subset has other features, and would compile the core again.
        crates=(--package=ponos-{python,node,go,uniffi})
    fi
    # For musl Rust links statically by default, and then makes no shared library.
    if [[ $platform == *-musl ]]; then export RUSTFLAGS="${RUSTFLAGS:-} -C target-feature=-crt-static"; fi
    # A Mac has Apple's linker, which can link for older versions by itself.
    if [[ $platform == linux-* || ($platform == macos-* && -n $cross) ]]; then
        export RUSTC_WRAPPER=$root/tools/packaging/rustc.sh PONOS_LINKER=$root/tools/packaging/zig.sh PONOS_ZIG_TARGET=$zig_target
    fi
    # Cargo does not notice the wrapper, and would keep a library that plain `cargo build` has linked for this system only.
    local library
    for library in "$built"/build/ponos-*/*/out/lib{_ponos,ponos_node,ponos_uniffi}."$suffix"; do
        if [ "$library" -nt "$built/last-packaged" ]; then rm "$library"; fi
    done
    cargo build "${cargo_options[@]}" --lib "${crates[@]}"
    touch "$built/last-packaged"
)

# stripped all|debug FROM TO [OPTION…]. The system's objcopy knows one platform; Rust's knows all, and renews the signature for macOS.
stripped() {
    local sysroot
    mkdir -p "$(dirname "$3")"
    if [ -z "$cross" ] && [ "$platform" != macos-arm64 ]; then
        objcopy "--strip-$1" "${@:4}" "$2" "$3"
    else
        sysroot=$(rustc --print sysroot)
        LD_LIBRARY_PATH=$sysroot/lib DYLD_FALLBACK_LIBRARY_PATH=$sysroot/lib \
            "$(rustc --print target-libdir)/../bin/rust-objcopy" "--strip-$1" "${@:4}" "$2" "$3"
    fi
}

# windows_binary all|debug NAME TO. Users do not have the libraries of MinGW, whose names begin with lib.
windows_binary() {
    stripped "$1" "$built/$2" "$3"
    x86_64-w64-mingw32-objdump --private-headers "$3" | sed -n '/DLL Name: lib/p' | diff /dev/null -
}

# shared_library all|debug NAME TO: strips it, and fails unless the oldest supported system has all that it needs.
shared_library() {
    if [ "$platform" = macos-arm64 ]; then
        stripped debug "$built/$2.$suffix" "$3" # macho.py reads the table of symbols
        python3 tools/packaging/macho.py "$MACOSX_DEPLOYMENT_TARGET" "$3"
    elif [ "$platform" = windows-x64 ]; then
        windows_binary "$1" "${2#lib}.$suffix" "$3"
    elif [[ $platform == *-musl ]]; then
        stripped "$1" "$built/$2.$suffix" "$3"
        # Alpine's images for Python have no libgcc_s.
        diff <(readelf --dynamic "$3" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p') - <<<libc.so
    else
        stripped "$1" "$built/$2.$suffix" "$3"
        python3 tools/packaging/glibc.py "$PONOS_GLIBC" "$3"
    fi
}

# maturin can pack only a library that it has built by a cargo call of its own. So it writes the metadata, and `wheel` packs.
package_python() {
    local info module=_ponos.abi3.so
    if [ "$platform" = windows-x64 ]; then module=_ponos.pyd; fi
    rm -f "$packages"/*.whl
    cp -R bindings-python/python/ponos "$stage"
    find "$stage" \( -name __pycache__ -o -name '*.so' \) -prune -exec rm -r {} +
    shared_library all lib_ponos "$stage/ponos/$module"
    info=$stage/$(.venv/bin/maturin pep517 write-dist-info --manifest-path bindings-python/Cargo.toml \
        --interpreter .venv/bin/python --metadata-directory "$stage" | tail -n 1)
    perl -pi -e "s/^Tag: .*-\K.*/$wheel_platform/" "$info/WHEEL"
    perl -pi -e "s/^License-File: LICENSE\n\K/License-File: $notices\n/" "$info/METADATA"
    python3 tools/packaging/readme.py "$info/METADATA"
    mkdir "$info/sboms"
    python3 tools/packaging/notices.py ponos-python "$triple" "$info/licenses/$notices" --sbom "$info/sboms/ponos.cyclonedx.json"
    target/packaging/bin/python -m wheel pack "$stage" --dest-dir "$packages"
}

package_node() {
    rm -rf "$packages"/*.tgz "$packages/npm"
    node bindings-node/build.mjs --no-library
    shared_library debug libponos_node "$stage/native/ponos.$node_platform.node"
    cp -R LICENSE bindings-node/{package.json,README.md,dist} "$stage"
    python3 tools/packaging/notices.py ponos-node "$triple" "$stage/$notices"
    python3 tools/packaging/npm.py "$stage" "$node_platform" "$packages"
}

# The command alone, for a machine without Python, Node or a compiler.
package_cli() {
    windows_binary all ponos.exe "$stage/ponos.exe"
    python3 tools/packaging/notices.py ponos-python "$triple" "$stage/$notices"
    python3 -m zipfile --create "$packages/ponos-$platform.zip" LICENSE "$stage"/*
}

# The static library goes into the module's tree (ignored by git), then the tree into a proxy of files.
# condense FROM TO: makes a static library of only the code that Go can reach. Unoptimised, the whole one is more than a module may have.
condense() {
    local roots
    mapfile -t roots < <(grep -oE '\bponos_[a-z_]+\(' bindings-go/ponos.h | sed 's/^/--undefined=/; s/($//')
    ld --relocatable --gc-sections --strip-debug --script tools/packaging/sections.ld "${roots[@]}" "$1" -o "$stage/ponos.o"
    ar rcsD "$2" "$stage/ponos.o"
    rm "$stage/ponos.o"
}

package_go() {
    local library=$built/libponos_go.a
    rm -rf "$packages/goproxy"
    if [[ $profile == dev && $platform == linux-* && -z $cross ]]; then
        condense "$library" "$stage/libponos.a"
        library=$stage/libponos.a
    fi
    # A static library hides no names, and a program may link a SQLite of its own.
    LC_ALL=C tr '\0' '\n' <"$library" | LC_ALL=C grep -axE '_?sqlite3_[a-z0-9_]+' | sort -u |
        sed -E 's/^(_?)(.*)/& \1ponos_\2/' >"$stage/renamed"
    stripped debug "$library" "bindings-go/lib/$go_platform/libponos.a" --redefine-syms "$stage/renamed"
    python3 tools/packaging/notices.py ponos-go "$triple" "$stage/$notices"
    python3 -B tools/packaging/goproxy.py "$go_platform" bindings-go "$packages/goproxy" "$stage/$notices"
}

# The notices lie beside the library: they differ by platform, and the jar of a release has all platforms.
package_kotlin() {
    shared_library all libponos_uniffi "$stage/$jna_platform/libponos_uniffi.$suffix"
    mkdir "$stage/META-INF"
    cp LICENSE "$stage/META-INF"
    python3 tools/packaging/notices.py ponos-uniffi "$triple" "$stage/$jna_platform/$notices"
    tools/packaging/kotlin.sh package "$stage" "$packages"
}

tools/setup/programs.sh packaging
libraries
for language in "${languages[@]}"; do
    echo "package $language"
    stage=$staging/$language
    rm -rf "$stage"
    mkdir -p "$packages" "$stage"
    ("package_$language")
done
