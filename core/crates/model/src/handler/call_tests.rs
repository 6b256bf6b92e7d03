//! Tests of `call`. Times are seconds.

use proptest::prelude::*;

use super::*;

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

fn pass(calls: &mut Calls<()>, time: u64) {
    calls.pass(Now { time: seconds(time), term: Some(1) });
}

/// One queued call, at a limit of one.
fn queued(terms: Terms) -> (Calls<()>, CallId) {
    let mut calls = Calls::new(1);
    pass(&mut calls, 0);
    let id = calls.admit(terms, ());
    calls.queue(id);
    (calls, id)
}

/// Why a call has to end at this time.
fn reasons(calls: &mut Calls<()>, id: CallId, time: u64) -> (Option<CancelLevel>, Option<Interrupt>) {
    pass(calls, time);
    let status = calls.calls[&id].status;
    (status.level, status.interrupt)
}

#[test]
fn a_time_limit_counts_only_the_time_of_the_handler() {
    let (mut calls, id) = queued(Terms { time_limit: Some(seconds(2)), ..Terms::default() });
    pass(&mut calls, 10);
    calls.start_next();
    assert_eq!(calls.next_deadline(), Some(seconds(12)));
    calls.set_timed(id, false);
    pass(&mut calls, 20);
    calls.set_timed(id, true);
    assert_eq!(reasons(&mut calls, id, 21), (None, None));
    assert_eq!(reasons(&mut calls, id, 22), (Some(CancelLevel::Deadline), Some(Interrupt::TimeLimit)));
}

#[test]
fn closing_drains_then_cancels_then_abandons() {
    for (is_cooperative, interrupt) in [(false, Some(Interrupt::Grace)), (true, None)] {
        let (mut calls, id) = queued(Terms { is_cooperative, ..Terms::default() });
        calls.start_next();
        calls.close(seconds(5));
        calls.close(seconds(50));
        calls.set_grace(id, seconds(50));
        assert_eq!(reasons(&mut calls, id, 4), (Some(CancelLevel::Draining), None));
        assert_eq!(reasons(&mut calls, id, 5), (Some(CancelLevel::Cancelled), interrupt));
        pass(&mut calls, 6);
        assert!(!calls.is_closed());
        assert_eq!(
            reasons(&mut calls, id, 7),
            (Some(CancelLevel::Closed), interrupt.or(Some(Interrupt::Lost)))
        );
        pass(&mut calls, 60);
        assert!(calls.is_closed());
        assert_eq!(calls.overdue, [id], "it is reported once");
    }
}

/// A table of calls, and what its driver has seen.
struct Driver {
    calls: Calls<Option<u64>>,
    now: Now,
    seen: BTreeMap<CallId, Status>,
    closed_by: Duration,
}

impl Driver {
    fn act(&mut self, action: u8, number: u64) {
        let calls = &mut self.calls;
        let id = calls.last.saturating_sub(number);
        let terms = Terms {
            is_unlimited: number == 0,
            is_cooperative: number == 1,
            time_limit: Some(seconds(number)),
        };
        match action {
            0..8 => _ = calls.admit(terms, self.now.term),
            8..16 => calls.queue(id),
            16..24 => {
                let started = calls.start_next().map(|id| self.seen.get(&id).copied().unwrap_or_default());
                assert!(
                    started.is_none_or(|before| before.stage == Stage::Waiting && before.interrupt.is_none())
                );
            }
            24..28 => _ = calls.release(id),
            28..32 => self.now.time += seconds(number),
            32 => self.now.term = Some(number).filter(|term| *term > 0),
            33 => calls.tell(id, CancelLevel::Cancelled),
            34 => calls.drain(id, seconds(number)),
            35 => _ = calls.return_queued(),
            _ => {
                calls.close(seconds(number));
                self.closed_by = self.closed_by.min(self.now.time + seconds(number) + CLEAN_UP);
            }
        }
        calls.pass(self.now);
    }

    fn check(&mut self) {
        let changed = std::mem::take(&mut self.calls.changed);
        for (id, call) in self.calls.iter() {
            let before = self.seen.insert(id, call.status).unwrap_or_default();
            assert!(before == call.status || changed.contains(&id), "each change is reported");
            assert!(before.level <= call.status.level);
            let has_lease = call.data.is_some() && call.data == self.now.term;
            assert!(has_lease || call.status.level >= Some(CancelLevel::Fenced));
            assert!(!self.calls.is_closing() || call.status.level.is_some());
        }
        let limited = || self.calls.iter().filter(|(_, call)| !call.terms.is_unlimited);
        let started = limited().filter(|(_, call)| call.status.stage > Stage::Waiting).count();
        assert!(started <= self.calls.limit);
        assert!(started == self.calls.limit || self.calls.next() == self.calls.queue.first().copied());
        assert_eq!(self.calls.admitted(), limited().count());
        assert!(self.calls.next_deadline().is_none_or(|due| due > self.now.time));
        assert!(self.calls.is_closed() || self.now.time < self.closed_by);
    }
}

proptest! {
    #[test]
    fn the_guarantees_hold_after_any_steps(steps in prop::collection::vec((0_u8..37, 0_u64..5), 0..100)) {
        let now = Now { time: Duration::ZERO, term: Some(1) };
        let mut driver = Driver { calls: Calls::new(2), now, seen: BTreeMap::new(), closed_by: Duration::MAX };
        driver.calls.pass(now);
        for (action, number) in steps {
            driver.act(action, number);
            driver.check();
        }
    }
}
