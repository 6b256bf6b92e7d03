//! The commands that ask about the server.

use bytes::Bytes;
use ponos_apps::Filter;
use ponos_macros::boxed;

use super::command::{Command, integer, keyword};
use super::reply::{Answer, Reply};
use crate::sidecar::refusals::Reason;
use crate::sidecar::services::Services;
use crate::times;

/// The release of Redis whose replies the sidecar gives. Clients choose their commands by it.
pub(super) const REDIS_VERSION: &str = "7.0.0";

/// The settings that clients ask for, under the names of Redis.
fn config(services: &Services) -> [(&'static str, String); 11] {
    [
        ("save", String::new()),
        ("appendonly", "no".to_owned()),
        ("databases", "1".to_owned()),
        ("cluster-enabled", "no".to_owned()),
        ("notify-keyspace-events", String::new()),
        ("timeout", "0".to_owned()),
        ("tcp-keepalive", "60".to_owned()),
        ("maxclients", services.options.max_connections.to_string()),
        ("maxmemory", max_memory(services).to_string()),
        ("maxmemory-policy", policy(services).to_owned()),
        ("proto-max-bulk-len", services.max_value().to_string()),
    ]
}

/// Redis says 0 for no limit.
fn max_memory(services: &Services) -> usize {
    Some(services.ring.url().max_memory).filter(|bytes| *bytes < usize::MAX).unwrap_or(0)
}

/// Clients only want to know whether any key may be evicted. A ring evicts by the time of the write, for which Redis has no name.
fn policy(services: &Services) -> &'static str {
    if services.ring.evicts() { "allkeys-lru" } else { "noeviction" }
}

fn human(bytes: usize) -> String {
    format!("{:.2}M", bytes as f64 / f64::from(1 << 20))
}

#[boxed]
pub(super) async fn answer(services: &Services, command: &Command) -> Answer {
    let words = &command.arguments;
    match command.name {
        "ping" | "echo" => Ok(words.first().cloned().map_or(Reply::Status("PONG"), Reply::Bulk)),
        "select" if integer(&words[0])? == 0 => Ok(Reply::OK),
        "select" => Err(Reply::refused(
            Reason::Unsupported,
            "DB index is out of range: the Ponos sidecar supports only database 0",
        )),
        "time" => {
            let now = times::now();
            Ok(Reply::Array(
                [now / 1_000, now % 1_000 * 1_000].map(|part| Reply::text(part.to_string())).into(),
            ))
        }
        "config" if keyword(&words[0]) == "get" => {
            let is_asked =
                |name: &str| words[1..].iter().any(|glob| matches(&keyword(glob).into(), name.as_bytes()));
            let asked = config(services).into_iter().filter(|(name, _)| is_asked(name));
            Ok(Reply::Map(asked.map(|(name, value)| (name, Reply::text(value))).collect()))
        }
        "config" => Err(command.unsupported_subcommand("GET")),
        "pubsub" => pubsub(services, command),
        _ => info(services, words).await,
    }
}

fn matches(glob: &Bytes, name: &[u8]) -> bool {
    Filter::Glob(glob.clone()).matches(name)
}

async fn info(services: &Services, asked: &[Bytes]) -> Answer {
    let status = services.ring.status().await?;
    let uptime = times::now().saturating_sub(services.started) / 1_000;
    let most = max_memory(services);
    let sections = [
        (
            "Server",
            vec![
                format!("redis_version:{REDIS_VERSION}"),
                "redis_mode:standalone".to_owned(),
                format!("ponos_version:{}", ponos::VERSION),
                format!("os:{} {}", std::env::consts::OS, std::env::consts::ARCH),
                format!("arch_bits:{}", usize::BITS),
                format!("process_id:{}", std::process::id()),
                format!("uptime_in_seconds:{uptime}"),
                format!("uptime_in_days:{}", uptime / 86_400),
            ],
        ),
        (
            "Clients",
            vec![
                format!("connected_clients:{}", services.resp.connections.get()),
                format!("maxclients:{}", services.options.max_connections),
                "blocked_clients:0".to_owned(),
            ],
        ),
        (
            "Memory",
            vec![
                format!("used_memory:{}", status.bytes),
                format!("used_memory_human:{}", human(status.bytes)),
                format!("maxmemory:{most}"),
                format!("maxmemory_human:{}", human(most)),
                format!("maxmemory_policy:{}", policy(services)),
            ],
        ),
        ("Persistence", vec!["loading:0".to_owned(), "aof_enabled:0".to_owned()]),
        (
            "Stats",
            vec![
                format!("total_commands_processed:{}", services.resp.requests.get()),
                format!("rejected_connections:{}", services.resp.refused.get()),
                format!("evicted_keys:{}", status.evicted),
            ],
        ),
        ("Replication", vec!["role:master".to_owned(), "connected_slaves:0".to_owned()]),
        ("Cluster", vec!["cluster_enabled:0".to_owned()]),
    ];
    let asked: Vec<String> = asked.iter().map(|word| keyword(word)).collect();
    let all =
        asked.is_empty() || asked.iter().any(|word| matches!(&**word, "all" | "default" | "everything"));
    let shown = sections.iter().filter(|(name, _)| all || asked.contains(&name.to_lowercase()));
    let texts: Vec<String> =
        shown.map(|(name, lines)| format!("# {name}\r\n{}\r\n", lines.join("\r\n"))).collect();
    Ok(Reply::text(texts.join("\r\n")))
}

/// The subscriptions of Redis clients in the whole ring.
fn pubsub(services: &Services, command: &Command) -> Answer {
    let (mut channels, mut patterns) = (foldhash::HashMap::default(), 0);
    for (filter, subscribers) in services.pubsub.filters()? {
        match filter {
            Filter::Exact(channel) => *channels.entry(channel).or_insert(0) += subscribers,
            Filter::Glob(_) => patterns += 1,
            _ => {}
        }
    }
    match (&*keyword(&command.arguments[0]), &command.arguments[1..]) {
        ("numpat", []) => Ok(Reply::Integer(patterns)),
        ("numsub", asked) => {
            let pair = |name: &Bytes| {
                [Reply::Bulk(name.clone()), Reply::count(channels.get(name).copied().unwrap_or(0))]
            };
            Ok(Reply::Array(asked.iter().flat_map(pair).collect()))
        }
        ("channels", glob @ ([] | [_])) => {
            let names = channels.into_keys().filter(|name| glob.iter().all(|glob| matches(glob, name)));
            Ok(Reply::Array(names.map(Reply::Bulk).collect()))
        }
        _ => Err(command.unsupported_subcommand("CHANNELS, NUMSUB and NUMPAT")),
    }
}
