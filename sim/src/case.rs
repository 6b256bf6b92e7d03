//! A case: what clients do and what goes wrong, as data that one seed makes.

use crate::fault::{Cause, Climate, Failover, Fault, Trouble};
use crate::player::SCOPE;
use crate::topology::{SENTINELS, Topology};
use crate::world::CLOCK;
use ponos_test_support::Chance;

/// How long a clock goes well after somebody has set it, in milliseconds: longer than any other trouble takes.
const STEADY: u64 = 60_000;

/// How long a run goes on after the last fault: by then all must be well again.
pub const QUIET: u64 = 30_000;

/// What a run consists of.
#[derive(Clone, Debug)]
pub struct Case {
    /// What it was made from; it also decides how long things are under way.
    pub seed: u64,
    /// Whether the server keeps its data: what can be promised depends on it.
    pub climate: Climate,
    /// Which servers there are.
    pub topology: Topology,
    /// Whether the clients have `confirm=replica`.
    pub confirms: bool,
    /// How many clients there are, beside the witness.
    pub clients: usize,
    /// Whether the pool and its workers have the default settings. Otherwise they have few slots, little capacity and a short grace.
    pub defaults: bool,
    /// When the quiet part begins, in milliseconds.
    pub active: u64,
    /// What goes wrong, and when.
    pub faults: Vec<(u64, Fault)>,
    /// What the clients do.
    pub steps: Vec<Step>,
    /// When clients end, and how: each comes back some seconds later.
    pub ends: Vec<(u64, usize, End)>,
}

/// Something that a client does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// When, at the earliest.
    pub at: u64,
    /// Who.
    pub client: usize,
    /// A number that no other step has. What the step writes carries it, so the history tells who has done what.
    pub id: u64,
    /// What.
    pub act: Act,
}

/// What a step is. A place is a key or a stream, by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Sets a key.
    Set(u64),
    /// Sets it if it is absent.
    SetAbsent(u64),
    /// Sets it if it is as the client has it.
    Replace(u64),
    /// Deletes it.
    Delete(u64),
    /// Adds the step's number to a counter.
    Count(u64),
    /// Takes the step's number from one counter and adds it to the next, in one step.
    Move(u64),
    /// Appends the step's number to a list.
    Append(u64),
    /// Looks at the whole map.
    Look,
    /// Asks the server for a key.
    Ask(u64),
    /// Waits until the copy has all.
    Sync,
    /// Publishes so many events to a stream.
    Publish(u64, u64),
    /// Publishes an event, and again with the same id.
    Twice(u64),
    /// Publishes an event for later.
    Later(u64),
    /// Sets a key and publishes an event, in one step.
    Both(u64),
    /// Asks whoever listens, and waits for the reply.
    Request,
    /// Asks the pool for a task.
    Task(Errand),
    /// Sends the step's number to a resident of the pool.
    Notify(u64),
}

/// What a task is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Errand {
    /// It ends at once.
    Short,
    /// It writes now and then. Most take a moment, and a few take longer than a lease.
    Long,
    /// It fails once or twice before it succeeds.
    Failing,
    /// Its first attempt never ends by itself, and is stopped at its time limit.
    Hanging,
    /// As a long one, with a key: one after the other.
    Keyed(u64),
    /// As a long one, of a tenant that may have few at a time.
    Limited,
    /// Its name is taken as long as it waits.
    Unique(u64),
    /// It starts later.
    Late,
    /// Some long tasks, and one that starts when they have ended.
    Many,
}

/// How a client ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It is closed.
    Closed,
    /// It is dropped with all that it has.
    Dropped,
    /// Its process dies: nobody hears from it again.
    Killed,
}

impl Case {
    /// The case of a seed, so many simulated milliseconds long.
    #[must_use]
    pub fn new(seed: u64, length: u64, climate: Climate) -> Self {
        let mut chance = Chance::new(seed);
        let clients = chance.between(2, 3) as usize;
        let active = length.saturating_sub(QUIET).max(1_000);
        // Some runs have a fault every second, some hardly any, and some none at all.
        let pause = *chance.pick(&[1_000, 4_000, 10_000, 30_000]);
        let calm = chance.percent(5);
        let mut faults = Vec::new();
        let (mut at, mut clock_set) = (1_000, None);
        while at < active && !calm && climate != Climate::Embedded {
            let fault = Fault::random(&mut chance, clients, climate);
            // Between two jumps of a clock those who are there must have seen the first.
            let is_clock = matches!(fault, Fault::Clock(_));
            if !is_clock || clock_set.is_none_or(|set| at - set > STEADY) {
                clock_set = if is_clock { Some(at) } else { clock_set };
                faults.push((at, fault));
            }
            at += chance.between(1, 2 * pause);
        }
        let life = if climate.has_servers() { 120_000 } else { 60_000 };
        let ends = (0..if calm { 0 } else { active / life }).map(|_| {
            let how = *chance.pick(&[End::Closed, End::Dropped, End::Killed]);
            (chance.between(2_000, active), chance.below(clients as u64) as usize, how)
        });
        let mut ends: Vec<_> = ends.collect();
        ends.sort_unstable_by_key(|(at, ..)| *at);
        let steps = steps(&mut chance, clients, active);
        let (topology, defaults) = (Topology::Single, seed.is_multiple_of(4));
        Self { seed, climate, topology, confirms: false, clients, defaults, active, faults, steps, ends }
    }

    /// The case of a seed on a topology. Several servers add failovers and moves, and lose data by failovers only.
    #[must_use]
    pub fn on(topology: Topology, seed: u64, length: u64, climate: Climate) -> Self {
        if topology == Topology::Single {
            return Self::new(seed, length, climate);
        }
        let mut chance = Chance::new(seed ^ 0x5107);
        let mut case = Self {
            topology,
            climate,
            confirms: chance.percent(50),
            ..Self::new(seed, length, Climate::Rough)
        };
        for (_, fault) in &mut case.faults {
            // Only a failover makes a replica here.
            if let Fault::Trouble(trouble @ Trouble::ReadOnly, _) = fault {
                *trouble =
                    if topology == Topology::Cluster { Trouble::ClusterDown } else { Trouble::NoReplicas };
            }
        }
        let (mut free, pause) = (2_000, *chance.pick(&[5_000, 30_000, 90_000]));
        // In the middle of a burst, where there are calls to lose.
        while let Some(step) = case.steps.iter().filter(|step| step.at > free).nth(chance.below(10) as usize)
        {
            let at = step.at + chance.below(20);
            let fault = case.topology_fault(&mut chance);
            if at + fault.length() >= case.active {
                break;
            }
            free = at + fault.length() + chance.below(pause);
            if chance.percent(40) {
                case.faults.push((at - 1_000, Fault::Lag(*chance.pick(&[20, 300, 2_000]), 2_000)));
            }
            if topology == Topology::Sentinel && chance.percent(40) {
                let sentinel = chance.below(SENTINELS.len() as u64) as usize;
                case.faults.push((at - 1, Fault::Stale(sentinel, free.min(case.active) - at)));
            }
            if chance.percent(30) {
                let stranger = Fault::Stranger(chance.between(2, 5) as usize, fault.length() + 500);
                case.faults.push((
                    at - 500,
                    if topology == Topology::Cluster { stranger } else { Fault::ResetSentinels },
                ));
            }
            case.faults.push((at, fault));
        }
        case.faults.sort_by_key(|(at, _)| *at);
        case
    }

    /// A failover or a move.
    fn topology_fault(&self, chance: &mut Chance) -> Fault {
        let key = if chance.percent(80) { SCOPE } else { CLOCK };
        if self.topology == Topology::Cluster && chance.percent(50) {
            return Fault::Move(key, *chance.pick(&[0, 0, 20, 300, 2_000, 8_000]));
        }
        let cause = *chance.pick(&[Cause::Kill, Cause::Stop, Cause::Manual]);
        let takes = *chance.pick(&[200, 1_000, 3_000, 8_000]);
        Fault::Failover(Failover { key, cause, takes, loses: self.climate == Climate::Lossy })
    }
}

/// Steps in bursts, with pauses between them: much meets in a burst, and a pause lets things go stale.
fn steps(chance: &mut Chance, clients: usize, active: u64) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut at = 500;
    while at < active {
        let (count, gap) = *chance.pick(&[(20, 5), (10, 200), (5, 1_000), (40, 0)]);
        for _ in 0..count {
            let client = chance.below(clients as u64) as usize;
            steps.push(Step { at, client, id: steps.len() as u64 + 1_000, act: act(chance) });
            at += chance.below(gap + 1);
        }
        at += chance.between(500, 16_000);
    }
    steps
}

fn act(chance: &mut Chance) -> Act {
    let place = chance.below(5);
    match chance.below(41) {
        0..=4 => Act::Set(place),
        5 => Act::SetAbsent(place),
        6 => Act::Replace(place),
        7 | 8 => Act::Delete(place),
        9..=12 => Act::Count(place % 3),
        13 | 14 => Act::Move(place % 3),
        15 | 16 => Act::Append(place % 2),
        17 | 18 => Act::Look,
        19 => Act::Ask(place),
        20 => Act::Sync,
        21..=27 => Act::Publish(place % 2, *chance.pick(&[1, 1, 1, 3])),
        28 => Act::Twice(place % 2),
        29 => Act::Later(place % 2),
        30..=32 => Act::Both(place),
        33 => Act::Request,
        34 | 35 => Act::Notify(place % 2),
        _ => Act::Task(errand(chance)),
    }
}

fn errand(chance: &mut Chance) -> Errand {
    match chance.below(16) {
        0..=3 => Errand::Short,
        4 | 5 => Errand::Long,
        6 => Errand::Failing,
        7 => Errand::Hanging,
        8..=10 => Errand::Keyed(chance.below(3)),
        11 | 12 => Errand::Limited,
        13 => Errand::Unique(chance.below(2)),
        14 => Errand::Late,
        _ => Errand::Many,
    }
}
