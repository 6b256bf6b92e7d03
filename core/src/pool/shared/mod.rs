//! What all handles of one pool in one client share, and how they send commands.

pub(super) mod checkpoints;
mod declared;
pub(super) mod failures;
pub(super) mod filter;
mod limits;
pub(super) mod location;
pub(super) mod members;
pub(super) mod meters;
mod output;
pub(super) mod parents;
pub(super) mod patience;
pub(super) mod reads;
pub(super) mod role;
pub(super) mod scan;
pub(super) mod states;
pub(super) mod task;
pub(super) mod waiters;

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use ponos_base::retry::Attempts;
use ponos_base::time;
use ponos_engine::Engine;
use ponos_engine::pool::{PoolEngine, PoolId, unreadable};
use ponos_engine::step::Home;
use ponos_handler::Quarantine;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, keys};
use smol_str::SmolStr;

use self::declared::DeclaredSchedules;
use self::meters::PoolMeters;
use self::parents::Parents;
use self::role::Role;
use self::waiters::Waiters;
use super::options::PoolOptions;
use super::whose::Whose;
use crate::handle::{ClientContext, Handle, SharedState};
use crate::warnings::WarnOnce;

/// How long the engine recognises a request after its caller has stopped repeating it.
const LATE_REQUESTS: u64 = 30_000;

/// The length of a random name.
pub(super) const NAME_LENGTH: u32 = 19;

/// A pool that a client has open.
pub(crate) struct Shared {
    pub(super) id: PoolId,
    pub(super) options: PoolOptions,
    pub(super) engine: Arc<dyn Engine>,
    pub(super) link: Arc<dyn PoolEngine>,
    pub(super) timeout: Duration,
    pub(super) max_value: usize,
    pub(super) waiters: Arc<Waiters>,
    pub(super) parents: Arc<Parents>,
    /// Whether the pool is known to have the newest format.
    pub(super) is_upgraded: AtomicBool,
    pub(crate) meters: Arc<PoolMeters>,
    chance: time::RandomNumbers,
    pub(super) quarantine: Quarantine,
    pub(super) warnings: WarnOnce,
    pub(super) role: Role,
    pub(super) declared_schedules: DeclaredSchedules,
}

impl std::fmt::Debug for Shared {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{:?}", self.id.name)
    }
}

/// Each worker listens to the end of its handle until it has left.
impl SharedState for Shared {
    const KIND: &'static str = "pool";
    /// The handles of its parts.
    type Own = OnceLock<Vec<Arc<Handle<Self>>>>;

    fn name(&self) -> &str {
        &self.id.name
    }

    fn activities(handle: &Handle<Self>) -> Vec<String> {
        let runners_per_worker = handle.own.get().map_or(1, Vec::len);
        vec!["a worker".to_owned(); handle.end.receiver_count().div_ceil(runners_per_worker)]
    }

    async fn finish(handle: &Handle<Self>) {
        let parts = handle.own.get().map_or(&[][..], Vec::as_slice);
        parts.iter().for_each(|part| part.refuse_calls());
        for part in parts {
            part.calls.empty().await;
        }
        handle.calls.empty().await; // a call may be about to begin a worker
        handle.end.closed().await;
    }
}

impl Shared {
    /// Where steps are done that belong to what is written here.
    pub(super) fn home(&self) -> Home {
        Home { engine: self.engine.clone(), scope: self.id.scope.clone(), timeout: self.timeout }
    }

    pub(super) fn new(
        client: &ClientContext,
        id: PoolId,
        options: PoolOptions,
        link: Arc<dyn PoolEngine>,
        waiters: Arc<Waiters>,
    ) -> Self {
        let ClientContext { engine, timeout, max_value, quarantine, warnings, .. } = client.clone();
        Self {
            id,
            options,
            engine,
            link,
            timeout,
            max_value,
            waiters,
            parents: Arc::default(),
            is_upgraded: AtomicBool::new(false),
            meters: Arc::default(),
            chance: time::RandomNumbers::default(),
            quarantine,
            warnings,
            role: Role::Single,
            declared_schedules: DeclaredSchedules::default(),
        }
    }

    /// Opens a pool without parts.
    #[boxed]
    pub(super) async fn open(client: &ClientContext, id: PoolId, options: PoolOptions) -> Result<Arc<Self>> {
        let timeout = client.timeout;
        let waiters = Arc::new(Waiters::default());
        let listener = Arc::downgrade(&waiters);
        let link = if options.inspect {
            client.engine.inspect_pool(id.clone(), listener)
        } else {
            client.engine.pool(id.clone(), listener)
        };
        let link = time::within(time::now() + timeout, "opening", link).await?;
        let mut shared = Self::new(client, id, options, link, waiters);
        if shared.options.inspect {
            let stored = shared.get(&[keys::SETTINGS.to_vec()]).await?.pop().flatten().ok_or_else(absent)?;
            shared.options = PoolOptions::inspecting(Wire::decode(stored).ok_or_else(|| unreadable(0))?);
        } else {
            let wanted = shared.options.settings();
            let stored = shared.link.open(wanted.clone(), timeout).await?;
            if stored != wanted {
                // Once more, because a pool is migrated only for a caller that has its settings.
                shared.options = shared.options.or_stored(&stored);
                shared.create().await?;
            }
        }
        Ok(Arc::new(shared))
    }

    /// Creates or migrates the pool if that is needed, and checks its settings.
    #[boxed]
    async fn create(&self) -> Result<()> {
        let Some((index, parts)) = self.role.as_part() else { return self.create_alone().await };
        parts.restore_directory().await?;
        self.create_alone().await?;
        parts.adopt(index, &[index]).await
    }

    /// The same, without regard to other parts.
    pub(super) async fn create_alone(&self) -> Result<()> {
        self.options.check_stored(&self.link.open(self.options.settings(), self.timeout).await?)
    }

    pub(crate) const fn options(&self) -> &PoolOptions {
        &self.options
    }

    /// Applies a command, again if its reply is lost. A refusal is an error.
    pub(super) async fn apply(&self, command: impl Into<Arc<Command>>) -> Result<Reply> {
        self.apply_counting(command.into()).await.map(|(reply, _)| reply)
    }

    /// The same; it also returns whether an earlier attempt may have been applied.
    pub(super) async fn apply_counting(&self, command: Arc<Command>) -> Result<(Reply, bool)> {
        let mut attempts = Attempts::until(time::now() + self.timeout);
        loop {
            let answer = attempts.make("the answer", self.link.apply(command.clone())).await;
            match answer.map_err(|error| self.role.note_failure(error))? {
                Some(Reply::Closed(())) if self.options.inspect => return Err(absent()),
                // The server has lost the pool, or has its data of format 2 again.
                Some(Reply::Closed(())) => drop(attempts.make("opening", self.create()).await?),
                Some(reply) => {
                    let reply =
                        accepted(reply).map_err(|error| error.with_maybe_applied(attempts.repeats))?;
                    return Ok((reply, attempts.repeats));
                }
                None => {}
            }
        }
    }

    /// Refuses a payload, a result or another value that is too large.
    pub(super) fn check_size(&self, what: &str, value: &[u8]) -> Result<()> {
        self.check_length(what, value.len())
    }

    pub(super) fn check_length(&self, what: &str, bytes: usize) -> Result<()> {
        let most = self.max_value;
        if bytes > most {
            let message = format!(
                "{what} has {bytes} bytes and the limit is {most}: store it elsewhere, or raise max_value"
            );
            return Err(Error::invalid(message));
        }
        Ok(())
    }

    /// A name that nothing else has and nobody can guess. Names sort by time.
    pub(super) fn new_name(&self) -> SmolStr {
        const DIGITS: &[u8; 64] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz~";
        let number = u128::from(time::wall_ms()) << 64 | u128::from(self.chance.next());
        let digit = |index: u32| char::from(DIGITS[(number >> (6 * index)) as usize % DIGITS.len()]);
        (0..NAME_LENGTH).rev().map(digit).collect()
    }

    /// What the engine recognises a request by while it may be repeated.
    pub(super) fn new_token(&self) -> Bytes {
        let expiry =
            self.engine.now().saturating_add(time::whole_ms(self.timeout)).min(NEVER) + LATE_REQUESTS;
        [expiry, self.chance.next()].map(u64::to_be_bytes).concat().into()
    }
}

/// Turns a refusal into an error.
pub(super) fn accepted(reply: Reply) -> Result<Reply> {
    Err(match reply {
        Reply::Fenced(()) | Reply::Closed(()) => fenced(),
        Reply::Conflict(()) => Error::conflict(
            "the task cannot do this now (see the state of its info), or another one has its unique name or key, or has replaced it",
        ),
        Reply::NotFound(()) => Error::not_found("there is no such task (any more)"),
        Reply::Limited(limit) => {
            let whose = match Whose::of_key(&limit) {
                Some(whose) => format!("tasks of {}", whose.subject()),
                None => "messages to the resident".to_owned(),
            };
            Error::new(
                ErrorKind::Limited,
                format!("the limit on waiting {whose} is reached: try again later"),
            )
        }
        Reply::Unreadable(format) => unreadable(format.into()),
        reply => return Ok(reply),
    })
}

fn absent() -> Error {
    Error::not_found(
        "there is no such pool: check its name and scope. One of an earlier release can be inspected once a program of this release has opened it",
    )
}

pub(super) fn fenced() -> Error {
    Error::new(ErrorKind::Fenced, "this run of the task is over, and another worker may have it by now")
}

/// The error of a call that makes several changes, after `changes` of them were made.
pub(super) fn after(changes: usize, error: Error) -> Error {
    if changes > 0 { error.with_maybe_applied(true) } else { error }
}
