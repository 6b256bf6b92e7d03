//! What worker pools promise, on real engines.

mod batches;
mod calls;
mod contention;
mod costs;
mod faults;
mod groups;
mod limits;
mod misuse;
mod moves;
mod odd_servers;
mod recovery;
mod residents;
mod running;
mod steps;
mod stopped;

use ponos::Result;
use ponos_test_support::{RedisServer, soon};

/// Runs a story on every engine, with a URL of its own.
async fn everywhere<F: Future<Output = Result<()>>>(story: impl Fn(String) -> F) {
    let server = RedisServer::start();
    for url in [format!("memory://{}", server.port()), server.url()] {
        let told = soon("the story", story(url.clone())).await;
        assert!(told.is_ok(), "{url}: {told:?}");
    }
}
