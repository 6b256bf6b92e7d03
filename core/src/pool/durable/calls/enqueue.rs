//! Tasks that a handler adds without waiting for them. `replay/enqueues.rs` of the model recognises such a call in a replay.

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Add, Claim};
use ponos_pool_model::pool::durable::replay::events::Enqueued;
use ponos_pool_model::pool::keys::{Fields, Key};
use ponos_pool_model::pool::produce::origin::NO_ORIGIN;
use ponos_pool_model::pool::records::State;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::produce::enqueue::explain_refusal;
use crate::pool::shared::fenced;
use crate::pool::worker::job::Job;
use crate::pool::{NewTasks, Pool, Task, TaskOptions};

/// What a later run recognises a call by.
#[derive(Clone, Copy)]
struct Fingerprints {
    own: u64,
    without_cursor: Option<u64>,
}

impl Job {
    /// Adds a task, unless this call has done so in an earlier run.
    pub(super) async fn enqueue_once(
        &self,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
    ) -> Result<Task> {
        let pool = self.runner.supervisor.pool.for_tenant(self.tenant());
        self.note_activity();
        self.check_run()?;
        let new = pool.prepare_enqueue(kind, payload.clone(), options)?;
        let TaskOptions { id, tenant, key, .. } = &new.options;
        let identity = Key::new().name(kind).name(tenant).name(key.as_deref().unwrap_or_default());
        let own_id = id.as_deref().filter(|id| !id.is_empty());
        let fingerprints = {
            let replay = &self.run.journal().replay;
            let without_cursor =
                own_id.is_none().then(|| replay.fingerprint_without_cursor(identity.clone(), &payload));
            Fingerprints {
                own: replay.fingerprint(identity, own_id, &payload),
                without_cursor: without_cursor.flatten(),
            }
        };
        // Only a durable function keeps refusals. A resident would count its calls for ever.
        if self.run.task.is_resident() || !(self.is_workflow() || self.run.journal().needs_events()) {
            return self.enqueue_new(&pool, new, fingerprints, None).await;
        }
        let subject = {
            let mut names = self.run.durable.names.lock();
            let count = names.enqueues.entry(fingerprints.own).or_default();
            *count += 1;
            format!("enqueue {:016x} {count}", fingerprints.own)
        };
        // Another handler may add the same task in each of its runs, and those must not share their tokens.
        let call_name = self.is_workflow().then_some(subject.as_str());
        let added = self.unless_refused(&subject, self.enqueue_new(&pool, new, fingerprints, call_name));
        self.in_turn(&subject, added).await
    }

    async fn enqueue_new(
        &self,
        pool: &Pool,
        new: NewTasks,
        fingerprints: Fingerprints,
        call_name: Option<&str>,
    ) -> Result<Task> {
        let kind = &*new.kind;
        let point = self.crash_before("enqueue", kind)?;
        let is_beside_function = !self.run.durable.functions.lock().is_empty();
        self.run.journal().note_reaction();
        // A workflow may be live in one branch while it replays another.
        let is_replayed = self.is_workflow() && (!is_beside_function || self.run.journal().is_behind());
        let earlier = self.run.journal().replay.take_enqueued(fingerprints.own, is_replayed);
        if let Some(id) = earlier {
            self.adopt(&id);
            return Ok(pool.handle(id));
        }
        if new.options.id.is_none()
            && self.run.journal().replay.has_enqueued_in_earlier_work(fingerprints.own)
        {
            self.warn_of_repeated_enqueue(kind);
        }
        if fingerprints.without_cursor.is_some_and(|it| self.run.journal().replay.may_repeat_enqueue(it)) {
            self.warn_of_unrecognised_enqueue(kind);
        }
        let _no_suspension = self.work("")?;
        self.until_on_path(&format!("enqueue {kind}")).await?;
        self.run.journal().go_past_failures(kind);
        // The task may depend on what the handler has got. Earlier calls of this kind can wait for the next checkpoint.
        if self.run.journal().replay.has_unstored_delivery() {
            self.store_events().await?;
        }
        let child = self.add_through_outages(pool, &new, call_name).await?;
        self.crash_after(point)?;
        self.adopt(&child.id);
        if self.run.task.is_resident() {
            return Ok(child);
        }
        let must_store = {
            let mut journal = self.run.journal();
            journal.replay.note_enqueued(Enqueued {
                fingerprint: fingerprints.own,
                id: child.id.clone(),
                is_beside_function,
            });
            fingerprints.without_cursor.into_iter().for_each(|it| journal.replay.note_enqueued_at_cursor(it));
            // It may undo a step, and the handler is then about to fail without another checkpoint.
            journal.has_stored_failure()
        };
        if must_store || self.is_workflow() {
            self.store_events().await?;
        }
        Ok(child)
    }

    /// An outage is no outcome, so the call waits. Each attempt has the same id, and so adds no second task. With a `call_name`, the
    /// tokens of the task follow from that name.
    async fn add_through_outages(
        &self,
        pool: &Pool,
        new: &NewTasks,
        call_name: Option<&str>,
    ) -> Result<Task> {
        let part = self.retry_outages(|| pool.part_for(new)).await?;
        let (id, add) = part.add_of_one(new, false);
        let attempt = || async {
            let mut add = Add { parent: self.claim_for(&part).await?, ..add.clone() };
            if let Some(name) = call_name
                && let Some(seed) = self.seed_of_child(name, &new.kind).await
            {
                add.append_to_specs(&(NO_ORIGIN, seed).encode());
            }
            part.add_or_replace(new, &id, add).await
        };
        let existing =
            self.retry_outages(attempt).await.map_err(|error| explain_refusal(new, false, error))?;
        let is_new = existing.as_ref().is_none_or(|other| *other == id && new.options.id.is_none());
        Ok(Task { is_new, ..part.handle(existing.unwrap_or(id)) })
    }

    /// The claim that a pool has to check when it adds a task for this run. Another part cannot, so it is checked here, just before.
    async fn claim_for(&self, target: &Pool) -> Result<Claim> {
        let own = &self.runner.pool.shared;
        let claim = self.run.task.claim();
        if target.shared.id == own.id {
            return Ok(claim);
        }
        let stored = own.task(&claim.id).await?;
        let counts =
            stored.is_some_and(|task| task.head.state == State::Running && task.head.fence == claim.fence);
        if counts && self.runner.counts(&self.run) { Ok(Claim::default()) } else { Err(fenced()) }
    }
}
