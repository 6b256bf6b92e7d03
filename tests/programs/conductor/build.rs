//! Collects the programs in Rust of the docs: `readme_program` is built of them.

use std::fmt::Write;
use std::path::Path;
use std::{env, fs};

fn main() {
    // Asked when it runs: two checkouts that share a target folder also share this program.
    let package = env::var_os("CARGO_MANIFEST_DIR").expect("cargo names the package");
    let root = Path::new(&package).join("../../..");
    let (mut modules, mut table) = (String::new(), String::new());
    for (number, program) in programs(&root).iter().enumerate() {
        let name = format!("program_{number}");
        let run =
            "pub(crate) fn run() -> std::process::ExitCode { std::process::Termination::report(main()) }";
        writeln!(modules, "mod {name} {{\n{program}{run} }}").expect("a string grows");
        write!(table, "({program:?}, {name}::run),").expect("a string grows");
    }
    let folder = env::var_os("OUT_DIR").expect("cargo names a folder");
    let source = format!("{modules}const PROGRAMS: &[Program] = &[{table}];");
    fs::write(Path::new(&folder).join("readme.rs"), source).expect("the folder can be written to");
}

/// Not those of all pages, or each edit of a guide would build this package again. `readme` fails for a program of another page.
fn programs(root: &Path) -> Vec<String> {
    let page = root.join("core/README.md");
    let examples = root.join("docs/programs");
    println!("cargo::rerun-if-changed={}", page.display());
    println!("cargo::rerun-if-changed={}", examples.display());
    let mut programs = Vec::new();
    for rest in fs::read_to_string(page).expect("the tree has the page").split("```rust\n").skip(1) {
        let (program, _) = rest.split_once("```").expect("a block of code ends");
        programs.push(program.to_owned());
    }
    for example in fs::read_dir(examples).expect("the tree has the folder").flatten() {
        programs
            .push(fs::read_to_string(example.path().join("main.rs")).expect("each example is also in Rust"));
    }
    programs.sort();
    programs
}
