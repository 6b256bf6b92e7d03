//! What a language is told of an error, to make one of its own.

use std::error::Error as _;

use ponos::border::{ErrorCode, excerpt};
use ponos::{Error, ErrorKind};

use crate::args::Word as _;
use crate::language::spoken;
use crate::plain::Misuse;

/// Kind, message, operation, object, whether the write may have been applied, causes, and the name of a misuse.
pub type Told = (&'static str, String, &'static str, String, bool, Vec<String>, Option<String>);

/// The parts of an error, with options and times as the language has them.
#[must_use]
pub fn told(error: &Error) -> Told {
    let misuse = Misuse::of(error);
    let mut source = if misuse.is_some() { None } else { error.source() };
    let mut causes = Vec::new();
    while let Some(cause) = source {
        causes.push(excerpt(&cause.to_string()));
        source = cause.source();
    }
    let (operation, object) = (error.operation(), error.object().to_owned());
    // What is wrong with a URL is told in its own words.
    let opens = ["open", "ring.join", "ring.connect"].contains(&operation);
    let message = if opens { error.message().to_owned() } else { spoken().told(error.message()) };
    let misuse = misuse.map(|misuse| misuse.to_string());
    // Outside of a workflow a cancel is a conflict, as it was released, and is also found by its own kind.
    let is_both = error.kind() == ErrorKind::Conflict && error.has_code(ErrorCode::TaskCancelled);
    let kind = if is_both { "conflict task_cancelled" } else { error.kind().word() };
    (kind, message, operation, object, error.maybe_applied(), causes, misuse)
}
