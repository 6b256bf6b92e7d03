//! The meaning of each command on one key, without I/O. Errors have the texts that clients of Redis look for.

use bytes::Bytes;

use super::command::{Command, integer, keyword};
use super::reply::{Answer, Reply, excerpt};
use super::write_options::{Unit, WriteOptions};

/// The state of a key. Times are milliseconds since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) value: Option<Bytes>,
    pub(super) expires: Option<i64>,
}

impl Entry {
    /// Runs a command, all of whose keys are this one. An error changes nothing.
    pub(super) fn evaluate(&mut self, command: &Command, now: i64) -> Answer {
        let (words, present) = (&command.arguments, self.value.is_some());
        let reply = match command.name {
            "get" => Reply::optional(self.value.clone()),
            "mget" => Reply::Array(vec![Reply::optional(self.value.clone()); words.len()]),
            "exists" => Reply::count(usize::from(present) * words.len()),
            "strlen" => Reply::count(self.len()),
            "type" => Reply::Status(if present { "string" } else { "none" }),
            "ttl" => self.expiry(now, 1_000),
            "pttl" => self.expiry(now, 1),
            "expiretime" => self.expiry(0, 1_000),
            "pexpiretime" => self.expiry(0, 1),
            "set" | "setex" | "psetex" | "setnx" | "getset" => self.set(command, now)?,
            "mset" => {
                *self = Self { value: words.last().cloned(), expires: None };
                Reply::OK
            }
            "append" => {
                self.value = Some([self.value.as_deref().unwrap_or_default(), &words[1]].concat().into());
                Reply::count(self.len())
            }
            "getex" => {
                let options = WriteOptions::parse(command)?;
                if present {
                    self.expires = options.expires(self.expires, now)?;
                }
                Reply::optional(self.value.clone())
            }
            "getdel" => Reply::optional(self.value.take()),
            "del" | "unlink" => Reply::count(self.value.take().is_some()),
            "incr" => self.add(1)?,
            "decr" => self.add(-1)?,
            "incrby" => self.add(integer(&words[1])?)?,
            "decrby" => self.add(
                integer(&words[1])?.checked_neg().ok_or_else(|| Reply::error("decrement would overflow"))?,
            )?,
            "persist" => Reply::count(self.expires.take().is_some()),
            "expire" => self.expire(command, Unit::Seconds, now)?,
            "pexpire" => self.expire(command, Unit::Millis, now)?,
            "expireat" => self.expire(command, Unit::UnixSeconds, now)?,
            "pexpireat" => self.expire(command, Unit::UnixMillis, now)?,
            name => return Err(Reply::error(format!("'{name}' is no command on a key"))),
        };
        if self.value.is_none() || self.expires.is_some_and(|expires| expires <= now) {
            *self = Self::default();
        }
        Ok(reply)
    }

    pub(super) fn len(&self) -> usize {
        self.value.as_ref().map_or(0, Bytes::len)
    }

    /// The time from `since` to the expiry, rounded to `unit` milliseconds.
    fn expiry(&self, since: i64, unit: i64) -> Reply {
        Reply::Integer(match (&self.value, self.expires) {
            (None, _) => -2,
            (_, None) => -1,
            (_, Some(expires)) => (expires - since).max(0).saturating_add(unit / 2) / unit,
        })
    }

    fn set(&mut self, command: &Command, now: i64) -> Answer {
        let options = WriteOptions::parse(command)?;
        let (old, expires) = (self.value.clone(), options.expires(self.expires, now)?);
        let holds = options.if_present.is_none_or(|wanted| wanted == old.is_some());
        if holds {
            *self = Self { value: options.value.cloned(), expires };
        }
        Ok(match holds {
            _ if options.returns_old => Reply::optional(old),
            _ if command.name == "setnx" => Reply::count(holds),
            true => Reply::OK,
            false => Reply::Null,
        })
    }

    fn add(&mut self, by: i64) -> Answer {
        let sum = self.value.as_deref().map_or(Ok(0), integer)?.checked_add(by);
        let sum = sum.ok_or_else(|| Reply::error("increment or decrement would overflow"))?;
        self.value = Some(Bytes::copy_from_slice(itoa::Buffer::new().format(sum).as_bytes()));
        Ok(Reply::Integer(sum))
    }

    fn expire(&mut self, command: &Command, unit: Unit, now: i64) -> Answer {
        let [mut nx, mut xx, mut gt, mut lt] = [false; 4];
        for word in &command.arguments[2..] {
            match &*keyword(word) {
                "nx" => nx = true,
                "xx" => xx = true,
                "gt" => gt = true,
                "lt" => lt = true,
                _ => return Err(Reply::error(format!("Unsupported option {}", excerpt(word)))),
            }
        }
        if (nx && (xx || gt || lt)) || (gt && lt) {
            let options = if nx { "NX and XX, GT or LT" } else { "GT and LT" };
            return Err(Reply::error(format!("{options} options at the same time are not compatible")));
        }
        let deadline = unit.deadline(integer(&command.arguments[1])?, now, command)?;
        let refused = match self.expires {
            None => xx || gt || self.value.is_none(),
            Some(old) => nx || (gt && deadline <= old) || (lt && deadline >= old),
        };
        if !refused {
            self.expires = Some(deadline);
        }
        Ok(Reply::count(!refused))
    }
}
