//! The commands of Redis that the sidecar does not have.

use super::reply::{Reply, excerpt};
use crate::sidecar::refusals::Reason;

/// Their names, for logs and metrics. Any other first word of a client may be a secret.
const NAMES: &str = "acl asking bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush \
    bzmpop bzpopmax bzpopmin cluster command copy debug delex dump eval eval_ro evalsha evalsha_ro failover fcall fcall_ro function \
    geoadd geodist geohash geopos georadius georadiusbymember geosearch geosearchstore getbit getrange hdel hexists hexpire hget \
    hgetall hgetdel hgetex hincrby hincrbyfloat hkeys hlen hmget hmset hpersist hpexpire hrandfield hscan hset hsetex hsetnx hstrlen \
    httl hvals incrbyfloat lastsave latency lcs lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim memory \
    migrate module monitor move msetex msetnx object pfadd pfcount pfmerge psync randomkey readonly readwrite rename renamenx replconf \
    replicaof restore role rpop rpoplpush rpush rpushx sadd save scard script sdiff sdiffstore sentinel setbit setrange shutdown sinter \
    sintercard sinterstore sismember slaveof slowlog smembers smismember smove sort sort_ro spop spublish srandmember srem sscan \
    ssubscribe substr sunion sunionstore sunsubscribe swapdb sync touch unwatch wait waitaof watch xack xadd xautoclaim xclaim xdel \
    xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter \
    zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem \
    zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore \
    bf. cf. cms. ft. json. tdigest. topk. ts.";

/// The name under which such a command is counted. That of a module stands for all its commands.
pub(super) fn name_of(word: &[u8]) -> &'static str {
    let word = excerpt(word).to_ascii_lowercase();
    let is_named = |name: &&str| *name == word || (name.ends_with('.') && word.starts_with(name));
    NAMES.split(' ').find(is_named).map_or("other", |name| name.trim_end_matches('.'))
}

/// Clients that can do without a command look for the first words. The arguments are left out: they may be secret.
pub(super) fn refusal(word: &[u8]) -> Reply {
    let advice = match name_of(word) {
        "eval" | "evalsha" | "eval_ro" | "evalsha_ro" | "script" | "fcall" | "function" => {
            "it runs no scripts; for rate limits use CL.THROTTLE"
        }
        "watch" | "unwatch" => "use SET NX, a MULTI on one key, or If-Match over HTTP",
        "cluster" | "readonly" | "asking" | "sentinel" => {
            "each sidecar serves all keys, so connect as to a single server"
        }
        _ => "it has strings, whole-number counters, expiry, SCAN, pub/sub and CL.THROTTLE",
    };
    let text = format!("unknown command '{}': not supported by the Ponos sidecar; {advice}", excerpt(word));
    Reply::refused(Reason::Unsupported, text)
}
