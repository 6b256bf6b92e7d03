//! Publishing in shared calls: which script does a batch of requests, what is sent, and what its answer means.

use std::sync::{Arc, Weak};

use ponos_engine::stream::StreamListener;
use ponos_model::error::Result;
use ponos_model::stream::log::{Fate, Item, Publish, Refusal, Retention, Verdict};
use ponos_model::stream::record::EventId;
use ponos_store::records::u64_at;

use crate::args::Args;
use crate::batcher::{BatchKind, Done};
use crate::connection::link::Link;
use crate::constants::{EXPECTS_LAST_FLAG, IS_RETRY_FLAG, MUST_EXIST_FLAG};
use crate::losses::Receipt;
use crate::names::StreamKeys;
use crate::resp::Value;
use crate::script::{APPEND, PUBLISH, Script};

/// What is published to one stream.
pub(crate) struct Publishes {
    link: Arc<Link>,
    /// Knows the last event of the stream.
    listener: Weak<dyn StreamListener>,
    keys: Vec<Vec<u8>>,
    receipt: Arc<Receipt>,
    names: StreamKeys,
}

/// Which script does a batch.
#[derive(Clone, Copy)]
pub(crate) enum ScriptKind {
    /// Events without conditions, ids or delays: most publishes. They are one request to the script.
    Plain,
    /// Any others.
    Any,
}

impl Publishes {
    pub(super) fn new(
        link: Arc<Link>,
        listener: Weak<dyn StreamListener>,
        keys: &StreamKeys,
        receipt: Arc<Receipt>,
    ) -> Self {
        Self { link, listener, keys: keys.all(), receipt, names: keys.clone() }
    }

    /// The arguments that all calls begin with.
    pub(super) fn head(&self, keep: &Retention) -> Args {
        let heard = self.listener.upgrade().map_or_else(EventId::default, |listener| listener.last());
        head(&self.names, keep, self.link.now(), heard)
    }
}

/// The first arguments of all calls: the channel, the codec, what is kept, the last event that is known here, the time.
pub(crate) fn head(keys: &StreamKeys, keep: &Retention, now: u64, heard: EventId) -> Args {
    let mut args = Args::of_object(&keys.channel, &keys.codec);
    let slack = keep.when_behind.slack().unwrap_or(0);
    args.push_numbers([keep.max_len, keep.max_bytes, keep.max_age, slack, heard.generation, heard.seq, now]);
    args
}

impl BatchKind for Publishes {
    type Request = (Publish, Retention);
    type Verdict = Verdict;
    type ScriptKind = ScriptKind;
    type Notification = ();

    fn size((request, _): &Self::Request) -> usize {
        request.items.iter().map(|item| item.record.packed().len() + item.dedup.len()).sum()
    }

    fn keys(&self) -> &[Vec<u8>] {
        &self.keys
    }

    fn script(form: ScriptKind) -> &'static Script {
        match form {
            ScriptKind::Plain => &APPEND,
            ScriptKind::Any => &PUBLISH,
        }
    }

    fn pack(&self, requests: &[&Self::Request]) -> (ScriptKind, Args) {
        // These limits apply only where the stream has none yet. A handle that names some is about to store them.
        let mut limits = requests.iter().map(|(_, keep)| *keep);
        let keep = limits.find(|keep| *keep != Retention::default()).unwrap_or_default();
        let mut args = self.head(&keep);
        if requests.iter().all(|(request, _)| is_plain(request)) {
            pack_plain(requests, &mut args);
            return (ScriptKind::Plain, args);
        }
        args.push_number(requests.len());
        requests.iter().for_each(|(request, _)| pack_request(request, &mut args));
        (ScriptKind::Any, args)
    }

    fn unpack(
        &self,
        form: ScriptKind,
        answer: Value,
        requests: &[&Self::Request],
    ) -> Option<Result<Done<Self>>> {
        let verdicts = match form {
            ScriptKind::Plain => plain_verdicts(&answer, requests)?,
            ScriptKind::Any => verdicts(&answer).filter(|verdicts| verdicts.len() == requests.len())?,
        };
        Some(Ok(Done { notification: None, verdicts: verdicts.into_iter().map(Ok).collect() }))
    }

    fn acknowledged(&self, (request, _): &Self::Request, verdict: &Verdict) {
        self.receipt.published(request, verdict);
    }

    fn tell(&self, (): ()) {}
}

fn is_plain(request: &Publish) -> bool {
    let conditions = request.expect_last.is_some() || request.if_exists || request.retry_after.is_some();
    !conditions && request.items.iter().all(|item| item.dedup.is_empty() && item.delay == 0)
}

fn pack_plain(requests: &[&(Publish, Retention)], args: &mut Args) {
    let items = || requests.iter().flat_map(|(request, _)| &*request.items);
    args.push_number(items().count());
    args.push_list(items().map(|item| &item.record.packed()[..]));
}

/// Adds a request to the arguments of `publish.lua`.
pub(crate) fn pack_request(request: &Publish, args: &mut Args) {
    let flag = |set: bool, flag: u8| if set { flag } else { 0 };
    let flags = flag(request.expect_last.is_some(), EXPECTS_LAST_FLAG)
        | flag(request.if_exists, MUST_EXIST_FLAG)
        | flag(request.retry_after.is_some(), IS_RETRY_FLAG);
    let after = request.retry_after.unwrap_or_default();
    let expected = request.expect_last.unwrap_or(0);
    let count = u32::try_from(request.items.len()).unwrap_or(u32::MAX);
    args.push_parts(&[
        &[flags],
        &expected.to_be_bytes(),
        &after.generation.to_be_bytes(),
        &after.seq.to_be_bytes(),
        &count.to_be_bytes(),
    ]);
    for Item { record, dedup, delay } in &*request.items {
        args.push(dedup.as_bytes());
        args.push_number(*delay);
        args.push(record.packed());
    }
}

/// The answer has the first number, or the refusal that meets all.
fn plain_verdicts(answer: &Value, requests: &[&(Publish, Retention)]) -> Option<Vec<Verdict>> {
    let Value::Text(answer) = answer else { return None };
    let generation = u64_at(answer, 0)?;
    let mut next = u64_at(answer, 8)?;
    if generation == 0 {
        let refusal = Refusal::from_u8(u8::try_from(next).ok()?)?;
        return Some(vec![Verdict::Refused(refusal); requests.len()]);
    }
    let verdict = |(request, _): &&(Publish, Retention)| {
        let first = next;
        next += request.items.len() as u64;
        Verdict::Done { generation, fates: (first..next).map(Fate::Appended).collect() }
    };
    Some(requests.iter().map(verdict).collect())
}

/// The answer has the generation, and a status for each request.
fn verdicts(answer: &Value) -> Option<Vec<Verdict>> {
    let Value::Array(answer) = answer else { return None };
    let [Value::Int(generation), statuses @ ..] = &answer[..] else { return None };
    let generation = u64::try_from(*generation).ok()?;
    statuses.iter().map(|status| verdict(generation, status)).collect()
}

/// The verdict on one request.
pub(crate) fn verdict(generation: u64, status: &Value) -> Option<Verdict> {
    let fate = |fate: &Value| match fate {
        Value::Int(0) => Some(Fate::Delayed),
        Value::Int(seq @ 1..) => Some(Fate::Appended(u64::try_from(*seq).ok()?)),
        Value::Int(known) => Some(Fate::Duplicate(u64::try_from(-1 - known).ok()?)),
        _ => None,
    };
    match status {
        Value::Int(refusal) => Some(Verdict::Refused(Refusal::from_u8(u8::try_from(*refusal).ok()?)?)),
        Value::Array(fates) => {
            Some(Verdict::Done { generation, fates: fates.iter().map(fate).collect::<Option<_>>()? })
        }
        _ => None,
    }
}
