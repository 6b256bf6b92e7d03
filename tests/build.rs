//! Takes the program in Rust out of the README: `readme_program` is built of it.

use std::path::Path;
use std::{env, fs};

fn main() {
    // Asked when it runs: two checkouts that share a target folder also share this program.
    let package = env::var_os("CARGO_MANIFEST_DIR").expect("cargo names the package");
    let readme = Path::new(&package).join("../README.md");
    println!("cargo::rerun-if-changed={}", readme.display());
    let text = fs::read_to_string(readme).expect("the tree has a README");
    let program = text.split_once("```rust\n").and_then(|(_, rest)| rest.split_once("```"));
    let (program, _) = program.expect("the README has a program in Rust");
    let folder = env::var_os("OUT_DIR").expect("cargo names a folder");
    fs::write(Path::new(&folder).join("readme.rs"), program).expect("the folder can be written to");
}
