//! Follows a Redis Cluster: reads its slots when a node redirects or fails, and never while all is well.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use ponos_macros::boxed;

use super::clock;
use super::node::Role;
use super::pause::Pause;
use super::servers::Servers;
use super::session::Session;
use crate::engine::redis::answers::{self, unexpected_reply};
use crate::engine::redis::codec::answer::{number, parts, text};
use crate::engine::redis::resp::Value;
use crate::error::{Error, Result};
use crate::model::topology::{Endpoint, Shard};
use crate::time;

/// How long a node may take to list the slots before the next one is asked.
const PATIENCE: Duration = Duration::from_secs(1);
/// The longest pause between refreshes while a failover is expected, and after that.
const PAUSES: [Duration; 2] = [Duration::from_millis(250), Duration::from_secs(2)];
/// How long a failover is expected: twice the usual `cluster-node-timeout`.
const FAILOVER: Duration = Duration::from_secs(30);

/// Asks a node for all shards.
#[boxed]
pub(super) async fn shards(session: &Session) -> Result<Vec<Shard>> {
    let answer = session.ask(redis::cmd("CLUSTER").arg("SLOTS")).await.map_err(answers::greeted)?;
    let small = |value: &Value| u16::try_from(number(value)?).ok();
    let endpoint = |node: &Value| {
        let [host, port, ..] = parts(node) else { return None };
        Some(session.endpoint.announces(text(host).unwrap_or_default(), small(port)?))
    };
    let shard = |range: &Value| {
        let [first, last, primary, replicas @ ..] = parts(range) else { return None };
        let replicas = replicas.iter().filter_map(endpoint).collect();
        Some(Shard { slots: small(first)?..=small(last)?, primary: endpoint(primary)?, replicas })
    };
    let shards: Vec<Shard> =
        parts(&answer).iter().map(shard).collect::<Option<_>>().ok_or_else(unexpected_reply)?;
    if shards.is_empty() {
        let hint = "create the cluster first, as with redis-cli --cluster create";
        return Err(Error::unavailable(format!(
            "{} is a cluster node that knows no slots: {hint}",
            session.name
        )));
    }
    Ok(shards)
}

/// Reads the slots of a cluster, one refresh at a time.
pub(super) struct Refresher {
    servers: Arc<Servers>,
    /// The seeds and the nodes of the last list. They are asked in turn, because any of them may be cut off from the others.
    candidates: VecDeque<Endpoint>,
}

impl Refresher {
    /// Begins with the list of a seed.
    pub(super) fn start(servers: &Arc<Servers>, seed: &Endpoint, shards: &[Shard]) {
        let mut refresher = Self { servers: servers.clone(), candidates: VecDeque::new() };
        refresher.take(seed, shards);
        // Many clients must not ask the same node.
        refresher.candidates.rotate_left(time::random_u64() as usize % refresher.candidates.len());
        servers.spawn(refresher.run());
        servers.spawn(keep_clock(servers.clone()));
    }

    fn take(&mut self, from: &Endpoint, shards: &[Shard]) {
        let servers = &self.servers;
        servers.reassign(|slots| {
            let working: BTreeSet<_> = servers
                .nodes()
                .iter()
                .filter(|node| node.works())
                .map(|node| node.owner.endpoint.clone())
                .collect();
            slots.merge(from, shards, |endpoint| working.contains(endpoint));
        });
        let listed = shards.iter().flat_map(|shard| shard.replicas.iter().chain([&shard.primary]));
        let mut known: BTreeSet<_> = listed.chain(&servers.connector.deployment.seeds).cloned().collect();
        self.candidates.retain(|endpoint| known.remove(endpoint));
        self.candidates.extend(known);
    }

    async fn run(mut self) {
        loop {
            self.servers.refresh.0.notified().await;
            let (began, mut pause) = (time::now(), Pause::default());
            loop {
                pause.wait(PAUSES[usize::from(time::since(began) > FAILOVER)]).await;
                let endpoint = self.next_to_ask();
                match time::within(time::now() + PATIENCE, "listing the slots", self.ask(&endpoint)).await {
                    Ok(shards) => self.take(&endpoint, &shards),
                    Err(error) => tracing::debug!(node = %endpoint, %error, "the slots could not be read"),
                }
                if self.servers.nodes().iter().all(|node| node.works()) {
                    break;
                }
            }
            time::sleep(time::jitter(PAUSES[0])).await;
        }
    }

    fn next_to_ask(&mut self) -> Endpoint {
        if let Some(redirecting) = self.servers.refresh.1.lock().take() {
            return redirecting;
        }
        let nodes = self.servers.nodes();
        // With no working node, a failed one may be the only way back: its name may lead elsewhere by now.
        let skips = nodes.iter().any(|node| node.works());
        let has_failed =
            |endpoint: &Endpoint| nodes.iter().any(|node| node.owner.endpoint == *endpoint && !node.works());
        let next = self.candidates.iter().position(|endpoint| !(skips && has_failed(endpoint))).unwrap_or(0);
        let endpoint = self.candidates[next].clone();
        self.candidates.rotate_left(next + 1);
        endpoint
    }

    async fn ask(&self, endpoint: &Endpoint) -> Result<Vec<Shard>> {
        shards(&*self.servers.any_session(endpoint).await?).await
    }
}

/// Reads the engine's time from the node that has the note about it.
pub(super) async fn read_clock(servers: &Arc<Servers>) -> Result<()> {
    let node = servers.node(servers.slot(&servers.clock.key))?;
    let session = servers.settled(&node, Role::Commands).await?;
    servers.clock.read(&session).await.inspect_err(|error| drop(servers.follow(&session, error)))
}

async fn keep_clock(servers: Arc<Servers>) {
    loop {
        time::sleep(time::jitter(clock::MAX_AGE / 4)).await;
        if servers.clock.is_old()
            && let Err(error) = read_clock(&servers).await
        {
            tracing::debug!(%error, "the cluster's time could not be read");
        }
    }
}
