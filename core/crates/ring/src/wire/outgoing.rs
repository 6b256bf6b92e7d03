//! The frames that one connection sends: the messages that wait, and now and then an introduction.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::{Stream, StreamExt, stream};
use ponos_base::time::{self, Instant};

use super::Shared;
use super::frame::Frame;
use super::queue::{Batches, Queue};

/// How often a peer says again where it is, and passes on the addresses that are new.
const TELL: Duration = Duration::from_secs(1);

struct Outgoing {
    shared: Arc<Shared>,
    batches: Batches,
    introduced: Instant,
    /// The version of the directory that the other end has.
    told: u64,
}

impl Outgoing {
    fn introduction(&mut self) -> Frame {
        self.introduced = time::now();
        let (address, known) =
            (self.shared.settings.address.clone(), self.shared.directory.lock().updates(&mut self.told));
        Frame { is_client: address.is_empty(), address, known, ..self.shared.frame(Vec::new()) }
    }

    async fn next(mut self) -> Option<(Frame, Self)> {
        let messages = self.batches.next(|| self.shared.has_lone_call.load(Ordering::Relaxed)).await;
        let frame = if time::since(self.introduced) >= TELL {
            Frame { messages, ..self.introduction() }
        } else {
            self.shared.frame(messages)
        };
        Some((frame, self))
    }
}

/// The frames for the messages of a queue. The first one is an introduction.
pub(super) fn frames(shared: Arc<Shared>, queue: Arc<Queue>) -> impl Stream<Item = Frame> {
    let mut outgoing = Outgoing { shared, batches: Batches::new(queue), introduced: time::now(), told: 0 };
    stream::iter([outgoing.introduction()]).chain(stream::unfold(outgoing, Outgoing::next))
}
