//! How a peer finds the others, and learns that one of them has ended.

mod dial;
mod etcd;
mod finder;
mod http;
mod kubernetes;
mod leased;
mod named;
mod zookeeper;

use std::future::{Future, ready};
use std::pin::Pin;
use std::sync::Arc;

use ponos_base::rt::Tasks;
use ponos_base::url::{Location, Registry};
use ponos_model::error::Result;

pub(crate) use self::finder::{Finder, Silent};
pub(crate) use self::kubernetes::Pod;
use self::kubernetes::{Pods, Ports};
use self::leased::Leased;
pub(crate) use self::named::{check_files, lookup};

type Answer<'a, T> = Pin<Box<dyn Future<Output = Result<T>> + Send + 'a>>;

/// Says where the peers of a ring are. Implement it for places that a URL cannot name. Only `find` is needed; with the other methods
/// the ring can replace dead members without an operator.
pub trait Discovery: Send + Sync + 'static {
    /// Returns all addresses that are known at the moment, such as `10.0.0.5:7400`; this peer's own may be among them. It is asked again
    /// every two seconds. After an error the addresses from before count.
    fn find(&self) -> Pin<Box<dyn Future<Output = Result<Vec<String>>> + Send + '_>>;

    /// Registers this peer at its address, or renews that, and returns its entry: a text that names this process and no later one. It is
    /// called every second. A registration has to last for three seconds at least; fail once if it had expired.
    fn register<'a>(
        &'a self,
        address: &'a str,
    ) -> Pin<Box<dyn Future<Output = Result<Option<String>>> + Send + 'a>> {
        let _ = address;
        Box::pin(ready(Ok(None)))
    }

    /// Ends the registration, after a leave.
    fn withdraw(&self) -> Pin<Box<dyn Future<Output = Result<()>> + Send + '_>> {
        Box::pin(ready(Ok(())))
    }

    /// Returns what has become of the process with this entry. It is asked twice a second for each silent member.
    fn fate<'a>(&'a self, entry: &'a str) -> Pin<Box<dyn Future<Output = Result<Fate>> + Send + 'a>> {
        let _ = entry;
        Box::pin(ready(Ok(Fate::Unknown)))
    }
}

/// What discovery knows of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fate {
    /// It may still run.
    Unknown,
    /// Its registration has expired: it has ended, or it is cut off. A majority replaces it soon, and a minority only with
    /// `lost=registry`.
    Expired,
    /// It has ended for sure. The ring gives it up at once.
    Ended,
}

/// The source that knows processes: a registry, or the discovery of the program.
#[derive(Clone)]
pub(crate) struct Authority {
    discovery: Arc<dyn Discovery>,
    /// The same source, if it is Kubernetes, which also knows containers.
    pods: Option<Arc<Pods>>,
}

impl Authority {
    pub(crate) fn new(discovery: Arc<dyn Discovery>) -> Self {
        Self { discovery, pods: None }
    }

    /// That of a registry. `port` is that of pods which name none.
    ///
    /// # Errors
    /// `Invalid` if its settings or files are wrong.
    pub(crate) fn of_registry(
        registry: &Registry,
        ring: &str,
        port: Option<u16>,
        tasks: &Arc<Tasks>,
    ) -> Result<Self> {
        // No name of a ring is a prefix of another one, or a path.
        let name = percent_encoding::utf8_percent_encode(ring, http::ESCAPED);
        let folder = |given: &str| format!("/{}/ring-{name}", if given.is_empty() { "ponos" } else { given });
        Ok(match &registry.location {
            Location::Pods { selector, port: given, namespace } => {
                let ports = Ports { given: *given, own: port };
                let pods = Arc::new(Pods::watch(registry, selector, ports, namespace.as_deref(), tasks)?);
                Self { discovery: pods.clone(), pods: Some(pods) }
            }
            Location::Etcd(given) => {
                Self::new(Arc::new(Leased::new(etcd::Etcd::new(registry, &folder(given), tasks.clone())?)))
            }
            Location::ZooKeeper(given) => {
                Self::new(Arc::new(Leased::new(zookeeper::ZooKeeper::new(registry, folder(given))?)))
            }
        })
    }

    async fn fate(&self, member: &Silent) -> Result<Fate> {
        match &self.pods {
            Some(pods) => pods.fate_of(&member.entry, member.started).await,
            None => self.discovery.fate(&member.entry).await,
        }
    }
}
