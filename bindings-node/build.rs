//! How an addon of Node is linked on each platform.

fn main() {
    napi_build::setup();
    // `tools/packaging/package.sh` chooses another linker, which cargo does not see.
    println!("cargo::rerun-if-env-changed=PONOS_LINKER");
    println!("cargo::rerun-if-env-changed=PONOS_GLIBC");
    if let Ok(linker) = std::env::var("PONOS_LINKER") {
        println!("cargo::rerun-if-changed={linker}");
    }
}
