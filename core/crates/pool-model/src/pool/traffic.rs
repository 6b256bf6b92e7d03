//! Random commands for tests of the machine and of its copies. Most of them fit the state of the pool, and some do not.

mod durable;
mod metered;
mod plain;
mod workflows;

use bytes::Bytes;
use ponos_model::hash;
use smol_str::{SmolStr, format_smolstr};

use super::command::{
    Accept, Add, Claim, Command, Declare, End, Ending, Grant, Import, Leave, OnTaken, Open, Post, Receive,
    Report, Resume, Row, Sync, Tick, Write,
};
use super::keys::{self, Fields, part};
use super::parts::grant::Pace;
use super::records::{
    Account, Bounds, Head, Header, Hold, InBatch, Inbox, Member, Routing, SUSPECTS, Schedule, Served, Session,
};
use super::records::{OWN_ID, Settings, Spec, State, Task};
use super::retention::{Keep, Retention};
use super::store::{MemoryStore, Store, Table};
use super::wire::Wire;
use super::worker::routes;
use super::{NEVER, TaskId, WorkerId, task};

const SLOTS: u32 = 4;

/// A pool in memory, and the clients that use it.
#[derive(Debug)]
pub struct Traffic {
    /// The pool. The caller applies the commands to it.
    pub store: MemoryStore,
    /// The time of the next step.
    pub now: u64,
    seed: u64,
    draws: u64,
    steps: u64,
}

impl Traffic {
    /// The seed also chooses the mix: how many tenants, how long the lists, and whether the pool begins with a migration.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self { store: MemoryStore::default(), now: 1_800_000_000_000, seed, draws: hash::mix(seed), steps: 0 }
    }

    /// Lets some time pass, and returns the commands of the next step.
    pub fn step(&mut self) -> Vec<Command> {
        self.steps += 1;
        self.now += if self.one_in(60) { self.below(400_000) } else { self.pick(&[0, 0, 1, 7, 60, 300]) };
        let migrating = self.seed % 3 == 1;
        match self.steps {
            2 => {
                let settings = Settings { slots: SLOTS, lease: 5_000, codec: "json".into() };
                vec![Command::Open(Open { migrating, settings })]
            }
            3..20 if migrating => vec![self.import(), self.command()],
            20 => vec![Command::Migrated(())],
            _ => (0..self.pick(&[1, 1, 1, 2, 5])).map(|_| self.command()).collect(),
        }
    }

    /// A record of the pool.
    #[must_use]
    pub fn record<T: Wire>(&self, key: &[u8]) -> Option<T> {
        T::decode(self.store.get(Table::Records, key)?)
    }

    /// All entries with a prefix.
    #[must_use]
    pub fn entries(&self, prefix: &[u8]) -> Vec<keys::Key> {
        self.store.range(prefix, prefix, usize::MAX)
    }

    /// The task with this id.
    #[must_use]
    pub fn task(&self, id: TaskId) -> Option<Task> {
        let head = self.store.get(Table::Records, &keys::head(&*id))?;
        Task::decode(id, head)
    }

    /// The command that makes the routes fit the workers.
    #[must_use]
    pub fn route(&self) -> Command {
        let is_active = |worker: &WorkerId| {
            self.record::<Session>(&keys::session(*worker)).is_some_and(|it| !it.draining)
        };
        let workers = self.store.heartbeats.keys().copied().filter(is_active);
        let members: Vec<_> =
            workers.filter_map(|worker| Some((worker, self.record(&keys::member(worker))?))).collect();
        let header: Header = self.record(keys::HEADER).unwrap_or_default();
        Command::Route((header.members, routes::compute(SLOTS, &members)))
    }

    /// The profile of a worker.
    #[must_use]
    pub fn profile(&self, worker: WorkerId) -> u64 {
        self.record::<Member>(&keys::member(worker)).unwrap_or_default().profile()
    }

    /// The command that stores a row of retention.
    #[must_use]
    pub fn retain(&self, row: &[u8], retention: &Retention) -> Command {
        let header: Header = self.record(keys::HEADER).unwrap_or_default();
        Command::Retain((header.members, vec![(Bytes::copy_from_slice(row), retention.encode())]))
    }

    /// The command that removes a row of the limits.
    #[must_use]
    pub fn lift(row: &[u8]) -> Command {
        match row.strip_prefix(&keys::pause("")[..]).or_else(|| row.strip_prefix(&keys::timed_holds("")[..]))
        {
            Some(name) => Command::Pause((name.to_vec().into(), false)),
            None => Command::Limit((row.to_vec().into(), Bytes::new())),
        }
    }

    fn below(&mut self, end: u64) -> u64 {
        self.draws = self.draws.wrapping_add(1);
        hash::mix(self.draws) % end.max(1)
    }

    fn one_in(&mut self, times: u64) -> bool {
        self.below(times) == 0
    }

    fn pick<T: Clone + Default>(&mut self, items: &[T]) -> T {
        items.get(self.below(items.len() as u64) as usize).cloned().unwrap_or_default()
    }

    fn name(&mut self, prefix: &str, names: u64) -> SmolStr {
        format_smolstr!("{prefix}{}", self.below(names))
    }

    fn tenant(&mut self) -> SmolStr {
        self.name("t", [1, 3, 3, 40][self.seed as usize % 4])
    }

    fn value(&mut self) -> Bytes {
        (0..self.below(6)).map(|_| self.pick(&[0, 1, b'v', 255])).collect()
    }

    /// A time that has passed, or one that is near.
    fn time(&mut self) -> u64 {
        if self.one_in(3) { self.now - 100 + self.below(3_000) } else { 0 }
    }

    fn token(&mut self) -> Bytes {
        Vec::new().number(self.now / 2_000 * 2_000 + 4_000).number(self.below(30)).into()
    }

    /// A task whose entry has this prefix.
    fn task_in(&mut self, prefix: &[u8]) -> Option<Task> {
        let entries = self.store.range(prefix, prefix, 50);
        let id = keys::task_of(&self.pick(&entries))?;
        self.task(id)
    }

    fn id_in(&mut self, states: &[u8]) -> TaskId {
        let state = self.pick(states);
        self.task_in(&[state])
            .map(|task| task.id)
            .filter(|id| !task::is_shadow(id))
            .unwrap_or_else(|| "t.none".into())
    }

    fn claim_of(&mut self, task: Option<&Task>) -> Claim {
        let is_stale = self.one_in(12);
        let claim =
            task.map(|task| Claim { id: task.id.clone(), fence: task.head.fence - u64::from(is_stale) });
        claim.unwrap_or_else(|| Claim { id: "t.none".into(), fence: 1 })
    }

    /// The claim of a task that is no shadow: a handler whose task has ended writes nothing.
    fn claim(&mut self, state: State) -> Claim {
        let task = self.task_in(&[state as u8]).filter(|task| !task::is_shadow(&task.id));
        self.claim_of(task.as_ref())
    }

    fn worker(&mut self) -> WorkerId {
        let workers: Vec<_> = self.store.heartbeats.keys().copied().collect();
        self.pick(&workers)
    }

    fn spec(&mut self) -> Spec {
        let routing = self.pick(&[
            Routing::Shared,
            Routing::Shared,
            Routing::Ordered,
            Routing::Keyed,
            Routing::Keyed,
            Routing::Resident,
        ]);
        let key = if routing == Routing::Shared { SmolStr::default() } else { self.name("k", 5) };
        let is_unique = routing != Routing::Resident && self.one_in(4);
        Spec {
            kind: self.name("kind", 3),
            version: self.pick(&[0, 0, 0, 1, 2]),
            tenant: self.tenant(),
            priority: self.pick(&[0, 0, 1, 255]),
            crashes: self.pick(&[0, 2, 4, 9]),
            parks: self.one_in(8),
            batch: self.pick(&[InBatch::No, InBatch::Member]),
            slot: (hash::stable(key.as_bytes()) % u64::from(SLOTS)) as u32,
            at_once: if key == "k0" { 3 } else { 1 },
            hold: if is_unique { self.pick(&[Hold::Start, Hold::End, Hold::Time]) } else { Hold::None },
            unique: if is_unique { self.name("u", 3) } else { SmolStr::default() },
            routing,
            key,
            ..Spec::default()
        }
    }

    fn add(&mut self) -> Add {
        let mut spec = self.spec();
        if spec.hold == Hold::Start && !self.one_in(3) {
            spec.bind_name_to_kind();
        }
        let mark: &[u8] = if self.one_in(2) { &[OWN_ID] } else { &[] };
        let is_alone = spec.routing == Routing::Resident || spec.hold != Hold::None;
        let count = if is_alone {
            1
        } else {
            self.pick(&[1, 1, 1, 1, 1, 3, if self.seed % 5 == 2 { 90 } else { 6 }])
        };
        let first = if self.one_in(10) { self.name("own", 20) } else { self.name("n", 1 << 40) };
        let tasks =
            (0..count).map(|at| (task::id(&spec.tenant, &format!("{first}-{at}")), self.value())).collect();
        let mut add = Add {
            parent: if self.one_in(8) { self.claim(State::Running) } else { Claim::default() },
            due: self.time(),
            deadline: if self.one_in(3) { self.time() } else { 0 },
            until: if spec.hold == Hold::Time { self.now + self.below(9_000) } else { 0 },
            after: (0..self.pick(&[0, 0, 0, 0, 1, 3])).map(|_| self.id_in(b"rrudocxpb")).collect(),
            spec: [&spec.encode(), mark].concat().into(),
            tasks,
            ..Add::default()
        };
        if spec.hold == Hold::Start {
            add.on_taken = self.pick(&[OnTaken::Refuse, OnTaken::Replace, OnTaken::Debounce]);
            (add.span, add.token) = (self.below(5_000), self.token());
        }
        if !is_alone && self.one_in(4) {
            let last = Spec {
                batch: InBatch::Last,
                kind: self.name("kind", 3),
                tenant: spec.tenant.clone(),
                ..Spec::default()
            };
            add.last = task::id(&spec.tenant, &format!("{first}-then"));
            add.last_spec = last.encode();
            add.last_body = self.value();
            add.last_due = self.time();
            add.last_deadline = if self.one_in(4) { self.time() } else { 0 };
        }
        add
    }

    fn end(&mut self, claim: Claim) -> End {
        use Ending::{Discard, Done, GiveUp, Open, Requeue, Unstarted};
        if self.is_durable() && self.one_in(3) {
            return self.durable_end(claim);
        }
        let ending = self.pick(&[Done, Done, Done, Done, Discard, Requeue, Requeue, Unstarted, GiveUp, Open]);
        let ending = if self.is_metered() && self.one_in(5) { Ending::Held } else { ending };
        let at = if ending == Open { self.now + self.below(3_000) } else { self.time() };
        End {
            claim,
            ending,
            at,
            failures: self.below(3) as u32,
            lingers: self.one_in(10),
            value: if ending == Done && self.one_in(12) { vec![b'r'; 16 << 10].into() } else { self.value() },
        }
    }

    fn sync(&mut self) -> Sync {
        let worker = self.worker();
        let number = self.record::<Session>(&keys::session(worker)).map_or(0, |session| session.number);
        let stamp = self.record::<Header>(keys::HEADER).map_or(0, |header| header.stamp);
        let mut ends = Vec::new();
        for entry in self.entries(&keys::claims(worker)) {
            if !self.one_in(3) && ends.len() < 36 {
                let claim = self.claim_of(keys::task_of(&entry).and_then(|id| self.task(id)).as_ref());
                ends.push(self.end(claim));
            }
        }
        Sync {
            worker,
            number: number + u64::from(!self.one_in(30)),
            confirmed: number + u64::from(self.one_in(60)),
            seen: stamp.saturating_sub(self.below(500_000)),
            signalled: if self.one_in(2) { stamp } else { 0 },
            recovers: self.one_in(20),
            capacity: self.pick(&[0, 1, 2, 5, 20, 200]),
            suspects: self.pick(&[SUSPECTS, SUSPECTS, SUSPECTS, 5, 0]),
            residents: !self.one_in(8),
            running: self.below(9) as u32,
            weight: self.below(3) as u32,
            profile: self.profile(worker),
            ends,
        }
    }

    fn member(&mut self) -> Member {
        let other = self.worker();
        if let Some(alike) = self.record(&keys::member(other)).filter(|_| self.one_in(3)) {
            return alike;
        }
        let kinds = (0..3).filter_map(|kind| {
            let served = Served {
                kind: format_smolstr!("kind{kind}"),
                lowest: self.pick(&[0, 0, 1]),
                highest: self.pick(&[1, u32::MAX]),
            };
            (!self.one_in(4)).then_some(served)
        });
        let kinds = kinds.collect();
        Member {
            activity: None,
            kinds,
            group: self.group(),
            weight: 1 + self.below(3) as u32,
            process: Some(Default::default()),
            retention: None,
        }
    }

    fn group(&mut self) -> SmolStr {
        if self.one_in(6) { "other" } else { task::DEFAULT_GROUP }.into()
    }

    fn limit(&mut self) -> Command {
        let names = [keys::tenant_limit(&*self.tenant()), keys::kind_limit(&*self.name("kind", 3))];
        let key = self.name("k", 5);
        let names = [&names[..], &[keys::key_limit(&*key), keys::tenant_key_limit("t0", &key)]].concat();
        let interval = self.pick(&[0, 0, 333, 100_000]);
        let bounds = Bounds {
            running: self.pick(&[NEVER, 1, 3]),
            waiting: self.pick(&[NEVER, NEVER, 20]),
            interval,
            tolerance: interval * self.below(3),
            share: 1 + self.below(3) as u32,
            paused: self.one_in(8),
        };
        match self.below(8) {
            0 => Command::Limit((
                keys::POOL.into(),
                Bounds { running: NEVER, waiting: 500, ..Bounds::default() }.encode(),
            )),
            1..4 => Command::Limit((self.pick(&names).into(), Bytes::new())),
            4..6 => {
                let name = self.pick(&names[..3]);
                self.grant(name, &bounds)
            }
            _ => Command::Limit((self.pick(&names).into(), bounds.encode())),
        }
    }

    fn grant(&mut self, name: keys::Key, bounds: &Bounds) -> Command {
        let pace = Pace {
            period: self.pick(&[0, 100]),
            phase: 30,
            is_yielding: self.one_in(3),
            is_contended: self.one_in(2),
        };
        let stored = self.store.get(Table::Records, &keys::ledger(&name));
        let [waiting, running, next] = [(); 3].map(|()| if self.one_in(6) { 1 } else { 2 * NEVER });
        let grant = Grant {
            name: name.into(),
            expected: stored.filter(|_| !self.one_in(8)).unwrap_or_default(),
            ceiling: Account { waiting, running, next },
            ledger: self.pick(&["", "first", "second"]).into(),
            row: if self.one_in(6) { Bytes::new() } else { pace.behind(&bounds.encode()) },
            next: self.pick(&[0, 7]),
        };
        // A limit that is removed gets no rate.
        Command::Grant(Grant { next: if grant.row.is_empty() { 0 } else { grant.next }, ..grant })
    }

    fn for_resident(&mut self) -> Command {
        let resident = self.pick(&self.entries(keys::RESIDENTS));
        let task = self.store.get(Table::Records, &resident).and_then(|id| self.task(keys::text(&id)));
        let inbox: Inbox = task
            .as_ref()
            .and_then(|task| self.record(&keys::parts(task).then(part::INBOX)))
            .unwrap_or_default();
        let claim = self.claim_of(task.filter(|task| task.head.fence > 0).as_ref());
        match self.below(4) {
            0 => Command::Receive(Receive {
                claim,
                from: self.below(inbox.next + 1),
                is_first: self.one_in(2),
            }),
            1 => Command::Accept(Accept {
                claim,
                turn: inbox.turns + u64::from(self.one_in(9)),
                messages: self.below(inbox.next - inbox.first + 2) as u32,
                bytes: self.below(9),
                kept: (0..self.below(2)).map(|_| self.value()).collect(),
            }),
            _ => {
                let (token, stop, message) = (self.token(), self.one_in(6), self.value());
                Command::Post(Post { token, resident: resident.into(), stop, message })
            }
        }
    }

    fn for_schedule(&mut self) -> Command {
        let key: Bytes = keys::of_tenant(keys::SCHEDULES, &self.name("s", 3), "t0").into();
        let (due, plan) = (if self.one_in(9) { NEVER } else { self.now + self.below(2_000) }, self.value());
        match self.below(7) {
            0 => Command::Unschedule(key),
            1..3 => {
                let (version, timing, template) =
                    (self.below(2) as u32, self.pick(&["a", "b"]).into(), self.value());
                Command::Declare(Declare { key, version, due, plan, timing, template })
            }
            _ => {
                let revision = self.record::<Schedule>(&key).map_or(0, |schedule| schedule.revision);
                let adds = (0..self.below(3)).map(|_| self.add()).collect();
                Command::Tick(Tick {
                    key,
                    revision,
                    due,
                    plan,
                    missed: self.below(2),
                    cancels: self.one_in(4),
                    adds,
                })
            }
        }
    }

    fn import(&mut self) -> Command {
        let spec = Spec { alias: self.name("t:t0.own", 20), hold: Hold::None, ..self.spec() };
        let spec = Spec {
            routing: if spec.routing == Routing::Resident { Routing::Keyed } else { spec.routing },
            ..spec
        };
        let state = self.pick(&[
            State::Ready,
            State::Ready,
            State::Delayed,
            State::Done,
            State::Dead,
            State::Blocked,
        ]);
        let (state, worker) =
            if spec.key.is_empty() && self.one_in(2) { (State::Running, 1) } else { (state, 0) };
        let (order, group) = (self.now * 1_000 - self.below(1 << 20), task::DEFAULT_GROUP.into());
        let at = if state.has_ended() { order } else { self.now + 500 };
        let head =
            Head { state, at, order, fence: order, worker, group, spec: spec.encode(), ..Head::default() };
        let id = self.name("3.old", 100);
        let row = |key: keys::Key, value| Row { table: Table::Records, key: key.into(), value };
        let rows =
            vec![row(keys::body(&*id), self.value()), row(keys::alias(&*spec.alias), id.to_string().into())];
        Command::Import(Import {
            id,
            head: head.encode(),
            after: vec![self.id_in(b"rd")],
            rows,
            entries: Vec::new(),
        })
    }

    fn for_workers(&mut self) -> Command {
        let worker = self.worker();
        match self.below(8) {
            _ if self.store.heartbeats.len() <= self.below([3, 6, 16][self.seed as usize % 3]) as usize => {
                Command::Join((hash::mix(self.draws) | 2, self.member()))
            }
            0 => Command::Drain(worker),
            1..3 => {
                let beat = self.store.heartbeat(worker).unwrap_or(0);
                Command::Leave(Leave {
                    worker,
                    beat: self.pick(&[NEVER, beat, beat, 7]),
                    crashed: !self.one_in(3),
                    location: self.value(),
                })
            }
            3 => {
                let member = self.store.get(Table::Records, &keys::member(worker)).filter(|_| self.one_in(2));
                Command::Report(Report { worker, member: member.unwrap_or_default(), notes: self.value() })
            }
            _ => self.route(),
        }
    }

    fn for_retention(&mut self) -> Command {
        let retention = Retention {
            done: Keep { count: self.pick(&[1, 3, 30]), age: self.pick(&[5_000, 600_000]) },
            dead: Keep { count: self.pick(&[1, 10]), age: self.pick(&[600_000, NEVER]) },
            ids: self.pick(&[0, 3_000]),
            ceiling: self.pick(&[40, NEVER]),
        };
        let row = keys::retention(task::DEFAULT_GROUP, &self.name("kind", 3));
        match self.below(10) {
            0 => self.retain(&row, &retention),
            1 => self.retain(keys::OTHER_RETENTION, &retention),
            _ => Command::Sweep(retention),
        }
    }

    fn for_operator(&mut self) -> Command {
        let names = [
            keys::POOL.to_vec(),
            keys::tenant_limit(&*self.tenant()),
            keys::kind_limit(&*self.name("kind", 3)),
            keys::of_tenant(keys::SCHEDULES, &self.name("s", 3), "t0"),
        ];
        match self.below(6) {
            0 => Command::RunNow(self.id_in(b"ddyyr")),
            1..3 => {
                let id = self.id_in(b"rudylkbapocxx");
                let task = self.task(id.clone()).filter(|_| !self.one_in(9));
                Command::Delete((id, task.map_or(State::Dead, |task| task.head.state)))
            }
            _ => Command::Pause((self.pick(&names).into(), self.one_in(6))),
        }
    }

    fn command(&mut self) -> Command {
        if self.is_durable() && self.one_in(3) {
            return if self.one_in(3) { self.for_workflows() } else { self.for_checkpoints() };
        }
        if self.is_metered() && self.one_in(4) {
            return self.for_metering();
        }
        match self.below(118) {
            0..24 => Command::Add(self.add()),
            24..58 => Command::Sync(self.sync()),
            58..68 => self.for_workers(),
            68..77 => self.for_resident(),
            77..81 => self.for_schedule(),
            81..85 => self.limit(),
            85..89 => Command::Cancel(self.id_in(b"rudylkbapo")),
            89..92 => {
                let token = self.token();
                let id = self.id_in(b"xxccppydr");
                let body = self.value();
                Command::Resume(Resume { token, id, body, forget: Vec::new() })
            }
            92..95 => {
                let part = self.pick(&[part::PROGRESS, part::LOG, b"tsone", b"tstwo"]).into();
                Command::Write(Write { claim: self.claim(State::Running), part, value: self.value() })
            }
            95..97 => {
                let claim = self.claim(State::Open);
                Command::Complete(End { lingers: false, ..self.end(claim) })
            }
            97..99 => {
                let claim = self.claim(State::Running);
                Command::End(self.end(claim))
            }
            99 => Command::Assign((self.tenant(), self.group())),
            100..108 => self.for_retention(),
            108..111 => Command::Pass((self.claim(State::Running), self.worker())),
            111 if self.seed % 4 >= 2 => Command::OldWrite(()),
            _ => self.for_operator(),
        }
    }
}
