//! The options of a sidecar.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use ponos::ring::{JoinOptions, Ring};
use ponos::{ErrorKind, Result};
use ponos_macros::boxed;

use crate::environment::cleaned;

/// In place of an address: the port is not opened.
pub(super) const OFF: &str = "off";

#[derive(clap::Args)]
pub(crate) struct Options {
    /// For Redis clients: a port of the loopback address, host:port, or off
    #[arg(long, value_name = "ADDRESS", default_value = "6379")]
    pub(super) resp: String,
    /// For stores, limits and topics over HTTP, in the same form
    #[arg(long, value_name = "ADDRESS", default_value = "7402")]
    pub(super) http: String,
    /// For probes and metrics, which have no login, in the same form
    #[arg(long, value_name = "ADDRESS", default_value = "7401")]
    pub(super) probes: String,
    /// The password of --resp and --http; needed beyond loopback. Prefer the variable: other users can see arguments
    #[arg(long, env = "PONOS_SIDECAR_PASSWORD", hide_env_values = true)]
    pub(super) password: Option<String>,
    /// The name of the store and the limiter of Redis clients, and of the pub/sub
    #[arg(long, default_value = "default")]
    pub(super) name: String,
    /// On how many peers the keys of that store are kept [default: the copies of the ring]
    #[arg(long, value_name = "N")]
    pub(super) copies: Option<usize>,
    /// Run a MULTI over several keys in order but not atomically, instead of refusing it
    #[arg(long)]
    pub(super) non_atomic_multi: bool,
    /// How many connections --resp and --http each take
    #[arg(long, value_name = "N", default_value = "1024")]
    pub(super) max_connections: NonZeroUsize,
    /// A folder for the keys of this peer, so that they survive the end of all peers
    #[arg(long, value_name = "FOLDER", env = "PONOS_DATA_DIR")]
    data_dir: Option<PathBuf>,
    /// The secret of the ring, if it is not in the URL
    #[arg(long, env = "PONOS_SECRET", hide_env_values = true)]
    secret: Option<String>,
    /// The secret that some peers still have, while the ring changes it
    #[arg(long, env = "PONOS_OLD_SECRET", hide_env_values = true)]
    old_secret: Option<String>,
    /// The password of registry_user in etcd or ZooKeeper
    #[arg(long, env = "PONOS_REGISTRY_PASSWORD", hide_env_values = true)]
    registry_password: Option<String>,
}

impl Options {
    /// A registry takes one password, and may know it with its line end. So the cleaned one is only the second try.
    #[boxed]
    pub(super) async fn join(&self, url: &str) -> Result<Ring> {
        let mut options = JoinOptions::default();
        (options.secret, options.old_secret) = self.secrets(url);
        options.data_dir.clone_from(&self.data_dir);
        options.registry_password.clone_from(&self.registry_password);
        let joined = Ring::join_with(url, options.clone()).await;
        options.registry_password = self.registry_password.as_deref().map(|given| cleaned(given).to_owned());
        match joined {
            Err(refusal)
                if refusal.kind() == ErrorKind::Invalid
                    && options.registry_password != self.registry_password =>
            {
                Ring::join_with(url, options).await.map_err(|_| refusal)
            }
            joined => joined,
        }
    }

    /// The secret and the old one. Programs and earlier releases keep the line end of a secret, so a sidecar has that form
    /// as its old secret. A peer has at most two: during a change of the secret, both stay as they were given.
    fn secrets(&self, url: &str) -> (Option<String>, Option<String>) {
        let old_secret = self.old_secret.clone().filter(|old| !cleaned(old).is_empty());
        let Some(given) = self.secret.as_deref() else { return (None, old_secret) };
        // An empty secret would let everyone in.
        if cleaned(given) == given || cleaned(given).is_empty() {
            return (Some(given.to_owned()), old_secret);
        }
        if old_secret.is_some() || url.contains("old_secret=") {
            tracing::warn!(
                target: "ponos::sidecar",
                "beside an old secret, the line end, spaces or quotes of PONOS_SECRET count: give all peers the same form"
            );
            return (Some(given.to_owned()), old_secret);
        }
        (Some(cleaned(given).to_owned()), Some(given.to_owned()))
    }
}
