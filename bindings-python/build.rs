//! Link settings of the extension module.

fn main() {
    // The interpreter that loads the module has Python's symbols.
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|os| os == "macos") {
        println!("cargo::rustc-link-arg-cdylib=-Wl,-undefined,dynamic_lookup");
    }
    // `tools/packaging/package.sh` chooses another linker, which cargo does not see.
    println!("cargo::rerun-if-env-changed=PONOS_LINKER");
    println!("cargo::rerun-if-env-changed=PONOS_GLIBC");
    if let Ok(linker) = std::env::var("PONOS_LINKER") {
        println!("cargo::rerun-if-changed={linker}");
    }
}
