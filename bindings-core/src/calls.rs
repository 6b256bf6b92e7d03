//! The calls of one event loop: begun on its thread, answered there, and what is to be known of each when its answer
//! comes.
//!
//! A call that is ready at once is answered at once, unless the loop is to have its turn: see [`pause`]. One that waits
//! is answered through the [`queue`](crate::queue), which the loop drains on the same thread: so no answer is met before
//! its call has been told to [`Calls::wait`].

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use foldhash::HashMap;
use parking_lot::Mutex;
use ponos::Result;

use crate::blocking::locked;
use crate::log;
use crate::loop_thread;
use crate::packed;
use crate::pause::{self, Late};
use crate::plain::{Object, Plain};
use crate::queue::Queue;
use crate::submit::{Cancel, Submitted, attempt};

/// Its answer has to come behind all earlier ones. Otherwise a handler could see another winner of a race than its replay.
const NEXT_ROUND: &str = "worker.next_round";

/// The calls of one event loop; `W` is who waits for one of them.
#[derive(Debug)]
pub struct Calls<W> {
    queue: Arc<Queue>,
    late: Mutex<Late>,
    waiting: Mutex<HashMap<u64, (Cancel, W)>>,
    last: AtomicU64,
    /// What gives them log records.
    listener: Mutex<Option<u64>>,
}

impl<W> Calls<W> {
    /// Calls whose answers ring `bell`, as [`Queue::new`] says.
    #[must_use]
    pub fn new(bell: impl Fn() + Send + Sync + 'static) -> Self {
        let (queue, late) = (Arc::new(Queue::new(bell)), Mutex::default());
        Self { queue, late, waiting: Mutex::default(), last: AtomicU64::new(0), listener: Mutex::default() }
    }

    /// Begins the operation of this name on an object, under a number of its own.
    pub fn begin(&self, on: &Object, op: &str, args: Vec<Plain>) -> (u64, Submitted) {
        let call = self.last.fetch_add(1, Ordering::Relaxed) + 1;
        let queue = self.queue.clone();
        loop_thread::mark();
        match locked(|| attempt(on, op, args, move |result| queue.done(call, result))) {
            (Submitted::Ready(result), true) if op == NEXT_ROUND || pause::begins() => {
                if self.late.lock().add((call, result)) {
                    self.queue.ring();
                }
                (call, Submitted::Pending(Cancel::default()))
            }
            (pending @ Submitted::Pending(_), _) if op == NEXT_ROUND => {
                self.late.lock().keep_behind(call);
                (call, pending)
            }
            (submitted, _) => (call, submitted),
        }
    }

    /// As [`Calls::begin`], with the name of the operation and its arguments packed, among which `object` gives the object for
    /// a number.
    pub fn begin_packed(&self, on: &Object, call: &[u8], object: impl Fn(u64) -> Object) -> (u64, Submitted) {
        match packed::unpack_call(call, object) {
            Ok((op, args)) => self.begin(on, op, args),
            Err(error) => (0, Submitted::Ready(Err(error))),
        }
    }

    /// Remembers who waits for a call; returns how many calls wait now.
    pub fn wait(&self, call: u64, cancel: Cancel, who: W) -> usize {
        let mut waiting = self.waiting.lock();
        waiting.insert(call, (cancel, who));
        waiting.len()
    }

    /// Ends a call, if it still waits: its answer comes at once, and until then it counts as waiting. A write may still be
    /// applied.
    pub fn cancel(&self, call: u64) {
        if let Some((cancel, _)) = self.waiting.lock().get(&call) {
            cancel.cancel();
        }
    }

    /// Ends a call whose answer nobody wants any more: it comes to nobody.
    pub fn forget(&self, call: u64) {
        // What goes is dropped without the lock: it may run code of the host.
        let waiting = self.waiting.lock().remove(&call);
        if let Some((cancel, _)) = waiting {
            cancel.cancel();
        }
    }

    /// What has come: the number of each call, who waits for it, if still somebody does, and its result; log records
    /// under 0.
    pub fn drain(&self) -> impl Iterator<Item = (u64, Option<W>, Result<Plain>)> {
        let (mut answers, mut late) = (self.queue.drain(), self.late.lock());
        late.hold_back(&mut answers);
        answers.extend(late.turn());
        if !late.is_empty() {
            self.queue.ring();
        }
        drop(late);
        answers.into_iter().map(|(call, result)| {
            let waiting = self.waiting.lock().remove(&call);
            (call, waiting.map(|(_, who)| who), result)
        })
    }

    /// Has log records up to this level come with the answers, in place of those before, or none; says whether there is such a
    /// level.
    pub fn listen(&self, level: Option<&str>) -> bool {
        let queue = self.queue.clone();
        let begun = level.map(|level| log::listen(level, move |record| queue.log(record)));
        if begun != Some(None) {
            let before = std::mem::replace(&mut *self.listener.lock(), begun.flatten());
            before.into_iter().for_each(log::stop);
        }
        begun != Some(None)
    }

    /// How many calls wait.
    pub fn waiting(&self) -> usize {
        self.waiting.lock().len()
    }

    /// Shows who waits, unless that is changing: for a garbage collector.
    ///
    /// # Errors
    /// The first one of `visit`.
    pub fn visit<E>(&self, mut visit: impl FnMut(&W) -> Result<(), E>) -> Result<(), E> {
        let waiting = self.waiting.try_lock();
        waiting.map_or(Ok(()), |waiting| waiting.values().try_for_each(|(_, who)| visit(who)))
    }

    /// Cancels what waits, and takes nothing more: the loop is gone.
    pub fn close(&self) {
        self.listen(None);
        self.queue.close();
        let late = std::mem::take(&mut *self.late.lock());
        drop(late);
        let waiting = std::mem::take(&mut *self.waiting.lock());
        waiting.values().for_each(|(cancel, _)| cancel.cancel());
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;
    use crate::submit::tests::{ask, map};

    #[test]
    fn an_answer_finds_who_waits_unless_the_call_is_forgotten() {
        let (ring, rung) = mpsc::sync_channel(8);
        let (calls, map) = (Calls::new(move || ring.try_send(()).unwrap_or_default()), map("calls"));
        let begin = |who| match calls.begin(&map, "map.wait_for", vec![Plain::Int(1)]) {
            (call, Submitted::Pending(cancel)) => (call, calls.wait(call, cancel, who)),
            other => panic!("ready: {other:?}"),
        };
        let ((first, one), (second, two)) = (begin("first"), begin("second"));
        assert_eq!((one, two, calls.waiting()), (1, 2, 2));
        let (third, _) = begin("third");
        let ended = |call| {
            rung.recv().expect("the bell");
            let ended: Vec<_> =
                calls.drain().map(|(call, who, result)| (call, who, result.is_err())).collect();
            assert_eq!((ended.len(), ended[0].0, ended[0].2), (1, call, true));
            ended[0].1
        };
        calls.forget(second);
        calls.forget(second);
        assert_eq!((calls.waiting(), ended(second)), (2, None));
        calls.cancel(third);
        assert_eq!((calls.waiting(), ended(third), calls.waiting()), (2, Some("third"), 1));
        ask(&map, "map.set", ["k".into(), "v".into()]);
        rung.recv().expect("the bell");
        let done: Vec<_> = calls.drain().map(|(call, who, result)| (call, who, result.is_ok())).collect();
        assert_eq!(done, [(first, Some("first"), true)]);
    }

    #[test]
    fn a_packed_call_begins_with_the_name_of_its_operation() {
        let (calls, map) = (Calls::<()>::new(|| ()), map("calls-packed"));
        let begin = |values: Vec<Plain>| {
            let mut packed = Vec::new();
            values.into_iter().for_each(|value| packed::pack(value, &mut packed, &mut |_| 0));
            calls.begin_packed(&map, &packed, |_| Object::Nothing).1
        };
        let found = begin(vec!["map.contains".into(), "k".into()]);
        assert!(matches!(found, Submitted::Ready(Ok(Plain::Bool(false)))), "{found:?}");
        for torn in [vec![], vec![Plain::Nil]] {
            assert!(matches!(begin(torn), Submitted::Ready(Err(_))));
        }
    }

    #[test]
    fn levels_of_log_records_are_known_or_not() {
        let calls = Calls::<()>::new(|| ());
        assert!(calls.listen(Some("info")) && calls.listen(Some("debug")));
        assert!(!calls.listen(Some("loud")), "the one before goes on");
        assert!(calls.listener.lock().is_some());
        calls.close();
        assert!(calls.listener.lock().is_none());
    }

    #[test]
    fn what_waits_at_the_end_is_forgotten() {
        let (calls, map) = (Calls::new(|| ()), map("calls-closed"));
        let (call, Submitted::Pending(cancel)) = calls.begin(&map, "map.wait_for", vec![Plain::Int(1)])
        else {
            panic!("ready")
        };
        calls.wait(call, cancel, ());
        assert_eq!(calls.visit(|()| Err("one")), Err("one"));
        calls.close();
        assert_eq!((calls.waiting(), calls.drain().count()), (0, 0));
    }

    #[test]
    fn what_is_ready_at_once_is_answered_at_once_after_a_turn_and_through_the_queue_when_one_is_due() {
        let (ring, rung) = mpsc::sync_channel(8);
        let (calls, map) = (Calls::new(move || ring.try_send(()).unwrap_or_default()), map("calls-ready"));
        let set = || calls.begin(&map, "map.set", vec!["k".into(), "v".into()]);
        // The loop of this thread had no turn yet. Later, the machine may take its time between a turn and a call.
        let mut turns = 0;
        while let (call, Submitted::Pending(cancel)) = set() {
            calls.wait(call, cancel, ());
            rung.recv().expect("the bell");
            let done: Vec<_> = calls.drain().map(|(call, who, result)| (call, who, result.is_ok())).collect();
            assert_eq!(done, [(call, Some(()), true)]);
            turns += 1;
        }
        assert!((1..100).contains(&turns), "{turns}");
    }
}
