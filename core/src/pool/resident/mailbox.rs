//! The letters of a resident one by one, for handlers of another language: what is done about those of a turn counts together.

use std::collections::VecDeque;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_model::error::{Error, Result};

use super::handler::{Letter, Resident, Turn};
use crate::pool::worker::job::Job;
use crate::step::StepBuilder;

/// What a resident gets, and what it says to that.
#[derive(Debug)]
pub struct Mailbox {
    job: Job,
    resident: tokio::sync::Mutex<Resident>,
    open: Mutex<Open>,
}

/// The turn that its handler works through.
#[derive(Debug, Default)]
struct Open {
    turn: Option<Turn>,
    left: VecDeque<Letter>,
    /// The one that it was given last.
    letter: Option<Letter>,
    kept: Option<Bytes>,
}

impl Mailbox {
    /// # Errors
    /// `Invalid` for a task that is no resident: nobody can write to it.
    pub(crate) fn new(job: &Job) -> Result<Self> {
        if !job.run.task.is_resident() {
            return Err(Error::invalid("only a resident, started by `dispatch`, gets messages"));
        }
        let resident = Resident::new(job.clone());
        let open = Open { kept: resident.kept().cloned(), ..Open::default() };
        Ok(Self { job: job.clone(), resident: tokio::sync::Mutex::new(resident), open: Mutex::new(open) })
    }

    /// Gets the next letter, if there is one. When all of a turn were given, this ends it first.
    pub async fn receive(&self) -> Result<bool> {
        let mut resident = self.resident.lock().await;
        loop {
            let through = {
                let open = &mut *self.open.lock();
                open.letter = open.left.pop_front();
                if open.letter.is_some() {
                    return Ok(true);
                }
                open.turn.take()
            };
            if let Some(turn) = through {
                resident.done(turn).await.map_err(|error| error.at("job.receive", self.job.kind()))?;
            }
            let Some(turn) = resident.turn().await else { return Ok(false) };
            let open = &mut *self.open.lock();
            (open.left, open.turn) = (turn.letters().collect(), Some(turn));
        }
    }

    /// Ends the turn after the letter that was given last, together with a step. The next turn has the others.
    pub async fn done_with(&self, step: StepBuilder) -> Result<()> {
        let mut resident = self.resident.lock().await;
        let turn = {
            let open = &mut *self.open.lock();
            let left = std::mem::take(&mut open.left).len();
            open.turn.take().map(|turn| turn.without_last(left))
        };
        let at = |error: Error| error.at("job.ack_with", self.job.kind());
        let turn =
            turn.ok_or_else(|| at(Error::invalid("there is no message that the step could belong to")))?;
        resident.done_with(turn, step).await.map_err(at)
    }

    /// The letter that was given last.
    pub fn letter(&self) -> Result<Letter> {
        let letter = self.open.lock().letter.clone();
        letter.ok_or_else(|| {
            Error::invalid("there is no message: call `receive` first, and look at what it returns")
        })
    }

    /// Answers the letter that was given last.
    pub fn answer(&self, answer: Bytes) -> Result<()> {
        self.job.check_size("job.answer", "the answer", &answer)?;
        let open = &mut *self.open.lock();
        match (&mut open.turn, &open.letter) {
            (Some(turn), Some(letter)) if letter.asks => turn.answer(letter, answer),
            _ => return Err(Error::invalid("the last message was no request: there is nothing to answer")),
        }
        Ok(())
    }

    /// Keeps the state with the letters of the turn.
    pub fn keep(&self, state: Bytes) -> Result<()> {
        self.job.check_size("job.keep", "the state", &state)?;
        let open = &mut *self.open.lock();
        let turn = open.turn.as_mut();
        turn.ok_or_else(|| Error::invalid("`keep` comes after a message: its state is stored with it"))?
            .keep(state.clone());
        open.kept = Some(state);
        Ok(())
    }

    /// The state that was stored last.
    pub fn kept(&self) -> Option<Bytes> {
        self.open.lock().kept.clone()
    }
}
