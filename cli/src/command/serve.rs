//! `ponos serve`.

use std::time::Duration;

use ponos_macros::boxed;
use serde_json::json;
use tracing::Level;

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::sidecar::{Options, Sidecar, Signals};
use crate::times;

#[derive(clap::Args)]
#[command(
    after_help = "SIGTERM and Ctrl-C hand this peer's keys over and leave the ring; a second one stops at once.\nWith --data-dir, the peer stays a member, and keeps its keys for its next start."
)]
pub(crate) struct Serve {
    /// This peer, such as 'ring://10.0.0.5:7400/shop?peers=k8s:app=shop' [default: --url]
    #[arg(value_name = "URL", value_parser = crate::environment::url)]
    peer: Option<String>,
    #[command(flatten)]
    options: Options,
    /// How long to serve on after SIGTERM before the leave begins; /readyz fails meanwhile
    #[arg(long, value_name = "TIME", default_value = "0s", value_parser = times::duration)]
    leave_delay: Duration,
    /// How many threads serve calls
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    pub(super) threads: u8,
}

impl Serve {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let url = self.peer.as_deref().or_else(|| context.url().ok()).filter(|url| url.starts_with("ring:"));
        let url = url.ok_or_else(|| {
            Failure::usage("a sidecar is a peer of a ring: give its URL, such as ring://127.0.0.1:7400/shop")
        })?;
        crate::log::install(Level::INFO, false);
        let mut signals = Signals::catch()?;
        let sidecar = tokio::select! {
            sidecar = Sidecar::start(url, self.options) => sidecar?,
            () = signals.next() => return Ok(()),
        };
        let addresses = sidecar.addresses();
        let listed: Vec<_> = addresses.iter().map(|(port, address)| format!("{port} at {address}")).collect();
        // A member has keys by now, so a closed output must not end it.
        drop(context.line(&json!(addresses), &format!("serving: {}", listed.join(", "))));
        tokio::select! {
            () = signals.next() => {}
            why = sidecar.ended() => return Err(Failure::Failed(why)),
        }
        tokio::select! {
            left = sidecar.leave(self.leave_delay) => Ok(left?),
            () = signals.next() => Err(Failure::Failed("stopped before the hand-over was complete".to_owned())),
        }
    }
}
