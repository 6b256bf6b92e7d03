//! Whether a server can do all that is needed, asked before the first use: a command that is refused in the middle of a
//! script would leave half of a write.

use std::sync::atomic::Ordering;

use ponos_engine::MapId;
use ponos_engine::stream::StreamId;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorCode, Result};

use super::link::Link;
use super::node::Role;
use super::servers::Servers;
use super::session::Session;
use super::socket::mux::Expects;
use crate::answers;
use crate::answers::unexpected_reply;
use crate::args::Args;
use crate::codec::answer::parts;
use crate::names::{MapKeys, Namespace, PoolKeys, StreamKeys};
use crate::resp::Value;
use crate::script::{PROBE, Target};

/// A command with its words.
type Command<'a> = Vec<&'a [u8]>;

/// Refuses a server that is too old, may evict keys, or lacks a command. Logs what it cannot check.
#[boxed]
pub(super) async fn server(servers: &Servers, session: &Session) -> Result<()> {
    if !refuse_eviction(session).await? {
        ponos_engine::log!(
            info,
            server = session.name,
            "the server does not tell this user its maxmemory-policy: unless that is noeviction, data may vanish when it is full. \
             Losses in a failover may go unnoticed too: grant +info"
        );
    }
    let namespace = Namespace { prefix: servers.connector.url.prefix.clone(), database: 0 };
    let (scope, name, codec) = ("probe".to_owned(), "probe".to_owned(), String::new());
    let map = namespace.map(&MapId { scope: scope.clone(), name: name.clone(), codec: codec.clone() });
    let stream = namespace.stream(&StreamId { scope, name, codec });
    // Which keys this user may touch shows when objects are opened, and so does what only pools need.
    let commands = [commands_of_map(&map), commands_of_stream(&stream)].concat();
    let commands = for_topology(servers, commands);
    let run = |keys: &[Vec<u8>], args| {
        session.ask_for(&PROBE.command(false, Target::default(), keys, &args), Expects::Answer)
    };
    let answer = run(&[], arguments(&commands));
    // A proxy that hides a cluster refuses this.
    let two_slots = (!servers.is_cluster())
        .then(|| run(&[map.hash().clone(), servers.clock.key.clone()], Args::default()));
    if let Some(two_slots) = two_slots
        && let Err(error) = two_slots.await
        && answers::refusal(&error).is_some_and(|refusal| refusal.to_string().contains("CROSSSLOT"))
    {
        servers.is_sharded.store(true, Ordering::Relaxed);
    }
    let version = &session.hello.version;
    let is_old =
        version.split('.').next().and_then(|major| major.parse::<u32>().ok()).is_some_and(|major| major < 7);
    let mut answer = answer.await;
    if servers.is_cluster() && answer.is_err() {
        // Some services refuse scripts without keys.
        answer = run(std::slice::from_ref(&servers.clock.key), arguments(&commands)).await;
    }
    match answer {
        // Not by the version alone: servers of other makers report old ones.
        Err(_) if is_old => Err(Error::invalid(format!(
            "the server has version {:.20}, and ponos needs Redis 7.0 or newer, or Valkey",
            version.escape_debug().to_string()
        ))),
        Err(error) if answers::forbids_scripts(&error) => {
            servers.is_read_only.store(true, Ordering::Relaxed);
            Ok(())
        }
        Err(error) if answers::refusal(&error).is_some_and(|refusal| refusal.is_of_script()) => {
            Err(Error::invalid(format!(
                "the server cannot run the scripts of ponos, which need the first line #!lua and the library struct: \
                 use Redis 7.0 or newer, or Valkey ({})",
                error.message()
            )))
        }
        // Each object is checked at its own primary.
        Err(error)
            if servers.is_cluster()
                && answers::refusal(&error).is_some_and(|refusal| refusal.code() != "ERR") =>
        {
            Ok(())
        }
        Ok(Value::Nil) => {
            ponos_engine::log!(
                info,
                server = session.name,
                "the server cannot say which commands this user may run: grant all that ponos needs"
            );
            Ok(())
        }
        answer => lacking(&commands, &answer.map_err(answers::greeted)?).map(drop),
    }
}

/// Refuses a map on whose keys this user lacks a right.
pub(crate) async fn map(link: &Link, keys: &MapKeys) -> Result<()> {
    match rights(link, commands_of_map(keys)).await {
        // A replica only reads, and no write of this user can stop half way.
        Err(error) if error.has_code(ErrorCode::ReadOnlyUser) => Ok(()),
        checked => checked,
    }
}

/// Refuses a stream on whose keys this user lacks a right.
pub(crate) async fn stream(link: &Link, keys: &StreamKeys) -> Result<()> {
    rights(link, commands_of_stream(keys)).await
}

/// Refuses a pool on whose keys this user lacks a right.
pub(crate) async fn pool(link: &Link, keys: &PoolKeys) -> Result<()> {
    rights(link, commands_of_pool(keys)).await
}

#[boxed]
async fn rights(link: &Link, commands: Vec<Command<'_>>) -> Result<()> {
    let commands = for_topology(&link.servers, commands);
    let answer = link.run(&PROBE, &[], &arguments(&commands)).await.map_err(answers::greeted)?;
    if let (true, Ok((_, session))) = (link.servers.is_cluster(), link.session(Role::Commands)) {
        refuse_eviction(&session).await?; // each node has settings of its own
    }
    let lacking = lacking(&commands, &answer)?;
    if lacking.is_empty() {
        return Ok(());
    }
    let message = format!(
        "the server refuses this user: it lacks the right to {}; grant it by ACL SETUSER",
        lacking.join(", ")
    );
    Err(Error::invalid(message))
}

/// A cluster has sharded channels.
fn for_topology<'a>(servers: &Servers, mut commands: Vec<Command<'a>>) -> Vec<Command<'a>> {
    let sharded: [&[u8]; 3] = [b"SPUBLISH", b"SSUBSCRIBE", b"SUNSUBSCRIBE"];
    for words in commands.iter_mut().filter(|_| servers.is_cluster()) {
        words[0] = sharded.into_iter().find(|name| name[1..] == *words[0]).unwrap_or(words[0]);
    }
    commands
}

fn arguments(commands: &[Command<'_>]) -> Args {
    let mut args = Args::default();
    for words in commands {
        args.push_number(words.len());
        words.iter().for_each(|word| args.push(word));
    }
    args
}

/// The commands that this user may not run, with their keys or channels; an error if the server does not know one.
fn lacking(commands: &[Command<'_>], answer: &Value) -> Result<Vec<String>> {
    let describe = |namespace: &Value| {
        let Value::Int(namespace) = namespace else { return Err(unexpected_reply()) };
        let words =
            commands.get((namespace.unsigned_abs() as usize).wrapping_sub(1)).ok_or_else(unexpected_reply)?;
        let words: Vec<_> = words.iter().take(2).map(|word| String::from_utf8_lossy(word)).collect();
        if *namespace < 0 { Err(answers::without(&words[0])) } else { Ok(words.join(" ")) }
    };
    parts(answer).iter().map(describe).collect()
}

/// What maps and streams alike do with their log and their channel.
fn commands_of_log<'a>(log: &'a [u8], channel: &'a [u8]) -> Vec<Command<'a>> {
    vec![
        vec![b"TIME"],
        vec![b"EVALSHA", b"0", b"0"],
        vec![b"EXISTS", log],
        vec![b"XADD", log, b"*", b"f", b"v"],
        vec![b"XRANGE", log, b"-", b"+"],
        vec![b"XTRIM", log, b"MAXLEN", b"0"],
        vec![b"XINFO", b"STREAM", log],
        vec![b"PERSIST", log],
        vec![b"PEXPIRE", log, b"1"],
        vec![b"UNLINK", log],
        vec![b"PUBLISH", channel, b""],
        vec![b"SUBSCRIBE", channel],
        vec![b"UNSUBSCRIBE", channel],
    ]
}

fn commands_of_map(keys: &MapKeys) -> Vec<Command<'_>> {
    let hash = &keys.hash()[..];
    let of_hash = vec![
        vec![b"HGET", hash, b"f"],
        vec![b"HMGET", hash, b"f"],
        vec![b"HSCAN", hash, b"0"],
        vec![b"HLEN", hash],
        vec![b"HEXISTS", hash, b"f"],
        vec![b"HSET", hash, b"f", b"v"],
        vec![b"HDEL", hash, b"f"],
    ];
    [commands_of_log(keys.log(), &keys.channel), of_hash].concat()
}

fn commands_of_stream(keys: &StreamKeys) -> Vec<Command<'_>> {
    let [info, log, delayed, ids, before, marks] = &keys.publish;
    let info = &info[..];
    let of_parts = vec![
        vec![b"HGET", info, b"f"],
        vec![b"HMGET", info, b"f"],
        vec![b"HGETALL", info],
        vec![b"HKEYS", info],
        vec![b"HLEN", ids],
        vec![b"HEXISTS", ids, b"f"],
        vec![b"HSET", info, b"f", b"v"],
        vec![b"HDEL", info, b"f"],
        vec![b"RENAME", ids, before],
        vec![b"XLEN", log],
        vec![b"RPUSH", marks, b"v"],
        vec![b"LINDEX", marks, b"0"],
        vec![b"LPOP", marks],
        vec![b"ZADD", delayed, b"0", b"v"],
        vec![b"ZREM", delayed, b"v"],
        vec![b"ZRANGE", delayed, b"0", b"0"],
        vec![b"ZRANGEBYSCORE", delayed, b"0", b"0"],
        vec![b"ZREMRANGEBYSCORE", &keys.removed, b"0", b"0"],
        vec![b"ZSCORE", delayed, b"v"],
    ];
    [commands_of_log(log, &keys.channel), of_parts].concat()
}

fn commands_of_pool(keys: &PoolKeys) -> Vec<Command<'_>> {
    let PoolKeys { names: [records, _, limits, routes, index, heartbeats], channel, .. } = keys;
    vec![
        vec![b"EVALSHA", b"0", b"0"],
        vec![b"HGET", records, b"f"],
        vec![b"HMGET", records, b"f"],
        vec![b"HGETALL", routes],
        vec![b"EXISTS", limits],
        vec![b"HSET", records, b"f", b"v"],
        vec![b"HDEL", records, b"f"],
        vec![b"UNLINK", routes],
        vec![b"ZADD", index, b"0", b"v"],
        vec![b"ZREM", index, b"v"],
        vec![b"ZRANGEBYLEX", index, b"-", b"+"],
        vec![b"ZSCORE", heartbeats, b"v"],
        vec![b"ZRANGE", heartbeats, b"0", b"0"],
        vec![b"PUBLISH", channel, b""],
        vec![b"SUBSCRIBE", channel],
        vec![b"UNSUBSCRIBE", channel],
    ]
}

/// A server that may evict any key would take a map's entries, or its log, without a word.
/// Returns whether the server has told its policy.
async fn refuse_eviction(session: &Session) -> Result<bool> {
    let info = session.info("INFO", "memory").await.unwrap_or_default();
    let Some(policy) = info.get("maxmemory_policy") else { return Ok(false) };
    if policy.starts_with("allkeys") {
        let message = format!(
            "the server's maxmemory-policy is {policy}, which may evict parts of a map; set noeviction"
        );
        return Err(Error::invalid(message));
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script;
    use ponos_engine::pool::PoolId;

    /// A command that only a script names is refused only when the script runs.
    #[test]
    fn all_that_the_scripts_do_is_asked_for() {
        let namespace = Namespace { prefix: "p:".into(), database: 0 };
        let (scope, name, codec) = ("s".to_owned(), "n".to_owned(), String::new());
        let map = namespace.map(&MapId { scope: scope.clone(), name: name.clone(), codec: codec.clone() });
        let stream = namespace.stream(&StreamId { scope, name, codec });
        let pool = namespace.pool(&PoolId { scope: "s".into(), name: "n".into() });
        let (of_map, of_stream) = (commands_of_map(&map), commands_of_stream(&stream));
        for (script, text) in script::all() {
            let asked = match script {
                "WRITE" | "FREE" | "SET" | "RENEW" | "DESTROY" => of_map.clone(),
                "GROW_POOL" | "APPLY_POOL" | "FENCE_POOL" => commands_of_pool(&pool),
                // An ACL user that works with a pool need not be allowed to destroy it.
                "DESTROY_POOL" => continue,
                // It needs PTTL too, before its first write.
                "COMMIT_IMPORT" => continue,
                "STEP" => [of_map.clone(), of_stream.clone(), commands_of_pool(&pool)].concat(),
                _ => of_stream.clone(),
            };
            let calls = text.split("call('").skip(1).filter_map(|call| call.split('\'').next());
            for command in calls {
                let asked = asked.iter().any(|words| words[0] == command.as_bytes());
                // The migration and the pool do without these if they are refused.
                let is_optional = command == "PUBSUB"
                    || (matches!(command, "HLEN" | "PEXPIRE") && script.ends_with("_POOL"));
                assert!(asked || is_optional, "{command} of {script}");
            }
        }
    }
}
