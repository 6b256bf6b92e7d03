#!/usr/bin/env bash
# A RUSTC_WRAPPER that links shared libraries with PONOS_LINKER. Cargo's own setting for the linker applies to every crate, so it
# would build all dependencies a second time beside those of the tests.
if [[ " $* " == *" --crate-type cdylib "* ]]; then
    exec "$@" -C "linker=$PONOS_LINKER"
fi
exec "$@"
