//! The ring command that runs Redis commands on one key, atomically and exactly once.
//!
//! Its payload is a byte with the version of the protocol, and then the commands in RESP; its result is their replies. So sidecars of
//! different releases understand each other.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use ponos::ring::KeyState;

use super::command::Command;
use super::evaluate::Entry;
use super::parser::{Bounds, Parser};
use super::reply::{Protocol, bulk, header};
use crate::sidecar::services::MAX_BYTES;
use crate::times;

pub(super) const NAME: &str = "ponos.resp";

const FOREIGN: &str = "the payload is not from a sidecar";

pub(super) fn payload(commands: &[Command], protocol: Protocol) -> Bytes {
    let mut payload = BytesMut::with_capacity(commands.iter().map(Command::bytes).sum());
    payload.extend_from_slice(&[protocol as u8]);
    for command in commands {
        header(b'*', 1 + command.arguments.len(), &mut payload);
        bulk(command.name.as_bytes(), &mut payload);
        command.arguments.iter().for_each(|word| bulk(word, &mut payload));
    }
    payload.freeze()
}

pub(super) fn run(state: &mut KeyState, payload: &Bytes) -> Result<Bytes, String> {
    let millis = |time| i64::try_from(times::millis(time)).unwrap_or(i64::MAX);
    let now = state.wall_ms().cast_signed();
    let before = Entry {
        value: state.value().cloned(),
        expires: state.ttl().map(|ttl| now.saturating_add(millis(ttl))),
    };
    let mut entry = before.clone();
    let replies = evaluate(&mut entry, payload, now)?;
    if entry != before {
        match entry.value {
            Some(value) => state.set(value),
            None => state.delete(),
        }
        if entry.expires != before.expires {
            state.set_ttl(entry.expires.map(|expires| Duration::from_millis(expires.abs_diff(now))));
        }
    }
    Ok(replies)
}

pub(super) fn evaluate(entry: &mut Entry, payload: &[u8], now: i64) -> Result<Bytes, String> {
    let (protocol, mut input) = match payload {
        [2, commands @ ..] => (Protocol::Resp2, BytesMut::from(commands)),
        [3, commands @ ..] => (Protocol::Resp3, BytesMut::from(commands)),
        _ => return Err(FOREIGN.to_owned()),
    };
    let (mut parser, mut replies, mut work) = (Parser::default(), BytesMut::new(), 0);
    while let Some(words) = parser.next(&mut input, Bounds::USER).map_err(|_| FOREIGN)? {
        let command = Command::new(words).map_err(|_| "the key's owner lacks this command: upgrade it")?;
        // This bounds the replies, and the time for which the peer does nothing else.
        work += command.keys().len() * entry.len();
        if work > MAX_BYTES {
            return Err(format!("the transaction reads more than {MAX_BYTES} bytes: split it"));
        }
        let (Ok(reply) | Err(reply)) = entry.evaluate(&command, now);
        reply.encode(protocol, &mut replies);
    }
    Ok(replies.freeze())
}
