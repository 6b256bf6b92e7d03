//! A write is acknowledged only when it has reached as many different peers as it has asked for, however often messages are duplicated.

use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let acks = seen.history.probes.acks.iter();
    let wrong = acks.filter(|acks| acks.reported < acks.wanted || acks.reached < acks.reported);
    wrong.map(|acks| format!("{acks:?}")).collect()
}
