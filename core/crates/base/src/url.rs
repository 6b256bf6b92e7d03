//! The URL of an engine: one table of schemes and parameters, and clear errors for everything else.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use percent_encoding::percent_decode_str;
use ponos_model::error::{Error, Result};

#[cfg(feature = "ring")]
mod address;
#[cfg(feature = "ring")]
mod lists;
mod options;
mod postgres;
mod redis;
#[cfg(feature = "ring")]
#[allow(missing_docs, reason = "`ponos` re-exports nothing of it")]
mod registry;
#[cfg(feature = "ring")]
#[allow(missing_docs, reason = "`ponos` re-exports nothing of it")]
mod ring;
mod sqlite;

pub use options::OpenOptions;
pub use options::add;
pub use postgres::{Keywords, PostgresUrl};
pub use redis::Deployment;
pub use redis::Sentinels;
#[cfg(feature = "ring")]
pub use ring::RingUrl;
pub use sqlite::SqliteUrl;
#[cfg(feature = "ring")]
pub use {
    address::{bracketed, host_of, is_address, with_brackets},
    lists::entries_in,
    registry::{Location, Registry, is_registry},
    ring::{Lost, PeerUrl, Role},
};

/// What a URL says.
#[derive(Clone, PartialEq, Eq)]
pub struct Settings {
    /// Which engine.
    pub engine: EngineUrl,
    /// How long a call may take (`timeout`, default 5 s).
    pub timeout: Duration,
    /// The largest value in bytes (`max_value`, default 1 MiB).
    pub max_value: usize,
    /// How many log entries an engine keeps of each map for repair (`log_len`, default 10,000).
    pub log_len: u64,
    /// Whether its clock can be set forward (`clock=test`), for the tests of programs.
    pub test_clock: bool,
    /// Where callers are; no URL says it.
    pub callers: Callers,
}

/// Where the callers of a client are, which says how many of them best share a call to the engine.
#[derive(Clone, Copy, Debug, Default)]
pub enum Callers {
    /// On the runtime that the client was opened in: after an answer the next call comes at once.
    #[default]
    Near,
    /// On other threads, which have to wake first, like those of other languages. One that is alone may block for a fraction of
    /// a millisecond, inside this function, to have its answer sooner.
    Far(Blocking),
}

/// Two `Far` are equal if their functions have the same address.
impl PartialEq for Callers {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Near, Self::Near) => true,
            (Self::Far(one), Self::Far(other)) => std::ptr::fn_addr_eq(*one, *other),
            _ => false,
        }
    }
}

impl Eq for Callers {}

/// Runs what blocks a caller's thread, and lets go meanwhile of what other threads need, such as an interpreter's lock.
pub type Blocking = fn(&mut (dyn FnMut() + Send));

/// The engine that a URL names.
#[derive(Clone, PartialEq, Eq)]
pub enum EngineUrl {
    /// `memory://name`: in this process, shared by all clients that open the same name.
    ///
    /// This list cannot grow without breaking programs. So SQLite and Postgres are here too, with their URLs as the names.
    Memory {
        /// Which one; may be empty.
        name: String,
    },
    /// A Redis server. Of a URL with several servers or sentinels, this is the first one.
    Redis(RedisUrl),
}

/// How to reach a Redis server.
#[derive(Clone, PartialEq, Eq)]
pub struct RedisUrl {
    /// The socket of a server on this machine (`unix://`), in place of host and port.
    pub socket: Option<PathBuf>,
    /// Host name or address.
    pub host: String,
    /// TCP port.
    pub port: u16,
    /// The number of the database.
    pub database: i64,
    /// The ACL user.
    pub user: Option<String>,
    /// The password; never printed.
    pub password: Option<String>,
    /// With what every key and channel begins (`prefix`, default `ponos:`).
    pub prefix: String,
    /// How long the first connection may take (`connect_timeout`, default 5 s).
    pub connect_timeout: Duration,
    /// TLS, for `rediss://`.
    pub tls: Option<TlsFiles>,
}

/// Certificates in PEM files.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct TlsFiles {
    /// Authorities to trust instead of the public ones (`ca`).
    pub ca: Option<PathBuf>,
    /// This client's certificate (`cert`); with `key`.
    pub cert: Option<PathBuf>,
    /// The certificate's private key (`key`).
    pub key: Option<PathBuf>,
}

const COMMON: &[&str] = &["timeout", "max_value", "log_len"];
const MEMORY: &[&str] = &["clock", "replay", "crash"];
const MAX_VALUE_LIMIT: usize = 64 << 20;

impl Settings {
    /// Reads a URL.
    ///
    /// # Errors
    /// `Invalid` for an unknown scheme or parameter or a value out of its limits; the message lists what is
    /// known and never holds the password.
    pub fn parse(text: &str) -> Result<Self> {
        Self::with(text, OpenOptions::default())
    }

    /// Reads a URL, and what is said beside it.
    ///
    /// # Errors
    /// As [`Settings::parse`]; `Invalid` for what is given in both.
    pub fn with(text: &str, options: OpenOptions) -> Result<Self> {
        Ok(Self::with_deployment(text, &options)?.0)
    }

    /// As [`Settings::with`], and what the URL says about several servers.
    #[doc(hidden)]
    pub fn with_deployment(text: &str, options: &OpenOptions) -> Result<(Self, Deployment)> {
        // Some readers of .env files keep the quotes.
        let text = text.trim().trim_start_matches('\u{feff}');
        let unquoted =
            ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote));
        let text = unquoted.unwrap_or(text);
        let of_keywords = postgres::of_keyword_string(text);
        let text = of_keywords.as_deref().unwrap_or(text);
        let may_hide_password = sqlite::split(text).is_none() && has_cut_password(text);
        Self::read(text, options)
            .map_err(|error| if may_hide_password { unescaped_password() } else { error })
    }

    fn read(text: &str, options: &OpenOptions) -> Result<(Self, Deployment)> {
        let file = sqlite::split(text);
        let database = postgres::split(text);
        let without_path = file.map(|(_, query)| format!("sqlite://file?{query}"));
        let without_path = without_path.or_else(|| database.map(|(_, query)| postgres::only_query(query)));
        let (standard, other_hosts) = redis::split_hosts(without_path.as_deref().unwrap_or(text));
        let mut url = url::Url::parse(&standard).map_err(|error| {
            Error::invalid(format!(
                "the url cannot be read: {error}; write one like memory://, sqlite://ponos.db or redis://user:password@host:6379"
            ))
        })?;
        options.add_to(&mut url)?;
        let (parameters, engine, mut deployment) = if let Some((path, _)) = file {
            let (parameters, file) = sqlite::read(path, &url, options)?;
            let engine = EngineUrl::Memory { name: format!("sqlite:{path}") };
            (parameters, engine, Deployment::of_file(file))
        } else if let Some((location, _)) = database {
            let (parameters, database) = postgres::read(location, &url, options)?;
            (parameters, EngineUrl::Memory { name: database.to_string() }, Deployment::of_database(database))
        } else if url.scheme() == "memory" {
            let engine = memory(&url, options)?;
            (Parameters::read(&url, &[COMMON, MEMORY].concat())?, engine, Deployment::default())
        } else {
            let scheme = redis::Scheme::parse(url.scheme()).ok_or_else(|| unknown_scheme(&url))?;
            let seeds = redis::seeds(&url, scheme, &other_hosts)?;
            let (parameters, scheme) = redis::parameters(&url, scheme, options.tls)?;
            let (server, deployment) =
                redis::Parts { url: &url, scheme, parameters: &parameters, options }.read(seeds)?;
            (parameters, EngineUrl::Redis(server), deployment)
        };
        if url.fragment().is_some() {
            return Err(Error::invalid("a url has no #fragment; write # inside a password as %23"));
        }
        let test_clock = parameters.text("clock");
        if let Some(clock) = test_clock.filter(|clock| *clock != "test") {
            return Err(Error::invalid(format!("clock={} must be \"test\", or be left out", shown(clock))));
        }
        deployment.checks_replays = parameters.text("replay") == Some("check");
        deployment.replays = !deployment.checks_replays && parameters.is_always("replay")?;
        deployment.crashes = parameters.is_always("crash")?;
        let settings = Self {
            engine,
            timeout: parameters.duration("timeout")?.unwrap_or(Duration::from_secs(5)),
            max_value: parameters.max_value()?,
            log_len: parameters
                .number("log_len", 100, 10_000_000)?
                .unwrap_or(ponos_model::policy::DEFAULT_LOG_LEN),
            test_clock: test_clock.is_some(),
            callers: Callers::default(),
        };
        Ok((settings, deployment))
    }
}

/// Whether a `/`, `?` or `#` may stand inside the password. Then any part of the URL may be a part of the secret.
fn has_cut_password(text: &str) -> bool {
    let rest = text.split_once("://").map_or(text, |(_, rest)| rest);
    rest.split_once(['/', '?', '#']).is_some_and(|(_, tail)| tail.contains('@'))
}

fn unescaped_password() -> Error {
    Error::invalid(
        "the url cannot be read, and has an @ behind its host: in a password or a parameter write / as %2F, ? as %3F, \
         # as %23 and @ as %40, or give the password as an option",
    )
}

fn unknown_scheme(url: &url::Url) -> Error {
    // Without the slashes, what looks like a scheme may be a password.
    let scheme = if url.has_authority() { format!(" {}", shown(url.scheme())) } else { String::new() };
    Error::invalid(format!(
        "unknown scheme{scheme}; known are memory://, sqlite://, postgres://, redis://, rediss://, redis+sentinel://, valkey://, valkeys:// and unix://, \
         as in rediss://user:password@host:6379"
    ))
}

/// A part of a URL for an error. It ends at a mistyped separator, because a password may follow.
fn shown(text: &str) -> String {
    let start: String =
        text.chars().take_while(|c| c.is_alphanumeric() || "._-+ ".contains(*c)).take(40).collect();
    format!("\"{start}{}\"", if start.len() < text.len() { "…" } else { "" })
}

fn memory(url: &url::Url, options: &OpenOptions) -> Result<EngineUrl> {
    if [&options.user, &options.password].into_iter().flatten().any(|text| !text.is_empty()) {
        return Err(Error::invalid("a memory url has no user or password"));
    }
    if options.tls == Some(true) {
        return Err(redis::tls_does_not_fit(true, url));
    }
    if url.port().is_some() || !url.username().is_empty() || url.password().is_some() {
        return Err(Error::invalid("a memory url has a name and no user or port: memory://name"));
    }
    let path = url.path().trim_start_matches('/');
    let name = [url.host_str().unwrap_or_default(), path].join("/");
    Ok(EngineUrl::Memory { name: decode(name.trim_matches('/'))? })
}

fn decode(text: &str) -> Result<String> {
    let decoded = percent_decode_str(text).decode_utf8();
    decoded.map(Into::into).map_err(|_| Error::invalid("a percent escape of the url is not utf-8"))
}

/// The query of a URL, checked against the known names.
struct Parameters<'a> {
    pairs: Vec<(std::borrow::Cow<'a, str>, std::borrow::Cow<'a, str>)>,
}

impl<'a> Parameters<'a> {
    fn read(url: &'a url::Url, known: &[&str]) -> Result<Self> {
        let parameters = Self { pairs: url.query_pairs().collect() };
        parameters.check(url, known)?;
        Ok(parameters)
    }

    /// Whether a parameter is given whose only value is `always`.
    fn is_always(&self, name: &str) -> Result<bool> {
        match self.text(name) {
            None => Ok(false),
            Some("always") => Ok(true),
            Some(other) => {
                Err(Error::invalid(format!("{name}={} must be \"always\", or be left out", shown(other))))
            }
        }
    }

    fn check(&self, url: &url::Url, known: &[&str]) -> Result<()> {
        refuse_hidden_parameter(url, known)?;
        let is_secret = |text: &str| ["passw", "secret", "token"].iter().any(|word| text.contains(word));
        for (index, (name, _)) in self.pairs.iter().enumerate() {
            if !known.contains(&name.as_ref()) {
                // In a mistyped URL, a password may also begin in the path or in the value of another parameter.
                let follows_secret = is_secret(url.path())
                    || self.pairs[..index].iter().any(|(name, value)| is_secret(name) || is_secret(value));
                let is_typo =
                    known.iter().any(|known| known.len() > 3 && strsim::osa_distance(known, name) <= 1);
                let name = if follows_secret && !is_typo {
                    "behind a password (write & in it as %26)".to_owned()
                } else {
                    shown(name)
                };
                let (scheme, list) = (url.scheme(), known.join(", "));
                return Err(Error::invalid(format!(
                    "unknown parameter {name} of a {scheme} url; known are {list}"
                )));
            }
            if self.pairs[..index].iter().any(|(earlier, _)| earlier == name) {
                return Err(Error::invalid(format!("the parameter {name:?} stands twice in the url")));
            }
        }
        Ok(())
    }

    fn text(&self, name: &str) -> Option<&str> {
        self.pairs.iter().find(|(found, _)| found == name).map(|(_, value)| value.as_ref())
    }

    fn number(&self, name: &str, min: u64, max: u64) -> Result<Option<u64>> {
        let Some(text) = self.text(name) else { return Ok(None) };
        let number = text.parse().ok().filter(|number| (min..=max).contains(number));
        number.map(Some).ok_or_else(|| {
            Error::invalid(format!("{name}={} must be a whole number from {min} to {max}", shown(text)))
        })
    }

    fn max_value(&self) -> Result<usize> {
        let Some(text) = self.text("max_value") else { return Ok(1 << 20) };
        let bytes = bytes_in(text).and_then(|bytes| usize::try_from(bytes).ok());
        bytes.filter(|bytes| (1..=MAX_VALUE_LIMIT).contains(bytes)).ok_or_else(|| {
            Error::invalid(format!(
                "max_value={} must be a whole number from 1 to {MAX_VALUE_LIMIT}, or a size such as 2MiB",
                shown(text)
            ))
        })
    }

    fn duration(&self, name: &str) -> Result<Option<Duration>> {
        let Some(text) = self.text(name) else { return Ok(None) };
        let (digits, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
        let factor = match unit {
            "ms" => Some(1),
            "s" => Some(1_000),
            "m" => Some(60_000),
            "h" => Some(3_600_000),
            _ => None,
        };
        let ms =
            digits.parse::<u64>().ok().zip(factor).and_then(|(number, factor)| number.checked_mul(factor));
        let ms = ms.filter(|ms| (1..=3_600_000).contains(ms));
        ms.map(|ms| Some(Duration::from_millis(ms))).ok_or_else(|| {
            Error::invalid(format!(
                "{name}={} must be a time from 1ms to 60m, such as 500ms, 5s or 2m",
                shown(text)
            ))
        })
    }
}

impl fmt::Display for EngineUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Memory { name } if name.starts_with("sqlite:") || name.starts_with("postgres://") => {
                out.write_str(name)
            }
            Self::Memory { name } => write!(out, "memory://{name}"),
            Self::Redis(url) => {
                let scheme = if url.tls.is_some() { "rediss" } else { "redis" };
                // Without a password, what stands in the place of the user may be one.
                let user = url.password.as_ref().and(url.user.as_deref()).unwrap_or_default();
                let secret = if url.password.is_some() { ":***@" } else { "" };
                if let Some(socket) = &url.socket {
                    return write!(out, "unix://{user}{secret}{}?db={}", socket.display(), url.database);
                }
                write!(out, "{scheme}://{user}{secret}{}:{}/{}", url.host, url.port, url.database)
            }
        }
    }
}

impl fmt::Debug for EngineUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{self}")
    }
}

impl fmt::Debug for RedisUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", EngineUrl::Redis(self.clone()))
    }
}

impl fmt::Debug for Settings {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Settings({}, timeout {:?})", self.engine, self.timeout)
    }
}

/// A number of bytes, with or without a unit: `2000000`, `64MB`, `1.5 GiB`, or `512Mi` as Kubernetes writes it.
fn bytes_in(text: &str) -> Option<u64> {
    let (number, unit) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    let unit = unit.trim().to_ascii_lowercase();
    let unit = unit.strip_suffix('b').unwrap_or(&unit);
    let (prefix, base) = unit.strip_suffix('i').map_or((unit, 1_000_f64), |prefix| (prefix, 1_024_f64));
    let power = ["", "k", "m", "g", "t"].iter().position(|known| *known == prefix)?;
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "it has no sign, and the cast saturates"
    )]
    Some((number.parse::<f64>().ok()? * base.powi(i32::try_from(power).ok()?)) as u64)
}

/// Refuses a parameter that is joined to the one before by `?` or `;`. It would pass as a part of that value, and it may be the one that asks for TLS.
fn refuse_hidden_parameter(url: &url::Url, known: &[&str]) -> Result<()> {
    let may_have_one = |pair: &str| ["password=", "listen_url="].iter().any(|name| pair.starts_with(name));
    let pairs = url.query().unwrap_or_default().split('&').filter(|pair| !may_have_one(pair));
    let mut hidden = pairs
        .flat_map(|pair| pair.split(['?', ';']).skip(1))
        .filter_map(|rest| Some(rest.split_once('=')?.0));
    match hidden.find(|name| known.contains(name) || ["ssl", "sslaccept"].contains(name)) {
        Some(name) => Err(Error::invalid(format!(
            "the parameter {name:?} of the url follows a ? or a ;: write & between parameters"
        ))),
        None => Ok(()),
    }
}

#[cfg(test)]
#[path = "url_tests.rs"]
mod tests;
