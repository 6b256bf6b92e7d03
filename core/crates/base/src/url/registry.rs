//! The part of a ring's URL that names a registry: Kubernetes, etcd or ZooKeeper, and how to log in there.

use std::path::PathBuf;

use ponos_model::error::{Error, Result};

use super::address::{bracketed, is_address, port_of};
use super::{Parameters, TlsFiles};

/// A registry, and what it asks of its callers.
#[derive(Clone)]
pub struct Registry {
    pub location: Location,
    /// The addresses of its servers. None for the API server of the cluster that this pod is in.
    pub servers: Vec<String>,
    /// The path in `registry`, below which a proxy has the API of Kubernetes. It is empty, or begins with a slash.
    pub path: String,
    /// Whether connections are encrypted, and with which files (`registry_ca`, `registry_cert`, `registry_key`).
    pub tls: Option<TlsFiles>,
    /// A file with a bearer token (`registry_token`).
    pub token: Option<PathBuf>,
    /// A name and a password (`registry_user`, `registry_password`).
    pub login: Option<(String, String)>,
}

/// Where the peers are in a registry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Location {
    /// `k8s:SELECTOR[:PORT][@NAMESPACE]`
    Pods { selector: String, port: Option<u16>, namespace: Option<String> },
    /// `etcd:HOST:PORT[/FOLDER]`
    Etcd(String),
    /// `zk:HOST:PORT[/FOLDER]`
    ZooKeeper(String),
}

const PARAMETERS: [&str; 7] = [
    "registry",
    "registry_ca",
    "registry_cert",
    "registry_key",
    "registry_token",
    "registry_user",
    "registry_password",
];

/// Whether an entry of `peers` names a registry.
pub fn is_registry(entry: &str) -> bool {
    // A peer may have the host name "etcd".
    ["k8s:", "etcd:", "zk:"].iter().any(|way| entry.starts_with(way)) && !is_address(entry)
}

fn standard_port(way: &str) -> u16 {
    if way == "zk" { 2181 } else { 2379 }
}

/// The entry for a word that follows a server of etcd or ZooKeeper, if that word is one more server: their own clients take lists like
/// `a:2379,b:2379`. It is a peer if it has the port of this peer, or a port that has nothing to do with the standard one before it.
pub(super) fn next_server(before: &str, word: &str, own_port: Option<u16>) -> Option<String> {
    let (way, rest) = before.split_once(':').filter(|(way, _)| *way != "k8s" && is_registry(before))?;
    let standard = standard_port(way);
    let follows_standard = port_of(&Server::read(rest, standard).ok()?.address) == Some(standard);
    // Servers on one machine have ports such as 2182 and 22379.
    let is_related = |port: u16| port.abs_diff(standard) < 100 || port % 10_000 == standard;
    let is_peer = |port| Some(port) == own_port || (follows_standard && !is_related(port));
    let is_peer = is_address(&bracketed(word)) && port_of(word).is_some_and(is_peer);
    (!is_peer).then(|| format!("{way}:{word}"))
}

impl Registry {
    /// The registry that the entries of `peers` name, if they name one.
    pub(super) fn read(peers: &[String], parameters: &Parameters<'_>) -> Result<Option<Self>> {
        let (mut location, mut servers, mut is_encrypted) = (None, Vec::new(), false);
        let mut is_plain = false;
        for (way, rest) in
            peers.iter().filter(|entry| is_registry(entry)).filter_map(|entry| entry.split_once(':'))
        {
            let next = if way == "k8s" {
                pods(rest)?
            } else {
                let Server { address, folder, has_tls } = Server::read(rest, standard_port(way))?;
                is_encrypted |= has_tls;
                is_plain |= rest.starts_with("http://");
                servers.push(address);
                if way == "zk" { Location::ZooKeeper(folder) } else { Location::Etcd(folder) }
            };
            location = Some(match location {
                None => next,
                Some(before) => Location::merged(before, next)?,
            });
        }
        if is_encrypted && is_plain {
            return Err(Error::invalid(
                "peers names servers with http:// and with https://: give all the same",
            ));
        }
        let given = |name: &&&str| parameters.text(name).is_some();
        let Some(location) = location else {
            let unused =
                |name| Error::invalid(format!("{name} needs a registry in peers: k8s:, etcd: or zk:"));
            return PARAMETERS.iter().find(given).map_or(Ok(None), |name| Err(unused(name)));
        };
        let is_cluster = matches!(location, Location::Pods { .. });
        let others =
            if is_cluster { ["registry_user", "registry_password"] } else { ["registry", "registry_token"] };
        if let Some(name) = others.iter().find(given) {
            return Err(Error::invalid(format!(
                "{name} is not for this registry: Kubernetes takes registry and registry_token; etcd and ZooKeeper take registry_user and registry_password"
            )));
        }
        let mut path = String::new();
        match parameters.text("registry") {
            Some(url) => {
                is_encrypted = !url.starts_with("http://");
                let Server { address, folder, .. } = Server::read(url, if is_encrypted { 443 } else { 80 })?;
                servers = vec![address];
                path = if folder.is_empty() { folder } else { format!("/{folder}") };
            }
            None => is_encrypted |= is_cluster,
        }
        let file = |name: &str| parameters.text(name).map(PathBuf::from);
        let tls =
            TlsFiles { ca: file("registry_ca"), cert: file("registry_cert"), key: file("registry_key") };
        let (user, password) = (parameters.text("registry_user"), parameters.text("registry_password"));
        if user.is_some() != password.is_some() || tls.cert.is_some() != tls.key.is_some() {
            return Err(Error::invalid(
                "registry_user goes with registry_password, and registry_cert with registry_key",
            ));
        }
        let login = user.zip(password).map(|(user, password)| (user.to_owned(), password.to_owned()));
        let tls = (is_encrypted || tls != TlsFiles::default()).then_some(tls);
        Ok(Some(Self { location, servers, path, tls, token: file("registry_token"), login }))
    }
}

impl Location {
    /// Two entries for one registry. Its folder may be named once.
    fn merged(self, other: Self) -> Result<Self> {
        match (self, other) {
            (one, other) if one == other => Ok(one),
            (Self::Etcd(none), named @ Self::Etcd(_))
            | (named @ Self::Etcd(_), Self::Etcd(none))
            | (Self::ZooKeeper(none), named @ Self::ZooKeeper(_))
            | (named @ Self::ZooKeeper(_), Self::ZooKeeper(none))
                if none.is_empty() =>
            {
                Ok(named)
            }
            _ => Err(Error::invalid("peers names two registries, selectors or folders: a ring has one")),
        }
    }
}

fn pods(text: &str) -> Result<Location> {
    let text = text.trim_start_matches("//");
    let (rest, namespace) =
        text.split_once('@').map_or((text, None), |(rest, name)| (rest, Some(name.to_owned())));
    let (selector, port) =
        rest.split_once(':').map_or((rest, None), |(selector, port)| (selector, Some(port.parse())));
    let is_name =
        |name: &String| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    match port.transpose() {
        Ok(port)
            if !selector.trim().is_empty() && port != Some(0) && namespace.as_ref().is_none_or(is_name) =>
        {
            Ok(Location::Pods { selector: selector.to_owned(), port, namespace })
        }
        _ => Err(Error::invalid(
            "k8s: takes a label selector, and may take a port and a namespace: k8s:app=shop or k8s:app=shop:7400@production",
        )),
    }
}

struct Server {
    address: String,
    /// The path behind the address, without slashes at its ends.
    folder: String,
    has_tls: bool,
}

impl Server {
    /// The error does not quote the text: it may have a password.
    fn read(text: &str, port: u16) -> Result<Self> {
        let rest =
            ["https://", "http://", "//"].iter().find_map(|start| text.strip_prefix(start)).unwrap_or(text);
        let (host, folder) = rest.split_once('/').unwrap_or((rest, ""));
        let forms = [bracketed(host), bracketed(&format!("{host}:{port}"))];
        let address = forms.into_iter().find(|address| is_address(address));
        match address.filter(|_| !rest.contains(['@', '?'])) {
            Some(address) => Ok(Self {
                address,
                folder: folder.trim_matches('/').to_owned(),
                has_tls: text.starts_with("https://"),
            }),
            None => Err(Error::invalid(format!(
                "a registry is named by a host and a port, such as 10.0.0.9:{port} or [fd00::9]:{port}, and may have a path; a login goes into registry_user and registry_password"
            ))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::PeerUrl;
    use super::*;

    fn read(query: &str) -> Result<Registry> {
        PeerUrl::parse(&format!("ring://127.0.0.1:1?{query}")).map(|url| url.registry.expect("it names one"))
    }

    #[test]
    fn a_selector_keeps_its_commas_and_spaces() {
        let pods = |selector: &str, port, namespace: Option<&str>| Location::Pods {
            selector: selector.into(),
            port,
            namespace: namespace.map(Into::into),
        };
        for (peers, location) in [
            ("k8s:app=shop", pods("app=shop", None, None)),
            (
                "a:1,k8s:app.kubernetes.io/name=shop,tier=ring:7400@prod,b:2",
                pods("app.kubernetes.io/name=shop,tier=ring", Some(7400), Some("prod")),
            ),
            ("k8s:app in (shop, cart),!canary", pods("app in (shop,cart),!canary", None, None)),
        ] {
            assert_eq!(read(&format!("peers={peers}")).expect(peers).location, location);
        }
    }

    #[test]
    fn servers_are_read_as_their_own_tools_write_them() {
        let etcd = read("peers=etcd:https://a:2379,etcd://b/rings/").expect("right");
        assert_eq!((etcd.location, etcd.tls.is_some()), (Location::Etcd("rings".into()), true));
        assert_eq!(etcd.servers, ["a:2379", "b:2379"]);
        let zookeeper = read("peers=zk:a:2181/rings,zk:[::1]:2182").expect("right");
        assert_eq!((zookeeper.location, zookeeper.tls), (Location::ZooKeeper("rings".into()), None));
    }

    #[test]
    fn a_list_of_servers_needs_its_prefix_once() {
        for (peers, servers, others) in [
            ("etcd:a:2379,b:2379,c", "a:2379 b:2379 c:2379", ""),
            ("etcd:https://a:2379,https://b:22379", "a:2379 b:22379", ""),
            ("etcd:a:41000,a:35000", "a:41000 a:35000", ""),
            ("zk:a:2181,a:2182,fd00::9:2181/rings", "a:2181 a:2182 [fd00::9]:2181", ""),
            ("etcd:a:2379,b:7400,c:2379", "a:2379", "b:7400 c:2379"),
            ("etcd:a:41000,b:1", "a:41000", "b:1"),
            ("etcd:a:41000,ring://b:7400", "a:41000", "b:7400"),
        ] {
            let url = PeerUrl::parse(&format!("ring://127.0.0.1:1?peers={peers}")).expect(peers);
            let addresses: Vec<_> = url.ring.peers.into_iter().filter(|entry| !is_registry(entry)).collect();
            let found = [url.registry.expect(peers).servers.join(" "), addresses.join(" ")];
            assert_eq!(found, [servers, others], "{peers}");
        }
    }

    #[test]
    fn the_path_of_an_api_server_is_kept() {
        let rancher = read("peers=k8s:app=shop&registry=https://rancher/k8s/clusters/c-1/").expect("right");
        assert_eq!((&*rancher.servers[0], &*rancher.path), ("rancher:443", "/k8s/clusters/c-1"));
    }

    #[test]
    fn mistakes_are_refused_and_no_password_is_quoted() {
        for (query, advice) in [
            ("peers=etcd:root:hunter2@a:2379", "registry_password"),
            ("peers=etcd:a:1,zk:b:2", "a ring has one"),
            ("peers=etcd:http://a:1,https://b:2", "give all the same"),
            ("peers=etcd:unix:///run/etcd.sock", "a host and a port"),
            ("peers=zk:a:2181/one,b:2181/other", "a ring has one"),
            ("peers=k8s:", "label selector"),
            ("peers=k8s:app=shop:port", "label selector"),
            ("peers=a:1&registry_password=hunter2", "needs a registry"),
            ("peers=etcd:a:1&registry_password=hunter2", "goes with"),
            ("peers=k8s:app=shop&registry_password=hunter2", "registry_token"),
        ] {
            let refused = read(query).map(drop).expect_err(query).to_string();
            assert!(refused.contains(advice) && !refused.contains("hunter2"), "{refused}");
        }
    }
}
