//! The options of `SET`, its older forms and `GETEX`, and times of expiry.

use bytes::Bytes;

use super::command::{Command, integer, keyword};
use super::reply::{Answer, Reply};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unit {
    Seconds,
    Millis,
    UnixSeconds,
    UnixMillis,
}

impl Unit {
    /// The time that a number of a command means, in milliseconds since 1970.
    pub(super) fn deadline(self, number: i64, now: i64, command: &Command) -> Answer<i64> {
        let (factor, base) = match self {
            Self::Seconds => (1_000, now),
            Self::Millis => (1, now),
            Self::UnixSeconds => (1_000, 0),
            Self::UnixMillis => (1, 0),
        };
        number.checked_mul(factor).and_then(|ms| ms.checked_add(base)).ok_or_else(|| invalid_time(command))
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Expiry {
    Keep,
    Never,
    Given(Unit),
}

pub(super) struct WriteOptions<'a> {
    command: &'a Command,
    /// The new value; `GETEX` has none.
    pub(super) value: Option<&'a Bytes>,
    /// `XX` is true, and `NX` false.
    pub(super) if_present: Option<bool>,
    pub(super) returns_old: bool,
    expiry: Option<Expiry>,
    time: &'a [u8],
}

impl<'a> WriteOptions<'a> {
    pub(super) fn parse(command: &'a Command) -> Answer<Self> {
        let words = &command.arguments;
        let plain = Self {
            command,
            value: words.get(1),
            if_present: None,
            returns_old: false,
            expiry: None,
            time: b"",
        };
        let timed =
            |unit| Self { value: words.get(2), expiry: Some(Expiry::Given(unit)), time: &words[1], ..plain };
        match command.name {
            "setex" => Ok(timed(Unit::Seconds)),
            "psetex" => Ok(timed(Unit::Millis)),
            "setnx" => Ok(Self { if_present: Some(false), ..plain }),
            "getset" => Ok(Self { returns_old: true, ..plain }),
            "getex" => Self { value: None, ..plain }.with(&words[1..]),
            _ => plain.with(&words[2..]),
        }
    }

    fn with(mut self, words: &'a [Bytes]) -> Answer<Self> {
        let (mut words, is_set) = (words.iter(), self.value.is_some());
        while let Some(word) = words.next() {
            match &*keyword(word) {
                "nx" if is_set => choose(&mut self.if_present, false)?,
                "xx" if is_set => choose(&mut self.if_present, true)?,
                "get" if is_set => self.returns_old = true,
                "keepttl" if is_set => choose(&mut self.expiry, Expiry::Keep)?,
                "persist" if !is_set => choose(&mut self.expiry, Expiry::Never)?,
                other => {
                    let unit = match other {
                        "ex" => Unit::Seconds,
                        "px" => Unit::Millis,
                        "exat" => Unit::UnixSeconds,
                        "pxat" => Unit::UnixMillis,
                        _ => return Err(Reply::syntax_error()),
                    };
                    choose(&mut self.expiry, Expiry::Given(unit))?;
                    self.time = words.next().ok_or_else(Reply::syntax_error)?;
                }
            }
        }
        Ok(self)
    }

    /// Whether a plain `set` of the store can do it.
    pub(super) const fn is_blind(&self) -> bool {
        self.if_present.is_none()
            && !self.returns_old
            && matches!(self.expiry, None | Some(Expiry::Given(Unit::Seconds | Unit::Millis)))
    }

    /// When the key expires after the command.
    pub(super) fn expires(&self, before: Option<i64>, now: i64) -> Answer<Option<i64>> {
        match self.expiry {
            None if self.value.is_some() => Ok(None),
            None | Some(Expiry::Keep) => Ok(before),
            Some(Expiry::Never) => Ok(None),
            Some(Expiry::Given(unit)) => match integer(self.time)? {
                ..=0 => Err(invalid_time(self.command)),
                number => unit.deadline(number, now, self.command).map(Some),
            },
        }
    }
}

/// An option may be repeated, but not contradicted.
fn choose<T: Copy + PartialEq>(chosen: &mut Option<T>, choice: T) -> Answer<()> {
    if *chosen.get_or_insert(choice) == choice { Ok(()) } else { Err(Reply::syntax_error()) }
}

fn invalid_time(command: &Command) -> Reply {
    Reply::error(format!("invalid expire time in '{}' command", command.name))
}
