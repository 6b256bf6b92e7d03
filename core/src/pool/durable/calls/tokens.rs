//! Idempotency keys. A key depends only on what a repeat of its step shares with the original, also after the engine has lost writes.

use std::sync::atomic::Ordering;
use std::time::Duration;

use ponos_base::time;
use ponos_model::hash;
use ponos_pool_model::pool::checkpoint::MAX_CHECKPOINTS;
use ponos_pool_model::pool::durable::replay::events::Event;
use ponos_pool_model::pool::keys::{Fields, Key};
use ponos_pool_model::pool::task::TokenSeed;

use crate::pool::shared::members::is_before;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// For how long a worker relies on what it has read of the releases of the others.
const RELEASES_VALID_FOR: Duration = Duration::from_secs(10);

impl Job {
    /// A text that is the same for this name in all runs of this task, and for no other. Give it to another system as the idempotency
    /// key of a request inside [`Job::once`]. It has up to 32 ASCII characters.
    #[must_use]
    pub fn token_of(&self, name: &str) -> String {
        let name = self.first_name(name);
        let token = self.runner.token_of(&self.run, &name);
        let with_token = &mut self.run.durable.names.lock().with_token;
        if with_token.len() < MAX_CHECKPOINTS {
            with_token.insert(name);
        }
        token
    }

    /// The seed for the tokens of a child. `None` while a worker may run it that would not use the seed.
    pub(in crate::pool::durable) async fn seed_of_child(&self, name: &str, kind: &str) -> Option<TokenSeed> {
        let token = self.token_of(name);
        if self.runner.has_older_workers().await {
            return None;
        }
        // The child that replaces a forgotten one may have another input, so its steps are other requests.
        let is_of_child =
            |event: &&Event| matches!(event, Event::Delivered(delivery) if delivery.name == name);
        let is_repaired = self.run.journal().is_repaired();
        let earlier_children = if is_repaired {
            self.run.journal().replay.events().iter().filter(is_of_child).count()
        } else {
            0
        };
        Some(self.runner.new_seed(&Key::new().name(token).name(kind).number(earlier_children as u64)))
    }
}

impl Runner {
    pub(in crate::pool::durable) fn token_of(&self, run: &Run, name: &str) -> String {
        run.durable.has_used_token.store(true, Ordering::Relaxed);
        if let Some(seed) = run.token_seed() {
            return format!(
                "{:015x}-{:016x}",
                seed.hash >> 4,
                hash::stable(&Key::new().number(seed.hash).then(name))
            );
        }
        let pool = &self.pool.shared.id;
        let identity = Key::new().name(&pool.scope).name(&pool.name).name(&*run.task.id).then(name);
        format!("{:x}-{:016x}", run.task.head.order, hash::stable(&identity))
    }

    pub(in crate::pool::durable) fn new_seed(&self, source: &[u8]) -> TokenSeed {
        TokenSeed { hash: hash::stable(source), issued_at: self.pool.shared.engine.now(), end: 0 }
    }

    /// Whether the pool may have a worker that knows neither seeds nor carried messages.
    pub(in crate::pool::durable) async fn has_older_workers(&self) -> bool {
        let known = &self.supervisor.durable.has_older_workers;
        let last = *known.lock();
        if let Some((has_older, _)) = last.filter(|(_, read_at)| time::since(*read_at) < RELEASES_VALID_FOR) {
            return has_older;
        }
        let Ok(workers) = self.pool.shared.living_workers().await else {
            return last.is_some_and(|(has_older, _)| has_older);
        };
        let has_older = workers.iter().any(|worker| is_before(&worker.member, "0.5.0"));
        *known.lock() = Some((has_older, time::now()));
        has_older
    }
}

impl Run {
    /// The seed of its round, or else that from its parent.
    pub(in crate::pool::durable) fn token_seed(&self) -> Option<TokenSeed> {
        let carried = self.durable.carried.lock().seed;
        carried.or_else(|| self.task.token_seed()).filter(|seed| seed.is_for(&self.task))
    }
}
