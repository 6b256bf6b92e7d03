//! What can be said beside the URL of a ring.

use std::path::PathBuf;
use std::sync::Arc;

use ponos_base::url::{Callers, Location, Lost, PeerUrl, RingUrl, Role, add, with_brackets};
use ponos_model::error::{Error, Result};

use crate::discovery::Discovery;

/// Options for joining a ring. Each has the same meaning as the parameter of the URL with its name, and may not be given in both.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct JoinOptions {
    /// Where the other peers are.
    pub peers: Vec<String>,
    /// What only peers of this ring know.
    pub secret: Option<String>,
    /// The secret that some peers still have, while the ring changes to `secret`.
    pub old_secret: Option<String>,
    /// Where others reach this peer.
    pub advertise: Option<String>,
    /// The password of `registry_user` in etcd or ZooKeeper.
    pub registry_password: Option<String>,
    /// The folder in which the peer keeps its data. It needs the feature `sqlite`.
    pub data_dir: Option<PathBuf>,
    /// Whether a client starts although it finds no ring within two seconds. It keeps looking, and its calls fail until then.
    pub start_when_down: bool,
    /// Another way to find the other peers, in place of `peers`. The URL has to have `min_members` then.
    pub discovery: Option<Arc<dyn Discovery>>,
    /// Where its callers are, for the bindings.
    #[doc(hidden)]
    pub callers: Callers,
}

impl JoinOptions {
    /// All that the URL and these options say.
    pub(super) fn with(self, role: Role, text: &str) -> Result<PeerUrl> {
        let peers = Some(self.peers.join(",")).filter(|peers| !peers.is_empty());
        let data_dir = self.data_dir.map(|path| path.into_os_string().into_string()).transpose();
        let data_dir = data_dir.map_err(|path| Error::invalid(format!("data_dir {path:?} is not UTF-8")))?;
        let parameters = [
            ("peers", peers),
            ("secret", self.secret),
            ("old_secret", self.old_secret),
            ("advertise", self.advertise),
            ("registry_password", self.registry_password),
            ("data_dir", data_dir),
            ("start_when_down", self.start_when_down.then(|| "true".to_owned())),
        ];
        let url = match url::Url::parse(&with_brackets(text)) {
            Ok(mut url) => {
                add(&mut url, parameters)?;
                PeerUrl::parse_as(role, url.as_str())?
            }
            Err(_) => PeerUrl::parse_as(role, text)?, // which says what is wrong
        };
        let has_leases =
            url.registry.as_ref().is_some_and(|registry| !matches!(registry.location, Location::Pods { .. }));
        match self.discovery {
            Some(_) if !url.ring.peers.is_empty() => {
                Err(Error::invalid("peers and discovery are two ways to find the others: give one"))
            }
            Some(_) if url.ring.min_members.is_none() && role == Role::Peer => {
                Err(RingUrl::needs_min_members())
            }
            None if role == Role::Client && url.ring.peers.is_empty() => Err(Error::invalid(
                "a client needs the address of a member, as in ring://10.0.0.5:7400/name, or peers",
            )),
            None if role == Role::Peer && url.lost == Lost::Registry && !has_leases => Err(Error::invalid(
                "lost=registry needs etcd: or zk: in peers; with k8s: ended pods are replaced without it",
            )),
            _ => Ok(url),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_are_parameters_that_stand_beside_the_url() {
        let (peers, secret) = (vec!["c:3".to_owned(), "d:4".to_owned()], Some("a&b ü".to_owned()));
        let options = JoinOptions { peers, secret, ..JoinOptions::default() };
        let ring = options.clone().with(Role::Peer, "ring://0.0.0.0:7400?advertise=b:2").expect("right").ring;
        assert_eq!((ring.peers, &*ring.secret), (vec!["c:3".into(), "d:4".into()], "a&b ü"));
        let refused = options.with(Role::Peer, "ring://0.0.0.0:7400?peers=a:1").map(drop).expect_err("twice");
        assert!(refused.to_string().contains("peers is given twice: in the url and beside it"), "{refused}");
    }
}
