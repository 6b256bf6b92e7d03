//! Which seeds a command runs, for how many simulated minutes each, and on how many threads.

use std::sync::atomic::{AtomicU64, Ordering};

/// The seeds of a command.
#[derive(Clone, Copy, Debug)]
pub struct Seeds {
    /// The first one.
    pub first: u64,
    /// How many there are.
    pub count: u64,
    /// How many simulated minutes each takes.
    pub minutes: u64,
    /// On how many threads they run.
    pub threads: u64,
}

impl Default for Seeds {
    fn default() -> Self {
        Self { first: 1, count: 1_000, minutes: 10, threads: 2 }
    }
}

impl Seeds {
    /// The words of a command line that [`Seeds::take`] knows.
    pub const WORDS: &str = "--seed --from --seeds --minutes --threads --forever";

    /// Takes a word of a command line, with the number behind it. Whether it was about seeds.
    ///
    /// # Errors
    /// If there is no number.
    pub fn take(&mut self, word: &str, words: &mut impl Iterator<Item = String>) -> Result<bool, String> {
        let field = match word {
            "--forever" => {
                self.count = u64::MAX - self.first;
                return Ok(true);
            }
            "--seed" | "--from" => &mut self.first,
            "--seeds" => &mut self.count,
            "--minutes" => &mut self.minutes,
            "--threads" => &mut self.threads,
            _ => return Ok(false),
        };
        *field = number(word, words)?;
        if word == "--seed" {
            self.count = 1;
        }
        Ok(true)
    }

    /// Runs each seed once; a thread takes the next one when it is free.
    pub fn run(&self, one: impl Fn(u64) + Sync) {
        let next = AtomicU64::new(self.first);
        let end = self.first.saturating_add(self.count);
        let work = || {
            loop {
                let seed = next.fetch_add(1, Ordering::Relaxed);
                if seed >= end {
                    return;
                }
                one(seed);
            }
        };
        std::thread::scope(|scope| (0..self.threads).for_each(|_| drop(scope.spawn(work))));
    }
}

/// The number behind a word of a command line.
///
/// # Errors
/// If there is none.
pub fn number(word: &str, words: &mut impl Iterator<Item = String>) -> Result<u64, String> {
    let number = words.next().and_then(|number| number.parse().ok());
    number.ok_or_else(|| format!("{word} wants a number"))
}
