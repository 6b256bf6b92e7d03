//! Random commands: mostly ones that make sense, on few keys, so that they meet.

use ponos_test_support::Chance;

use super::pair::Words;

/// What is asked; some words stand for something, see [`fill`].
const FORMS: &[&str] = &[
    "HSET h f v",
    "HSET h f v f v f v",
    "HSET h f v f",
    "HGET h f",
    "HMGET h f f f",
    "HSETNX h f v",
    "HDEL h f f",
    "HLEN h",
    "HEXISTS h f",
    "HGETALL h",
    "HKEYS h",
    "HSCAN h 0 COUNT n",
    "HSCAN h x",
    "XADD x i d v",
    "XADD x i d v",
    "XADD x i d v",
    "XADD x i d v f v",
    "XADD x MAXLEN ~ n i d v",
    "XADD x MAXLEN n i d v",
    "XADD x MAXLEN ~ n i d v",
    "XADD x g-* d v",
    "XRANGE x - +",
    "XRANGE x i + COUNT n",
    "XRANGE x i g COUNT n",
    "XRANGE x (i +",
    "XTRIM x MAXLEN n",
    "XTRIM x MAXLEN ~ n",
    "XTRIM x MINID i",
    "XLEN x",
    "ZADD z s f",
    "ZADD z s f s f",
    "ZADD z NX s f",
    "ZADD z XX s f",
    "ZADD z GT s f",
    "ZADD z GT XX s f s f",
    "ZADD z XX GT CH s f s f",
    "ZADD z XX NX s f",
    "ZADD z NX GT s f",
    "ZADD z v f",
    "ZREM z f f",
    "ZSCORE z f",
    "ZRANGE z p p",
    "ZRANGE z p p WITHSCORES",
    "ZRANGEBYSCORE z s s",
    "ZRANGEBYSCORE z -inf s LIMIT p n",
    "ZRANGEBYSCORE z (s +inf WITHSCORES",
    "ZCOUNT z s s",
    "ZREMRANGEBYSCORE z -inf s",
    "ZCARD z",
    "RPUSH l v",
    "RPUSH l v v",
    "LINDEX l p",
    "LPOP l",
    "LPOP l n",
    "LRANGE l p p",
    "LLEN l",
    "DEL k",
    "UNLINK k k",
    "EXISTS k k k",
    "RENAME k k",
    "PERSIST k",
    "PEXPIRE k 1000000",
    "PEXPIRE k -1",
    "TYPE k",
    "SET k v",
    "GET k",
    "PING",
    "ECHO v",
    "HGET h",
    "NOPE k k i",
    "XINFO NOPE k",
    "SELECT 99",
];

/// One of them: a key of the type that a command is for, mostly, and any values.
pub(crate) fn any(chance: &mut Chance) -> Words {
    let form = *chance.pick(FORMS);
    form.split(' ')
        .enumerate()
        .map(|(at, word)| if at == 0 { word.into() } else { fill(word, chance) })
        .collect()
}

/// What a letter stands for.
fn fill(word: &str, chance: &mut Chance) -> Vec<u8> {
    let any_key = chance.below(60) == 0;
    match word {
        "h" | "x" | "z" | "l" if !any_key => format!("{word}{}", chance.below(3)).into(),
        "h" | "x" | "z" | "l" | "k" => {
            format!("{}{}", *chance.pick(&["h", "x", "z", "l", "s"]), chance.below(3)).into()
        }
        "f" => format!("field{}", chance.below(12)).into(),
        "v" => value(chance),
        "i" => id(chance).into(),
        "(i" => format!("({}", id(chance)).into(),
        "g" => (1_700 + chance.below(2)).to_string().into(),
        "g-*" => format!("{}-*", 1_700 + chance.below(2)).into(),
        "n" => chance.below(220).to_string().into(),
        "p" => (chance.below(12) as i64 - 4).to_string().into(),
        "s" => score(chance).into(),
        "(s" => format!("({}", score(chance)).into(),
        word => word.into(),
    }
}

/// Mostly one behind those before.
fn id(chance: &mut Chance) -> String {
    thread_local!(static LAST: std::cell::Cell<u64> = const { std::cell::Cell::new(0) });
    match chance.below(40) {
        0 => "0-0".into(),
        1 => "a-b".into(),
        2 => "1701-5".into(),
        3..=9 => format!("1700-{}", chance.below(LAST.get() + 1)),
        _ => {
            LAST.set(LAST.get() + 1 + chance.below(2));
            format!("1700-{}", LAST.get())
        }
    }
}

fn score(chance: &mut Chance) -> String {
    match chance.below(6) {
        0 => format!("{}.5", chance.below(20)),
        1 => "0.1".into(),
        2 => (1_700_000_000_000 + chance.below(9)).to_string(),
        _ => chance.below(20).to_string(),
    }
}

fn value(chance: &mut Chance) -> Vec<u8> {
    match chance.below(12) {
        0 => Vec::new(),
        1 => chance.next().to_string().into(),
        2 => (chance.next() as i64 >> chance.below(63)).to_string().into(),
        3 => vec![b'x'; chance.below(5_000) as usize],
        4 => (0..chance.below(200)).map(|_| chance.below(256) as u8).collect(),
        5 => format!("0{}", chance.below(100)).into(),
        _ => vec![b'v'; chance.below(80) as usize],
    }
}
