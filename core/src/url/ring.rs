//! The URL of a ring: where this peer listens, and how it finds the others.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use super::{Parameters, TlsFiles, decode};
use crate::error::{Error, Result};
use crate::limits::{RING_PARTITIONS, check_timeout};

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
    "max_value",
    "max_memory",
    "ca",
    "cert",
    "key",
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
    /// of a service, or `file:` with a path.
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
pub(crate) struct PeerUrl {
    pub(crate) ring: RingUrl,
    /// How long a leave may take (`leave_timeout`). The default fits into the 30 seconds that Kubernetes gives a pod to stop.
    pub(crate) leave_timeout: Duration,
    /// The secret that some peers still have, while the ring changes to another one (`old_secret`). An empty one is none.
    pub(crate) old_secret: Option<String>,
}

impl PeerUrl {
    pub(crate) fn parse(text: &str) -> Result<Self> {
        let example = "write one like ring://127.0.0.1:7400?peers=127.0.0.1:7401,127.0.0.1:7402";
        let url = url::Url::parse(text);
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
        let parameters = Parameters::read(&url, KNOWN)?;
        let (Some(host), Some(port)) = (url.host_str(), url.port()) else {
            return Err(Error::invalid(format!("a ring url has a host and a port; {example}")));
        };
        let ring = RingUrl::read(format!("{host}:{port}"), url.path(), &parameters)?;
        let leave_timeout = parameters.duration("leave_timeout")?.unwrap_or(Duration::from_secs(25));
        let old_secret = parameters.text("old_secret").filter(|secret| !secret.is_empty()).map(str::to_owned);
        Ok(Self { ring, leave_timeout, old_secret })
    }
}

/// Whether a text is a host with a port.
pub(crate) fn is_address(text: &str) -> bool {
    text.rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0))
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

fn max_memory(text: &str) -> Result<usize> {
    let bytes = bytes_in(text).filter(|bytes| *bytes >= 1 << 20);
    bytes.map(|bytes| usize::try_from(bytes).unwrap_or(usize::MAX)).ok_or_else(|| {
        Error::invalid(format!(
            "max_memory={text:?} must be a size from 1048576 bytes, such as 512MB or 2GiB"
        ))
    })
}

impl RingUrl {
    /// The entries in the text of a `file:` of peers. Lines, spaces, commas or semicolons separate them, and `#` begins a comment.
    pub(crate) fn peers_in(text: &str) -> Vec<String> {
        let separates = |c: char| c.is_whitespace() || ",;\"'\u{feff}".contains(c);
        let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
        lines
            .flat_map(|line| line.split(separates))
            .filter(|entry| !entry.is_empty())
            .map(str::to_owned)
            .collect()
    }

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
        let listed = text("peers");
        let listed = listed.split(',').map(str::trim).filter(|peer| !peer.is_empty()).map(str::to_owned);
        let peers: Vec<String> = listed.collect();
        let file = |name: &str| parameters.text(name).map(PathBuf::from);
        let tls = TlsFiles { ca: file("ca"), cert: file("cert"), key: file("key") };
        let min_members = parameters.number("min_members", 1, 1_000)?.map(|least| least as usize);
        let is_open = |peer: &String| ["dns:", "srv:", "file:"].iter().any(|way| peer.starts_with(way));
        if min_members.is_none() && peers.iter().any(is_open) {
            return Err(Self::needs_min_members());
        }
        let ring = Self {
            listen,
            name: decode(path.trim_matches('/'))?,
            advertise: parameters.text("advertise").map(str::to_owned),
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
            max_value: parameters.number("max_value", 1, super::MAX_VALUE_LIMIT as u64)?.unwrap_or(1 << 20)
                as usize,
            max_memory: parameters.text("max_memory").map_or(Ok(usize::MAX), max_memory)?,
            tls: (tls != TlsFiles::default()).then_some(tls),
        };
        let has_no_port = |peer: &str| peer.starts_with("file:") || peer.starts_with("srv:");
        let listed = ring.peers.iter().filter(|peer| !has_no_port(peer));
        for address in listed.map(|peer| peer.trim_start_matches("dns:")).chain(ring.advertise.as_deref()) {
            if !is_address(address) {
                return Err(Error::invalid(format!("{address:?} must be an address such as 10.0.0.5:7400")));
            }
        }
        check_timeout(ring.timeout)?;
        Ok(ring)
    }

    /// Others are looked for in a place whose list may change: half of it says nothing.
    pub(crate) fn needs_min_members() -> Error {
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
        assert!(refused("ring://localhost:1?max_memory=1").contains("from 1048576"));
        assert!(refused("ring://localhost:1?peer=a").contains("known are peers, advertise"));
        assert!(refused("ring://localhost:1?peers=a").contains("such as 10.0.0.5:7400"));
        assert!(refused("ring://localhost:1?peers=dns:a").contains("min_members=… says how many"));
        assert!(refused("ring://localhost:1?peers=dns:a&min_members=2").contains("\"a\" must be an address"));
        assert!(refused("ring://localhost:1?max_memory=2 apples").contains("such as 512MB"));
        let cut = refused("ring://localhost:1?secret=ab#7Kq9&ca=none.pem");
        assert!(cut.contains("%23") && !cut.contains("7Kq9"), "{cut}");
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
