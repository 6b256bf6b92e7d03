//! The programs in Rust of the docs. It runs the one whose text is its argument.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "programs with a clock that print")]

use std::process::ExitCode;

/// The text of a program, and the program.
type Program = (&'static str, fn() -> ExitCode);

include!(concat!(env!("OUT_DIR"), "/readme.rs"));

fn main() -> ExitCode {
    let wanted = std::env::args().nth(1).unwrap_or_default();
    let program = PROGRAMS.iter().find(|(text, _)| *text == wanted);
    let (_, run) = program.expect("the program is built in: move it to docs/programs, and build again");
    run()
}
