//! Isolation of tasks and events that may have killed a process.
//!
//! A crash counts against all that the process held. The nearer one of them is to being given up, the fewer others like it run
//! beside it. Other work goes on, except during the last run. So only the culprit reaches its limit.

/// The room that one worker or consumer has for suspects.
pub const SUSPECTS: u8 = 16;

/// How a task or event is kept apart from others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Suspicion {
    /// How much of the room it takes. Pools store it.
    pub share: u8,
    /// Whether it was in several crashes. One crash says little.
    pub is_repeated: bool,
    /// Whether the next crash gives it up.
    pub is_last: bool,
}

impl Suspicion {
    /// After so many crashes, of something that may survive `spare` more.
    #[must_use]
    pub fn after(crashes: u32, spare: u32) -> Self {
        let share = match spare {
            _ if crashes == 0 => return Self::default(),
            0 | 1 => SUSPECTS,
            2 => 4,
            3 => 1,
            _ => 0,
        };
        Self { share, is_repeated: crashes > 1, is_last: spare == 0 }
    }

    /// Whether its worker or consumer starts nothing else while it runs.
    #[must_use]
    pub const fn runs_alone(self) -> bool {
        self.is_last && self.share > 0
    }
}

/// The suspects that one worker or consumer holds.
#[derive(Debug)]
pub struct Suspects<K>(Vec<(K, Suspicion)>);

impl<K> Default for Suspects<K> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K> Suspects<K> {
    /// Adds a task or event, if it takes any room.
    pub fn add(&mut self, key: K, suspicion: Suspicion) {
        if suspicion.share > 0 {
            self.0.push((key, suspicion));
        }
    }

    /// Removes those that match.
    pub fn remove(&mut self, matches: impl Fn(&K) -> bool) {
        self.0.retain(|(key, _)| !matches(key));
    }

    /// The room that is left.
    #[must_use]
    pub fn room(&self) -> u8 {
        self.0.iter().fold(SUSPECTS, |room, (_, suspicion)| room.saturating_sub(suspicion.share))
    }

    /// The one that [runs alone](Suspicion::runs_alone).
    #[must_use]
    pub fn alone(&self) -> Option<&K> {
        self.0.iter().find(|(_, suspicion)| suspicion.runs_alone()).map(|(key, _)| key)
    }
}
