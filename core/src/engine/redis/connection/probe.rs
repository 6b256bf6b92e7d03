//! Whether a server can do all that is needed, asked before the first use: a command that is refused in the middle of a
//! script would leave half of a write.

use std::sync::Arc;

use super::link::Link;
use crate::engine::MapId;
use crate::engine::redis::answers;
use crate::engine::redis::answers::unexpected_reply;
use crate::engine::redis::args::Args;
use crate::engine::redis::names::{MapKeys, Place, PoolKeys, StreamKeys};
use crate::engine::redis::resp::Value;
use crate::engine::redis::script::PROBE;
use crate::engine::stream::StreamId;
use crate::error::{Error, Result};

/// A command with its words.
type Command<'a> = Vec<&'a [u8]>;

/// Refuses a server that may evict keys, or that lacks a command.
pub(in crate::engine::redis) async fn server(link: &Arc<Link>, place: &Place) -> Result<()> {
    refuse_eviction(link).await?;
    let (scope, name, codec) = ("probe".to_owned(), "probe".to_owned(), String::new());
    let map = place.map(&MapId { scope: scope.clone(), name: name.clone(), codec: codec.clone() });
    let stream = place.stream(&StreamId { scope, name, codec });
    // Which keys this user may touch shows when objects are opened.
    let clock = link.clock_key();
    // What only pools need is asked for when one is opened.
    let commands = [commands_of_map(&map), commands_of_stream(&stream, &clock)].concat();
    match lacking(link, &commands).await?.into_iter().find(|(_, known)| !known) {
        None => Ok(()),
        Some((command, _)) => Err(answers::without(&command)),
    }
}

/// Refuses a map on whose keys this user lacks a right.
pub(in crate::engine::redis) async fn map(link: &Arc<Link>, keys: &MapKeys) -> Result<()> {
    rights(link, &commands_of_map(keys)).await
}

/// Refuses a stream on whose keys this user lacks a right.
pub(in crate::engine::redis) async fn stream(link: &Arc<Link>, keys: &StreamKeys) -> Result<()> {
    rights(link, &commands_of_stream(keys, &link.clock_key())).await
}

/// Refuses a pool on whose keys this user lacks a right.
pub(in crate::engine::redis) async fn pool(link: &Arc<Link>, keys: &PoolKeys) -> Result<()> {
    rights(link, &commands_of_pool(keys)).await
}

async fn rights(link: &Arc<Link>, commands: &[Command<'_>]) -> Result<()> {
    let lacking = lacking(link, commands).await?;
    if lacking.is_empty() {
        return Ok(());
    }
    let lacking: Vec<String> = lacking.into_iter().map(|(command, _)| command).collect();
    let message = format!(
        "the server refuses this user: it lacks the right to {}; grant it by ACL SETUSER",
        lacking.join(", ")
    );
    Err(Error::invalid(message))
}

/// Those of the commands that cannot be run, with their keys or channels, and whether the server knows them at all.
async fn lacking(link: &Arc<Link>, commands: &[Command<'_>]) -> Result<Vec<(String, bool)>> {
    let mut args = Args::default();
    for words in commands {
        args.push_number(words.len());
        words.iter().for_each(|word| args.push(word));
    }
    let answer = link.run(&PROBE, &[], &args).await.map_err(answers::greeted)?;
    let Value::Array(places) = answer else {
        return Err(unexpected_reply());
    };
    let lacks = |place: &Value| {
        let Value::Int(place) = place else { return None };
        let words = commands.get(usize::try_from(place.unsigned_abs()).ok()?.checked_sub(1)?)?;
        let words: Vec<_> = words.iter().take(2).map(|word| String::from_utf8_lossy(word)).collect();
        Some((if *place < 0 { words[0].clone().into_owned() } else { words.join(" ") }, *place > 0))
    };
    Ok(places.iter().filter_map(lacks).collect())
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

fn commands_of_stream<'a>(keys: &'a StreamKeys, clock: &'a [u8]) -> Vec<Command<'a>> {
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
        vec![b"GET", clock],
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
async fn refuse_eviction(link: &Link) -> Result<()> {
    let mut info = redis::cmd("INFO");
    info.arg("memory");
    let Ok(answer) = link.read(info).await else {
        tracing::debug!("this user may not ask for the eviction policy: it is taken to be noeviction");
        return Ok(());
    };
    let Value::Text(text) = answer else { return Ok(()) };
    let text = String::from_utf8_lossy(&text);
    let policy = text.lines().find_map(|line| line.strip_prefix("maxmemory_policy:")).unwrap_or_default();
    if policy.starts_with("allkeys") {
        let message = format!(
            "the server's maxmemory-policy is {policy}, which may evict parts of a map; set noeviction"
        );
        return Err(Error::invalid(message));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::pool::PoolId;
    use crate::engine::redis::script;

    /// A command that only a script names is refused only when the script runs.
    #[test]
    fn all_that_the_scripts_do_is_asked_for() {
        let place = Place { prefix: "p:".into(), database: 0 };
        let (scope, name, codec) = ("s".to_owned(), "n".to_owned(), String::new());
        let map = place.map(&MapId { scope: scope.clone(), name: name.clone(), codec: codec.clone() });
        let stream = place.stream(&StreamId { scope, name, codec });
        let pool = place.pool(&PoolId { scope: "s".into(), name: "n".into() });
        let (of_map, of_stream) = (commands_of_map(&map), commands_of_stream(&stream, b"p:clock"));
        for (script, text) in script::all() {
            let asked = match script {
                "WRITE" | "FREE" | "SET" | "RENEW" | "DESTROY" => of_map.clone(),
                "GROW_POOL" | "APPLY_POOL" | "FENCE_POOL" => commands_of_pool(&pool),
                // An ACL user that works with a pool need not be allowed to destroy it.
                "DESTROY_POOL" => continue,
                "STEP" => [of_map.clone(), of_stream.clone(), commands_of_pool(&pool)].concat(),
                _ => of_stream.clone(),
            };
            let calls = text.split("call('").skip(1).filter_map(|call| call.split('\'').next());
            for command in calls {
                let asked = asked.iter().any(|words| words[0] == command.as_bytes());
                // The migration does without this one if it is refused.
                assert!(asked || command == "PUBSUB", "{command} of {script}");
            }
        }
    }
}
