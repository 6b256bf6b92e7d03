//! What it means when a command has no answer: the server refuses it, or the connection is lost.
//!
//! Every refusal has one class, by its code: what kind of error the caller gets, and whether the connection is still of
//! use. A command that is refused was not done, with two exceptions: a script that was stopped in its middle, because
//! what it wrote until then stays; and a code that is not in the table, of which nothing is known.

use std::fmt;
use std::io;
use std::sync::Arc;

use ponos_base::url::{EngineUrl, RedisUrl};
use ponos_model::error::{Error, ErrorCode, ErrorKind, Result};
use ponos_model::format::Unreadable;
use ponos_model::stream::directory::Directory;

use super::backpressure;
use super::resp::Value;
use crate::findings::WriteStop;

/// Why a command has no answer.
#[derive(Clone, Debug)]
pub(super) enum Failure {
    /// The server refuses it.
    Refused(Refusal),
    /// The connection ended before.
    Lost,
    /// Too much waits for the server: it was not sent.
    Full,
    /// One of the two sides did not accept the other's certificate or way of encryption.
    Tls(Arc<io::Error>),
}

/// What a server says when it refuses: a code in capitals and a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refusal(Arc<str>);

/// What becomes of a connection on which a refusal comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Then {
    /// It is as good as before.
    Stay,
    /// A new one may lead to a server that accepts the command, or to this one as the right user.
    Reconnect,
}

/// A class of refusals.
struct Class {
    code: &'static str,
    kind: ErrorKind,
    then: Then,
    /// What the server means, for the caller.
    meaning: &'static str,
}

const fn class(code: &'static str, kind: ErrorKind, then: Then, meaning: &'static str) -> Class {
    Class { code, kind, then, meaning }
}

/// What Redis 7 and 8 and Valkey can send to the commands of this engine, by the first word.
const CLASSES: &[Class] = {
    use ErrorKind::{Invalid, Limited, Unavailable};
    use Then::{Reconnect, Stay};
    &[
        class("LOADING", Unavailable, Stay, "the server is loading its data"),
        class("BUSY", Unavailable, Stay, "the server is busy with somebody's script"),
        class("MISCONF", Unavailable, Stay, "the server cannot save and takes no writes"),
        class("NOREPLICAS", Unavailable, Stay, "the server lacks replicas and takes no writes"),
        class("MASTERDOWN", Unavailable, Stay, "the server is a replica that has lost its master"),
        class("READONLY", Unavailable, Reconnect, "the server is a replica and takes no writes"),
        class("CLUSTERDOWN", Unavailable, Stay, "the cluster is down"),
        class("TRYAGAIN", Unavailable, Stay, "the slot of the scope is being moved"),
        class(MAX_CLIENTS, Unavailable, Reconnect, "the server has no room for another client"),
        class("NOAUTH", Unavailable, Reconnect, "the server wants a login"),
        class("NOPERM", Unavailable, Stay, "the server refuses this user"),
        class("WRONGPASS", Unavailable, Stay, "the server refuses this user"),
        class("OOM", Limited, Stay, "the server is full"),
        class("WRONGTYPE", Invalid, Stay, "a key of this name holds something else"),
        class("PONOSCODEC", Invalid, Stay, "open it with the codec that it was created with"),
        class("PONOSLATE", Unavailable, Stay, "the call was overtaken by a later one"),
        class(NO_FUNCTION, Unavailable, Stay, "the server has lost the library of ponos"),
        class("DENIED", Invalid, Reconnect, "the server is in protected mode"),
        class("NOPROTO", Invalid, Reconnect, "the server is too old: ponos needs Redis 7.0"),
        class("MOVED", Unavailable, Stay, "another node of the cluster has the scope"),
        class("ASK", Unavailable, Stay, "the slot of the scope is being moved"),
        class("CROSSSLOT", Invalid, Stay, "the server does not keep the keys of a {scope} in one slot"),
    ]
};

/// How many bytes of a refusal are kept.
const LONGEST: usize = 1_000;

/// This refusal has a code of its own only here: at the server it is one of many that begin with `ERR`.
const MAX_CLIENTS: &str = "MAXCLIENTS";

/// The same.
const NO_FUNCTION: &str = "NOFUNCTION";

/// Refusals that the server begins with `ERR`, and the code that says what they are.
const UNNAMED: [(&str, &str); 4] = [
    ("ERR Function not found", NO_FUNCTION),
    ("ERR ACL failure in script", "NOPERM"),
    ("ERR max number of clients", MAX_CLIENTS),
    ("ERR The user executing the script can't", "NOPERM"),
];

impl Refusal {
    pub(super) fn new(text: &[u8]) -> Self {
        let text = String::from_utf8_lossy(&text[..text.len().min(LONGEST)]);
        // The arguments of an unknown command may be a password.
        let text = text.split(", with args beginning").next().unwrap_or_default();
        Self(text.replace(char::is_control, " ").into())
    }

    /// What kind of refusal it is.
    pub(super) fn code(&self) -> &str {
        match UNNAMED.iter().find(|(begin, _)| self.0.starts_with(begin)) {
            Some((_, code)) => code,
            None => self.0.split(' ').next().unwrap_or_default(),
        }
    }

    /// Whether a new connection may do better.
    pub(super) fn ends_connection(&self) -> bool {
        self.class().is_some_and(|class| class.then == Then::Reconnect)
    }

    /// Whether it comes only while a primary, a connection or the owner of a slot is being replaced.
    pub(super) fn is_about_topology(&self) -> bool {
        matches!(
            self.code(),
            "MOVED"
                | "ASK"
                | "TRYAGAIN"
                | "CLUSTERDOWN"
                | "READONLY"
                | "MASTERDOWN"
                | "LOADING"
                | "PONOSLATE"
        )
    }

    fn class(&self) -> Option<&'static Class> {
        CLASSES.iter().find(|class| class.code == self.code())
    }

    /// Whether a script was under way: the server adds where it was. What a script returns by itself, it has found out
    /// before it wrote anything.
    fn stopped_a_script(&self) -> bool {
        self.0.replace("ACL failure in script: ", "").contains(" script: ")
            || self.0.contains("Error running script")
    }

    /// Whether a script could not be compiled or has failed.
    pub(super) fn is_of_script(&self) -> bool {
        self.class().is_none() && self.unknown_command().is_none() && self.0.to_lowercase().contains("script")
    }

    /// Whether the server has not begun a call because it lacks the script or the function, or refuses `FCALL` itself.
    pub(super) fn lacks_code(&self) -> bool {
        let names_command = self.0.to_lowercase().contains("'fcall'");
        matches!(self.code(), "NOSCRIPT" | NO_FUNCTION) || (names_command && !self.stopped_a_script())
    }

    /// The line at which a script has failed.
    pub(super) fn script_line(&self) -> Option<usize> {
        let (_, rest) = self.0.split_once("user_script:").or_else(|| self.0.split_once("user_function:"))?;
        rest.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
    }

    /// The command that the server does not know.
    fn unknown_command(&self) -> Option<&str> {
        self.0.strip_prefix("ERR unknown command ")?.split(['\'', '`']).nth(1)
    }

    /// Why a script of ours refuses the stored data of an object, if that is the refusal.
    fn unreadable(&self) -> Option<Unreadable> {
        let (code, detail) = self.0.split_once(' ').unwrap_or((&self.0, ""));
        // The server puts `ERR` in front of a refusal that is a single word.
        let (code, detail) = if code == "ERR" { (detail, "") } else { (code, detail) };
        match code {
            "PONOSOUTDATED" => Some(Unreadable::Outdated),
            "PONOSINUSE" => Some(Unreadable::InUse),
            "PONOSFORMAT" => Some(Unreadable::marked(detail.as_bytes())),
            "PONOSFIELD" => Some(detail.parse().map_or(Unreadable::Damaged, Unreadable::Required)),
            "PONOSDAMAGED" => Some(Unreadable::Damaged),
            _ => None,
        }
    }

    pub(super) fn error(&self, server: &str) -> Error {
        if let Some(unreadable) = self.unreadable() {
            return unreadable.error("the stored data");
        }
        if let Some(directory) = self.0.strip_prefix("PONOSCODEC ").and_then(Directory::decode) {
            return directory.error();
        }
        let error = match self.class() {
            Some(class) => {
                // Ours names the codec, so the message can as well.
                let codec = self.0.strip_prefix("PONOSCODEC ");
                let codec = codec.map(|codec| format!("the codec is {codec:?}: ")).unwrap_or_default();
                Error::new(class.kind, format!("{codec}{}: {server}: {}", class.meaning, self.0))
            }
            None => Error::unavailable(format!("{server}: {}", self.0)),
        };
        error.with_maybe_applied(self.class().is_none() || self.stopped_a_script()).with_source(self.clone())
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl std::error::Error for Refusal {}

impl Failure {
    /// What the caller gets.
    pub(super) fn error(&self, server: &str) -> Error {
        match self {
            Self::Refused(refusal) => refusal.error(server),
            Self::Lost => {
                let message = format!("{server}: the connection was lost before the answer came");
                Error::unavailable(message).with_maybe_applied(true)
            }
            Self::Full => backpressure::full(),
            Self::Tls(cause) => untrusted(cause, server),
        }
    }
}

/// The refusal behind an error, if the server has answered at all.
pub(super) fn refusal(error: &Error) -> Option<&Refusal> {
    std::error::Error::source(error)?.downcast_ref()
}

/// Whether the call of a script may still reach the server: its connection is lost, or a proxy has answered in the server's place.
pub(super) fn may_arrive_later(error: &Error) -> bool {
    let is_of_server = refusal(error)
        .is_some_and(|refusal| refusal.is_of_script() || refusal.stopped_a_script() || refusal.lacks_code());
    error.maybe_applied() && !is_of_server && !error.has_code(ErrorCode::Unconfirmed)
}

/// Whether a call of a function may have failed where one of the script would not. A proxy has its own words for that.
pub(super) fn may_be_about_functions(error: &Error) -> bool {
    refusal(error).is_some_and(|refusal| refusal.lacks_code() || refusal.class().is_none())
}

/// Whether a command has failed because its key has another type.
pub(super) fn is_wrong_type(error: &Error) -> bool {
    refusal(error).is_some_and(|refusal| refusal.code() == "WRONGTYPE")
}

/// The cause, if this is the refusal of a server that serves reads and takes no writes.
pub(super) fn write_stop(error: &Error) -> Option<WriteStop> {
    match refusal(error)?.code() {
        "MISCONF" => Some(WriteStop::Disk),
        "NOREPLICAS" => Some(WriteStop::Replicas),
        "OOM" => Some(WriteStop::Memory),
        _ => None,
    }
}

/// Whether the user may run no scripts at all.
pub(super) fn forbids_scripts(error: &Error) -> bool {
    refusal(error).is_some_and(|refusal| refusal.code() == "NOPERM" && refusal.0.contains("'eval"))
}

/// The error for a write of such a user.
pub(super) fn read_only() -> Error {
    Error::invalid(
        "this user can only read, because it lacks the right to EVAL and EVALSHA: log in as another user to write, \
         and open streams and pools with inspect to read",
    ).with_code(ErrorCode::ReadOnlyUser)
}

/// What a refusal means before a connection has done anything. Unless it is one of "not now", the url is wrong: its
/// user, its password, or the number of its database.
pub(super) fn greeted(error: Error) -> Error {
    let Some(refusal) = refusal(&error) else { return error };
    let passes = error.kind() == ErrorKind::Unavailable && refusal.class().is_some();
    if passes && !["NOAUTH", "NOPERM", "WRONGPASS"].contains(&refusal.code()) {
        return error.with_maybe_applied(false);
    }
    match refusal.unknown_command() {
        Some(command) => without(command),
        None if error.kind() == ErrorKind::Invalid => error,
        None => {
            let hint = match refusal.code() {
                "NOAUTH" | "WRONGPASS" => " (a url has them as user:password@host, or :password@host)",
                _ => "",
            };
            Error::invalid(format!("the server refuses this user or database: {refusal}{hint}"))
                .with_source(refusal.clone())
        }
    }
}

/// An answer of another form than the command gives.
pub(super) fn unexpected_reply() -> Error {
    Error::internal("the server gave an unexpected answer")
}

/// The error for a server that does not know a command.
pub(super) fn without(command: &str) -> Error {
    let hint = if command == "HELLO" { ": use Redis 7.0 or newer, or Valkey" } else { "" };
    Error::invalid(format!("the server has no command {command}, which ponos needs{hint}"))
}

/// The answer to what one can do without: nil if this user may not ask it, an error if the server cannot answer now.
pub(super) fn if_allowed(answer: Result<Value>) -> Result<Value> {
    match answer.map_err(greeted) {
        Err(error) if !error.passes() => Ok(Value::Nil),
        answer => answer,
    }
}

/// Why there is no connection to the server of `url`.
pub(super) fn unconnected(error: io::Error, url: &RedisUrl) -> Error {
    let server = EngineUrl::Redis(url.clone()).to_string();
    if is_tls(&error) {
        return untrusted(&error, &server);
    }
    Error::unavailable(format!("{server}: {error}")).with_source(error)
}

fn untrusted(cause: &io::Error, server: &str) -> Error {
    use rustls::CertificateError::{NotValidForName, NotValidForNameContext, Other, UnknownIssuer};
    let hint = match cause.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(rustls::Error::InvalidCertificate(NotValidForName | NotValidForNameContext { .. })) => {
            "; give the certificate's name as tls_name"
        }
        Some(rustls::Error::InvalidCertificate(UnknownIssuer | Other(_))) => {
            "; give the authority's certificate, or the server's own, as ca (tls_verify=false accepts any, which is unsafe)"
        }
        _ => "",
    };
    Error::invalid(format!("tls cannot be set up: {server}: {cause}{hint}"))
}

/// Whether one of the two sides did not accept the other: no waiting mends that.
pub(super) fn is_tls(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|inner| inner.is::<rustls::Error>())
}

#[cfg(test)]
#[path = "answers_tests.rs"]
mod tests;
