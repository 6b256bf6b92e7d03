//! The server itself: its clock, its settings, its users, and publishing.

use bytes::Bytes;

use super::{Answer, Call, Run, syntax};
use crate::redis::access::Lacks;
use crate::redis::reply::Reply;
use crate::redis::store::Channel;
use crate::redis::table::{self, Row, flag};

const ADMIN: u16 = flag::NO_SCRIPT | flag::LOADING;
const DANGEROUS: &str = "@admin @slow @dangerous";

pub(super) const ROWS: &[Row] = &[
    ("time", 1, flag::LOADING, "", "@fast", Run::Data(time)),
    ("ping", -1, 0, "", "@fast @connection", Run::Data(ping)),
    ("echo", 2, flag::LOADING, "", "@fast @connection", Run::Data(echo)),
    ("publish", 3, flag::LOADING, "", "@pubsub @fast", Run::Data(publish)),
    ("spublish", 3, flag::LOADING, "", "@pubsub @fast", Run::Data(publish)),
    ("pubsub|numsub", -2, flag::LOADING, "", "@pubsub @slow", Run::Data(count_subscribers)),
    ("pubsub|shardnumsub", -2, flag::LOADING, "", "@pubsub @slow", Run::Data(count_subscribers)),
    ("info", -1, flag::LOADING, "", "@slow @dangerous", Run::Data(info)),
    ("role", 1, ADMIN, "", "@admin @fast @dangerous", Run::Data(role)),
    ("config|get", -3, ADMIN, "", DANGEROUS, Run::Data(config_get)),
    ("config|set", -4, ADMIN, "", DANGEROUS, Run::Data(config_set)),
    ("command|info", -2, flag::LOADING, "", "@slow @connection", Run::Data(command_info)),
    ("acl|setuser", -3, ADMIN, "", DANGEROUS, Run::Data(set_user)),
    ("acl|deluser", -3, ADMIN, "", DANGEROUS, Run::Data(remove_user)),
    ("acl|dryrun", -4, ADMIN, "", DANGEROUS, Run::Data(try_as)),
];

fn text(word: &Bytes) -> String {
    String::from_utf8_lossy(word).into_owned()
}

fn time(call: &mut Call<'_>) -> Answer {
    let now = call.store.now;
    let parts = [now / 1_000_000, now % 1_000_000];
    Ok(Reply::Array(parts.iter().map(|part| Reply::bulk(part.to_string())).collect()))
}

fn ping(call: &mut Call<'_>) -> Answer {
    Ok(call.words.get(1).map_or(Reply::Status("PONG".into()), |word| Reply::Bulk(word.clone())))
}

fn echo(call: &mut Call<'_>) -> Answer {
    Ok(Reply::Bulk(call.words[1].clone()))
}

fn publish(call: &mut Call<'_>) -> Answer {
    let [_, channel, message] = call.words else { return Err(syntax()) };
    let channel = Channel { name: channel.clone(), sharded: call.option(0, "spublish") };
    Ok(Reply::count(call.store.publish(&channel, message)))
}

fn count_subscribers(call: &mut Call<'_>) -> Answer {
    let sharded = call.option(1, "shardnumsub");
    let with_count = |name: &Bytes| {
        let subscribers = call.store.channels.get(&Channel { name: name.clone(), sharded });
        [Reply::Bulk(name.clone()), Reply::count(subscribers.map_or(0, Vec::len))]
    };
    Ok(Reply::Array(call.words[2..].iter().flat_map(with_count).collect()))
}

fn info(call: &mut Call<'_>) -> Answer {
    let store = &call.store;
    let wanted =
        |section: &str| call.words.len() == 1 || (1..call.words.len()).any(|at| call.option(at, section));
    let mut out = String::new();
    if wanted("server") {
        let run = format!("{:08x}", store.life).repeat(5);
        let mode = store.mode.name();
        out += &format!("# Server\r\nredis_version:7.0.15\r\nredis_mode:{mode}\r\nrun_id:{run}\r\n");
    }
    if wanted("memory") {
        out += &format!(
            "# Memory\r\nused_memory:{}\r\nmaxmemory:{}\r\nmaxmemory_policy:{}\r\n",
            store.memory(),
            store.settings.max_memory,
            store.settings.policy
        );
    }
    if wanted("replication") {
        let role = if store.settings.replica { "slave" } else { "master" };
        out += &format!("# Replication\r\nrole:{role}\r\nmaster_replid:{:040x}\r\n", store.life);
    }
    Ok(Reply::Text(out))
}

fn role(call: &mut Call<'_>) -> Answer {
    Ok(Reply::Array(if call.store.settings.replica {
        let state = Reply::bulk("connect");
        vec![Reply::bulk("slave"), Reply::bulk("127.0.0.1"), Reply::Int(1), state, Reply::Int(-1)]
    } else {
        vec![Reply::bulk("master"), Reply::Int(0), Reply::Array(Vec::new())]
    }))
}

fn config_get(call: &mut Call<'_>) -> Answer {
    let names = call.words[2..].iter().map(text);
    let found = names.filter_map(|name| Some((call.store.settings.get(&name)?, name)));
    Ok(Reply::Map(found.flat_map(|(value, name)| [Reply::bulk(name), Reply::bulk(value)]).collect()))
}

fn config_set(call: &mut Call<'_>) -> Answer {
    for pair in call.words[2..].chunks(2) {
        let (name, value) = (text(&pair[0]), pair.get(1).map(text).unwrap_or_default());
        if !call.store.settings.set(&name, &value) {
            let message = format!("ERR Unknown option or number of arguments for CONFIG SET - '{name}'");
            return Err(Reply::error(message));
        }
    }
    Ok(Reply::OK)
}

/// Names, numbers of words and places of keys; nobody here asks for more.
fn command_info(call: &mut Call<'_>) -> Answer {
    let row = |name: &Bytes| {
        let words: Vec<Bytes> = text(name).split('|').map(|part| Bytes::from(part.to_owned())).collect();
        let Ok(command) = table::find(&words) else { return Reply::NilArray };
        let (arity, first, last, step) = command.first_key();
        let numbers = [i64::from(arity), first, last, step].map(Reply::Int);
        let [arity, first, last, step] = numbers;
        let flags = Reply::Array(Vec::new());
        Reply::Array(vec![Reply::bulk(command.name), arity, flags, first, last, step])
    };
    Ok(Reply::Array(call.words[2..].iter().map(row).collect()))
}

fn set_user(call: &mut Call<'_>) -> Answer {
    let name = text(&call.words[2]);
    for rule in call.words[3..].iter().map(text) {
        call.store
            .users
            .change(&name, &rule)
            .map_err(|why| Reply::error(format!("ERR Error in ACL SETUSER modifier '{rule}': {why}")))?;
    }
    Ok(Reply::OK)
}

fn remove_user(call: &mut Call<'_>) -> Answer {
    let users = &mut call.store.users;
    Ok(Reply::count(call.words[2..].iter().map(text).filter(|name| users.remove(name)).count()))
}

fn try_as(call: &mut Call<'_>) -> Answer {
    let name = text(&call.words[2]);
    let user = call.store.users.get(&name);
    let user = user.ok_or_else(|| Reply::error(format!("ERR User '{name}' not found")))?;
    let words = &call.words[3..];
    let command = table::find(words)
        .map_err(|_| Reply::error(format!("ERR Command '{}' not found", text(&words[0]))))?;
    if !command.takes(words.len()) {
        return Err(Reply::error(format!("ERR wrong number of arguments for '{}' command", command.name)));
    }
    Ok(match user.lacks(command, words) {
        None => Reply::OK,
        Some(Lacks::Command(name)) => {
            Reply::bulk(format!("This user has no permissions to run the '{name}' command"))
        }
        Some(Lacks::Key(key)) => {
            Reply::bulk(format!("This user has no permissions to access the '{}' key", text(&key)))
        }
        Some(Lacks::Channel(channel)) => {
            Reply::bulk(format!("This user has no permissions to access the '{}' channel", text(&channel)))
        }
    })
}
