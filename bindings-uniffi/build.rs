//! Has the library linked again when `tools/packaging/package.sh` chooses another linker, which cargo does not see.

fn main() {
    println!("cargo::rerun-if-env-changed=PONOS_LINKER");
    println!("cargo::rerun-if-env-changed=PONOS_GLIBC");
    if let Ok(linker) = std::env::var("PONOS_LINKER") {
        println!("cargo::rerun-if-changed={linker}");
    }
}
