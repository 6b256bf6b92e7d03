//! Replication barrier, for `confirm=replica`: holds the answers to writes until replicas have them.
//!
//! `WAIT` blocks its connection, so it has one of its own: leases must not wait behind it. It counts only the writes of that
//! connection, so a marker is written in front of it. A replica that has the marker has all that the server did before.
//! One barrier is under way at a time, for all writes that were answered before it was sent.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::retry;
use ponos_model::error::Result;

use super::mux::Mux;
use crate::answers::{Failure, Refusal};
use crate::args::Args;
use crate::resp::Value;
use crate::script::{MARKER, Target};

/// Gets the verdict on a write.
pub(crate) type Confirmed = Box<dyn FnOnce(Result<()>) + Send>;

/// A write that waits, with the spare key of its scope.
type WaitingWrite = (Bytes, Confirmed);

/// The barriers of one connection for commands.
pub(crate) struct Barrier {
    mux: Arc<Mux>,
    server: String,
    replicas: u64,
    wait: Vec<u8>,
    /// Whether the last barrier has found too few replicas.
    lacks_replicas: AtomicBool,
    /// The writes for the next barrier; `None` while none is under way.
    next: Mutex<Option<Vec<WaitingWrite>>>,
}

impl Barrier {
    /// Barriers over `mux` that wait for `replicas` replicas, with a timeout of `patience` milliseconds.
    pub(crate) fn new(mux: Arc<Mux>, server: String, replicas: u64, patience: u64) -> Arc<Self> {
        let wait = redis::cmd("WAIT").arg(replicas).arg(patience).get_packed_command();
        Arc::new(Self {
            mux,
            server,
            replicas,
            wait,
            lacks_replicas: AtomicBool::new(false),
            next: Mutex::default(),
        })
    }

    /// Calls `confirmed` when replicas have all that the server has done so far, or when they are too late.
    pub(crate) fn hold(self: &Arc<Self>, spare_key: Bytes, confirmed: Confirmed) {
        let mut next = self.next.lock();
        if let Some(next) = &mut *next {
            return next.push((spare_key, confirmed));
        }
        *next = Some(Vec::new());
        drop(next);
        self.send(vec![(spare_key, confirmed)]);
    }

    fn send(self: &Arc<Self>, writes: Vec<WaitingWrite>) {
        let marker = MARKER.command(false, Target::default(), &[writes[0].0.to_vec()], &Args::default());
        let (barrier, refusal) = (self.clone(), Arc::new(Mutex::new(None)));
        let found = refusal.clone();
        self.mux.send_pair(
            &marker,
            Box::new(move |answer| {
                if let Err(Failure::Refused(refusal)) = answer {
                    *found.lock() = Some(refusal);
                }
            }),
            &self.wait,
            Box::new(move |answer| barrier.finish(writes, refusal.lock().take(), answer)),
        );
    }

    fn finish(
        self: &Arc<Self>,
        mut writes: Vec<WaitingWrite>,
        marker: Option<Refusal>,
        count: Result<Value, Failure>,
    ) {
        let mut again = Vec::new();
        if marker.is_some() {
            // The slot of the marker may be moving, which says nothing about other scopes.
            let key = writes[0].0.clone();
            (writes, again) = writes.into_iter().partition(|(other, _)| *other == key);
        }
        let lacks = matches!(count, Ok(Value::Int(count)) if count < self.replicas.cast_signed());
        if !self.lacks_replicas.swap(lacks, Ordering::Relaxed) && lacks {
            ponos_engine::log!(
                warn,
                server = self.server,
                "too few replicas confirm writes: calls fail, and workers and sinks stand still"
            );
        }
        let why = match marker.map_or(count, |refusal| Err(Failure::Refused(refusal))) {
            Ok(Value::Int(count)) if count >= self.replicas.cast_signed() => None,
            Ok(Value::Int(count)) => {
                Some(format!("{count} of {} have it in time: {}", self.replicas, self.server))
            }
            Ok(_) => Some(format!("the answer to WAIT is no number: {}", self.server)),
            Err(failure) => Some(failure.error(&self.server).message().to_owned()),
        };
        {
            let mut next = self.next.lock();
            again.extend(next.take().unwrap_or_default());
            *next = (!again.is_empty()).then(Vec::new);
        }
        if !again.is_empty() {
            self.send(again);
        }
        for (_, confirmed) in writes {
            confirmed(why.as_ref().map_or(Ok(()), |why| Err(retry::unconfirmed(why))));
        }
    }
}
