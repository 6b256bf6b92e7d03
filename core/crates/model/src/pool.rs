//! The worker pool as plain values: who owns which keys, and what becomes of each job.
//!
//! A key belongs to a [*slot*](assign::slot_of), a slot to one *node* at a time, a job to a slot. What the engine keeps is in
//! [`store`] and below: plain data, changed by one atomic step at a time. What a node keeps for itself can be lost at any
//! moment: [`life`] tells it whether it may still act, [`holding`] which slots it works on, [`queue`] which job is next.
//!
//! Two kinds of time come in as arguments, both in milliseconds. What is stored is measured by the engine's clock, which
//! never goes back. Who is alive is judged by each node's own monotonic clock, and no two clocks are compared.
//!
//! An engine needs to know nothing of this: it keeps [`cells`], and a client takes steps on a [copy](store::Store::copy).
//!
//! Every step can be repeated when its answer was lost: it is recognised by what it names, and done once.

pub mod assign;
pub mod backlog;
pub mod cells;
pub mod cron;
pub mod fair;
pub mod fence;
pub mod groups;
pub mod holding;
pub mod job;
pub mod life;
pub mod limit;
pub mod member;
mod pack;
pub mod pause;
pub mod permits;
pub mod probes;
pub mod queue;
pub mod replica;
pub mod resident;
pub mod retry;
pub mod schedule;
pub mod slot;
pub mod store;
pub mod visit;
pub mod zone;

#[cfg(test)]
mod tests;

use smol_str::SmolStr;

/// Names one life of a node: drawn by chance at each start, so one with the name of a dead one is another.
pub type NodeId = u64;

/// The number of a slot, over all groups of workers.
pub type SlotId = u32;

/// Names a job inside its slot: by who dispatches it, so that a repeat is recognised.
pub type JobId = SmolStr;

/// Why a step changed nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refused {
    /// Who asks is taken for dead, or does not own the slot or the job (any more).
    Fenced,
    /// It is not as the step takes it to be: others were faster.
    Conflict,
    /// There is no such job.
    NotFound,
    /// Tenants were assigned to other groups since whoever asks has looked: where the job belongs is to be found again.
    Moved,
    /// A limit does not allow it now. This is no failure of the job.
    Limited {
        /// Which limit: see [`limit::tenant`] and [`limit::kind`].
        name: SmolStr,
        /// When it allows it, if time alone brings that.
        until: Option<u64>,
        /// [`limit::Meter::freed`] at that moment.
        freed: u64,
    },
}
