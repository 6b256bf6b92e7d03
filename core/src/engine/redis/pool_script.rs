//! The script of pools: its files, and the layouts and numbers that it takes from the model.

use std::collections::BTreeSet;

use crate::model::pool::attempts::Failure;
use crate::model::pool::checkpoint::{Checkpoint, MAX_BYTES, MAX_CHECKPOINTS, Restart, Seen, Summary};
use crate::model::pool::command::{
    Accept, Add, Claim, Declare, End, Leave, Open, Post, Receive, Record, Report, Resume, Row, Signal, Swept,
    Sync, Synced, Tick, Write,
};
use crate::model::pool::log::LOG_BYTES;
use crate::model::pool::machine::{FEW_CLASSES, QUIET, SWEPT};
use crate::model::pool::records::{
    Account, AgeCursor, Bounds, Extension, Head, Header, Holder, Inbox, Line, Member, Merged, Queue,
    Schedule, Seat, Served, Session, Settings, Share, Spec,
};
use crate::model::pool::retention::Retention;
use crate::model::pool::tally::Tally;
use crate::model::pool::wire::Wire;
use crate::model::pool::{BASE_FORMAT, FORMAT};

/// The fast path of pools, then their whole machine. Each call of a script pays for all functions that it defines, and Lua allows only
/// 200 local names. So a file of the machine that exports no local names becomes a function, which `machine.lua` calls when it is needed.
pub(super) fn text() -> String {
    let prelude = [include_str!("lua/pool/prelude.lua"), include_str!("lua/pool/history.lua")].concat();
    let fast_path = [
        "if byte(ARGV[3]) == 2 or byte(ARGV[3]) == 3 or byte(ARGV[3]) == 6 then\n",
        include_str!("lua/pool/fast/plan.lua"),
        "if kind == 2 then\n",
        include_str!("lua/pool/fast/add.lua"),
        "elseif kind == 6 then\n",
        include_str!("lua/pool/fast/log.lua"),
        "else\n",
        include_str!("lua/pool/fast/sync.lua"),
        "end\n",
        include_str!("lua/pool/fast/apply.lua"),
        "end\n",
    ]
    .concat();
    let shared = [
        include_str!("lua/pool/store.lua"),
        include_str!("lua/pool/records.lua"),
        include_str!("lua/pool/states.lua"),
        include_str!("lua/pool/limits.lua"),
    ]
    .concat();
    let files = [
        include_str!("lua/pool/add.lua"),
        include_str!("lua/pool/ends.lua"),
        include_str!("lua/pool/counts.lua"),
        include_str!("lua/pool/turns.lua"),
        include_str!("lua/pool/workers.lua"),
        include_str!("lua/pool/claim.lua"),
        include_str!("lua/pool/fronts.lua"),
        include_str!("lua/pool/merge.lua"),
        include_str!("lua/pool/timers.lua"),
        include_str!("lua/pool/attempts.lua"),
        include_str!("lua/pool/checkpoints.lua"),
        include_str!("lua/pool/children.lua"),
        include_str!("lua/pool/names.lua"),
        include_str!("lua/pool/followers.lua"),
        include_str!("lua/pool/retention.lua"),
        include_str!("lua/pool/moves.lua"),
        include_str!("lua/pool/residents.lua"),
        include_str!("lua/pool/schedules.lua"),
        include_str!("lua/pool/operator.lua"),
        include_str!("lua/pool/import.lua"),
    ];
    let exports: String = ('A'..)
        .zip(files)
        .flat_map(|(letter, file)| exports(file).map(move |name| format!(" {name}={letter}")))
        .collect();
    let names = fixed_names(&prelude, &shared);
    let files = files.map(|file| loader(file, &names)).join(", ");
    let table =
        format!("local EXPORTS, files = '{exports}', {{ shared = {{ {} }}, {files} }}\n", names.join(", "));
    fill_in([&prelude, &fast_path, &shared, &table, include_str!("lua/pool/machine.lua")].concat())
}

/// The shared names that keep their values: functions, constants in capitals, and what the prelude initialises.
fn fixed_names<'a>(prelude: &'a str, shared: &'a str) -> Vec<&'a str> {
    let function = |line: &'a str| line.strip_prefix("local function ")?.split('(').next();
    let variables = |file: &'a str| {
        let lines = file.lines().filter(|line| !line.starts_with("local function "));
        let assignments = lines.filter_map(|line| line.strip_prefix("local ")?.split_once(" = "));
        assignments.flat_map(|(names, _)| names.split(", "))
    };
    let constants = variables(shared).filter(|name| !name.contains(char::is_lowercase));
    let functions = prelude.lines().chain(shared.lines()).filter_map(function);
    functions.chain(variables(prelude)).chain(constants).collect()
}

/// A function that runs a file. It takes the fixed names from a table, because Lua searches a list for each name that a
/// function captures. For all files, that would be half of the set-up of each call.
fn loader(file: &str, names: &[&str]) -> String {
    let words: BTreeSet<_> = file.split(|letter: char| !letter.is_alphanumeric() && letter != '_').collect();
    let used = (1..).zip(names).filter(|(_, name)| words.contains(*name));
    let imports: Vec<_> = used.map(|(index, name)| format!("local {name} = shared[{index}]")).collect();
    format!("function(shared) {}\n{file}end", imports.join(" "))
}

/// The functions of `machine` and the numbers of the commands that a file defines.
fn exports(file: &str) -> impl Iterator<Item = &str> {
    file.lines().filter_map(|line| {
        let rest = ["function machine.", "machine.", "commands["]
            .iter()
            .find_map(|start| line.strip_prefix(start))?;
        rest.split(['(', ' ', ']']).next()
    })
}

/// The fields of a record, up to the length of its first list.
fn layout<T: Wire>() -> String {
    format!(">{}", T::layout().split('*').next().unwrap_or_default())
}

macro_rules! definitions {
    ($($record:ident)*; $($number:ident)*) => {
        [$((stringify!($record), layout::<$record>()),)* $((stringify!($number), $number.to_string()),)*]
    };
}

/// Replaces each name in angle brackets.
fn fill_in(script: String) -> String {
    let definitions = definitions! {
        Account AgeCursor Bounds Checkpoint Extension Failure Head Header Holder Inbox Line Member Merged Queue Retention Schedule Seat
        Restart Seen Served Session Settings Share Spec Summary Tally
        Accept Add Claim Declare End Leave Open Post Receive Record Report Resume Row Signal Swept Sync Synced Tick Write;
        BASE_FORMAT FORMAT FEW_CLASSES LOG_BYTES MAX_BYTES MAX_CHECKPOINTS QUIET SWEPT
    };
    definitions.iter().fold(script, |script, (name, value)| script.replace(&format!("<{name}>"), value))
}
