//! Isolation of tasks and events that may have killed a process.
//!
//! A crash counts against all that the process held. The nearer one of them is to being given up, the fewer others like it run
//! beside it. Other work goes on, except during the last run. So only the culprit reaches its limit.

/// The capacity that one worker or consumer has for suspects.
pub const SUSPECTS: u8 = 16;
/// How much of it a suspect takes that may survive two more crashes.
pub const SHARE_WITH_TWO_SPARE_CRASHES: u8 = 4;
/// The same for three more.
pub const SHARE_WITH_THREE_SPARE_CRASHES: u8 = 1;

/// How a task or event is kept apart from others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Suspicion {
    /// How much of the capacity it takes. Pools store it.
    pub share: u8,
    /// How many crashes it was in. One says little.
    pub crashes: u32,
    /// Whether the next crash gives it up. Nothing else starts while it runs.
    pub is_last: bool,
}

impl Suspicion {
    /// After so many crashes, of something that may survive `spare` more.
    #[must_use]
    pub fn after(crashes: u32, spare: u32) -> Self {
        let share = match spare {
            _ if crashes == 0 => return Self::default(),
            0 | 1 => SUSPECTS,
            2 => SHARE_WITH_TWO_SPARE_CRASHES,
            3 => SHARE_WITH_THREE_SPARE_CRASHES,
            _ => 0,
        };
        Self { share, crashes, is_last: spare == 0 }
    }

    /// Whether another suspect must not run in the same process.
    #[must_use]
    pub const fn excludes(self, other: Self) -> bool {
        self.is_last || (self.share == SUSPECTS && other.crashes > 1)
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
    /// Adds a task or event, if it takes any capacity.
    pub fn add(&mut self, key: K, suspicion: Suspicion) {
        if suspicion.share > 0 {
            self.0.push((key, suspicion));
        }
    }

    /// Removes those that match.
    pub fn remove(&mut self, matches: impl Fn(&K) -> bool) {
        self.0.retain(|(key, _)| !matches(key));
    }

    /// The capacity that is left.
    #[must_use]
    pub fn capacity(&self) -> u8 {
        self.0.iter().fold(SUSPECTS, |capacity, (_, suspicion)| capacity.saturating_sub(suspicion.share))
    }

    /// The one that has its last run.
    #[must_use]
    pub fn alone(&self) -> Option<&K> {
        self.0.iter().find(|(_, suspicion)| suspicion.is_last).map(|(key, _)| key)
    }
}
