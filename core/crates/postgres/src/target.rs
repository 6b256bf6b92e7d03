//! The servers that some keywords name, and the connection to one of them.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use futures_util::stream::{self, BoxStream, StreamExt};
use ponos_base::tls::{self, Check};
use ponos_base::url::{Keywords, TlsFiles};
use ponos_model::error::{Error, Result, quoted};
use tokio_postgres::config::{ChannelBinding, SslMode, SslNegotiation};
use tokio_postgres::{AsyncMessage, Client, Config};
use tokio_postgres_rustls::MakeRustlsConnect;

use crate::errors::{is_refused_login, of_driver};
use crate::libpq;

/// The folders in which builds of Postgres have their socket.
const SOCKET_FOLDERS: [&str; 2] = ["/var/run/postgresql", "/tmp"];

/// The time for which sent bytes may stay unacknowledged. A primary whose machine is gone ends no connection.
const UNACKNOWLEDGED: Duration = Duration::from_secs(2);
const KEEPALIVE: Duration = Duration::from_secs(60);

/// The messages of a connection's server. It makes progress only while they are read.
pub(crate) type Messages = BoxStream<'static, Result<AsyncMessage, tokio_postgres::Error>>;

/// One server.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    name: String,
    address: Option<IpAddr>,
    port: u16,
}

impl std::fmt::Display for Host {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{}:{}", self.name, self.port)
    }
}

/// Where and how to connect.
#[derive(Clone)]
pub(crate) struct Target {
    keywords: Keywords,
    pub(crate) hosts: Vec<Host>,
    /// The time limit for connecting to one host.
    pub(crate) connect_timeout: Duration,
    /// All but the host, the login and the mode of TLS.
    config: Config,
}

fn wrong(keyword: &str, value: &str, wanted: &str) -> Error {
    Error::invalid(format!("{keyword}={} must be {wanted}", quoted(value)))
}

fn parsed<T: FromStr>(keyword: &str, value: &str) -> Result<T> {
    value
        .trim()
        .parse()
        .map_err(|_| wrong(keyword, value, if keyword == "hostaddr" { "an address" } else { "a number" }))
}

/// A time in seconds as libpq has it, or with a unit as other URLs of Ponos have it. Zero is the default.
fn time_of(keywords: &Keywords, keyword: &str, unit: Duration) -> Result<Option<Duration>> {
    let Some(value) = keywords.get(keyword) else { return Ok(None) };
    let (count, unit) = match (value.strip_suffix("ms"), value.strip_suffix('s')) {
        (Some(count), _) => (count, Duration::from_millis(1)),
        (None, Some(count)) => (count, Duration::from_secs(1)),
        (None, None) => (value.as_str(), unit),
    };
    Ok(Some(unit * parsed(keyword, count)?).filter(|time| !time.is_zero()))
}

/// The value of a keyword, which must be one of some words. The first is its default.
fn choice<T: Copy>(keywords: &Keywords, keyword: &str, choices: &[(&str, T)]) -> Result<T> {
    let value = keywords.get(keyword).map_or(choices[0].0, String::as_str);
    let words = || choices.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(", ");
    let found = choices.iter().find(|(word, _)| *word == value).map(|(_, meaning)| *meaning);
    found.ok_or_else(|| wrong(keyword, value, &format!("one of {}", words())))
}

fn hosts_of(keywords: &Keywords) -> Result<Vec<Host>> {
    let list = |keyword| keywords.get(keyword).map_or("", String::as_str).split(',').collect::<Vec<_>>();
    let [names, addresses, ports] = ["host", "hostaddr", "port"].map(list);
    let count = names.len().max(addresses.len());
    if ports.len() != 1 && ports.len() != count {
        return Err(Error::invalid(format!(
            "there are {count} hosts and {} ports: give one port, or one for each",
            ports.len()
        )));
    }
    let host = |index: usize| {
        let given =
            |list: &[&'_ str]| list.get(index).filter(|text| !text.is_empty()).map(|text| (*text).to_owned());
        let port = Some(ports[index % ports.len()]).filter(|port| !port.is_empty());
        let port = port.map_or(Ok(5432), |port| parsed("port", port))?;
        let address = given(&addresses).map(|address| parsed("hostaddr", &address)).transpose()?;
        let name =
            given(&names).or_else(|| given(&addresses)).unwrap_or_else(|| socket_folder(port).to_owned());
        Ok(Host { name, address, port })
    };
    (0..count).map(host).collect()
}

fn socket_folder(port: u16) -> &'static str {
    let has_socket = |folder: &&str| Path::new(folder).join(format!(".s.PGSQL.{port}")).exists();
    SOCKET_FOLDERS.into_iter().find(has_socket).unwrap_or(SOCKET_FOLDERS[0])
}

fn config_of(keywords: &Keywords) -> Result<Config> {
    let seconds = |keyword| time_of(keywords, keyword, Duration::from_secs(1));
    let bindings = [
        ("prefer", ChannelBinding::Prefer),
        ("require", ChannelBinding::Require),
        ("disable", ChannelBinding::Disable),
    ];
    let negotiations = [("postgres", SslNegotiation::Postgres), ("direct", SslNegotiation::Direct)];
    // Ponos writes, so it looks for the primary whatever these say.
    let sessions = ["any", "read-write", "primary", "prefer-standby"].map(|word| (word, ()));
    choice(keywords, "target_session_attrs", &sessions)?;
    let mut config = Config::new();
    config.dbname(&keywords["dbname"]);
    config.application_name(keywords.get("application_name").map_or("ponos", String::as_str));
    config.channel_binding(choice(keywords, "channel_binding", &bindings)?);
    config.ssl_negotiation(choice(keywords, "sslnegotiation", &negotiations)?);
    config.keepalives(choice(keywords, "keepalives", &[("1", true), ("0", false)])?);
    config.keepalives_idle(seconds("keepalives_idle")?.unwrap_or(KEEPALIVE));
    config.tcp_user_timeout(
        time_of(keywords, "tcp_user_timeout", Duration::from_millis(1))?.unwrap_or(UNACKNOWLEDGED),
    );
    if let Some(interval) = seconds("keepalives_interval")? {
        config.keepalives_interval(interval);
    }
    if let Some(count) = keywords.get("keepalives_count") {
        config.keepalives_retries(parsed("keepalives_count", count)?);
    }
    if let Some(options) = keywords.get("options") {
        config.options(options);
    }
    Ok(config)
}

impl Target {
    pub(crate) fn new(keywords: Keywords) -> Result<Self> {
        let keywords = libpq::complete(keywords)?;
        let connect_timeout = time_of(&keywords, "connect_timeout", Duration::from_secs(1))?;
        let target = Self {
            hosts: hosts_of(&keywords)?,
            connect_timeout: connect_timeout.unwrap_or(Duration::from_secs(5)),
            config: config_of(&keywords)?,
            keywords,
        };
        target.tls().map(|_| target)
    }

    pub(crate) fn user(&self) -> &str {
        &self.keywords["user"]
    }

    /// The same servers, with another login.
    pub(crate) fn with_login(&self, user: &str, password: &str) -> Self {
        let mut target = self.clone();
        target.keywords.extend((!user.is_empty()).then(|| ("user".to_owned(), user.to_owned())));
        target.keywords.insert("password".to_owned(), password.to_owned());
        target
    }

    /// A file of TLS: the one that a keyword names, or libpq's default if that exists.
    fn file(&self, keyword: &str, default: &str) -> Option<PathBuf> {
        let default = || Some(libpq::in_home(".postgresql").join(default)).filter(|file| file.exists());
        self.keywords.get(keyword).map(PathBuf::from).or_else(default)
    }

    /// The modes to try in turn, and the certificates. The files are read each time, so they can be renewed.
    fn tls(&self) -> Result<(&'static [SslMode], MakeRustlsConnect)> {
        let ca = self.file("sslrootcert", "root.crt");
        let trusts_system = ca.as_deref() == Some(Path::new("system"));
        let if_ca = if ca.is_some() { Check::Authority } else { Check::Nothing };
        let modes: [(&str, (&[SslMode], Check)); 6] = [
            ("prefer", (&[SslMode::Prefer, SslMode::Disable], if_ca)),
            ("disable", (&[SslMode::Disable], Check::Nothing)),
            ("allow", (&[SslMode::Disable, SslMode::Require], if_ca)),
            ("require", (&[SslMode::Require], if_ca)),
            ("verify-ca", (&[SslMode::Require], Check::Authority)),
            ("verify-full", (&[SslMode::Require], Check::AuthorityAndName)),
        ];
        // Anyone can get a certificate from a public authority, so only its name says anything.
        let (modes, check) =
            choice(&self.keywords, "sslmode", if trusts_system { &modes[5..] } else { &modes })?;
        if check == Check::Authority && ca.is_none() {
            return Err(Error::invalid(
                "sslmode=verify-ca needs the authority's certificate: name it with sslrootcert=",
            ));
        }
        let cert = self.file("sslcert", "postgresql.crt");
        let key = self.file("sslkey", "postgresql.key");
        if cert.is_some() && key.is_none() {
            return Err(Error::invalid("sslcert needs its private key: name it with sslkey="));
        }
        let mut config =
            tls::client_config(&TlsFiles { ca: ca.filter(|_| !trusts_system), cert, key }, check)?;
        config.alpn_protocols = vec![b"postgresql".to_vec()];
        Ok((modes, MakeRustlsConnect::new(config)))
    }

    fn config_for(&self, host: &Host) -> Config {
        let mut config = self.config.clone();
        config.host(&host.name).port(host.port).user(self.user());
        if let Some(address) = host.address {
            config.hostaddr(address);
        }
        let name = if SOCKET_FOLDERS.contains(&&*host.name) { "localhost" } else { &host.name };
        let wanted = [name, &host.port.to_string(), &self.keywords["dbname"], self.user()];
        let password =
            self.keywords.get("password").cloned().or_else(|| libpq::stored_password(&self.keywords, wanted));
        if let Some(password) = password {
            config.password(password);
        }
        config
    }

    /// Connects to a host. Its name is resolved anew.
    pub(crate) async fn connect(&self, host: &Host) -> Result<(Client, Messages)> {
        let (modes, tls) = self.tls()?;
        let modes = if host.name.starts_with('/') { &[SslMode::Disable] } else { modes };
        let mut config = self.config_for(host);
        let mut errors = Vec::new();
        for mode in modes {
            match config.ssl_mode(*mode).connect(tls.clone()).await.map_err(of_driver) {
                Ok((client, mut connection)) => {
                    return Ok((
                        client,
                        stream::poll_fn(move |context| connection.poll_message(context)).boxed(),
                    ));
                }
                // A wrong password is wrong in the other mode too, and servers count the attempts.
                Err(error)
                    if error.passes()
                        || (is_refused_login(&error) && !error.message().contains("pg_hba")) =>
                {
                    return Err(error);
                }
                Err(error) => errors.push(error),
            }
        }
        Err(errors.remove(0))
    }
}
