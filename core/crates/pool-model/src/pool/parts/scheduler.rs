//! Divides the free capacity of one worker among the parts, or shards, of its pool (start-time fair queueing, Goyal, Vin and Cheng, 1996).
//!
//! Capacity that was divided evenly would make small claims, each at the cost of a large one. So parts with a backlog take turns, and
//! get all capacity in their turn.
//!
//! Guarantees: the syncs under way never ask for more than the free capacity. While capacity is scarce, each part with a backlog gets starts
//! in proportion to its weight, and is ahead of another by at most two turns.

/// A turn ends after this time, or after as many starts as fill the worker several times.
const TURN_MS: u64 = 100;
const FILLS_PER_TURN: usize = 4;

/// On slow servers, a turn has time for this many calls.
const CALLS_PER_TURN: u64 = 16;

/// A worker whose starts are further apart than this, and than one and a half calls, has turns of one start. That costs it a second call for each
/// task, and an urgent task then waits for about one task of each other part.
const SLOW_START_MS: u64 = 5;

/// The starts are counted over this time.
const COUNT_MS: u64 = 400;

/// The smallest claim from a backlog while another part has a reservation.
const MIN_CONCURRENT_CLAIM: usize = 6;

/// The usual time of a call is an average in which the last one has this fraction.
const CALL_TIME_SMOOTHING: u64 = 8;

/// The virtual time of one start at the weight 1.
const START_COST: u128 = 1 << 32;

/// A worker's knowledge of the ready tasks in a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Supply {
    /// The worker has to ask with some capacity, or the part will not wake it.
    Unknown,
    /// Its last sync has filled all the capacity that it had.
    Backlog,
    /// The part lists the worker as idle, and wakes it for new tasks.
    Empty,
}

#[derive(Clone, Debug)]
struct Part {
    supply: Supply,
    /// The capacity of its sync under way; after that, the capacity that the tasks of that sync have freed.
    reserved: usize,
    /// The tasks of its last sync whose capacity it keeps when they end.
    running_from_last_sync: usize,
    /// Its starts, in virtual time.
    service: u128,
    weight: u64,
    /// Whether it cannot claim now, so that nobody waits for it.
    is_absent: bool,
}

#[derive(Clone, Copy, Debug)]
struct Turn {
    part: usize,
    ends_at: u64,
    starts_left: usize,
}

/// The starts and calls since a time.
#[derive(Clone, Copy, Debug, Default)]
struct Count {
    since: u64,
    starts: u64,
    calls: u64,
    call_ms: u64,
}

/// See the [module](self). `capacity` is always the worker's whole free capacity, and `now` is in milliseconds.
#[derive(Debug)]
pub struct PartScheduler {
    parts: Vec<Part>,
    turn: Option<Turn>,
    /// The service of the part whose turn has begun last.
    clock: u128,
    starts_per_turn: usize,
    /// See [`SLOW_START_MS`].
    is_slow: bool,
    count: Count,
    tasks_per_sync: usize,
    usual_call_ms: u64,
}

impl Part {
    fn wants_capacity(&self) -> bool {
        self.supply != Supply::Empty && !self.is_absent
    }

    const fn has_reservation(&self) -> bool {
        self.reserved + self.running_from_last_sync > 0
    }

    fn cost(&self, starts: usize) -> u128 {
        starts as u128 * START_COST / u128::from(self.weight)
    }
}

impl PartScheduler {
    /// The scheduler of a worker that has joined no part yet.
    #[must_use]
    pub fn new(parts: usize, concurrency: usize, tasks_per_sync: usize) -> Self {
        let part = Part {
            supply: Supply::Unknown,
            reserved: 0,
            running_from_last_sync: 0,
            service: 0,
            weight: 1,
            is_absent: true,
        };
        let starts_per_turn = FILLS_PER_TURN * concurrency;
        Self {
            parts: vec![part; parts],
            turn: None,
            clock: 0,
            starts_per_turn,
            is_slow: false,
            count: Count::default(),
            tasks_per_sync,
            usual_call_ms: 0,
        }
    }

    /// The capacity that no sync of another part has asked for.
    #[must_use]
    pub fn capacity_for(&self, index: usize, capacity: usize) -> usize {
        (capacity + self.parts[index].reserved).saturating_sub(self.reserved())
    }

    /// The parts that should sync now, only to claim.
    pub fn called(&self, capacity: usize, now: u64) -> impl Iterator<Item = usize> {
        let turn_holder = self.turn_holder(now).filter(|_| capacity > self.reserved());
        let has_plenty = turn_holder.is_some_and(|turn_holder| self.has_plenty(turn_holder, capacity));
        // A backlog waits for the capacity of a sync under way, because a small claim costs nearly as much as a full one.
        let is_less_than_a_batch =
            self.has_reservations() && capacity < self.reserved() + self.tasks_per_sync;
        let turn_holder = turn_holder.filter(|turn_holder| {
            !is_less_than_a_batch || self.parts[*turn_holder].supply != Supply::Backlog
        });
        (0..self.parts.len()).filter(move |index| {
            let part = &self.parts[*index];
            part.wants_capacity() && !part.has_reservation() && (has_plenty || turn_holder == Some(*index))
        })
    }

    /// Reserves capacity for a sync of a part, and returns how much.
    pub fn reserve(&mut self, index: usize, capacity: usize, now: u64) -> usize {
        self.size_turns(now);
        let free = self.capacity_for(index, capacity);
        let part = &mut self.parts[index];
        if part.supply == Supply::Empty {
            part.supply = Supply::Unknown;
        }
        // A part gets no credit for the time in which it wanted nothing.
        part.service = part.service.max(self.clock);
        let Some(turn_holder) = self.turn_holder(now).filter(|_| free > 0 && !self.parts[index].is_absent)
        else {
            return 0;
        };
        if turn_holder == index && self.live_turn(now).is_none() {
            self.clock = self.parts[index].service;
            self.turn = Some(Turn {
                part: index,
                ends_at: now + TURN_MS.max(CALLS_PER_TURN * self.usual_call_ms),
                starts_left: self.turn_starts(index),
            });
        }
        let allowed = if self.has_plenty(turn_holder, capacity) {
            free
        } else if turn_holder == index || self.may_refill(index, free, now) {
            self.turn_starts(index)
        } else {
            0
        };
        let useful = self.useful_capacity(index, free);
        self.parts[index].reserved = useful.min(allowed).min(self.tasks_per_sync);
        self.parts[index].reserved
    }

    /// Counts the reply to a sync that had `asked` capacity. `is_listed_idle` says that the part has nothing more.
    pub fn settle(&mut self, index: usize, asked: usize, starts: usize, is_listed_idle: bool) {
        // Starts from capacity that nobody else wanted are not held against it.
        let service_cap = self.clock + self.parts[index].cost(2 * self.turn_starts(index));
        self.count.starts += starts as u64;
        let part = &mut self.parts[index];
        part.service = (part.service.max(self.clock) + part.cost(starts)).min(service_cap.max(part.service));
        // The started tasks have left the free capacity, and must not count twice.
        part.reserved = 0;
        part.running_from_last_sync = starts;
        if is_listed_idle {
            part.supply = Supply::Empty;
        } else if asked > 0 {
            part.supply = Supply::Backlog;
        }
        if let Some(turn) = self.turn.as_mut().filter(|turn| turn.part == index) {
            turn.starts_left = turn.starts_left.saturating_sub(starts);
        }
    }

    /// Keeps the capacity of a task that has ended for the next sync of its part, unless the reservation has ended.
    pub fn note_end(&mut self, index: usize) {
        let part = &mut self.parts[index];
        if part.running_from_last_sync > 0 {
            part.running_from_last_sync -= 1;
            part.reserved += 1;
        }
    }

    /// Ends the reservation of a part, and notes whether it can claim.
    pub fn release(&mut self, index: usize, is_absent: bool) {
        self.parts[index].reserved = 0;
        self.parts[index].running_from_last_sync = 0;
        self.parts[index].is_absent = is_absent;
    }

    /// Notes the time that a call to any part has taken.
    pub const fn note_call(&mut self, milliseconds: u64) {
        self.count.calls += 1;
        self.count.call_ms += milliseconds;
        self.usual_call_ms =
            (self.usual_call_ms * (CALL_TIME_SMOOTHING - 1) + milliseconds) / CALL_TIME_SMOOTHING;
    }

    /// The usual time of a call.
    #[must_use]
    pub const fn usual_call_ms(&self) -> u64 {
        self.usual_call_ms
    }

    /// Whether a part cannot claim.
    #[must_use]
    pub fn is_absent(&self, index: usize) -> bool {
        self.parts[index].is_absent
    }

    /// Whether the backlog of a part competes with another. Only then do weights matter.
    #[must_use]
    pub fn is_contested(&self, index: usize) -> bool {
        self.parts[index].supply == Supply::Backlog
            && self.parts.iter().filter(|part| part.wants_capacity()).count() > 1
    }

    /// Sets the sum of the shares of the tenants that wait in a part.
    pub fn set_weight(&mut self, index: usize, weight: u64) {
        let part = &mut self.parts[index];
        let lead = part.service.saturating_sub(self.clock) * u128::from(part.weight);
        part.weight = weight.max(1);
        part.service = self.clock + lead / u128::from(part.weight);
    }

    /// Lets a part be next. It has got a scarce permit of a limit, which it would otherwise lose again before its turn.
    pub fn favour(&mut self, index: usize) {
        self.parts[index].service = self.clock;
    }

    fn size_turns(&mut self, now: u64) {
        let Count { since, starts, calls, call_ms } = self.count;
        if now < since + COUNT_MS {
            return;
        }
        // A worker that has been idle does not know how fast its next tasks are.
        let has_backlog = self.parts.iter().any(|part| part.supply == Supply::Backlog);
        let slow_start_ms = SLOW_START_MS.max(3 * call_ms / (2 * calls.max(1)));
        self.is_slow = has_backlog && starts * slow_start_ms < now - since;
        self.count = Count { since: now, ..Count::default() };
    }

    fn reserved(&self) -> usize {
        self.parts.iter().map(|part| part.reserved).sum()
    }

    fn has_reservations(&self) -> bool {
        self.parts.iter().any(Part::has_reservation)
    }

    fn useful_capacity(&self, index: usize, free: usize) -> usize {
        if self.parts[index].supply != Supply::Backlog {
            // Most likely it has one task or none, and another part may be woken meanwhile.
            return free.div_ceil(2);
        }
        // A few tasks would need one more call for their ends, and the other part soon uses their capacity.
        if free < MIN_CONCURRENT_CLAIM && self.has_reservations() { 0 } else { free }
    }

    fn live_turn(&self, now: u64) -> Option<Turn> {
        self.turn.filter(|turn| {
            now < turn.ends_at && turn.starts_left > 0 && self.parts[turn.part].wants_capacity()
        })
    }

    /// The part whose turn it is, or is next.
    fn turn_holder(&self, now: u64) -> Option<usize> {
        self.live_turn(now).map(|turn| turn.part).or_else(|| {
            let wanting = self.parts.iter().enumerate().filter(|(_, part)| part.wants_capacity());
            wanting.min_by_key(|(_, part)| (part.service, part.supply)).map(|(index, _)| index)
        })
    }

    /// Whether there is capacity for a full sync beside that of the leader.
    fn has_plenty(&self, turn_holder: usize, capacity: usize) -> bool {
        self.capacity_for(turn_holder, capacity) >= 2 * self.tasks_per_sync
    }

    /// A light part has short turns, or its tenants would wait long between two of them.
    fn turn_starts(&self, index: usize) -> usize {
        let weight = self.parts[index].weight;
        if self.is_slow && self.parts.iter().filter(|part| part.wants_capacity()).count() > 1 {
            return 1;
        }
        let heaviest = self
            .parts
            .iter()
            .filter(|part| part.wants_capacity())
            .map(|part| part.weight)
            .fold(weight, u64::max);
        (self.starts_per_turn as u64).saturating_mul(weight).div_ceil(heaviest) as usize
    }

    /// Whether a part that syncs anyway may claim outside of its turn. That saves a call, unless it is a small claim beside the leader's.
    fn may_refill(&self, index: usize, free: usize, now: u64) -> bool {
        let part = &self.parts[index];
        let saves_call = |turn: Turn| {
            part.supply == Supply::Unknown
                || !self.parts[turn.part].has_reservation()
                || free >= self.tasks_per_sync
        };
        self.live_turn(now).is_some_and(saves_call)
            && part.service < self.clock + part.cost(self.turn_starts(index))
    }
}
