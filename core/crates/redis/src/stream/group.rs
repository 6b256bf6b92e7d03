//! A consumer's membership of a group at a Redis server.
//!
//! The model decides here, on what is known of the group, and the server changes the parts that the decision is about
//! if they are still as they were: consumers that do not touch the same parts never wait for each other. If a part is
//! another by now, the server says how the whole group is, and the model decides again.

mod step_ack;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use ponos_engine::Reply;
use ponos_engine::stream::{Beat, GroupEngine, StreamListener};
use ponos_model::error::Result;
use ponos_model::stream::group::{Answer, ConsumerId, EventRef, Group, Part, Request, Taking};
use ponos_model::stream::record::EventId;
use ponos_model::stream::rotation::Taken;
use ponos_store::records;
use tokio::sync::RwLock;

use super::heartbeat::{Heartbeat, Scores};
use crate::answers::unexpected_reply;
use crate::args::Args;
use crate::codec;
use crate::codec::answer::{pairs, scores};
use crate::codec::group::VersionedGroup;
use crate::connection::link::Link;
use crate::losses::{AckRecord, Receipt};
use crate::names::GroupKeys;
use crate::resp::Value;
use crate::script::{GROUP, RESTORE_LEASES};

/// How many consumers get their counts back in one call.
const RESTORED: usize = 250;

/// The distance between two versions of a consumer. Each acknowledgement of a step takes one in between.
const ACKS: u64 = 1 << 24;

/// A consumer of a group.
pub(crate) struct RedisGroup {
    link: Arc<Link>,
    heartbeat: Arc<Heartbeat>,
    pub(crate) keys: GroupKeys,
    name: String,
    consumer: ConsumerId,
    generation: u64,
    owned: bool,
    /// What is known of the group. A change has it alone; the acknowledgements of steps share it.
    state: RwLock<Mutex<Option<VersionedGroup>>>,
    /// The number of its stream in the heartbeat.
    stream: u64,
    is_known: bool,
    /// How often its group had changed at the last heartbeat.
    changes: AtomicU64,
    /// Knows in which history of the stream the consumer is.
    listener: Weak<dyn StreamListener>,
    receipt: Arc<Receipt>,
    /// The version of its next change.
    version: AtomicU64,
    last_ack: Mutex<Option<AckRecord>>,
    /// The events whose steps have no answer yet, each with the group's last edit before its first attempt.
    unanswered: Mutex<BTreeMap<EventRef, u64>>,
}

/// A change of a group that the model has decided and the server has not made yet.
struct Change {
    answer: Answer,
    group: Group,
    parts: Vec<Part>,
    version: [u8; 8],
    is_ack: bool,
    args: Args,
}

/// What the server says to a change.
enum Said {
    Done,
    /// The group is gone.
    Gone,
    /// The consumer that should be dead is alive.
    Alive,
    /// The events that were to be taken are of a history that the server has lost.
    Lost,
    /// A part is another; this is how the group is.
    Other(VersionedGroup),
}

impl RedisGroup {
    #[expect(clippy::too_many_arguments, reason = "the fields, once")]
    pub(super) fn new(
        stream: &super::RedisStream,
        keys: GroupKeys,
        name: String,
        consumer: ConsumerId,
        generation: u64,
        owned: bool,
        state: VersionedGroup,
        is_known: bool,
    ) -> Self {
        let state = RwLock::new(Mutex::new(Some(state)));
        Self {
            link: stream.link.clone(),
            heartbeat: stream.heartbeat.clone(),
            keys,
            name,
            consumer,
            generation,
            owned,
            state,
            stream: stream.watched,
            is_known,
            changes: AtomicU64::default(),
            listener: stream.listener.clone(),
            receipt: stream.receipt.clone(),
            version: AtomicU64::new(consumer.wrapping_add(ACKS)),
            last_ack: Mutex::default(),
            unanswered: Mutex::default(),
        }
    }

    /// Notes how often its group has changed, and returns whether that number is new.
    pub(super) fn count_changes(&self, scores: &Scores) -> bool {
        let changes = scores.iter().find(|(member, _)| member.is_empty()).map_or(0, |(_, changes)| *changes);
        self.changes.swap(changes, Ordering::Relaxed) != changes
    }

    /// Reads the group again; `None` if it is gone.
    async fn read(&self) -> Result<Option<VersionedGroup>> {
        self.heartbeat.check_stream(self.stream)?;
        // A late change could give this consumer events of which it never learns.
        self.link.raise_fence(&self.keys.names).await?;
        let reading = read_group(&self.link, &self.keys, self.owned, Some(self.generation));
        let (state, has_ended) = tokio::join!(biased; reading, self.has_incarnation_ended());
        if has_ended? {
            return Ok(None);
        }
        let state = state?.map(|(state, _)| state);
        self.check_acks(state.as_ref());
        let Some(state) = state else { return Ok(None) };
        self.restore_leases(&state.group).await?;
        Ok(Some(state))
    }

    fn check_acks(&self, found: Option<&VersionedGroup>) {
        let process = self.link.process();
        if self.last_ack.lock().take_if(|record| record.is_lost(found, process)).is_some() {
            self.receipt.report_loss();
        }
    }

    /// Whether the stream is gone, or in another incarnation. The group's keys outlast that if only the stream's info was lost.
    async fn has_incarnation_ended(&self) -> Result<bool> {
        if self.listener.upgrade().is_none_or(|listener| listener.last().generation == self.generation) {
            return Ok(false);
        }
        let mut command = redis::cmd("HGET");
        command.arg(&self.keys.names[0]).arg(b"");
        let Value::Text(head) = self.link.read(command).await? else { return Ok(true) };
        Ok(codec::message::incarnation(&head).ok() != Some(self.generation))
    }

    /// Gives members their counts again if the server has lost them. Those that live go on, and the others are evicted after a lease.
    async fn restore_leases(&self, group: &Group) -> Result<()> {
        let lacking = group.members().iter().filter(|(_, member)| member.beat == 0);
        let lacking: Vec<String> = lacking.map(|(consumer, _)| records::group::name(*consumer)).collect();
        for consumers in lacking.chunks(RESTORED) {
            let mut args = Args::default();
            args.push_number(self.link.now());
            consumers.iter().for_each(|consumer| args.push(consumer));
            if self.link.run(&RESTORE_LEASES, &self.keys.names[1..], &args).await? != Value::Int(0) {
                let key = String::from_utf8_lossy(&self.keys.names[2]);
                ponos_engine::log!(
                    warn,
                    group = self.name,
                    ?key,
                    "the server has lost the leases of a group: they begin again"
                );
            }
        }
        Ok(())
    }

    /// What the model decides on `known`. Events are taken only in `generation`, unless that is 0.
    fn decide(&self, known: &VersionedGroup, request: &Request, generation: u64) -> Change {
        let parts = known.group.touches(self.consumer, request);
        let mut group = known.group.clone();
        let answer = group.apply(self.consumer, request, self.link.now());
        let version = self.version.fetch_add(ACKS, Ordering::Relaxed).to_be_bytes();
        let mut args = Args::default();
        args.push(&self.keys.channel);
        args.push(&self.name);
        args.push_number(self.generation);
        args.push_number(group.floor());
        match request.taken_up_to().filter(|_| !self.owned && group.members().len() > 1) {
            Some(seq) => {
                args.push(Taken { group: self.name.clone(), last: EventId { generation, seq } }.encode());
            }
            None => args.push(if request.concerns_others() { "1" } else { "" }),
        }
        let (goes, count) = match request {
            Request::Leave => (records::group::name(self.consumer), String::new()),
            Request::Evict(other, count) => (records::group::name(*other), count.to_string()),
            _ => (String::new(), String::new()),
        };
        args.push(goes);
        args.push(count);
        match request {
            Request::Take(partitions) => {
                let last = partitions.iter().map(|taking| taking.to).max().unwrap_or(0);
                args.push([generation.to_be_bytes(), last.to_be_bytes()].concat());
            }
            _ => args.push(""),
        }
        args.push_number(parts.len());
        for part in &parts {
            args.push(records::group::field(*part));
            args.push(known.version(*part).as_ref().map_or(&[][..], |version| &version[..]));
        }
        for part in &parts {
            args.push(records::group::encode_part(&group, *part, version).unwrap_or_default());
        }
        let is_ack = matches!(request, Request::Settle { .. });
        Change { answer, group, parts, version, is_ack, args }
    }

    /// What the server's answer to a change means.
    fn said(&self, answer: &Value) -> Result<Said> {
        let Value::Array(answer) = answer else { return Err(unexpected_reply()) };
        Ok(match &answer[..] {
            [Value::Int(1)] => Said::Done,
            [Value::Int(2)] => Said::Alive,
            [Value::Int(3)] => Said::Lost,
            [Value::Int(-1)] => Said::Gone,
            [Value::Int(0), Value::Array(fields), Value::Array(leases)] => {
                let state = VersionedGroup::read(&pairs(fields)?, &scores(leases)?, self.owned)?;
                self.check_acks(Some(&state));
                Said::Other(state)
            }
            _ => return Err(unexpected_reply()),
        })
    }

    /// The server has made a change.
    fn made(&self, known: &mut Option<VersionedGroup>, change: Change) -> Answer {
        if change.is_ack {
            let record = AckRecord::new(self.consumer, change.version, &change.group, self.link.process());
            *self.last_ack.lock() = Some(record);
        }
        if let Some(known) = known {
            known.wrote(change.group, &change.parts, change.version);
        }
        change.answer
    }

    async fn change(&self, request: &Request, generation: u64) -> Result<Answer> {
        let mut state = self.state.write().await;
        let known = state.get_mut();
        // Whether `known` is how the group is just now.
        let mut fresh = false;
        loop {
            if known.is_none() {
                *known = self.read().await?;
                fresh = true;
            }
            let Some(state) = &*known else { return Ok(Answer::Fenced) };
            let change = self.decide(state, request, generation);
            if !matches!(change.answer, Answer::Done | Answer::Lost(_)) {
                if fresh {
                    return Ok(change.answer);
                }
                *known = None;
                continue;
            }
            let before = known.take(); // unknown, should the answer be lost
            let answer = self.link.run(&GROUP, &self.keys.names, &change.args).await?;
            match self.said(&answer)? {
                Said::Done => {
                    *known = before;
                    return Ok(self.made(known, change));
                }
                Said::Alive => return Ok(Answer::Done),
                Said::Lost => {
                    // Nobody has taken them. The caller first has to find out which history this is.
                    self.heartbeat.once(&self.link).await?;
                    return Ok(Answer::Moved(Vec::new()));
                }
                Said::Gone => return Ok(Answer::Fenced),
                Said::Other(state) => {
                    *known = Some(state);
                    fresh = true;
                }
            }
        }
    }
}

impl GroupEngine for RedisGroup {
    fn consumer(&self) -> ConsumerId {
        self.consumer
    }

    fn generation(&self) -> u64 {
        self.generation
    }

    fn is_known(&self) -> bool {
        self.is_known
    }

    fn has_heartbeats(&self) -> bool {
        true
    }

    fn renew(&self) -> Reply<'_, Beat> {
        Box::pin(async {
            let [_, _, leases] = &self.keys.names;
            let scores = self
                .heartbeat
                .renew(self.stream, leases.clone(), records::group::name(self.consumer))
                .await?;
            let counts = scores.iter().filter_map(|(id, count)| Some((records::group::id(id)?, *count)));
            let is_member = !scores.is_empty();
            Ok(Beat {
                counts: is_member.then(|| counts.collect()),
                has_updates: self.count_changes(&scores) || !is_member,
            })
        })
    }

    fn state(&self) -> Reply<'_, Option<Arc<Group>>> {
        Box::pin(async {
            let mut state = self.state.write().await;
            let known = state.get_mut();
            *known = None;
            *known = self.read().await?;
            Ok(known.as_ref().map(|state| Arc::new(state.group.clone())))
        })
    }

    fn apply(&self, request: Request) -> Reply<'_, Answer> {
        Box::pin(async move { self.change(&request, 0).await })
    }

    fn take(&self, generation: u64, partitions: Vec<Taking>) -> Reply<'_, Answer> {
        Box::pin(async move { self.change(&Request::Take(partitions), generation).await })
    }
}

/// Reads a group and its settings; `None` if there is none, or not of this incarnation of its stream.
pub(super) async fn read_group(
    link: &Arc<Link>,
    keys: &GroupKeys,
    owned: bool,
    generation: Option<u64>,
) -> Result<Option<(VersionedGroup, u64)>> {
    let [_, group, leases] = &keys.names;
    let (mut fields, mut consumers) = (redis::cmd("HGETALL"), redis::cmd("ZRANGE"));
    fields.arg(group);
    consumers.arg(leases).arg(0).arg(-1).arg("WITHSCORES");
    // A consumer, which names its incarnation, acts on the claims that it finds. One of a deposed primary may be another consumer's by now.
    let fields = async {
        if generation.is_some() { link.read_confirmed(fields).await } else { link.read(fields).await }
    };
    let (fields, consumers) = tokio::join!(fields, link.read(consumers));
    let (Value::Array(fields), Value::Array(consumers)) = (fields?, consumers?) else {
        return Err(unexpected_reply());
    };
    let fields = pairs(&fields)?;
    let incarnation = fields.iter().find(|(field, _)| field == "g").map(|(_, value)| value);
    let incarnation =
        incarnation.and_then(|incarnation| std::str::from_utf8(incarnation).ok()?.parse::<u64>().ok());
    let Some(incarnation) =
        incarnation.filter(|incarnation| generation.is_none_or(|wanted| wanted == *incarnation))
    else {
        return Ok(None);
    };
    let owned = owned
        || fields
            .iter()
            .any(|(field, value)| field == records::group::SETTINGS && records::group::is_ordered(value));
    Ok(Some((VersionedGroup::read(&fields, &scores(&consumers)?, owned)?, incarnation)))
}
