//! What goes wrong in a ring. A seat is a place where one process runs at a time, with a name that it keeps.

use ponos_test_support::Chance;

/// The unit of clock steps and of long power cuts.
pub const HOUR_MS: u64 = 3_600_000;

/// Something that goes wrong at a time. The last number is how long it lasts, in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// So many of a hundred messages are lost.
    Loss(u64, u64),
    /// Messages take up to so many milliseconds.
    Slow(u64, u64),
    /// The messages of one seat are late by this many milliseconds, both ways.
    Lag(usize, u64, u64),
    /// Nothing gets from one seat to another; the other way is open.
    OneWay(usize, usize, u64),
    /// Nothing passes on these links, each from one seat to another. No other fault begins meanwhile, so the
    /// ring has to make progress.
    BrokenLinks(Vec<(usize, usize)>, u64),
    /// A seat hears nobody.
    Deaf(usize, u64),
    /// Nobody hears a seat.
    Mute(usize, u64),
    /// Some seats are cut off from the others.
    Split(Vec<usize>, u64),
    /// A process stands still, and goes on.
    Pause(usize, u64),
    /// The same, and it then reads some of its connections later than others.
    Stall(usize, u64),
    /// A process is killed. The next one has all that it had.
    Crash(usize, u64),
    /// A process is killed, and its memory is lost. This waits until all others have what they should have.
    Lose(usize, u64),
    /// The same at once, whatever the others have. No random case has this: acknowledged writes may be lost.
    Wipe(usize, u64),
    /// A process leaves the ring, and another one comes later.
    Leave(usize, u64),
    /// A process leaves, and is killed if that takes longer than its grace period. Another one comes a second later.
    Evict(usize, u64),
    /// These are evicted with this grace period, one in each second, whatever the others have. It begins when all are well.
    Rollout(Vec<usize>, u64),
    /// All processes leave and come back, one after the other.
    Roll(u64),
    /// The program of a seat says that the processes of others are lost. No random case has this: it may be wrong.
    Forsake(usize, Vec<usize>),
    /// Several processes are killed at once. This waits until all have what they should have.
    Kill(Vec<usize>, u64),
    /// Some seats cannot reach the registry.
    RegistryDown(Vec<usize>, u64),
    /// The registry lists nobody.
    RegistryEmpty(u64),
    /// From now on the registry needs so long to notice an end.
    RegistryLate(u64),
    /// The clock of a seat is so many milliseconds ahead from now on.
    Clock(usize, i64),
    /// The same, but only if its process serves calls. Otherwise that clock might give the ring its time.
    ClockStep(usize, i64),
    /// These processes end at once, and lose what their disks have not flushed. They come back in any order.
    PowerCut(Vec<usize>, u64),
    /// Something happens to the disk of a seat.
    Disk(usize, DiskFault),
}

/// What happens to a disk. Times are milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskFault {
    /// Each flush takes so long, for some time.
    Slow(u64, u64),
    /// The next commit fails.
    Full,
    /// For some time, the process starts with an empty folder in its place.
    Unmounted(u64),
    /// A bit of it flips. This and the faults below wait until all peers have what they should have.
    Damaged,
    /// It is copied, which does no harm yet.
    Backup,
    /// The process starts from that copy.
    Restored,
    /// A second process starts from a new copy.
    Copied,
}

impl Fault {
    /// Whether peers may hear nobody for some time, though others are there.
    #[must_use]
    pub const fn may_hide_peers(&self) -> bool {
        !matches!(self, Self::Lose(..) | Self::Leave(..) | Self::Roll(_) | Self::Clock(..))
    }

    /// One that may happen to a deployment with a registry.
    pub fn of_deployment(chance: &mut Chance, seats: usize) -> Self {
        let time = *chance.pick(&[1_000, 8_000, 20_000, 45_000]);
        let some = (0..seats).filter(|_| chance.percent(50)).collect();
        match chance.below(10) {
            0 => Self::RegistryDown((0..seats).collect(), time),
            1 => Self::RegistryDown(some, time),
            2 => Self::RegistryEmpty(time),
            3 => Self::RegistryLate(chance.between(0, 8_000)),
            4 | 5 => Self::Rollout(some.into_iter().take(seats - 1).collect(), *chance.pick(&[20, 150, 400])),
            _ => Self::Kill(some.into_iter().take(seats - 1).collect(), time / 4),
        }
    }

    /// A step of a wall clock by up to five hours, in either direction, or back to the right time.
    pub fn clock_step(chance: &mut Chance, seat: usize) -> Self {
        let ahead = chance.between(0, 10 * HOUR_MS).cast_signed() - (5 * HOUR_MS).cast_signed();
        Self::ClockStep(seat, if chance.percent(20) { 0 } else { ahead })
    }

    /// One that may happen to peers with disks. Unless a memory `may_be_lost`, each disk stays whole.
    pub fn of_disks(chance: &mut Chance, seats: usize, may_be_lost: bool) -> Self {
        let seat = chance.below(seats as u64) as usize;
        let time = *chance.pick(&[100, 1_000, 8_000, 45_000]);
        let disk = |fault| Self::Disk(seat, fault);
        match chance.below(if may_be_lost { 20 } else { 12 }) {
            0..=3 => Self::PowerCut((0..seats).filter(|_| chance.percent(60)).collect(), time),
            4..=6 => Self::PowerCut((0..seats).collect(), time),
            7 => Self::PowerCut((0..seats).collect(), chance.between(1, 72) * HOUR_MS),
            8..=10 => disk(DiskFault::Slow(*chance.pick(&[50, 400, 3_000]), time)),
            11 => disk(DiskFault::Full),
            12 | 13 => disk(DiskFault::Unmounted(time)),
            14 => disk(DiskFault::Damaged),
            15 | 16 => disk(DiskFault::Copied),
            _ => disk(DiskFault::Restored),
        }
    }

    /// A partial split of so many seats. Some links are broken in one direction only. In half of the splits,
    /// one seat keeps all its links.
    pub fn partial_split(chance: &mut Chance, seats: usize, time: u64) -> Self {
        let bridge = chance.percent(50).then(|| chance.below(seats as u64) as usize);
        let broken_percent = *chance.pick(&[15, 40, 60, 80]);
        let mut links = Vec::new();
        for (one, other) in (0..seats).flat_map(|one| (0..one).map(move |other| (one, other))) {
            if bridge == Some(one) || bridge == Some(other) || !chance.percent(broken_percent) {
                continue;
            }
            match chance.below(4) {
                0 => links.push((one, other)),
                1 => links.push((other, one)),
                _ => links.extend([(one, other), (other, one)]),
            }
        }
        Self::BrokenLinks(links, time)
    }

    /// One that may happen to one of so many seats.
    pub fn random(chance: &mut Chance, seats: usize) -> Self {
        let seat = chance.below(seats as u64) as usize;
        let other = (seat + chance.between(1, seats as u64 - 1) as usize) % seats;
        let time = *chance.pick(&[300, 1_000, 3_000, 8_000, 20_000, 45_000, 90_000]);
        match chance.below(26) {
            0 | 1 => Self::Loss(*chance.pick(&[5, 20, 50]), time),
            2 => Self::Slow(*chance.pick(&[50, 400, 2_000]), time),
            3 | 4 => Self::OneWay(seat, other, time),
            5 => Self::Deaf(seat, time),
            6 => Self::Mute(seat, time),
            7..=9 => Self::Split((0..seats).filter(|_| chance.percent(50)).collect(), time),
            10 | 11 => Self::Pause(seat, time),
            12..=14 => Self::Crash(seat, time),
            15..=17 => Self::Lose(seat, time),
            18 | 19 => Self::Leave(seat, time),
            20 => Self::Roll(chance.between(500, 3_000)),
            21 | 22 => Self::Lag(seat, *chance.pick(&[30, 150, 600]), time),
            _ => Self::Clock(seat, chance.between(0, 4_000).cast_signed() - 2_000),
        }
    }
}
