//! What the figures are held against: those of peers in the same run, or a number.

mod apps;
mod calls;
mod durable;
mod jvm;
mod map;
mod operator;
mod pool;
mod postgres;
mod queue;
mod ring;
mod servers;
mod shards;
mod sqlite;
mod stream;

use crate::work::Work;

/// A figure: the program that measured it, its measurement, and which of that.
pub(crate) type Figure = (&'static str, &'static str, &'static str);

/// A bar to reach: a figure of ours, alone or against another.
#[derive(Debug)]
pub(crate) struct Bar {
    pub(crate) what: &'static str,
    pub(crate) ours: Figure,
    pub(crate) theirs: Option<Figure>,
    /// What the table calls the other one.
    pub(crate) beside: &'static str,
    /// The figure or ratio to reach: at least, or at most where less is better.
    pub(crate) wanted: Option<f64>,
    pub(crate) at_least: bool,
}

const RUST: &str = "ponos rust";
const GET: &str = "ns_per_op";
const RATE: &str = "ops_per_s";

/// All bars of one part.
pub(crate) fn of(work: Work) -> &'static [Bar] {
    match work {
        Work::Maps => map::BARS,
        Work::Streams => stream::BARS,
        Work::Pools => pool::BARS,
        Work::Queues => queue::BARS,
        Work::Durable => durable::BARS,
        Work::Sqlite => sqlite::BARS,
        Work::Postgres => postgres::BARS,
        Work::Rings => ring::BARS,
        Work::Apps => apps::BARS,
        Work::Calls => calls::BARS,
        Work::Jvm => jvm::BARS,
        Work::Servers => servers::BARS,
        Work::Shards => shards::BARS,
        Work::Operator => operator::BARS,
    }
}

impl Bar {
    /// With another name for what it is beside than that of the program.
    const fn called(mut self, name: &'static str) -> Self {
        self.beside = name;
        self
    }
}

const fn bar(what: &'static str, ours: Figure, theirs: Figure, wanted: f64, at_least: bool) -> Bar {
    Bar { what, ours, theirs: Some(theirs), beside: theirs.0, wanted: Some(wanted), at_least }
}

/// A row without a goal, beside something that does less.
const fn reference(what: &'static str, ours: Figure, theirs: Figure) -> Bar {
    Bar { what, ours, theirs: Some(theirs), beside: theirs.0, wanted: None, at_least: false }
}

/// A bar without a peer: at most so many nanoseconds.
const fn within(what: &'static str, program: &'static str, label: &'static str, wanted: f64) -> Bar {
    at_most(what, (program, label, GET), wanted)
}

/// A bar without a peer: at most so much.
const fn at_most(what: &'static str, ours: Figure, wanted: f64) -> Bar {
    Bar { what, ours, theirs: None, beside: "", wanted: Some(wanted), at_least: false }
}

/// A bar without a peer: at least so many a second.
const fn rate(what: &'static str, program: &'static str, label: &'static str, wanted: f64) -> Bar {
    Bar { what, ours: (program, label, RATE), theirs: None, beside: "", wanted: Some(wanted), at_least: true }
}
