//! Messages that wait for a connection: requests go before repair.
//!
//! Guarantees: repair takes no room from requests, and a request waits behind [`REPAIR`] bytes of it and one more message in each frame
//! at most. Repair does not starve: each frame has some, if any waits.

use tokio::sync::mpsc;

use super::QUEUE;
use super::convert::size;
use crate::model::ring::message::{Body, Message};

/// About how many bytes of requests a frame has, and how many of repair.
pub(super) const REQUESTS: usize = 1 << 20;
const REPAIR: usize = 64 << 10;

pub(super) struct Sender {
    requests: mpsc::Sender<Message>,
    repair: mpsc::Sender<Message>,
}

pub(super) struct Receiver {
    requests: mpsc::Receiver<Message>,
    repair: mpsc::Receiver<Message>,
}

pub(super) fn new() -> (Sender, Receiver) {
    let (requests, repair) = (mpsc::channel(QUEUE), mpsc::channel(QUEUE));
    (Sender { requests: requests.0, repair: repair.0 }, Receiver { requests: requests.1, repair: repair.1 })
}

impl Sender {
    /// Queues a message, or drops it if too many of its class wait.
    pub(super) fn send(&self, message: Message) {
        let queue = match message.body {
            Body::Pull(_) | Body::Records(_) | Body::Offer(..) | Body::Taken(..) => &self.repair,
            _ => &self.requests,
        };
        let _ = queue.try_send(message);
    }
}

impl Receiver {
    /// Waits for the messages of the next frame; none if the sender is gone.
    pub(super) async fn batch<T: From<Message>>(&mut self, is_lone: impl Fn() -> bool) -> Option<Vec<T>> {
        let (request, repair) = tokio::select! {
            biased;
            first = self.requests.recv() => (Some(first?), None),
            first = self.repair.recv() => (None, Some(first?)),
        };
        // Those who are about to send something more get their turn first: then it shares the frame.
        if !is_lone() {
            tokio::task::yield_now().await;
        }
        let mut batch = Vec::new();
        for (mut first, queue, room) in
            [(request, &mut self.requests, REQUESTS), (repair, &mut self.repair, REPAIR)]
        {
            batch.reserve(usize::from(first.is_some()) + queue.len());
            fill(&mut batch, room, || first.take().or_else(|| queue.try_recv().ok()));
        }
        Some(batch)
    }

    pub(super) fn clear(&mut self) {
        while self.requests.try_recv().is_ok() || self.repair.try_recv().is_ok() {}
    }

    pub(super) fn is_closed(&self) -> bool {
        self.requests.is_closed()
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
    use super::*;
    use crate::model::ring::message::Round;
    use crate::model::ring::stamp::Stamp;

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
