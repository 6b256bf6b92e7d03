//! Opening a client: finds out what kind of servers the URL names, and whether they can serve.

use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_base::url::{Deployment, RedisUrl, Settings};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorCode, ErrorKind, Result};
use ponos_model::topology::members::{self, Sighting};
use ponos_model::topology::{ALL_SLOTS, Endpoint, Owner, Shard};

use super::cluster_view::ClusterView;
use super::connector::Connector;
use super::login::Login;
use super::node::{Node, Role, State, with_announcer};
use super::pause::{Pause, STRAGGLERS};
use super::probe;
use super::servers::{Servers, Topology};
use super::session::Session;
use super::socket::dial::Dial;
use super::topology::cluster::Refresher;
use super::topology::{cluster_clock, sentinel};
use crate::answers;
use crate::resp::Value;

const LONGEST_PAUSE: Duration = Duration::from_secs(1);

/// Owns the servers of a client. Their tasks hold them too, so without this a client that is dropped would stay connected.
pub(crate) struct Opened(pub(crate) Arc<Servers>);

impl Drop for Opened {
    fn drop(&mut self) {
        self.0.stop();
    }
}

/// Connects within `connect_timeout`.
#[boxed]
pub(crate) async fn open(
    url: &RedisUrl,
    deployment: Deployment,
    settings: &Settings,
    dial: Arc<dyn Dial>,
) -> Result<Opened> {
    let tasks = Tasks::new().ok_or_else(|| Error::invalid("ponos runs inside a tokio runtime"))?;
    let login = Mutex::new(Login::of(url.user.clone(), url.password.clone()));
    let (deadline, sentinels) = (time::now() + url.connect_timeout, deployment.sentinels.clone());
    let connector = Connector {
        url: url.clone(),
        deployment,
        timeout: settings.timeout,
        login,
        dial,
        router: Arc::default(),
        tasks,
        members: Mutex::default(),
        client: time::random_u64() as u32,
    };
    let own = |connector, topology| Opened(Arc::new(Servers::new(connector, topology, settings.callers)));
    let opened;
    if let Some(sentinels) = sentinels {
        opened = own(connector, Topology::Sentinel);
        sentinel::start(&opened.0, sentinels, deadline).await?;
        let session = announced_primary(&opened.0, 0, deadline).await?;
        time::within(deadline, "connecting", check_primary(&opened.0, &session)).await?;
    } else {
        let Seed { session, view } = choose_seed(&connector, deadline).await?;
        if let Some(view) = view {
            opened = own(connector, Topology::Cluster);
            time::within(deadline, "connecting", check_cluster(&opened.0, &session, &view.shards)).await?;
            open_cluster(&opened.0, &view, deadline).await?;
        } else {
            opened = own(connector, Topology::Single);
            time::within(deadline, "connecting", open_single(&opened.0, session, deadline)).await?;
        }
    }
    warn_of_risks(&opened.0);
    Ok(opened)
}

fn warn_of_risks(servers: &Servers) {
    let deployment = &servers.connector.deployment;
    if deployment.skips_verify {
        ponos_engine::log!(
            warn,
            "the server's certificate is not verified: anybody on the way can read the password and the data; use ca"
        );
    }
    if servers.topology != Topology::Single && deployment.confirm == 0 {
        ponos_engine::log!(
            info,
            "a failover can lose writes that have returned; with confirm=replica they wait for a replica"
        );
    }
}

/// Repeats an attempt until the deadline while the server answers "not now".
async fn insist<T, F: Future<Output = Result<T>>>(deadline: Instant, attempt: impl Fn() -> F) -> Result<T> {
    let mut pause = Pause::default();
    loop {
        match attempt().await {
            Err(error)
                if answers::refusal(&error).is_some()
                    && error.kind() == ErrorKind::Unavailable
                    && time::now() + LONGEST_PAUSE < deadline =>
            {
                pause.wait(LONGEST_PAUSE).await;
            }
            outcome => return outcome,
        }
    }
}

/// A server of the URL that has answered.
struct Seed {
    session: Session,
    /// Absent if it is in no cluster.
    view: Option<ClusterView>,
}

/// The server of the URL; of several, one of the cluster that most of them are in.
#[boxed]
async fn choose_seed(connector: &Connector, deadline: Instant) -> Result<Seed> {
    let mut attempts = FuturesUnordered::new();
    for seed in &connector.deployment.seeds {
        attempts.push(time::within(
            deadline,
            connector.activity(),
            insist(deadline, move || ask_seed(connector, seed)),
        ));
    }
    let mut errors = Vec::new();
    let mut seeds = Vec::new();
    let mut until = deadline + STRAGGLERS;
    while let Ok(Some(attempt)) = time::within(until, "connecting", async { Ok(attempts.next().await) }).await
    {
        match attempt {
            Ok(seed) => {
                seeds.push(seed);
                until = until.min(time::now() + STRAGGLERS);
            }
            Err(error) if connector.deployment.seeds.len() == 1 => return Err(error),
            Err(error) => errors.push(error),
        }
    }
    if !seeds.is_empty() {
        return of_majority(seeds);
    }
    let causes = errors.iter().map(Error::message).collect::<Vec<_>>().join("; ");
    let refused = errors.into_iter().find(|error| !error.passes());
    Err(refused.unwrap_or_else(|| Error::unavailable(format!("no server of the url answers: {causes}"))))
}

fn of_majority(mut seeds: Vec<Seed>) -> Result<Seed> {
    let views = seeds.iter().filter_map(|seed| seed.view.as_ref());
    let sightings: Vec<_> = views.map(|view| Sighting { members: &view.members, is_seed: true }).collect();
    let chosen = if seeds.len() == 1 { Some(0) } else { members::majority(&sightings, seeds.len()) };
    let Some(chosen) = chosen else {
        let names: Vec<&str> = seeds.iter().map(|seed| &*seed.session.name).collect();
        return Err(Error::unavailable(format!(
            "the servers of the url are in different clusters: list only those of one ({})",
            names.join(", ")
        )));
    };
    Ok(seeds.swap_remove(chosen))
}

#[boxed]
async fn ask_seed(connector: &Connector, seed: &Endpoint) -> Result<Seed> {
    let session = connector.connect(seed).await?;
    match session.hello.mode.as_str() {
        "sentinel" => Err(Error::invalid(format!(
            "{seed} is a Sentinel: write redis+sentinel://{seed}/name, with the name of its primary"
        ))),
        "cluster" if connector.url.database != 0 => Err(Error::invalid(
            "the database is out of range: a cluster has only database 0; use prefix to keep data apart",
        )),
        "cluster" => Ok(Seed { view: Some(ClusterView::read(&session).await?), session }),
        _ if connector.deployment.seeds.len() > 1 => Err(Error::invalid(format!(
            "the url lists several servers, but {seed} is not in a cluster: name only the primary, or use redis+sentinel://"
        ))),
        _ => Ok(Seed { session: connector.prepare(session, Role::Commands).await?, view: None }),
    }
}

#[boxed]
async fn open_single(servers: &Arc<Servers>, commands: Session, deadline: Instant) -> Result<()> {
    let owner = Owner { endpoint: commands.endpoint.clone(), announcer: None };
    let pushes = insist(deadline, || servers.connector.connect_primary(&owner, Role::Pushes)).await?;
    check_primary(servers, &commands).await?;
    let node = Node::new(owner.clone(), commands.name.clone());
    node.set_state(Role::Commands, State::Up(Arc::new(commands)));
    node.set_state(Role::Pushes, State::Up(Arc::new(pushes)));
    servers.slots.write().assign(ALL_SLOTS, &owner);
    servers.add(node);
    Ok(())
}

/// Checks the only primary.
async fn check_primary(servers: &Servers, session: &Session) -> Result<()> {
    servers.clock.read(session).await.map_err(answers::greeted)?;
    probe::server(servers, session).await?;
    let Some((_, waits)) = &session.barrier else { return Ok(()) };
    let wanted = servers.connector.deployment.confirm;
    match waits.ask(redis::cmd("WAIT").arg(wanted).arg(1_000)).await? {
        Value::Int(found) if found < wanted.cast_signed() => {
            too_few_replicas(session, wanted, &format!("{} has {found} that answer", session.name)).await
        }
        _ => Ok(()),
    }
}

/// Fails, unless the server refuses writes by itself: then it is opened to be read.
async fn too_few_replicas(session: &Session, wanted: u64, found: &str) -> Result<()> {
    if session.why_no_writes().await?.is_some() {
        return Ok(());
    }
    Err(Error::unavailable(format!(
        "confirm=replica needs {wanted} connected replica(s), and {found}: add one, or leave confirm out"
    )))
}

/// Waits for the connections to the primary of a slot, which may be replaced meanwhile.
async fn announced_primary(servers: &Arc<Servers>, slot: u16, deadline: Instant) -> Result<Arc<Session>> {
    let is_decided = |node: Arc<Node>| {
        Role::BOTH.iter().all(|role| matches!(node.state(*role), State::Up(_) | State::Refused(_)))
    };
    servers
        .within(deadline.saturating_duration_since(time::now()), || servers.node(slot).is_ok_and(is_decided))
        .await;
    let node = servers.node(slot)?;
    match node.state(Role::Commands) {
        State::Refused(why) => Err(Error::invalid(&*why)),
        _ => node.session(Role::Commands),
    }
}

async fn check_cluster(servers: &Servers, seed: &Session, shards: &[Shard]) -> Result<()> {
    probe::server(servers, seed).await?;
    let wanted = servers.connector.deployment.confirm;
    // A list leaves out replicas that have never got a write, so the seed's own are counted too.
    let own =
        seed.info("INFO", "replication").await?.get("connected_slaves").and_then(|count| count.parse().ok());
    let listed = shards.iter().map(|shard| shard.replicas.len() as u64);
    if !seed.hello.is_replica && listed.chain(own).all(|replicas| replicas < wanted) {
        too_few_replicas(seed, wanted, "no shard has so many").await?;
    }
    servers.clock.estimate(seed).await.map_err(answers::greeted)
}

/// One primary in reach is enough: a failed shard delays only its own scopes.
#[boxed]
async fn open_cluster(servers: &Arc<Servers>, view: &ClusterView, deadline: Instant) -> Result<()> {
    Refresher::start(servers, view);
    // On a slow line the node with the clock takes about as long as the seed has. Without it, the time may be far off.
    if let Ok(node) = servers.node(servers.slot(&servers.clock.key)) {
        let left = deadline.saturating_duration_since(time::now());
        let used = servers.connector.url.connect_timeout.saturating_sub(left);
        servers.within(left.min(2 * used), || !matches!(node.state(Role::Commands), State::New)).await;
    }
    if time::within(deadline, "connecting", cluster_clock::read(servers)).await.is_ok() {
        return Ok(());
    }
    reach_any_primary(servers, view, deadline).await?;
    let patience = deadline.saturating_duration_since(time::now()) / 2;
    tokio::select! {
        biased;
        () = cluster_clock::read_spare(servers) => {}
        () = time::sleep(patience) => {}
    }
    Ok(())
}

async fn reach_any_primary(servers: &Servers, view: &ClusterView, deadline: Instant) -> Result<()> {
    let primaries = servers.slots.read().primaries();
    let attempts = primaries.into_iter().map(|endpoint| {
        let owner = Owner { endpoint, announcer: Some(view.from.clone()) };
        async move {
            let connecting = async { Ok(servers.connector.connect_primary(&owner, Role::Commands).await) };
            time::within(deadline, "connecting", connecting)
                .await
                .map_err(|error| with_announcer(error, &owner))?
        }
    });
    let mut attempts: FuturesUnordered<_> = attempts.collect();
    let mut causes = Vec::new();
    while let Some(attempt) = attempts.next().await {
        match attempt {
            Ok(_) => return Ok(()),
            Err(error) => causes.push(error),
        }
    }
    // While one shard is down, the others may only say that the cluster is.
    let cause = causes.into_iter().min_by_key(|error| error.has_code(ErrorCode::ClusterDown));
    Err(cause.unwrap_or_else(answers::unexpected_reply))
}
