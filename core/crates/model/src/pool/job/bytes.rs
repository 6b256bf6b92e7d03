//! Jobs as bytes.

use super::super::pack::{Pack, fields, lists, sparse, variants};
use super::{
    Batch, Cause, Failure, Kind, Kinds, Metered, Moves, Record, Spec, State, Taken, Token, Unique, While,
    Work,
};

fields!(Kind { name, version });
fields!(Kinds { 0 });
fields!(Metered { pool, key });
fields!(Token { epoch, start });
fields!(Unique { name, hold, taken });
fields!(Failure { at, start, error });
lists!(Failure);
sparse!(Spec {
    kind,
    payload,
    tenant,
    key,
    retry,
    due,
    priority,
    work,
    at_once,
    deadline,
    moves,
    after,
    unique,
    batch,
    metered,
    time_limit
});
// All but its place among the jobs of its slot, which the engine gives it.
sparse!(Record {
    spec,
    asked,
    state,
    starts,
    reported,
    result,
    failures,
    crashes,
    unwanted,
    history,
    joined,
    progress,
    steps
});

variants!(Batch { 0 => Part(name), 1 => End(name, tasks) });
variants!(Work { 0 => Task, 1 => Resident });
variants!(Moves { 0 => Always, 1 => Idle, 2 => Never });
variants!(While { 0 => Queued, 1 => Open, 2 => Time(time) });
variants!(Cause { 0 => Failed, 1 => Crashed, 2 => Deadline });
variants!(State {
    0 => Blocked,
    1 => Delayed(due),
    2 => Queued,
    3 => Running(token, since),
    4 => Awaiting(start, until),
    5 => Retrying(due),
    6 => Parked,
    7 => Done(at),
    8 => Dead(at, cause),
    9 => Cancelled(at),
});

impl Pack for Taken {
    fn pack(&self, out: &mut Vec<u8>) {
        match self {
            Self::Refuse => out.push(0),
            Self::Replace => out.push(1),
            Self::Debounce { delay, longest } => {
                out.push(2);
                (*delay, *longest).pack(out);
            }
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        match u8::unpack(from)? {
            0 => Some(Self::Refuse),
            1 => Some(Self::Replace),
            2 => <(u64, u64)>::unpack(from).map(|(delay, longest)| Self::Debounce { delay, longest }),
            _ => None,
        }
    }
}
