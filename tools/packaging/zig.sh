#!/usr/bin/env bash
# A C compiler and linker for PONOS_ZIG_TARGET. zig knows the symbols of every glibc and of macOS's libSystem, and maturin translates
# the arguments that rustc writes for gcc.
root=$(dirname "$0")/../..
export CARGO_ZIGBUILD_PYTHON_PATH=$root/target/packaging/bin/python
if [[ $PONOS_ZIG_TARGET == *-macos* ]]; then
    set -- "$@" -F "$root/target/toolchains/frameworks"
elif [[ $PONOS_ZIG_TARGET == *-gnu* ]]; then
    # For -lgcc_s zig would link an unwinder of its own. But Python ends daemon threads by pthread_exit, which unwinds our frames with
    # that of libgcc_s, and two unwinders in one stack crash. musl's pthread_exit does not unwind.
    set -- "${@/#-lgcc_s/${PONOS_UNWINDER:-$(cc -print-file-name=libgcc_s.so.1)}}"
fi
# Unoptimised C would call zig's sanitizer, which the linker of a Go program does not have.
exec "$root/.venv/bin/maturin" zig cc -- -target "$PONOS_ZIG_TARGET" -fno-sanitize=all "$@"
