//! A fuzz target for each decoder of a ring. Each replays its file of `core/crates/ring/corpus`, and then mutations of it.
//!
//! `PONOS_FUZZ` is the number of mutations, and `PONOS_SEED` chooses them. A failure prints its input as a line for the corpus.

use std::collections::HashSet;
use std::mem::discriminant;

use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, percent_encode};
use ponos_base::url::RingUrl;
use ponos_model::error::ErrorKind;
use ponos_ring_model::data::stamp::Version;
use ponos_ring_model::message::Message;
use ponos_ring_model::peer::{Input, Moment};
use ponos_test_support::Chance;
use prost::Message as _;
use prost::encoding::{WireType, decode_key, decode_varint, encode_varint};

use super::convert_tests::{messages, peer};
use super::frame::{self, Frame, Greeting};

/// The inputs of a target: one in each line, percent-encoded.
fn corpus(name: &str) -> Vec<Vec<u8>> {
    let path = format!("{}/corpus/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(path).expect("each target has a corpus");
    text.lines().map(|line| percent_decode_str(line).collect()).collect()
}

fn line(input: &[u8]) -> String {
    percent_encode(input, NON_ALPHANUMERIC).to_string()
}

/// Sets one number of a protocol buffer to an extreme, and corrects the lengths around it: changed bytes hardly ever do that.
fn with_extreme(message: &[u8], chance: &mut Chance) -> Option<Vec<u8>> {
    let (mut rest, mut fields) = (message, Vec::new());
    while !rest.is_empty() {
        let (_, kind) = decode_key(&mut rest).ok()?;
        let before = &message[..message.len() - rest.len()];
        let length = match kind {
            WireType::Varint => decode_varint(&mut rest).map(|_| 0).ok()?,
            WireType::SixtyFourBit => 8,
            _ => decode_varint(&mut rest).ok()? as usize,
        };
        fields.push((kind, before, rest.split_off(..length)?, rest));
    }
    let (kind, before, content, after) = *fields.get(chance.below(fields.len().max(1) as u64) as usize)?;
    let (mut changed, extreme) = (before.to_vec(), *chance.pick(&[0, 0xffff, 0xffff_ffff, u64::MAX]));
    match kind {
        WireType::Varint => encode_varint(extreme, &mut changed),
        WireType::SixtyFourBit => changed.extend(extreme.to_le_bytes()),
        _ => {
            let inner = with_extreme(content, chance)?;
            encode_varint(inner.len() as u64, &mut changed);
            changed.extend(inner);
        }
    }
    Some([&changed, after].concat())
}

fn mutate(input: &mut Vec<u8>, other: &[u8], chance: &mut Chance) {
    if chance.percent(40)
        && let Some(changed) = with_extreme(input, chance)
    {
        *input = changed;
        return;
    }
    let at = chance.below(input.len() as u64 + 1) as usize;
    let end = input.len().min(at + *chance.pick(&[1, 1, 1, 2, 8]));
    match chance.below(8) {
        0 => input.truncate(at),
        1 => drop(input.drain(at..end)),
        2 => drop(input.splice(at..at, other.iter().skip(at).take(12).copied())),
        3 => input.extend(other),
        4 | 5 => input[at..end].fill(*chance.pick(&[0, 1, b'9', 127, 255])),
        _ => input[at..end].iter_mut().for_each(|byte| *byte ^= 1 << chance.below(8)),
    }
}

/// Runs a target, which returns whether it has accepted its input. Accepted inputs are mutated further.
fn fuzz(name: &str, target: impl Fn(&[u8]) -> bool) {
    let number = |name, default| std::env::var(name).map_or(default, |text| text.parse().expect("a number"));
    let (mut chance, corpus) = (Chance::new(number("PONOS_SEED", 1)), corpus(name));
    let run = |input: &[u8]| {
        let ended = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| target(input)));
        ended.unwrap_or_else(|_| {
            panic!("add this line to core/crates/ring/corpus/{name}.txt:\n{}", line(input))
        })
    };
    let mut accepted: Vec<_> = corpus.iter().filter(|input| run(input)).cloned().collect();
    assert!(!accepted.is_empty() && accepted.len() < corpus.len(), "a corpus has good and bad inputs");
    for _ in 0..number("PONOS_FUZZ", 2_000) {
        let at = chance.below(accepted.len() as u64) as usize;
        let mut input = if chance.percent(30) { chance.pick(&corpus) } else { &accepted[at] }.clone();
        let other: &Vec<u8> = chance.pick(&corpus);
        mutate(&mut input, other, &mut chance);
        if run(&input) && input.len() < 2_000 {
            accepted[at] = input;
        }
    }
}

fn read(input: &[u8]) -> Option<Vec<Message>> {
    Frame::decode(input).ok()?.messages.into_iter().map(frame::Message::read).collect()
}

#[test]
fn the_corpus_has_every_kind_of_message() {
    let known = corpus("frame").into_iter().filter_map(|input| read(&input)).flatten();
    let known: HashSet<_> = known.map(|message| discriminant(&message.body)).collect();
    let missing = messages().into_iter().filter(|message| !known.contains(&discriminant(&message.body)));
    let frames = missing.map(|message| Frame { messages: vec![message.into()], ..Frame::default() });
    let lines: Vec<_> = frames.map(|frame| line(&frame.encode_to_vec())).collect();
    assert!(lines.is_empty(), "add these lines to core/crates/ring/corpus/frame.txt:\n{}", lines.join("\n"));
}

#[test]
fn a_peer_survives_any_frame() {
    let member = peer();
    fuzz("frame", |input| {
        let Some(messages) = read(input).filter(|messages| !messages.is_empty()) else { return false };
        let mut peer = member.clone();
        for message in messages {
            assert!(frame::Message::from(message.clone()).read().is_some(), "it can be passed on");
            peer.step(Moment { here: 2_100, wall: 2_100 }, Input::Message(2, message));
        }
        for now in [2_500, 3_000, 4_500] {
            peer.step(Moment { here: now, wall: now }, Input::Tick);
        }
        true
    });
}

#[test]
fn a_greeting_is_no_larger_than_its_bytes() {
    fuzz("greeting", |input| {
        Greeting::decode(input).inspect(|greeting| assert!(greeting.encoded_len() <= input.len())).is_ok()
    });
}

#[test]
fn any_text_is_a_ring_url_or_invalid() {
    fuzz("ring_url", |input| {
        let url = RingUrl::parse(&String::from_utf8_lossy(input));
        match &url {
            Ok(url) => assert!(url.partitions.is_power_of_two() && url.copies > 0 && url.weight > 0),
            Err(error) => assert_eq!(error.kind(), ErrorKind::Invalid),
        }
        url.is_ok()
    });
}

#[test]
fn a_version_that_is_read_can_be_written_and_read_again() {
    fuzz("version", |input| {
        let version = String::from_utf8_lossy(input).parse::<Version>();
        version.inspect(|version| assert_eq!(version.to_string().parse().ok(), Some(*version))).is_ok()
    });
}

#[test]
fn the_peers_of_a_file_can_be_written_and_read_again() {
    fuzz("peers_file", |input| {
        let peers = ponos_base::url::entries_in(&String::from_utf8_lossy(input));
        assert_eq!(ponos_base::url::entries_in(&peers.join(" # a comment\n")), peers);
        !peers.is_empty()
    });
}
