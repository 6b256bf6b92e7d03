#!/bin/sh
# Builds the native library of bindings-go for this machine, on any Unix. It needs only Rust and Go.
# PONOS_PROFILE is the profile of cargo: `dist`, unless it says otherwise. An argument names a library that is built already.
set -eu
cd "$(dirname "$0")/.."

profile=${PONOS_PROFILE:-dist}
builds=${CARGO_TARGET_DIR:-$PWD/target}
built=$builds/$profile
[ "$profile" != dev ] || built=$builds/debug
os=$(go env GOHOSTOS)
arch=$(go env GOHOSTARCH)
folder=bindings-go/lib/${os}_$arch

if [ $# -eq 0 ] || [ ! -d "$folder" ]; then
    cargo rustc --package ponos-go --lib --profile "$profile" --target-dir "$builds" -- --print "native-static-libs=$built/libponos_go.flags"
    set -- "$built/libponos_go.a"
fi
if [ ! -d "$folder" ]; then
    folder=bindings-go/lib/other_unix
    flags=$(cat "$built/libponos_go.flags")
    printf '//go:build cgo && %s && %s\n\npackage ponos\n\n// #cgo LDFLAGS: %s\nimport "C"\n' "$os" "$arch" "$flags" >bindings-go/link_system.go
fi
cp "$1" "$folder/libponos.a"
# Go's caches of builds and test results look at Go files only.
printf 'package %s\n\nconst Checksum = "%s"\n' "${folder##*/}" "$(cksum <"$folder/libponos.a")" >"$folder/checksum.go"
echo "In your module, run: go mod edit -replace github.com/ponos-dev/ponos-go=$PWD/bindings-go && go mod tidy"
