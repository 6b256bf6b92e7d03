//! Calls to the handlers of a program: how many run at once, how each is asked to stop, and how each ends.
//!
//! Guarantees: a call begins only with a permit, and no permit is given while as many are out as the limit allows. Each
//! call ends once: answered, abandoned or returned. The levels of cancellation only rise, and a handler gets each
//! of them unless the call ended first. A call whose lease is over is not delivered and its reply does not count. A
//! reply that comes too late changes nothing, and its sender learns that. Closing ends in time, whatever handlers do.
//! Relies on: `now` never goes back; its driver asks for a [`turn`](Calls::turn) when
//! [`next_turn`](Calls::next_turn) says so, and after each change. Jobs and results are the driver's: it keeps them by
//! the call's token, and settles what was [returned](Action::Return) or [abandoned](Action::Abandon).

mod entry;

use std::collections::{BTreeMap, BTreeSet};

use self::entry::{Call, State};
pub use self::entry::{PATIENCE, Terms, Wait};

/// Names a call; a reply carries it back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Token {
    /// Which table of calls: one of a former process is another's.
    pub epoch: u64,
    /// The call's number in it.
    pub call: u64,
}

/// The right to begin one call: for [`Calls::take`], or back by [`Calls::give_back`].
#[derive(Debug, PartialEq, Eq)]
#[must_use = "it counts until it is used or given back"]
pub struct Permit(());

/// Why a handler should stop, mildest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CancelLevel {
    /// The program is closing; the handler may finish.
    Draining,
    /// The handler was cancelled.
    Cancelled,
    /// Its time is over.
    Deadline,
    /// Another consumer or worker has the event or task now, so the result does not count.
    Fenced,
    /// Nobody waits for the handler any more.
    Closed,
}

impl CancelLevel {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Draining => "draining",
            Self::Cancelled => "cancelled",
            Self::Deadline => "deadline",
            Self::Fenced => "fenced",
            Self::Closed => "closed",
        }
    }
}

/// What a handler, or the loop that runs it, gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Message {
    /// The call is to end, and why.
    Cancel(Token, CancelLevel),
    /// The handler is to be called.
    Invoke(Token),
}

/// What the driver has to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The job goes back, and does not count as tried: no handler has seen it.
    Return(Token, CancelLevel),
    /// The call has ended without a reply that counts.
    Abandon(Token),
    /// To be reported: something for this handler waits, because nobody fetches messages.
    Undelivered(Token),
    /// To be reported: this handler was to stop and has not done so.
    Unheeded(Token),
}

/// Why a reply does not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    /// The job is not this call's (any more).
    Fenced,
    /// All calls have ended.
    Closed,
    /// The call has ended before.
    Conflict,
}

/// How many calls there are and were.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Begun and not ended.
    pub open: usize,
    /// Ended by a reply that counted.
    pub answered: u64,
    /// Delivered, and ended without such a reply.
    pub abandoned: u64,
    /// Ended before they were delivered.
    pub returned: u64,
}

/// How far closing is.
#[derive(Clone, Copy, Debug)]
struct Closing {
    /// When handlers that still run are to stop.
    cancel: u64,
    /// When nobody waits for them any more.
    end: u64,
    level: CancelLevel,
}

/// The calls of one set of handlers.
#[derive(Debug)]
pub struct Calls {
    epoch: u64,
    limit: usize,
    reserved: usize,
    next: u64,
    calls: BTreeMap<u64, Call>,
    /// The agenda: when each call is to be looked at.
    due: BTreeSet<(u64, u64)>,
    /// Calls that wait to be delivered, oldest first.
    queue: BTreeSet<u64>,
    /// Ends that are not reported yet.
    cancels: Vec<(Token, CancelLevel)>,
    actions: Vec<Action>,
    closing: Option<Closing>,
    counts: Counts,
}

impl Calls {
    /// No calls yet, and at most `limit` at once. `epoch` is to be another for each table.
    #[must_use]
    pub fn new(epoch: u64, limit: usize) -> Self {
        Self {
            epoch,
            limit,
            reserved: 0,
            next: 0,
            calls: BTreeMap::new(),
            due: BTreeSet::new(),
            queue: BTreeSet::new(),
            cancels: Vec::new(),
            actions: Vec::new(),
            closing: None,
            counts: Counts::default(),
        }
    }

    /// How many calls there are and were.
    #[must_use]
    pub fn counts(&self) -> Counts {
        Counts { open: self.calls.len(), ..self.counts }
    }

    /// From now on so many at once. What is out above that stays until it ends.
    pub const fn set_limit(&mut self, limit: usize) {
        self.limit = limit;
    }

    /// The right to begin a call, if there is one free; it never waits.
    pub fn try_reserve(&mut self) -> Option<Permit> {
        let free = self.closing.is_none() && self.calls.len() + self.reserved < self.limit;
        free.then(|| {
            self.reserved += 1;
            Permit(())
        })
    }

    /// There was nothing to begin.
    pub const fn give_back(&mut self, permit: Permit) {
        let Permit(()) = permit;
        self.reserved -= 1;
    }

    /// A job is ours: a call begins, which has the permit until it ends.
    pub fn take(&mut self, now: u64, permit: Permit, terms: Terms) -> Token {
        self.give_back(permit);
        let token = Token { epoch: self.epoch, call: self.next };
        self.next += 1;
        self.calls.insert(token.call, Call::new(now, terms));
        self.schedule(token.call);
        if let Some(closing) = self.closing {
            self.raise(now, token.call, closing.level);
        }
        token
    }

    /// A job is ours, and its handler is called now: a call begins, unless it is closing; then the permit is free again.
    pub fn begin(&mut self, now: u64, permit: Permit, terms: Terms) -> Option<Token> {
        self.give_back(permit);
        self.pass(now);
        if self.closing.is_some() || terms.lease <= now {
            return None;
        }
        let token = self.token(self.next);
        self.next += 1;
        self.calls.insert(token.call, Call::delivered(terms));
        if terms != Terms::ENDLESS {
            self.schedule(token.call);
        }
        Some(token)
    }

    /// All that its handler needs is here: it is delivered when its turn comes.
    pub fn queue(&mut self, token: Token) {
        if let Some(call) = self.open(token).filter(|call| call.state == State::Taken) {
            call.state = State::Queued;
            self.queue.insert(token.call);
        }
    }

    /// The token of the call of this number.
    #[must_use]
    pub const fn token(&self, call: u64) -> Token {
        Token { epoch: self.epoch, call }
    }

    /// Why a call is to end, if it is.
    #[must_use]
    pub fn level(&self, token: Token) -> Option<CancelLevel> {
        self.calls.get(&token.call).and_then(|call| call.level)
    }

    /// Whether the end of a call is to be delivered.
    #[must_use]
    pub const fn has_cancels(&self) -> bool {
        !self.cancels.is_empty()
    }

    /// What is there for handlers: all that are to end, then at most so many that are to be called.
    pub fn deliver(&mut self, now: u64, most: usize) -> Vec<Message> {
        self.pass(now);
        let mut messages = Vec::new();
        for (token, level) in std::mem::take(&mut self.cancels) {
            messages.push(Message::Cancel(token, level));
            if let Some(call) = self.calls.get_mut(&token.call) {
                call.undelivered.end();
                if level > CancelLevel::Draining {
                    call.unheeded.begin(now);
                }
                self.schedule(token.call);
            }
        }
        for _ in 0..most {
            let Some(number) = self.queue.pop_first() else { break };
            if let Some(call) = self.calls.get_mut(&number) {
                call.state = State::Delivered;
                call.undelivered.end();
                messages.push(Message::Invoke(Token { epoch: self.epoch, call: number }));
                self.schedule(number);
            }
        }
        messages
    }

    /// A handler has finished: whether its result counts. If so, the driver settles the job by it.
    ///
    /// # Errors
    /// Why it does not; nothing else has changed then, but a call that was [`CancelLevel::Fenced`] has ended.
    pub fn reply(&mut self, now: u64, token: Token) -> Result<(), Refused> {
        self.pass(now);
        let refused = self.refusal(token);
        let Some(call) = self.open(token) else { return Err(refused) };
        let fenced = call.level >= Some(CancelLevel::Fenced);
        if call.state != State::Delivered {
            return Err(Refused::Fenced);
        }
        if call.level.is_some() {
            self.cancels.retain(|(other, _)| *other != token);
        }
        self.forget(token.call);
        if fenced {
            self.abandoned(token);
            return Err(Refused::Fenced);
        }
        self.counts.answered += 1;
        Ok(())
    }

    /// The engine has confirmed that the job is ours until `lease`.
    pub fn renew(&mut self, now: u64, token: Token, lease: u64) {
        self.pass(now);
        if let Some(call) = self.open(token) {
            call.terms.lease = lease;
            self.schedule(token.call);
        }
    }

    /// The call is to end. Milder reasons than one that was given before change nothing.
    pub fn cancel(&mut self, now: u64, token: Token, level: CancelLevel) {
        if self.open(token).is_some() {
            self.raise(now, token.call, level);
        }
    }

    /// Begins no more calls. Those that run may go on for `grace`, and have `limit` after that to stop. A second call may
    /// only shorten that.
    pub fn close(&mut self, now: u64, grace: u64, limit: u64) {
        let cancel = now.saturating_add(grace);
        let mut closing = Closing { cancel, end: cancel.saturating_add(limit), level: CancelLevel::Draining };
        if let Some(before) = self.closing {
            closing.cancel = closing.cancel.min(before.cancel);
            closing.end = closing.end.min(before.end);
            closing.level = before.level;
        }
        self.closing = Some(closing);
        self.raise_all(now, closing.level);
    }

    /// Whether it was closed and nothing is waited for any more.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        let idle = self.calls.is_empty() && self.reserved == 0;
        self.closing.is_some_and(|closing| idle || closing.level == CancelLevel::Closed)
    }

    /// What is to be done by now.
    pub fn turn(&mut self, now: u64) -> Vec<Action> {
        self.pass(now);
        std::mem::take(&mut self.actions)
    }

    /// When time alone changes something next.
    #[must_use]
    pub fn next_turn(&self) -> Option<u64> {
        let closing = self.closing.and_then(|closing| match closing.level {
            CancelLevel::Draining => Some(closing.cancel),
            CancelLevel::Closed => None,
            _ => Some(closing.end),
        });
        self.due.first().map(|(when, _)| *when).into_iter().chain(closing).min()
    }

    fn open(&mut self, token: Token) -> Option<&mut Call> {
        self.calls.get_mut(&token.call).filter(|_| token.epoch == self.epoch)
    }

    /// Why a reply to a call that is not open does not count.
    fn refusal(&self, token: Token) -> Refused {
        if token.epoch != self.epoch || token.call >= self.next {
            Refused::Fenced
        } else if self.is_closed() {
            Refused::Closed
        } else {
            Refused::Conflict
        }
    }

    /// Does what time alone brings.
    fn pass(&mut self, now: u64) {
        if let Some(closing) = &mut self.closing {
            let level = match now {
                _ if now >= closing.end => CancelLevel::Closed,
                _ if now >= closing.cancel => CancelLevel::Cancelled,
                _ => CancelLevel::Draining,
            };
            if level > closing.level {
                closing.level = level;
                self.raise_all(now, level);
            }
        }
        while let Some((_, number)) = self.due.first().copied().filter(|(when, _)| *when <= now) {
            self.look(now, number);
        }
    }

    /// Does what time alone brings to one call.
    fn look(&mut self, now: u64, number: u64) {
        let Some(terms) = self.calls.get(&number).map(|call| call.terms) else { return };
        if terms.lease <= now {
            self.raise(now, number, CancelLevel::Fenced);
        } else if terms.deadline <= now {
            self.raise(now, number, CancelLevel::Deadline);
        }
        let token = Token { epoch: self.epoch, call: number };
        if let Some(call) = self.calls.get_mut(&number) {
            if call.undelivered.is_due(now) {
                self.actions.push(Action::Undelivered(token));
            }
            if call.unheeded.is_due(now) {
                self.actions.push(Action::Unheeded(token));
            }
            self.schedule(number);
        }
    }

    fn raise_all(&mut self, now: u64, level: CancelLevel) {
        for number in self.calls.keys().copied().collect::<Vec<_>>() {
            self.raise(now, number, level);
        }
    }

    fn raise(&mut self, now: u64, number: u64, level: CancelLevel) {
        let Some(call) = self.calls.get_mut(&number).filter(|call| call.level < Some(level)) else { return };
        let token = Token { epoch: self.epoch, call: number };
        call.level = Some(level);
        if call.state != State::Delivered {
            self.forget(number);
            self.counts.returned += 1;
            self.actions.push(Action::Return(token, level));
            return;
        }
        call.undelivered.begin(now);
        self.cancels.push((token, level));
        self.schedule(number);
        if level == CancelLevel::Closed {
            self.forget(number);
            self.abandoned(token);
        }
    }

    fn abandoned(&mut self, token: Token) {
        self.counts.abandoned += 1;
        self.actions.push(Action::Abandon(token));
    }

    fn forget(&mut self, number: u64) {
        let Some(call) = self.calls.remove(&number) else { return };
        if call.look < u64::MAX {
            self.due.remove(&(call.look, number));
        }
        if call.state == State::Queued {
            self.queue.remove(&number);
        }
    }

    fn schedule(&mut self, number: u64) {
        let Some(call) = self.calls.get_mut(&number) else { return };
        if call.look < u64::MAX {
            self.due.remove(&(call.look, number));
        }
        call.look = call.next();
        if call.look < u64::MAX {
            self.due.insert((call.look, number));
        }
    }
}

#[cfg(test)]
#[path = "call_tests.rs"]
mod tests;
