//! Letters and turns.

use super::*;

fn note(number: u8) -> Letter {
    Letter::Notify(vec![number])
}

/// An inbox with letters 1 to `last`.
fn inbox(last: u8) -> Inbox {
    let mut inbox = Inbox::default();
    (1..=last).for_each(|number| inbox.post(&format!("l{number}"), note(number)).expect("there is room"));
    inbox
}

fn numbers(turn: &Turn) -> Vec<u8> {
    let number = |letter: &Letter| match letter {
        Letter::Notify(bytes) | Letter::Ask(bytes) => bytes[0],
        Letter::Stop => 0,
    };
    turn.letters.iter().map(|(_, _, letter)| number(letter)).collect()
}

fn left(bytes: &[u8]) -> Reply {
    Reply { checkpoint: Some(bytes.to_vec()), ..Reply::default() }
}

#[test]
fn one_turn_has_all_that_waits_and_only_its_acceptance_settles_it() {
    let mut inbox = inbox(3);
    let turn = inbox.turn(true, false, 99).expect("it begins");
    assert_eq!((numbers(&turn), &turn.start, turn.end()), (vec![1, 2, 3], &Some(None), None));
    inbox.post("l4", note(4)).expect("there is room");
    assert_eq!(inbox.waiting(), 4, "its node may die now, and nothing is lost");
    inbox.accept(turn.number, turn.last(), left(b"3")).expect("its turn");
    let next = inbox.turn(false, false, 99).expect("one has come meanwhile");
    assert_eq!((numbers(&next), &next.start), (vec![4], &None));
    inbox.accept(next.number, next.last(), Reply::default()).expect("its turn");
    assert_eq!(inbox.turn(false, false, 99), None);
}

#[test]
fn who_starts_it_next_gets_the_last_checkpoint_that_counted_and_every_letter_since() {
    let mut inbox = inbox(2);
    let turn = inbox.turn(true, false, 1).expect("it begins");
    inbox.accept(turn.number, turn.last(), left(b"one")).expect("its turn");
    let lost = inbox.turn(false, false, 9).expect("a letter waits");
    assert_eq!(numbers(&lost), [2]);
    let next = inbox.turn(true, false, 9).expect("it begins elsewhere");
    assert_eq!((numbers(&next), next.start), (vec![2], Some(Some(b"one".to_vec()))));
}

#[test]
fn a_turn_that_is_accepted_twice_counts_once() {
    let mut inbox = inbox(1);
    let turn = inbox.turn(true, false, 9).expect("it begins");
    inbox.accept(turn.number, turn.last(), left(b"a")).expect("its turn");
    inbox.post("l2", note(2)).expect("there is room");
    let before = inbox.clone();
    assert_eq!(inbox.accept(turn.number, turn.last(), left(b"b")), Ok(Answers::default()));
    assert_eq!(inbox, before);
    assert_eq!(inbox.accept(9, None, left(b"c")), Err(Refused::Conflict));
    assert_eq!(inbox.accept(1, Some(2), left(b"c")), Err(Refused::Conflict), "a letter that has not come");
}

#[test]
fn a_letter_that_is_sent_again_comes_once() {
    let mut inbox = inbox(2);
    inbox.post("l1", note(1)).expect("it is known");
    assert_eq!(inbox.waiting(), 2);
    let turn = inbox.turn(true, false, 9).expect("it begins");
    inbox.accept(turn.number, turn.last(), Reply::default()).expect("its turn");
    inbox.post("l2", note(2)).expect("it is known");
    assert_eq!(inbox.waiting(), 0);
}

#[test]
fn who_asks_gets_an_answer_or_hears_that_there_is_none() {
    let mut inbox = Inbox::default();
    for id in ["a", "b", "c"] {
        inbox.post(id, Letter::Ask(vec![1])).expect("there is room");
    }
    let turn = inbox.turn(true, false, 2).expect("it begins");
    let given = vec![("a".to_owned(), vec![9])];
    let answers = inbox.accept(turn.number, turn.last(), Reply { answers: given.clone(), checkpoint: None });
    assert_eq!(answers, Ok(Answers { given, missing: vec!["b".into()] }));
    assert_eq!(inbox.close(), ["c"]);
    assert_eq!((inbox.waiting(), inbox.bytes), (0, 0));
}

#[test]
fn after_a_request_to_stop_no_letter_is_taken() {
    let mut inbox = inbox(1);
    inbox.post("s", Letter::Stop).expect("always");
    inbox.post("s2", Letter::Stop).expect("once more changes nothing");
    assert_eq!(inbox.post("l2", note(2)), Err(Refused::Conflict));
    let turn = inbox.turn(true, true, 9).expect("it begins");
    assert_eq!((numbers(&turn), turn.end()), (vec![1, 0], Some(Outcome::Done(Vec::new()))));
}

#[test]
fn the_last_turn_before_a_move_hands_the_job_back() {
    let inbox = Inbox::default();
    assert_eq!(inbox.turn(false, false, 9), None);
    let turn = inbox.turn(false, true, 9).expect("it can leave a checkpoint");
    assert_eq!((turn.end(), turn.last()), (Some(Outcome::HandedBack(0)), None));
}

#[test]
fn a_full_inbox_takes_only_the_request_to_stop() {
    let mut inbox = Inbox::default();
    inbox.post("a", Letter::Notify(vec![0; BYTES - 1])).expect("there is room");
    inbox.post("b", note(1)).expect("there is room");
    assert!(matches!(inbox.post("c", note(1)), Err(Refused::Limited { .. })));
    assert_eq!(inbox.post("d", Letter::Stop), Ok(()));
    let mut inbox = Inbox::default();
    for number in 0..LETTERS {
        inbox.post(&number.to_string(), Letter::Notify(Vec::new())).expect("there is room");
    }
    assert!(matches!(inbox.post("c", Letter::Notify(Vec::new())), Err(Refused::Limited { .. })));
}
