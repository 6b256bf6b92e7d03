//! Calls that keep a handler on its path although its code, the time or chance would change it.

use std::time::{Duration, SystemTime};

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::hash;
use ponos_pool_model::pool::checkpoint::{Checkpoint, CheckpointKind, Stored};
use ponos_pool_model::pool::durable::replay::UNORDERED;
use ponos_pool_model::pool::durable::replay::markers::Marker;
use ponos_pool_model::pool::wire::Wire;
use smol_str::SmolStr;

use crate::pool::options::check_name;
use crate::pool::worker::job::Job;

impl Job {
    /// Whether this task takes the new way at a change of the code. That is false if an earlier run has already gone past this place
    /// without asking. The answer is stored, so it is the same in all later runs. If it is true, a workflow diverges on code that
    /// lacks this call, such as the old code in a rolling deploy: see [`Job::assume_new`].
    ///
    /// *Errors*: `Invalid` if another call has this name; `Suspended` and `Fenced` if this run is over. *Cost*: one round trip; none if it is stored.
    pub async fn is_new(&self, change: &str) -> Result<bool> {
        let is_new = || {
            let is_new = self.is_at_new_place();
            // A replay skips a step, and so a call that may be inside one.
            if is_new && self.is_workflow() && self.any_running_step().is_none() {
                self.run.journal().replay.log(Marker::NewWay(change.into()).event());
            }
            is_new.to_string()
        };
        self.fixed_value(change, false, is_new).await.map_err(|error| error.at("job.is_new", self.kind()))
    }

    /// Takes the place of [`Job::is_new`] once the old way is removed from the code. Keep it while tasks that have called `is_new` are
    /// unfinished.
    ///
    /// *Errors*, *cost*: as [`Job::is_new`].
    pub async fn assume_new(&self, change: &str) -> Result<()> {
        // The answer is for the workers that still ask.
        let stored = self.fixed_value::<bool>(change, false, || self.is_at_new_place().to_string()).await;
        stored.map(drop).map_err(|error| error.at("job.assume_new", self.kind()))
    }

    fn is_at_new_place(&self) -> bool {
        let journal = self.run.journal();
        !journal.is_behind() && !journal.is_before_retried_call()
    }

    /// The time at which the first run got here, by the engine's clock.
    ///
    /// *Errors*: `Invalid` for a name that is used twice; as [`Job::is_new`]. *Cost*: one round trip; none if it is stored.
    pub async fn now(&self, name: &str) -> Result<SystemTime> {
        let millis = self.fixed_value(name, true, || self.engine_time().to_string()).await;
        Ok(SystemTime::UNIX_EPOCH
            + Duration::from_millis(millis.map_err(|error| error.at("job.now", self.kind()))?))
    }

    /// A UUID that is the same in all runs. It follows from [`Job::token_of`], so it is no secret.
    ///
    /// *Errors*, *cost*: as [`Job::now`].
    pub async fn uuid(&self, name: &str) -> Result<String> {
        let quoted: Result<String> =
            self.fixed_value(name, true, || format!("\"{}\"", uuid_of(&self.token_of(name)))).await;
        Ok(quoted.map_err(|error| error.at("job.uuid", self.kind()))?.trim_matches('"').to_owned())
    }

    /// Stores a value as JSON. It has no place in the order of outcomes, so code may add such a call anywhere.
    async fn fixed_value<T: std::str::FromStr>(
        &self,
        name: &str,
        is_once: bool,
        make: impl FnOnce() -> String,
    ) -> Result<T> {
        check_name("the name", name)?;
        self.note_activity();
        self.check_open()?;
        if !self.run.journal().reach(name) && is_once {
            return Err(self.used_twice(name));
        }
        let stored = async {
            match self.known(name, CheckpointKind::Once)? {
                Some(stored) => Ok(stored),
                None => self.store_fixed(name, make().into()).await,
            }
        };
        let stored = self.in_turn(name, stored).await?;
        self.run.journal().replay.note_fixed_value();
        let value = str::from_utf8(&stored.value).ok().and_then(|text| text.parse().ok());
        value.filter(|_| stored.checkpoint.number() == Some(UNORDERED)).ok_or_else(|| {
            self.lasting(ErrorKind::Invalid, name, "was made by another call: give this one another name")
        })
    }

    #[boxed]
    async fn store_fixed(&self, name: &str, value: Bytes) -> Result<Stored> {
        self.check_total_size(name, value.len())?;
        // Otherwise another branch that passes a cancel on would end the handler before this one has compensated.
        let _no_suspension = self.work(name)?;
        self.store_events().await?;
        self.record(name, Checkpoint { among: UNORDERED.encode(), ..self.done() }, value).await
    }

    /// Says that the step, sleep or child `name` was called `earlier` before. A task that has a checkpoint with the earlier name goes on
    /// with that, and [`Job::token_of`] stays the same. Call it before both, and keep it while tasks with the earlier name are unfinished.
    ///
    /// *Errors*: `Invalid` if this run has used one of the names already, or they form a circle. *Cost*: none.
    pub fn rename(&self, earlier: &str, name: &str) -> Result<()> {
        let renamed = || {
            [earlier, name].iter().try_for_each(|name| check_name("the name", name))?;
            if self.run.durable.names.lock().earlier.get(name).is_some_and(|known| known == earlier) {
                return Ok(());
            }
            let has_token = self.run.durable.names.lock().with_token.contains(name);
            let is_used = has_token || self.run.journal().replay.has_begun(name);
            if is_used || self.names_of(earlier).iter().any(|it| it == name) {
                return Err(Error::invalid(format!(
                    "the name {} is in use: rename a call before you make it or take its token, and to a name of its own",
                    quoted(name)
                )));
            }
            self.run.durable.names.lock().earlier.insert(name.into(), earlier.into());
            Ok(())
        };
        renamed().map_err(|error| error.at("job.rename", self.kind()))
    }

    /// A name, and then its earlier ones.
    fn names_of(&self, name: &str) -> Vec<SmolStr> {
        let names = self.run.durable.names.lock();
        std::iter::successors(Some(SmolStr::new(name)), |name| names.earlier.get(name).cloned()).collect()
    }

    pub(in crate::pool::durable) fn first_name(&self, name: &str) -> SmolStr {
        self.names_of(name).pop().unwrap_or_default()
    }

    /// The name under which this task stores a call.
    pub(in crate::pool::durable) fn stored_name<'a>(&self, name: &'a str) -> std::borrow::Cow<'a, str> {
        if !self.run.durable.names.lock().earlier.contains_key(name) {
            return name.into();
        }
        let names = self.names_of(name);
        let journal = self.run.journal();
        let stored = names.iter().find(|name| journal.knows_call(name));
        stored.map_or_else(|| name.into(), |stored| stored.to_string().into())
    }
}

/// A UUID of version 4, whose random bits are hashes of a token.
fn uuid_of(token: &str) -> String {
    let [high, low] = ["high", "low"].map(|half| hash::stable([half, token].concat().as_bytes()));
    let high = high & !0xf000 | 0x4000;
    let low = low >> 2 | 1 << 63;
    format!(
        "{:08x}-{:04x}-{:04x}-{:04x}-{:012x}",
        high >> 32,
        high >> 16 & 0xffff,
        high & 0xffff,
        low >> 48,
        low & 0xffff_ffff_ffff
    )
}
