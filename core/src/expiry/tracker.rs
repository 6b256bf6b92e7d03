//! A client's cache of an object's policy, and the alarms that follow from it.

use std::sync::Arc;

use parking_lot::Mutex;
use ponos_engine::{Alarm, Engine};
use ponos_model::alarm;
use ponos_model::error::Result;
use ponos_model::policy::{Policy, PolicyRecord};
use ponos_store::object::Object;

use super::ExpiryTask;

/// An alarm that is nearer may have been answered already, by a client whose clock is a little ahead.
const ALARM_MARGIN_MS: u64 = 50;

pub(crate) struct PolicyTracker {
    object: Object,
    engine: Arc<dyn Engine>,
    expiry_task: Arc<ExpiryTask>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    reading: Reading,
    /// The policy of the last incarnation that it has seen.
    last_policy: Option<Policy>,
    /// The time of the last alarm that it has set.
    alarm: u64,
}

/// One read of the policy.
#[derive(Clone, Copy, Default)]
pub(crate) struct Reading {
    /// 0 if the object did not exist.
    pub(crate) generation: u64,
    pub(crate) record: PolicyRecord,
    /// When the read was sent, by the engine's clock.
    pub(crate) at: u64,
}

impl PolicyTracker {
    pub(crate) fn new(object: Object, engine: Arc<dyn Engine>, expiry_task: Arc<ExpiryTask>) -> Self {
        Self { object, engine, expiry_task, state: Mutex::default() }
    }

    pub(super) fn name(&self) -> &str {
        self.object.name()
    }

    pub(crate) fn now(&self) -> u64 {
        self.engine.now()
    }

    pub(crate) fn reading(&self) -> Reading {
        self.state.lock().reading
    }

    /// Whether the object has a time to live, or had one when it was last seen.
    pub(crate) fn has_ttl(&self) -> bool {
        self.state.lock().last_policy.is_some_and(|policy| policy.ttl_ms().is_some())
    }

    pub(crate) fn has_seen_object(&self) -> bool {
        self.state.lock().last_policy.is_some()
    }

    /// Whether the object existed at the last read, and had no time to live.
    pub(crate) fn is_permanent(&self) -> bool {
        self.reading().generation > 0 && !self.has_ttl()
    }

    /// Takes in the generation and the record that a read has found. It was sent at the time `at`.
    pub(crate) fn learn(&self, found: Option<(u64, PolicyRecord)>, at: u64) {
        let (generation, record) = found.unwrap_or_default();
        let mut state = self.state.lock();
        state.reading = Reading { generation, record, at };
        if found.is_some() {
            state.last_policy = Some(record.policy);
        }
    }

    /// This client has destroyed the object.
    pub(crate) fn learn_end(&self) {
        let mut state = self.state.lock();
        state.reading = Reading::default();
        state.last_policy.get_or_insert_default();
    }

    /// Makes sure that an alarm leads to the deadline of the object, and to the expiry of an event that is published now.
    pub(crate) fn set_alarms(&self) {
        let record = self.reading().record;
        let of_events = record.policy.max_age_ms().map(|age| self.now() + age);
        if let Some(deadline) = record.deadline.into_iter().chain(of_events).min() {
            self.set_alarm(deadline);
        }
    }

    /// Sets an alarm for the end of a time to live, if there is one.
    pub(crate) fn set_alarm_in(&self, milliseconds: Option<u64>) {
        if let Some(milliseconds) = milliseconds {
            self.set_alarm(self.now() + milliseconds);
        }
    }

    /// An earlier alarm is enough, because its visit sets the next one.
    pub(crate) fn set_alarm(&self, deadline: u64) {
        let now = self.now();
        let earliest = now + ALARM_MARGIN_MS;
        let at = alarm::time_for(deadline.max(earliest), now);
        let mut state = self.state.lock();
        if !(earliest..=at).contains(&state.alarm) {
            state.alarm = at;
            self.expiry_task.set(Alarm { at, object: self.object.clone() });
        }
    }

    /// Stores the named settings, and has the engine remove what has expired.
    pub(crate) async fn maintain(&self, named: Policy) -> Result<()> {
        if let Some(due) = self.engine.maintain(self.object.clone(), named).await? {
            self.set_alarm(due);
        }
        Ok(())
    }

    /// Stores those of these settings that the object, or its declaration, lacks. Returns all that it has now.
    pub(crate) async fn fill_in(&self, settings: Policy) -> Result<Policy> {
        let record = self.engine.policy(self.object.clone()).await?;
        let wanted = record.policy.or(settings);
        if wanted != record.policy || record.is_due(self.now()) {
            self.maintain(wanted).await?;
        }
        Ok(wanted)
    }

    /// Has the engine remove what has expired. Returns `false` if it takes no writes of this client, which can still read.
    pub(crate) async fn expire(&self) -> Result<bool> {
        match self.maintain(Policy::default()).await {
            Err(error) if error.maybe_applied() => Err(error.with_maybe_applied(false)),
            outcome => Ok(outcome.is_ok()),
        }
    }
}
