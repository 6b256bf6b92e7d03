//! Options of the dashboard.

use ponos::ring::Ring;

pub(crate) const DEFAULT_ADDRESS: &str = "127.0.0.1:7667";

/// Where a dashboard listens, who may use it, and for what.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct DashboardOptions {
    /// `host:port`, or a port of the loopback address; port 0 is any free one. Default: `127.0.0.1:7667`.
    pub listen: Option<String>,
    /// The user of the login. Default: any.
    pub user: Option<String>,
    /// The password of the login, of at least 8 characters. It is needed unless the address is a loopback address.
    pub password: Option<String>,
    /// Whether it refuses all changes.
    pub read_only: bool,
    /// Whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors, ids and keys still are.
    pub hide_payloads: bool,
    /// The path under which a proxy passes requests on, such as `/ops/ponos`.
    pub path_prefix: Option<String>,
    /// The host name of a proxy on this machine that has a login of its own. Without a password, only requests for this
    /// name and for loopback names are answered.
    pub proxy_host: Option<String>,
    /// A ring to show beside the client's engine.
    pub ring: Option<Ring>,
}

impl DashboardOptions {
    /// Sets where it listens.
    #[must_use]
    pub fn listen(self, address: impl Into<String>) -> Self {
        Self { listen: Some(address.into()), ..self }
    }

    /// Asks for a login.
    #[must_use]
    pub fn login(self, user: impl Into<String>, password: impl Into<String>) -> Self {
        Self { user: Some(user.into()), password: Some(password.into()), ..self }
    }

    /// Refuses all changes.
    #[must_use]
    pub fn read_only(self) -> Self {
        Self { read_only: true, ..self }
    }

    /// Neither shows nor searches the data of tasks, events and entries.
    #[must_use]
    pub fn hide_payloads(self) -> Self {
        Self { hide_payloads: true, ..self }
    }

    /// Serves everything under this path.
    #[must_use]
    pub fn path_prefix(self, path: impl Into<String>) -> Self {
        Self { path_prefix: Some(path.into()), ..self }
    }

    /// Answers requests for this host name without a login.
    #[must_use]
    pub fn proxy_host(self, host: impl Into<String>) -> Self {
        Self { proxy_host: Some(host.into()), ..self }
    }

    /// Shows this ring too.
    #[must_use]
    pub fn ring(self, ring: &Ring) -> Self {
        Self { ring: Some(ring.clone()), ..self }
    }
}
