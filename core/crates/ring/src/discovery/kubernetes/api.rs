//! Requests to the API server of Kubernetes.

use std::path::{Path, PathBuf};
use std::time::Duration;

use hyper::StatusCode;
use parking_lot::Mutex;
use percent_encoding::utf8_percent_encode;
use ponos_base::time::{self, Instant};
use ponos_base::url::{Registry, bracketed};
use ponos_model::error::{Error, Result};
use serde_json::Value;

use super::super::dial::Dialer;
use super::super::http::{ESCAPED, Http, Reply};
use super::pod::{Pod, Ports};

/// Where a pod has the files of its service account.
const ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// How long a request may take.
pub(super) const PATIENCE: Duration = Duration::from_secs(10);

pub(super) struct Api {
    pub(super) http: Http,
    /// The path of the namespace's pods.
    pub(super) pods: String,
    pub(super) selector: String,
    pub(super) ports: Ports,
    token: Option<PathBuf>,
    /// Before this time the server wants no request.
    not_before: Mutex<Instant>,
}

impl Api {
    pub(super) fn new(
        registry: &Registry,
        selector: &str,
        ports: Ports,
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
            servers.push(bracketed(&format!("{host}:{port}")));
            tls.get_or_insert_default().ca.get_or_insert_with(|| of_account("ca.crt"));
            token.get_or_insert_with(|| of_account("token"));
        }
        let own = || {
            ponos_base::text::read_settings(&of_account("namespace")).unwrap_or_else(|_| "default".to_owned())
        };
        let namespace = namespace.map_or_else(own, str::to_owned);
        let pods = format!("{}/api/v1/namespaces/{}/pods", registry.path, namespace.trim());
        let http = Http::new(Dialer::new("the API server of Kubernetes", servers, tls)?);
        Ok(Self {
            http,
            pods,
            selector: selector.to_owned(),
            ports,
            token,
            not_before: Mutex::new(time::now()),
        })
    }

    /// The token is read for each request: the kubelet replaces it before it expires.
    fn login(&self) -> Result<Option<String>> {
        let read = |path: &PathBuf| match ponos_base::text::read_settings(path) {
            Ok(token) => Ok(format!("Bearer {token}")),
            // The path is not quoted: by mistake it may be the token itself.
            Err(error) => Err(Error::invalid(format!(
                "the file of registry_token, or of the service account's token, cannot be read: {error}"
            ))),
        };
        self.token.as_ref().map(read).transpose()
    }

    pub(super) fn not_before(&self) -> Instant {
        *self.not_before.lock()
    }

    /// Makes a request, and waits for the head of its answer.
    pub(super) async fn open(&self, path: &str) -> Result<Reply<'_>> {
        let login = self.login()?;
        let reply =
            self.http.dialer.within(time::now() + PATIENCE, self.http.get(path, login.as_deref())).await?;
        if let Some(pause) = reply.retry_after {
            *self.not_before.lock() = time::now() + pause;
        }
        Ok(reply)
    }

    /// Reads the rest of an answer. That of a proxy may be plain text: it becomes the message.
    pub(super) async fn read(&self, reply: Reply<'_>) -> Result<(StatusCode, Value)> {
        let status = reply.status;
        let body = self.http.dialer.within(time::now() + PATIENCE, reply.read_to_end()).await?;
        match self.http.parse(&body) {
            Err(_) if !status.is_success() => {
                Ok((status, serde_json::json!({ "message": String::from_utf8_lossy(&body).trim() })))
            }
            parsed => Ok((status, parsed?)),
        }
    }

    pub(super) fn error(&self, status: StatusCode, answer: &Value) -> Error {
        let why = answer["message"].as_str().unwrap_or_default();
        let dialer = &self.http.dialer;
        match status.as_u16() {
            400 if answer["kind"] == "Status" => {
                dialer.refused(format!("{why}; check the selector {:?}", self.selector))
            }
            400 => dialer.refused(format!("it answers {status}: {why}")),
            401 if self.token.is_some() => dialer.refused("it does not accept the token (401)"),
            401 => dialer
                .refused("it wants a login (401): give registry_token, or a registry_cert that it accepts"),
            403 => {
                dialer.refused(format!("{why} (403); the service account needs get, list and watch on pods"))
            }
            _ => dialer.failed(format!("it answers {status}: {why}")),
        }
    }

    /// The path of the pods that the selector matches.
    pub(super) fn selected(&self) -> String {
        format!("{}?labelSelector={}", self.pods, utf8_percent_encode(&self.selector, ESCAPED))
    }

    /// Asks for the pod of an entry, whatever its labels are. None if it was deleted.
    pub(super) async fn pod(&self, entry: &str) -> Result<Option<Pod>> {
        let name = entry.split('/').next().unwrap_or_default();
        let path = format!("{}/{}", self.pods, utf8_percent_encode(name, ESCAPED));
        match self.read(self.open(&path).await?).await? {
            // A proxy may answer 404 too, but it does not name the pod.
            (StatusCode::NOT_FOUND, answer) if answer["details"]["name"] == name => Ok(None),
            (StatusCode::OK, pod) if pod["kind"] == "Pod" => {
                Ok(Some(Pod::read(&pod, self.ports)?).filter(|pod| pod.entry == entry))
            }
            (status, answer) => Err(self.error(status, &answer)),
        }
    }
}
