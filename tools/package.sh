#!/usr/bin/env bash
# Builds what users install, into target/packages: tools/package.sh [python|node|go|all]
# PONOS_PROFILE is the profile of cargo: `dist` unless it says `dev` (as the tests are built) or `fat` (for a release).
set -euo pipefail
cd "$(dirname "$0")/.."
source tools/languages.sh

root=$PWD
packages=$root/target/packages
staging=$root/target/staging
profile=${PONOS_PROFILE:-dist}
built=${CARGO_TARGET_DIR:-$root/target}/${profile/#dev/debug}
notices=THIRD-PARTY-NOTICES.txt

# The oldest glibc that the wheel and the Node library run on: that of RHEL 8, and the one that Node 20 itself needs.
export PONOS_GLIBC=2.28

# These are not in .venv, whose tools are also installed beside the wheel for its tests: zig takes 450 MB.
packaging_tools() {
    local want
    want="$(python3 --version) $(sha256sum <tools/packaging/requirements.txt)"
    if [ "$(cat target/packaging/ponos-setup 2>/dev/null)" != "$want" ]; then
        echo "package: installing tools/packaging/requirements.txt into target/packaging"
        python3 -m venv --clear target/packaging
        target/packaging/bin/pip install --quiet --requirement tools/packaging/requirements.txt
        printf '%s\n' "$want" >target/packaging/ponos-setup
    fi
}

# One cargo call for all libraries, so that what they share is built once and their last steps run side by side.
libraries() {
    local crates=("${languages[@]/#/--package=ponos-}")
    if [ "$profile" = dev ]; then
        # The features of `cargo test --workspace`, whose core and dependencies are then used as they are. There are no
        # examples to build: asking for them is what makes cargo count the features of dev-dependencies.
        crates=(--workspace --exclude ponos-benches --exclude ponos-tidy --examples)
    fi
    RUSTC_WRAPPER=$root/tools/packaging/rustc.sh PONOS_LINKER=$root/tools/packaging/zig.sh \
        cargo build --profile "$profile" --lib "${crates[@]}"
}

# maturin can pack only a library that it has built by a cargo call of its own. So it writes the metadata, and `wheel` packs.
package_python() {
    local info
    rm -f "$packages"/*.whl
    cp -R bindings-python/python/ponos "$stage"
    find "$stage" \( -name __pycache__ -o -name '*.so' \) -prune -exec rm -r {} +
    strip -o "$stage/ponos/_ponos.abi3.so" "$built/lib_ponos.so"
    python3 tools/packaging/glibc.py "$PONOS_GLIBC" "$stage/ponos/_ponos.abi3.so"
    info=$stage/$(.venv/bin/maturin pep517 write-dist-info --manifest-path bindings-python/Cargo.toml \
        --interpreter .venv/bin/python --metadata-directory "$stage" | tail -n 1)
    sed -i "s/^\(Tag: .*\)-linux_/\1-manylinux_${PONOS_GLIBC/./_}_/" "$info/WHEEL"
    sed -i "/^License-File: LICENSE$/a License-File: $notices" "$info/METADATA"
    mkdir "$info/sboms"
    python3 tools/packaging/notices.py ponos-python "$info/licenses/$notices" --sbom "$info/sboms/ponos.cyclonedx.json"
    target/packaging/bin/python -m wheel pack "$stage" --dest-dir "$packages"
}

# Only the tarball names a platform, that of its library: from git the package is built wherever it is installed.
package_node() {
    local native
    rm -f "$packages"/*.tgz
    node bindings-node/build.mjs --profile "$profile" --library "$built/libponos_node.so"
    native=native/ponos.linux-$(node --print process.arch).node
    (cd bindings-node && cp -R --parents package.json README.md dist "$native" "$stage")
    cp LICENSE "$stage"
    python3 tools/packaging/glibc.py "$PONOS_GLIBC" "$stage/$native"
    python3 tools/packaging/notices.py ponos-node "$stage/$notices"
    cd "$stage"
    npm pkg set 'os[]=linux' "cpu[]=$(node --print process.arch)" 'libc[]=glibc' "files[]=$notices"
    npm pkg delete scripts devDependencies
    npm pack --loglevel=warn --pack-destination "$packages"
}

# The static library goes into the module's tree (ignored by git), then the tree into a proxy of files.
package_go() {
    local folder
    rm -rf "$packages/goproxy"
    folder=bindings-go/lib/$(go env GOOS)_$(go env GOARCH)
    mkdir -p "$folder"
    strip -g -o "$folder/libponos.a" "$built/libponos_go.a"
    python3 tools/packaging/notices.py ponos-go "$stage/$notices"
    python3 tools/packaging/goproxy.py bindings-go "$packages/goproxy" "$stage/$notices"
}

languages_of "$@"
packaging_tools
libraries
for language in "${languages[@]}"; do
    echo "package $language"
    stage=$staging/$language
    rm -rf "$stage"
    mkdir -p "$packages" "$stage"
    ("package_$language")
done
