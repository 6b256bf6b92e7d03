//! Gathering of syncs. A worker that keeps up with a busy producer would claim and end each task in a commit of its own, and the producer
//! would wait for each of those flushes. So such a worker lets tasks gather for a moment, as long as others go on committing.

use std::time::Duration;

use ponos_base::time::Instant;
use ponos_pool_model::pool::command::{Command as PoolCommand, Reply};
use ponos_store::machine::{Answer, Command};

const MAX_GATHERING_TIME: Duration = Duration::from_millis(10);
const MIN_PAUSE: Duration = Duration::from_micros(500);

/// Whether a command does more in one commit the later it comes.
pub(crate) fn can_gather(command: &Command) -> bool {
    matches!(command, Command::Pool(_, command) if matches!(**command, PoolCommand::Sync(_) | PoolCommand::Sweep(_)))
}

/// Whether a worker has got all the tasks that it could take. Then it must not be slowed down.
pub(crate) fn shows_backlog(command: &Command, answer: &Answer) -> bool {
    let (Command::Pool(_, command), Answer::Pool(Reply::Synced(synced))) = (command, answer) else {
        return false;
    };
    matches!(&**command, PoolCommand::Sync(sync) if synced.more || synced.claimed.len() >= sync.capacity as usize)
}

/// The time after a sync that has held up another writer.
pub(crate) struct Gathering {
    until: Instant,
    /// Long enough for a busy producer to commit once.
    pause: Duration,
    last_commit: Option<i64>,
}

impl Gathering {
    pub(crate) fn new(now: Instant, commit_time: Duration) -> Self {
        Self { until: now + MAX_GATHERING_TIME, pause: (commit_time * 2).max(MIN_PAUSE), last_commit: None }
    }

    /// The time to wait before asking again, or `None` if the next sync is due.
    pub(crate) fn pause(&mut self, now: Instant, last_commit: i64) -> Option<Duration> {
        let are_others_busy = self.last_commit.replace(last_commit) != Some(last_commit);
        (are_others_busy && now < self.until).then(|| self.pause.min(self.until - now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gathering_ends_when_others_are_quiet_or_its_time_is_over() {
        let now = ponos_base::time::machine();
        let mut gathering = Gathering::new(now, Duration::from_millis(1));
        assert_eq!([1, 2, 2].map(|commit| gathering.pause(now, commit).is_some()), [true, true, false]);
        assert_eq!(gathering.pause(now + MAX_GATHERING_TIME, 3), None);
    }
}
