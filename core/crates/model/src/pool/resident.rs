//! How a resident works: in *turns*. One call of its handler gets all that waits for it.
//!
//! Guarantees: letters reach the handler in the order in which they came, each until a turn that had it was accepted, and
//! then never again; a turn counts whole or not at all, with its checkpoint and its answers; whoever starts the resident next
//! gets the checkpoint of the last turn that counted, and every letter since. After a request to stop no letter is taken, so
//! none is lost in silence.
//! Relies on: a turn is [accepted](Inbox::accept) in one step with the look at the run's token.

use std::collections::{BTreeMap, VecDeque};

use super::Refused;
use super::job::Outcome;
use super::pack::{fields, variants};

/// How many letters may wait for a resident.
pub const LETTERS: usize = 10_000;

/// How many bytes they may have.
pub const BYTES: usize = 16 << 20;

/// How many of the last letters are recognised if they are sent again.
const REPEATS: usize = 64;

/// What somebody wants from a resident.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Letter {
    /// It is to know this.
    Notify(Vec<u8>),
    /// It is to answer this; the answer goes to the letter's id.
    Ask(Vec<u8>),
    /// It is to end.
    Stop,
}

variants!(Letter { 0 => Notify(bytes), 1 => Ask(bytes), 2 => Stop });

impl Letter {
    const fn size(&self) -> usize {
        match self {
            Self::Notify(bytes) | Self::Ask(bytes) => bytes.len(),
            Self::Stop => 0,
        }
    }
}

/// What waits for a resident and what it left behind, as the engine keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Inbox {
    letters: BTreeMap<u64, (String, Letter)>,
    next: u64,
    bytes: usize,
    /// The ids of the last letters.
    recent: VecDeque<String>,
    checkpoint: Option<Vec<u8>>,
    /// The number of the turn that is to be accepted next.
    turn: u64,
    stopping: bool,
}

fields!(Inbox { letters, next, bytes, recent, checkpoint, turn, stopping });

/// What one call of a handler gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    /// Which one it is.
    pub number: u64,
    /// For the first call of a run: what the run before left behind, if there was one.
    pub start: Option<Option<Vec<u8>>>,
    /// What came, in order, each with its place and its id.
    pub letters: Vec<(u64, String, Letter)>,
    /// Whether the resident moves: this is its last call here, and it should leave a checkpoint.
    pub drain: bool,
}

impl Turn {
    /// How the run ends if this turn is accepted.
    #[must_use]
    pub fn end(&self) -> Option<Outcome> {
        let is_last = self.letters.iter().any(|(_, _, letter)| *letter == Letter::Stop);
        let end = is_last.then_some(Outcome::Done(Vec::new()));
        end.or_else(|| self.drain.then_some(Outcome::HandedBack(0)))
    }

    /// The place of its last letter.
    #[must_use]
    pub fn last(&self) -> Option<u64> {
        self.letters.last().map(|(place, _, _)| *place)
    }
}

/// What a handler gives back for a turn.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Reply {
    /// What the next run is to start with, if that has changed.
    pub checkpoint: Option<Vec<u8>>,
    /// Its answers, by the id of the question.
    pub answers: Vec<(String, Vec<u8>)>,
}

impl Inbox {
    /// A letter comes. The same id again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it has been asked to stop, [`Refused::Limited`] if too much waits.
    pub fn post(&mut self, id: &str, letter: Letter) -> Result<(), Refused> {
        if self.recent.iter().any(|recent| recent == id) {
            return Ok(());
        }
        if self.stopping {
            return if letter == Letter::Stop { Ok(()) } else { Err(Refused::Conflict) };
        }
        let is_full = self.letters.len() >= LETTERS || self.bytes + letter.size() > BYTES;
        if is_full && letter != Letter::Stop {
            return Err(Refused::Limited { name: "inbox".into(), until: None, freed: self.turn });
        }
        self.stopping = letter == Letter::Stop;
        self.bytes += letter.size();
        self.letters.insert(self.next, (id.to_owned(), letter));
        self.next += 1;
        self.recent.push_back(id.to_owned());
        if self.recent.len() > REPEATS {
            self.recent.pop_front();
        }
        Ok(())
    }

    /// The next call of its handler, with at most `most` letters; none if nothing waits. `first` says that this run has had
    /// no turn accepted, `drain` that it is to move.
    #[must_use]
    pub fn turn(&self, first: bool, drain: bool, most: usize) -> Option<Turn> {
        if self.letters.is_empty() && !first && !drain {
            return None;
        }
        let letters = self.letters.iter().take(most.max(1));
        let letters = letters.map(|(place, (id, letter))| (*place, id.clone(), letter.clone())).collect();
        let start = first.then(|| self.checkpoint.clone());
        Some(Turn { number: self.turn, start, letters, drain })
    }

    /// Whether a turn counts already.
    #[must_use]
    pub const fn has_accepted(&self, turn: u64) -> bool {
        turn < self.turn
    }

    /// A turn is over and counts: its letters, up to `last`, are settled. Gives the answers, and who gets none. The same turn
    /// again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it is none that was given.
    pub fn accept(&mut self, number: u64, last: Option<u64>, reply: Reply) -> Result<Answers, Refused> {
        if self.has_accepted(number) {
            return Ok(Answers::default());
        }
        if number > self.turn || last.is_some_and(|last| last >= self.next) {
            return Err(Refused::Conflict);
        }
        self.turn += 1;
        let mut answers = Answers { given: reply.answers, missing: Vec::new() };
        while let Some(first) = self.letters.first_entry().filter(|entry| Some(*entry.key()) <= last) {
            let (id, letter) = first.remove();
            self.bytes -= letter.size();
            let is_open = matches!(letter, Letter::Ask(_)) && !answers.given.iter().any(|(to, _)| *to == id);
            answers.missing.extend(is_open.then_some(id));
        }
        if reply.checkpoint.is_some() {
            self.checkpoint = reply.checkpoint;
        }
        Ok(answers)
    }

    /// The resident has ended. Gives the questions that get no answer. What else waits is kept for the case that somebody
    /// has it go on.
    pub fn close(&mut self) -> Vec<String> {
        let asks = self.letters.extract_if(.., |_, (_, letter)| matches!(letter, Letter::Ask(_)));
        let asks: Vec<(String, Letter)> = asks.map(|(_, letter)| letter).collect();
        self.bytes -= asks.iter().map(|(_, letter)| letter.size()).sum::<usize>();
        asks.into_iter().map(|(id, _)| id).collect()
    }

    /// What the last turn that counted has left behind.
    #[must_use]
    pub fn checkpoint(&self) -> Option<&[u8]> {
        self.checkpoint.as_deref()
    }

    /// How many letters wait.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.letters.len()
    }
}

/// What goes to those who have asked, in the same step.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Answers {
    /// The answers, by the id of the question.
    pub given: Vec<(String, Vec<u8>)>,
    /// Questions that were dealt with and not answered.
    pub missing: Vec<String>,
}

#[cfg(test)]
#[path = "resident_tests.rs"]
mod tests;
