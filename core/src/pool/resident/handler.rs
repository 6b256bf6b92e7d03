//! What the handler of a resident gets: its turns.

use std::fmt::Display;

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::{Accept, Command, Reply};
use ponos_pool_model::pool::task::{Message, Outcome};

use crate::pool::produce::requests::answer;
use crate::pool::worker::Handlers;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Control;
use crate::step::StepBuilder;

/// The most messages in one turn.
const MESSAGES: usize = 256;

/// A run of a resident in a handler.
#[derive(Debug)]
pub struct Resident {
    job: Job,
    /// The number of the first turn of this run.
    first: u64,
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
    /// How many turns were accepted before it.
    number: u64,
    /// Each with its stored size.
    messages: Vec<(Message, usize)>,
    /// How the run ends after it, if it does.
    last: Option<Outcome>,
    answers: Vec<(String, Bytes)>,
    kept: Option<Bytes>,
}

impl Turn {
    /// The messages and requests, in order.
    pub fn letters(&self) -> impl Iterator<Item = Letter> + use<> {
        let letter = |(Message { id, asks, payload }, _): &(Message, usize)| Letter {
            id: id.to_string(),
            payload: payload.clone(),
            asks: *asks,
        };
        let letters: Vec<_> = self.messages.iter().map(letter).collect();
        letters.into_iter()
    }

    /// Without its last letters: the next turn begins with them.
    pub(super) fn without_last(mut self, letters: usize) -> Self {
        self.messages.truncate(self.messages.len().saturating_sub(letters));
        self.last = self.last.filter(|_| letters == 0);
        self
    }

    /// Answers a request.
    pub fn answer(&mut self, letter: &Letter, answer: impl Into<Bytes>) {
        self.answers.push((letter.id.clone(), answer.into()));
    }

    /// Saves the state of the resident. Its next run gets it, on whatever worker.
    pub fn keep(&mut self, checkpoint: impl Into<Bytes>) {
        self.kept = Some(checkpoint.into());
    }

    /// Whether this is the last turn on this worker: the resident was stopped, or moves to another worker.
    #[must_use]
    pub fn is_last(&self) -> bool {
        self.last.is_some()
    }

    /// The next turn, if there is one now.
    fn next(control: &Control, is_first: bool) -> Option<Self> {
        let mail = &control.mail;
        let messages: Vec<_> = mail.messages.iter().take(MESSAGES).cloned().collect();
        let last = mail.outcome_after(messages.len());
        let is_due = is_first || last.is_some() || !messages.is_empty();
        (is_due && !mail.is_accepting).then(|| Self {
            number: mail.turns,
            messages,
            last,
            answers: Vec::new(),
            kept: None,
        })
    }
}

impl Resident {
    pub(super) fn new(job: Job) -> Self {
        let (first, kept) = {
            let control = job.run.control.borrow();
            (control.mail.turns, control.mail.kept.clone())
        };
        Self { job, first, kept }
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
        self.job
            .run
            .control
            .send_if_modified(|control| !std::mem::replace(&mut control.mail.has_reader, true));
        let (mut turn, first) = (None, self.first);
        let is_known = |control: &Control| {
            let has_ended = control.is_over || control.outcome.is_some();
            turn = Turn::next(control, control.mail.turns == first).filter(|_| !has_ended);
            has_ended || turn.is_some()
        };
        self.job.run.until(is_known).await;
        turn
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
        let (Job { runner, run, .. }, Turn { number, messages, last, answers, kept }) =
            (self.job.clone(), turn);
        kept.iter().try_for_each(|state| runner.pool.shared.check_size("the state", state))?;
        answers.iter().try_for_each(|(_, answer)| runner.pool.shared.check_size("the answer", answer))?;
        run.until(|control| !control.mail.is_accepting).await;
        if number < run.control.borrow().mail.turns {
            return if step.is_some() { Err(Error::conflict("the turn has ended already")) } else { Ok(()) };
        }
        if !messages.is_empty() {
            let accepted = run.control.borrow().mail.accepted();
            self.job.crash_before_turn(accepted + messages.len() as u64)?;
        }
        run.control.send_modify(|control| control.mail.is_accepting = true);
        let (count, bytes) = (messages.len(), messages.iter().map(|(_, size)| *size as u64).sum::<u64>());
        let accept = Accept {
            claim: run.task.claim(),
            turn: number,
            messages: count as u32,
            bytes,
            kept: kept.iter().cloned().collect(),
        };
        let settle = move |control: &mut Control, reply: Option<&Reply>| {
            control.mail.is_accepting = false;
            if reply.is_none() {
                return;
            }
            control.mail.messages.drain(..count);
            control.mail.turns = number + 1;
            control.outcome = control.outcome.take().or(last);
            runner.clone().tasks.spawn(async move {
                runner.restart_stop_grace(&run);
                for (message, _) in messages.into_iter().filter(|(message, _)| message.asks) {
                    let said =
                        answers.iter().find(|(to, _)| *to == message.id).map(|(_, said)| said.to_vec());
                    let engine = runner.pool.shared.engine.clone();
                    runner.tasks.spawn(async move { answer(&*engine, message.id.into(), said).await });
                }
            });
        };
        self.job.write(Command::Accept(accept), step, settle).await?;
        self.kept = kept.or_else(|| self.kept.take());
        Ok(())
    }
}

impl Handlers {
    /// Adds a handler for residents of a kind. Each call takes [turns](Resident::turn) until there are none.
    /// If it returns before that, the resident has ended; after an error or a panic the handler is called
    /// again.
    #[must_use]
    pub fn resident<H, F, E>(self, kind: &str, handler: H) -> Self
    where
        H: Fn(Resident) -> F + Send + Sync + 'static,
        F: Future<Output = Result<(), E>> + Send + 'static,
        E: Display + 'static,
    {
        self.on(kind, move |job| handler(Resident::new(job)))
    }
}
