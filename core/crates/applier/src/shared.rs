//! The state that a client's backend shares with its driver and its inserter.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_store::backend::Subscriber;
use tokio::sync::Notify;

use crate::client::bell::Bell;
use crate::client::inserter::Inserter;
use crate::client::job::Job;
use crate::clock::Clock;
use crate::server::{Mark, Server};

pub(crate) struct Shared {
    pub(crate) server: Arc<dyn Server>,
    pub(crate) bell: Arc<Bell>,
    pub(crate) subscriber: Arc<dyn Subscriber>,
    pub(crate) timeout: Duration,
    pub(crate) clock: Clock,
    pub(crate) jobs: Mutex<Vec<Job>>,
    pub(crate) has_new_listener: AtomicBool,
    /// It is set while the inserter is locked.
    pub(crate) is_closed: AtomicBool,
    /// It is locked before `jobs`.
    pub(crate) inserter: Mutex<Inserter>,
    pub(crate) wake_inserter: Notify,
    /// Whether the inserter has handed over its last job.
    pub(crate) is_inserter_done: AtomicBool,
    /// The newest commit at the last insert, until the driver takes it.
    pub(crate) head_at_insert: Mutex<Option<Mark>>,
    /// The server's run at the driver's last poll.
    pub(crate) run: AtomicU64,
    /// Whether the client has lately waited for the result of a task.
    pub(crate) awaits_results: AtomicBool,
}
