//! The options of a sidecar.

use std::num::NonZeroUsize;

use ponos::ring::JoinOptions;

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
    pub(super) fn join(&self) -> JoinOptions {
        let mut join = JoinOptions::default();
        join.secret.clone_from(&self.secret);
        join.old_secret.clone_from(&self.old_secret);
        join.registry_password.clone_from(&self.registry_password);
        join
    }
}
