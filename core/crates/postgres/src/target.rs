//! The servers that some keywords name, and the connection to one of them.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use futures_util::stream::{self, BoxStream, StreamExt};
use ponos_base::time;
use ponos_base::url::{Keywords, TlsFiles};
use ponos_model::error::{Error, ErrorCode, Result, quoted};
use ponos_net::tls::{self, Check};
use socket2::TcpKeepalive;
use tokio_postgres::config::{ChannelBinding, SslMode, SslNegotiation};
use tokio_postgres::tls::{MakeTlsConnect, TlsConnect};
use tokio_postgres::{AsyncMessage, Client, Config, NoTls};
use tokio_postgres_rustls::MakeRustlsConnect;

use crate::errors::{is_refused_login, of_driver};
use crate::libpq;
use crate::socket::{AnySocket, Tcp, TcpSettings};
use crate::system::{self, SOCKET_FOLDERS};

/// The time for which sent bytes may stay unacknowledged. A primary whose machine is gone ends no connection.
const UNACKNOWLEDGED: Duration = Duration::from_secs(2);
const KEEPALIVE: Duration = Duration::from_secs(60);

/// The messages of a connection's server. It makes progress only while they are read.
pub(crate) type Messages = BoxStream<'static, Result<AsyncMessage, tokio_postgres::Error>>;

/// One server.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    name: String,
    address: Option<SocketAddr>,
    port: u16,
}

impl Host {
    fn is_local(&self) -> bool {
        self.address.is_none() && self.name.starts_with('/')
    }

    /// The same with each of its addresses.
    pub(crate) async fn resolve(&self) -> Result<Vec<Self>> {
        if self.is_local() || self.address.is_some() {
            return Ok(vec![self.clone()]);
        }
        let found = tokio::net::lookup_host((&*self.name, self.port)).await;
        let addresses = found.map_err(|error| Error::unavailable(error.to_string()))?;
        Ok(addresses.map(|address| Self { address: Some(address), ..self.clone() }).collect())
    }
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
    hosts: Vec<Host>,
    shuffles_hosts: bool,
    tcp: TcpSettings,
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

/// A time in seconds as libpq has it, or with a unit as other URLs of Ponos have it. Zero or less is the default.
fn time_of(keywords: &Keywords, keyword: &str, unit: Duration) -> Result<Option<Duration>> {
    let Some(value) = keywords.get(keyword) else { return Ok(None) };
    let (count, unit) = match (value.strip_suffix("ms"), value.strip_suffix('s')) {
        (Some(count), _) => (count, Duration::from_millis(1)),
        (None, Some(count)) => (count, Duration::from_secs(1)),
        (None, None) => (value.as_str(), unit),
    };
    let count: i32 = parsed(keyword, count)?;
    Ok(Some(unit * count.max(0).unsigned_abs()).filter(|time| !time.is_zero()))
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
        let name = given(&names)
            .or_else(|| given(&addresses))
            .unwrap_or_else(|| system::default_host(port).to_owned());
        Ok(Host { name, address: address.map(|address| SocketAddr::new(address, port)), port })
    };
    (0..count).map(host).collect()
}

fn tcp_settings_of(keywords: &Keywords) -> Result<TcpSettings> {
    let seconds = |keyword| time_of(keywords, keyword, Duration::from_secs(1));
    let mut keepalive = TcpKeepalive::new().with_time(seconds("keepalives_idle")?.unwrap_or(KEEPALIVE));
    if let Some(interval) = seconds("keepalives_interval")? {
        keepalive = keepalive.with_interval(interval);
    }
    if let Some(count @ 1..) =
        keywords.get("keepalives_count").map(|count| parsed::<u32>("keepalives_count", count)).transpose()?
    {
        keepalive = keepalive.with_retries(count);
    }
    Ok(TcpSettings {
        keepalive: choice(keywords, "keepalives", &[("1", true), ("0", false)])?.then_some(keepalive),
        user_timeout: time_of(keywords, "tcp_user_timeout", Duration::from_millis(1))?
            .unwrap_or(UNACKNOWLEDGED),
    })
}

fn config_of(keywords: &Keywords) -> Result<Config> {
    let bindings = [
        ("prefer", ChannelBinding::Prefer),
        ("require", ChannelBinding::Require),
        ("disable", ChannelBinding::Disable),
    ];
    let negotiations = [("postgres", SslNegotiation::Postgres), ("direct", SslNegotiation::Direct)];
    // Ponos writes, so it looks for the primary whatever these say.
    let sessions =
        ["any", "read-write", "primary", "prefer-standby", "master", "preferPrimary", "preferSecondary"]
            .map(|word| (word, ()));
    choice(keywords, "target_session_attrs", &sessions)?;
    let mut config = Config::new();
    config.dbname(&keywords["dbname"]);
    config.application_name(keywords.get("application_name").map_or("ponos", String::as_str));
    config.channel_binding(choice(keywords, "channel_binding", &bindings)?);
    config.ssl_negotiation(choice(keywords, "sslnegotiation", &negotiations)?);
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
            shuffles_hosts: choice(&keywords, "load_balance_hosts", &[("disable", false), ("random", true)])?,
            tcp: tcp_settings_of(&keywords)?,
            connect_timeout: connect_timeout.unwrap_or(Duration::from_secs(5)),
            config: config_of(&keywords)?,
            keywords,
        };
        let (modes, _) = target.tls_mode()?;
        if target.config.get_ssl_negotiation() == SslNegotiation::Direct && modes != [SslMode::Require] {
            return Err(Error::invalid(
                "sslnegotiation=direct needs sslmode=require, verify-ca or verify-full",
            ));
        }
        Ok(target)
    }

    pub(crate) const fn has_several_hosts(&self) -> bool {
        self.hosts.len() > 1
    }

    pub(crate) fn hosts_in_order(&self) -> Vec<Host> {
        let mut hosts = self.hosts.clone();
        if self.shuffles_hosts {
            hosts.sort_by_cached_key(|_| time::random_u64());
        }
        hosts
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
        let default = || Some(system::certificate_folder().join(default)).filter(|file| file.exists());
        self.keywords.get(keyword).map(PathBuf::from).or_else(default)
    }

    /// The modes to try in turn, and the checks of the server's certificate.
    fn tls_mode(&self) -> Result<(&'static [SslMode], Check)> {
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
        Ok((modes, check))
    }

    /// The files are read each time, so they can be renewed.
    fn tls(&self) -> Result<MakeRustlsConnect> {
        let ca = self.file("sslrootcert", "root.crt").filter(|ca| ca != Path::new("system"));
        // The default list belongs to the user's own authority.
        let revocations =
            self.file("sslcrl", "root.crl").filter(|_| ca.is_some() || self.keywords.contains_key("sslcrl"));
        let (_, check) = self.tls_mode()?;
        if revocations.is_some() && check == Check::Nothing {
            return Err(Error::invalid(
                "sslcrl needs the authority's certificate: name it with sslrootcert=",
            ));
        }
        let cert = self.file("sslcert", "postgresql.crt");
        let key = self.file("sslkey", "postgresql.key");
        if cert.is_some() && key.is_none() {
            return Err(Error::invalid("sslcert needs its private key: name it with sslkey="));
        }
        let mut config = tls::client_config(&TlsFiles { ca, cert, key }, revocations.as_deref(), check)?;
        config.alpn_protocols = vec![b"postgresql".to_vec()];
        Ok(MakeRustlsConnect::new(config))
    }

    fn config_for(&self, host: &Host) -> Config {
        let mut config = self.config.clone();
        config.user(self.user());
        let name = if SOCKET_FOLDERS.contains(&&*host.name) { "localhost" } else { &host.name };
        let wanted = [name, &host.port.to_string(), &self.keywords["dbname"], self.user()];
        let password =
            self.keywords.get("password").cloned().or_else(|| libpq::stored_password(&self.keywords, wanted));
        if let Some(password) = password {
            config.password(password);
        }
        config
    }

    /// Connects to a host that is [resolved](Host::resolve). It tries a second mode of TLS only where libpq would have to.
    pub(crate) async fn connect(&self, host: &Host) -> Result<(Client, Messages)> {
        let modes = if host.is_local() { &[SslMode::Disable] } else { self.tls_mode()?.0 };
        let error = match self.connect_in(modes[0], host).await {
            Ok(connected) => return Ok(connected),
            Err(error) => error,
        };
        // A wrong password is wrong in the other mode too, and servers count the attempts.
        let is_wrong_mode = is_refused_login(&error) && error.message().contains("pg_hba");
        let is_untrusted = error.has_code(ErrorCode::Untrusted);
        let Some(second) = modes.get(1).filter(|_| is_wrong_mode || is_untrusted) else { return Err(error) };
        let connected = self.connect_in(*second, host).await.map_err(|_| error.again())?;
        if is_untrusted {
            ponos_engine::log!(warn, %error, "the connection is not encrypted, which sslmode=prefer allows: use verify-full");
        }
        Ok(connected)
    }

    async fn connect_in(&self, mode: SslMode, host: &Host) -> Result<(Client, Messages)> {
        let mut config = self.config_for(host);
        config.ssl_mode(mode);
        if mode == SslMode::Disable {
            return start(&config, self.dial(host).await?, NoTls).await;
        }
        let tls = MakeTlsConnect::<AnySocket>::make_tls_connect(&mut self.tls()?, &host.name);
        let tls = tls.map_err(|_| wrong("host", &host.name, "a name that TLS can check"))?;
        start(&config, self.dial(host).await?, tls).await
    }

    async fn dial(&self, host: &Host) -> Result<AnySocket> {
        let failed = |error: std::io::Error| Error::unavailable(error.to_string());
        Ok(match host.address {
            Some(address) => AnySocket::Left(Tcp::connect(address, &self.tcp).await.map_err(failed)?),
            None => AnySocket::Right(system::connect_local(&host.name, host.port).await?),
        })
    }
}

async fn start<T>(config: &Config, socket: AnySocket, tls: T) -> Result<(Client, Messages)>
where
    T: TlsConnect<AnySocket, Stream: Send + 'static>,
{
    let (client, mut connection) = config.connect_raw(socket, tls).await.map_err(of_driver)?;
    Ok((client, stream::poll_fn(move |context| connection.poll_message(context)).boxed()))
}
