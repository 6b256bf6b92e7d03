//! Messages that wait for a connection, in four classes: heartbeats and votes go first, then requests, then mail, then repair.
//!
//! Guarantees: no class takes capacity from another, and each frame has some of every class that waits. So a heartbeat goes out with the next
//! frame, a request waits behind [`MAIL`] and [`REPAIR`] bytes and one more message of each in a frame at most, and repair does not starve.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_ring_model::message::{Body, Message};

use super::QUEUE;
use super::convert::size;
use super::repeats::Repeats;

/// About how many bytes a frame has of heartbeats and votes, of requests, of mail, and of repair.
const CONTROL: usize = 1 << 20;
pub(super) const REQUESTS: usize = 1 << 20;
const MAIL: usize = 256 << 10;
const REPAIR: usize = 64 << 10;

/// How many bytes of a class may wait, and one more message: so a value of any size gets through.
const BYTES: usize = 64 << 20;

/// How long a message may wait for others if it is not urgent.
const SOON: Duration = Duration::from_millis(2);

/// When a message is sent. Messages of one class keep their order in any case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// With a frame of its own, if there is no other.
    Now,
    /// With the next frame, or after [`SOON`]. A frame costs far more than a message in it.
    Soon,
}

/// The messages for one address.
#[derive(Default)]
pub(super) struct Queue(Mutex<State>);

#[derive(Default)]
struct State {
    classes: [Class; 4],
    /// Whether the next frame has to go now.
    is_due: bool,
    /// Whether the connection has a timer for messages that are not urgent. Then they need not wake it.
    has_timer: bool,
    connection: Option<Waker>,
}

#[derive(Default)]
struct Class {
    messages: VecDeque<Message>,
    bytes: usize,
    /// Only while they wait here: the other peer may ignore a request, and then needs it again.
    repeats: Repeats,
}

impl Class {
    /// Consecutive mail becomes one packet, which costs its receiver far less.
    fn push(&mut self, mut message: Message) {
        if let Body::Mail(next) = &mut message.body
            && let Some(Message { body: Body::Mail(last), .. }) = self.messages.back_mut()
            && last.absorb(next)
        {
            self.bytes += next.bytes;
        } else {
            self.bytes += size(&message);
            self.messages.push_back(message);
        }
    }

    fn take(&mut self) -> Option<Message> {
        let message = self.messages.pop_front()?;
        self.bytes -= size(&message);
        self.repeats.remove(&message);
        Some(message)
    }
}

impl State {
    fn len(&self) -> usize {
        self.classes.iter().map(|class| class.messages.len()).sum()
    }
}

impl Queue {
    /// Queues a message, or drops it if too much of its class waits, or if it is large and waits already.
    pub(super) fn send(&self, message: Message, urgency: Urgency) {
        let mut state = self.0.lock();
        let [control, requests, mail, repair] = &mut state.classes;
        let class = match message.body.content() {
            Body::Beat(..)
            | Body::Prepare(_)
            | Body::Promise(..)
            | Body::Propose(..)
            | Body::Agree(_)
            | Body::Reject(_)
            | Body::Delivered(_) => control,
            // When a withdrawal is noted, the messages that were sent because of the announcement have arrived.
            Body::Mail(_) | Body::Announcements(_) | Body::Noted(_) => mail,
            Body::Pull(_) | Body::Records(_) | Body::Offer(..) | Body::Taken(..) => repair,
            // Also views: each request of an older view is answered with one.
            _ => requests,
        };
        // The round of an answer belongs to another coordinator.
        let is_repeat = |repeats: &mut Repeats| !message.body.is_answer() && !repeats.add(&message);
        if class.bytes >= BYTES || class.messages.len() >= QUEUE || is_repeat(&mut class.repeats) {
            return;
        }
        class.push(message);
        state.is_due |= urgency == Urgency::Now;
        let wakes = state.is_due || !state.has_timer;
        let connection = state.connection.take_if(|_| wakes);
        drop(state);
        connection.into_iter().for_each(Waker::wake);
    }

    /// Drops all messages, and frees their memory.
    pub(super) fn clear(&self) {
        *self.0.lock() = State::default();
    }

    /// Takes the messages of the next frame.
    fn take<T: From<Message>>(&self) -> Vec<T> {
        let mut state = self.0.lock();
        let mut batch = Vec::with_capacity(state.len());
        for (class, capacity) in state.classes.iter_mut().zip([CONTROL, REQUESTS, MAIL, REPAIR]) {
            fill(&mut batch, capacity, || class.take());
        }
        state.is_due = state.len() > 0;
        batch
    }
}

/// Takes the frames of one connection from a queue.
pub(super) struct Batches {
    queue: Arc<Queue>,
    timer: Option<BoxFuture<'static, ()>>,
}

impl Batches {
    pub(super) const fn new(queue: Arc<Queue>) -> Self {
        Self { queue, timer: None }
    }

    /// Waits for the messages of the next frame.
    pub(super) async fn next<T: From<Message>>(&mut self, is_lone: impl Fn() -> bool) -> Vec<T> {
        poll_fn(|context| self.poll_due(context)).await;
        // Those who are about to send something more get their turn first: then it shares the frame.
        if !is_lone() {
            tokio::task::yield_now().await;
        }
        self.queue.take()
    }

    /// The timer runs on when its messages have left with another frame: to set it for each of them would cost more.
    fn poll_due(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.queue.0.lock();
        if state.is_due {
            return Poll::Ready(());
        }
        let waits = state.len() > 0;
        if waits && self.timer.is_none() {
            self.timer = Some(Box::pin(time::sleep(SOON)));
        }
        let is_over = self.timer.take_if(|timer| timer.as_mut().poll(context).is_ready()).is_some();
        state.has_timer = self.timer.is_some();
        if waits && is_over {
            return Poll::Ready(());
        }
        state.connection = Some(context.waker().clone());
        Poll::Pending
    }
}

/// Adds messages to those of a frame, until they have `capacity` bytes or there are no more.
pub(super) fn fill<T: From<Message>>(
    batch: &mut Vec<T>,
    mut capacity: usize,
    mut next: impl FnMut() -> Option<Message>,
) {
    while capacity > 0
        && let Some(message) = next()
    {
        capacity = capacity.saturating_sub(size(&message));
        batch.push(message.into());
    }
}

#[cfg(test)]
mod tests {
    use super::super::convert_tests::messages;
    use super::Urgency::{Now, Soon};
    use super::*;
    use ponos_ring_model::data::record::Record;
    use ponos_ring_model::data::stamp::{Stamp, Version};
    use ponos_ring_model::message::Round;

    fn large_write(bytes: usize) -> Message {
        let record = Record::plain(Version::default(), Some(vec![0; bytes].into()), None);
        let body = Body::Write(Round { request: 1, round: 1 }, "key".into(), record);
        Message { view: None, stamp: Stamp::at(0), body }
    }

    fn new() -> (Arc<Queue>, Batches) {
        let queue = Arc::<Queue>::default();
        (queue.clone(), Batches::new(queue))
    }

    #[tokio::test]
    async fn heartbeats_and_votes_overtake_a_full_queue() {
        let (queue, mut batches) = new();
        let write = large_write(1_000);
        (0..=QUEUE).for_each(|_| queue.send(write.clone(), Now));
        let is_urgent = |message: &Message| {
            use Body::{Agree, Beat, Prepare, Promise, Propose, Reject};
            matches!(message.body, Beat(..) | Prepare(_) | Promise(..) | Propose(..) | Agree(_) | Reject(_))
        };
        let urgent: Vec<Message> = messages().into_iter().filter(is_urgent).collect();
        urgent.iter().for_each(|message| queue.send(message.clone(), Now));
        let batch: Vec<Message> = batches.next(|| false).await;
        assert_eq!(batch.iter().take_while(|message| is_urgent(message)).count(), urgent.len());
        assert!(batch.len() > urgent.len(), "requests share the frame");
    }

    #[tokio::test]
    async fn the_bytes_that_wait_are_limited_and_their_room_comes_back() {
        let (queue, mut batches) = new();
        let write = large_write(BYTES / 4);
        let of_request = |request| {
            let Body::Write(round, key, record) = write.body.clone() else { unreachable!() };
            Message { body: Body::Write(Round { request, ..round }, key, record), ..write }
        };
        let waiting = || queue.0.lock().len();
        let flood = || (0..10).for_each(|request| queue.send(of_request(request), Now));
        flood();
        assert_eq!(waiting(), 4);
        assert_eq!(batches.next::<Message>(|| false).await.len(), 1);
        flood();
        assert_eq!(waiting(), 4);
        queue.clear();
        queue.send(large_write(BYTES + 1), Now);
        assert_eq!(waiting(), 1, "a single message may be larger");
    }

    #[tokio::test]
    async fn a_large_write_is_queued_again_only_when_it_has_left() {
        let (queue, mut batches) = new();
        for _ in 0..2 {
            (0..3).for_each(|_| queue.send(large_write(100_000), Now));
            assert_eq!(queue.0.lock().len(), 1);
            batches.next::<Message>(|| true).await;
        }
    }

    #[tokio::test]
    async fn requests_overtake_repair_and_do_not_starve_it() {
        let (queue, mut batches) = new();
        for body in [Body::Taken(Vec::new(), 0), Body::Written(Round { request: 1, round: 1 })] {
            let message = Message { view: None, stamp: Stamp::at(0), body };
            (0..QUEUE).for_each(|_| queue.send(message.clone(), Now));
        }
        let batch: Vec<Message> = batches.next(|| false).await;
        let (requests, repair) = batch.split_at(QUEUE);
        assert!(requests.iter().all(|message| matches!(message.body, Body::Written(_))));
        assert_eq!(repair.iter().map(size).sum::<usize>(), REPAIR);
    }

    #[tokio::test(start_paused = true)]
    async fn what_is_not_urgent_leaves_with_the_next_frame_or_a_moment_later() {
        let (queue, mut batches) = new();
        let (frames, mut sent) = tokio::sync::mpsc::channel(10);
        let start = time::now();
        let connection = async move {
            loop {
                let batch: Vec<Message> = batches.next(|| true).await;
                frames.try_send((time::since(start).as_millis(), batch.len())).unwrap();
            }
        };
        let tasks = ponos_base::rt::Tasks::new().unwrap();
        tasks.spawn(connection);
        // Alone; before an urgent one; while the timer of that still runs; after the timer has found nothing.
        let sends =
            [(0, Soon), (10, Soon), (11, Now), (11, Soon), (20, Soon), (21, Now), (30, Soon), (40, Soon)];
        for (at, urgency) in sends {
            time::sleep_until(start + Duration::from_millis(at)).await;
            queue.send(large_write(1), urgency);
            tokio::task::yield_now().await;
        }
        let frames: Vec<_> = std::iter::from_fn(|| sent.try_recv().ok()).collect();
        assert_eq!(frames, [(2, 1), (11, 2), (12, 1), (21, 2), (32, 1)]);
    }
}
