//! The border, called as a language calls it.

use super::*;
use crate::submit::tests::{ask, map};

const ROOM: usize = 256;

/// The buffer with the answer, if the call is ready at once.
fn request(border: &Border, call: u64, on: u64, op: &'static str, argument: Plain) -> Option<Vec<u8>> {
    let mut buffer = Vec::new();
    packed::pack(op.into(), &mut buffer, &mut |_| 0);
    packed::pack(argument, &mut buffer, &mut |_| 0);
    let length = buffer.len();
    buffer.resize(ROOM, 0);
    border.submit(call, on, &mut buffer, length).then_some(buffer)
}

/// For each answer of the next batch, its call and its first byte.
fn next_batch(border: &Border, room: usize) -> Vec<(u64, u8)> {
    let mut buffer = vec![0; room];
    let filled = border.next_answers(&mut buffer);
    let mut rest = &buffer[..filled];
    let mut answers = Vec::new();
    while let Some((call, after)) = rest.split_first_chunk() {
        let (length, answer) = after.split_first_chunk().unwrap();
        answers.push((u64::from_le_bytes(*call), answer[0]));
        rest = &answer[u32::from_le_bytes(*length) as usize..];
    }
    answers
}

/// A border whose calls 1 to 3 were each cancelled twice.
fn with_cancelled_calls(name: &str) -> Border {
    let border = Border::default();
    let on = border.objects.add(map(name));
    for call in 1..=3 {
        assert_eq!(request(&border, call, on, "map.wait_for", Plain::Int(5)), None);
        border.cancel(call);
        border.cancel(call);
    }
    border
}

#[test]
fn cancelled_calls_are_answered_once_and_in_one_batch() {
    let border = with_cancelled_calls("pulled-batch");
    assert_eq!(next_batch(&border, 4096), [(1, 1), (2, 1), (3, 1)]);
}

#[test]
fn a_full_batch_leaves_the_other_answers_to_the_next() {
    let border = with_cancelled_calls("pulled-full");
    for call in 1..=3 {
        assert_eq!(next_batch(&border, SMALLEST_BUFFER), [(call, LARGE)]);
        let answer = border.take_large(call).unwrap();
        assert!(String::from_utf8_lossy(&answer).contains("map.wait_for \"m\": the call was cancelled"));
    }
}

#[test]
fn a_large_answer_is_kept_until_it_is_taken() {
    let border = Border::default();
    let map = map("pulled-large");
    let value = "v".repeat(ROOM);
    ask(&map, "map.set", ["k".into(), value.clone().into()]);
    let notice = request(&border, 1, border.objects.add(map), "map.get", "k".into()).unwrap();
    let answer = border.take_large(1).unwrap();
    assert_eq!(notice[0], LARGE);
    assert_eq!(notice[1..NOTICE], (answer.len() as u64).to_le_bytes());
    assert!(answer.ends_with(value.as_bytes()));
    assert_eq!(border.take_large(1), None);
}

#[test]
fn a_freed_object_refuses_new_calls_and_finishes_those_that_wait() {
    let border = Border::default();
    let map = map("pulled-freed");
    let on = border.objects.add(map.clone());
    assert_eq!(request(&border, 1, on, "map.wait_for", Plain::Int(1)), None);
    border.objects.free(on);
    border.objects.free(on);
    let refusal = request(&border, 2, on, "map.get", "k".into()).unwrap();
    assert!(String::from_utf8_lossy(&refusal).contains("closed"));
    ask(&map, "map.set", ["k".into(), "v".into()]);
    assert_eq!(next_batch(&border, ROOM), [(1, 0)]);
}
