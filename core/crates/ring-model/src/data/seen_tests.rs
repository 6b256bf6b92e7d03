//! Sets of writes: what they have, and how they join.

use super::*;

const fn write(ms: u64, by: PeerId) -> Version {
    Version { stamp: Stamp::at(ms), by, change: 0 }
}

const fn span(by: PeerId, after: u64, to: u64) -> Span {
    Span { by, after: Stamp::at(after), to: Stamp::at(to), known: Stamp::at(to) }
}

#[test]
fn a_span_has_its_end_and_not_its_beginning() {
    let seen: Seen = [span(1, 5, 8)].into_iter().collect();
    let has = |ms, by| seen.has(write(ms, by));
    assert_eq!([has(5, 1), has(6, 1), has(8, 1), has(9, 1), has(6, 2)], [false, true, true, false, false]);
    assert!([Span::only(write(7, 1), Stamp::at(9))].into_iter().collect::<Seen>().has(write(7, 1)));
}

#[test]
fn spans_that_touch_become_one() {
    let joined: Seen = [span(1, 8, 9), span(1, 5, 8), span(2, 0, 9), span(1, 6, 7)].into_iter().collect();
    assert_eq!(joined.spans(), [span(1, 5, 9), span(2, 0, 9)]);
    let apart: Seen = [span(1, 5, 8), span(1, 9, 10), span(3, 4, 4)].into_iter().collect();
    assert_eq!(apart.spans(), [span(1, 5, 8), span(1, 9, 10)], "an empty one is none");
    assert_eq!(apart.newest(), write(10, 1));
}

#[test]
fn a_set_keeps_what_is_new_and_some_of_the_rest() {
    let known = |by, known| Span { known: Stamp::at(known), ..span(by, 0, by) };
    let new: Seen = (1..=100).map(|by| known(by, NEW + by)).collect();
    assert_eq!(new.spans().len(), 100);
    let old: Seen = (1..=100).map(|by| known(by, if by == 1 { 2 * NEW } else { by })).collect();
    assert_eq!(old.spans().len(), OLD);
    assert!(old.has(write(1, 1)) && old.has(write(100, 100)) && !old.has(write(2, 2)));
}

#[test]
fn a_peer_joins_its_writes_to_a_key_as_long_as_it_remembers_them() {
    let mut written = Written::default();
    let mut write = |key, ms| written.write(key, write(ms, 1));
    assert_eq!([write(7, 10), write(7, 20)], [span(1, 0, 10), span(1, 10, 20)]);
    assert_eq!(write(8, NEW), Span { after: Stamp::default(), ..span(1, 0, NEW) });
    assert_eq!(write(7, NEW + 5), span(1, 20, NEW + 5), "it remembers the one before");
    assert_eq!(write(8, 2 * NEW), span(1, NEW, 2 * NEW));
    assert_eq!(write(8, 3 * NEW), span(1, 2 * NEW, 3 * NEW));
    let later = write(7, 3 * NEW + 1);
    assert!(
        later.after >= Stamp::at(NEW + 5),
        "it has forgotten that, and not that it wrote something: {later:?}"
    );
}
