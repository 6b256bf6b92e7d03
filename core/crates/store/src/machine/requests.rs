//! The requests that users commit in transactions of their own: a task, an event or a signal. Clients store [some tasks](super::direct) so too.
//!
//! Nobody waits for an answer, so nothing is refused for lack of room. A request is text and bytes, so that SQL can make one.
//! It can do no more than these three things, whatever its sender has written.

use std::collections::BTreeMap;
use std::str::FromStr;
use std::time::Duration;

use bytes::Bytes;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::handler::lease;
use ponos_model::op_id::OpId;
use ponos_model::parts::Part;
use ponos_model::policy::Policy;
use ponos_model::stream::directory::{Directory as StreamDirectory, EVENTS_PER_TURN, routing_name};
use ponos_model::stream::log::{Item, KEEP_ALL, Retention, WhenBehind};
use ponos_model::stream::record::{Draft, MAX_HEADER, MAX_HEADERS, MAX_KEY, Record};
use ponos_model::stream::topic;
use ponos_model::{format, name, parts};
use ponos_pool_model::pool::command::{Add, Command, Open, Reply, Signal};
use ponos_pool_model::pool::parts::Directory;
use ponos_pool_model::pool::records::{OWN_ID, Routing, Settings, Spec};
use ponos_pool_model::pool::retry::Retry;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::{Options, Taken, Template, Unique, While, is_id};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::worker::assign::{check_slots, slot_of};
use ponos_pool_model::pool::{NEVER, keys};

use super::log::Stream;
use super::{pool, publish};
use crate::notice::Notice;
use crate::object::{Kind, Object};
use crate::rows::{self, Buffer, Range, Snapshot, Visitor};
use crate::transaction::{Moment, Transaction};

/// With what the name of a field begins that is a header.
const HEADER: &str = "header:";

/// A request. Its fields "operation", "scope" and "name" say what it does, and to which object.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// By name.
    pub fields: BTreeMap<String, String>,
    /// A payload. With the field "packed", it is a whole command or event.
    pub data: Bytes,
}

impl Request {
    fn new(operation: &str, scope: &str, name: &str, data: Bytes) -> Self {
        Self { data, ..Self::default() }.with("operation", operation).with("scope", scope).with("name", name)
    }

    pub(super) fn with(mut self, field: &str, value: impl ToString) -> Self {
        self.fields.insert(field.to_owned(), value.to_string());
        self
    }

    /// Adds one task. Its id, kind and tenant are fields too, for those who look at the request.
    #[must_use]
    pub fn enqueue(scope: &str, pool: &str, add: &Add) -> Self {
        let spec = Spec::decode(add.spec.clone()).unwrap_or_default();
        let id = add.tasks.first().map_or("", |(id, _)| id);
        let request = Self::new("enqueue", scope, pool, add.encode()).with("packed", 1);
        request.with("id", id).with("kind", spec.kind).with("tenant", spec.tenant)
    }

    /// The same enqueue, which creates its pool with these settings if that is gone, as every other call of an open pool does.
    #[must_use]
    pub fn reopening(self, Settings { slots, lease, codec }: &Settings) -> Self {
        self.with("settings", format!("{slots} {lease} {codec}"))
    }

    fn settings(&self) -> Result<Settings> {
        let mut words = self.text("settings").splitn(3, ' ');
        let mut parse = || Some((words.next()?.parse().ok()?, words.next()?.parse().ok()?, words.next()?));
        let (slots, lease, codec) = parse().ok_or_else(unreadable)?;
        check_slots(slots)?;
        lease::check(Duration::from_millis(lease))?;
        name::check_codec(codec)?;
        Ok(Settings { slots, lease, codec: codec.into() })
    }

    /// Publishes one event.
    #[must_use]
    pub fn publish(scope: &str, stream: &str, codec: &str, item: &Item, keep: &Retention) -> Self {
        let event = Bytes::copy_from_slice(item.record.packed());
        let request = Self::new("publish", scope, stream, event).with("packed", 1).with("codec", codec);
        let request = request.with("dedup_id", &item.dedup).with("delay", item.delay);
        let request = request.with("max_len", keep.max_len).with("max_bytes", keep.max_bytes);
        request.with("max_age", keep.max_age).with("skips", keep.when_behind == WhenBehind::Skip)
    }

    /// The same publish, by a handle that names these settings.
    #[must_use]
    pub fn naming(self, policy: Policy) -> Self {
        self.with("policy", policy.numbers().map(|number| number.to_string()).join(" "))
    }

    fn policy(&self) -> Result<Policy> {
        let mut numbers = Policy::default().numbers();
        for (number, digits) in numbers.iter_mut().zip(self.text("policy").split_whitespace()) {
            *number = digits.parse().map_err(|_| unreadable())?;
        }
        Ok(Policy::from_numbers(numbers))
    }

    /// Sends a signal to a task.
    #[must_use]
    pub fn signal(scope: &str, pool: &str, task: &str, name: &str, value: Bytes) -> Self {
        Self::new("signal", scope, pool, value).with("id", task).with("signal", name)
    }

    /// A field; empty if it is absent.
    #[must_use]
    pub fn text(&self, field: &str) -> &str {
        self.fields.get(field).map_or("", String::as_str)
    }

    /// The [key](Object::key) of its stream or pool.
    #[must_use]
    pub fn object_key(&self) -> Bytes {
        let kind = if self.text("operation") == "publish" { Kind::Stream } else { Kind::Pool };
        Bytes::copy_from_slice(Object::new(self.text("scope"), kind, self.text("name"), "").key())
    }

    fn has(&self, field: &str) -> bool {
        self.fields.contains_key(field)
    }

    fn parsed<T: FromStr>(&self, field: &str) -> Result<Option<T>> {
        let out_of_range = |text| Error::invalid(format!("{field}={} is out of range", quoted(text)));
        self.fields.get(field).map(|text| text.parse().map_err(|_| out_of_range(text))).transpose()
    }

    fn time(&self, field: &str) -> Result<u64> {
        Ok(self.parsed(field)?.unwrap_or(0).min(NEVER))
    }

    fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.fields.iter().filter_map(|(field, value)| Some((field.strip_prefix(HEADER)?, value.as_str())))
    }

    fn object(&self, kind: Kind, codec: &str) -> Result<Object> {
        let [scope, name] = ["scope", "name"].map(|field| self.text(field));
        name::check(scope)?;
        name::check(name)?;
        Ok(Object::new(scope, kind, name, codec))
    }

    fn check_sizes(&self) -> Result<()> {
        let is_long = |(field, value): &(&String, &String)| {
            if field.starts_with(HEADER) {
                field.len() > HEADER.len() + MAX_HEADER
            } else {
                value.len() > MAX_KEY
            }
        };
        if let Some((field, _)) = self.fields.iter().find(is_long) {
            return Err(Error::invalid(format!("{} is too long", quoted(field))));
        }
        let bytes: usize = self.headers().map(|(name, value)| name.len() + value.len() + 3).sum();
        if bytes > MAX_HEADERS {
            return Err(Error::invalid(format!(
                "the headers have {bytes} bytes and the limit is {MAX_HEADERS}"
            )));
        }
        Ok(())
    }
}

/// The [key](Request::object_key) that the requests for this pool or part have. They name the whole pool.
#[must_use]
pub fn key_of_pool(pool: &Object) -> Bytes {
    Bytes::copy_from_slice(Object::new(scope_of_whole(pool), Kind::Pool, pool.name(), "").key())
}

pub(super) fn scope_of_whole(pool: &Object) -> &str {
    Part::of_scope(pool.scope()).map_or_else(|| pool.scope(), |(owner, _)| owner)
}

/// Applies a request, as [`apply`](super::apply) does with a command. No other request has its `number`.
///
/// # Errors
/// If a read fails, or with the reason why the request cannot be done. The buffer is unchanged then.
pub fn apply(
    base: Option<&dyn Snapshot>,
    buffer: &mut Buffer,
    moment: Moment,
    number: u64,
    request: &Request,
) -> Result<Vec<Notice>> {
    request.check_sizes()?;
    let rule = |tx: &mut Transaction<'_>| match request.text("operation") {
        "enqueue" => enqueue(tx, request),
        "publish" => publish_event(tx, number, request),
        "signal" => signal(tx, number, request),
        _ => Err(unreadable()),
    };
    Transaction::run(base, buffer, moment, rule).map(|((), notices)| notices)
}

/// Runs a query on the rows that these requests would leave. A client that may not write sees their tasks in this way.
///
/// # Errors
/// Those of the query.
pub fn preview<T>(
    base: &dyn Snapshot,
    moment: Moment,
    requests: &[(u64, Request)],
    query: impl FnOnce(&dyn Snapshot) -> Result<T>,
) -> Result<T> {
    let mut buffer = Buffer::default();
    for (number, request) in requests {
        drop(apply(Some(base), &mut buffer, moment, *number, request));
    }
    Transaction::run(Some(base), &mut buffer, moment, |tx| query(&Overlay(tx))).map(|(found, _)| found)
}

/// A snapshot with buffered writes on top. Its transaction notes the reads that fail.
struct Overlay<'t, 'a>(&'t Transaction<'a>);

impl Snapshot for Overlay<'_, '_> {
    fn get(&self, table: rows::Table, key: &[u8]) -> Result<Option<Bytes>> {
        Ok(self.0.get(table, key))
    }

    fn scan(&self, table: rows::Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        self.0.scan(table, range, visit);
        Ok(())
    }

    fn count(&self, table: rows::Table, range: Range<'_>) -> Result<usize> {
        Ok(self.0.count(table, range))
    }
}

fn unreadable() -> Error {
    Error::invalid("the request is damaged, or of a later release: upgrade ponos, and retry it")
}

fn no_pool() -> Error {
    Error::not_found("there is no such pool: open it, and retry the request")
}

fn enqueue(tx: &mut Transaction<'_>, request: &Request) -> Result<()> {
    let object = request.object(Kind::Pool, "")?;
    let add = if request.has("packed") {
        Add::decode(request.data.clone()).ok_or_else(unreadable)?
    } else {
        let stored = pool::rows(tx, &object, Table::Records, &[keys::SETTINGS.to_vec()])?.pop().flatten();
        plain_add(request, &stored.and_then(Settings::decode).ok_or_else(no_pool)?, tx.now)?
    };
    if !is_one_task(&add) {
        return Err(unreadable());
    }
    if request.has("settings") && pool::Pool::find(tx, &object)?.is_none() {
        pool::apply(tx, &object, &Command::Open(Open { migrating: false, settings: request.settings()? }))?;
    }
    let object = match directory(tx, &object)? {
        Some(directory) => {
            let spec = Spec::decode(add.spec.clone()).unwrap_or_default();
            let by_id = directory.part_of_id(&add.tasks[0].0).0;
            part_of(&object, &directory, directory.home_of(&spec).map_or(by_id, |home| directory.part(home)))
        }
        None => object,
    };
    match pool::admit(tx, &object, &add)? {
        Reply::Done(()) | Reply::Existing(_) => Ok(()),
        Reply::Closed(()) => Err(no_pool()),
        Reply::Conflict(()) => {
            Err(Error::conflict("a task of another kind or of a batch, or a resident, has its id"))
        }
        _ => Err(unreadable()),
    }
}

fn directory(tx: &Transaction<'_>, pool: &Object) -> Result<Option<Directory>> {
    let records = pool::rows(tx, pool, Table::Records, &[keys::HEADER.to_vec(), keys::SETTINGS.to_vec()])?;
    Ok(Directory::of_records(records[0].clone(), records[1].clone()))
}

fn part_of(pool: &Object, directory: &Directory, index: usize) -> Object {
    let part = Part { index, count: directory.count() };
    Object::new(&part.scope(pool.scope()), Kind::Pool, pool.name(), "")
}

/// The pool itself, or its part that has this task.
fn holder_of(tx: &Transaction<'_>, pool: Object, id: &str) -> Result<Object> {
    let Some(directory) = directory(tx, &pool)? else { return Ok(pool) };
    let (likeliest, _) = directory.part_of_id(id);
    for index in std::iter::once(likeliest).chain(0..directory.count()) {
        let part = part_of(&pool, &directory, index);
        if pool::rows(tx, &part, Table::Records, &[keys::head(id)])?[0].is_some() {
            return Ok(part);
        }
    }
    Ok(part_of(&pool, &directory, likeliest))
}

fn is_one_task(add: &Add) -> bool {
    let is_task = Spec::decode(add.spec.clone()).is_some_and(|spec| spec.routing != Routing::Resident);
    let has_id = matches!(&add.tasks[..], [(id, _)] if is_id(id));
    is_task && has_id && add.last_spec.is_empty()
}

/// The command for a request that SQL has made.
fn plain_add(request: &Request, settings: &Settings, now: u64) -> Result<Add> {
    let key = request.fields.get("key");
    let spec = Spec {
        kind: request.text("kind").into(),
        version: request.parsed("version")?.unwrap_or(0),
        tenant: request.text("tenant").into(),
        priority: request.parsed("priority")?.unwrap_or(0),
        crashes: Retry::default().crashes,
        routing: if key.is_some() { Routing::Keyed } else { Routing::Shared },
        key: request.text("key").into(),
        slot: key.map_or(0, |key| slot_of(key, &(0..settings.slots))),
        at_once: 1,
        ..Spec::default()
    };
    let options = Options {
        retries: request.parsed("retries")?,
        headers: request.headers().map(|(name, value)| (name.to_owned(), value.into())).collect(),
        ..Options::default()
    };
    let unique = request.fields.get("unique").map(|name| Unique {
        name: name.clone(),
        hold: While::Open,
        taken: Taken::Refuse,
    });
    let tasks = vec![(request.text("id").into(), options.body(&request.data))];
    let mut add = Template::new(spec, unique.as_ref()).add(now, request.time("due")?, tasks);
    add.deadline = request.time("deadline")?;
    if request.has("own_id") {
        add.append_to_specs(&[OWN_ID]);
    }
    Ok(add)
}

fn publish_event(tx: &mut Transaction<'_>, number: u64, request: &Request) -> Result<()> {
    let (stream, policy) = Stream::unexpired(tx, &request.object(Kind::Stream, "")?)?;
    if let Some(directory) = StreamDirectory::decode(&stream.codec) {
        return publish_event(tx, number, &publish_in_part(request, number, &directory)?);
    }
    let codec = match request.fields.get("codec") {
        Some(codec) => codec,
        None if stream.exists() => &*stream.codec,
        None => return Err(Error::not_found("there is no such stream: create it, and retry the request")),
    };
    name::check_codec(codec)?;
    let object = request.object(Kind::Stream, codec)?;
    let record = if request.has("packed") {
        Record::unpack(request.data.clone()).ok_or_else(unreadable)?
    } else {
        plain_event(request, OpId { writer: tx.run, seq: number })?
    };
    let item = Item { record, dedup: request.text("dedup_id").into(), delay: request.time("delay")? };
    let keep = Retention {
        max_len: request.parsed("max_len")?.unwrap_or(KEEP_ALL.max_len).max(1),
        max_bytes: request.parsed("max_bytes")?.unwrap_or(KEEP_ALL.max_bytes).max(1),
        max_age: request.time("max_age")?,
        when_behind: if request.parsed("skips")? == Some(true) { WhenBehind::Skip } else { WhenBehind::Keep },
    };
    let stored = policy.record.policy;
    let wanted = if request.has("packed") {
        // The handle has stored its settings when it was opened. They count again if the stream has begun another incarnation.
        stored.or(request.policy()?)
    } else {
        Policy {
            max_len: request.parsed("max_len")?,
            max_bytes: request.parsed("max_bytes")?,
            ..Policy::default()
        }
        .checked()?
        .or(stored)
    };
    if wanted != stored {
        publish::maintain(tx, &object, wanted)?;
    }
    publish::publish_committed(tx, &object, item, &keep)
}

/// The same request for the part of its event.
fn publish_in_part(request: &Request, number: u64, directory: &StreamDirectory) -> Result<Request> {
    if let Some(codec) = request.fields.get("codec") {
        format::check_codec("stream", &directory.codec, codec)?;
    }
    let packed = request.has("packed").then(|| Record::unpack(request.data.clone())).flatten();
    let key = packed.as_ref().map_or_else(|| request.text("key"), Record::key);
    let count = directory.count;
    let index = match routing_name(key, request.text("dedup_id")) {
        Some(name) => parts::index_of(name.as_bytes(), count),
        None => (number / EVENTS_PER_TURN) as usize % count,
    };
    let scope = Part { index, count }.scope(request.text("scope"));
    let mut routed = request.clone().with("scope", scope).with("codec", &directory.codec);
    for field in ["max_len", "max_bytes"] {
        if let Some(limit) = request.parsed(field)? {
            routed = routed.with(field, directory.share(limit));
        }
    }
    // A handle that knows the parts names the part itself. The settings of any other were meant for a stream without parts.
    Ok(routed.naming(Policy::default()))
}

fn plain_event(request: &Request, id: OpId) -> Result<Record> {
    let topic = request.text("topic");
    topic::check(topic).map_err(|fault| Error::invalid(format!("the topic {}: {fault}", quoted(topic))))?;
    let header = |(name, value): (&str, &str)| (name.to_owned(), Bytes::copy_from_slice(value.as_bytes()));
    let headers: Vec<_> = request.headers().map(header).collect();
    Ok(Record::pack(Draft { id, topic, key: request.text("key"), headers: &headers, payload: &request.data }))
}

fn signal(tx: &mut Transaction<'_>, number: u64, request: &Request) -> Result<()> {
    let signal = Signal {
        token: [tx.now, number].map(u64::to_be_bytes).concat().into(),
        id: request.text("id").into(),
        name: request.text("signal").into(),
        value: request.data.clone(),
    };
    let holder = holder_of(tx, request.object(Kind::Pool, "")?, &signal.id)?;
    let reason = match pool::apply(tx, &holder, &Command::Signal(signal))? {
        Reply::Done(()) | Reply::Existing(_) => return Ok(()),
        Reply::Closed(()) => return Err(no_pool()),
        Reply::NotFound(()) => "there is no such task (any more)",
        Reply::Conflict(()) => "the task has ended, or is a resident",
        Reply::Stored(_) => "the task has this signal already, or has stopped waiting for it",
        Reply::Limited(_) => "the task has too many checkpoints, or too large ones",
        _ => return Err(unreadable()),
    };
    Err(Error::conflict(reason))
}
