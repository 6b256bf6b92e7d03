#!/bin/sh
# A RUSTC_WORKSPACE_WRAPPER that lints each crate while it compiles it. `cargo clippy` would check all crates and dependencies again.
exec clippy-driver "$@" --deny warnings
