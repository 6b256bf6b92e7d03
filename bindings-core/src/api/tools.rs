//! The tools for operators: the dashboard and the command.

use ponos::Result;

/// The subcommand that Python runs by itself.
const WORKER: (&str, &str) = ("worker", "Run the handlers of a Python program for the tasks of a pool");

/// Runs the command `ponos` on the caller's thread, and returns its exit code.
#[doc(hidden)]
pub fn command(words: Vec<String>, has_worker: bool) -> Result<usize> {
    Ok(ponos_cli::run(words, has_worker.then_some(WORKER).as_slice()).into())
}

/// Where a dashboard listens, who may use it, and for what.
#[derive(Default)]
pub struct DashboardOptions {
    /// The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
    pub listen: Option<String>,
    /// The user of the login. Default: any.
    pub user: Option<String>,
    /// The password of the login, of at least 8 characters. It is needed unless the address is a loopback
    /// address.
    pub password: Option<String>,
    /// Whether it refuses all changes.
    pub read_only: bool,
    /// Whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors, ids and
    /// keys still are.
    pub hide_payloads: bool,
    /// The path under which a proxy passes requests on, such as "/ops/ponos".
    pub path_prefix: Option<String>,
    /// The host name of a proxy on this machine that has a login of its own. Without a password, only requests
    /// for this name and for loopback names are answered.
    pub proxy_host: Option<String>,
}

impl DashboardOptions {
    pub(super) fn core(self) -> ponos_cli::DashboardOptions {
        let mut options = ponos_cli::DashboardOptions::default();
        (options.listen, options.user, options.password) = (self.listen, self.user, self.password);
        (options.read_only, options.hide_payloads) = (self.read_only, self.hide_payloads);
        (options.path_prefix, options.proxy_host) = (self.path_prefix, self.proxy_host);
        options
    }
}
