//! The dashboard: a web server for the pages in `web/`, and for the JSON that they read.
//!
//! It stores nothing, and asks the engine only when a page does.

mod access;
mod actions;
mod assets;
mod logins;
mod options;
mod parameters;
mod reads;
mod routes;
mod source;

use std::net::Ipv4Addr;
use std::sync::Arc;

use ponos::ring::Ring;
use ponos::{Ponos, Result};

pub(crate) use self::options::DEFAULT_ADDRESS;
pub use self::options::DashboardOptions;
use self::routes::Site;
use crate::http::{self, Server};

/// A running dashboard. Dropping this does not end it.
#[derive(Clone, Debug)]
pub struct Dashboard {
    server: Server,
    url: String,
}

/// Serves the dashboard of all maps, streams and pools of a client's engine, until it or the client is closed.
///
/// # Errors
/// `Invalid` if the address is in use, if other machines could reach it without a password, or for a bad option; `Closed`.
///
/// ```
/// # let runtime = tokio::runtime::Runtime::new()?;
/// # runtime.block_on(async {
/// use ponos_cli::{DashboardOptions, dashboard};
///
/// let client = ponos::Ponos::open("memory://").await?;
/// let running = dashboard(&client, DashboardOptions::default().listen("127.0.0.1:0")).await?;
/// println!("open {}", running.url());
/// client.close().await;
/// running.ended().await;
/// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub async fn dashboard(client: &Ponos, options: DashboardOptions) -> Result<Dashboard> {
    if client.status() == ponos::ClientStatus::Closed {
        return Err(ponos::Error::closed("the client is closed"));
    }
    start(Some(client.clone()), options, http::closed(client.clone())).await
}

/// Serves the dashboard of a ring, until it is closed or this peer has ended.
///
/// # Errors
/// As [`dashboard`].
pub async fn ring_dashboard(ring: &Ring, options: DashboardOptions) -> Result<Dashboard> {
    ring.status().await?;
    start(None, options.ring(ring), http::ended(ring.clone())).await
}

async fn start(
    client: Option<Ponos>,
    options: DashboardOptions,
    until: impl Future<Output = ()> + Send + 'static,
) -> Result<Dashboard> {
    let address = http::resolve(options.listen.as_deref().unwrap_or(DEFAULT_ADDRESS)).await?;
    let site = Arc::new(Site::new(client, options, address)?);
    let root = site.root.clone();
    let server = Server::start(address, move |request| site.clone().answer(request), until).await?;
    let mut address = server.address;
    if address.ip().is_unspecified() {
        address.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    Ok(Dashboard { server, url: format!("http://{address}{root}") })
}

impl Dashboard {
    /// Where a browser finds it.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Ends it, and frees its port. The client stays open.
    pub async fn close(&self) {
        self.server.close().await;
    }

    /// Waits until it has ended.
    pub async fn ended(&self) {
        self.server.ended().await;
    }
}
