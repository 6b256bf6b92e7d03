//! Scan of the keys of all primaries, in small steps.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::future::join_all;
use ponos_macros::boxed;

use super::servers::Servers;
use crate::engine::redis::answers::{self, unexpected_reply};
use crate::engine::redis::codec::answer::{parts, text};
use crate::error::{Error, Result};
use crate::model::topology::Endpoint;
use crate::time;

/// How many keys a server looks at in one call: well under a millisecond.
const STEP: usize = 1_000;

impl Servers {
    /// Limits one round trip of a longer operation by the client's timeout.
    pub(in crate::engine::redis) async fn in_time<T>(
        &self,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        time::within(time::now() + self.connector.timeout, "the answer", call).await
    }

    /// The keys that begin with `prefix` and go on as the glob `rest` says, without that prefix; and the primaries that have
    /// failed. It is an error if all have.
    #[boxed]
    pub(in crate::engine::redis) async fn scan(
        self: &Arc<Self>,
        prefix: &str,
        rest: &str,
    ) -> Result<(BTreeSet<String>, Vec<(Endpoint, Error)>)> {
        let escaped = |letter| "*?[]\\".contains(letter).then_some('\\').into_iter().chain([letter]);
        let pattern: String = prefix.chars().flat_map(escaped).chain(rest.chars()).collect();
        let primaries = self.in_time(self.all_primaries()).await?;
        let scans = join_all(primaries.iter().map(|primary| self.scan_one(primary, &pattern))).await;
        let (mut keys, mut failed) = (BTreeSet::new(), Vec::new());
        for (primary, scan) in primaries.iter().zip(scans) {
            match scan.map_err(|error| answers::greeted(error).with_maybe_applied(false)) {
                Ok(found) => {
                    keys.extend(found.iter().filter_map(|key| key.strip_prefix(prefix)).map(str::to_owned));
                }
                Err(error) if error.passes() && failed.len() + 1 < primaries.len() => {
                    failed.push((primary.clone(), error));
                }
                Err(error) => return Err(error),
            }
        }
        Ok((keys, failed))
    }

    async fn scan_one(self: &Arc<Self>, primary: &Endpoint, pattern: &str) -> Result<Vec<String>> {
        // A cursor is valid for one server only, so the whole scan uses one connection. Outside a cluster it has to be the
        // one in use, which has selected the database.
        let session = if self.is_cluster() {
            self.in_time(self.any_session(primary)).await?
        } else {
            self.settled(&*self.node(0)?, super::node::Role::Commands).await?
        };
        let (mut keys, mut cursor) = (Vec::new(), "0".to_owned());
        loop {
            let asked =
                session.ask(redis::cmd("SCAN").arg(&cursor).arg("MATCH").arg(pattern).arg("COUNT").arg(STEP));
            let answer = self.in_time(asked).await?;
            let [next, found] = parts(&answer) else { return Err(unexpected_reply()) };
            keys.extend(parts(found).iter().filter_map(text).map(str::to_owned));
            cursor = text(next).ok_or_else(unexpected_reply)?.to_owned();
            if cursor == "0" {
                return Ok(keys);
            }
        }
    }
}
