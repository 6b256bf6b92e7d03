//! The tasks that ask discovery again and again, and what they have found.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_base::url::{bracketed, is_address, is_registry};
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_ring_model::PeerId;
use tokio::sync::watch;

use super::kubernetes::Pods;
use super::named::Named;
use super::{Authority, Discovery, Fate, Pod};

/// How often names and files are read, how often a registry is called, and how often it is asked about silent members.
const AGAIN: Duration = Duration::from_secs(2);
const RENEW: Duration = Duration::from_secs(1);
const ASK: Duration = Duration::from_millis(500);

/// How long the answer about a silent member may take, and a withdrawal.
const PATIENCE: Duration = Duration::from_secs(2);

/// What was found last.
#[derive(Debug, Default)]
pub(crate) struct Found {
    /// Those of all sources.
    pub(crate) addresses: BTreeSet<String>,
    /// Those that the program has written out, in `peers` or later.
    pub(crate) listed: BTreeSet<String>,
    sources: Vec<Source>,
    pub(crate) registration: Option<Registration>,
    registration_error: Option<Error>,
    fate_error: Option<Error>,
    /// Whether this process is said to have ended.
    pub(crate) has_ended: bool,
    /// What has become of the silent members.
    pub(crate) fates: BTreeMap<PeerId, Fate>,
}

/// A member that is not heard.
#[derive(Clone, Debug)]
pub(crate) struct Silent {
    pub(crate) id: PeerId,
    /// What names its process in the registry.
    pub(crate) entry: String,
    /// When it started, in milliseconds since 1970 by its own clock.
    pub(crate) started: u64,
}

/// What one source has given last, and why that is not newer.
#[derive(Debug, Default)]
struct Source {
    addresses: Vec<String>,
    /// When it was asked for them.
    asked: Option<Instant>,
    error: Option<Error>,
}

/// The registration of this peer, as long as each renewal succeeds.
#[derive(Debug)]
pub(crate) struct Registration {
    pub(crate) entry: String,
    /// When the first one ended, and when the last one began.
    pub(crate) since: Instant,
    pub(crate) renewed: Instant,
}

impl Found {
    /// Why calls have failed when they were made last.
    pub(crate) fn errors(&self) -> impl Iterator<Item = &Error> {
        self.sources
            .iter()
            .filter_map(|source| source.error.as_ref())
            .chain(&self.registration_error)
            .chain(&self.fate_error)
    }

    fn update(&mut self, source: usize, asked: Instant, lookup: Result<Vec<String>>) {
        match lookup {
            Ok(addresses) => self.sources[source] = Source { addresses, asked: Some(asked), error: None },
            Err(error) => {
                if self.sources[source].error.is_none() {
                    tracing::warn!(target: "ponos::ring", %error, "other peers cannot be looked up");
                }
                self.sources[source].error = Some(error);
            }
        }
        self.collect_addresses();
    }

    fn collect_addresses(&mut self) {
        let found = self.sources.iter().flat_map(|source| &source.addresses);
        self.addresses = found.chain(&self.listed).cloned().collect();
    }
}

/// Asks all sources of a peer. Each has a task of its own, so that one that fails or hangs does not hide the others.
pub(crate) struct Finder {
    found: watch::Sender<Found>,
    silent: watch::Sender<Vec<Silent>>,
    /// The source that knows processes, which is the first one.
    authority: Option<Authority>,
    is_registry: bool,
}

impl Finder {
    /// Begins to ask the `authority`, which is the registry among `peers` or the program's own, and the other entries. A client has no
    /// `address` to register.
    pub(crate) fn start(
        authority: Option<Authority>,
        peers: &[String],
        address: &str,
        tasks: &Tasks,
    ) -> Self {
        let named = peers.iter().filter(|entry| !is_registry(entry) && !is_address(entry));
        let named = named.map(|entry| Arc::new(Named(entry.clone())) as Arc<dyn Discovery>);
        let first = authority.iter().map(|authority| authority.discovery.clone());
        let sources: Vec<Arc<dyn Discovery>> = first.chain(named).collect();
        let mut found = Found {
            listed: peers.iter().filter(|entry| !is_registry(entry) && is_address(entry)).cloned().collect(),
            sources: sources.iter().map(|_| Source::default()).collect(),
            ..Found::default()
        };
        found.collect_addresses();
        let sender = watch::Sender::new(found);
        let (silent, entries) = watch::channel(Vec::new());
        let is_registry = peers.iter().any(|entry| is_registry(entry));
        for (number, source) in sources.into_iter().enumerate() {
            let (sender, pause) = (sender.clone(), if is_registry && number == 0 { RENEW } else { AGAIN });
            tasks.spawn(async move {
                loop {
                    let asked = time::now();
                    let lookup = source.find().await;
                    sender.send_modify(|found| found.update(number, asked, lookup));
                    time::sleep(time::jitter(pause)).await;
                }
            });
        }
        if let Some(authority) = authority.as_ref().filter(|_| !address.is_empty()) {
            tasks.spawn(keep_registered(authority.discovery.clone(), address.to_owned(), sender.clone()));
            tasks.spawn(ask_for_fates(authority.clone(), entries, sender.clone()));
        }
        Self { found: sender, silent, authority, is_registry }
    }

    /// Replaces the addresses that the program has written out.
    pub(crate) fn set_listed(&self, addresses: &[String]) -> Result<()> {
        let listed: Vec<String> = addresses.iter().map(|address| bracketed(address.trim())).collect();
        // The error does not quote the entry: it may be a URL with a secret.
        if let Some(index) = listed.iter().position(|address| !is_address(address)) {
            return Err(Error::invalid(format!("peers[{index}] must be an address such as 10.0.0.5:7400")));
        }
        self.found.send_modify(|found| {
            found.listed = listed.into_iter().collect();
            found.collect_addresses();
        });
        Ok(())
    }

    pub(crate) fn found(&self) -> watch::Ref<'_, Found> {
        self.found.borrow()
    }

    /// Whether the registry may list peers that this one does not know of. Of two that list after they have registered, one sees the other.
    pub(crate) fn is_unlisted(&self) -> bool {
        let found = self.found();
        let is_current = |own: &Registration| {
            found.sources[0].error.is_none() && found.sources[0].asked >= Some(own.since)
        };
        self.is_registry && !found.registration.as_ref().is_some_and(is_current)
    }

    /// Why the only source refuses this peer, if another try cannot help.
    pub(crate) fn refusal(&self) -> Option<Error> {
        let found = self.found();
        let error = found.errors().find(|error| error.kind() == ErrorKind::Invalid);
        error
            .filter(|_| self.is_registry && found.sources.len() == 1 && found.listed.is_empty())
            .map(Error::again)
    }

    /// Says which members are silent.
    pub(crate) fn ask_about(&self, members: Vec<Silent>) {
        self.silent.send_replace(members);
    }

    fn pods(&self) -> Option<&Pods> {
        self.authority.as_ref()?.pods.as_deref()
    }

    /// What names this process in its registry. A pod has that before it is registered.
    pub(crate) fn own_entry(&self) -> Option<String> {
        let registered = self.found().registration.as_ref().map(|own| own.entry.clone());
        registered.or_else(|| self.pods()?.own_entry().map(str::to_owned))
    }

    /// The pods that have an address.
    pub(crate) fn pods_at(&self, address: &str) -> Vec<Pod> {
        self.pods().map(|pods| pods.at(address)).unwrap_or_default()
    }

    /// The pod of an entry.
    pub(crate) fn pod_of(&self, entry: &str) -> Option<Pod> {
        self.pods()?.of(entry)
    }

    /// Ends the registration. If that fails, it expires.
    pub(crate) fn withdraw(&self) -> impl Future<Output = ()> + use<> {
        let authority = self.authority.clone();
        async move {
            let Some(authority) = authority else { return };
            if let Err(error) =
                time::within(time::now() + PATIENCE, "the withdrawal", authority.discovery.withdraw()).await
            {
                tracing::debug!(target: "ponos::ring", %error, "the registration stays until it expires");
            }
        }
    }
}

async fn keep_registered(authority: Arc<dyn Discovery>, address: String, found: watch::Sender<Found>) {
    let mut own = None;
    loop {
        let renewed = time::now();
        let registered = authority.register(&address).await;
        let has_ended = match (&registered, &own) {
            (Ok(entry), _) => {
                own.clone_from(entry);
                false
            }
            (Err(_), Some(entry)) => matches!(in_time(authority.fate(entry)).await, Ok(Fate::Ended)),
            (Err(_), None) => false,
        };
        found.send_modify(|found| {
            let since = found.registration.take().map_or_else(time::now, |before| before.since);
            let entry = registered.as_ref().ok().cloned().flatten();
            found.registration = entry.map(|entry| Registration { entry, since, renewed });
            (found.registration_error, found.has_ended) = (registered.err(), has_ended);
        });
        time::sleep_until(renewed + RENEW).await;
    }
}

async fn ask_for_fates(
    authority: Authority,
    silent: watch::Receiver<Vec<Silent>>,
    found: watch::Sender<Found>,
) {
    loop {
        let members = silent.borrow().clone();
        let mut fates = BTreeMap::new();
        let mut error = None;
        for member in members {
            match in_time(authority.fate(&member)).await {
                Ok(fate) => _ = fates.insert(member.id, fate),
                Err(failed) => error = Some(failed),
            }
        }
        found.send_modify(|found| (found.fates, found.fate_error) = (fates, error));
        time::sleep(ASK).await;
    }
}

async fn in_time(fate: impl Future<Output = Result<Fate>>) -> Result<Fate> {
    time::within(time::now() + PATIENCE, "the question whether a peer has ended", fate).await
}
