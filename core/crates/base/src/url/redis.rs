//! URLs of Redis: one server, the seeds of a cluster, or sentinels.

use std::path::PathBuf;
use std::time::Duration;

use ponos_model::error::{Error, Result};
use ponos_model::topology::Endpoint;

use super::options::twice;
use super::{COMMON, OpenOptions, Parameters, RedisUrl, TlsFiles, decode};

const REDIS: &[&str] = &[
    "prefix",
    "connect_timeout",
    "db",
    "user",
    "password",
    "confirm",
    "replicas",
    "address_map",
    "tls",
    "functions",
];
const TLS: &[&str] = &["ca", "cert", "key", "tls_name", "tls_verify"];
const SENTINEL: &[&str] = &["sentinel_user", "sentinel_password"];

/// Other clients' names for our parameters: providers put them into the URLs that they give out.
const ALIASES: [(&str, &str); 7] = [
    ("username", "user"),
    ("ssl", "tls"),
    ("ssl_ca_certs", "ca"),
    ("ssl_certfile", "cert"),
    ("ssl_keyfile", "key"),
    ("ssl_cert_reqs", "tls_verify"),
    ("sentinel_username", "sentinel_user"),
];
/// Parameters of other clients that change nothing here: both families of addresses are tried, and RESP3 is spoken.
const IGNORED: [&str; 2] = ["family", "protocol"];

/// A host, with or without a port.
type Host = (String, Option<u16>);

/// What a URL says beyond [`RedisUrl`], which is released with exactly its fields.
#[derive(Clone, Default)]
pub struct Deployment {
    /// The servers that the URL lists.
    pub seeds: Vec<Endpoint>,
    /// Set if they are sentinels.
    pub sentinels: Option<Sentinels>,
    /// How many replicas must have a write before it returns.
    pub confirm: u64,
    /// Where to connect to in place of an announced address.
    address_map: Vec<(Host, Host)>,
    /// The name that certificates must have, if not that of their host.
    pub tls_name: Option<String>,
    /// Whether any certificate is accepted.
    pub skips_verify: bool,
    /// Whether pools use only scripts, and load no library of Functions.
    pub avoids_functions: bool,
    /// Whether a task is suspended after each checkpoint (`replay=always`, embedded only).
    pub replays: bool,
    /// Whether workflows only replay, and begin nothing new (`replay=check`, embedded only).
    pub checks_replays: bool,
    /// Whether handlers crash once at each point (`crash=always`, embedded only).
    pub crashes: bool,
    /// The file of a `sqlite://` URL.
    pub sqlite: Option<super::SqliteUrl>,
    /// The database of a `postgres://` URL.
    pub postgres: Option<super::PostgresUrl>,
}

/// What to ask sentinels for, and as whom.
#[derive(Clone)]
pub struct Sentinels {
    /// Their name for the primary.
    pub name: String,
    /// The ACL user of the sentinels.
    pub user: Option<String>,
    /// The password of the sentinels.
    pub password: Option<String>,
}

impl Deployment {
    pub(super) fn of_file(file: super::SqliteUrl) -> Self {
        Self { sqlite: Some(file), ..Self::default() }
    }

    pub(super) fn of_database(database: super::PostgresUrl) -> Self {
        Self { postgres: Some(database), ..Self::default() }
    }

    /// Where a server is reached from here. An entry with its port counts before one without.
    pub fn reach(&self, endpoint: &Endpoint) -> Endpoint {
        let find = |port| self.address_map.iter().find(|(from, _)| from.0 == endpoint.host && from.1 == port);
        match find(Some(endpoint.port)).or_else(|| find(None)) {
            Some((_, (host, port))) => Endpoint::new(host, port.unwrap_or(endpoint.port)),
            None => endpoint.clone(),
        }
    }
}

/// What the scheme of a URL says.
#[derive(Clone, Copy)]
pub(super) struct Scheme {
    tls: bool,
    sentinel: bool,
    unix: bool,
}

impl Scheme {
    pub(super) fn parse(scheme: &str) -> Option<Self> {
        let (base, kind) = scheme.split_once('+').unwrap_or((scheme, ""));
        let (tls, unix) = (matches!(base, "rediss" | "valkeys"), scheme == "unix");
        let is_known = (tls || unix || matches!(base, "redis" | "valkey"))
            && matches!(kind, "" | "sentinel" | "cluster");
        is_known.then_some(Self { tls, sentinel: kind == "sentinel", unix })
    }
}

/// Takes all hosts but the first out of a URL, because a standard URL has only one.
pub(super) fn split_hosts(text: &str) -> (String, Vec<&str>) {
    let is_redis = |(scheme, _): &(&str, &str)| Scheme::parse(&scheme.to_ascii_lowercase()).is_some();
    let Some((scheme, rest)) = text.split_once("://").filter(is_redis) else {
        return (text.to_owned(), Vec::new());
    };
    let (authority, tail) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let (login, hosts) = authority.split_at(authority.rfind('@').map_or(0, |at| at + 1));
    let mut hosts = hosts.split(',').map(str::trim).filter(|host| !host.is_empty());
    (format!("{scheme}://{login}{}{tail}", hosts.next().unwrap_or_default()), hosts.collect())
}

/// The servers that a URL lists.
pub(super) fn seeds(url: &url::Url, scheme: Scheme, other_hosts: &[&str]) -> Result<Vec<Endpoint>> {
    let usual_port = if scheme.sentinel { 26_379 } else { 6_379 };
    if scheme.unix {
        return Ok(vec![Endpoint::new("", usual_port)]);
    }
    let first = url.host_str().and_then(host).map(|(host, _)| (host, url.port()));
    let hosts = [first].into_iter().chain(other_hosts.iter().copied().map(host));
    let seeds = hosts.map(|host| host.map(|(host, port)| Endpoint::new(&host, port.unwrap_or(usual_port))));
    seeds.collect::<Option<_>>().ok_or_else(|| {
        Error::invalid("a redis url names a host, or several with commas: redis://user:password@host:6379")
    })
}

/// Reads the parameters of a URL under our names. Returns them with its scheme, which they may turn into one with TLS.
pub(super) fn parameters(
    url: &url::Url,
    mut scheme: Scheme,
    tls: Option<bool>,
) -> Result<(Parameters<'_>, Scheme)> {
    let mut pairs = Vec::new();
    let written = url.query().unwrap_or_default().split('&').filter(|pair| !pair.is_empty());
    for ((name, mut value), written) in url.query_pairs().zip(written) {
        // A plus in a password is a plus. In the URL of a socket it is a space, as it has been in all releases.
        if name.ends_with("password") && !scheme.unix {
            value = decode(written.split_once('=').unwrap_or_default().1)?.into();
        }
        if !IGNORED.contains(&&*name) {
            let ours = ALIASES.iter().find(|(theirs, _)| *theirs == name);
            pairs.push((ours.map_or(name, |(_, ours)| (*ours).into()), value));
        }
    }
    let parameters = Parameters { pairs };
    for tls in flag(&parameters, "tls")?.into_iter().chain(tls) {
        if if tls { scheme.unix } else { scheme.tls } {
            return Err(tls_does_not_fit(tls, url));
        }
        scheme.tls = tls;
    }
    if let Some(name) = TLS.iter().find(|name| !scheme.tls && parameters.text(name).is_some()) {
        return Err(Error::invalid(format!(
            "unknown parameter {name:?} of a url without TLS; write rediss://"
        )));
    }
    let only = |is_known: bool, names| if is_known { names } else { &[][..] };
    parameters
        .check(url, &[COMMON, REDIS, only(scheme.tls, TLS), only(scheme.sentinel, SENTINEL)].concat())?;
    Ok((parameters, scheme))
}

pub(super) fn tls_does_not_fit(tls: bool, url: &url::Url) -> Error {
    Error::invalid(format!("tls={tls} does not fit the url, which begins with {}://", url.scheme()))
}

/// A URL of Redis in its parts.
pub(super) struct Parts<'a> {
    pub(super) url: &'a url::Url,
    pub(super) scheme: Scheme,
    pub(super) parameters: &'a Parameters<'a>,
    pub(super) options: &'a OpenOptions,
}

impl Parts<'_> {
    pub(super) fn read(&self, seeds: Vec<Endpoint>) -> Result<(RedisUrl, Deployment)> {
        let Self { url, scheme, parameters, options } = self;
        let path = url.path().trim_matches('/');
        let (mut socket, mut sentinels, mut database) = (None, None, path);
        if scheme.unix {
            if path.is_empty() {
                return Err(Error::invalid("a unix url names a socket: unix:///run/redis.sock"));
            }
            (socket, database) = (Some(PathBuf::from(decode(url.path())?)), "");
        } else if scheme.sentinel {
            let (name, rest) = path.split_once('/').unwrap_or((path, ""));
            (sentinels, database) = (Some(self.sentinels(name)?), rest);
        }
        let user = Some(url.username()).filter(|user| !user.is_empty());
        let server = RedisUrl {
            socket,
            host: seeds[0].host.to_string(),
            port: seeds[0].port,
            database: self.database(database)?.cast_signed(),
            user: self.credential("user", user, options.user.as_ref())?,
            password: self.credential("password", url.password(), options.password.as_ref())?,
            prefix: self.prefix()?,
            connect_timeout: parameters.duration("connect_timeout")?.unwrap_or(Duration::from_secs(5)),
            tls: scheme.tls.then(|| self.tls_files()).transpose()?,
        };
        let deployment = Deployment {
            seeds,
            sentinels,
            confirm: self.confirm()?,
            address_map: self.address_map()?,
            tls_name: parameters.text("tls_name").map(str::to_owned),
            skips_verify: flag(parameters, "tls_verify")? == Some(false),
            avoids_functions: flag(parameters, "functions")? == Some(false),
            replays: false,
            checks_replays: false,
            crashes: false,
            sqlite: None,
            postgres: None,
        };
        Ok((server, deployment))
    }

    fn sentinels(&self, name: &str) -> Result<Sentinels> {
        // With an @ it is the rest of a password that has a slash.
        if name.is_empty() || name.contains('@') {
            let example = "redis+sentinel://host1:26379,host2:26379/mymaster";
            return Err(Error::invalid(format!(
                "a sentinel url ends with the name of the primary: {example}"
            )));
        }
        Ok(Sentinels {
            name: decode(name)?,
            user: self.credential("sentinel_user", None, None)?,
            password: self.credential("sentinel_password", None, self.options.sentinel_password.as_ref())?,
        })
    }

    /// A user or a password from the one place that has it. One that is given beside the URL is never decoded.
    fn credential(
        &self,
        name: &str,
        escaped: Option<&str>,
        beside: Option<&String>,
    ) -> Result<Option<String>> {
        let sources = [
            escaped.map(decode).transpose()?,
            self.parameters.text(name).map(str::to_owned),
            beside.cloned(),
        ];
        let mut given = sources.into_iter().flatten().filter(|text| !text.is_empty());
        let first = given.next();
        if given.next().is_some() { Err(twice(name)) } else { Ok(first) }
    }

    fn database(&self, path: &str) -> Result<u64> {
        let parameter = self.parameters.number("db", 0, u32::MAX.into())?;
        match path.parse::<u32>().map(u64::from) {
            Ok(number) if parameter.is_none_or(|other| other == number) => Ok(number),
            Ok(_) => Err(Error::invalid("the path of the url and db= name different databases: give one")),
            Err(_) if path.is_empty() => Ok(parameter.unwrap_or(0)),
            Err(_) => Err(Error::invalid(
                "the path of a redis url is a database number: redis://host/0, or redis+sentinel://host/name/0",
            )),
        }
    }

    fn prefix(&self) -> Result<String> {
        let prefix = self.parameters.text("prefix").unwrap_or("ponos:");
        if prefix.contains(['{', '}']) || prefix.len() > 200 {
            return Err(Error::invalid("prefix must have no braces and at most 200 bytes"));
        }
        Ok(prefix.to_owned())
    }

    fn tls_files(&self) -> Result<TlsFiles> {
        let [ca, cert, key] = ["ca", "cert", "key"].map(|name| self.parameters.text(name).map(PathBuf::from));
        if cert.is_some() != key.is_some() {
            return Err(Error::invalid("cert and key go together: give both or none"));
        }
        Ok(TlsFiles { ca, cert, key })
    }

    fn confirm(&self) -> Result<u64> {
        match (self.parameters.text("confirm"), self.parameters.number("replicas", 1, 100)?) {
            (Some("replica" | "replicas"), replicas) => Ok(replicas.unwrap_or(1)),
            (None | Some("none"), None) => Ok(0),
            (None | Some("none"), Some(_)) => Err(Error::invalid("replicas= goes with confirm=replica")),
            (Some(_), _) => Err(Error::invalid("confirm must be none or replica; replicas= says how many")),
        }
    }

    fn address_map(&self) -> Result<Vec<(Host, Host)>> {
        let entries = self.parameters.text("address_map").unwrap_or_default().split_terminator(',');
        let entries =
            entries.map(|entry| entry.split_once('=').and_then(|(from, to)| host(from).zip(host(to))));
        entries.collect::<Option<_>>().ok_or_else(|| {
            Error::invalid(
                "address_map lists announced=reachable, such as 10.0.0.1:6379=localhost:7001,10.0.0.2=cache2",
            )
        })
    }
}

fn host(text: &str) -> Option<Host> {
    let (name, port) = match text.trim().rsplit_once(':') {
        Some((name, port)) if !port.ends_with(']') => (name, Some(port.parse().ok()?)),
        _ => (text.trim(), None),
    };
    let is_plain = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ".-_[]".contains(c) || (c == ':' && name.starts_with('[')));
    (is_plain && (1..=255).contains(&name.len())).then(|| (name.trim_matches(['[', ']']).to_owned(), port))
}

fn flag(parameters: &Parameters<'_>, name: &str) -> Result<Option<bool>> {
    let Some(text) = parameters.text(name) else { return Ok(None) };
    match text.to_ascii_lowercase().trim_start_matches("cert_") {
        "true" | "1" | "yes" | "required" | "optional" => Ok(Some(true)),
        "false" | "0" | "no" | "none" => Ok(Some(false)),
        _ => Err(Error::invalid(format!("{name} must be true or false"))),
    }
}
