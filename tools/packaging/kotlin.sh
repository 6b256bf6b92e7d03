#!/usr/bin/env bash
# The steps of the Kotlin package, for the other scripts:
#
#   tools/packaging/kotlin.sh generate [--check]        writes uniffi's Kotlin for bindings-uniffi, which is committed; or only compares it
#   tools/packaging/kotlin.sh package FILES OUT         writes the jars into OUT: the compiled Kotlin, and the folder FILES
#   tools/packaging/kotlin.sh install                   installs the jar of target/packages with Maven
#   tools/packaging/kotlin.sh compile NAME FOLDER       compiles a program against it; `java @target/installed/kotlin/NAME/options CLASS` runs it
#   tools/packaging/kotlin.sh tests                     compiles the tests, the scenario driver, the worker, the example and the docs' programs, under the name `tests`
#   tools/packaging/kotlin.sh lint [--format]           runs ktlint on the hand-written files
set -euo pipefail
cd "$(dirname "$0")/../.."

build=$PWD/target/kotlin
installed=$PWD/target/installed/kotlin
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
short_lived=$PWD/tools/packaging/short-lived.jvm

# lock NAME: held until this shell or subshell ends. Stages of the tests run side by side; macOS has no flock, and only packages.
lock() {
    command -v flock >/dev/null || return 0
    mkdir -p "$build"
    exec 9>"$build/$1.lock"
    flock 9
}

# With a repository of its own, so that a build for the tests never replaces a jar that the user has installed.
maven() (
    lock maven
    MAVEN_OPTS="@$short_lived ${MAVEN_OPTS:-}" mvn --batch-mode --quiet -Dmaven.repo.local="$PWD/target/maven" \
        -Dkotlin.compiler.daemon=false "$@"
)

# fingerprint PATH…: changes when a file there does.
fingerprint() { find "$@" -type f -exec cksum {} + | sort | cksum; }

# Builds uniffi's generator in the version of Cargo.lock, which takes minutes.
generator() (
    local wanted
    lock generator
    wanted=$(sed -n '/^name = "uniffi"$/{n;s/version = "\(.*\)"/\1/p;}' Cargo.lock)
    if [ "$(target/uniffi/bin/uniffi-bindgen --version 2>/dev/null)" != "uniffi-bindgen $wanted" ]; then
        echo "kotlin: building uniffi-bindgen $wanted into target/uniffi"
        PATH=$PATH:$PWD/target/uniffi/bin CARGO_PROFILE_DEV_DEBUG=0 cargo install --quiet --locked --debug --force \
            --root target/uniffi --target-dir target/uniffi/build "uniffi@$wanted" --features cli --bin uniffi-bindgen
    fi
)

generate() {
    local committed=bindings-kotlin/src/uniffi/ponos.kt fresh=$build/uniffi/ponos/ffi/ponos.kt suffix=so
    if [ "$(uname)" = Darwin ]; then suffix=dylib; fi
    generator
    # With --examples cargo chooses the features of the tests, and uses their build of the core.
    cargo build --quiet --lib --examples
    target/uniffi/bin/uniffi-bindgen generate --language kotlin --no-format --metadata-no-deps --out-dir "$build/uniffi" \
        "${CARGO_TARGET_DIR:-target}/debug/libponos_uniffi.$suffix"
    if [ "${1:-}" != --check ]; then
        cp "$fresh" "$committed"
    elif ! diff -u "$committed" "$fresh"; then
        echo "$committed is not what uniffi generates: run tools/packaging/kotlin.sh generate" >&2
        return 1
    fi
}

package() {
    local jar=ponos-$version.jar sources
    sources=$(fingerprint bindings-kotlin/pom.xml bindings-kotlin/src)
    if [ "$(cat "$build/sources" 2>/dev/null)" != "$sources" ]; then
        rm -rf "$build/classes" "$build/sources"
        maven --file bindings-kotlin/pom.xml kotlin:compile jar:jar
        echo "$sources" >"$build/sources"
    fi
    rm -f "$2"/*.jar
    cp "$build/$jar" "$2"
    jar --update --file "$2/$jar" -C "$1" .
    jar --create --file "$2/ponos-$version-sources.jar" -C bindings-kotlin/src .
}

install() {
    mkdir -p "$installed"
    maven org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file -Dfile="target/packages/ponos-$version.jar"
}

compile() {
    local output=$installed/$1 folder sources
    folder=$(cd "$2" && pwd)
    sources=$(fingerprint "$folder" bindings-kotlin/tests/pom.xml)
    if [ "$(cat "$output/sources" 2>/dev/null)" = "$sources" ]; then return; fi
    rm -rf "$output"
    # A program with dependencies of its own has a profile of its name.
    maven --file bindings-kotlin/tests/pom.xml -Dprogram="$1" -Dponos.version="$version" -Dprogram.sources="$folder" \
        -Dprogram.output="$output" -Dmdep.outputFile="$output/jars" dependency:build-classpath kotlin:compile
    printf -- '-cp "%s"\n' "$output/classes:$(cat "$output/jars")" >"$output/options"
    if [ "$1" != bench ]; then cat "$short_lived" >>"$output/options"; fi
    echo "$sources" >"$output/sources"
}

# extract_programs FOLDER: writes each Kotlin program of the docs into a package named after its place, where `readme` runs it.
extract_programs() {
    local file name
    for file in docs/programs/*/Main.kt; do
        name=${file//[^A-Za-z0-9]/_}
        printf '@file:JvmName("Main") package %s; ' "$name" | cat - "$file" >"$1/$name.kt"
    done
    awk -v folder="$1" '
        FILENAME == "docs/transactions.md" { next }
        /^ *```$/ { file = "" }
        file { print >file }
        /^ *```kotlin$/ {
            name = FILENAME "_" FNR
            gsub(/[^A-Za-z0-9]/, "_", name)
            file = folder "/" name ".kt"
            printf "@file:JvmName(\"Main\") package %s; ", name >file
        }' [[:alpha:]]*.md [[:alpha:]]*/*.md
}

# In one run, because the compiler's start costs more than any of them.
tests() {
    local folder=$installed/test-sources
    lock tests
    rm -rf "$folder"
    mkdir -p "$folder/docs"
    cp -R bindings-kotlin/tests "$folder/tests"
    cp -R tests/programs/drivers/kotlin "$folder/driver"
    cp -R tests/programs/workers/kotlin "$folder/worker"
    cp -R examples/kotlin "$folder/examples"
    extract_programs "$folder/docs"
    compile tests "$folder"
}

lint() {
    local ktlint=1.8.0
    [ -f "$build/ktlint-cli-$ktlint-all.jar" ] || maven org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
        -Dartifact="com.pinterest.ktlint:ktlint-cli:$ktlint:jar:all" -DoutputDirectory="$build"
    java "@$short_lived" --add-opens java.base/java.lang=ALL-UNNAMED -jar "$build/ktlint-cli-$ktlint-all.jar" --relative "$@" \
        bindings-kotlin/src/main bindings-kotlin/tests tests/programs/drivers/kotlin tests/programs/workers/kotlin tests/system/transactions/kotlin examples/kotlin examples/spring-boot docs/programs benches/bindings/kotlin
}

case ${1:-} in
generate | package | install | compile | tests | lint) "$@" ;;
*) sed -n 's/^#   /usage: /p' tools/packaging/kotlin.sh >&2 && exit 2 ;;
esac
