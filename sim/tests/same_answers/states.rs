//! What scripts see of values and errors, rights, full memory and other states, at both servers.

use super::pair::{Pair, Words, words};

/// Scripts whose answers or errors show a rule each.
const SCRIPTS: &[&str] = &[
    "return {1, 2.9, 'a', true, false, nil, 3}",
    "return true",
    "return false",
    "return nil",
    "return {ok = 'fine'}",
    "return {err = 'bad'}",
    "return redis.error_reply('PONOSCODEC x')",
    "return redis.error_reply('-PONOSCODEC x')",
    "return redis.status_reply('OK')",
    "return 1e300",
    "return -1.5",
    "return 9007199254740993",
    "return {{1, {}}, 'x', {'y'}}",
    "return redis.call('HGETALL', 'h')",
    "return redis.call('ZRANGE', 'z', 0, -1, 'WITHSCORES')",
    "return redis.call('XRANGE', 'x', '-', '+')",
    "return redis.call('HMGET', 'h', 'a', 'nope')",
    "return redis.call('HGET', 's', 'a')",
    "\n\nredis.call('HGET', 's', 'a')",
    "return redis.pcall('HGET', 's', 'a')",
    "local x = redis.pcall('HGET', 's', 'a') return x.err",
    "local x = nil + 1",
    "error('foo')",
    "error({err = 'My foo'})",
    "return redis.call('FOO')",
    "return redis.pcall('FOO').err",
    "return redis.call('HGET', 'a')",
    "return redis.call()",
    "return redis.call('SUBSCRIBE', 'a')",
    "return redis.call({})",
    "return foo",
    "foo = 1",
    "x y",
    "return redis.sha1hex('a')",
    "redis.call('SET', 'a', 0.1) return redis.call('GET', 'a')",
    "redis.call('SET', 'a', 1700000000000) return redis.call('GET', 'a')",
    "redis.call('SET', 'a', 1e20) return redis.call('GET', 'a')",
    "redis.call('SET', 'a', 0.95 * 3) return redis.call('GET', 'a')",
    "redis.call('SET', 'half', 'done') redis.call('HGET', 's', 'a')",
    "return redis.call('GET', 'half')",
    "local t = {} for i = 1, 7990 do t[i] = i end return select('#', unpack(t))",
    "local t = {} for i = 1, 9000 do t[i] = i end return select('#', unpack(t))",
    "return struct.pack('>I8I2BI4', 1, 2, 3, 4)",
    "return {struct.unpack('>I8I8c3', '\\0\\0\\0\\0\\0\\0\\0\\1\\0\\0\\0\\0\\0\\0\\0\\2abc')}",
    "return struct.unpack('>I8', 'abc')",
    "return struct.pack('c3', 'ab')",
    "return struct.pack('c0', 'ab')",
    "return struct.pack('>i2', -2)",
    "return struct.unpack('>i2', struct.pack('>i2', -2))",
    "return struct.pack('s', 'ab')",
    "return struct.size('>I8I4')",
    "return struct.pack('q', 1)",
    "return struct.pack('>I8', -1)",
    "return struct.pack('<I4', 2 ^ 32 + 5)",
    "return struct.pack('>I8', 2 ^ 63)",
    "return struct.pack('>I4', '7')",
    "return struct.pack('>I4', 'x')",
    "return struct.pack('>I4')",
    "return struct.pack('>I4', 1.7)",
    "return tostring(struct.unpack('>I8', '\\255\\255\\255\\255\\255\\255\\255\\255'))",
    "return struct.unpack('>I4', 'abcdefgh', 6)",
    "return struct.unpack('>I4', 'abcdefgh', 0)",
    "return {struct.unpack('Bc0', '\\2abc')}",
    "return string.format('%.0f-%.17g', 1700000000000, 0.1)",
    "return tostring(1e15) .. tostring(0.1) .. tostring(123456789012345)",
    "return {KEYS[1], ARGV[1], #KEYS, #ARGV}",
    "return {pcall(redis.call, 'HGET', 'a')}",
    "return {pcall(redis.call, 'HGET', 's', 'a')}",
    "return {pcall(error, 'foo')}",
    "return {pcall(error, {err = 'foo'})}",
    "return {pcall(redis.acl_check_cmd, 'FOO')}",
    "return {pcall(redis.call, 'GET', 's')}",
    "return {redis.acl_check_cmd('HGET', 'a', 'b'), redis.acl_check_cmd('PUBLISH', 'a', 'b')}",
    "return redis.acl_check_cmd('FOO', 'a')",
    "return redis.acl_check_cmd()",
    "#!lua\nreturn 1",
    "#!lua flags=no-writes\nreturn redis.call('SET', 'a', '1')",
    "#!lua flags=no-writes\n\nreturn redis.call('GET', 'a')",
    "#!lua flags=allow-oom\nreturn redis.call('SET', 'a', '1')",
    "#!lua flags=\nreturn 1",
    "#!lua flags=foo\nreturn 1",
    "#!lua foo\nreturn 1",
    "#!nope\nreturn 1",
    "#!lua",
    "#!lua\nreturn redis.call('HGET', 's', 'b')",
    "#!lua\nreturn #KEYS + foo",
    "local t = {} for _, k in ipairs({'b', 'a', 'zz', 'q1', 'q2'}) do t[k] = 1 end local o = {} \
     for k in pairs(t) do o[#o + 1] = k end return o",
];

fn evaluations() -> Vec<Words> {
    SCRIPTS.iter().map(|script| words(&["EVAL", script, "1", "k", "v"])).collect()
}

fn filled(arguments: &[&str]) -> Pair {
    let mut pair = Pair::start(arguments);
    pair.compare(&[
        words(&["SET", "s", "1"]),
        words(&["HSET", "h", "a", "1", "b", ""]),
        words(&["ZADD", "z", "1.5", "m", "1700000000000", "n"]),
        words(&["XADD", "x", "17-1", "d", "v"]),
    ]);
    pair
}

#[test]
fn scripts_see_the_same_and_fail_the_same() {
    for version in ["2", "3"] {
        let mut pair = filled(&[]);
        pair.ask(&[words(&["HELLO", version])]);
        pair.compare(&evaluations());
        pair.compare_data();
    }
}

/// Commands of all kinds, alone and from scripts.
fn probes() -> Vec<Words> {
    let commands = [
        "HGET|h|a",
        "HSET|h|a|2",
        "HDEL|h|nope",
        "DEL|nope",
        "XADD|x|18-1|d|v",
        "XTRIM|x|MAXLEN|9",
        "ZADD|z|1|m",
        "ZREM|z|nope",
        "RPUSH|l|a",
        "PEXPIRE|nope|1",
        "PUBLISH|c|m",
        "PUBLISH|other:c|m",
        "HGET|other|a",
        "UNLINK|nope",
        "PING",
        "TIME|x",
    ];
    let mut probes = Vec::new();
    for command in commands {
        let parts: Vec<&str> = command.split('|').collect();
        probes.push(words(&parts));
        let script = format!("return redis.call('{}')", parts.join("', '"));
        probes.push(words(&["EVAL", &script, "0"]));
        probes.push(words(&["EVAL", &format!("redis.call('DEL', 'k') {script}"), "0"]));
    }
    for head in ["", "#!lua\n", "#!lua flags=no-writes\n", "#!lua flags=allow-oom\n"] {
        for call in
            ["1", "redis.call('GET', 's')", "redis.call('SET', 's', '1')", "redis.call('UNLINK', 'k')"]
        {
            probes.push(words(&["EVAL", &format!("{head}return {call}"), "0"]));
        }
    }
    probes
}

#[test]
fn a_server_in_trouble_refuses_the_same() {
    for (name, value) in [("maxmemory", "1"), ("min-replicas-to-write", "1")] {
        let mut pair = filled(&[]);
        pair.compare(&[words(&["CONFIG", "SET", name, value])]);
        pair.compare(&probes());
        pair.compare(&[words(&["CONFIG", "SET", name, "0"])]);
        pair.compare_data();
    }
    let mut pair = filled(&[]);
    let replica = pair.simulate(|settings| settings.replica = true);
    assert!(!replica);
    pair.ask_real(&words(&["REPLICAOF", "127.0.0.1", "1"]));
    pair.compare(&probes());
    pair.compare(&[words(&["ROLE"])]);
}

#[test]
fn users_lack_the_same_rights() {
    for (commands, keys) in [("-@dangerous -@admin", "~*"), ("-hget -publish", "~h ~l ~k"), ("-@write", "~x")]
    {
        let mut pair = filled(&[]);
        let rules = format!("ACL SETUSER u on >p &c +@all {commands} {keys}");
        let rules: Vec<&str> = rules.split(' ').collect();
        pair.compare(&[words(&rules)]);
        let dry = |probe: &Words| [words(&["ACL", "DRYRUN", "u"]), probe.clone()].concat();
        pair.compare(&probes().iter().map(dry).collect::<Vec<_>>());
        pair.compare(&[
            words(&["AUTH", "u", "wrong"]),
            words(&["AUTH", "u", "p"]),
            words(&["ACL", "WHOAMI"]),
        ]);
        pair.compare(&probes());
        pair.compare(&[
            words(&["SUBSCRIBE", "other"]),
            words(&["CONFIG", "GET", "maxmemory"]),
            words(&["FLUSHALL"]),
            words(&["AUTH", "default", "any"]),
        ]);
        pair.compare_data();
    }
}
