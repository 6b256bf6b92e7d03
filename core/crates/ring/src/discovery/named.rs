//! The entries of `peers` that only have addresses: an address itself, a host name, a service and a file.

use std::net::SocketAddr;
use std::path::Path;

use ponos_base::url::{entries_in, is_address};
use ponos_model::error::{Error, Result};

use super::{Answer, Discovery};

/// An entry of `peers` in a URL: an address, or a name or a file that has addresses.
pub(super) struct Named(pub(super) String);

impl Discovery for Named {
    fn find(&self) -> Answer<'_, Vec<String>> {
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
pub(crate) async fn lookup(name: &str) -> Result<Vec<SocketAddr>> {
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
        let RData::SRV(srv) = &record.data else { continue };
        match resolver.lookup_ip(srv.target.clone()).await {
            Ok(hosts) => {
                addresses.extend(hosts.iter().map(|host| SocketAddr::new(host, srv.port).to_string()));
            }
            // It may have gone, or not be there yet.
            Err(error) => {
                tracing::debug!(target: "ponos::ring", host = %srv.target, %error, "a peer has no address");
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

    use ponos_base::url::bracketed;

    let Some(server) = server else { return Ok(hickory_resolver::TokioResolver::builder_tokio()?.build()?) };
    let forms = [bracketed(server), bracketed(&format!("{server}:53"))];
    let server: SocketAddr = forms[0].parse().or_else(|_| forms[1].parse()).map_err(
        |_| "a name server is given by its IP address, and may have a port: srv:NAME@10.0.0.1:8600",
    )?;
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

/// Refuses a file of peers that has entries and no address: the peer would begin a ring of its own. A file that is missing or empty may
/// still be written.
pub(crate) fn check_files(peers: &[String]) -> Result<()> {
    for path in peers.iter().filter_map(|entry| entry.strip_prefix("file:")).map(Path::new) {
        let entries = entries_of(path).unwrap_or_default();
        match entries.iter().filter(|entry| !is_address(entry)).count() {
            0 => {}
            count if count == entries.len() => return Err(no_address_in(path)),
            count => tracing::warn!(
                target: "ponos::ring", file = ?path, count,
                "entries of a file of peers are left out: an address has a host and a port, such as 10.0.0.5:7400"
            ),
        }
    }
    Ok(())
}

/// The addresses in a file.
fn read(path: &Path) -> Result<Vec<String>> {
    let (addresses, others): (Vec<_>, Vec<_>) =
        entries_of(path)?.into_iter().partition(|entry| is_address(entry));
    if addresses.is_empty() && !others.is_empty() { Err(no_address_in(path)) } else { Ok(addresses) }
}

/// The error does not quote the file: by mistake it may be one with a secret.
fn no_address_in(path: &Path) -> Error {
    Error::invalid(format!(
        "{} has no address: write a host and a port in each line, such as 10.0.0.5:7400",
        path.display()
    ))
}

/// The entries of a file of peers.
fn entries_of(path: &Path) -> Result<Vec<String>> {
    let text = ponos_base::text::read_settings(path)
        .map_err(|error| Error::unavailable(format!("{} cannot be read: {error}", path.display())))?;
    Ok(entries_in(&text))
}
