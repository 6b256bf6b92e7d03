//! Calls to handlers: some sentences by example, and what always holds under random inputs.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;

/// Has a call at 0 that is delivered.
fn running(calls: &mut Calls, terms: Terms) -> Token {
    let token = queued(calls, terms);
    assert_eq!(calls.deliver(0, 1), [Message::Invoke(token)]);
    token
}

fn queued(calls: &mut Calls, terms: Terms) -> Token {
    let permit = calls.try_reserve().expect("a permit is free");
    let token = calls.take(0, permit, terms);
    calls.queue(token);
    token
}

#[test]
fn a_permit_is_free_again_when_its_call_is_answered() {
    let mut calls = Calls::new(1, 2);
    let token = running(&mut calls, Terms::ENDLESS);
    let permit = calls.try_reserve().expect("two at once");
    assert_eq!(calls.try_reserve(), None);
    assert_eq!(calls.reply(0, token), Ok(()));
    assert!(calls.try_reserve().is_some());
    calls.give_back(permit);
    calls.set_limit(1);
    assert_eq!((calls.try_reserve(), calls.counts().answered), (None, 1));
}

#[test]
fn each_harder_reason_is_told_and_ends_come_before_new_calls() {
    let mut calls = Calls::new(1, 2);
    let token = running(&mut calls, Terms::ENDLESS);
    let next = queued(&mut calls, Terms::ENDLESS);
    for level in [CancelLevel::Draining, CancelLevel::Deadline, CancelLevel::Cancelled, CancelLevel::Deadline]
    {
        calls.cancel(0, token, level);
    }
    let told = [CancelLevel::Draining, CancelLevel::Deadline].map(|level| Message::Cancel(token, level));
    assert_eq!(calls.deliver(0, 0), told);
    assert_eq!(calls.deliver(0, 9), [Message::Invoke(next)]);
}

#[test]
fn a_handler_that_does_not_stop_is_told_once() {
    let mut calls = Calls::new(1, 1);
    let token = running(&mut calls, Terms { deadline: 50, ..Terms::ENDLESS });
    assert_eq!((calls.next_turn(), calls.turn(50)), (Some(50), vec![]));
    assert_eq!(calls.deliver(60, 1), [Message::Cancel(token, CancelLevel::Deadline)]);
    assert_eq!((calls.next_turn(), calls.turn(1_059)), (Some(1_060), vec![]));
    assert_eq!(calls.turn(1_060), [Action::Unheeded(token)]);
    assert_eq!((calls.next_turn(), calls.turn(9_000)), (None, vec![]));
    assert_eq!(calls.reply(9_000, token), Ok(()), "it was late, and its job is still ours");
}

#[test]
fn a_job_whose_lease_is_over_goes_back_though_nobody_has_asked_for_a_turn() {
    let mut calls = Calls::new(1, 2);
    let token = queued(&mut calls, Terms { lease: 50, ..Terms::ENDLESS });
    let renewed = queued(&mut calls, Terms { lease: 900, ..Terms::ENDLESS });
    assert_eq!(calls.deliver(50, 1), [Message::Invoke(renewed)]);
    calls.renew(60, renewed, 90);
    calls.renew(90, renewed, 200);
    assert_eq!(calls.reply(91, renewed), Err(Refused::Fenced), "it was renewed too late");
    assert_eq!(calls.turn(91), [Action::Return(token, CancelLevel::Fenced), Action::Abandon(renewed)]);
}

#[test]
fn a_token_of_another_table_is_refused() {
    let mut calls = Calls::new(1, 1);
    let token = running(&mut calls, Terms::ENDLESS);
    assert_eq!(calls.reply(0, Token { epoch: 2, ..token }), Err(Refused::Fenced));
    assert_eq!(calls.reply(0, Token { call: 7, ..token }), Err(Refused::Fenced));
    assert_eq!((calls.reply(0, token), calls.reply(0, token)), (Ok(()), Err(Refused::Conflict)));
}

#[test]
fn a_job_that_arrives_while_closing_goes_back_and_closing_waits_for_it() {
    let mut calls = Calls::new(1, 1);
    let permit = calls.try_reserve().expect("a permit is free");
    calls.close(0, 10, 10);
    assert!(!calls.is_closed());
    let token = calls.take(5, permit, Terms::ENDLESS);
    assert_eq!(calls.turn(5), [Action::Return(token, CancelLevel::Draining)]);
    assert!(calls.is_closed());
}

#[test]
fn closing_again_may_only_make_it_shorter() {
    let mut calls = Calls::new(1, 1);
    let token = running(&mut calls, Terms::ENDLESS);
    for (grace, limit) in [(500, 500), (900, 900), (10, 90)] {
        calls.close(0, grace, limit);
        assert!(calls.next_turn() <= Some(500));
    }
    assert_eq!((calls.turn(99), calls.turn(100)), (vec![], vec![Action::Abandon(token)]));
    assert_eq!((calls.is_closed(), calls.reply(100, token)), (true, Err(Refused::Closed)));
    calls.close(200, 900, 900);
    assert!(calls.is_closed());
}

#[derive(Clone, Debug)]
enum Step {
    Reserve,
    GiveBack,
    Take(u64, u64),
    Begin(u64, u64),
    Queue(usize),
    Deliver(usize),
    Reply(usize),
    Cancel(usize, CancelLevel),
    Renew(usize, u64),
    Limit(usize),
    Close(u64, u64),
    /// Time passes, and what is due is done in time, or only when something else happens.
    Pass(u64, bool),
}

fn step() -> impl Strategy<Value = Step> {
    use CancelLevel::{Cancelled, Closed, Deadline, Draining, Fenced};
    let term = || prop_oneof![1_u64..3_000, Just(u64::MAX)];
    let levels = prop::sample::select(vec![Draining, Cancelled, Deadline, Fenced, Closed]);
    prop_oneof![
        6 => Just(Step::Reserve),
        1 => Just(Step::GiveBack),
        6 => (term(), term()).prop_map(|(lease, deadline)| Step::Take(lease, deadline)),
        3 => (term(), term()).prop_map(|(lease, deadline)| Step::Begin(lease, deadline)),
        6 => any::<usize>().prop_map(Step::Queue),
        5 => (0_usize..4).prop_map(Step::Deliver),
        4 => any::<usize>().prop_map(Step::Reply),
        3 => (any::<usize>(), levels).prop_map(|(pick, level)| Step::Cancel(pick, level)),
        2 => (any::<usize>(), 1_u64..3_000).prop_map(|(pick, lease)| Step::Renew(pick, lease)),
        1 => (0_usize..6).prop_map(Step::Limit),
        1 => (0_u64..2_000, 0_u64..2_000).prop_map(|(grace, limit)| Step::Close(grace, limit)),
        6 => (0_u64..900, prop::bool::weighted(0.6)).prop_map(|(time, punctual)| Step::Pass(time, punctual)),
    ]
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    prop::collection::vec(step(), 0..80)
}

/// What an observer knows of a call.
#[derive(Clone, Debug)]
struct Seen {
    taken: u64,
    terms: Terms,
    delivered: Option<u64>,
    /// The hardest reason that there is for it to end.
    asked: Option<CancelLevel>,
    told: Vec<CancelLevel>,
    /// Since when it knows that it is to stop.
    stop: Option<u64>,
    /// All that has ended it; there is to be one.
    ends: Vec<(u64, &'static str)>,
    late: Vec<(u64, Action)>,
}

/// Drives a table by random steps, and keeps what can be seen from outside.
struct World {
    now: u64,
    calls: Calls,
    permits: Vec<Permit>,
    limit: usize,
    seen: BTreeMap<Token, Seen>,
    closed: bool,
    /// Whether it was asked for its turn each time that it wanted.
    punctual: bool,
}

impl World {
    fn new() -> Self {
        let (calls, permits, seen) = (Calls::new(7, 3), Vec::new(), BTreeMap::new());
        Self { now: 0, calls, permits, limit: 3, seen, closed: false, punctual: true }
    }

    fn held(&self) -> usize {
        self.permits.len() + self.seen.values().filter(|seen| seen.ends.is_empty()).count()
    }

    /// A call that begins now.
    fn seen(&self, lease: u64, deadline: u64) -> Seen {
        let (lease, deadline) = (self.now.saturating_add(lease), self.now.saturating_add(deadline));
        let (told, ends, late) = (Vec::new(), Vec::new(), Vec::new());
        let asked = self.closed.then_some(CancelLevel::Draining);
        let terms = Terms { lease, deadline };
        Seen { taken: self.now, terms, delivered: None, asked, told, stop: None, ends, late }
    }

    fn pick(&self, pick: usize) -> Option<Token> {
        self.seen.keys().nth(pick % self.seen.len().max(1)).copied()
    }

    /// As a driver does it: after each step there is a turn.
    fn step(&mut self, step: &Step) {
        match *step {
            Step::Reserve => self.permits.extend(self.calls.try_reserve()),
            Step::GiveBack => {
                self.permits.pop().into_iter().for_each(|permit| self.calls.give_back(permit));
            }
            Step::Take(lease, deadline) => {
                let Some(permit) = self.permits.pop() else { return };
                let seen = self.seen(lease, deadline);
                self.seen.insert(self.calls.take(self.now, permit, seen.terms), seen);
            }
            Step::Begin(lease, deadline) => {
                let Some(permit) = self.permits.pop() else { return };
                let seen = Seen { delivered: Some(self.now), ..self.seen(lease, deadline) };
                let token = self.calls.begin(self.now, permit, seen.terms);
                assert_eq!(token.is_none(), self.closed, "while it is closing nothing begins");
                self.seen.extend(token.map(|token| (token, seen)));
            }
            Step::Queue(pick) => self.pick(pick).into_iter().for_each(|token| self.calls.queue(token)),
            Step::Deliver(most) => self.deliver(most),
            Step::Reply(pick) => {
                let Some(token) = self.pick(pick) else { return };
                if self.calls.reply(self.now, token).is_ok() {
                    self.seen.get_mut(&token).unwrap().ends.push((self.now, "answered"));
                }
            }
            Step::Cancel(pick, level) => {
                let Some(token) = self.pick(pick) else { return };
                self.calls.cancel(self.now, token, level);
                self.ask(token, level);
            }
            Step::Renew(pick, time) => {
                let Some(token) = self.pick(pick) else { return };
                self.calls.renew(self.now, token, self.now + time);
                let terms = &mut self.seen.get_mut(&token).unwrap().terms;
                if terms.lease > self.now {
                    terms.lease = self.now + time;
                }
            }
            Step::Limit(limit) => {
                self.limit = limit;
                self.calls.set_limit(limit);
            }
            Step::Close(grace, limit) => {
                self.calls.close(self.now, grace, limit);
                self.closed = true;
                self.seen.keys().copied().collect::<Vec<_>>().into_iter().for_each(|token| {
                    self.ask(token, CancelLevel::Draining);
                });
            }
            Step::Pass(time, punctual) => {
                let end = self.now + time;
                while let Some(next) = self.calls.next_turn().filter(|next| punctual && *next <= end) {
                    self.now = self.now.max(next);
                    self.turn();
                }
                self.now = end;
                self.punctual &= punctual;
                return;
            }
        }
        self.turn();
    }

    fn ask(&mut self, token: Token, level: CancelLevel) {
        let seen = self.seen.get_mut(&token).unwrap();
        seen.asked = seen.asked.max(Some(level));
    }

    fn turn(&mut self) {
        for action in self.calls.turn(self.now) {
            let (Action::Return(token, _)
            | Action::Abandon(token)
            | Action::Undelivered(token)
            | Action::Unheeded(token)) = action;
            let seen = self.seen.get_mut(&token).unwrap();
            match action {
                Action::Return(..) => seen.ends.push((self.now, "returned")),
                Action::Abandon(_) => seen.ends.push((self.now, "abandoned")),
                Action::Undelivered(_) | Action::Unheeded(_) => seen.late.push((self.now, action)),
            }
        }
    }

    fn deliver(&mut self, most: usize) {
        for message in self.calls.deliver(self.now, most) {
            match message {
                Message::Invoke(token) => {
                    let seen = self.seen.get_mut(&token).unwrap();
                    assert_eq!(seen.delivered.replace(self.now), None, "called once");
                }
                Message::Cancel(token, level) => {
                    let seen = self.seen.get_mut(&token).unwrap();
                    assert!(seen.ends.iter().all(|(_, how)| *how != "answered"), "it is over: {seen:?}");
                    seen.told.push(level);
                    if level > CancelLevel::Draining {
                        seen.stop.get_or_insert(self.now);
                    }
                }
            }
        }
    }

    /// All that was there at the end of these steps.
    fn after(steps: &[Step]) -> Self {
        let mut world = Self::new();
        steps.iter().for_each(|step| world.step(step));
        world
    }
}

proptest! {
    /// H1.
    #[test]
    fn permits_are_given_up_to_the_limit_and_not_above(steps in steps()) {
        let mut world = World::new();
        for step in steps {
            let (held, given) = (world.held(), world.permits.len());
            let free = held < world.limit && !world.closed;
            world.step(&step);
            if let Step::Reserve = step {
                prop_assert_eq!(world.permits.len() > given, free, "{} of {} are out", held, world.limit);
            } else {
                prop_assert!(world.held() <= held, "only to reserve takes a permit");
            }
        }
    }

    /// H2.
    #[test]
    fn every_call_ends_in_exactly_one_way(steps in steps()) {
        let mut world = World::after(&steps);
        world.step(&Step::Close(0, 0));
        for (token, seen) in &world.seen {
            prop_assert_eq!(seen.ends.len(), 1, "{:?}: {:?}", token, seen);
            prop_assert_eq!(seen.ends[0].1 == "returned", seen.delivered.is_none(), "only what nobody saw goes back");
        }
        let Counts { open, answered, abandoned, returned } = world.calls.counts();
        prop_assert_eq!((open, answered + abandoned + returned), (0, world.seen.len() as u64));
    }

    /// H3.
    #[test]
    fn nothing_is_delivered_or_answered_after_the_end_of_its_lease(steps in steps()) {
        for seen in World::after(&steps).seen.values() {
            prop_assert!(seen.delivered.is_none_or(|when| when < seen.terms.lease), "{:?}", seen);
            let answered = seen.ends.iter().find(|(_, how)| *how == "answered");
            prop_assert!(answered.is_none_or(|(when, _)| *when < seen.terms.lease), "{:?}", seen);
        }
    }

    /// H4.
    #[test]
    fn each_rise_of_a_reason_to_end_is_delivered_unless_the_call_was_answered_first(steps in steps()) {
        let mut world = World::after(&steps);
        world.step(&Step::Deliver(0));
        for seen in world.seen.values().filter(|seen| seen.delivered.is_some()) {
            prop_assert!(seen.told.is_sorted_by(|one, next| one < next), "only up: {:?}", seen);
            if seen.ends.is_empty() {
                let by_time = [(CancelLevel::Deadline, seen.terms.deadline), (CancelLevel::Fenced, seen.terms.lease)];
                let by_time = by_time.into_iter().filter(|(_, end)| *end <= world.now).map(|(level, _)| level).max();
                prop_assert!(seen.told.last().copied() >= seen.asked.max(by_time), "{:?}", seen);
            }
        }
    }

    /// H5.
    #[test]
    fn closing_ends_in_time_though_no_handler_replies(steps in steps(), grace in 0_u64..3_000, limit in 0_u64..3_000) {
        let mut world = World::after(&steps);
        world.step(&Step::Close(grace, limit));
        world.step(&Step::Close(9_000, 9_000));
        world.step(&Step::Pass(grace + limit, true));
        prop_assert!(world.calls.is_closed());
        prop_assert_eq!((world.calls.counts().open, world.calls.try_reserve()), (0, None));
    }

    /// H6.
    #[test]
    fn a_reply_after_the_end_changes_nothing_and_is_told(steps in steps()) {
        let mut world = World::after(&steps);
        world.turn();
        let before = format!("{:?}", world.calls);
        for (token, _) in world.seen.iter().filter(|(_, seen)| !seen.ends.is_empty()) {
            let closed = world.calls.is_closed();
            let why = if closed { Refused::Closed } else { Refused::Conflict };
            prop_assert_eq!(world.calls.reply(world.now, *token), Err(why));
        }
        prop_assert_eq!(before, format!("{:?}", world.calls));
    }

    /// H7.
    #[test]
    fn what_was_not_delivered_goes_back_within_a_turn_of_its_end(steps in steps()) {
        let mut world = World::new();
        for step in steps {
            world.step(&step);
            for seen in world.seen.values().filter(|seen| seen.delivered.is_none() && seen.asked.is_some()) {
                prop_assert!(!seen.ends.is_empty(), "{:?}", seen);
            }
        }
    }

    /// H8.
    #[test]
    fn nothing_waits_for_longer_than_a_second_untold(steps in steps()) {
        let world = World::after(&steps);
        for seen in world.seen.values().filter(|_| world.punctual) {
            let end = seen.ends.first().map_or(world.now, |(when, _)| *when);
            let told = |what: fn(Token) -> Action, since: Option<u64>, until: u64| {
                let times = seen.late.iter().filter(|(_, action)| *action == what(token_of(action)));
                let times: Vec<u64> = times.map(|(when, _)| *when).collect();
                let due = since.map(|since| since + PATIENCE).filter(|due| *due < until);
                (due.is_none_or(|due| times.contains(&due)), times.len())
            };
            let (fetched, _) = told(Action::Undelivered, Some(seen.taken), seen.delivered.unwrap_or(end));
            let (heeded, times) = told(Action::Unheeded, seen.stop, end);
            prop_assert!(fetched && heeded && times <= 1, "{:?}", seen);
        }
    }
}

const fn token_of(action: &Action) -> Token {
    match *action {
        Action::Return(token, _)
        | Action::Abandon(token)
        | Action::Undelivered(token)
        | Action::Unheeded(token) => token,
    }
}
