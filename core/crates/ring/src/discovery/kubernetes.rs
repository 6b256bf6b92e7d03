//! Kubernetes: a watch of the pods that a label selector matches.
//!
//! Readiness is ignored, and a terminating pod counts: both may hold the ring. A pod has ended only if the API server says so of that very
//! pod. To be missing in the list proves nothing: its label may have changed.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use hyper::StatusCode;
use percent_encoding::utf8_percent_encode;
use serde_json::Value;
use tokio::sync::watch;

use super::dial::Dialer;
use super::http::{ESCAPED, Http};
use super::{Answer, Discovery, Fate, lookup};
use crate::error::{Error, Result};
use crate::rt::Tasks;
use crate::time;
use crate::url::Registry;

/// Where a pod has the files of its service account.
const ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// How long a request may take, and the pause after one that has failed.
const PATIENCE: Duration = Duration::from_secs(10);
const AGAIN: Duration = Duration::from_secs(1);

/// For how many seconds the server keeps a watch. One that lasts [`PATIENCE`] longer hangs.
const WATCH: u64 = 20;

/// The pods of a ring.
pub(super) struct Pods {
    api: Arc<Api>,
    /// None before the first answer.
    listed: watch::Receiver<Option<Result<Listed>>>,
    /// The entry of this process, once its pod was found.
    own: OnceLock<String>,
}

/// The pods that have not finished, by their entries: `NAME/UID`.
type Listed = BTreeMap<String, Pod>;

#[derive(Clone)]
struct Pod {
    addresses: Vec<SocketAddr>,
    is_terminating: bool,
}

struct Api {
    http: Http,
    /// The path of the namespace's pods.
    pods: String,
    selector: String,
    /// The port in the URL, and that of this peer.
    ports: (Option<u16>, Option<u16>),
    token: Option<PathBuf>,
}

fn entry_of(pod: &Value) -> String {
    let text = |field: &str| pod["metadata"][field].as_str().unwrap_or_default();
    format!("{}/{}", text("name"), text("uid"))
}

fn has_finished(pod: &Value) -> bool {
    matches!(pod["status"]["phase"].as_str(), Some("Failed" | "Succeeded"))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

impl Api {
    fn new(
        registry: &Registry,
        selector: &str,
        ports: (Option<u16>, Option<u16>),
        namespace: Option<&str>,
    ) -> Result<Self> {
        let of_account = |name: &str| Path::new(ACCOUNT).join(name);
        let (mut servers, mut tls, mut token) =
            (registry.servers.clone(), registry.tls.clone(), registry.token.clone());
        if servers.is_empty() {
            let [host, port] =
                ["KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"].map(|name| std::env::var(name).ok());
            let (host, port) = host.zip(port).ok_or_else(|| {
                Error::invalid("k8s: is for a pod, and this process is in none; outside of a cluster give registry=https://HOST:6443, registry_ca and registry_token")
            })?;
            servers.push(if host.contains(':') {
                format!("[{host}]:{port}")
            } else {
                format!("{host}:{port}")
            });
            tls.get_or_insert_default().ca.get_or_insert_with(|| of_account("ca.crt"));
            token.get_or_insert_with(|| of_account("token"));
        }
        let own =
            || crate::text::read_settings(&of_account("namespace")).unwrap_or_else(|_| "default".to_owned());
        let pods = format!("/api/v1/namespaces/{}/pods", namespace.map_or_else(own, str::to_owned).trim());
        let http = Http::new(Dialer::new("the API server of Kubernetes", servers, tls)?);
        Ok(Self { http, pods, selector: selector.to_owned(), ports, token })
    }

    /// The token is read for each request: the kubelet replaces it before it expires.
    fn login(&self) -> Result<Option<String>> {
        let read = |path: &PathBuf| match crate::text::read_settings(path) {
            Ok(token) => Ok(format!("Bearer {token}")),
            // The path is not quoted: by mistake it may be the token itself.
            Err(error) => Err(Error::invalid(format!(
                "the file of registry_token, or of the service account's token, cannot be read: {error}"
            ))),
        };
        self.token.as_ref().map(read).transpose()
    }

    async fn get(&self, path: &str) -> Result<(StatusCode, Value)> {
        let (status, body) = self.http.call(path, self.login()?.as_deref(), None, PATIENCE).await?;
        Ok((
            status,
            if status.is_success() {
                self.http.parse(&body)?
            } else {
                self.http.parse(&body).unwrap_or_default()
            },
        ))
    }

    fn error(&self, status: StatusCode, answer: &Value) -> Error {
        let (why, dialer) = (answer["message"].as_str().unwrap_or_default(), &self.http.dialer);
        match status.as_u16() {
            400 => dialer.refused(format!("{why}; check the selector {:?}", self.selector)),
            401 => dialer.refused("it does not accept the token (401)"),
            403 => {
                dialer.refused(format!("{why} (403); the service account needs get, list and watch on pods"))
            }
            _ => dialer.failed(format!("it answers {status}: {why}")),
        }
    }

    fn selected(&self) -> String {
        format!("{}?labelSelector={}", self.pods, utf8_percent_encode(&self.selector, ESCAPED))
    }

    /// Lists the pods, and follows their changes until something fails.
    async fn follow(&self, listed: &watch::Sender<Option<Result<Listed>>>) -> Result<()> {
        let (status, list) = self.get(&self.selected()).await?;
        if !status.is_success() {
            return Err(self.error(status, &list));
        }
        let mut pods = Listed::new();
        items(&list["items"]).try_for_each(|pod| self.note(&mut pods, pod, false))?;
        listed.send_replace(Some(Ok(pods.clone())));
        let version = list["metadata"]["resourceVersion"].as_str().unwrap_or_default();
        let path = format!(
            "{}&watch=1&timeoutSeconds={WATCH}&resourceVersion={}",
            self.selected(),
            utf8_percent_encode(version, ESCAPED)
        );
        let watched = async {
            let mut reply = self.http.send(&path, self.login()?.as_deref(), None).await?;
            if !reply.status.is_success() {
                let (status, answer) = reply.whole().await?;
                return Err(self.error(status, &self.http.parse(&answer).unwrap_or_default()));
            }
            while let Some(line) = reply.line().await? {
                let event: Value = self.http.parse(&line)?;
                // Such as 410, for a version that is too old. The next list mends it.
                if event["type"] == "ERROR" {
                    break;
                }
                self.note(&mut pods, &event["object"], event["type"] == "DELETED")?;
                listed.send_replace(Some(Ok(pods.clone())));
            }
            Ok(())
        };
        let late = time::now() + Duration::from_secs(WATCH) + PATIENCE;
        time::within(late, "the watch of pods", watched).await
    }

    fn note(&self, pods: &mut Listed, pod: &Value, is_deleted: bool) -> Result<()> {
        // The address of a finished pod may belong to another one by now.
        if is_deleted || has_finished(pod) {
            pods.remove(&entry_of(pod));
            return Ok(());
        }
        // A sidecar is among the init containers.
        let containers = items(&pod["spec"]["containers"]).chain(items(&pod["spec"]["initContainers"]));
        let ports = containers.flat_map(|container| items(&container["ports"]));
        let named = ports
            .filter(|port| port["name"] == "ring")
            .find_map(|port| port["containerPort"].as_u64()?.try_into().ok());
        let port = self.ports.0.or(named).or(self.ports.1).ok_or_else(|| {
            Error::invalid("the port of the pods is unknown: name their container port \"ring\", or write k8s:app=shop:7400")
        })?;
        let hosts =
            items(&pod["status"]["podIPs"]).filter_map(|host| host["ip"].as_str()?.parse::<IpAddr>().ok());
        let addresses = hosts.map(|host| SocketAddr::new(host, port)).collect();
        pods.insert(
            entry_of(pod),
            Pod { addresses, is_terminating: !pod["metadata"]["deletionTimestamp"].is_null() },
        );
        Ok(())
    }
}

impl Pods {
    pub(super) fn watch(
        registry: &Registry,
        selector: &str,
        ports: (Option<u16>, Option<u16>),
        namespace: Option<&str>,
        tasks: &Tasks,
    ) -> Result<Self> {
        let api = Arc::new(Api::new(registry, selector, ports, namespace)?);
        let ((sender, listed), watcher) = (watch::channel(None), api.clone());
        tasks.spawn(async move {
            loop {
                let began = time::now();
                if let Err(error) = watcher.follow(&sender).await {
                    sender.send_replace(Some(Err(error)));
                }
                time::sleep_until(began + time::jitter(AGAIN)).await;
            }
        });
        Ok(Self { api, listed, own: OnceLock::new() })
    }

    async fn listed(&self) -> Result<Listed> {
        let mut listed = self.listed.clone();
        let listed = listed
            .wait_for(Option::is_some)
            .await
            .map_err(|_| Error::closed("the watch of pods has ended"))?;
        listed
            .iter()
            .next()
            .map_or_else(|| Ok(Listed::new()), |listed| listed.as_ref().cloned().map_err(Error::again))
    }

    /// The pod of this process: the one with its host name, or else with its address. A terminating one may have had that before.
    async fn own_pod(&self, pods: &Listed, address: &str) -> Result<Option<String>> {
        let (own, name) = (lookup(address).await?, std::env::var("HOSTNAME").unwrap_or_default());
        let is_named = |entry: &String| entry.split('/').next() == Some(&name);
        let has_name = pods.keys().any(is_named);
        let mut here =
            pods.iter().filter(|(_, pod)| pod.addresses.iter().any(|address| own.contains(address)));
        Ok(here
            .find(|(entry, pod)| if has_name { is_named(entry) } else { !pod.is_terminating })
            .map(|(entry, _)| entry.clone()))
    }
}

impl Discovery for Pods {
    fn find(&self) -> Answer<'_, Vec<String>> {
        Box::pin(async {
            Ok(self
                .listed()
                .await?
                .values()
                .flat_map(|pod| &pod.addresses)
                .map(SocketAddr::to_string)
                .collect())
        })
    }

    fn register<'a>(&'a self, address: &'a str) -> Answer<'a, Option<String>> {
        Box::pin(async move {
            let pods = self.listed().await?;
            if self.own.get().is_none()
                && let Some(entry) = self.own_pod(&pods, address).await?
            {
                self.own.get_or_init(|| entry);
            }
            let Api { selector, pods: path, .. } = &*self.api;
            let missing = || {
                Error::unavailable(format!(
                    "no pod of {path} with the labels {selector:?} has this peer's address {address}: check the selector, the namespace and the port"
                ))
            };
            self.own
                .get()
                .filter(|own| pods.contains_key(*own))
                .map(|own| Some(own.clone()))
                .ok_or_else(missing)
        })
    }

    fn fate<'a>(&'a self, entry: &'a str) -> Answer<'a, Fate> {
        Box::pin(async move {
            // A peer that looks into another namespace finds no pod of its own there, and none of the others either.
            let is_listed = self.listed().await.is_ok_and(|pods| pods.contains_key(entry));
            let Some((name, _)) = entry.split_once('/').filter(|_| !is_listed && self.own.get().is_some())
            else {
                return Ok(Fate::Unknown);
            };
            let path = format!("{}/{}", self.api.pods, utf8_percent_encode(name, ESCAPED));
            let (status, pod) = self.api.get(&path).await?;
            match status {
                // A proxy may answer 404 too, but it does not name the pod.
                StatusCode::NOT_FOUND if pod["details"]["name"] == name => Ok(Fate::Ended),
                StatusCode::OK if pod["kind"] == "Pod" && (entry_of(&pod) != entry || has_finished(&pod)) => {
                    Ok(Fate::Ended)
                }
                StatusCode::OK => Ok(Fate::Unknown),
                _ => Err(self.api.error(status, &pod)),
            }
        })
    }
}
