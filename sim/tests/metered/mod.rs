//! Tasks that call slow and metered services: output, budgets, holds, and many tasks in one call.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic and print their figures"
)]

mod budgets;
mod holds;
mod output;
mod together;

use std::sync::Arc;
use std::time::Duration;

use ponos::pool::{Handlers, PoolOptions, WorkOptions, Worker};
use ponos::{Ponos, Pool};
use ponos_sim::net::Net;

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

const REDIS: &str = "redis://simulated";

async fn open(net: &Net, client: usize, url: &str, parts: usize) -> (Ponos, Pool) {
    let client = match url {
        REDIS => ponos::simulation::open(url, Arc::new(net.dialer(client))).await.unwrap(),
        embedded => Ponos::open(embedded).await.unwrap(),
    };
    let pool = client.pool_with("p", PoolOptions::default().parts(parts)).await.unwrap();
    (client, pool)
}

/// Workers, each with a client of its own. Client 0 is that of the test.
struct Fleet {
    net: Net,
    url: String,
    parts: usize,
    concurrency: usize,
    handlers: Handlers,
    started: usize,
    workers: Vec<(usize, Ponos, Worker)>,
}

impl Fleet {
    fn new(net: &Net, parts: usize, handlers: Handlers) -> Self {
        Self {
            net: net.clone(),
            url: REDIS.to_owned(),
            parts,
            concurrency: 64,
            handlers,
            started: 0,
            workers: Vec::new(),
        }
    }

    async fn start(&mut self, count: usize) {
        for _ in 0..count {
            self.started += 1;
            let (client, pool) = open(&self.net, self.started, &self.url, self.parts).await;
            let options = WorkOptions::default().concurrency(self.concurrency);
            self.workers.push((
                self.started,
                client,
                pool.work_with(self.handlers.clone(), options).await.unwrap(),
            ));
        }
    }

    /// Kills the oldest worker, and starts another one.
    async fn kill_and_replace(&mut self) {
        let (number, ..) = self.workers.remove(0);
        self.net.kill(number);
        self.start(1).await;
    }
}
