//! The URL of a ring: where this peer listens, and how it finds the others.

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use ponos_model::error::{Error, Result};

use super::address::{bracketed, is_address, port_of, with_brackets};
use super::lists::entries_of_parameter;
use super::registry::{Registry, is_registry};
use super::{Parameters, TlsFiles, decode};
use ponos_model::limits::{RING_PARTITIONS, check_timeout};

const KNOWN: &[&str] = &[
    "peers",
    "advertise",
    "secret",
    "old_secret",
    "id",
    "zone",
    "weight",
    "copies",
    "partitions",
    "min_members",
    "timeout",
    "join_timeout",
    "leave_timeout",
    "start_when_down",
    "max_value",
    "max_memory",
    "data_dir",
    "ca",
    "cert",
    "key",
    "tls_name",
    "evict",
    "lost",
    "lost_after",
    "registry",
    "registry_ca",
    "registry_cert",
    "registry_key",
    "registry_token",
    "registry_user",
    "registry_password",
];

/// What a `ring://` URL says.
#[derive(Clone, PartialEq, Eq)]
pub struct RingUrl {
    /// Where this peer listens: `host:port`. Port 0 is any free port.
    pub listen: String,
    /// The name of the ring: the path.
    pub name: String,
    /// Where others reach this peer (`advertise`); without it, where it listens.
    pub advertise: Option<String>,
    /// Where other peers are (`peers`), the same list for all of them: addresses, or `dns:` with a host name and a port, `srv:` with the name
    /// of a service, `file:` with a path, or a registry: `k8s:`, `etcd:` or `zk:`.
    pub peers: Vec<String>,
    /// How many peers have to be there to begin the ring (`min_members`, default more than half of the list): more than half of all
    /// that may begin it, or there may be two rings for a while.
    pub min_members: Option<usize>,
    /// What only peers of this ring know (`secret`).
    pub secret: String,
    /// The name of this peer (`id`, default: its address), which decides what it owns. A peer that starts with the id of a member replaces
    /// that member at once, also from another address.
    pub id: String,
    /// What fails together with this peer (`zone`): copies are kept in different zones.
    pub zone: String,
    /// The share of this peer beside the others (`weight`, from 1 to 255).
    pub weight: u8,
    /// On how many peers each key is kept (`copies`, default 3). The first peer decides it for the ring.
    pub copies: usize,
    /// Into how many parts the keys are divided (`partitions`, a power of two, default 256). The first peer decides it.
    pub partitions: u16,
    /// How long a call may take (`timeout`, default 5 s, at most 150 s).
    pub timeout: Duration,
    /// How long joining may take (`join_timeout`, default 30 s).
    pub join_timeout: Duration,
    /// The largest value in bytes (`max_value`, default 1 MiB).
    pub max_value: usize,
    /// About how many bytes of memory the keys of this peer may take before writes are refused (`max_memory`, such as `512MB`; default: no limit). What other
    /// peers hand over it takes in any case.
    pub max_memory: usize,
    /// TLS between peers (`ca`, `cert` and `key`): each shows a certificate that this authority has signed. It has to be valid for the host
    /// by which others reach the peer.
    pub tls: Option<TlsFiles>,
}

/// All that a `ring://` URL says. Programs may list the fields of [`RingUrl`], so later parameters stand here.
pub struct PeerUrl {
    pub ring: RingUrl,
    /// How long a leave may take (`leave_timeout`). Without it, a leave goes on while it makes progress.
    pub leave_timeout: Option<Duration>,
    /// Whether the URL has `join_timeout`. Without it, a join waits for a hand-over while that makes progress.
    pub names_join_timeout: bool,
    /// Whether a client starts although it finds no ring (`start_when_down`).
    pub starts_when_down: bool,
    /// The secret that some peers still have, while the ring changes to another one (`old_secret`). An empty one is none.
    pub old_secret: Option<String>,
    /// The registry among its `peers`.
    pub registry: Option<Registry>,
    /// When the ring gives up members that it cannot do without (`lost`).
    pub lost: Lost,
    /// How long a member may be silent before it is replaced (`lost_after`).
    pub lost_after: Duration,
    /// Whether the oldest writes make room at `max_memory` (`evict=oldest`).
    pub evicts: bool,
    /// The name that every certificate is valid for, in place of the host of its peer (`tls_name`).
    pub tls_name: Option<String>,
    /// Whether the URL names `copies`, and `partitions`: then a ring that has others is reported.
    pub names_sizes: (bool, bool),
    /// The folder in which the peer keeps its data (`data_dir`). A client has none, so it can take the URL of a peer.
    pub data_dir: Option<PathBuf>,
    pub role: Role,
}

/// What a process is in its ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Peer,
    /// It holds no data and does not listen. The address in its URL is that of a peer.
    Client,
}

/// The values of `lost`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lost {
    Proven,
    Registry,
    Silent,
}

impl PeerUrl {
    pub fn parse(text: &str) -> Result<Self> {
        Self::parse_as(Role::Peer, text)
    }

    pub fn parse_as(role: Role, text: &str) -> Result<Self> {
        let example = "write one like ring://127.0.0.1:7400?peers=127.0.0.1:7401,127.0.0.1:7402";
        let url = url::Url::parse(&with_brackets(text));
        let url =
            url.map_err(|error| Error::invalid(format!("the url cannot be read: {error}; {example}")))?;
        if url.scheme() != "ring" {
            let message = format!("a ring is joined at a ring:// url, not {}://; {example}", url.scheme());
            return Err(Error::invalid(message));
        }
        // It would cut a secret short, and drop all parameters behind it.
        if url.fragment().is_some() {
            return Err(Error::invalid("a url has no #fragment; write # inside a secret as %23"));
        }
        if !url.username().is_empty() || url.password().is_some() {
            return Err(Error::invalid(
                "a ring has no users: remove the part before @, and give a secret as secret=…",
            ));
        }
        let parameters = Parameters::read(&url, KNOWN)?;
        let listen = match (url.host_str(), url.port()) {
            (Some(host), Some(port)) => format!("{host}:{port}"),
            (None | Some(""), None) if role == Role::Client => String::new(),
            _ => return Err(Error::invalid(format!("a ring url has a host and a port; {example}"))),
        };
        Self::read(role, RingUrl::read(listen, url.path(), &parameters)?, &parameters)
    }

    fn read(role: Role, mut ring: RingUrl, parameters: &Parameters<'_>) -> Result<Self> {
        let registry = Registry::read(&ring.peers, parameters)?;
        let is_open = |peer: &String| ["dns:", "srv:", "file:"].iter().any(|way| peer.starts_with(way));
        if role == Role::Client {
            // So a client can take the URL of the peers as it is.
            let is_any = ring.listen.parse::<SocketAddr>().is_ok_and(|at| at.ip().is_unspecified());
            ring.peers.extend(Some(ring.listen.clone()).filter(|at| is_address(at) && !is_any));
        } else if ring.min_members.is_none() && registry.is_none() && ring.peers.iter().any(is_open) {
            return Err(RingUrl::needs_min_members());
        }
        let lost = choice(
            parameters,
            "lost",
            &[("proven", Lost::Proven), ("registry", Lost::Registry), ("silent", Lost::Silent)],
        )?;
        let data_dir = parameters.text("data_dir").filter(|_| role == Role::Peer).map(folder).transpose()?;
        // A peer with a disk is worth waiting for: a reboot takes minutes.
        let default_lost_after = Duration::from_secs(if data_dir.is_some() { 600 } else { 30 });
        let lost_after = parameters.duration("lost_after")?.unwrap_or(default_lost_after);
        if lost_after < Duration::from_secs(3) {
            return Err(Error::invalid(
                "lost_after must be 3s at least: shorter silences happen in a healthy ring",
            ));
        }
        let names_join_timeout = parameters.text("join_timeout").is_some();
        // The replacements of a silent majority can join only after that time.
        if lost == Lost::Silent && !names_join_timeout {
            ring.join_timeout += lost_after;
        }
        let evicts = choice(parameters, "evict", &[("none", false), ("oldest", true)])?;
        if evicts && ring.max_memory == usize::MAX {
            return Err(Error::invalid("evict=oldest needs max_memory, such as max_memory=512MB"));
        }
        let tls_name = parameters.text("tls_name").map(str::to_owned);
        if tls_name.is_some() && ring.tls.is_none() {
            return Err(Error::invalid("tls_name needs ca, cert and key"));
        }
        let starts_when_down = choice(parameters, "start_when_down", &[("false", false), ("true", true)])?;
        if starts_when_down && role == Role::Peer {
            return Err(Error::invalid("start_when_down is for clients: a peer waits until it is a member"));
        }
        Ok(Self {
            ring,
            names_join_timeout,
            starts_when_down,
            leave_timeout: parameters.duration("leave_timeout")?,
            old_secret: parameters.text("old_secret").filter(|secret| !secret.is_empty()).map(str::to_owned),
            registry,
            lost,
            lost_after,
            evicts,
            tls_name,
            names_sizes: (parameters.text("copies").is_some(), parameters.text("partitions").is_some()),
            data_dir,
            role,
        })
    }
}

/// The value of a parameter that is one of some words. The first is its default.
fn choice<T: Copy>(parameters: &Parameters<'_>, name: &str, choices: &[(&str, T)]) -> Result<T> {
    let text = parameters.text(name).unwrap_or(choices[0].0);
    let chosen = choices.iter().find(|(word, _)| word.eq_ignore_ascii_case(text.trim()));
    chosen.map(|(_, value)| *value).ok_or_else(|| {
        let words: Vec<&str> = choices.iter().map(|(word, _)| *word).collect();
        Error::invalid(format!("{name}={text:?} must be one of {}", words.join(", ")))
    })
}

fn folder(text: &str) -> Result<PathBuf> {
    match text.trim() {
        // An unset variable must not give a ring that keeps nothing.
        "" => Err(Error::invalid(
            "data_dir is empty: name a folder, such as data_dir=/var/lib/ponos, or leave it out",
        )),
        path if path.starts_with('~')
            || path.contains("$(")
            || path.contains("${")
            || path.starts_with('$') =>
        {
            Err(Error::invalid(format!(
                "data_dir={path:?} has a ~ or a variable that nothing has expanded: write the whole path"
            )))
        }
        path => Ok(path.into()),
    }
}

fn max_memory(text: &str) -> Result<usize> {
    let bytes = super::bytes_in(text).filter(|bytes| *bytes >= 1 << 20);
    bytes.map(|bytes| usize::try_from(bytes).unwrap_or(usize::MAX)).ok_or_else(|| {
        Error::invalid(format!(
            "max_memory={text:?} must be a size from 1048576 bytes, such as 512MB or 2GiB"
        ))
    })
}

impl RingUrl {
    /// Reads a URL.
    ///
    /// # Errors
    /// `Invalid` for an unknown parameter or a value out of its limits; the message never has the secret.
    pub fn parse(text: &str) -> Result<Self> {
        PeerUrl::parse(text).map(|url| url.ring)
    }

    fn read(listen: String, path: &str, parameters: &Parameters<'_>) -> Result<Self> {
        let text = |name: &str| parameters.text(name).unwrap_or_default().to_owned();
        let partitions =
            parameters.number("partitions", 1, 16_384)?.unwrap_or_else(|| RING_PARTITIONS.into());
        if !partitions.is_power_of_two() {
            return Err(Error::invalid(format!("partitions={partitions} must be a power of two")));
        }
        let peers = entries_of_parameter(&text("peers"), port_of(&listen));
        let file = |name: &str| parameters.text(name).map(PathBuf::from);
        let tls = TlsFiles { ca: file("ca"), cert: file("cert"), key: file("key") };
        let min_members = parameters.number("min_members", 1, 1_000)?.map(|least| least as usize);
        let ring = Self {
            listen,
            name: decode(path.trim_matches('/'))?,
            advertise: parameters.text("advertise").map(bracketed),
            peers,
            min_members,
            secret: text("secret"),
            id: text("id"),
            zone: text("zone"),
            weight: parameters.number("weight", 1, 255)?.unwrap_or(1) as u8,
            copies: parameters.number("copies", 1, 16)?.unwrap_or(3) as usize,
            partitions: partitions as u16,
            timeout: parameters.duration("timeout")?.unwrap_or(Duration::from_secs(5)),
            join_timeout: parameters.duration("join_timeout")?.unwrap_or(Duration::from_secs(30)),
            max_value: parameters.max_value()?,
            max_memory: parameters.text("max_memory").map_or(Ok(usize::MAX), max_memory)?,
            tls: (tls != TlsFiles::default()).then_some(tls),
        };
        let has_no_port =
            |peer: &str| peer.starts_with("file:") || peer.starts_with("srv:") || is_registry(peer);
        let listed = ring.peers.iter().filter(|peer| !has_no_port(peer));
        for address in listed.map(|peer| peer.trim_start_matches("dns:")).chain(ring.advertise.as_deref()) {
            if !is_address(address) {
                // What stands before an `@` may be a password.
                let address = address.rsplit('@').next().unwrap_or_default();
                return Err(Error::invalid(format!(
                    "{address:?} must be an address such as 10.0.0.5:7400; peers also takes dns:, srv:, file:, k8s:, etcd: and zk:"
                )));
            }
        }
        if ring.name.chars().any(char::is_control) {
            return Err(Error::invalid(format!(
                "the name of the ring has a control character: {:?}",
                ring.name
            )));
        }
        check_timeout(ring.timeout)?;
        Ok(ring)
    }

    /// Others are looked for in a place whose list may change: half of it says nothing.
    pub fn needs_min_members() -> Error {
        let why = "min_members=… says how many peers have to be there to begin the ring";
        Error::invalid(format!("the list of peers may change: {why}, more than half of all"))
    }
}

impl fmt::Debug for RingUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "ring://{}/{}", self.listen, self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_says_where_a_peer_listens_and_who_the_others_are() {
        let ring =
            RingUrl::parse("ring://127.0.0.1:7400/shop?peers=a:1,%20b:2&copies=2&zone=eu").expect("right");
        assert_eq!((ring.listen.as_str(), ring.name.as_str()), ("127.0.0.1:7400", "shop"));
        assert_eq!(
            (ring.peers, ring.copies, ring.zone.as_str()),
            (vec!["a:1".into(), "b:2".into()], 2, "eu")
        );
    }

    #[test]
    fn what_makes_no_sense_is_refused_with_what_to_do() {
        let refused = |url: &str| RingUrl::parse(url).expect_err(url).message().to_owned();
        assert!(refused("redis://localhost").contains("ring://127.0.0.1:7400"));
        assert!(refused("ring://localhost").contains("has a host and a port"));
        assert!(refused("ring://localhost:1?partitions=100").contains("a power of two"));
        assert!(refused("ring://localhost:1?timeout=3m").contains("at most 150s"));
        let spelled = RingUrl::parse("ring://localhost:1?max_value=2MiB&lost_after=1h").unwrap();
        assert_eq!(spelled.max_value, 2 << 20);
        assert!(refused("ring://localhost:1?max_memory=1").contains("from 1048576"));
        assert!(refused("ring://localhost:1?peer=a").contains("known are peers, advertise"));
        assert!(refused("ring://localhost:1?peers=a").contains("such as 10.0.0.5:7400"));
        assert!(refused("ring://localhost:1?peers=dns:a:1").contains("min_members=… says how many"));
        assert!(refused("ring://localhost:1?peers=dns:a&min_members=2").contains("\"a\" must be an address"));
        assert!(refused("ring://localhost:1?max_memory=2 apples").contains("such as 512MB"));
        assert!(refused("ring://ann:hunter2@localhost:1").ends_with("give a secret as secret=…"));
        let cut = refused("ring://localhost:1?secret=ab#7Kq9&ca=none.pem");
        assert!(cut.contains("%23") && !cut.contains("7Kq9"), "{cut}");
    }

    #[test]
    fn a_list_of_peers_is_read_as_people_type_it() {
        for peers in ["a:1 b:2", "a:1;b:2", "%22a:1%22,%27b:2%27", "ring://a:1/shop,b:2,", "a:1%0Ab:2%0A"] {
            let url = RingUrl::parse(&format!("ring://localhost:1?peers={peers}")).expect(peers);
            assert_eq!(url.peers, ["a:1", "b:2"]);
        }
        for wrong in ["peers=http://a:1", "peers=fd00::5", "peers=kube:app=shop", "advertise=$(POD_IP):7400"]
        {
            let refused = RingUrl::parse(&format!("ring://localhost:1?{wrong}")).expect_err(wrong);
            assert!(refused.message().contains("must be an address"), "{refused}");
        }
    }

    #[test]
    fn an_ipv6_address_needs_no_brackets() {
        let url = "ring://fd00::5:7400/shop?advertise=FD00:0::5:7400&peers=::1:7401,[::0001]:7402";
        let ring = RingUrl::parse(url).expect("right");
        assert_eq!([Some(&*ring.listen), ring.advertise.as_deref()], [Some("[fd00::5]:7400"); 2]);
        assert_eq!(ring.peers, ["[::1]:7401", "[::1]:7402"]);
    }

    #[test]
    fn choices_are_checked() {
        for (query, advice) in [
            ("lost=never", "one of proven, registry, silent"),
            ("lost_after=1s", "3s at least"),
            ("evict=lru&max_memory=1GB", "one of none, oldest"),
            ("evict=oldest", "needs max_memory"),
            ("data_dir=", "name a folder"),
            ("data_dir=~/ring", "write the whole path"),
            ("data_dir=/data/$(POD_NAME)", "write the whole path"),
            ("tls_name=ring", "needs ca"),
            ("start_when_down=true", "is for clients"),
        ] {
            let refused = RingUrl::parse(&format!("ring://localhost:1?{query}")).expect_err(query);
            assert!(refused.message().contains(advice), "{refused}");
        }
    }

    #[test]
    fn max_memory_takes_units() {
        for (text, bytes) in [
            ("2000000", 2_000_000),
            ("64MB", 64_000_000),
            ("64 mb", 64_000_000),
            ("512Mi", 512 << 20),
            ("1.5GiB", 3 << 29),
        ] {
            assert_eq!(
                RingUrl::parse(&format!("ring://localhost:1?max_memory={text}")).expect(text).max_memory,
                bytes
            );
        }
    }
}
