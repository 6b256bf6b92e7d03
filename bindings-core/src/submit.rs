//! Running an operation for a foreign caller: first on its own thread, then, if it has to wait, on the runtime.

use std::sync::Arc;
use std::task::Poll;

use ponos::{Error, Result};

use crate::operation::Begun;
use crate::ops;
use crate::panics::caught;
use crate::plain::{Object, Plain};
use crate::runtime::{self, Polled};
use crate::task::{Call, Completion, Guarded};

/// What [`submit`] returns.
#[derive(Debug)]
pub enum Submitted {
    /// The result was there at once; `done` has not been and will not be called.
    Ready(Result<Plain>),
    /// `done` will be called, exactly once, on a thread of the runtime or by whoever cancels.
    Pending(Cancel),
}

/// Ends a pending call: its `done` is called with `Closed`, unless it was called already. Dropping it does
/// nothing.
#[derive(Clone, Default)]
pub struct Cancel(Option<Arc<dyn Polled>>);

impl Cancel {
    /// Ends the call. A write that was sent may still be applied.
    pub fn cancel(&self) {
        if let Some(call) = &self.0 {
            call.end();
        }
    }
}

impl std::fmt::Debug for Cancel {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("Cancel")
    }
}

/// Does the operation of this name on an object: polls it here, and gives it to the runtime if it has to wait.
///
/// A panic anywhere in it becomes `Internal`; every error says which operation and which object.
pub fn submit(
    on: &Object,
    op: &str,
    args: Vec<Plain>,
    done: impl FnOnce(Result<Plain>) + Send + 'static,
) -> Submitted {
    attempt(on, op, args, done).0
}

/// As [`submit`]; and whether the call is one that can have to wait.
pub(crate) fn attempt(
    on: &Object,
    op: &str,
    args: Vec<Plain>,
    done: impl FnOnce(Result<Plain>) + Send + 'static,
) -> (Submitted, bool) {
    let begun = caught(|| ops::begin(on, op, args)).and_then(|begun| begun);
    let ready = |result: Result<Plain>| Submitted::Ready(result.map_err(|error| place(error, on, op)));
    let mut work = match begun {
        Ok(Begun::Ready(answer)) => return (Submitted::Ready(Ok(answer)), false),
        Ok(Begun::Waits(work)) => Guarded::new(work),
        Err(error) => return (ready(Err(error)), false),
    };
    let turn = match runtime::PollPermit::begin() {
        Ok(turn) => turn,
        Err(error) => return (ready(Err(error)), false),
    };
    let _entered = turn.owned().handle().enter();
    let call = Call::new(turn.owned());
    if let Poll::Ready(result) = call.poll_first(&mut work) {
        return (ready(result), true);
    }
    call.leave(work, Completion::new(done, on, op));
    (Submitted::Pending(Cancel(Some(call))), true)
}

/// Does an operation that never waits, on any thread, with an event loop or without, also in a forked child: its result,
/// or the arguments of one that is not so.
///
/// # Errors
/// None: the arguments are on that side.
pub fn local(on: &Object, op: &str, args: Vec<Plain>) -> Result<Result<Plain>, Vec<Plain>> {
    if !ops::is_local(op) {
        return Err(args);
    }
    Ok(match submit(on, op, args, drop) {
        Submitted::Ready(result) => result,
        Submitted::Pending(_) => Err(Error::internal("a read waits").at(ops::known(op).0, on.name())),
    })
}

/// Adds where an error happened, unless it knows that already.
pub fn place(error: Error, on: &Object, op: &str) -> Error {
    error.at(ops::known(op).0, on.name())
}

#[cfg(test)]
pub(crate) mod tests {
    use std::sync::mpsc;

    use super::*;

    /// What an operation answers.
    pub(crate) fn ask<const N: usize>(on: &Object, op: &str, args: [Plain; N]) -> Plain {
        let (sender, receiver) = mpsc::sync_channel(1);
        let result = match submit(on, op, args.into(), move |result| sender.send(result).expect("room")) {
            Submitted::Ready(result) => result,
            Submitted::Pending(_) => receiver.recv().expect("an answer"),
        };
        result.expect(op)
    }

    /// A map on an engine of its own.
    pub(crate) fn map(name: &str) -> Object {
        let open = ask(&Object::Nothing, "open", [format!("memory://{name}").into()]);
        let Plain::Object(client) = open else { panic!("open") };
        let Plain::Object(map) = ask(&client, "client.map", ["m".into(), "bytes".into()]) else {
            panic!("map")
        };
        map
    }

    pub(crate) fn refused(on: &Object, op: &str, args: Vec<Plain>) -> Error {
        match submit(on, op, args, |_| panic!("not called")) {
            Submitted::Ready(Err(error)) => error,
            other => panic!("{op} is not refused: {other:?}"),
        }
    }

    #[test]
    fn a_write_on_the_memory_engine_is_ready_at_once() {
        let args = vec!["k".into(), "v".into()];
        let submitted = submit(&map("ready"), "map.set", args, |_| panic!("not called"));
        assert!(matches!(submitted, Submitted::Ready(Ok(Plain::List(_)))), "{submitted:?}");
    }

    #[test]
    fn a_pending_call_finishes_once_even_if_it_is_cancelled() {
        let map = map("pending");
        let (sender, receiver) = mpsc::sync_channel(2);
        let done = move |result| sender.send(result).expect("room");
        let Submitted::Pending(cancel) = submit(&map, "map.wait_for", vec![Plain::Int(5)], done) else {
            panic!("ready");
        };
        cancel.cancel();
        let error = receiver.recv().expect("a result").expect_err("cancelled");
        assert_eq!(error.to_string(), "map.wait_for \"m\": the call was cancelled");
        assert!(!error.maybe_applied(), "a read applies nothing");
        assert!(receiver.recv().is_err(), "called twice");
    }

    #[test]
    fn options_come_in_their_order_in_a_list_or_by_name() {
        let map = map("options");
        let list = Plain::List(vec![true.into()]);
        let record = Plain::Record(vec![("ifPresent".into(), true.into())]);
        for options in [vec![true.into()], vec![list], vec![record]] {
            let args = ["k".into(), "v".into()].into_iter().chain(options).collect();
            assert!(refused(&map, "map.set", args).message().contains("wants it present"));
        }
        ask(&map, "map.set", ["k".into(), "v".into(), Plain::List(vec![])]);
    }

    #[test]
    fn what_never_waits_is_done_anywhere_and_nothing_else() {
        let map = map("local");
        assert!(matches!(local(&map, "map.len", vec![]), Ok(Ok(Plain::Count(0)))));
        assert!(matches!(local(&map, "map.entry", vec![]), Ok(Err(_))), "a key is wanted");
        assert!(matches!(local(&map, "map.sync", vec![Plain::Nil]), Err(args) if args.len() == 1));
        assert!(local(&map, "map.sing", vec![]).is_err());
    }

    #[test]
    fn what_makes_no_sense_is_refused_with_its_place() {
        use crate::plain::Misuse;

        let map = map("refused");
        let text = |error: &Error| error.to_string();
        let error = refused(&map, "map.set", vec![Plain::Int(7), "v".into()]);
        assert_eq!(text(&error), "map.set \"m\": the key must be text, not 7");
        assert_eq!(Misuse::of(&error), Some(Misuse::Type));
        let options = Plain::Record(vec![("ttl".into(), Plain::Int(5))]);
        let error = refused(&map, "map.delete", vec!["k".into(), options]);
        assert!(text(&error).contains("unknown option \"ttl\"; known are ifPresent, ifRevision"), "{error}");
        let error = refused(&map, "map.incr", vec!["k".into(), Plain::Int(1 << 63)]);
        assert_eq!(Misuse::of(&error), Some(Misuse::Range));
        let both = vec!["k".into(), "v".into(), true.into(), Plain::Int(1)];
        assert!(text(&refused(&map, "map.set", both)).contains("one condition at most"));
        assert!(text(&refused(&map, "map.sing", vec![])).contains("no operation"));
        let error = refused(&map, "map.set", vec![Plain::Other("<object>".into()), "v".into()]);
        assert_eq!(text(&error), "map.set \"m\": the key must be text, not <object>");
    }
}
