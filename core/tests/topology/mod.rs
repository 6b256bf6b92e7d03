//! Redis as teams run it, on real servers: behind a moving address, behind sentinels, and as a cluster.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

mod cluster;
mod confirm;
mod history;
mod identity;
mod load;
mod losses;
mod opening;
mod parts;
mod random_controls;
mod sentinel;
mod services;
mod whole_reads;

use ponos::{Error, ErrorKind, Ponos};
use ponos_test_support::{Log, RedisServer, soon, until};

/// The message with which `open` fails.
async fn refused(url: &str, kind: ErrorKind) -> String {
    let error = soon("the end of open", Ponos::open(url)).await.expect_err("this must not open");
    assert_eq!((error.kind(), error.maybe_applied()), (kind, false), "{error}");
    error.message().to_owned()
}

pub(crate) async fn eventually(what: &str, holds: impl Fn() -> bool) {
    until(what, async || Ok::<_, Error>(holds())).await.unwrap();
}

/// How many warnings have all these words.
pub(crate) fn warnings(log: &Log, words: &[&str]) -> usize {
    log.lines()
        .iter()
        .filter(|line| line.starts_with("WARN") && words.iter().all(|word| line.contains(word)))
        .count()
}

/// A primary and its replica.
fn pair() -> (RedisServer, RedisServer) {
    let (primary, replica) = (RedisServer::replicating(&[]), RedisServer::replicating(&[]));
    replica.follow(&primary);
    (primary, replica)
}
