#!/usr/bin/env bash
# Links against the symbols of glibc PONOS_GLIBC, whichever version this machine has. zig knows the symbols of every version, and
# maturin translates the arguments that rustc writes for gcc.
root=$(dirname "$0")/../..
export CARGO_ZIGBUILD_PYTHON_PATH=$root/target/packaging/bin/python
# For -lgcc_s zig would link an unwinder of its own. But Python ends daemon threads by pthread_exit, which unwinds our frames with
# that of libgcc_s, and two unwinders in one stack crash.
unwinder=$(cc -print-file-name=libgcc_s.so.1)
exec "$root/.venv/bin/maturin" zig cc -- -target "$(uname -m)-linux-gnu.$PONOS_GLIBC" "${@/#-lgcc_s/$unwinder}"
