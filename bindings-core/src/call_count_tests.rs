//! The allocations and wake-ups of a call at the border. If a change lowers a count, lower it here too.

use std::sync::{Arc, Weak, mpsc};
use std::time::Duration;

use ponos::Bytes;
use ponos_test_support::{RedisServer, patient};

use crate::calls::Calls;
use crate::packed;
use crate::plain::{Object, Plain};
use crate::queue::Queue;
use crate::runtime::PollPermit;
use crate::submit::submit;
use crate::submit::tests::{ask, map};

/// The fewest allocations that a packed call makes on its caller's thread, while it joins a batch.
fn allocations_of(opening: &str, op: &'static str) -> u64 {
    let server = RedisServer::start();
    let Plain::Object(client) = ask(&Object::Nothing, "open", [patient(&server.url()).into()]) else {
        panic!("a client")
    };
    let Plain::Object(object) = ask(&client, opening, ["name".into(), "bytes".into()]) else {
        panic!("an object")
    };
    let mut call = Vec::new();
    for value in [op.into(), "key".into(), Plain::Bytes(Bytes::from_static(&[0; 100]))] {
        packed::pack(value, &mut call, &mut |_| 0);
    }
    server.pause();
    let calls = Calls::<()>::new(|| ());
    let begin = || drop(calls.begin_packed(&object, &call, |_| Object::Nothing));
    let fewest = (0..32).map(|_| allocation_counter::measure(begin).count_total).min();
    server.resume();
    fewest.expect("32 calls")
}

#[test]
#[ignore = "make ci: it stops a process"]
fn a_call_beside_others_allocates_little() {
    assert_eq!(allocations_of("client.map", "map.set"), 9);
    assert_eq!(allocations_of("client.stream", "stream.publish"), 9);
}

#[test]
fn a_language_is_woken_once_for_the_answers_of_a_round() {
    let map = map("one-wake-up");
    let (woken, batches) = mpsc::sync_channel(8);
    // This language takes its answers at the moment of a wake-up.
    let queue = Arc::new_cyclic(|queue: &Weak<Queue>| {
        let queue = queue.clone();
        Queue::new(move || woken.send(queue.upgrade().expect("a queue").drain().len()).expect("room"))
    });
    for call in 1..=8 {
        let queue = queue.clone();
        submit(&map, "map.wait_for", vec![Plain::Int(1)], move |result| queue.done(call, result));
    }
    // The write runs on the one thread of the runtime, so no round can begin in the middle of it.
    let write = async move { submit(&map, "map.set", vec!["k".into(), "v".into()], drop) };
    PollPermit::begin().expect("a runtime").owned().handle().spawn(write);
    assert_eq!(batches.recv_timeout(Duration::from_secs(60)), Ok(8));
}
