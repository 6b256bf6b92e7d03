//! The C header of the Go binding, which cbindgen makes from Rust's sources.

use std::path::Path;

/// Where the header is.
pub(crate) const FILE: &str = "bindings-go/ponos.h";

/// The header of the sources as they are on the disk.
pub(crate) fn text(root: &Path) -> Result<String, String> {
    let bindings = cbindgen::Builder::new()
        .with_src(root.join("bindings-go/ffi/src/lib.rs"))
        .with_src(root.join("bindings-core/src/c/mod.rs"))
        .with_config(cbindgen::Config::from_file(root.join("bindings-go/ffi/cbindgen.toml"))?)
        .generate()
        .map_err(|error| format!("{FILE}: {error}"))?;
    let mut text = Vec::new();
    bindings.write(&mut text);
    String::from_utf8(text).map_err(|error| format!("{FILE}: {error}"))
}
