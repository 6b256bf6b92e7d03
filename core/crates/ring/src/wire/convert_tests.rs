//! Messages survive the way to another peer, and a peer survives whatever comes.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use ponos_ring_model::bulletin::Update;
use ponos_ring_model::commands::command::{Order, Outcome};
use ponos_ring_model::commands::stateful::{Applied, Apply, Failure};
use ponos_ring_model::data::agreement::{self, ChangeId, Proposal};
use ponos_ring_model::data::page::{self, Wanted};
use ponos_ring_model::data::record::{Key, Record};
use ponos_ring_model::data::seen::Span;
use ponos_ring_model::data::siblings::Edit;
use ponos_ring_model::data::stamp::{Stamp, Version};
use ponos_ring_model::data::store::LEAVES;
use ponos_ring_model::disk::lineage::{Mark, Marks};
use ponos_ring_model::mail::{Ack, Outbox};
use ponos_ring_model::membership::layout::{Member, Sizes, Tiers};
use ponos_ring_model::membership::placement::Seat;
use ponos_ring_model::membership::view::View;
use ponos_ring_model::membership::vote::Ballot;
use ponos_ring_model::message::{Beat, Body, Echo, Loss, Message, Page, Pull, Round};
use ponos_ring_model::peer::{Input, Moment, Peer, Rules};
use ponos_ring_model::timekeeper::Clocks;
use proptest::collection::vec;
use proptest::prelude::*;
use prost::Message as _;

use super::frame;

fn member(id: u64) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

/// A view of two peers, on its way to one of three.
fn view() -> Arc<View> {
    let sizes = Sizes { partitions: 4, copies: 2 };
    let first = View::first(1, sizes, vec![member(1), member(2)]).losing_all();
    Arc::new(
        first
            .skipping([1])
            .without(&BTreeSet::from([2]))
            .moving_with(Tiers(2), vec![member(1), member(2), member(3)]),
    )
}

fn echo() -> Echo {
    let mark = |token| Some(Mark { token, batch: token + 1 });
    let clocks = Some(Clocks { time: 3, is_set: true, wall: 4, floor: 2 });
    Echo {
        sent: 9,
        heard: Some(8),
        clocks,
        marks: Marks { receiver: Some(5), own: mark(10), known: mark(20), checked: mark(30) },
    }
}

fn beat() -> Beat {
    let beat = Beat { synced: 1, leaves: true, lacks_memory: true, is_behind: true, ..Beat::new(member(2)) };
    Beat {
        has_hints: true,
        reaches: 2,
        announced: 3,
        tiers: Tiers(2),
        horizon: Some(Stamp::at(4)),
        loss: Loss::Silent,
        ..beat
    }
}

/// One message of each kind.
pub(crate) fn messages() -> Vec<Message> {
    let (round, ballot) = (Round { request: 7, round: 2 }, Ballot { round: 3, by: 2 });
    let version = Version { stamp: Stamp::at(5), by: 2, change: 0 };
    let record = Record::plain(version, Some(Bytes::from_static(b"value")), Some(90_000));
    let key = Key::from_static(b"key");
    let order = Order { name: "greet".to_owned(), key: key.clone(), payload: Bytes::from_static(b"payload") };
    let bid = agreement::Ballot { view: 4, stamp: Stamp::at(6), by: 2 };
    let id = ChangeId { by: 2, request: 9 };
    let next = |record: &Record| {
        let version = record.version.after();
        Proposal { ballot: bid, id, version, value: None, expires: Some(7), ledger: "ledger".into() }
    };
    let changed = record.clone().with_next(next(&record)).changed();
    let changed = changed.clone().with_next(next(&changed));
    let edit = Edit {
        value: Some(key.clone()),
        replaces: vec![version],
        own: Span::only(version, version.stamp),
        ..Edit::default()
    };
    let bodies = vec![
        Body::Beat(beat(), Box::new(echo())),
        Body::Check(round, key.clone()),
        Body::View(view()),
        Body::Hear(round, 3),
        Body::Read(round, key.clone()),
        Body::Found(round, Some(record.clone())),
        Body::Found(round, Some(record.clone().with_ledger("replaced".into()))),
        Body::Found(round, None),
        Body::Found(round, Some(Record::beside(edit.siblings()))),
        Body::Write(round, key.clone(), record.clone()),
        Body::PinnedWrite(round, key.clone(), Record::beside(edit.siblings())),
        Body::TryWrite(round, key.clone(), record.clone(), 6),
        Body::Written(round),
        Body::Full(round),
        Body::Execute(3, Arc::new(order), 500),
        Body::Executed(3, Outcome::Done(Bytes::from_static(b"result"))),
        Body::Executed(3, Outcome::Failed("why".to_owned())),
        Body::Executed(3, Outcome::Unknown),
        Body::Executed(3, Outcome::Busy),
        Body::Claim(round, key.clone(), bid, Stamp::at(3)),
        Body::Change(round, key.clone(), changed),
        Body::Outbid(round),
        Body::Yield(key.clone()),
        Body::List(round, Wanted { after: (2, key.clone()), prefix: key.clone(), most: 5, values: true }),
        Body::Listed(round, page::Page { records: vec![(key.clone(), record.clone())], next: None }),
        Body::Prepare(ballot),
        Body::Promise(ballot, Some((ballot, view()))),
        Body::Promise(ballot, None),
        Body::Propose(ballot, view()),
        Body::Agree(ballot),
        Body::Reject(ballot),
        Body::Pull(Pull { partition: 1, from: 2, leaves: Box::new([9; LEAVES]), since: Some(4) }),
        Body::Records(Page { partition: 1, from: 2, next: Some(3), records: vec![(key, record)], since: 4 }),
        Body::Offer(vec![(0, 8), (3, 9)], 4),
        Body::Taken(vec![0, 3], 4),
    ];
    let message = |body| Message { view: Some(view().id()), stamp: Stamp::at(6), body };
    bodies.into_iter().chain(of_applications()).map(message).collect()
}

fn of_applications() -> Vec<Body> {
    let [key, command, payload, channel] = ["key", "command", "payload", "channel"].map(Bytes::from);
    let entries = vec![(key.clone(), Some(payload.clone())), (command.clone(), None)];
    let applied = |ending| Body::Applied(Applied { call: 5, ending, is_final: true });
    vec![
        Body::Copies(vec![(key.clone(), Record::plain(Version::default(), Some(payload.clone()), None))]),
        Body::Mail(Outbox::new(channel.clone(), 4).push(payload.clone(), 0)),
        Body::Delivered(Ack { channel, epoch: 4, next: 2, seen: 3 }),
        Body::Announcements(Update { version: 2, is_complete: false, entries }),
        Body::Noted(0),
        Body::Relay(7, Box::new(Message { view: None, stamp: Default::default(), body: Body::Noted(1) })),
        Body::Relayed(8, Box::new(Message { view: None, stamp: Default::default(), body: Body::Noted(2) })),
        applied(Ok(payload.clone())),
        applied(Err(Failure::Step(String::new()))),
        applied(Err(Failure::NoMemory)),
        Body::Apply(Apply {
            call: 5,
            command,
            key,
            payload,
            patience: 9,
            until: 9_000,
            oldest: 2,
            oldest_of_key: 3,
            is_repeat: true,
        }),
    ]
}

/// A peer that is a member, and has something.
pub(crate) fn peer() -> Peer {
    let mut peer = Peer::new(member(1), Rules { min_members: 2, ..Rules::default() });
    let at = |here| Moment { here, wall: here };
    for (number, message) in (0..).zip(messages()) {
        peer.step(at(1_000 + number), Input::Message(2, message));
    }
    peer.step(at(2_000), Input::Tick);
    assert!(peer.view().is_some(), "it has heard of the ring");
    peer
}

#[test]
fn each_message_comes_as_it_was_sent() {
    for message in messages() {
        let bytes = frame::Message::from(message.clone()).encode_to_vec();
        let read = frame::Message::decode(&*bytes).expect("it is one").read().expect("it makes sense");
        assert_eq!(format!("{read:?}"), format!("{message:?}"));
    }
}

#[test]
fn unknown_fields_are_ignored_and_an_unknown_kind_of_message_is_refused() {
    // Field 100 with three bytes, as a later version may add it.
    const UNKNOWN: &[u8] = &[0xa2, 0x06, 3, 1, 2, 3];
    let read = |message: frame::Message| {
        let bytes = [&message.encode_to_vec(), UNKNOWN].concat();
        frame::Message::decode(&*bytes).expect("it is one").read()
    };
    for message in messages() {
        let sent = frame::Message::from(message.clone());
        assert_eq!(format!("{:?}", read(sent.clone())), format!("{:?}", Some(message)));
        assert!(read(frame::Message { body: None, ..sent }).is_none());
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "make ci: it is slow"]
    fn a_peer_survives_what_was_changed_on_the_way(
        changes in vec((any::<prop::sample::Index>(), any::<prop::sample::Index>(), any::<u8>()), 1..6),
        cut in any::<prop::sample::Index>(),
    ) {
        let mut peer = peer();
        for (number, message) in (0..).zip(messages()) {
            let mut bytes = frame::Message::from(message).encode_to_vec();
            for (_, at, byte) in changes.iter().filter(|(kind, ..)| kind.index(3) == number % 3) {
                let at = at.index(bytes.len());
                bytes[at] = *byte;
            }
            if cut.index(4) == 0 {
                bytes.truncate(cut.index(bytes.len()));
            }
            let Some(message) = frame::Message::decode(&*bytes).ok().and_then(frame::Message::read) else { continue };
            let now = 3_000 + number as u64;
            peer.step(Moment { here: now, wall: now }, Input::Message(2, message));
            peer.step(Moment { here: now, wall: now }, Input::Tick);
        }
    }
}
