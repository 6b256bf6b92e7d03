//! Errors name the call that the user has made, not the call of the ring behind it.

use ponos::Error;

pub(crate) fn renamed(error: &Error, operation: &'static str, object: &str) -> Error {
    Error::new(error.kind(), error.message()).with_maybe_applied(error.maybe_applied()).at(operation, object)
}
