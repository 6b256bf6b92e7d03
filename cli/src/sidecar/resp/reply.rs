//! Replies, and their encoding in both versions of the protocol.

use bytes::{Bytes, BytesMut};
use ponos::ErrorKind;

use crate::failure::explain;
use crate::sidecar::refusals::Reason;
use crate::sidecar::services::MAX_BYTES;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Protocol {
    Resp2 = 2,
    Resp3 = 3,
}

#[derive(Clone, Debug)]
pub(super) enum Reply {
    Null,
    Status(&'static str),
    /// The first word is the error's code.
    Error(String),
    /// An error that Redis would not give.
    Refused(Reason, String),
    Integer(i64),
    Bulk(Bytes),
    Array(Vec<Self>),
    Map(Vec<(&'static str, Self)>),
    /// Replies that are encoded already.
    Encoded(Bytes),
}

/// A result whose error is a reply too.
pub(super) type Answer<T = Reply> = Result<T, Reply>;

impl Reply {
    pub(super) const OK: Self = Self::Status("OK");

    pub(super) fn error(message: impl AsRef<str>) -> Self {
        Self::Error(format!("ERR {}", message.as_ref()))
    }

    pub(super) fn refused(reason: Reason, message: impl AsRef<str>) -> Self {
        Self::Refused(reason, format!("ERR {}", message.as_ref()))
    }

    pub(super) fn syntax_error() -> Self {
        Self::error("syntax error")
    }

    pub(super) fn too_large(advice: &str) -> Self {
        Self::refused(Reason::Invalid, format!("the reply would have more than {MAX_BYTES} bytes: {advice}"))
    }

    pub(super) fn text(text: impl Into<Bytes>) -> Self {
        Self::Bulk(text.into())
    }

    pub(super) fn optional(value: Option<Bytes>) -> Self {
        value.map_or(Self::Null, Self::Bulk)
    }

    pub(super) fn count(count: impl TryInto<i64>) -> Self {
        Self::Integer(count.try_into().unwrap_or(i64::MAX))
    }

    pub(super) fn encode(&self, protocol: Protocol, out: &mut BytesMut) {
        match self {
            Self::Null if protocol == Protocol::Resp2 => line(b'$', "-1", out),
            Self::Null => line(b'_', "", out),
            Self::Status(text) => line(b'+', text, out),
            Self::Error(text) | Self::Refused(_, text) => {
                line(b'-', &text.replace(char::is_control, " "), out);
            }
            Self::Integer(value) => header(b':', *value, out),
            Self::Bulk(bytes) => bulk(bytes, out),
            Self::Array(items) => {
                header(b'*', items.len(), out);
                items.iter().for_each(|item| item.encode(protocol, out));
            }
            Self::Map(entries) => {
                match protocol {
                    Protocol::Resp2 => header(b'*', 2 * entries.len(), out),
                    Protocol::Resp3 => header(b'%', entries.len(), out),
                }
                for (name, value) in entries {
                    bulk(name.as_bytes(), out);
                    value.encode(protocol, out);
                }
            }
            Self::Encoded(bytes) => out.extend_from_slice(bytes),
        }
    }
}

/// Some clients repeat a command after `TRYAGAIN`; none knows `UNCERTAIN`.
impl From<ponos::Error> for Reply {
    fn from(error: ponos::Error) -> Self {
        let code = match error.kind() {
            _ if error.maybe_applied() => "UNCERTAIN",
            ErrorKind::Quorum | ErrorKind::Unavailable | ErrorKind::Timeout | ErrorKind::Closed => "TRYAGAIN",
            ErrorKind::Invalid => return Self::refused(Reason::Invalid, explain(&error)),
            ErrorKind::Limited => return Self::refused(Reason::Limited, explain(&error)),
            _ => "ERR",
        };
        Self::Error(format!("{code} {}", explain(&error)))
    }
}

/// Takes the first of several encoded replies.
pub(super) fn split_first(replies: &mut Bytes) -> Option<Bytes> {
    let mut end = 0;
    let mut missing = 1;
    while missing > 0 {
        let rest = replies.get(end..)?;
        let line = &rest[..=rest.iter().position(|byte| *byte == b'\n')?];
        let number = || str::from_utf8(line.get(1..)?).ok()?.trim_end().parse::<usize>().ok();
        end += line.len();
        missing -= 1;
        match line[0] {
            b'$' => end += number().map_or(0, |length| length + 2),
            b'*' => missing += number()?,
            _ => {}
        }
    }
    (end <= replies.len()).then(|| replies.split_to(end))
}

/// The start of a client's word, for an error.
pub(super) fn excerpt(word: &[u8]) -> String {
    String::from_utf8_lossy(&word[..word.len().min(64)]).into_owned()
}

fn line(marker: u8, text: &str, out: &mut BytesMut) {
    out.extend_from_slice(&[marker]);
    out.extend_from_slice(text.as_bytes());
    out.extend_from_slice(b"\r\n");
}

pub(super) fn header(marker: u8, number: impl itoa::Integer, out: &mut BytesMut) {
    line(marker, itoa::Buffer::new().format(number), out);
}

pub(super) fn bulk(bytes: &[u8], out: &mut BytesMut) {
    header(b'$', bytes.len(), out);
    out.extend_from_slice(bytes);
    out.extend_from_slice(b"\r\n");
}
