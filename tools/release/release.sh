#!/usr/bin/env bash
# Writes everything that a release consists of into target/packages, and uploads nothing: the packages of tools/packaging/package.sh with all
# optimisations (unless PONOS_PROFILE names another profile), the sdist, the crates, and the git repository ponos-go.
# PONOS_GO_REPOSITORY names a clone of ponos-go to add the release to; without it a new repository is made.
# PONOS_PLATFORMS names other platforms, such as "linux-arm64 macos-arm64", whose packages are in target/packages/PLATFORM already:
# their libraries are added to the packages that serve all platforms. With PONOS_BUILT, those of this machine are there too.
# It fails if a file is too large to be published, unless PONOS_TRIAL says that the packages are only for a test.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/packaging/platform.sh
tools/setup/programs.sh packaging

export PONOS_PROFILE=${PONOS_PROFILE:-fat}
packages=$PWD/target/packages
staging=$PWD/target/staging
version=$(cargo pkgid --package ponos | sed 's/.*[#@]//')
module=goproxy/github.com/ponos-dev/ponos-go/@v/v$version.zip

sdist() {
    local name=ponos-$version
    rm -rf "$packages"/ponos-[0-9]*.tar.gz "${staging:?}/$name"
    .venv/bin/maturin sdist --manifest-path bindings-python/Cargo.toml --out "$staging"
    # PyPI shows the README that is in PKG-INFO, and maturin copies its relative links as they are.
    tar -xf "$staging/$name.tar.gz" -C "$staging"
    python3 tools/packaging/readme.py "$staging/$name/PKG-INFO"
    tar --format=pax -czf "$packages/$name.tar.gz" -C "$staging" "$name"
}

# Each crate as a registry takes it, and all of them in one archive, in which they find each other by path.
crates() {
    local names name bundle=$staging/ponos-crates
    read -ra names < <(cargo tree --quiet --package ponos --package ponos-cli --all-features --edges normal,build --prefix none |
        awk '/ \(\// { print $1 }' | sort -u | xargs)
    rm -rf "$bundle" "$packages"/*.crate "$packages"/ponos-crates-*.tar.gz
    # tools/test/installs.sh builds them, as a user does.
    cargo package --quiet --no-verify --allow-dirty --target-dir "$staging" "${names[@]/#/--package=}"
    for name in "${names[@]}"; do
        cp "$staging/package/$name-$version.crate" "$packages"
        mkdir -p "$bundle/$name"
        tar -xf "$packages/$name-$version.crate" -C "$bundle/$name" --strip-components 1
        if [ ! -f "$bundle/$name/LICENSE" ]; then
            echo "release: the crate $name has no LICENSE; put a link to the tree's into its folder" >&2
            exit 1
        fi
    done
    for name in "${names[@]}"; do
        perl -pi -e "s|dependencies\.$name\]\n\K|path = \"../$name\"\n|" "$bundle"/*/Cargo.toml
    done
    tar -czf "$packages/ponos-crates-$version.tar.gz" -C "$staging" ponos-crates
}

add_platform() {
    platform_of "$1"
    cp "$packages/$platform"/npm/ponos-ponos-[a-z]*.tgz "$packages/npm"
    if [ "$platform" = windows-x64 ]; then return; fi
    python3 tools/packaging/gomerge.py "$packages/$module" "$packages/$platform/$module"
    if [ -f "$packages/ponos-$version.jar" ]; then
        rm -rf "$staging/jar"
        python3 -m zipfile --extract "$packages/$platform/ponos-$version.jar" "$staging/jar"
        jar --update --file "$packages/ponos-$version.jar" -C "$staging/jar" "$jna_platform"
    fi
}

# `go get` compiles no Rust, so the module has a repository of its own that contains the library. It gets the files of the module's
# zip: Go then computes the same checksum from both.
go_repository() {
    local repository=${PONOS_GO_REPOSITORY:-$packages/ponos-go} unpacked=$staging/ponos-go author=() tags=("v$version") zip name tag
    rm -rf "$unpacked"
    if [ -z "${PONOS_GO_REPOSITORY:-}" ]; then
        rm -rf "$repository"
        git init --quiet --initial-branch main "$repository"
    fi
    python3 -m zipfile --extract "$packages/$module" "$unpacked"
    cd "$repository"
    if ! git config user.email >/dev/null; then
        author=(-c user.name="The Ponos developers" -c user.email=)
    fi
    git rm -r --quiet --ignore-unmatch .
    cp -R "$unpacked"/github.com/*/"ponos-go@v$version"/. .
    # A nested module has a zip and a tag of its own.
    for zip in "$packages"/goproxy/github.com/*/ponos-go/*/@v/*.zip; do
        name=$(basename "${zip%/@v/*}")
        python3 -m zipfile --extract "$zip" "$unpacked"
        cp -R "$unpacked"/github.com/*/"ponos-go/$name@v$version" "$name"
        tags+=("$name/v$version")
    done
    git add --all --force
    git "${author[@]}" commit --quiet --allow-empty --message "Release $version"
    for tag in "${tags[@]}"; do git "${author[@]}" tag --annotate --message "Release $version" "$tag"; done
    echo "release: $repository has the tag v$version"
}

# Before the long build. A tag never moves: Go refuses a version whose checksum has changed.
if [ -n "${PONOS_GO_REPOSITORY:-}" ]; then
    if [ ! -e "$PONOS_GO_REPOSITORY/.git" ] || [ -n "$(git -C "$PONOS_GO_REPOSITORY" status --porcelain)" ]; then
        echo "release: $PONOS_GO_REPOSITORY is not a git repository, or has changes that are not committed" >&2
        exit 1
    fi
    if [ -n "$(git -C "$PONOS_GO_REPOSITORY" tag --list "v$version")" ]; then
        echo "release: $PONOS_GO_REPOSITORY has the tag v$version already; raise the version" >&2
        exit 1
    fi
fi
for target in ${PONOS_PLATFORMS:-}; do
    platform_of "$target"
    if [ ! -f "$packages/$platform/ponos-ponos-$version.tgz" ]; then
        echo "release: target/packages/$platform has no packages of $version; run PONOS_PROFILE=$PONOS_PROFILE make package TARGET=$platform" >&2
        exit 1
    fi
done
[ -n "${PONOS_BUILT:-}" ] || tools/packaging/package.sh all
for target in ${PONOS_PLATFORMS:-}; do add_platform "$target"; done
sdist
crates
# Before the commit and its tags, which could never be pushed.
[ -n "${PONOS_TRIAL:-}" ] || python3 tools/packaging/limits.py "$packages"
(go_repository)
echo "release: $version is in target/packages"
