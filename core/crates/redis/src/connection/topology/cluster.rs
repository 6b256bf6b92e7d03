//! Follows a Redis Cluster: reads its slots when a node redirects or fails, and never while all is well.
//! `model/topology/members.rs` says whose list is believed.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{join_all, select_ok};
use ponos_base::time::{self, Instant};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::topology::Endpoint;
use ponos_model::topology::members::{Kinship, Sighting};

use super::cluster_clock;
use crate::connection::cluster_view::ClusterView;
use crate::connection::pause::Pause;
use crate::connection::servers::Servers;

/// How long a node may take to list the slots before the next one is asked.
const PATIENCE: Duration = Duration::from_secs(1);
/// The longest pause between refreshes while a failover is expected, and after that.
const PAUSES: [Duration; 2] = [Duration::from_millis(250), Duration::from_secs(2)];
/// How long a failover is expected: twice the usual `cluster-node-timeout`.
const FAILOVER: Duration = Duration::from_secs(30);
/// For how long the known cluster must not answer at any address before another one is followed.
const ABSENCE: Duration = Duration::from_secs(3);

/// Reads the slots of a cluster, one refresh at a time.
pub(crate) struct Refresher {
    servers: Arc<Servers>,
    /// The seeds and the nodes of the last list. They are asked in turn, because any of them may be cut off from the others.
    candidates: VecDeque<Endpoint>,
    /// Since when only another cluster answers.
    absent_since: Option<Instant>,
}

impl Refresher {
    /// Begins with the list of a seed.
    pub(crate) fn start(servers: &Arc<Servers>, view: &ClusterView) {
        let mut refresher =
            Self { servers: servers.clone(), candidates: VecDeque::new(), absent_since: None };
        refresher.take(view);
        // Many clients must not ask the same node.
        refresher.candidates.rotate_left(time::random_u64() as usize % refresher.candidates.len());
        servers.spawn(refresher.run());
        servers.spawn(cluster_clock::keep(servers.clone()));
    }

    fn take(&mut self, ClusterView { from, shards, members, .. }: &ClusterView) {
        let servers = &self.servers;
        servers.connector.members.lock().clone_from(members);
        self.absent_since = None;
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
                if let Some(view) = self.ask(&endpoint).await {
                    let is_ours = self.servers.connector.members.lock().is_same_cluster(&view.members);
                    if is_ours { self.take(&view) } else { self.search().await }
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

    #[boxed]
    async fn ask(&self, endpoint: &Endpoint) -> Option<ClusterView> {
        let view = async {
            match self.servers.session_in_use(endpoint) {
                Some(session) => ClusterView::read(&session).await,
                None => ClusterView::read(&self.servers.connector.connect_unchecked(endpoint).await?).await,
            }
        };
        let view = time::within(time::now() + PATIENCE, "listing the slots", view).await;
        view.inspect_err(
            |error| ponos_engine::log!(debug, node = %endpoint, %error, "the slots could not be read"),
        )
        .ok()
    }

    /// Asks all known addresses, because one of them has answered for another cluster.
    #[boxed]
    async fn search(&mut self) {
        let answers = join_all(self.candidates.iter().map(|endpoint| self.ask(endpoint))).await;
        let views: Vec<ClusterView> = answers.into_iter().flatten().collect();
        let seeds = &self.servers.connector.deployment.seeds;
        let sightings: Vec<_> = views
            .iter()
            .map(|view| Sighting { members: &view.members, is_seed: seeds.contains(&view.from) })
            .collect();
        let found = self.servers.connector.members.lock().find(&sightings, seeds.len());
        let Some((at, kinship)) = found else {
            self.absent_since = None;
            return;
        };
        let view = &views[at];
        let is_long_absent = time::since(*self.absent_since.get_or_insert_with(time::now)) >= ABSENCE;
        match kinship {
            Kinship::Same => {}
            Kinship::Changed if is_long_absent || self.servers.session_in_use(&view.from).is_some() => {}
            Kinship::Rebuilt if is_long_absent => ponos_engine::log!(warn,
                node = %view.from,
                "the cluster of the url was rebuilt: the client follows the new one, and all data that was not restored is lost"
            ),
            Kinship::Changed | Kinship::Rebuilt => return,
        }
        self.take(view);
    }
}

impl Servers {
    /// A fresh view: the client does not follow the failovers of shards that it does not use.
    #[boxed]
    pub(crate) async fn current_view(&self) -> Result<ClusterView> {
        let primaries = self.slots.read().primaries();
        let ask = async |node| ClusterView::read(&*self.any_session(node).await?).await;
        let views: Vec<_> = primaries.iter().map(|node| Box::pin(ask(node))).collect();
        Ok(select_ok(views).await?.0)
    }
}
