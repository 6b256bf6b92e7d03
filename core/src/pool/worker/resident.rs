//! What the handler of a resident gets: its turns.

use bytes::Bytes;

use super::job::Job;
use crate::error::Result;
use crate::model::call::CancelLevel;
use crate::model::pool::Refused;
use crate::model::pool::resident::{self, Reply};
use crate::model::pool::store::inbox_cell;
use crate::pool::resident::answer;
use crate::step::StepBuilder;

/// A run of a resident in a handler.
#[derive(Debug)]
pub struct Resident {
    job: Job,
    /// Whether no turn of this run has counted.
    first: bool,
    ended: bool,
    kept: Option<Bytes>,
}

/// A message or a request to a resident.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Letter {
    /// Its id.
    pub id: String,
    /// Its payload.
    pub payload: Bytes,
    /// Whether it is a request, which needs an [answer](Turn::answer).
    pub asks: bool,
}

/// The messages that have come for a resident since its last turn. All effects of a turn are stored in one
/// atomic step, by [`Resident::done`].
#[derive(Clone, Debug)]
pub struct Turn {
    turn: resident::Turn,
    reply: Reply,
}

impl Turn {
    /// The messages and requests, in order.
    pub fn letters(&self) -> impl Iterator<Item = Letter> + use<> {
        let letters: Vec<_> = self.turn.letters.iter().filter_map(letter).collect();
        letters.into_iter()
    }

    /// Without its last letters: the next turn begins with them.
    pub(super) fn without_last(mut self, letters: usize) -> Self {
        let all = self.turn.letters.len();
        self.turn.letters.truncate(all - letters.min(all));
        self
    }

    /// Answers a request.
    pub fn answer(&mut self, letter: &Letter, answer: impl Into<Bytes>) {
        self.reply.answers.push((letter.id.clone(), answer.into().to_vec()));
    }

    /// Saves the state of the resident. Its next run gets it, on whatever worker.
    pub fn keep(&mut self, checkpoint: impl Into<Bytes>) {
        self.reply.checkpoint = Some(checkpoint.into().to_vec());
    }

    /// Whether this is the last turn on this worker: the resident was stopped, or moves to another worker.
    #[must_use]
    pub fn is_last(&self) -> bool {
        self.turn.end().is_some()
    }
}

fn letter((_, id, letter): &(u64, String, resident::Letter)) -> Option<Letter> {
    let (payload, asks) = match letter {
        resident::Letter::Notify(payload) => (payload, false),
        resident::Letter::Ask(payload) => (payload, true),
        resident::Letter::Stop => return None,
    };
    Some(Letter { id: id.clone(), payload: payload.clone().into(), asks })
}

impl Resident {
    pub(super) fn new(job: Job) -> Self {
        let kept = job.kept.clone();
        Self { job, first: true, ended: false, kept }
    }

    /// The task that it is: its key, payload, fencing token and others.
    #[must_use]
    pub const fn job(&self) -> &Job {
        &self.job
    }

    /// The state that was saved last, by this run or an earlier one.
    #[must_use]
    pub const fn kept(&self) -> Option<&Bytes> {
        self.kept.as_ref()
    }

    /// Waits for messages, and returns them as a turn. The first turn comes at once; `None` after the last
    /// one.
    ///
    /// Cancel safe. *Cost*: none; messages are sent to the worker.
    pub async fn turn(&mut self) -> Option<Turn> {
        let (slot, id) = (self.job.fence.slot, self.job.id.clone());
        let (mut signals, mut level) = (self.job.signals.clone(), self.job.cancellation.0.clone());
        while !self.ended {
            signals.mark_unchanged();
            let drains = *level.borrow_and_update() >= Some(CancelLevel::Draining);
            if let Some(turn) = self.job.node.turn_of(slot, &id, self.first, drains) {
                return Some(Turn { turn, reply: Reply::default() });
            }
            let changed = tokio::select! {
                changed = signals.changed() => changed,
                changed = level.changed() => changed,
            };
            self.ended = changed.is_err();
        }
        None
    }

    /// Ends a turn: its messages are processed, its state is saved and its answers are sent, in one atomic
    /// step.
    ///
    /// *Errors*: `Fenced` if another worker owns the resident now: then the turn has no effect, and that
    /// worker gets the messages; `Invalid` if the state or an answer is larger than `max_value`. *Cost*: one
    /// round trip, shared with others.
    pub async fn done(&mut self, turn: Turn) -> Result<()> {
        self.accept(turn, None).await.map_err(|error| error.at("resident.done", self.job.kind()))
    }

    /// As [`Resident::done`], together with a step on maps and streams: all is stored, or nothing.
    ///
    /// The pool and all maps and streams of the step have to be in one [scope](crate::Ponos::scope).
    ///
    /// *Errors*: as [`Resident::done`]; `Conflict` if a condition of the step does not hold; otherwise those of
    /// [`StepBuilder::commit`]. Then nothing was stored, and the next turn has the same messages again.
    /// *Consistency*: as [`StepBuilder::commit`]. *Cost*: one round trip.
    pub async fn done_with(&mut self, turn: Turn, step: impl Into<StepBuilder>) -> Result<()> {
        let done = self.accept(turn, Some(step.into())).await;
        done.map_err(|error| error.at("resident.done_with", self.job.kind()))
    }

    async fn accept(&mut self, turn: Turn, step: Option<StepBuilder>) -> Result<()> {
        let (pool, Reply { checkpoint, answers, .. }) = (&self.job.node.pool, &turn.reply);
        checkpoint.iter().try_for_each(|state| pool.check_size("the state", state))?;
        answers.iter().try_for_each(|(_, answer)| pool.check_size("the answer", answer))?;
        let (is_last, kept) = (turn.is_last(), turn.reply.checkpoint.clone());
        let (cell, Turn { turn, reply }) = (inbox_cell(&self.job.id), turn);
        let is_whole = step.is_some();
        let accepted = self.job.write_with(step, move |store, fence, run, now| {
            if is_whole && store.has_accepted(fence.slot, run, &turn) {
                return Err(Refused::Conflict);
            }
            let (answers, changes) = store.accept(now, fence, run, &turn, reply.clone())?;
            Ok((answers, changes, vec![cell.clone()]))
        });
        let answers = accepted.await?;
        (self.first, self.ended) = (false, is_last);
        if let Some(kept) = kept {
            self.kept = Some(kept.into());
        }
        let given = answers.given.into_iter().map(|(to, answer)| (to, Some(answer)));
        for (to, said) in given.chain(answers.missing.into_iter().map(|to| (to, None))) {
            let node = self.job.node.clone();
            self.job.node.tasks.spawn(async move { answer(&*node.engine, to, said).await });
        }
        Ok(())
    }
}
