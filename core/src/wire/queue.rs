//! Messages that wait for a connection, in three classes: heartbeats and votes go first, then requests, then repair.
//!
//! Guarantees: no class takes room from another, and each frame has some of every class that waits. So a heartbeat goes out with the next
//! frame, a request waits behind [`REPAIR`] bytes of repair and one more message in each frame at most, and repair does not starve.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::sync::mpsc;

use super::QUEUE;
use super::convert::size;
use crate::model::ring::message::{Body, Message};

/// About how many bytes a frame has of heartbeats and votes, of requests, and of repair.
const CONTROL: usize = 1 << 20;
pub(super) const REQUESTS: usize = 1 << 20;
const REPAIR: usize = 64 << 10;

/// How many bytes of a class may wait, and one more message: so a value of any size gets through.
const BYTES: usize = 64 << 20;

/// One end of the queue of a class.
struct Class<T> {
    messages: T,
    /// How many bytes wait.
    bytes: Arc<AtomicUsize>,
}

pub(super) struct Sender([Class<mpsc::Sender<Message>>; 3]);

pub(super) struct Receiver([Class<mpsc::Receiver<Message>>; 3]);

pub(super) fn new() -> (Sender, Receiver) {
    let [control, requests, repair] = [(); 3].map(|()| {
        let ((sender, receiver), bytes) = (mpsc::channel(QUEUE), Arc::<AtomicUsize>::default());
        (Class { messages: sender, bytes: bytes.clone() }, Class { messages: receiver, bytes })
    });
    (Sender([control.0, requests.0, repair.0]), Receiver([control.1, requests.1, repair.1]))
}

impl Sender {
    /// Queues a message, or drops it if too much of its class waits.
    pub(super) fn send(&self, message: Message) {
        let [control, requests, repair] = &self.0;
        let class = match message.body {
            Body::Beat(_)
            | Body::Prepare(_)
            | Body::Promise(..)
            | Body::Propose(..)
            | Body::Agree(_)
            | Body::Reject(_) => control,
            Body::Pull(_) | Body::Records(_) | Body::Offer(..) | Body::Taken(..) => repair,
            // Also views: each request of an older view is answered with one.
            _ => requests,
        };
        if class.bytes.load(Ordering::Relaxed) < BYTES
            && let Ok(place) = class.messages.try_reserve()
        {
            class.bytes.fetch_add(size(&message), Ordering::Relaxed);
            place.send(message);
        }
    }
}

impl Class<mpsc::Receiver<Message>> {
    /// Takes the message that was received already, or else the next one that waits.
    fn take(&mut self, received: Option<Message>) -> Option<Message> {
        let message = received.or_else(|| self.messages.try_recv().ok())?;
        self.bytes.fetch_sub(size(&message), Ordering::Relaxed);
        Some(message)
    }
}

impl Receiver {
    /// Waits for the messages of the next frame; none if the sender is gone.
    pub(super) async fn batch<T: From<Message>>(&mut self, is_lone: impl Fn() -> bool) -> Option<Vec<T>> {
        let [control, requests, repair] = &mut self.0;
        let (at, first) = tokio::select! {
            biased;
            first = requests.messages.recv() => (1, first),
            first = control.messages.recv() => (0, first),
            first = repair.messages.recv() => (2, first),
        };
        // Counted at once: the connection may end while this task yields.
        let mut first = Some(self.0[at].take(Some(first?))?);
        // Those who are about to send something more get their turn first: then it shares the frame.
        if !is_lone() {
            tokio::task::yield_now().await;
        }
        let mut batch =
            Vec::with_capacity(1 + self.0.iter().map(|class| class.messages.len()).sum::<usize>());
        for (number, (class, room)) in self.0.iter_mut().zip([CONTROL, REQUESTS, REPAIR]).enumerate() {
            fill(&mut batch, room, || first.take_if(|_| number == at).or_else(|| class.take(None)));
        }
        Some(batch)
    }

    pub(super) fn clear(&mut self) {
        for class in &mut self.0 {
            while class.take(None).is_some() {}
        }
    }

    pub(super) fn is_closed(&self) -> bool {
        self.0[0].messages.is_closed()
    }
}

/// Adds messages to those of a frame, until they have `room` bytes or there are no more.
pub(super) fn fill<T: From<Message>>(
    batch: &mut Vec<T>,
    mut room: usize,
    mut next: impl FnMut() -> Option<Message>,
) {
    while room > 0
        && let Some(message) = next()
    {
        room = room.saturating_sub(size(&message));
        batch.push(message.into());
    }
}

#[cfg(test)]
mod tests {
    use super::super::convert::tests::messages;
    use super::*;
    use crate::model::ring::message::Round;
    use crate::model::ring::record::Record;
    use crate::model::ring::stamp::{Stamp, Version};

    fn large_write(bytes: usize) -> Message {
        let record = Record::plain(Version::default(), Some(vec![0; bytes].into()), None);
        let body = Body::Write(Round { request: 1, round: 1 }, "key".into(), record);
        Message { view: None, stamp: Stamp::at(0), body }
    }

    #[tokio::test]
    async fn heartbeats_and_votes_overtake_a_full_queue() {
        let (sender, mut receiver) = new();
        let write = large_write(1_000);
        (0..=QUEUE).for_each(|_| sender.send(write.clone()));
        let is_urgent = |message: &Message| {
            use Body::{Agree, Beat, Prepare, Promise, Propose, Reject};
            matches!(message.body, Beat(_) | Prepare(_) | Promise(..) | Propose(..) | Agree(_) | Reject(_))
        };
        let urgent: Vec<Message> = messages().into_iter().filter(is_urgent).collect();
        urgent.iter().for_each(|message| sender.send(message.clone()));
        let batch: Vec<Message> = receiver.batch(|| false).await.expect("messages wait");
        assert_eq!(batch.iter().take_while(|message| is_urgent(message)).count(), urgent.len());
        assert!(batch.len() > urgent.len(), "requests share the frame");
    }

    #[tokio::test]
    async fn the_bytes_that_wait_are_limited_and_their_room_comes_back() {
        let (sender, mut receiver) = new();
        let write = large_write(BYTES / 4);
        let waiting = |receiver: &Receiver| receiver.0[1].messages.len();
        let flood = || (0..10).for_each(|_| sender.send(write.clone()));
        flood();
        assert_eq!(waiting(&receiver), 4);
        assert_eq!(receiver.batch::<Message>(|| false).await.expect("messages wait").len(), 1);
        flood();
        assert_eq!(waiting(&receiver), 4);
        receiver.clear();
        sender.send(large_write(BYTES + 1));
        assert_eq!(waiting(&receiver), 1, "a single message may be larger");
    }

    #[tokio::test]
    async fn requests_overtake_repair_and_do_not_starve_it() {
        let (sender, mut receiver) = new();
        for body in [Body::Taken(Vec::new(), 0), Body::Written(Round { request: 1, round: 1 })] {
            let message = Message { view: None, stamp: Stamp::at(0), body };
            (0..QUEUE).for_each(|_| sender.send(message.clone()));
        }
        let batch: Vec<Message> = receiver.batch(|| false).await.expect("messages wait");
        let (requests, repair) = batch.split_at(QUEUE);
        assert!(requests.iter().all(|message| matches!(message.body, Body::Written(_))));
        assert_eq!(repair.iter().map(size).sum::<usize>(), REPAIR);
    }
}
