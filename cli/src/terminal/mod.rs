//! The terminal. Results go to standard output; notes, questions and progress to standard error.

pub(crate) mod confirm;
pub(crate) mod escape;
pub(crate) mod progress;
pub(crate) mod table;

use std::io::{self, Read, Write};

use crate::failure::Outcome;

/// Prints text that is escaped already, and ends the line.
pub(crate) fn print(text: &str) -> Outcome {
    Ok(writeln!(io::stdout(), "{text}")?)
}

/// Prints text that is escaped already at once, and leaves its line open.
pub(crate) fn print_part(text: &str) -> Outcome {
    write!(io::stdout(), "{text}")?;
    Ok(io::stdout().flush()?)
}

/// Tells the person something that is not part of the result.
pub(crate) fn note(text: &str) {
    let _ = writeln!(io::stderr(), "{}", escape::line(text));
}

/// The bytes of an argument; for `-`, those of standard input.
pub(crate) fn payload(codec: &str, argument: &str) -> Outcome<Vec<u8>> {
    if argument != "-" {
        return Ok(argument.into());
    }
    let mut bytes = Vec::new();
    io::stdin().read_to_end(&mut bytes)?;
    Ok(crate::view::payload::from_file(codec, bytes))
}
