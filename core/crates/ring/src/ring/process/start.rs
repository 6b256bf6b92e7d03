//! How the process of a peer or a client begins: its settings are checked, and become those of the model and of the connections.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;

use foldhash::HashMap;
use futures_util::future::OptionFuture;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_base::url::{Lost, PeerUrl, Role};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::hash::stable;
use ponos_ring_model::membership::layout::Sizes;
use ponos_ring_model::membership::placement::Seat;
use ponos_ring_model::membership::view::majority;
use ponos_ring_model::message::Loss;
use ponos_ring_model::peer::{Report, Rules};
use tokio::sync::mpsc;

use super::super::checks::{check_protection, count_others};
use super::super::command::Handlers;
use super::super::events::Events;
use super::super::lag::Lag;
use super::disk::Disk;
use super::machine_problems::ClockStep;
use super::problems::Warnings;
use super::{Clock, Handle, Process, Runner, incarnation};
use crate::discovery::{Authority, Discovery, Finder, check_files};
use crate::wire::{Arrive, Settings, Tls, Wire};

/// How many commands that have ended may wait.
const ENDED: usize = 64;

impl Process {
    /// Begins to listen, and runs in one of the `tasks`. Returns where others reach it.
    #[boxed]
    pub(in super::super) async fn begin(
        url: Arc<PeerUrl>,
        discovery: Option<Arc<dyn Discovery>>,
        lends_sockets: bool,
        tasks: Arc<Tasks>,
    ) -> Result<(String, Handle)> {
        check_files(&url.ring.peers)?;
        // Before it listens: no peer waits for one that reads its disk.
        let opened =
            OptionFuture::from(url.data_dir.as_ref().map(|folder| Disk::open(folder, &url.ring.name)));
        let (disk, replay) = opened.await.transpose()?.unzip();
        let (image, addresses) = replay.map(|replay| (replay.image, replay.addresses)).unzip();
        let peer = Handle::default();
        let arrives = peer.clone();
        let arrive = Arc::new(move |arrival| arrives.with(|process| process.arrive(arrival)));
        let mut wire = wire(&url, lends_sockets, arrive, tasks.clone()).await?;
        let address = wire.address().to_owned();
        let port = [&address, &url.ring.listen].iter().find_map(|at| at.rsplit_once(':')?.1.parse().ok());
        let registry = url
            .registry
            .as_ref()
            .map(|registry| Authority::of_registry(registry, &url.ring.name, port, &tasks));
        let authority = registry.transpose()?.or_else(|| discovery.map(Authority::new));
        let finder = Finder::start(authority, &url.ring.peers, &address, &tasks);
        let (seat, rules) = (seat(&url, &address), rules(&url, &address).await);
        image.iter().try_for_each(|image| incarnation::check_owner(image, seat, &url))?;
        let model = incarnation::begin(seat, rules, image, 0);
        wire.name(&model);
        wire.recall(addresses.unwrap_or_default());
        let (ended, ran) = mpsc::channel(ENDED);
        let process = Self {
            seat,
            rules,
            last: model.first_number(),
            peer: model,
            wire,
            finder,
            handlers: Handlers::new(tasks.clone(), ended, url.ring.max_value),
            url,
            events: Events::default(),
            report: Report::default(),
            tasks: tasks.clone(),
            calls: HashMap::default(),
            commands: HashMap::default(),
            applies: HashMap::default(),
            steps: HashMap::default(),
            inboxes: HashMap::default(),
            progress: Arc::default(),
            flush: Arc::default(),
            handle: peer.clone(),
            follow_ups: VecDeque::new(),
            leaving: Vec::new(),
            is_stopping: false,
            clock: Arc::new(Clock::new()),
            disk,
            lag: Lag::default(),
            warnings: Warnings::new(),
            clock_step: ClockStep::default(),
        };
        tasks.spawn(peer.clone().flush(process.flush.clone()));
        if let Some(flushed) = process.flushed() {
            tasks.spawn(peer.clone().follow_disk(flushed));
        }
        *peer.process.lock() = Some(process);
        tasks.spawn(Runner { peer: peer.clone(), ran }.run());
        Ok((address, peer))
    }
}

async fn wire(
    PeerUrl { ring: url, old_secret, tls_name, role, .. }: &PeerUrl,
    lends_sockets: bool,
    arrive: Arrive,
    tasks: Arc<Tasks>,
) -> Result<Wire> {
    let tls = url.tls.as_ref().map(|files| Tls::read(files, tls_name.as_deref())).transpose()?;
    let secrets = old_secret.iter().chain([&url.secret]).cloned().collect();
    let settings = Settings { ring: url.name.clone(), secrets, address: String::new(), tls, lends_sockets };
    if *role == Role::Client {
        return Ok(Wire::new(settings, arrive, tasks));
    }
    check_protection(url).await?;
    let settings = |at: SocketAddr| {
        let address = url.advertise.clone().unwrap_or_else(|| at.to_string());
        if address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_unspecified()) {
            let why = "say where others reach this peer: advertise=10.0.0.5:7400";
            return Err(Error::invalid(format!("{address} is no address for others; {why}")));
        }
        Ok(Settings { address, ..settings })
    };
    Wire::listen(&url.listen, settings, arrive, tasks).await
}

fn seat(PeerUrl { ring: url, role, .. }: &PeerUrl, address: &str) -> Seat {
    let name = if url.id.is_empty() { address } else { &url.id };
    let zone = if url.zone.is_empty() { name } else { &url.zone };
    // A client with the id of a member would replace it.
    let name = if *role == Role::Client { time::random_u64() } else { stable(name.as_bytes()) };
    Seat { name, weight: url.weight, zone: stable(zone.as_bytes()) }
}

/// What the URL says of the ring. If it does not say how many peers have to be there to begin it, that is more than half of the listed
/// ones, this one counted in any case: so two halves of a network do not begin two. A registry lists all that run, so one is enough.
async fn rules(all: &PeerUrl, own: &str) -> Rules {
    let (url, is_client) = (&all.ring, all.role == Role::Client);
    let min_members = match url.min_members {
        Some(least) => least,
        None if all.registry.is_some() || is_client => 1,
        None => majority(1 + count_others(&url.peers, own).await),
    };
    let has_any_port = url.listen.ends_with(":0") && url.advertise.is_none();
    Rules {
        min_members,
        is_unknown: has_any_port && url.peers.is_empty() && url.min_members.is_none(),
        sizes: Sizes { partitions: url.partitions, copies: url.copies },
        remove_after: time::whole_ms(all.lost_after),
        max_memory: url.max_memory,
        evicts: all.evicts,
        loss: match all.lost {
            Lost::Proven => Loss::Proven,
            Lost::Registry => Loss::Registry,
            Lost::Silent => Loss::Silent,
        },
        is_client,
        ..Rules::default()
    }
}
