//! The sidecar: a peer of a ring that serves Redis clients and HTTP.

mod agreement;
mod meters;
mod options;
mod port;
mod probes;
mod refusals;
mod resp;
mod rest;
mod services;
mod signals;

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use ponos::Result;
use ponos_macros::boxed;
use tokio::task::JoinSet;

pub(crate) use self::agreement::status;
use self::options::OFF;
pub(crate) use self::options::Options;
use self::port::Port;
use self::probes::Probes;
use self::services::Services;
pub(crate) use self::signals::Signals;
use crate::http::{self, Server};
use crate::password::Password;

/// How long clients get to read their last replies.
const LAST_REPLIES: Duration = Duration::from_secs(2);

pub(crate) struct Sidecar {
    services: Arc<Services>,
    probes: Arc<Probes>,
    addresses: BTreeMap<&'static str, String>,
    tasks: JoinSet<()>,
}

impl Sidecar {
    /// Binds the ports before it joins, so that a wrong address moves no data. Early clients wait in the system's backlog.
    #[boxed]
    pub(crate) async fn start(url: &str, options: Options) -> Result<Self> {
        let password = options.password.as_ref().map(|text| Password::new(text, "a sidecar")).transpose()?;
        let resp = Port::bind("--resp", &options.resp, password.is_some()).await?;
        let rest = Port::bind("--http", &options.http, password.is_some()).await?;
        let (probes, mut addresses) = (Arc::new(Probes::default()), BTreeMap::new());
        if options.probes != OFF {
            let (address, probes) = (http::resolve(&options.probes).await?, probes.clone());
            let server =
                Server::start(address, move |request| probes.clone().answer(request), pending()).await?;
            addresses.insert("probes", server.address.to_string());
        }
        let ring = options.join(url).await?;
        addresses.insert("peer", ring.address().to_owned());
        let started = async {
            let services = Arc::new(Services::open(ring.clone(), options, password).await?);
            // Also without the port: this peer runs the commands of other sidecars for its keys.
            let (database, mut tasks) = (resp::Database::open(services.clone())?, JoinSet::new());
            if let Some(port) = resp {
                addresses.insert("resp", port.address.to_string());
                tasks.spawn(resp::serve(port, Arc::new(database)));
            }
            if let Some(port) = rest {
                addresses.insert("http", port.address.to_string());
                tasks.spawn(rest::serve(port, services.clone()));
            }
            tasks.spawn(agreement::announce(&services)?);
            tasks.spawn(probes.clone().joined(&services));
            Ok(Self { services, probes, addresses, tasks })
        };
        let started = started.await;
        if started.is_err() {
            ring.quit().await;
        }
        started
    }

    /// The addresses of the peer and of the open ports, by their names.
    pub(crate) const fn addresses(&self) -> &BTreeMap<&'static str, String> {
        &self.addresses
    }

    /// Waits until the peer ends by itself, and returns why.
    pub(crate) async fn ended(&self) -> String {
        let ended = self.services.ring.events(u64::MAX).await;
        ended.err().map(|error| error.message().to_owned()).unwrap_or_default()
    }

    /// Leaves the ring after `delay`. The ports serve until the others have this peer's keys. A peer with a disk stays a member.
    #[boxed]
    pub(crate) async fn leave(self, delay: Duration) -> Result<()> {
        self.probes.leaving();
        tokio::time::sleep(delay).await;
        let ring = &self.services.ring;
        let left = if ring.has_disk() {
            tracing::info!(target: "ponos::sidecar", "stopping; this peer stays a member of the ring");
            ring.quit().await;
            Ok(())
        } else {
            tracing::info!(target: "ponos::sidecar", "leaving the ring");
            ring.leave().await
        };
        self.services.close();
        drop(tokio::time::timeout(LAST_REPLIES, self.tasks.join_all()).await);
        left
    }
}
