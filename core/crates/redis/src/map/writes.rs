//! Writes to one map in shared calls: which script does a batch, what is sent, and what its answer means.

use std::sync::{Arc, Weak};

use ponos_engine::step::Outcome;
use ponos_engine::{MapListener, Request, Source, Verdict};
use ponos_model::error::{Error, Result};
use ponos_model::map::change::{Batch, Change, Changes, Effect};
use ponos_model::map::op::{Op, Refusal};
use ponos_model::map::txn::Write;
use ponos_model::map::value::{Position, Shape};
use ponos_store::records;
use smallvec::smallvec;

use crate::args::Args;
use crate::batcher::{BatchKind, Done};
use crate::codec;
use crate::connection::link::Link;
use crate::constants::UNKNOWN_STATUS;
use crate::losses::Receipt;
use crate::names::MapKeys;
use crate::resp::Value;
use crate::script::{DESTROY, FREE, SET, Script, WRITE};
use ponos_store::records::map::Keep;

/// The most bytes that the log of one map may take, going by its mean entry.
const LOG_BYTES: u64 = 64 << 20;

/// Which script does a batch of writes.
#[derive(Clone, Copy)]
pub(crate) enum ScriptKind {
    /// Sets without conditions, times to live or doubts: most writes.
    Sets,
    /// Writes that only take something away, which a full server does all the same.
    Frees,
    /// Any others.
    Writes,
    /// One destroy.
    Destroy,
}

/// What a call has found out about its map.
pub(crate) enum Notification {
    /// It has made these changes.
    Changes(Batch),
    /// It has changed nothing, and this was the last change when it decided that.
    At(Position),
}

/// The writes of one map.
pub(crate) struct Writes {
    link: Arc<Link>,
    listener: Weak<dyn MapListener>,
    pub(crate) keys: MapKeys,
    pub(super) receipt: Arc<Receipt>,
    codec: String,
    log_len: u64,
    max_value: usize,
}

impl Writes {
    pub(crate) fn new(
        link: Arc<Link>,
        listener: Weak<dyn MapListener>,
        keys: MapKeys,
        receipt: Arc<Receipt>,
        codec: &str,
        log_len: u64,
        max_value: usize,
    ) -> Self {
        Self { link, listener, keys, receipt, codec: codec.to_owned(), log_len, max_value }
    }

    /// The last change that the local copy has.
    pub(super) fn heard(&self) -> Position {
        self.listener.upgrade().map_or_else(Position::default, |listener| listener.position())
    }

    /// The arguments that all calls begin with, and the last change that this client knows.
    pub(crate) fn arguments(&self) -> Args {
        head(&self.keys, &self.codec, self.log_len, self.max_value, self.heard(), self.link.now())
    }
}

pub(crate) fn head(
    keys: &MapKeys,
    codec: &str,
    log_len: u64,
    max_value: usize,
    heard: Position,
    now: u64,
) -> Args {
    let mut args = Args::of_object(&keys.channel, codec);
    args.push_numbers([log_len, LOG_BYTES, max_value as u64, heard.generation, heard.revision, now]);
    args
}

/// The arguments of a call for one write.
pub(crate) fn one(
    keys: &MapKeys,
    codec_name: &str,
    log_len: u64,
    max_value: usize,
    request: &Request,
    now: u64,
) -> Args {
    // Other writes find out what was lost.
    let mut args = head(keys, codec_name, log_len, max_value, Position::default(), now);
    args.push_number(1);
    codec::map::encode_request(request, &mut args);
    args
}

impl BatchKind for Writes {
    type Request = Request;
    type Verdict = Verdict;
    type ScriptKind = ScriptKind;
    type Notification = Notification;

    fn size(request: &Request) -> usize {
        request.write.size()
    }

    fn alone(request: &Request) -> bool {
        request.write == Write::Destroy
    }

    fn keys(&self) -> &[Vec<u8>] {
        &self.keys.names
    }

    fn script(form: ScriptKind) -> &'static Script {
        match form {
            ScriptKind::Sets => &SET,
            ScriptKind::Frees => &FREE,
            ScriptKind::Writes => &WRITE,
            ScriptKind::Destroy => &DESTROY,
        }
    }

    fn pack(&self, requests: &[&Request]) -> (ScriptKind, Args) {
        let mut args = self.arguments();
        if let [Request { write: Write::Destroy, id, retry_after }] = requests {
            args.push(records::map::encode_id(*id));
            if let Some(after) = retry_after {
                args.push_number(after.generation);
            }
            return (ScriptKind::Destroy, args);
        }
        if requests.iter().all(|request| codec::map::plain_set(request).is_some()) {
            requests.iter().for_each(|request| codec::map::encode_set(request, &mut args));
            return (ScriptKind::Sets, args);
        }
        args.push_number(requests.len());
        requests.iter().for_each(|request| codec::map::encode_request(request, &mut args));
        (
            if requests.iter().all(|request| frees(&request.write)) {
                ScriptKind::Frees
            } else {
                ScriptKind::Writes
            },
            args,
        )
    }

    fn unpack(&self, form: ScriptKind, answer: Value, requests: &[&Request]) -> Option<Result<Done<Self>>> {
        match form {
            ScriptKind::Sets => sets_done(&answer, requests),
            ScriptKind::Frees | ScriptKind::Writes | ScriptKind::Destroy => {
                writes_done(answer, requests.len())
            }
        }
    }

    fn acknowledged(&self, request: &Request, verdict: &Verdict) {
        self.receipt.wrote_map(verdict);
        if matches!((&request.write, verdict), (Write::Destroy, Verdict::Applied { .. })) {
            self.receipt.destroyed_map();
        }
    }

    fn tell(&self, notification: Notification) {
        match (self.listener.upgrade(), notification) {
            (Some(listener), Notification::Changes(changes)) => listener.batch(&changes, Source::Reply),
            (Some(listener), Notification::At(position)) => listener.reached(position),
            (None, _) => {}
        }
    }
}

/// Every set has its revision, and their changes are known here.
fn sets_done(answer: &Value, requests: &[&Request]) -> Option<Result<Done<Writes>>> {
    let Value::Text(head) = answer else { return None };
    let generation = records::u64_at(head, 0)?;
    let at = records::u64_at(head, 8)?;
    let first = records::u64_at(head, 16)?;
    let change = |(revision, request): (u64, &&Request)| {
        let (key, value) = codec::map::plain_set(request)?;
        let put = Effect::Put { key: key.clone(), value: value.clone(), shape: Shape::Plain, deadline: None };
        Some(Change { revision, id: request.id, matched: true, effects: smallvec![put] })
    };
    let changes: Changes = (first..).zip(requests).map(change).collect::<Option<_>>()?;
    let applied = |change: &Change| {
        let position = Position { generation, revision: change.revision };
        Ok(Verdict::Applied { position, matched: true })
    };
    let verdicts = changes.iter().map(applied).collect();
    Some(Ok(Done { notification: Some(Notification::Changes(Batch { generation, at, changes })), verdicts }))
}

/// The answer has the message that was published and a status for each write.
fn writes_done(answer: Value, count: usize) -> Option<Result<Done<Writes>>> {
    let Value::Array(answer) = answer else { return None };
    let mut answer = answer.into_iter();
    let Some(Value::Text(message)) = answer.next() else { return None };
    let mut number = || match answer.next() {
        Some(Value::Int(number)) => u64::try_from(number).ok(),
        _ => None,
    };
    let (generation, revision) = (number()?, number()?);
    let verdicts: Vec<_> = answer.map(|status| verdict(&status, generation)).collect::<Option<_>>()?;
    if verdicts.len() != count {
        return None;
    }
    if message.is_empty() {
        let notification = Some(Notification::At(Position { generation, revision }));
        return Some(Ok(Done { notification, verdicts }));
    }
    let changes = records::map::decode_message(&message, Keep::Values);
    Some(changes.map(|changes| Done { notification: Some(Notification::Changes(changes)), verdicts }))
}

/// The verdict on the one write of a call, from its answer.
pub(crate) fn first_verdict(answer: Value) -> Option<Result<Verdict>> {
    let done = writes_done(answer, 1)?;
    Some(done.and_then(|done| {
        done.verdicts.into_iter().next().unwrap_or_else(|| Err(Error::internal("no verdict")))
    }))
}

/// What the status of a write that keeps a step from being done means.
pub(crate) fn refusal(status: &Value) -> Option<Result<Outcome>> {
    Some(verdict(status, 0)?.map(|verdict| match verdict {
        Verdict::Refused(refusal) => Outcome::MapRefuses(refusal),
        Verdict::Unknown => Outcome::Unknown,
        Verdict::Applied { .. } | Verdict::Unchanged { .. } => Outcome::Unmatched,
    }))
}

fn verdict(status: &Value, generation: u64) -> Option<Result<Verdict>> {
    let (number, matched) = match status {
        Value::Int(number) => (*number, true),
        Value::Text(text) => (std::str::from_utf8(text).ok()?.parse().ok()?, false),
        _ => return None,
    };
    Some(match number {
        UNKNOWN_STATUS => Ok(Verdict::Unknown),
        0 => Ok(Verdict::Unchanged { matched }),
        1.. => {
            let revision = u64::try_from(number).ok()?;
            Ok(Verdict::Applied { position: Position { generation, revision }, matched })
        }
        _ => Ok(Verdict::Refused(Refusal::from_u8(u8::try_from(-number).ok()?)?)),
    })
}

/// Whether a write adds nothing, whatever it finds.
fn frees(write: &Write) -> bool {
    let op = |op: &Op| matches!(op, Op::Delete { .. } | Op::Remove { .. } | Op::Expire);
    match write {
        Write::One { op: one, .. } => op(one),
        Write::Clear | Write::ClearIf(..) | Write::Destroy => true,
        Write::Txn(txn) => txn.then.iter().chain(&txn.otherwise).all(|(_, one)| op(one)),
    }
}
