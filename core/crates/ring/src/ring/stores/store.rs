//! Stores: keys and values on a ring.

use std::time::Duration;

use bytes::{BufMut, Bytes, BytesMut};
use ponos_base::rt::span;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::limits::{check_conditional, check_key, check_parts, check_timeout};
use ponos_model::map::op::{self, Refusal};
use ponos_model::name;
use ponos_model::number::parse_i64;
use ponos_ring_model::data::change::Change;
use ponos_ring_model::data::page::{Page, Wanted};
use ponos_ring_model::data::record::{Key, Record};
use ponos_ring_model::data::siblings::MOST;
use ponos_ring_model::data::stamp::Version;
use ponos_ring_model::membership::layout::TIERS;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::request::{Done, Op, Options, Unmet, Why};
use tokio::sync::oneshot::Receiver;
use tracing::Instrument;

use crate::ring::process::{Answer, IN_FLIGHT, Process};
use crate::ring::{Owners, Ring};

/// Keys and values that the peers of a ring keep together.
///
/// By default a write returns when most of the peers that keep the key have it, and a read asks as many. Then each read shows the last
/// write that had returned in any process, and a write survives as long as one peer that has it does. Ask for fewer peers
/// ([`Level::Count`]) where speed matters more: then a read may show an older value for a moment.
#[derive(Clone)]
pub struct Store {
    ring: Ring,
    name: String,
    /// Stores whose keys have one value, and those whose keys have several, have no keys in common.
    kind: Kind,
    /// The first byte of its keys, if it has fewer copies than the ring: their number.
    tier: Option<u8>,
    options: StoreOptions,
}

/// How many values a key of a store can have: as the byte between the name of the store and its keys, which is in no name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    One = 0,
    Many = 1,
}

/// What holds for all calls of a store that say nothing else.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoreOptions {
    /// How many peers have to answer. Default: most of those that keep the key.
    pub answers: Option<Level>,
    /// On how many peers each key is kept, up to the `copies` of the ring, which is the default. Stores of one name with different
    /// numbers have no keys in common.
    pub copies: Option<usize>,
}

/// How a key is read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadOptions {
    /// How many peers have to answer. Default: most of those that keep the key.
    pub answers: Option<Level>,
    /// How long it may take, 150 s at most. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
    /// A version of the key that a write or a read has returned: this read shows that one or a newer one, also with few `answers`. If the
    /// peers that answer are behind, most peers are asked, and then all. Not for [`Store::get_many`].
    pub min_version: Option<Version>,
}

/// What a key has to be like for a write to go ahead.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Condition {
    /// Anything.
    #[default]
    Always,
    /// It is absent.
    Absent,
    /// It is present.
    Present,
    /// It is present, and nobody has written it since it had this version.
    Version(Version),
    /// It has exactly this value.
    Value(Bytes),
}

/// How a key is written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct WriteOptions {
    /// What the key has to be like. With a condition, a write needs most of the peers that keep the key, and no other may stand in for
    /// them.
    pub when: Condition,
    /// How many peers have to have it. Default: most of those that keep the key.
    pub answers: Option<Level>,
    /// How long it may take, 150 s at most. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
    /// How long the key lives. Default: for ever.
    pub ttl: Option<Duration>,
    /// Whether other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while,
    /// and an earlier write may win over it.
    pub stand_in: bool,
}

/// The result of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Found {
    /// The value; nothing if the key is absent.
    pub value: Option<Bytes>,
    /// The version of the key: another one after each write, and a higher one after each later write. Nothing if the key is absent.
    pub version: Option<Version>,
    /// When the value expires, in milliseconds since 1970.
    pub expires: Option<u64>,
}

/// The result of [`Store::incr`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Counted {
    /// The sum.
    pub value: i64,
    /// The version that it has given to the key.
    pub version: Version,
}

/// The limits of a counter, and how it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct IncrOptions {
    /// The smallest sum that is allowed.
    pub min: i64,
    /// The largest sum that is allowed.
    pub max: i64,
    /// How long it may take, 150 s at most. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
    /// How long the counter lives, from the increment that creates it. A counter that expires already keeps its time. Default: for ever.
    pub ttl: Option<Duration>,
}

impl Default for IncrOptions {
    fn default() -> Self {
        Self { min: i64::MIN, max: i64::MAX, timeout: None, ttl: None }
    }
}

/// The result of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Kept {
    /// The version that the write has given to the key.
    pub version: Version,
    /// How many of the peers that keep the key have acknowledged the write. The others get it soon.
    pub acks: usize,
    /// How many other peers keep it for peers that did not answer.
    pub hinted: usize,
    /// Whether the write has asked for a majority of the peers that keep the key, and has reached it without hints. Then every later read
    /// from a majority sees it.
    pub strong: bool,
}

impl Store {
    pub(crate) fn new(ring: Ring, name: &str, kind: Kind, options: StoreOptions) -> Result<Self> {
        name::check(name)?;
        let tier = options.copies.map(|copies| match ring.peer(|peer| peer.copies())? {
            None => Err(Error::unavailable(
                "this client has not found its ring, so it does not know the ring's copies: name them in its url, or open the store later",
            )),
            Some(most) if copies == 0 || copies > most => Err(Error::invalid(format!(
                "copies={copies} must be from 1 to {most}, the copies of the ring"
            ))),
            Some(most) => Ok(u8::try_from(copies).ok().filter(|tier| copies < most && *tier <= TIERS)),
        });
        Ok(Self { tier: tier.transpose()?.flatten(), ring, name: name.to_owned(), kind, options })
    }

    pub(crate) const fn ring(&self) -> &Ring {
        &self.ring
    }

    /// The name of the store.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the value of a key, or nothing if it is absent.
    ///
    /// *Errors*: `Invalid` for a bad key (empty, over 64 KiB); `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: shows
    /// every write that had returned. *Cost*: one round trip to the peers that keep the key.
    pub async fn get(&self, key: &str) -> Result<Option<Bytes>> {
        self.get_with(key, ReadOptions::default()).await.map(|found| found.value)
    }

    /// As [`Store::get`], with options; returns also the version.
    ///
    /// *Errors*: also `Quorum` if no peer that keeps the key has `min_version`. For a version that is more than five minutes old it
    /// returns what these peers have instead: the key may have been deleted since. *Cost*: with `min_version`, up to three reads.
    pub async fn get_with(&self, key: &str, options: ReadOptions) -> Result<Found> {
        let (least, options) = (options.min_version, self.options(options.answers, options.timeout, false));
        let done = match least {
            // On the heap, so that the future of every other read stays small.
            Some(least) => Box::pin(self.read_at_least(key, least, options)).await,
            None => self.call("store.get", key, Op::Get, options).await,
        };
        done.map(|done| self.found(done.record))
    }

    /// Returns what several keys have, in their order: 1,000 at most.
    ///
    /// *Errors*: as [`Store::get`]. If one key cannot be read, there is an error for all. *Consistency*: as [`Store::get`] for each key; others
    /// may write some of them between the reads. *Cost*: that of one [`Store::get`]: the keys are asked for together.
    pub async fn get_many(
        &self,
        keys: &[impl AsRef<str> + Sync],
        options: ReadOptions,
    ) -> Result<Vec<Found>> {
        const NAME: &str = "store.get_many";
        let placed = |error: Error| error.at(NAME, &self.name);
        check_parts("the call", keys.len()).map_err(placed)?;
        if options.min_version.is_some() {
            return Err(placed(Error::invalid("min_version belongs to one key: give it to get_with")));
        }
        let options = self.options(options.answers, options.timeout, false);
        let keys = keys.iter().map(AsRef::as_ref);
        keys.clone().try_for_each(|key| self.check(key, options)).map_err(placed)?;
        let call = |peer: &mut Process| -> Vec<_> {
            keys.map(|key| peer.call(self.key(key), Op::Get, options)).collect()
        };
        let answers = self.ring.peer(call).map_err(placed)?;
        let mut found = Vec::with_capacity(answers.len());
        for answer in answers {
            let done = answer.await.map_err(|_| placed(self.ring.closed()))?;
            found.push(self.found(done.map_err(|unmet| placed(self.ring.unmet_error(unmet)))?.record));
        }
        Ok(found)
    }

    /// Returns which peers keep a key, or will do so as soon as they have their copies; with `live`, only those that have sent a heartbeat in the
    /// last two seconds. The key need not be there.
    ///
    /// *Errors*: `Invalid` for a bad key; `Closed`. *Consistency*: as this peer knows the ring. *Cost*: none.
    ///
    /// ```
    /// # use ponos_ring as ponos;
    /// # #[tokio::main]
    /// # async fn main() -> ponos::Result<()> {
    /// let ring = ponos::ring::Ring::join("ring://127.0.0.1:0").await?;
    /// let owners = ring.store("users")?.owners("ann", true)?;
    /// assert!(owners.here);
    /// assert_eq!(owners.peers, [ring.address()]);
    /// # Ok(())
    /// # }
    /// ```
    pub fn owners(&self, key: &str, live: bool) -> Result<Owners> {
        let owners = check_key(key).and_then(|_| self.ring.peer(|peer| peer.owners(self.key(key), live)));
        owners.map_err(|error| error.at("store.owners", &self.name))
    }

    pub(crate) async fn fetch(&self, wanted: Wanted) -> Result<Page> {
        let operation = if self.kind == Kind::One { "store.entries" } else { "multistore.page" };
        let placed = |error: Error| error.at(operation, &self.name);
        let options = self.options(None, None, false);
        self.check(operation, options).map_err(placed)?;
        let answer = self.ring.peer(|peer| peer.call(Key::new(), Op::List(wanted), options));
        let answer = answer.map_err(placed)?.await.map_err(|_| placed(self.ring.closed()))?;
        Ok(answer.map_err(|unmet| placed(self.ring.unmet_error(unmet)))?.page.unwrap_or_default())
    }

    /// Sets a key.
    ///
    /// *Errors*: `Invalid` for a bad key or a value over `max_value`; `Limited` if a peer that keeps the key has reached its `max_memory`;
    /// `Quorum` if not enough peers answer in time: the write may still be applied then, see [`Error::maybe_applied`]; `Closed`. *Consistency*: of two writes at the same time, one wins, the same one on all
    /// peers. *Cost*: two round trips to the peers that keep the key, one with fewer `answers` than most of them, and mostly one with `copies=1`.
    pub async fn set(&self, key: &str, value: impl Into<Bytes>) -> Result<Kept> {
        self.set_with(key, value, WriteOptions::default()).await
    }

    /// As [`Store::set`], with options.
    ///
    /// *Errors*: also `Conflict` if the condition does not hold: nothing has changed then. *Cost*: with a condition three round trips; some
    /// more, with short pauses, if others change the key with conditions at the same time.
    pub async fn set_with(&self, key: &str, value: impl Into<Bytes>, options: WriteOptions) -> Result<Kept> {
        let op = self.put("store.set", value.into(), &options)?;
        self.write("store.set", key, op, options).await
    }

    /// Sets several keys, 1,000 at most, and returns the result of each, in their order. The options hold for each key by itself.
    ///
    /// *Errors*: `Invalid` if one of the keys or values is bad: nothing is written then. All others are those of [`Store::set_with`], for
    /// each key. *Consistency*: as [`Store::set`] for each key; they are not written in one step. *Cost*: that of one [`Store::set`]: the
    /// keys are written together.
    #[boxed]
    pub async fn set_many(
        &self,
        entries: Vec<(String, Bytes)>,
        options: WriteOptions,
    ) -> Result<Vec<Result<Kept>>> {
        const NAME: &str = "store.set_many";
        let placed = |error: Error| error.at(NAME, &self.name);
        check_parts("the call", entries.len()).map_err(placed)?;
        let mut writes = Vec::with_capacity(entries.len());
        for (key, value) in entries {
            let op = self.put(NAME, value, &options)?;
            let call = self.written(NAME, &op, &options)?;
            self.check(&key, call).map_err(placed)?;
            writes.push((key, op, call));
        }
        let begin = |(key, op, call): (String, Op, Options)| {
            let answer = self.begin(NAME, &key, op, call);
            (key, answer)
        };
        let begun: Vec<_> = writes.into_iter().map(begin).collect();
        let mut kept = Vec::with_capacity(begun.len());
        for (key, answer) in begun {
            let done = async { self.end(NAME, &key, true, answer?).await };
            kept.push(done.await.map(Kept::new));
        }
        Ok(kept)
    }

    /// Says whether [`Store::set`] would be refused at the moment, and writes nothing.
    ///
    /// *Errors*: `Invalid` and `Limited` as [`Store::set`]; `Closed`. *Cost*: none.
    pub fn check_set(&self, key: &str, value: &Bytes) -> Result<()> {
        let checked = check_key(key).and_then(|_| self.check_value(value)).and_then(|()| {
            let has_memory = self.ring.peer(|peer| peer.model().has_memory_for(&self.key(key)))?;
            if has_memory { Ok(()) } else { Err(no_memory()) }
        });
        checked.map_err(|error| error.at("store.set", &self.name))
    }

    /// What sets a key to a value.
    fn put(&self, operation: &'static str, value: Bytes, options: &WriteOptions) -> Result<Op> {
        self.check_value(&value).map_err(|error| error.at(operation, &self.name))?;
        let ttl = options.ttl.map(time::whole_ms);
        Ok(match options.when.clone().read() {
            None => Op::Put(Some(value), ttl.map(|ttl| self.ring.clock().deadline(ttl))),
            Some((when, if_version)) => {
                Op::Change(Change { op: op::Op::Set { value, ttl, when }, if_version, ttl: None })
            }
        })
    }

    /// Removes a key. If it is absent, nothing changes, and the version of the result may be the lowest one.
    ///
    /// *Errors*, *cost*: as [`Store::set`].
    pub async fn delete(&self, key: &str) -> Result<Kept> {
        self.delete_with(key, WriteOptions::default()).await
    }

    /// As [`Store::delete`], with options; `ttl` means nothing.
    pub async fn delete_with(&self, key: &str, options: WriteOptions) -> Result<Kept> {
        let op = match options.when.clone().read() {
            None => Op::Put(None, None),
            Some((when, if_version)) => {
                Op::Change(Change { op: op::Op::Delete { when }, if_version, ttl: None })
            }
        };
        self.write("store.delete", key, op, options).await
    }

    /// Adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text, which the codecs `json` and
    /// `text` read in all languages.
    ///
    /// *Errors*: `Invalid` if the value is no whole number; `Conflict` if the sum would leave its range; `Quorum` if not enough peers answer
    /// in time, or if it is unknown whether this was added, see [`Error::maybe_applied`]; `Closed`. *Consistency*: exact, also if others add
    /// at the same time. *Cost*: as [`Store::set_with`] with a condition.
    pub async fn incr(&self, key: &str, by: i64) -> Result<Counted> {
        self.incr_with(key, by, IncrOptions::default()).await
    }

    /// As [`Store::incr`], with options.
    pub async fn incr_with(&self, key: &str, by: i64, options: IncrOptions) -> Result<Counted> {
        const NAME: &str = "store.incr";
        let IncrOptions { min, max, timeout, ttl } = options;
        if min > max {
            let empty = Error::invalid(format!("the bounds are empty: min={min} is above max={max}"));
            return Err(empty.at(NAME, &self.name));
        }
        let op = Op::Change(Change {
            op: op::Op::Incr { by, min, max },
            if_version: None,
            ttl: ttl.map(time::whole_ms),
        });
        let done = self.call(NAME, key, op, self.options(None, timeout, false)).await?;
        let sum = done.record.and_then(|record| Some((parse_i64(record.value.as_ref()?)?, record.version)));
        let (value, version) =
            sum.ok_or_else(|| Error::internal("a sum is no number").at(NAME, &self.name))?;
        Ok(Counted { value, version })
    }

    async fn write(&self, operation: &'static str, key: &str, op: Op, options: WriteOptions) -> Result<Kept> {
        let options = self.written(operation, &op, &options)?;
        self.call(operation, key, op, options).await.map(Kept::new)
    }

    /// How a write is done.
    fn written(&self, operation: &'static str, op: &Op, options: &WriteOptions) -> Result<Options> {
        if options.stand_in && matches!(op, Op::Change(_)) {
            let message = "stand_in is not for writes with a condition: only the peers that keep a key know what it has";
            return Err(Error::invalid(message).at(operation, &self.name));
        }
        if let Op::Change(change) = op {
            check_conditional(change.op.size(), self.ring.shared.url.max_value)
                .map_err(|error| error.at(operation, &self.name))?;
        }
        Ok(self.options(options.answers, options.timeout, options.stand_in))
    }

    pub(crate) fn options(&self, answers: Option<Level>, timeout: Option<Duration>, sloppy: bool) -> Options {
        let patience = time::whole_ms(timeout.unwrap_or(self.ring.shared.url.timeout));
        Options { level: answers.or(self.options.answers).unwrap_or(Level::Quorum), sloppy, patience }
    }

    pub(crate) async fn call(
        &self,
        operation: &'static str,
        key: &str,
        op: Op,
        options: Options,
    ) -> Result<Done> {
        let writes = op != Op::Get;
        self.check(key, options).map_err(|error| error.at(operation, &self.name))?;
        let calls = &self.ring.shared.calls;
        let (began, answer) = (calls.begin(), self.begin(operation, key, op, options)?);
        calls.end(
            began,
            self.end(operation, key, writes, answer).instrument(span(operation, &self.name)).await,
        )
    }

    /// Gives a call to the peer, which sends it at once.
    fn begin(
        &self,
        operation: &'static str,
        key: &str,
        op: Op,
        options: Options,
    ) -> Result<Receiver<Answer>> {
        let called = self.ring.begin_call(|peer| Ok(peer.call(self.key(key), op, options)));
        called.map_err(|error| error.at(operation, &self.name))
    }

    /// Waits for its answer.
    async fn end(
        &self,
        operation: &'static str,
        key: &str,
        writes: bool,
        answer: Receiver<Answer>,
    ) -> Result<Done> {
        let placed = |error: Error| error.at(operation, &self.name);
        // What was given to the peer may have been sent before it ended.
        let answer = answer.await.map_err(|_| placed(self.ring.closed().with_maybe_applied(writes)))?;
        let done = answer.map_err(|unmet| placed(self.ring.unmet_error(unmet)))?;
        match done.refused {
            Some(Refusal::RevisionDiffers) => Err(placed(Error::conflict(format!(
                "key {}: another write has changed the key",
                quoted(key)
            )))),
            Some(refusal) => Err(placed(refusal.error(Some(key)))),
            None => Ok(done),
        }
    }

    pub(crate) fn check_value(&self, value: &Bytes) -> Result<()> {
        let (size, most) = (value.len(), self.ring.shared.url.max_value);
        if size > most {
            let message =
                format!("the value has {size} bytes; the limit is {most}: raise it with max_value=");
            return Err(Error::invalid(message));
        }
        Ok(())
    }

    fn check(&self, key: &str, options: Options) -> Result<()> {
        check_key(key)?;
        check_timeout(Duration::from_millis(options.patience))?;
        match options.level {
            Level::Count(0) => Err(Error::invalid("answers=0 must be at least 1")),
            _ => Ok(()),
        }
    }

    /// What a record is for a caller.
    pub(crate) fn found(&self, record: Option<Record>) -> Found {
        let clock = self.ring.clock();
        let live = record.filter(|record| record.value_at(clock.now()).is_some());
        let version = live.as_ref().map(|record| record.version);
        let expires = live.as_ref().and_then(|record| record.expires).map(|deadline| clock.on_wall(deadline));
        Found { value: live.and_then(|record| record.value), version, expires }
    }

    /// The key on the ring. What is in braces is in the user's part, and so decides about the partition in all stores alike.
    pub(crate) fn key(&self, key: &str) -> Key {
        let mut full_key = BytesMut::with_capacity(self.name.len() + 2 + key.len());
        full_key.put_slice(self.tier.as_slice());
        full_key.put_slice(self.name.as_bytes());
        full_key.put_u8(self.kind as u8);
        full_key.put_slice(key.as_bytes());
        full_key.freeze()
    }
}

impl Kept {
    fn new(Done { record, acks, hinted, strong, .. }: Done) -> Self {
        Self { version: record.map(|record| record.version).unwrap_or_default(), acks, hinted, strong }
    }
}

impl Condition {
    /// As a change has it; none if it always holds.
    fn read(self) -> Option<(op::Condition, Option<Version>)> {
        match self {
            Self::Always => None,
            Self::Absent => Some((op::Condition::Absent, None)),
            Self::Present => Some((op::Condition::Present, None)),
            Self::Version(version) => Some((op::Condition::Always, Some(version))),
            Self::Value(value) => Some((op::Condition::Value(value), None)),
        }
    }
}

pub(crate) fn no_memory() -> Error {
    let message = "a peer that would keep the key has reached its max_memory: raise that, let more peers join, or delete keys, whose names take memory for ten minutes more";
    Error::new(ErrorKind::Limited, message)
}

impl Ring {
    /// The error for a request that was given up.
    pub(crate) fn unmet_error(&self, unmet: Unmet) -> Error {
        self.explain(error_of(unmet, self))
    }
}

fn error_of(Unmet { acks, wanted, why, maybe_applied }: Unmet, ring: &Ring) -> Error {
    let message = match why {
        Why::Outside => {
            return Error::unavailable("this peer is not in the ring at the moment; try again");
        }
        Why::NoMajority => {
            let needed = "a write that depends on the key needs most of the peers that keep it";
            return Error::invalid(format!("{needed}: leave out answers, or give at least {wanted}"));
        }
        Why::TooFew => {
            format!("answers={wanted} is too many: {acks} of the peers keep a key at the moment")
        }
        Why::NoMemory => return no_memory(),
        Why::Overloaded => {
            let message = format!(
                "this peer has {IN_FLIGHT} calls in flight, which is the limit: wait for some of them"
            );
            return Error::new(ErrorKind::Limited, message);
        }
        Why::OldMember => {
            return Error::unavailable(
                "a store with fewer copies than the ring needs Ponos 0.2 or later on all members: upgrade them first",
            );
        }
        Why::Closing => return ring.closed(),
        Why::Late => format!("{acks} of {wanted} peers have answered in time"),
        Why::Full => {
            let message = format!(
                "the key has {MOST} values, or 64 MiB of them: read them, and write one in their place"
            );
            return Error::new(ErrorKind::Limited, message).with_maybe_applied(maybe_applied);
        }
        Why::Forgotten => "others have written the key meanwhile: read it to see what it has".to_owned(),
    };
    Error::new(ErrorKind::Quorum, message).with_maybe_applied(maybe_applied)
}

impl std::fmt::Debug for Store {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Store({:?})", self.name)
    }
}
