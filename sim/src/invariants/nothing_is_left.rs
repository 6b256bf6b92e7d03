//! In the end there is nothing that nobody needs: no lines, no consumers of the dead; and at no time was there haste.

use super::{Breaks, Seen};
use crate::topology::{SENTINELS, SHARDS, Topology};

/// The lines of a client to a primary: one for commands, one for what is pushed. `confirm=replica` adds one.
const LINES: usize = 2;
/// The most commands in a second, for each client: the programs ask for a tenth of it.
const HASTE: u64 = 1_500;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let history = seen.run.history;
    let each = LINES + usize::from(seen.run.case.confirms);
    let wanted = match seen.run.case.topology {
        _ if !seen.run.case.climate.has_servers() => vec![0],
        Topology::Single => vec![each],
        Topology::Sentinel => vec![each + SENTINELS.len()],
        // A client stays with each primary that it has used.
        Topology::Cluster => (1..=SHARDS).map(|primaries| primaries * each).collect(),
    };
    let lines = history.lines.iter().enumerate().filter(|(_, lines)| !wanted.contains(lines));
    let mut breaks: Breaks =
        lines.map(|(client, lines)| format!("client {client} has {lines} lines at the end")).collect();
    for info in &history.groups {
        let living = history.lived.get(&*info.name).copied().unwrap_or(0);
        if info.consumers != living {
            breaks.push(format!("{living} consumers live, and there are {info:?}"));
        }
    }
    let most = HASTE * (seen.run.case.clients as u64 + 1);
    if history.haste > most {
        breaks.push(format!("{} commands in one second", history.haste));
    }
    breaks
}
