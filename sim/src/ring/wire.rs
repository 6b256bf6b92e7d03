//! The wire encoding of real peers.
//!
//! Its files are included by path: their crate would bring gRPC and TLS into the optimised build.
#![allow(dead_code, reason = "connections are not simulated")]

#[path = "../../../core/crates/ring/src/wire/applications.rs"]
mod applications;
#[path = "../../../core/crates/ring/src/wire/convert.rs"]
mod convert;
#[path = "../../../core/crates/ring/src/wire/frame.rs"]
mod frame;
#[path = "../../../core/crates/ring/src/wire/journal.rs"]
pub(super) mod journal;

use bytes::Bytes;
use ponos_ring_model::message::{Body, Message, OWN_TIME};
use prost::Message as _;

pub(super) fn encode(message: Message) -> Bytes {
    frame::Message::from(message).encode_to_vec().into()
}

pub(super) fn decode(bytes: Bytes) -> Message {
    let message = frame::Message::decode(bytes).expect("the network changes no bytes");
    message.read().expect("a peer sends only valid messages")
}

/// The message as a peer sends it that goes by its wall clock.
pub(super) fn before_own_time(mut message: Message) -> Message {
    let content = match &mut message.body {
        Body::Relay(_, carried) => &mut carried.body,
        body => body,
    };
    if let Body::Beat(beat, echo) = content {
        beat.protocol = OWN_TIME - 1;
        echo.clocks = None;
    }
    message
}
