//! Steps over several objects of a scope: one script call, all of it or nothing.

use ponos_engine::pool::PoolId;
use ponos_engine::step::{Outcome, Step};
use ponos_model::error::Result;
use ponos_model::format::{self, Unreadable};
use ponos_model::stream::group::{Answer, EventRef};
use ponos_model::stream::log::{Refusal, Verdict};
use ponos_model::stream::record::EventId;
use ponos_pool_model::pool::history::{History, Mark};

use super::stream::group::RedisGroup;
use super::stream::{migration, publishes};
use crate::Redis;
use crate::answers::unexpected_reply;
use crate::args::Args;
use crate::map::writes;
use crate::pool::commands;
use crate::resp::Value;
use crate::script::STEP;

/// The parts of a call: their keys, and their arguments one behind the other.
#[derive(Default)]
struct Parts {
    keys: Vec<Vec<u8>>,
    args: Args,
    count: usize,
}

impl Parts {
    fn add(&mut self, kind: &str, keys: &[Vec<u8>], args: &Args) {
        self.args.push(kind);
        self.args.push_number(keys.len());
        self.args.push_number(args.len());
        self.args.append(args);
        self.keys.extend_from_slice(keys);
        self.count += 1;
    }
}

impl Redis {
    /// Does a step, or nothing of it.
    pub(super) async fn do_step(&self, step: &Step) -> Result<Outcome> {
        match self.try_step(step).await {
            // A stream of dead letters is written without being opened, so it may not be migrated yet.
            Err(error) if format::is_outdated(&error) => {
                for (id, ..) in &step.publishes {
                    match migration::complete(&self.link(&step.scope), &self.namespace.stream(id)).await {
                        // The listener keeps the event, and tries again.
                        Err(refused) if Unreadable::of(&refused) == Some(Unreadable::InUse) => {
                            return Err(error);
                        }
                        migrated => migrated?,
                    }
                }
                self.try_step(step).await
            }
            outcome => outcome,
        }
    }

    async fn try_step(&self, step: &Step) -> Result<Outcome> {
        let Some(settle) = &step.settle else {
            let mut parts = Parts::default();
            self.add_objects(step, &mut parts);
            return self.outcome(step, self.run_step(step, &parts).await?, 0);
        };
        let group = self.groups.lock().get(&settle.consumer).and_then(std::sync::Weak::upgrade);
        match group {
            Some(group) => self.settle(step, &group, settle.event).await,
            None => Ok(Outcome::GroupRefuses(Answer::Fenced)),
        }
    }

    async fn settle(&self, step: &Step, group: &RedisGroup, event: EventRef) -> Result<Outcome> {
        let send = |args| async move {
            let mut parts = Parts::default();
            parts.add("ack", &group.keys.names, &args);
            self.add_objects(step, &mut parts);
            self.run_step(step, &parts).await
        };
        match group.ack_in_step(event, send).await? {
            Ok(answer) => self.outcome(step, answer, 1),
            Err(refusal) => Ok(Outcome::GroupRefuses(refusal)),
        }
    }

    fn add_objects(&self, step: &Step, parts: &mut Parts) {
        for (id, request, keep) in &step.publishes {
            let keys = self.namespace.stream(id);
            let mut args = publishes::head(&keys, keep, self.servers().clock.now(), EventId::default());
            args.push_number(1);
            publishes::pack_request(request, &mut args);
            parts.add("stream", &keys.all(), &args);
        }
        for (id, request) in &step.maps {
            let keys = self.namespace.map(id);
            let args = writes::one(
                &keys,
                &id.codec,
                self.log_len,
                self.max_value,
                request,
                self.servers().clock.now(),
            );
            parts.add("map", &keys.names, &args);
        }
        if let Some((name, command)) = &step.pool {
            let keys = self.namespace.pool(&PoolId { scope: step.scope.clone(), name: name.clone() });
            parts.add(
                "pool",
                &keys.names,
                &commands::arguments(&keys, self.servers().clock.now(), &[command]),
            );
        }
    }

    async fn run_step(&self, step: &Step, parts: &Parts) -> Result<Vec<Value>> {
        let mut args = Args::default();
        args.push_number(parts.count);
        args.append(&parts.args);
        match self.link(&step.scope).run(&STEP, &parts.keys, &args).await? {
            Value::Array(answer) => Ok(answer),
            _ => Err(unexpected_reply()),
        }
    }

    /// What the script's answer means; the parts of maps and streams come behind so many others.
    fn outcome(&self, step: &Step, answer: Vec<Value>, others: usize) -> Result<Outcome> {
        let mut answer = answer.into_iter();
        let first = answer.next().ok_or_else(unexpected_reply)?;
        let streams = step.publishes.len();
        match first {
            Value::Int(0) => {
                let mut said = answer.skip(others);
                let publishes = said.by_ref().take(streams).map(|said| published(&said));
                let publishes = publishes.collect::<Option<Vec<Verdict>>>().ok_or_else(unexpected_reply)?;
                let written = |said| writes::first_verdict(said).ok_or_else(unexpected_reply)?;
                let maps = said.by_ref().take(step.maps.len()).map(written).collect::<Result<Vec<_>>>()?;
                for ((id, request, _), verdict) in step.publishes.iter().zip(&publishes) {
                    self.stream_receipt(id).published(request, verdict);
                }
                for ((id, _), verdict) in step.maps.iter().zip(&maps) {
                    self.map_receipt(id).wrote_map(verdict);
                }
                if let (Some((name, _)), Some(Value::Text(history))) = (&step.pool, said.next()) {
                    let id = PoolId { scope: step.scope.clone(), name: name.clone() };
                    self.pool_receipt(&id).wrote_pool(Mark::default(), History(&history));
                }
                Ok(Outcome::Done { maps, publishes })
            }
            Value::Int(part) => {
                let part = usize::try_from(part).ok().and_then(|part| part.checked_sub(others + 1));
                let (part, why) = part.zip(answer.next()).ok_or_else(unexpected_reply)?;
                if part < streams {
                    let Value::Int(refusal) = why else { return Err(unexpected_reply()) };
                    let refusal = u8::try_from(refusal).ok().and_then(Refusal::from_u8);
                    return Ok(Outcome::StreamRefuses(refusal.ok_or_else(unexpected_reply)?));
                }
                if part == streams + step.maps.len() {
                    return commands::reply(&why).map(Outcome::PoolRefuses).ok_or_else(unexpected_reply);
                }
                writes::refusal(&why).ok_or_else(unexpected_reply)?
            }
            _ => Err(unexpected_reply()),
        }
    }
}

/// What a stream's part says: the generation, and what became of the request.
fn published(said: &Value) -> Option<Verdict> {
    let Value::Array(said) = said else { return None };
    match &said[..] {
        [Value::Int(generation), status] => publishes::verdict(u64::try_from(*generation).ok()?, status),
        _ => None,
    }
}
