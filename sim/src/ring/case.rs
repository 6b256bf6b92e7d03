//! A case: how large a ring is and what goes wrong, as data that one seed makes.

use ponos::model::ring::membership::layout::Sizes;
use ponos::model::ring::message::Loss;
use ponos::model::ring::peer::Rules;
use ponos_test_support::Chance;

use super::fault::{DiskFault, Fault, HOUR_MS};

/// How long the ring may take to be well again after the last fault, in milliseconds.
pub const QUIET: u64 = 60_000;

/// How long each of the [partial splits](Case::with_partial_splits) lasts.
const PARTIAL_SPLIT_MS: u64 = 120_000;

/// How peers begin a ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Beginning {
    /// So many as the rules say.
    Together,
    /// The first seat alone, whenever it knows of no ring. The others join it.
    First,
    /// Any peer alone. Up to this time two parts of the seats do not hear each other.
    Apart(u64),
}

/// Whether programs also use commands with state, messages and announcements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Applications {
    /// They do not.
    None,
    /// They do, whatever goes wrong.
    Faulty,
    /// They do, and no message is far behind the others. The only faults are joins and leaves.
    Planned,
    /// One client [mixes](super::mixed) exact commands with plain writes, whatever goes wrong.
    Mixed,
}

/// What a run consists of.
#[derive(Clone, Debug)]
pub struct Case {
    /// What it was made from; it also decides what the clients do, and how long messages take.
    pub seed: u64,
    /// How many processes there may be.
    pub seats: usize,
    /// How many of them are there from the beginning. The others come soon.
    pub founders: usize,
    /// How they begin the ring.
    pub beginning: Beginning,
    /// Whether no process loses its memory: then what a single peer has acknowledged is kept too.
    pub keeps: bool,
    /// The rules of the peers.
    pub rules: Rules,
    /// Whether the processes are pods: a registry knows them, and each has a new name.
    pub has_registry: bool,
    /// Whether that registry only sees registrations expire, and proves no end.
    pub has_leases: bool,
    /// From when on the processes that begin have disks.
    pub disks_from: Option<u64>,
    /// Whether the peers go by their wall clocks, as beside peers of 0.4.0.
    pub follows_wall: bool,
    /// Whether some keys have fewer copies than the ring.
    pub has_tiers: bool,
    /// The seats that neither send nor get relayed messages, like peers before 0.4.0.
    pub without_relays: Vec<usize>,
    /// Whether clients also list keys.
    pub lists: bool,
    /// Whether there are keys with several values.
    pub has_siblings: bool,
    /// Whether some sloppy writes need a majority.
    pub has_sloppy_majorities: bool,
    /// Whether applications run on the ring.
    pub applications: Applications,
    /// How many clients there are.
    pub clients: usize,
    /// When the quiet part begins, in milliseconds.
    pub active: u64,
    /// What goes wrong, and when.
    pub faults: Vec<(u64, Fault)>,
}

impl Case {
    /// Whether there is one ring from its beginning on.
    #[must_use]
    pub const fn has_one_ring(&self) -> bool {
        !matches!(self.beginning, Beginning::Apart(_)) && !matches!(self.rules.loss, Loss::Silent)
    }

    /// Whether processes end with their memories, whatever the others have.
    #[must_use]
    pub const fn loses_pods(&self) -> bool {
        self.has_registry && self.disks_from.is_none()
    }

    /// The case of a seed, so many simulated milliseconds long.
    #[must_use]
    pub fn new(seed: u64, length: u64) -> Self {
        let mut case = Self::plain(seed, length);
        match seed % 16 {
            _ if case.beginning != Beginning::Together => {}
            0 | 1 => case.deploy(Loss::Proven),
            2 if seed % 64 == 34 => case.step_clocks(),
            2 if seed % 64 == 50 => case.follows_wall = true,
            3 | 7 => return Self::with_disks(seed, length),
            4 | 6 => case.deploy(Loss::Registry),
            5 => case.rules.max_memory = *Chance::new(seed).pick(&[800, 1_500, 5_000]),
            8 if seed % 32 == 24 => return Self::with_partial_splits(seed, length),
            9 => case.rules.loss = Loss::Silent,
            10 if seed % 32 == 10 => {
                case.applications = Applications::Planned;
                case.faults.retain(|(_, fault)| matches!(fault, Fault::Leave(..) | Fault::Roll(_)));
            }
            11 | 13 | 14 if case.applications == Applications::None => {
                case.applications = Applications::Mixed;
            }
            12 => case.has_tiers = true,
            // As users have it. Such a run takes several times as long.
            15 => {
                case.rules = Rules {
                    min_members: case.rules.min_members,
                    remember: case.rules.remember.max(Rules::default().remember),
                    ..Rules::default()
                }
            }
            _ => {}
        }
        case
    }

    /// A case whose only faults are long partial splits. Some follow each other without a pause.
    #[must_use]
    pub fn with_partial_splits(seed: u64, length: u64) -> Self {
        let mut case =
            Self { beginning: Beginning::Together, faults: Vec::new(), ..Self::plain(seed, length) };
        let mut chance = Chance::new(seed ^ 0x5_9117);
        case.rules.remove_after = 10_000;
        if chance.percent(30) {
            case.without_relays = (0..case.seats).filter(|_| chance.percent(50)).collect();
        }
        let mut at = 20_000;
        while at + PARTIAL_SPLIT_MS <= case.active {
            case.faults.push((at, Fault::partial_split(&mut chance, case.seats, PARTIAL_SPLIT_MS)));
            at += PARTIAL_SPLIT_MS + chance.pick(&[0, 10_000]);
        }
        case
    }

    /// A case whose peers have disks, with power cuts, bad disks and clocks that step by hours.
    #[must_use]
    pub fn with_disks(seed: u64, length: u64) -> Self {
        let plain = Self::plain(seed, length);
        let mut case = Self { beginning: Beginning::Together, disks_from: Some(0), ..plain };
        let mut chance = Chance::new(seed ^ 0xd1_5c);
        case.rules.log_slack = 20_000;
        case.has_registry = chance.percent(25);
        if case.applications == Applications::None && chance.percent(15) {
            case.applications = Applications::Mixed;
        }
        case.step_clocks();
        let mut at = 10_000;
        while at < case.active {
            let fault = Fault::of_disks(&mut chance, case.seats, !case.keeps);
            match fault {
                Fault::Disk(seat, DiskFault::Restored) => {
                    case.faults.push((at - 10_000, Fault::Disk(seat, DiskFault::Backup)));
                }
                // The hours in which all are down do not count for the length.
                Fault::PowerCut(_, time @ HOUR_MS..) => {
                    case.faults
                        .iter_mut()
                        .filter(|(later, _)| *later > at)
                        .for_each(|(later, _)| *later += time);
                    case.faults.push((at, fault));
                    case.active += time;
                    at += time + 20_000;
                    continue;
                }
                _ => {}
            }
            case.faults.push((at, fault));
            at += chance.between(500, 50_000);
        }
        case.faults.sort_by_key(|(at, _)| *at);
        case
    }

    /// Its clocks step by hours, and not by seconds.
    fn step_clocks(&mut self) {
        let mut chance = Chance::new(self.seed ^ 0xc1_0c);
        for (_, fault) in &mut self.faults {
            if let Fault::Clock(seat, _) = *fault {
                *fault = Fault::clock_step(&mut chance, seat);
            }
        }
    }

    /// Gives it a registry, and the faults of a deployment.
    fn deploy(&mut self, loss: Loss) {
        let (mut chance, mut at) = (Chance::new(self.seed ^ 0xde_9107), 15_000);
        (self.has_registry, self.keeps, self.rules.loss) = (true, false, loss);
        self.has_leases = loss == Loss::Registry;
        // A pod does not come back with its memory.
        self.faults.retain(|(_, fault)| !matches!(fault, Fault::Crash(..)));
        // Further apart than a split lasts: its parts do not take turns in reaching the registry.
        let mut outage = 0;
        while at < self.active {
            let fault = Fault::of_deployment(&mut chance, self.seats);
            let is_outage = matches!(fault, Fault::RegistryDown(..) | Fault::RegistryEmpty(_));
            if !is_outage || at >= outage {
                outage = if is_outage { at + 140_000 } else { outage };
                self.faults.push((at, fault));
            }
            at += chance.between(10_000, 80_000);
        }
        self.faults.sort_by_key(|(at, _)| *at);
    }

    fn plain(seed: u64, length: u64) -> Self {
        let mut chance = Chance::new(seed);
        let seats = if chance.percent(80) { chance.between(5, 9) } else { chance.between(2, 4) } as usize;
        let active = length.saturating_sub(QUIET).max(1_000);
        let pause = *chance.pick(&[1_500, 5_000, 12_000, 40_000]);
        let mut faults = Vec::new();
        let mut at = 500;
        while at < active {
            faults.push((at, Fault::random(&mut chance, seats)));
            at += chance.between(pause / 4, 2 * pause);
        }
        let copies = if chance.percent(60) { 3 } else { *chance.pick(&[1, 2, 2, 4, 5]) };
        let keeps = copies == 1 || chance.percent(25);
        let remember = if keeps { 3_600_000 } else { *chance.pick(&[60_000, 120_000]) };
        if keeps {
            faults.retain(|(_, fault)| !matches!(fault, Fault::Lose(..)));
        }
        // More than half, so that there is one ring.
        let min_members = seats / 2 + 1;
        let founders = chance.between(min_members as u64, seats as u64) as usize;
        // Few partitions, so that each sees much.
        let sizes = Sizes { partitions: 16, copies };
        let clients = chance.between(3, 8) as usize;
        // All is sooner than it is for users.
        let remove_after = *chance.pick(&[10_000, 10_000, 200_000]);
        let rules = Rules { min_members, sizes, remove_after, remember, ..Rules::default() };
        let beginning = match seed % 10 {
            3 => Beginning::First,
            7 => Beginning::Apart(chance.between(5_000, active)),
            _ => Beginning::Together,
        };
        if beginning == Beginning::First {
            // Who hears nobody for a while begins another ring.
            faults.retain(|(_, fault)| !fault.may_hide_peers());
        }
        let (lists, has_siblings) = (seed.is_multiple_of(5), seed % 7 == 1);
        let has_sloppy_majorities = matches!(seed % 10, 0 | 9);
        Self {
            seed,
            seats,
            founders,
            beginning,
            keeps,
            rules,
            has_registry: false,
            has_leases: false,
            disks_from: None,
            follows_wall: false,
            has_tiers: false,
            without_relays: Vec::new(),
            lists,
            has_siblings,
            has_sloppy_majorities,
            applications: if matches!(seed % 11, 7 | 8) { Applications::Faulty } else { Applications::None },
            clients,
            active,
            faults,
        }
    }
}

/// A case for a test: peers that begin a ring together, others that join it soon, and what happens.
#[must_use]
pub fn case(founders: usize, joining: usize, copies: usize, faults: &[(u64, Fault)]) -> Case {
    let last = faults.iter().map(|(at, _)| *at).max().unwrap_or(0);
    Case {
        seed: 1,
        seats: founders + joining,
        founders,
        beginning: Beginning::Together,
        keeps: true,
        rules: Rules { min_members: founders, sizes: Sizes { partitions: 64, copies }, ..Rules::default() },
        has_registry: false,
        has_leases: false,
        disks_from: None,
        follows_wall: false,
        has_tiers: false,
        without_relays: Vec::new(),
        lists: false,
        has_siblings: false,
        has_sloppy_majorities: false,
        applications: Applications::None,
        clients: 8,
        active: last + 60_000,
        faults: faults.to_vec(),
    }
}
