//! The commands that ask about the server.

use bytes::Bytes;
use ponos_apps::Filter;
use ponos_macros::boxed;

use super::command::{Command, integer, keyword};
use super::reply::{Answer, Reply};
use crate::sidecar::services::Services;
use crate::times;

/// The release of Redis whose replies the sidecar gives. Clients choose their commands by it.
pub(super) const REDIS_VERSION: &str = "7.0.0";

const CONFIG: [(&str, &str); 3] = [("save", ""), ("appendonly", "no"), ("databases", "1")];

#[boxed]
pub(super) async fn answer(services: &Services, command: &Command) -> Answer {
    let words = &command.arguments;
    match command.name {
        "ping" | "echo" => Ok(words.first().cloned().map_or(Reply::Status("PONG"), Reply::Bulk)),
        "select" if integer(&words[0])? == 0 => Ok(Reply::OK),
        "select" => Err(Reply::error("DB index is out of range: the Ponos sidecar supports only database 0")),
        "time" => {
            let now = times::now();
            Ok(Reply::Array(
                [now / 1_000, now % 1_000 * 1_000].map(|part| Reply::text(part.to_string())).into(),
            ))
        }
        "config" if keyword(&words[0]) == "get" => {
            let is_asked = |name: &str| words[1..].iter().any(|glob| matches(glob, name.as_bytes()));
            let asked = CONFIG.into_iter().filter(|(name, _)| is_asked(name));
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
    let sections = [
        (
            "Server",
            format!(
                "redis_version:{REDIS_VERSION}\r\nredis_mode:standalone\r\nponos_version:{}",
                ponos::VERSION
            ),
        ),
        ("Clients", format!("connected_clients:{}", services.resp.connections.get())),
        ("Memory", format!("used_memory:{}", status.bytes)),
        ("Persistence", "loading:0".to_owned()),
        ("Stats", format!("total_commands_processed:{}", services.resp.requests.get())),
        ("Replication", "role:master".to_owned()),
        ("Cluster", "cluster_enabled:0".to_owned()),
    ];
    let asked: Vec<String> = asked.iter().map(|word| keyword(word)).collect();
    let all =
        asked.is_empty() || asked.iter().any(|word| matches!(&**word, "all" | "default" | "everything"));
    let shown = sections.iter().filter(|(name, _)| all || asked.contains(&name.to_lowercase()));
    Ok(Reply::text(
        shown.map(|(name, lines)| format!("# {name}\r\n{lines}\r\n")).collect::<Vec<_>>().join("\r\n"),
    ))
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
