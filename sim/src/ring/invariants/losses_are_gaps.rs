//! Messages from one peer to another arrive in order and at most once. Each one that is missing is counted in a gap, unless the receiver was
//! told that the sender is down or that an unknown number is missing.

use super::super::mail::{Correspondence, Heard};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let pairs = seen.history.mail.iter();
    pairs.filter_map(|((from, to), mail)| Some(format!("from {from} to {to}: {}", fault(mail)?))).collect()
}

fn fault(mail: &Correspondence) -> Option<String> {
    let (mut next, mut is_warned, mut was_down) = (0, false, false);
    for heard in &mail.heard {
        match *heard {
            Heard::Message(number) if number == next || (number > next && is_warned) => {
                (next, is_warned) = (number + 1, false);
            }
            Heard::Message(number) => return Some(format!("message {number} came in place of {next}")),
            Heard::Gap(Some(count)) => next += count,
            Heard::Gap(None) => is_warned = true,
            // A sender that stays has to account for every message.
            Heard::Down if mail.is_sender_left => {}
            Heard::Down => (is_warned, was_down) = (true, true),
        }
    }
    let is_silent_loss = mail.is_receiver_left && next != mail.sent && !is_warned && !was_down;
    is_silent_loss.then(|| format!("{next} of {} messages came or were reported", mail.sent))
}
