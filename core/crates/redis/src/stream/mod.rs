//! Streams at a Redis server.
//!
//! A stream is a few names in one hash slot: info (where it is, and how far its groups are), a Redis stream whose
//! entries are batches with ids `generation-number`, a channel, and where they are needed delayed events, ids against
//! duplicates, and numbers that were removed. A group is a hash of parts with versions, and a sorted set of its
//! consumers by the end of their time.
//!
//! `publishes` makes shared calls of what is published, `group` changes groups,
//! `heartbeat` keeps consumers alive and finds what was lost; `../codec` reads and writes bytes.

pub(super) mod group;
pub(super) mod heartbeat;
mod info;
mod inspect;
pub(super) mod migration;
mod page;
pub(super) mod publishes;

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Weak};

use futures_util::future::join_all;
use ponos_base::time;
use ponos_engine::Reply;
use ponos_engine::stream::{Joined, StreamEngine, StreamListener, Tail};
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::format;
use ponos_model::stream::group::{ConsumerId, Edit, Group};
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::{Publish, Retention, Verdict};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::settings::{Settings, Start};
use ponos_store::records;
use tokio::sync::OnceCell;

use super::args::Args;
use super::batcher::Batcher;
use super::connection::link::Link;
use super::connection::subscriptions::Subscription;
use super::losses::Receipt;
use super::names::{GroupKeys, StreamKeys};
use super::paging::Paging;
use super::resp::Value;
use super::script::{
    DELETE_GROUP, DESTROY_STREAM, EDIT_GROUP, HEARTBEAT, JOIN, LEAVE, MEASURE, PURGE, RELEASE, REMOVE, SINCE,
    SWEEP, Script,
};
use crate::answers::{is_wrong_type, unexpected_reply, write_stop};
use crate::codec;
use crate::codec::answer::{number, pairs, parts, scores};
use crate::codec::group::VersionedGroup;
use crate::connection::socket::pubsub::Subscriber;
pub(super) use group::RedisGroup;
use group::read_group;
use heartbeat::Heartbeat;
use info::group_names;
use publishes::Publishes;

/// How many groups are read or deleted at once.
const GROUPS: usize = 500;

/// A stream that one client has open.
pub(super) struct RedisStream {
    link: Arc<Link>,
    heartbeat: Arc<Heartbeat>,
    keys: StreamKeys,
    receipt: Arc<Receipt>,
    batcher: Arc<Batcher<Publishes>>,
    listener: Weak<dyn StreamListener>,
    /// Where the client keeps its consumers, for steps.
    groups: super::Groups,
    /// The first generation of the incarnation that was seen last.
    incarnation: AtomicU64,
    /// The generation in which a read has last asked for the life.
    checked: AtomicU64,
    /// How many events an entry has, on average.
    density: AtomicUsize,
    /// How many entries of the log are read in one call.
    paging: Paging,
    /// Once somebody listens.
    subscription: OnceCell<Subscription>,
    watched: u64,
    /// Whether it reads without scripts.
    is_inspected: bool,
}

impl RedisStream {
    pub(super) fn new(
        link: Arc<Link>,
        heartbeat: Arc<Heartbeat>,
        keys: StreamKeys,
        receipt: Arc<Receipt>,
        listener: Weak<dyn StreamListener>,
        groups: super::Groups,
    ) -> Self {
        let publishes = Publishes::new(link.clone(), listener.clone(), &keys, receipt.clone());
        let batcher = Batcher::new(link.clone(), publishes);
        let watched = heartbeat.stream(keys.clone(), receipt.clone(), listener.clone());
        let (incarnation, density, paging) = (AtomicU64::new(0), AtomicUsize::new(1), Paging::log());
        let (checked, subscription) = (AtomicU64::new(0), OnceCell::new());
        Self {
            link,
            heartbeat,
            keys,
            receipt,
            batcher,
            listener,
            groups,
            incarnation,
            checked,
            density,
            paging,
            subscription,
            watched,
            is_inspected: false,
        }
    }

    /// The same stream without a heartbeat, which would migrate it and begin generations.
    pub(super) fn inspected(mut self) -> Self {
        self.heartbeat.forget(self.watched);
        self.is_inspected = true;
        self
    }

    async fn run(&self, script: &'static Script, keys: &[Vec<u8>], args: &Args) -> Result<Value> {
        self.link.run(script, keys, args).await
    }

    /// The newest generation that this client knows.
    fn generation(&self) -> u64 {
        self.listener.upgrade().map_or(0, |listener| listener.last().generation)
    }

    async fn find_tail(&self) -> Result<Option<Tail>> {
        if self.is_inspected {
            return self.read_tail().await;
        }
        let mut args = heartbeat::head(&self.link, 1);
        let heard = heartbeat::push_heard(&self.listener, &mut args);
        let answer = match self.run(&HEARTBEAT, &self.keys.publish[..3], &args).await {
            Err(error) if write_stop(&error).is_some() => return self.read_tail().await.map_err(|_| error),
            answer => answer?,
        };
        let found = parts(&answer).first().ok_or_else(unexpected_reply)?;
        if let Value::Array(found) = found {
            let incarnation = match found.first() {
                Some(Value::Text(meta)) => codec::message::incarnation(meta)?,
                _ => 0,
            };
            self.incarnation.store(incarnation, Ordering::Relaxed);
        }
        heartbeat::tail(&self.link, found).inspect(|tail| self.receipt.saw_stream(heard, tail.as_ref()))
    }

    async fn history(&self) -> Result<Lineage> {
        let Value::Array(found) = self.link.read(self.keys.read_lineage()).await? else {
            return Err(unexpected_reply());
        };
        let [Value::Text(meta), Value::Text(begins)] = &found[..] else { return Ok(Lineage::default()) };
        self.incarnation.store(codec::message::incarnation(meta)?, Ordering::Relaxed);
        let last = codec::message::tail(meta, false, None)?.last.seq;
        Ok(records::batch::lineage(begins, last))
    }

    async fn page(&self, from: u64, most: usize) -> Result<Vec<Batch>> {
        let mut incarnation = self.incarnation.load(Ordering::Relaxed);
        // A new generation may be another incarnation, whose entries have other ids.
        let known = self.generation();
        if incarnation == 0 || ![incarnation, self.checked.load(Ordering::Relaxed)].contains(&known) {
            if self.find_tail().await?.is_none() {
                return Ok(Vec::new());
            }
            incarnation = self.incarnation.load(Ordering::Relaxed);
            self.checked.store(known, Ordering::Relaxed);
        }
        let asked = self.paging.ask();
        let entries = most.div_ceil(self.density.load(Ordering::Relaxed)).clamp(1, asked.most);
        let mut log = redis::cmd("XRANGE");
        log.arg(self.keys.log()).arg(format!("{incarnation}-{from}")).arg("+").arg("COUNT").arg(entries);
        let mut removed = redis::cmd("ZRANGEBYSCORE");
        removed.arg(&self.keys.removed).arg(from).arg("+inf").arg("LIMIT").arg(0).arg(1_000);
        let (log, removed) = tokio::join!(self.link.read(log), self.link.read(removed));
        let (Value::Array(log), Value::Array(removed)) = (log?, removed?) else {
            return Err(unexpected_reply());
        };
        let removed = removed.iter().filter_map(number).collect();
        let generation = self.generation();
        let (stream, batches) = (self.keys.name(), Vec::with_capacity(log.len()));
        let mut page = records::batch::Page { stream, from, generation, removed, batches };
        log.into_iter().try_for_each(|entry| page::add_entry(&mut page, entry))?;
        let batches = page.batches;
        let records = batches.iter().flat_map(|batch| &batch.records);
        asked.learn(batches.len(), records.clone().map(|record| record.packed().len()).sum());
        if let Some(density) = records.count().checked_div(batches.len()) {
            self.density.store(density.max(1), Ordering::Relaxed);
        }
        Ok(batches)
    }

    async fn all_groups(&self) -> Result<Vec<(String, Arc<Group>)>> {
        let mut groups = Vec::new();
        for names in group_names(&self.link, &self.keys).await?.chunks(GROUPS) {
            for (name, found) in names.iter().zip(join_all(names.iter().map(|name| self.group(name))).await) {
                groups.extend(found?.map(|group| (name.clone(), Arc::new(group))));
            }
        }
        Ok(groups)
    }

    /// A group, unless it is gone or unreadable.
    async fn group(&self, group: &str) -> Result<Option<Group>> {
        match read_group(&self.link, &self.keys.group(group), false, None).await {
            Ok(found) => Ok(found.map(|(state, _)| state.group)),
            Err(error) if error.passes() || error.kind() == ErrorKind::Closed => Err(error),
            Err(error) => {
                let stream = self.keys.name();
                ponos_engine::log!(warn, stream, group, %error, "an unreadable group is left out: delete the group");
                Ok(None)
            }
        }
    }

    async fn end_incarnation(&self) -> Result<bool> {
        let mut keys = self.keys.all();
        keys.push(self.keys.migrated_log());
        let (tail, groups) = tokio::join!(self.find_tail(), group_names(&self.link, &self.keys));
        let mut groups =
            groups.or_else(|error| if is_wrong_type(&error) { Ok(Vec::new()) } else { Err(error) })?;
        if tail.is_err_and(|error| format::is_outdated(&error)) {
            keys.extend(groups.drain(..).flat_map(|name| self.keys.group_in_format_1(&name)));
        }
        // The first call ends all groups, because it ends their incarnation. Further calls only free memory.
        let mut pages = groups.chunks(GROUPS);
        keys.extend(self.keys_of_groups(pages.next().unwrap_or_default()));
        let mut args = Args::default();
        args.push(&self.keys.channel);
        let was = self.run(&DESTROY_STREAM, &keys, &args).await?;
        self.incarnation.store(0, Ordering::Relaxed);
        for page in pages {
            let keys = [vec![self.keys.info().clone()], self.keys_of_groups(page)].concat();
            self.run(&SWEEP, &keys, &Args::default())
                .await
                .map_err(|error| error.with_maybe_applied(true))?;
        }
        Ok(was == Value::Int(1))
    }

    fn keys_of_groups(&self, names: &[String]) -> Vec<Vec<u8>> {
        let keys = names.iter().map(|name| self.keys.group(name).names);
        keys.flat_map(|[_, group, leases]| [group, leases]).collect()
    }

    async fn end_group(&self, name: &str) -> Result<bool> {
        let mut args = Args::default();
        args.push(&self.keys.channel);
        args.push(name);
        Ok(self.run(&DELETE_GROUP, &self.keys.group(name).names, &args).await? == Value::Int(1))
    }

    /// Where a new group is to begin: a word and a number.
    async fn resolve_start(&self, start: Start) -> Result<(&'static str, u64)> {
        Ok(match start {
            Start::First => ("first", 0),
            Start::End => ("end", 0),
            Start::Last(count) => ("last", count),
            Start::Time(at) => ("behind", self.seek(at).await?.max(1) - 1),
            Start::Behind(id) => {
                let Some(common) = self.history().await?.common(id) else {
                    let message = format!("the event {id} is of a life of the stream that has ended");
                    return Err(Error::not_found(message));
                };
                ("behind", common.seq)
            }
        })
    }

    async fn seek(&self, at: u64) -> Result<u64> {
        if self.is_inspected {
            return self.read_since(at).await;
        }
        let mut args = Args::default();
        args.push_number(at);
        number(&self.run(&SINCE, &self.keys.publish[..2], &args).await?).ok_or_else(unexpected_reply)
    }

    /// Joins a group. `stored` is the text of its settings, which the server compares.
    async fn enter(&self, name: String, settings: Settings, stored: &[u8], start: Start) -> Result<Joined> {
        let (word, resolve_start) = self.resolve_start(start).await?;
        let consumer: ConsumerId = time::random_u64().max(1);
        let keys = self.keys.group(&name);
        let mut args = self.batcher.kind.head(&Retention::default());
        args.push(&name);
        args.push(stored);
        args.push(records::group::name(consumer));
        args.push(word);
        args.push_number(resolve_start);
        args.push_number(settings.partitions().unwrap_or(1));
        args.push(consumer.to_be_bytes()); // its first version
        let names = [&self.keys.all(), &keys.names[1..]].concat();
        let joining = Joining { link: self.link.clone(), keys: keys.clone(), consumer, done: false };
        let Value::Array(answer) = self.run(&JOIN, &names, &args).await? else {
            return Err(unexpected_reply());
        };
        let (incarnation, fields, leases, is_known) = match &answer[..] {
            [
                Value::Int(1),
                Value::Int(incarnation),
                Value::Array(fields),
                Value::Array(leases),
                Value::Int(told),
                Value::Int(was_lost),
            ] => {
                if *was_lost == 1 {
                    warn_of_lost_group(self.keys.name(), &name);
                    self.receipt.report_loss();
                }
                (u64::try_from(*incarnation).map_err(|_| unexpected_reply())?, fields, leases, *told > 0)
            }
            [Value::Int(0), Value::Text(text)] => {
                let theirs = records::group::decode_settings(&name, text)?;
                if theirs != settings {
                    return Ok(Joined::Other(theirs));
                }
                // The text differs only in optional settings of a later release.
                return Box::pin(self.enter(name, settings, text, start)).await;
            }
            _ => return Err(unexpected_reply()),
        };
        let owned = settings.partitions().is_some();
        let scores = scores(leases)?;
        let state = VersionedGroup::read(&pairs(fields)?, &scores, owned);
        let state = state.map_err(|error| unreadable_group(&name, &error))?;
        joining.done();
        self.incarnation.store(incarnation, Ordering::Relaxed);
        let group = RedisGroup::new(self, keys, name, consumer, incarnation, owned, state, is_known);
        group.count_changes(&scores);
        let group = Arc::new(group);
        let mut groups = self.groups.lock();
        groups.retain(|_, group| group.strong_count() > 0);
        groups.insert(consumer, Arc::downgrade(&group));
        Ok(Joined::Member(group))
    }
}

/// A join under way: given up, it is undone.
struct Joining {
    link: Arc<Link>,
    keys: GroupKeys,
    consumer: ConsumerId,
    done: bool,
}

impl Joining {
    fn done(mut self) {
        self.done = true;
    }
}

impl Drop for Joining {
    fn drop(&mut self) {
        if self.done {
            return;
        }
        let (link, [_, group, leases]) = (self.link.clone(), self.keys.names.clone());
        let mut args = Args::default();
        args.push(records::group::name(self.consumer));
        self.link.servers.spawn(async move {
            if let Err(error) = link.run(&LEAVE, &[group, leases], &args).await {
                ponos_engine::log!(debug, %error, "a consumer that nobody waits for is left to the others");
            }
        });
    }
}

fn warn_of_lost_group(stream: &str, group: &str) {
    ponos_engine::log!(
        warn,
        stream,
        group,
        "the server has lost a group: it goes on at its first unsettled event"
    );
}

fn unreadable_group(group: &str, error: &Error) -> Error {
    let remedy = "delete the group, and create it again from the first event or from a time";
    Error::new(error.kind(), format!("the group {group:?} cannot be read ({}): {remedy}", error.message()))
}

impl StreamEngine for RedisStream {
    fn publish<'a>(&'a self, request: &'a Publish, keep: Retention) -> Reply<'a, Verdict> {
        Box::pin(self.batcher.send((request.clone(), keep)))
    }

    fn listen(&self) -> Reply<'_, bool> {
        Box::pin(async {
            let is_new = !self.subscription.initialized();
            let subscriber = || Subscriber::Stream(self.listener.clone());
            let open = || async { self.link.subscribe(&self.keys.channel, subscriber()).await };
            self.subscription.get_or_try_init(open).await?;
            Ok(is_new)
        })
    }

    fn tail(&self) -> Reply<'_, Option<Tail>> {
        Box::pin(self.find_tail())
    }

    fn measure(&self, tail: Tail) -> Reply<'_, Tail> {
        if self.is_inspected {
            return Box::pin(self.read_measure(tail));
        }
        Box::pin(async move {
            let found = self.run(&MEASURE, &self.keys.publish[..2], &Args::default()).await;
            let Value::Array(found) = found.map_err(|error| error.with_maybe_applied(false))? else {
                return Err(unexpected_reply());
            };
            Ok(match found.iter().filter_map(number).collect::<Vec<_>>()[..] {
                [generation, first, seq, bytes] => {
                    Tail { last: EventId { generation, seq }, first, bytes, ..tail }
                }
                _ => tail,
            })
        })
    }

    fn migrate(&self) -> Reply<'_, bool> {
        Box::pin(migration::step(&self.link, &self.keys))
    }

    fn read(&self, from: u64, most: usize) -> Reply<'_, Vec<Batch>> {
        Box::pin(self.page(from, most))
    }

    fn since(&self, at: u64) -> Reply<'_, u64> {
        Box::pin(self.seek(at))
    }

    fn lineage(&self) -> Reply<'_, Lineage> {
        Box::pin(self.history())
    }

    fn remove(&self, id: EventId) -> Reply<'_, bool> {
        Box::pin(async move {
            if self.history().await?.common(id).is_none_or(|common| common.seq != id.seq) {
                return Ok(false); // it was lost, or is of another incarnation
            }
            let mut args = Args::default();
            args.push(&self.keys.channel);
            args.push_number(self.incarnation.load(Ordering::Relaxed));
            args.push_number(id.seq);
            let [info, log, ..] = self.keys.publish.clone();
            let removed = self.run(&REMOVE, &[info, log, self.keys.removed.clone()], &args).await?;
            Ok(removed == Value::Int(1))
        })
    }

    fn release(&self, keep: Retention) -> Reply<'_, ()> {
        Box::pin(async move {
            let args = self.batcher.kind.head(&keep);
            self.run(&RELEASE, &self.keys.all(), &args).await.map(drop)
        })
    }

    fn destroy(&self) -> Reply<'_, bool> {
        Box::pin(self.end_incarnation())
    }

    fn groups(&self) -> Reply<'_, Vec<(String, Arc<Group>)>> {
        Box::pin(self.all_groups())
    }

    fn find_group<'a>(&'a self, group: &'a str) -> Reply<'a, Option<Arc<Group>>> {
        Box::pin(async move {
            let found = read_group(&self.link, &self.keys.group(group), false, None).await?;
            Ok(found.map(|(state, _)| Arc::new(state.group)))
        })
    }

    fn edit_group<'a>(&'a self, group: &'a str, generation: u64, edit: Edit) -> Reply<'a, Option<bool>> {
        Box::pin(async move {
            let mut args = Args::default();
            args.push(&self.keys.channel);
            args.push(group);
            args.push_number(generation);
            args.push(time::random_u64().max(1).to_be_bytes());
            codec::group::push_edit(&edit, &mut args);
            Ok(number(&self.run(&EDIT_GROUP, &self.keys.group(group).names, &args).await?)
                .map(|done| done == 1))
        })
    }

    fn purge(&self) -> Reply<'_, u64> {
        Box::pin(async {
            let mut args = Args::default();
            args.push(&self.keys.channel);
            args.push_number(self.link.now());
            let count = self.run(&PURGE, &self.keys.all(), &args).await?;
            // The notice may come after the caller's next read.
            self.listener.upgrade().inspect(|listener| listener.removed(listener.last()));
            number(&count).ok_or_else(unexpected_reply)
        })
    }

    fn delete_group(&self, group: String) -> Reply<'_, bool> {
        Box::pin(async move { self.end_group(&group).await })
    }

    fn join(&self, group: String, settings: Settings, start: Start) -> Reply<'_, Joined> {
        Box::pin(async move {
            let stored = settings.write();
            self.enter(group, settings, stored.as_bytes(), start).await
        })
    }
}

impl Drop for RedisStream {
    fn drop(&mut self) {
        self.heartbeat.forget(self.watched);
    }
}
