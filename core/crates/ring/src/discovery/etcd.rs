//! etcd, through its JSON gateway: each peer has a key with a lease.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::dial::Dialer;
use super::http::Http;
use super::leased::Folder;
use crate::error::Result;
use crate::model::ring::peer::LEASE;
use crate::url::Registry;

/// How long a call may take. With a dead server, the next one is reached within the lease.
const PATIENCE: Duration = Duration::from_millis(1_500);

/// The codes of gRPC that another try does not change: invalid argument, permission denied, unauthenticated.
const REFUSALS: [u64; 3] = [3, 7, 16];

pub(super) struct Etcd {
    http: Http,
    /// How all keys of the ring begin.
    prefix: String,
    login: Option<(String, String)>,
    token: Mutex<Option<String>>,
    lease: Mutex<Option<Value>>,
}

impl Etcd {
    pub(super) fn new(registry: &Registry, folder: &str) -> Result<Self> {
        let http = Http::new(Dialer::new("etcd", registry.servers.clone(), registry.tls.clone())?);
        let (prefix, login) = (format!("{folder}/"), registry.login.clone());
        Ok(Self { http, prefix, login, token: Mutex::default(), lease: Mutex::default() })
    }

    /// Makes a call, and logs in first if there is no token that works.
    async fn call(&self, path: &str, body: Value) -> Result<Value> {
        let Some((name, password)) = &self.login else { return self.post(path, None, &body).await };
        let token = self.token.lock().clone();
        if let Some(token) = token {
            match self.post(path, Some(&token), &body).await {
                Err(error) if error.kind() == crate::error::ErrorKind::Invalid => {}
                answer => return answer,
            }
        }
        let login =
            self.post("auth/authenticate", None, &json!({"name": name, "password": password})).await?;
        let token = login["token"].as_str().unwrap_or_default();
        *self.token.lock() = Some(token.to_owned());
        self.post(path, Some(token), &body).await
    }

    async fn post(&self, path: &str, token: Option<&str>, body: &Value) -> Result<Value> {
        let (status, answer) =
            self.http.call(&format!("/v3/{path}"), token, Some(body.to_string()), PATIENCE).await?;
        let answer: Value = if status.is_success() {
            self.http.parse(&answer)?
        } else {
            self.http.parse(&answer).unwrap_or_default()
        };
        // The error of a stream, such as that of a lease, comes with 200.
        let error = answer.get("error").filter(|error| error.is_object()).unwrap_or(&answer);
        if status.is_success() && answer.get("error").is_none() {
            return Ok(answer);
        }
        let why = error["message"].as_str().map_or_else(|| format!("it answers {status}"), str::to_owned);
        if error["code"].as_u64().is_some_and(|code| REFUSALS.contains(&code)) {
            let prefix = &self.prefix;
            return Err(self.http.dialer.refused(format!(
                "{why}; give registry_user and registry_password of a user that may read and write the prefix {prefix}"
            )));
        }
        Err(self.http.dialer.failed(why))
    }

    fn key(&self, entry: &str) -> String {
        STANDARD.encode(format!("{}{entry}", self.prefix))
    }
}

impl Folder for Etcd {
    async fn renew(&self, entry: &str) -> Result<bool> {
        let lease = self.lease.lock().clone();
        if let Some(id) = lease {
            // An expired lease is answered without a TTL. And somebody may have deleted the key of a live one.
            let kept = self.call("lease/keepalive", json!({"ID": id})).await?;
            if kept["result"].get("TTL").is_some()
                && self
                    .call("kv/range", json!({"key": self.key(entry), "keys_only": true}))
                    .await?
                    .get("kvs")
                    .is_some()
            {
                return Ok(true);
            }
        }
        let id = self.call("lease/grant", json!({"TTL": LEASE / 1_000})).await?["ID"].clone();
        self.call("kv/put", json!({"key": self.key(entry), "lease": id})).await?;
        *self.lease.lock() = Some(id);
        Ok(false)
    }

    async fn remove(&self, entry: &str) -> Result<()> {
        self.call("kv/deleterange", json!({"key": self.key(entry)})).await.map(drop)
    }

    async fn entries(&self) -> Result<Vec<String>> {
        // '0' follows '/'.
        let end = STANDARD.encode(format!("{}0", self.prefix.trim_end_matches('/')));
        let found =
            self.call("kv/range", json!({"key": self.key(""), "range_end": end, "keys_only": true})).await?;
        let entry = |found: &Value| {
            let key = String::from_utf8(STANDARD.decode(found["key"].as_str()?).ok()?).ok()?;
            key.strip_prefix(&self.prefix).map(str::to_owned)
        };
        Ok(found["kvs"].as_array().into_iter().flatten().filter_map(entry).collect())
    }
}
