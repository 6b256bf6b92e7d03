//! A sentinel: it names the primary, and announces a switch.

use super::commands::{Answer, Call, Run};
use super::store::{Channel, Mode};
use super::table::{Row, flag};
use super::{HOST, Reply, Server, port};

/// What sentinels call their primary.
pub(crate) const SERVICE: &str = "main";

pub(super) const ROWS: &[Row] =
    &[("sentinel", -2, flag::NO_SCRIPT, "", "@admin @slow @dangerous", Run::Data(query))];

/// What one sentinel knows. Servers go by their numbers.
#[derive(Clone, Debug)]
pub(crate) struct SentinelView {
    pub(crate) primary: usize,
    /// Rises with each failover.
    pub(crate) epoch: u64,
    pub(crate) sentinels: std::ops::Range<usize>,
}

impl Server {
    /// Makes it a sentinel that knows this.
    pub(crate) fn monitor(&mut self, view: SentinelView) {
        let new = view.primary;
        let before = std::mem::replace(&mut self.store.borrow_mut().mode, Mode::Sentinel(view));
        if let Mode::Sentinel(before) = before
            && before.primary != new
        {
            let message = format!("{SERVICE} {HOST} {} {HOST} {}", port(before.primary), port(new));
            let channel = Channel { name: "+switch-master".into(), sharded: false };
            self.store.borrow_mut().publish(&channel, &message.into());
            self.deliver();
        }
    }
}

fn query(call: &mut Call<'_>) -> Answer {
    let Mode::Sentinel(view) = &call.store.mode else {
        return Err(Reply::error("ERR unknown command 'SENTINEL'"));
    };
    let describe = |server: usize, flags: &str| {
        let (port, epoch) = (port(server).to_string(), view.epoch.to_string());
        let fields = ["ip", HOST, "port", &port, "flags", flags, "config-epoch", &epoch];
        Reply::Map(fields.map(|word| Reply::bulk(word.to_owned())).into())
    };
    match (&call.words[1].to_ascii_lowercase()[..], call.words.get(2).is_some_and(|name| name == SERVICE)) {
        (b"myid", _) => Ok(Reply::bulk(format!("{:040x}", call.store.life))),
        (b"get-master-addr-by-name", true) => {
            Ok(Reply::Array(vec![Reply::bulk(HOST), Reply::bulk(port(view.primary).to_string())]))
        }
        (b"get-master-addr-by-name", false) => Ok(Reply::NilArray),
        (_, false) => Err(Reply::error("ERR No such master with that name")),
        (b"master", _) => Ok(describe(view.primary, "master")),
        (b"sentinels", _) => {
            let others = view.sentinels.clone().filter(|other| *other != call.store.number);
            Ok(Reply::Array(others.map(|other| describe(other, "sentinel")).collect()))
        }
        _ => Err(Reply::error("ERR unknown subcommand")),
    }
}
