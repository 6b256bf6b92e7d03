//! Asks the primaries what they promise about stored data.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::future::{join_all, try_join_all};
use ponos_base::time;
use ponos_engine::{Durability, Finding, Persistence};
use ponos_model::error::Result;
use ponos_model::topology::Endpoint;

use super::functions;
use super::servers::Servers;
use crate::answers::{self, unexpected_reply};
use crate::codec::answer::{field, text};
use crate::findings::{ServerInfo, unreachable_shard};
use crate::script;

impl Servers {
    /// The weakest promises among the primaries.
    pub(crate) async fn durability(self: &Arc<Self>) -> Result<Durability> {
        let primaries = self.all_primaries().await?;
        let infos = try_join_all(primaries.iter().map(|primary| self.info_of(primary))).await?;
        infos.into_iter().map(|infos| infos.durability).reduce(weaker).ok_or_else(unexpected_reply)
    }

    /// Judges each primary. A shard that does not answer is a finding.
    pub(crate) async fn check(&self) -> Result<Vec<Finding>> {
        // Before the call's own deadline, so that a silent shard is named.
        let deadline = time::now() + self.connector.timeout * 4 / 5;
        let primaries = self.all_primaries().await?;
        let asked =
            primaries.iter().map(|primary| time::within(deadline, "the answer", self.info_of(primary)));
        let mut findings = Vec::new();
        for (primary, infos) in primaries.iter().zip(join_all(asked).await) {
            match infos {
                Ok(infos) => findings.extend(infos.findings()),
                Err(error) if self.is_cluster() => {
                    findings.push(unreachable_shard(&self.connector.name(primary), error.message()));
                }
                Err(error) => return Err(error),
            }
        }
        Ok(findings)
    }

    async fn all_primaries(&self) -> Result<BTreeSet<Endpoint>> {
        if !self.is_cluster() {
            return Ok(self.slots.read().primaries());
        }
        Ok(self.current_view().await?.shards.into_iter().map(|shard| shard.primary).collect())
    }

    async fn info_of(&self, primary: &Endpoint) -> Result<ServerInfo> {
        let session = self.any_session(primary).await?;
        let config = session.ask(redis::cmd("CONFIG").arg(&["GET", "save", "appendfsync"]));
        let (info, config) = (session.info("INFO", "default").await?, answers::if_allowed(config.await)?);
        let setting = |name| field(&config, name).and_then(text);
        let persistence = match (info.get("aof_enabled"), setting("appendfsync"), setting("save")) {
            (Some("1"), Some("always"), _) => Persistence::SyncedLog,
            (Some("1"), ..) => Persistence::Log,
            (Some(_), _, Some("")) => Persistence::Off,
            (Some(_), _, Some(_)) => Persistence::Snapshots,
            _ => Persistence::Unknown,
        };
        let is_online = |number: &usize| {
            info.get(&format!("slave{number}")).is_none_or(|line| line.contains("state=online"))
        };
        let connected = info.get("connected_slaves").and_then(|count| count.parse::<u8>().ok());
        let durability = Durability::new(
            persistence,
            connected.map(|count| (0..count.into()).filter(is_online).count()),
            self.connector.deployment.confirm as usize,
            info.get("maxmemory_policy").map(str::to_owned),
        );
        let bytes = |name| info.get(name)?.parse().ok();
        let has_failed = |name| info.get(name) == Some("err");
        Ok(ServerInfo {
            server: session.name.clone(),
            version: session.hello.version.clone(),
            durability,
            write_stop: session.why_no_writes().await?,
            other_libraries: functions::other_libraries(&session, script::library(self.is_cluster())).await?,
            memory: bytes("used_memory").zip(bytes("maxmemory")),
            cannot_save: has_failed("rdb_last_bgsave_status") || has_failed("aof_last_write_status"),
        })
    }
}

fn weaker(one: Durability, other: Durability) -> Durability {
    let safety = |policy: &Option<String>| {
        policy.as_ref().map(|policy| (policy == "noeviction", !policy.starts_with("allkeys")))
    };
    Durability::new(
        one.persistence.min(other.persistence),
        one.replicas.min(other.replicas),
        one.confirmed_by,
        std::cmp::min_by_key(one.eviction, other.eviction, safety),
    )
}
