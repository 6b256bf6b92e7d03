//! The one public error: few kinds, each with what to do, and whether a write may have happened.

mod text;

use std::error::Error as StdError;
use std::fmt;

pub use text::{excerpt, quoted};

/// The longest name of an object, in bytes.
const OBJECT: usize = 200;

/// The kind of an error: it says what the caller should do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ErrorKind {
    /// The call itself is wrong: a bad name, size, option or URL, or a value of another type. Correct the
    /// call.
    Invalid,
    /// What was asked for does not exist.
    NotFound,
    /// A condition of the write did not hold; nothing has changed. Read again and decide again.
    Conflict,
    /// The client, the map or the stream is closed. Open it again.
    Closed,
    /// The call took too long. If [`Error::maybe_applied`] is true, read before you repeat a write that is
    /// not idempotent.
    Timeout,
    /// The engine cannot be reached, or the connection was lost during the call. Local reads still work; try
    /// again later. If [`Error::maybe_applied`] is true, read before you repeat a write that is not
    /// idempotent.
    Unavailable,
    /// Not enough peers of a ring have answered in time. Try again, or ask for fewer; if
    /// [`Error::maybe_applied`] is true, read before you repeat a write that is not idempotent.
    Quorum,
    /// A limit was reached. Wait, or ask for less.
    Limited,
    /// Another consumer or worker owns the event or the task now. Stop working on it.
    Fenced,
    /// A bug in Ponos or in the engine. Please report it.
    Internal,
    /// The task waits without a worker, and its handler is called again when the wait is over. Pass this error on, and undo nothing.
    Suspended,
    /// The task of a workflow is cancelled or has expired. Undo its steps, and then pass this error on.
    TaskCancelled,
}

impl ErrorKind {
    /// Its name in lower case, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Invalid => "invalid",
            Self::NotFound => "not_found",
            Self::Conflict => "conflict",
            Self::Closed => "closed",
            Self::Timeout => "timeout",
            Self::Unavailable => "unavailable",
            Self::Quorum => "quorum",
            Self::Limited => "limited",
            Self::Fenced => "fenced",
            Self::Internal => "internal",
            Self::Suspended => "suspended",
            Self::TaskCancelled => "task_cancelled",
        }
    }
}

impl fmt::Display for ErrorKind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.as_str())
    }
}

/// A cause that Ponos itself acts on. So no decision depends on the words of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorCode {
    /// The object is the directory of a pool with parts.
    HasParts,
    /// A node of a Redis Cluster says that the cluster is down.
    ClusterDown,
    /// The server refuses a user or a password.
    LoginRefused,
    /// A store that has worked refuses this client now, as during a restore. An operator may end that at any time.
    Outage,
    /// Another session of the server holds a lock that a statement needs.
    Locked,
    /// The schema or a part of it does not exist.
    SchemaMissing,
    /// The connection has ended.
    Disconnected,
    /// The server takes no writes, by a setting or as a standby.
    ReadOnlyServer,
    /// A transaction was rolled back for the sake of another one.
    LostRace,
    /// The server's certificate fails a check.
    Untrusted,
    /// The user lacks a right.
    Forbidden,
    /// The user may run no scripts.
    ReadOnlyUser,
    /// The primary has a write, but its replicas have not confirmed it.
    Unconfirmed,
    /// The task of a handler that compensates is cancelled or has expired.
    TaskCancelled,
}

/// An error of any Ponos call.
pub struct Error(Box<Inner>);

struct Inner {
    kind: ErrorKind,
    code: Option<ErrorCode>,
    operation: &'static str,
    object: String,
    message: String,
    maybe_applied: bool,
    is_of_part: bool,
    source: Option<Box<dyn StdError + Send + Sync>>,
}

/// What fallible Ponos calls return.
pub type Result<T, E = Error> = std::result::Result<T, E>;

impl Error {
    /// Whether it is the outage of one part of a pool or stream. Objects on other shards may still answer.
    #[doc(hidden)]
    #[must_use]
    pub fn is_of_part(&self) -> bool {
        self.0.is_of_part
    }

    pub(crate) fn of_part(mut self, part: impl fmt::Display) -> Self {
        if !std::mem::replace(&mut self.0.is_of_part, true) {
            self.0.message = format!("{part} is missing: {}", self.message());
        }
        self
    }

    /// An error of this kind, not yet placed. Control characters of the message are escaped, and it is cut to 2,000 bytes.
    #[must_use]
    pub fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self(Box::new(Inner {
            kind,
            code: None,
            operation: "",
            object: String::new(),
            message: text::line(message.into(), text::MESSAGE),
            maybe_applied: false,
            is_of_part: false,
            source: None,
        }))
    }

    /// The call is wrong.
    #[must_use]
    pub fn invalid(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Invalid, message)
    }

    /// A condition did not hold.
    #[must_use]
    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::NotFound, message)
    }

    /// A condition did not hold.
    #[must_use]
    pub fn conflict(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Conflict, message)
    }

    /// The handle is closed.
    #[must_use]
    pub fn closed(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Closed, message)
    }

    /// The deadline passed.
    #[must_use]
    pub fn timeout(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Timeout, message)
    }

    /// The engine cannot be reached.
    #[must_use]
    pub fn unavailable(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Unavailable, message)
    }

    /// A fault of ours or of the engine's.
    #[must_use]
    pub fn internal(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Internal, message)
    }

    /// Says which call on which object it was; what is known already stays.
    #[must_use]
    pub fn at(mut self, operation: &'static str, object: &str) -> Self {
        if self.0.operation.is_empty() {
            self.0.operation = operation;
            // A name that is refused may have any length.
            let is_name = object.len() <= OBJECT && !object.contains(char::is_control);
            let shown = if is_name { object } else { text::start(object) };
            self.0.object = [shown, if shown.len() < object.len() { "…" } else { "" }].concat();
        }
        self
    }

    /// Says whether the write may have happened.
    #[must_use]
    pub fn with_maybe_applied(mut self, maybe: bool) -> Self {
        self.0.maybe_applied = maybe;
        self
    }

    #[doc(hidden)]
    #[must_use]
    pub fn with_code(mut self, code: ErrorCode) -> Self {
        self.0.code = Some(code);
        self
    }

    #[doc(hidden)]
    pub fn has_code(&self, code: ErrorCode) -> bool {
        self.0.code == Some(code)
    }

    /// Appends a note in brackets to the message, and keeps all else.
    #[doc(hidden)]
    #[must_use]
    pub fn with_note(mut self, note: &str) -> Self {
        self.0.message = text::line(format!("{} ({note})", self.0.message), text::MESSAGE);
        self
    }

    /// Says what caused it.
    #[must_use]
    pub fn with_source(mut self, source: impl StdError + Send + Sync + 'static) -> Self {
        self.0.source = Some(Box::new(source));
        self
    }

    /// What to do about it.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.0.kind
    }

    /// The operation that failed, such as `map.set`.
    #[must_use]
    pub fn operation(&self) -> &'static str {
        self.0.operation
    }

    /// The name of the map, stream or other object it failed on.
    #[must_use]
    pub fn object(&self) -> &str {
        &self.0.object
    }

    /// What happened, without the operation and the object.
    #[must_use]
    pub fn message(&self) -> &str {
        &self.0.message
    }

    /// The same without its cause, for other callers.
    #[doc(hidden)]
    pub fn again(&self) -> Self {
        let mut error = Self::new(self.kind(), self.message()).with_maybe_applied(self.maybe_applied());
        error.0.code = self.0.code;
        error.at(self.operation(), self.object())
    }

    /// Whether waiting may mend it, without the caller doing anything else.
    #[doc(hidden)]
    pub fn passes(&self) -> bool {
        self.is_outage() || self.kind() == ErrorKind::Limited
    }

    /// Whether it is about the engine as a whole, and says nothing about the call.
    #[doc(hidden)]
    pub fn is_outage(&self) -> bool {
        matches!(self.kind(), ErrorKind::Unavailable | ErrorKind::Timeout) || self.has_code(ErrorCode::Outage)
    }

    /// Whether the write may have taken effect in spite of the error. `false` means that it surely did not.
    #[must_use]
    pub fn maybe_applied(&self) -> bool {
        self.0.maybe_applied
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Inner { operation, object, message, maybe_applied, .. } = &*self.0;
        if !operation.is_empty() {
            write!(out, "{operation}")?;
            if !object.is_empty() {
                write!(out, " {object:?}")?;
            }
            write!(out, ": ")?;
        }
        out.write_str(message)?;
        if *maybe_applied {
            out.write_str(" (the write may have been applied)")?;
        }
        Ok(())
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {self}", self.0.kind)?;
        let mut source = self.source();
        while let Some(cause) = source {
            write!(out, "\n  caused by: {}", excerpt(&cause.to_string()))?;
            source = cause.source();
        }
        Ok(())
    }
}

impl StdError for Error {
    fn source(&self) -> Option<&(dyn StdError + 'static)> {
        self.0.source.as_deref().map(|source| source as _)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_says_where_what_and_whether() {
        let error =
            Error::timeout("no answer within 5000 ms").at("map.incr", "hits").with_maybe_applied(true);
        let text = r#"map.incr "hits": no answer within 5000 ms (the write may have been applied)"#;
        assert_eq!(error.to_string(), text);
        assert_eq!(error.at("map.open", "other").operation(), "map.incr");
    }

    #[test]
    fn a_copy_and_a_note_keep_the_code() {
        let error = Error::unavailable("down").with_code(ErrorCode::ClusterDown).with_note("a node").again();
        assert_eq!(error.message(), "down (a node)");
        assert!(error.has_code(ErrorCode::ClusterDown) && !error.has_code(ErrorCode::Unconfirmed));
    }

    #[test]
    fn errors_cross_threads() {
        fn crosses<T: Send + Sync + 'static>() {}
        crosses::<Error>();
    }
}
