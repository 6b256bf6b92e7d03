//! Reads that see a given write, however few peers have it: "read your writes" (Terry and others, 1994, section 3.1).

use std::time::Duration;

use super::Store;
use crate::error::{Error, ErrorKind, Result};
use crate::model::ring::peer::Rules;
use crate::model::ring::quorum::Level;
use crate::model::ring::request::{Done, Op, Options};
use crate::model::ring::stamp::Version;
use crate::time;

impl Store {
    /// Reads a key from more and more owners, until one of them has this version or a newer one.
    pub(super) async fn read_at_least(&self, key: &str, least: Version, options: Options) -> Result<Done> {
        const NAME: &str = "store.get";
        let end = time::now() + Duration::from_millis(options.patience);
        let mut options = options;
        loop {
            let done = self.call(NAME, key, Op::Get, options).await?;
            if done.record.as_ref().is_some_and(|record| record.version >= least) {
                return Ok(done);
            }
            options.level = match options.level {
                Level::Count(1) => Level::Quorum,
                Level::Count(_) | Level::Quorum => Level::All,
                // No hint is so old. The key was deleted since, and the owners have forgotten that.
                Level::All if least.stamp.ms() + Rules::default().max_delay() < time::wall_ms() => {
                    return Ok(done);
                }
                Level::All => {
                    let message = format!(
                        "no peer that keeps key {key:?} has min_version {least} yet: try again if it is a version of this key"
                    );
                    return Err(Error::new(ErrorKind::Quorum, message).at(NAME, self.name()));
                }
            };
            options.patience = time::whole_ms(end.saturating_duration_since(time::now())).max(1);
        }
    }
}
