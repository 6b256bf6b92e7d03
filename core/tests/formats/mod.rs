//! Stored data that is older, newer or damaged. `tests/records` has the data that real releases have written.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own, and may panic"
)]

mod growth;
mod migration;
mod newer;
mod unreadable;

use ponos::stream::{ReaderOptions, Start};
use ponos::{Item, Result, Stream};
use ponos_test_support::{Log, RedisServer, soon};

/// What the scripts of these tests share: they write what another release would.
const PRELUDE: &str = r"
local function field(tag, value) return struct.pack('>BI4', tag, #value) .. value end
local function append(key, name, bytes) redis.call('HSET', key, name, redis.call('HGET', key, name) .. bytes) end
local function event(text) return string.rep('\0', 16) .. struct.pack('>BI2I4', 1, 0, 0) .. 't' .. text end
local function framed(bytes) return struct.pack('>I4', #bytes) .. bytes end
local function rewrite_log(log, place, change)
  local entries = redis.call('XRANGE', log, '-', '+')
  redis.call('DEL', log)
  for index, entry in ipairs(entries) do
    local name, value = entry[2][1], entry[2][2]
    if index == place then name, value = change(name, value) end
    redis.call('XADD', log, entry[1], name, value)
  end
end
local RECORDS = 'ponos:{p}:w:p:t'
local function each_record(pattern, change)
  for _, name in ipairs(redis.call('HKEYS', RECORDS)) do
    if name:gsub('%z', ''):match(pattern) then change(RECORDS, name) end
  end
end
";

fn server() -> RedisServer {
    RedisServer::with(&["--enable-debug-command", "yes"])
}

fn lua(server: &RedisServer, script: &str) -> String {
    let answer = server.command(&["EVAL", &format!("{PRELUDE}{script}"), "0"]);
    assert!(!answer.starts_with('-'), "{answer}");
    answer
}

/// The names of the keys that match a pattern, in order.
fn keys(server: &RedisServer, pattern: &str) -> Vec<String> {
    let answer = server.command(&["KEYS", pattern]);
    let mut keys: Vec<String> =
        answer.lines().filter(|line| line.starts_with("ponos")).map(str::to_owned).collect();
    keys.sort();
    keys
}

/// The matching keys, each with a hash of its value.
fn digest(server: &RedisServer, pattern: &str) -> Vec<String> {
    let digest = |key: String| format!("{key} {}", server.command(&["DEBUG", "DIGEST-VALUE", &key]));
    keys(server, pattern).into_iter().map(digest).collect()
}

/// The first items of a stream: payloads, and `gap of N` for gaps.
async fn read(stream: &Stream, count: usize) -> Result<Vec<String>> {
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let mut items = Vec::new();
    while items.len() < count {
        items.push(match soon("the next item", reader.next()).await.unwrap()? {
            Item::Event(event) => text(&event.payload()),
            Item::Gap(gap) => format!("gap of {}", gap.count),
            other => format!("{other:?}"),
        });
    }
    Ok(items)
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Whether there is a warning that has all these words.
fn has_warned(log: &Log, words: &[&str]) -> bool {
    log.lines().iter().any(|line| line.starts_with("WARN") && words.iter().all(|word| line.contains(word)))
}
