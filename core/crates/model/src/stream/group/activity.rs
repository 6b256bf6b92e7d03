//! The report of a consumer on its work. Only operators read it.

/// The report of a consumer. Times are milliseconds by the engine's clock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Activity {
    /// The name of its machine or pod.
    pub host: String,
    /// The id of its process.
    pub pid: u32,
    /// How many events its program has, and has not answered.
    pub running: u64,
    /// The number of events that it has prefetched.
    pub unstarted: u64,
    /// The number of the running event that has been without a sign of life for longest; 0 if none runs.
    pub oldest: u64,
    /// Since when.
    pub silent_since: u64,
    /// See [`Runs::longest`](crate::handler::activity::Runs::longest).
    pub longest: u64,
    /// How many events it has answered lately, in a minute.
    pub pace: u64,
    /// Since when its event loop is blocked; 0 if it is not.
    pub blocked_since: u64,
    /// How many events it has dropped, because they used up their deliveries and the group has no dead letter.
    pub dropped: u64,
    /// When it has dropped the last of them.
    pub dropped_at: u64,
}

impl Activity {
    /// Whether it would be outdated if the consumer were idle.
    #[must_use]
    pub const fn is_active(&self) -> bool {
        self.running + self.unstarted + self.pace + self.blocked_since > 0
    }
}
