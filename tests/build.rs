//! Takes the programs in Rust out of the pages that have some: `readme_program` is built of them.

use std::fmt::Write;
use std::path::Path;
use std::{env, fs};

/// Not all pages, or each edit of a guide would build this package again. `readme` fails for a program of another page.
const PAGES: [&str; 2] = ["docs/languages.md", "core/README.md"];

fn main() {
    // Asked when it runs: two checkouts that share a target folder also share this program.
    let package = env::var_os("CARGO_MANIFEST_DIR").expect("cargo names the package");
    let (mut modules, mut table) = (String::new(), String::new());
    for (page_number, page) in PAGES.iter().enumerate() {
        let page = Path::new(&package).join("..").join(page);
        println!("cargo::rerun-if-changed={}", page.display());
        let text = fs::read_to_string(page).expect("the tree has the page");
        for (number, rest) in text.split("```rust\n").skip(1).enumerate() {
            let (program, _) = rest.split_once("```").expect("a block of code ends");
            let name = format!("program_{page_number}_{number}");
            let run = "pub(crate) fn run() -> ExitCode { std::process::Termination::report(main()) }";
            writeln!(modules, "mod {name} {{ use std::process::ExitCode;\n{program}{run} }}")
                .expect("a string grows");
            write!(table, "({program:?}, {name}::run),").expect("a string grows");
        }
    }
    let folder = env::var_os("OUT_DIR").expect("cargo names a folder");
    let source = format!("{modules}const PROGRAMS: &[Program] = &[{table}];");
    fs::write(Path::new(&folder).join("readme.rs"), source).expect("the folder can be written to");
}
