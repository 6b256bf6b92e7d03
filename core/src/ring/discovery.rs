//! How a peer finds the others: it asks again and again where they are.

use std::future::Future;
use std::net::SocketAddr;
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;

use crate::error::{Error, Result};
use crate::rt::Tasks;
use crate::time;
use crate::url::{RingUrl, is_address};

/// How often it is asked.
const AGAIN: Duration = Duration::from_secs(2);

/// Says where the peers of a ring are. Implement it for places that a URL cannot name, such as the API of a cluster.
pub trait Discovery: Send + Sync + 'static {
    /// Returns all addresses that are known at the moment, such as `10.0.0.5:7400`; this peer's own may be among them. It is asked again
    /// every two seconds. After an error the addresses from before count.
    fn find(&self) -> Pin<Box<dyn Future<Output = Result<Vec<String>>> + Send + '_>>;
}

/// What was found last.
#[derive(Clone, Debug, Default)]
pub(super) struct Found {
    /// Those of all sources.
    pub(super) addresses: Vec<String>,
    sources: Vec<Source>,
}

/// What one source has given last, and why that is not newer.
#[derive(Clone, Debug, Default)]
struct Source {
    addresses: Vec<String>,
    error: Option<String>,
}

impl Found {
    /// Why sources have failed when they were asked last.
    pub(super) fn errors(&self) -> impl Iterator<Item = &String> {
        self.sources.iter().filter_map(|source| source.error.as_ref())
    }

    fn update(&mut self, source: usize, news: Result<Vec<String>>) {
        match news {
            Ok(addresses) => self.sources[source] = Source { addresses, error: None },
            Err(error) => {
                if self.sources[source].error.replace(error.to_string()).is_none() {
                    tracing::warn!(target: "ponos::ring", %error, "other peers cannot be looked up");
                }
            }
        }
        self.addresses = self.sources.iter().flat_map(|source| source.addresses.iter().cloned()).collect();
    }
}

/// Begins to ask the program's `discovery`, or else the entries of `peers`. Each is asked by itself, so that one that fails or hangs does
/// not hide the others.
pub(super) fn start(
    discovery: Option<Arc<dyn Discovery>>,
    peers: &[String],
    tasks: &Tasks,
) -> watch::Receiver<Found> {
    let named = peers.iter().map(|entry| Arc::new(Named(entry.clone())) as Arc<dyn Discovery>);
    let sources: Vec<Arc<dyn Discovery>> = discovery.into_iter().chain(named).collect();
    let (sender, found) =
        watch::channel(Found { addresses: Vec::new(), sources: vec![Source::default(); sources.len()] });
    for (number, source) in sources.into_iter().enumerate() {
        let sender = sender.clone();
        tasks.spawn(async move {
            loop {
                let news = source.find().await;
                sender.send_modify(|found| found.update(number, news));
                time::sleep(time::jitter(AGAIN)).await;
            }
        });
    }
    found
}

/// An entry of `peers` in a URL: an address, or a name or a file that has addresses.
struct Named(String);

impl Discovery for Named {
    fn find(&self) -> Pin<Box<dyn Future<Output = Result<Vec<String>>> + Send + '_>> {
        Box::pin(async {
            match self.0.split_once(':') {
                Some(("dns", name)) => resolve(name).await,
                Some(("srv", service)) => serve(service).await,
                Some(("file", path)) => read(Path::new(path)),
                _ => Ok(vec![self.0.clone()]),
            }
        })
    }
}

/// Where a host with a port is.
pub(super) async fn lookup(name: &str) -> Result<Vec<SocketAddr>> {
    let found = tokio::net::lookup_host(name).await;
    Ok(found.map_err(|error| Error::unavailable(format!("{name} has no address: {error}")))?.collect())
}

/// All addresses of a host name, with its port.
async fn resolve(name: &str) -> Result<Vec<String>> {
    let mut addresses: Vec<String> = lookup(name).await?.iter().map(SocketAddr::to_string).collect();
    addresses.sort_unstable(); // a name server may give them in turn
    addresses.dedup();
    Ok(addresses)
}

/// All addresses of a service, by its SRV records (RFC 2782): they name hosts and their ports. After an `@` there can be the address of the
/// name server that knows them.
#[cfg(feature = "srv")]
async fn serve(service: &str) -> Result<Vec<String>> {
    use hickory_resolver::proto::rr::RData;

    let unknown =
        |why: &dyn std::fmt::Display| Error::unavailable(format!("{service} has no address: {why}"));
    let (name, server) = service.split_once('@').map_or((service, None), |(name, at)| (name, Some(at)));
    let resolver = resolver(server).map_err(|why| unknown(&why))?;
    let records = resolver.srv_lookup(name).await.map_err(|why| unknown(&why))?;
    let mut addresses = Vec::new();
    for record in records.answers() {
        let RData::SRV(place) = &record.data else { continue };
        match resolver.lookup_ip(place.target.clone()).await {
            Ok(hosts) => {
                addresses.extend(hosts.iter().map(|host| SocketAddr::new(host, place.port).to_string()));
            }
            // It may have gone, or not be there yet.
            Err(error) => {
                tracing::debug!(target: "ponos::ring", host = %place.target, %error, "a peer has no address");
            }
        }
    }
    addresses.sort_unstable();
    Ok(addresses)
}

#[cfg(feature = "srv")]
fn resolver(server: Option<&str>) -> Result<hickory_resolver::TokioResolver, Box<dyn std::error::Error>> {
    use hickory_resolver::config::{NameServerConfig, ResolverConfig};
    use hickory_resolver::net::runtime::TokioRuntimeProvider;

    let Some(server) = server else { return Ok(hickory_resolver::TokioResolver::builder_tokio()?.build()?) };
    let server: SocketAddr = server.parse()?;
    let mut named = NameServerConfig::udp_and_tcp(server.ip());
    named.connections.iter_mut().for_each(|connection| connection.port = server.port());
    let config = ResolverConfig::from_parts(None, Vec::new(), vec![named]);
    let provider = TokioRuntimeProvider::default();
    Ok(hickory_resolver::TokioResolver::builder_with_config(config, provider).build()?)
}

#[cfg(not(feature = "srv"))]
async fn serve(service: &str) -> Result<Vec<String>> {
    Err(Error::invalid(format!("srv:{service} needs the feature `srv` of this crate")))
}

/// The addresses in a file.
fn read(path: &Path) -> Result<Vec<String>> {
    let (addresses, others): (Vec<_>, Vec<_>) =
        entries_of(path)?.into_iter().partition(|entry| is_address(entry));
    if addresses.is_empty() && !others.is_empty() { Err(no_address_in(path)) } else { Ok(addresses) }
}

/// The error does not quote the file: by mistake it may be one with a secret.
pub(super) fn no_address_in(path: &Path) -> Error {
    Error::invalid(format!(
        "{} has no address: write a host and a port in each line, such as 10.0.0.5:7400",
        path.display()
    ))
}

/// The entries of a file of peers. Addresses are ASCII, so any encoding will do for its comments.
pub(super) fn entries_of(path: &Path) -> Result<Vec<String>> {
    let bytes = std::fs::read(path)
        .map_err(|error| Error::unavailable(format!("{} cannot be read: {error}", path.display())))?;
    // Windows PowerShell writes UTF-16.
    let unit: fn([u8; 2]) -> u16 = match bytes[..] {
        [0xFF, 0xFE, ..] => u16::from_le_bytes,
        [0xFE, 0xFF, ..] => u16::from_be_bytes,
        _ => return Ok(RingUrl::peers_in(&String::from_utf8_lossy(&bytes))),
    };
    let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(unit).collect();
    Ok(RingUrl::peers_in(&String::from_utf16_lossy(&units)))
}
