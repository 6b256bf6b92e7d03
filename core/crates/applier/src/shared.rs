//! The state that a client's backend shares with its driver.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_store::backend::Subscriber;

use crate::client::bell::Bell;
use crate::client::lane::Job;
use crate::clock::Clock;
use crate::server::Server;

pub(crate) struct Shared {
    pub(crate) server: Arc<dyn Server>,
    pub(crate) bell: Arc<Bell>,
    pub(crate) subscriber: Arc<dyn Subscriber>,
    pub(crate) timeout: Duration,
    pub(crate) clock: Clock,
    pub(crate) jobs: Mutex<Vec<Job>>,
    pub(crate) has_new_listener: AtomicBool,
    pub(crate) is_closed: AtomicBool,
}
