//! The commands that need no state of a connection, as calls to the ring.

use std::slice;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use foldhash::HashMap;
use futures_util::future::{join_all, try_join_all};
use parking_lot::Mutex;
use ponos::Error;
use ponos_apps::{Limit, Limiter, LimiterOptions};
use ponos_macros::boxed;

use super::command::{Class, Command, integer, keyword};
use super::info;
use super::keyspace::{IN_FLIGHT, Keyspace, READS, Space};
use super::reply::{Answer, Protocol, Reply};
use super::scan::{self, Cursors};
use super::write_options::WriteOptions;
use crate::sidecar::services::{MAX_BYTES, Services};
use crate::times;

pub(in crate::sidecar) struct Database {
    pub(super) services: Arc<Services>,
    pub(super) keyspace: Keyspace,
    cursors: Mutex<Cursors>,
}

impl Database {
    pub(in crate::sidecar) fn open(services: Arc<Services>) -> ponos::Result<Self> {
        Ok(Self { keyspace: Keyspace::open(&services)?, services, cursors: Mutex::new(Cursors::new()) })
    }

    /// Writes the reply to the command with this name. All replies pass here, so that no refusal goes uncounted.
    pub(super) fn reply(&self, name: &'static str, answer: Answer, protocol: Protocol, out: &mut BytesMut) {
        let (Ok(reply) | Err(reply)) = answer;
        if let Reply::Refused(reason, _) = reply {
            self.services.refusals.count(name, reason);
        }
        reply.encode(protocol, out);
    }

    /// The futures of other commands are boxed, so that those of `GET` and `SET` stay small.
    pub(super) async fn run(&self, command: &Command, protocol: Protocol) -> Answer {
        let words = &command.arguments;
        if command.class == Class::Read && words.len() == 1 {
            return self.keyspace.get(&words[0]).await?.evaluate(command, times::now().cast_signed());
        }
        if matches!(command.name, "set" | "setex" | "psetex") {
            let (options, now) = (WriteOptions::parse(command)?, times::now().cast_signed());
            if let Some(value) = options.value.filter(|_| options.is_blind()) {
                let ttl =
                    options.expires(None, now)?.map(|expires| Duration::from_millis(expires.abs_diff(now)));
                self.keyspace.set(&words[0], value, ttl).await?;
                return Ok(Reply::OK);
            }
        }
        self.run_other(command, protocol).await
    }

    #[boxed]
    async fn run_other(&self, command: &Command, protocol: Protocol) -> Answer {
        let words = &command.arguments;
        match command.name {
            "mget" | "exists" => self.read_many(command).await,
            "mset" => self.set_many(words).await,
            "del" | "unlink" if words.len() > 1 => self.delete_many(command).await,
            _ if command.class == Class::Write => {
                Ok(Reply::Encoded(self.keyspace.apply(&words[0], slice::from_ref(command), protocol).await?))
            }
            "cl.throttle" => self.throttle(words).await,
            "publish" => Ok(Reply::count(
                self.services.pubsub.publish_raw(&words[0], words[1].clone()).await?.subscribers,
            )),
            "scan" => scan::scan(&self.keyspace, &self.cursors, words).await,
            "keys" => scan::keys(&self.keyspace, &words[0]).await,
            "dbsize" => Ok(Reply::count(self.keyspace.count().await?)),
            "flushdb" | "flushall" => {
                if words.iter().any(|word| !matches!(&*keyword(word), "sync" | "async")) {
                    return Err(Reply::syntax_error());
                }
                self.keyspace.clear().await.map_err(partial)?;
                Ok(Reply::OK)
            }
            _ => info::answer(&self.services, command).await,
        }
    }

    async fn read_many(&self, command: &Command) -> Answer {
        let (mut values, mut present, mut bytes) = (Vec::new(), 0, 0);
        for keys in command.arguments.chunks(READS) {
            for entry in try_join_all(keys.iter().map(|key| self.keyspace.get(key))).await? {
                present += usize::from(entry.value.is_some());
                if command.name == "mget" {
                    bytes += entry.len();
                    values.push(Reply::optional(entry.value));
                }
            }
            if bytes > MAX_BYTES {
                return Err(Reply::too_large("ask for fewer keys"));
            }
        }
        Ok(if command.name == "mget" { Reply::Array(values) } else { Reply::count(present) })
    }

    async fn set_many(&self, words: &[Bytes]) -> Answer {
        words.chunks(2).try_for_each(|pair| self.keyspace.check_set(&pair[0], &pair[1]))?;
        for pairs in words.chunks(2 * IN_FLIGHT) {
            let last: HashMap<_, _> = pairs.chunks(2).map(|pair| (&pair[0], &pair[1])).collect();
            // All writes end before an error is returned, or one of them could overtake the next command.
            for written in
                join_all(last.into_iter().map(|(key, value)| self.keyspace.set(key, value, None))).await
            {
                written.map_err(partial)?;
            }
        }
        Ok(Reply::OK)
    }

    async fn delete_many(&self, command: &Command) -> Answer {
        command.keys().try_for_each(|key| self.keyspace.check_key(key))?;
        let mut deleted = 0;
        for keys in command.arguments.chunks(IN_FLIGHT) {
            let deletes = keys.iter().map(|key| async move {
                self.keyspace.apply(key, &[command.only(key)], Protocol::Resp2).await
            });
            for reply in join_all(deletes).await {
                deleted += usize::from(reply.map_err(partial)? == ":1\r\n");
            }
        }
        Ok(Reply::count(deleted))
    }

    /// `CL.THROTTLE key max_burst count period [quantity]`. Its `max_burst` does not include the first token.
    async fn throttle(&self, words: &[Bytes]) -> Answer {
        let number = |word: &Bytes| {
            u64::try_from(integer(word)?)
                .map_err(|_| Reply::error("the numbers of CL.THROTTLE cannot be negative"))
        };
        let limit = Limit::new(number(&words[2])?, Duration::from_secs(number(&words[3])?))
            .with_burst(number(&words[1])? + 1);
        let ((space, key), cost) = (Space::of(&words[0]), words.get(4).map_or(Ok(1), number)?);
        let name = self.keyspace.store(space).name();
        let decision = Limiter::new(&self.services.ring, name, &[limit], LimiterOptions::default())?
            .take(&key, cost)
            .await?;
        Ok(Reply::Array(vec![
            Reply::count(!decision.allowed),
            Reply::count(number(&words[1])? + 1),
            Reply::count(decision.remaining),
            if decision.allowed { Reply::Integer(-1) } else { Reply::count(decision.retry_after_seconds) },
            Reply::count(times::millis(decision.reset_after).div_ceil(1_000)),
        ]))
    }
}

/// The error of one among several writes: the others may have been applied.
fn partial(error: Error) -> Error {
    error.with_maybe_applied(true)
}
