//! Which owners run a command, and what its caller is told.

use super::*;

const OWNERS: [PeerId; 3] = [1, 2, 3];

/// A command that waits for so many answers until 1,000.
fn command(answers: usize) -> Command {
    reaching(None, Level::Count(answers))
}

fn reaching(fanout: Option<usize>, answers: Level) -> Command {
    let order = Order { name: "greet".to_owned(), key: Key::from_static(b"ann"), payload: Bytes::new() };
    Command::new(Arc::new(order), Reach { fanout, answers }, 1_000)
}

fn done(result: &'static str) -> Outcome {
    Outcome::Done(Bytes::from_static(result.as_bytes()))
}

#[test]
fn one_answer_is_that_of_the_first_owner_that_is_live() {
    let mut command = command(1);
    assert_eq!(command.asks(&OWNERS, 0, |owner| owner != 1), [2]);
    assert!(command.asks(&OWNERS, 100, |owner| owner != 1).is_empty(), "it may still run");
    assert_eq!(command.asks(&OWNERS, 200, |owner| owner != 1), [2], "the question may be lost");
    assert_eq!(command.asks(&OWNERS, 300, |owner| owner == 3), [3], "the second owner has died");
    command.ended(3, done("hello"));
    assert_eq!(command.results(&OWNERS, 400), Some(Ok(vec!["hello".into()])));
}

#[test]
fn owners_without_a_handler_are_passed_over() {
    let mut command = command(1);
    for owner in OWNERS {
        assert_eq!(command.results(&OWNERS, 0), None);
        assert_eq!(command.asks(&OWNERS, 0, |_| true), [owner]);
        command.ended(owner, Outcome::Unknown);
    }
    assert_eq!(command.results(&OWNERS, 0), Some(Err(Missed::Refused(Outcome::Unknown))));
}

#[test]
fn several_answers_are_those_of_all_owners_that_have_answered() {
    let mut command = command(2);
    assert_eq!(command.asks(&OWNERS, 0, |_| true), OWNERS);
    command.ended(3, done("c"));
    command.ended(3, done("again"));
    assert_eq!(command.results(&OWNERS, 10), None);
    assert_eq!(command.results(&OWNERS, 1_000), Some(Err(Missed::Late(1, 2))));
    command.ended(1, done("a"));
    assert_eq!(command.results(&OWNERS, 10), Some(Ok(vec!["a".into(), "c".into()])));
}

#[test]
fn what_cannot_get_its_answers_any_more_is_given_up_at_once() {
    let failed = || Outcome::Failed("no such user".to_owned());
    let mut one = command(1);
    one.asks(&OWNERS, 0, |_| true);
    one.ended(1, failed());
    assert_eq!(one.results(&OWNERS, 0), Some(Err(Missed::Refused(failed()))), "no other owner is asked");
    let mut two = command(2);
    two.asks(&OWNERS, 0, |_| true);
    two.ended(1, failed());
    assert_eq!(two.results(&OWNERS, 0), None, "two others may still answer");
    two.ended(2, Outcome::Unknown);
    assert_eq!(two.results(&OWNERS, 0), Some(Err(Missed::Refused(failed()))));
    assert_eq!(command(4).results(&OWNERS, 0), Some(Err(Missed::TooFew(3, 4))));
}

#[test]
fn the_fanout_says_how_many_owners_run_it_and_a_level_counts_among_those() {
    let mut two = reaching(Some(2), Level::All);
    assert_eq!(two.asks(&OWNERS, 0, |_| true), [1, 2]);
    two.ended(1, done("a"));
    assert_eq!(two.asks(&OWNERS, 200, |_| true), [2], "the third owner is not needed");
    two.ended(2, Outcome::Unknown);
    assert_eq!(two.asks(&OWNERS, 200, |_| true), [3], "the second one has no handler");
    two.ended(3, done("c"));
    assert_eq!(two.results(&OWNERS, 300), Some(Ok(vec!["a".into(), "c".into()])));

    let mut first = reaching(Some(9), Level::Count(1));
    assert_eq!(first.asks(&OWNERS, 0, |_| true), OWNERS);
    first.ended(1, Outcome::Failed("not here".to_owned()));
    assert_eq!(first.results(&OWNERS, 0), None, "others still run it");
    first.ended(3, done("c"));
    assert_eq!(first.results(&OWNERS, 0), Some(Ok(vec!["c".into()])));
}
