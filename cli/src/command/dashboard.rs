//! `ponos dashboard`.

use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::dashboard::{self, DashboardOptions};
use crate::failure::Outcome;
use crate::ring_client;

#[derive(clap::Args)]
pub(crate) struct Dashboard {
    /// A port of the loopback address, or host:port; other addresses need a password
    #[arg(long, value_name = "ADDRESS", default_value = dashboard::DEFAULT_ADDRESS)]
    listen: String,
    /// The password of the login. Prefer the variable: other users can see arguments
    #[arg(long, env = "PONOS_DASHBOARD_PASSWORD", hide_env_values = true)]
    password: Option<String>,
    /// The user of the login [default: any]
    #[arg(long, env = "PONOS_DASHBOARD_USER")]
    user: Option<String>,
    /// Refuse all changes
    #[arg(long)]
    read_only: bool,
    /// Neither show nor search payloads, results, output, progress, headers and values
    #[arg(long)]
    hide_payloads: bool,
    /// The path under which a proxy passes requests on, such as /ops/ponos
    #[arg(long, value_name = "PATH")]
    path_prefix: Option<String>,
    /// The host name of a proxy on this machine that has a login of its own
    #[arg(long, value_name = "HOST")]
    proxy_host: Option<String>,
    /// A ring to show beside the server. For a ring alone, give it as --url
    #[arg(long, value_name = "URL", env = "PONOS_RING", hide_env_values = true, value_parser = crate::environment::url)]
    ring: Option<String>,
}

impl Dashboard {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let Self { listen, password, user, read_only, hide_payloads, path_prefix, proxy_host, ring } = self;
        let ring = match ring {
            Some(url) => Some(ring_client::connect(&url).await?),
            None => None,
        };
        let listen = Some(listen);
        let options = DashboardOptions {
            listen,
            user,
            password,
            read_only,
            hide_payloads,
            path_prefix,
            proxy_host,
            ring,
        };
        let running = match context.url()? {
            url if url.starts_with("ring:") => {
                dashboard::ring_dashboard(&ring_client::connect(url).await?, options).await?
            }
            _ => dashboard::dashboard(context.client().await?, options).await?,
        };
        let url = running.url();
        context.line(&json!({ "url": url }), &format!("the dashboard is at {url} until Ctrl-C"))?;
        running.ended().await;
        Ok(())
    }
}
