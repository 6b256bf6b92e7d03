//! Reads that see a given write, however few peers have it: "read your writes" (Terry and others, 1994, section 3.1).

use std::time::Duration;

use ponos_base::time;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_ring_model::data::stamp::Version;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::peer::Rules;
use ponos_ring_model::request::{Done, Op, Options};

use crate::ring::Store;

impl Store {
    /// Reads a key from more and more owners, until one of them has this version or a newer one.
    pub(crate) async fn read_at_least(&self, key: &str, least: Version, options: Options) -> Result<Done> {
        const NAME: &str = "store.get";
        let end = time::now() + Duration::from_millis(options.patience);
        let mut options = options;
        loop {
            let done = self.call(NAME, key, Op::Get, options).await?;
            if done.record.as_ref().is_some_and(|record| record.version >= least) {
                return Ok(done);
            }
            let owners = self.owners(key, false)?.peers.len();
            options.level = match wider(options.level, owners) {
                Some(level) => level,
                // No hint is so old. The key was deleted since, and the owners have forgotten that.
                None if least.stamp.plus(Rules::default().max_delay()) < self.ring().clock().now() => {
                    return Ok(done);
                }
                None => {
                    let message = format!(
                        "no peer that keeps key {} has min_version {least} yet: try again if it is a version of this key",
                        quoted(key)
                    );
                    return Err(Error::new(ErrorKind::Quorum, message).at(NAME, self.name()));
                }
            };
            options.patience = time::whole_ms(end.saturating_duration_since(time::now())).max(1);
        }
    }
}

/// The next level that asks more of so many owners.
fn wider(level: Level, owners: usize) -> Option<Level> {
    [Level::Quorum, Level::All].into_iter().find(|next| next.of(owners) > level.of(owners))
}

#[cfg(test)]
mod tests {
    use super::Level::{All, Count, Quorum};
    use super::*;

    #[test]
    fn each_read_asks_more_owners_than_the_last() {
        let next = |level, owners| -> Vec<Level> {
            std::iter::successors(wider(level, owners), |level| wider(*level, owners)).collect()
        };
        assert_eq!(next(Count(1), 3), [Quorum, All]);
        assert_eq!(next(Count(2), 3), [All]);
        assert_eq!(next(Count(3), 3), []);
        assert_eq!(next(Count(2), 5), [Quorum, All]);
        assert_eq!(next(Count(1), 2), [Quorum]);
        assert_eq!(next(Quorum, 1), []);
    }
}
