//! Group commit: requests for one object that meet on their way share a call, a message and a log entry.
//!
//! A request that finds no call under way is sent at once. Beside one a second departs when a third of all callers
//! wait; all others wait for the next to return. So while the server does one third, the next is on its way to it, and
//! the last is with its callers. There is no timer: under load batches grow by themselves, and one caller never waits
//! for another.
//!
//! A batch that is refused because its primary changes goes back to the front of the queue, so requests keep their order.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use ponos_base::rt::take_blocking_permit;
use ponos_base::time::{self, Instant};
use ponos_base::url::Callers;
use ponos_model::error::{Error, Result};
use ponos_net::lending::lone_calls::{MAX_ANSWER_WAIT, MAX_BLOCKING_ANSWER_WAIT};
use tokio::sync::oneshot;

use super::args::Args;
use super::backpressure::{self, Permit};
use super::caller_count::CallerCount;
use super::connection::link::{Link, ScriptCall, closed_meanwhile};
use super::connection::node::Role;
use super::resp::Value;
use super::script::{self, Script};

/// How many calls of one object are under way at once.
const FLYING: usize = 2;
/// From how many callers on that are far it is one: each answer finds a thread to wake, and fewer answers wake fewer.
const MANY: usize = 9;
/// The request size from which [`MANY`] does not apply: copying and hashing cost more than waking a thread.
const LARGE: usize = 4 << 10;
/// The most [work](BatchKind::work) of one call: it takes the server about a millisecond.
const BATCH: usize = 256;
/// The most bytes of one call, unless a single request has more.
const BYTES: usize = 1 << 20;

/// What travels in calls that are shared: requests of one kind for one object.
pub(super) trait BatchKind: Send + Sync + 'static {
    /// What is asked for.
    type Request: Send;
    /// What becomes of it.
    type Verdict: Send;
    /// Which script does a batch.
    type ScriptKind: Copy + Send;
    /// What subscribers are notified of.
    type Notification;

    /// About how many bytes a request takes.
    fn size(request: &Self::Request) -> usize;

    /// About how much time a request takes the server; a write to a map is 1.
    fn work(_request: &Self::Request) -> usize {
        1
    }

    /// Into how many calls the callers of such requests are divided. If the server takes longer for a request than its caller, two keep it
    /// busy, and it has fewer calls to begin.
    fn calls(_request: &Self::Request) -> usize {
        3
    }

    /// Whether a request shares its call with no other.
    fn alone(_request: &Self::Request) -> bool {
        false
    }

    /// The keys of all its scripts.
    fn keys(&self) -> &[Vec<u8>];

    /// The script of a form.
    fn script(form: Self::ScriptKind) -> &'static Script;

    /// Packs a batch: which form it has, and the arguments.
    fn pack(&self, requests: &[&Self::Request]) -> (Self::ScriptKind, Args);

    /// What the answer says; `None` if it makes no sense.
    fn unpack(
        &self,
        form: Self::ScriptKind,
        answer: Value,
        requests: &[&Self::Request],
    ) -> Option<Result<Done<Self>>>;

    /// Notes a verdict in the receipt of the object, unless [`BatchKind::unpack`] does.
    fn acknowledged(&self, _request: &Self::Request, _verdict: &Self::Verdict) {}

    /// Notifies subscribers, before any caller gets its verdict.
    fn tell(&self, notification: Self::Notification);
}

/// What a call has done.
pub(super) struct Done<F: BatchKind + ?Sized> {
    /// For others, if anything changed.
    pub(super) notification: Option<F::Notification>,
    /// One for each request.
    pub(super) verdicts: Vec<Result<F::Verdict>>,
}

/// The requests for one object on their way to the server.
pub(super) struct Batcher<F: BatchKind> {
    link: Arc<Link>,
    pub(super) kind: F,
    queue: Mutex<Queue<F>>,
}

struct Queue<F: BatchKind> {
    waiting: VecDeque<Waiting<F>>,
    flying: usize,
    /// How many callers have given up since those were last let go.
    left: usize,
    count: CallerCount,
    /// Whether the callers are on other threads.
    far: bool,
    /// How many requests have come.
    arrived: u64,
    /// How many calls in a row were refused because the primary changes,
    refusals: u32,
    /// and whether the next one waits for the end of a pause.
    is_paused: bool,
    /// Whether a thread has taken a batch and not written it yet. The next one waits for that, or it could overtake.
    is_departing: bool,
}

/// A caller that may give up: what it wanted is let go soon after.
struct Leaving<'a, F: BatchKind>(&'a Batcher<F>);

impl<F: BatchKind> Drop for Leaving<'_, F> {
    fn drop(&mut self) {
        let mut queue = self.0.queue.lock();
        queue.left += 1;
        // Not each time: a thousand callers that give up at once would cost a million steps.
        if queue.left > 16 && queue.left * 2 > queue.waiting.len() {
            queue.left = 0;
            let before = queue.waiting.len();
            queue.waiting.retain(|waiting| !waiting.answer.is_closed());
            let gone = before - queue.waiting.len();
            queue.count.settle(gone);
        }
    }
}

/// A request, and where its verdict goes.
struct Waiting<F: BatchKind> {
    request: F::Request,
    /// Its place in the order of arrival.
    number: u64,
    /// See [`Link::last_attempt`].
    last_attempt: Option<Instant>,
    #[expect(dead_code, reason = "held, not read")]
    permit: Permit,
    answer: oneshot::Sender<Result<F::Verdict>>,
}

impl<F: BatchKind> Batcher<F> {
    pub(super) fn new(link: Arc<Link>, kind: F) -> Arc<Self> {
        let queue = Queue {
            waiting: VecDeque::new(),
            flying: 0,
            left: 0,
            arrived: 0,
            refusals: 0,
            is_paused: false,
            is_departing: false,
            count: CallerCount::default(),
            far: matches!(link.servers.callers, Callers::Far(_)),
        };
        Arc::new(Self { link, kind, queue: Mutex::new(queue) })
    }

    /// Sends a request with the next call.
    pub(super) async fn send(self: &Arc<Self>, request: F::Request) -> Result<F::Verdict> {
        self.link.connected().await?;
        let permit = backpressure::or_full(self.link.servers.backpressure.enter(F::size(&request)))?;
        let (answer, verdict) = oneshot::channel();
        let leaving = Leaving(self);
        let (next, alone) = {
            let mut queue = self.queue.lock();
            queue.arrived += 1;
            let (number, last_attempt) = (queue.arrived, self.link.last_attempt());
            queue.waiting.push_back(Waiting { request, number, last_attempt, permit, answer });
            queue.count.request();
            let next = queue.next_batch();
            (next, queue.count.is_alone())
        };
        let close = alone && self.link.servers.lone_calls.is_close();
        let is_blocking = take_blocking_permit();
        let reading = self.link.reading(alone, close || is_blocking);
        // After a pause a caller is in no hurry: subscribers get the change first.
        self.call(next, alone && !close);
        if let Some(reading) = reading {
            let patience = if is_blocking { MAX_BLOCKING_ANSWER_WAIT } else { MAX_ANSWER_WAIT };
            self.link.servers.lone_calls.kept(reading.until(patience, close, || !verdict.is_empty()));
        }
        let verdict = verdict.await.unwrap_or_else(|_| Err(closed_meanwhile()));
        std::mem::forget(leaving);
        if alone {
            self.link.servers.lone_calls.answered();
        }
        verdict
    }

    /// Makes the next call, on the thread of whoever found that there is one to make: the first of its callers, or
    /// the task that reads the answer to the call before.
    fn call(self: &Arc<Self>, mut batch: Vec<Waiting<F>>, mut notifies_first: bool) {
        while !batch.is_empty() {
            self.transmit(batch, true, std::mem::take(&mut notifies_first));
            let mut queue = self.queue.lock();
            queue.is_departing = false;
            batch = queue.next_batch();
        }
    }

    fn transmit(self: &Arc<Self>, batch: Vec<Waiting<F>>, is_known: bool, notifies_first: bool) {
        let ((form, args), batcher) = (self.kind.pack(&requests(&batch)), self.clone());
        let call = ScriptCall { script: F::script(form), is_known, keys: self.kind.keys(), args: &args };
        self.link.send(call, notifies_first, move |answer| match answer {
            Err(error) if is_known && script::unknown(&error) => {
                batcher.transmit(batch, false, notifies_first);
            }
            Err(error) if batcher.link.repeats(&error) => batcher.put_back(batch, &error),
            answer => {
                let unexpected_reply =
                    || Err(Error::internal("the script gave an unexpected answer").with_maybe_applied(true));
                let read = |answer| batcher.kind.unpack(form, answer, &requests(&batch));
                let done = answer.and_then(|answer| read(answer).unwrap_or_else(unexpected_reply));
                batcher.finish(batch, done);
            }
        });
    }

    /// Has a refused batch sent again after a pause. Requests whose time is over get the error.
    fn put_back(self: &Arc<Self>, batch: Vec<Waiting<F>>, error: &Error) {
        let (mut queue, now) = (self.queue.lock(), Some(time::now()));
        queue.flying -= 1;
        for waiting in batch.into_iter().rev() {
            let permit = queue.waiting.partition_point(|other| other.number < waiting.number);
            queue.waiting.insert(permit, waiting);
        }
        let late = queue.waiting.partition_point(|waiting| waiting.last_attempt <= now);
        let late: Vec<_> = queue.waiting.drain(..late).collect();
        queue.count.settle(late.len());
        let (was_paused, refusals) = (std::mem::replace(&mut queue.is_paused, true), queue.refusals);
        queue.refusals = refusals.saturating_add(1);
        drop(queue);
        late.into_iter().for_each(|waiting| drop(waiting.answer.send(Err(error.again()))));
        if !was_paused {
            self.link.servers.spawn(self.clone().resume(refusals));
        }
    }

    async fn resume(self: Arc<Self>, refusals: u32) {
        self.link.pause(Role::Commands, refusals).await;
        let next = {
            let mut queue = self.queue.lock();
            queue.is_paused = false;
            queue.next_batch()
        };
        self.call(next, false);
    }

    /// Goes on with the requests that came meanwhile, so that the server has work; then notifies subscribers, and gives
    /// each caller its verdict.
    fn finish(self: &Arc<Self>, batch: Vec<Waiting<F>>, done: Result<Done<F>>) {
        let next = {
            let mut queue = self.queue.lock();
            queue.flying -= 1;
            queue.refusals = 0;
            queue.count.settle(batch.len());
            queue.next_batch()
        };
        self.call(next, false);
        let verdicts = match done {
            Ok(Done { notification, verdicts }) => {
                notification.into_iter().for_each(|notification| self.kind.tell(notification));
                verdicts
            }
            Err(error) => batch.iter().map(|_| Err(error.again())).collect(),
        };
        for (waiting, verdict) in batch.into_iter().zip(verdicts) {
            if let Ok(verdict) = &verdict {
                self.kind.acknowledged(&waiting.request, verdict);
            }
            // The caller may have stopped waiting.
            drop(waiting.answer.send(verdict));
        }
    }
}

fn requests<F: BatchKind>(batch: &[Waiting<F>]) -> Vec<&F::Request> {
    batch.iter().map(|waiting| &waiting.request).collect()
}

impl<F: BatchKind> Queue<F> {
    /// The next call to make: at once if none is under way; beside another only if it is worth its while, or the
    /// first caller to come back would always travel alone.
    fn next_batch(&mut self) -> Vec<Waiting<F>> {
        let calls = self.waiting.front().map_or(0, |first| F::calls(&first.request));
        let worthwhile = self.flying == 0 || self.waiting.len() * calls >= self.count.callers();
        let is_large = self.waiting.front().is_some_and(|first| F::size(&first.request) >= LARGE);
        let most = if self.refusals > 0 || (self.far && self.count.callers() >= MANY && !is_large) {
            1
        } else {
            FLYING
        };
        if self.is_paused || self.is_departing || self.flying >= most || !worthwhile {
            return Vec::new();
        }
        let waited = self.waiting.len();
        let batch = self.take();
        // Those that nobody waits for any more go without.
        self.count.settle(waited - self.waiting.len() - batch.len());
        if !batch.is_empty() {
            self.flying += 1;
            self.is_departing = true;
            self.count.depart();
        }
        batch
    }

    /// The requests of the next call: those that came first, as many as fit.
    fn take(&mut self) -> Vec<Waiting<F>> {
        let (mut bytes, mut work) = (0, 0);
        let mut batch = Vec::with_capacity(self.waiting.len().min(BATCH));
        while let Some(next) = self.waiting.front() {
            let alone = F::alone(&next.request);
            bytes += F::size(&next.request);
            work += F::work(&next.request);
            if !batch.is_empty() && (alone || bytes > BYTES || work > BATCH) {
                break;
            }
            batch.extend(self.waiting.pop_front().filter(|waiting| !waiting.answer.is_closed()));
            if alone {
                break;
            }
        }
        batch
    }
}
