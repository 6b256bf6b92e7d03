//! `ponos metrics`.

use ponos::MetricsOptions;
use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::exporter::{serve_metrics, serve_ring_metrics};
use crate::failure::{Failure, Outcome};
use crate::ring_client;
use crate::terminal::{self, escape};

#[derive(clap::Args)]
pub(crate) struct Metrics {
    /// Serve them for Prometheus: at a port of the loopback address, or at host:port
    #[arg(long, value_name = "ADDRESS")]
    listen: Option<String>,
    /// Also count the tasks of the 200 largest tenants of each pool
    #[arg(long)]
    tenants: bool,
}

impl Metrics {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        if context.scope.is_some() || (context.json && self.listen.is_none()) {
            return Err(Failure::usage(
                "metrics are text, and of all scopes: for --json or --scope use ponos ls",
            ));
        }
        let mut options = MetricsOptions::default();
        (options.server, options.tenants) = (true, self.tenants);
        let url = context.url()?;
        let ring = match (url.starts_with("ring:"), &self.listen) {
            (false, _) => None,
            (true, None) => Some(ring_client::connect_soon(url).await?),
            (true, Some(_)) => Some(ring_client::connect(url).await?),
        };
        let url = match (&ring, &self.listen) {
            (Some(ring), None) => return print(&ring.metrics().await?),
            (None, None) => return print(&context.client().await?.metrics(options).await?),
            (Some(ring), Some(listen)) => serve_ring_metrics(ring, listen).await?,
            (None, Some(listen)) => serve_metrics(context.client().await?, listen, options).await?,
        };
        context.line(&json!({ "url": url }), &format!("the metrics are at {url} until Ctrl-C"))?;
        std::future::pending().await
    }
}

fn print(text: &str) -> Outcome {
    terminal::print(&escape::metrics(text.trim_end()))
}
