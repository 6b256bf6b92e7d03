//! Who has what, through changes of the layout.

use super::*;
use crate::data::record::Record;
use crate::data::stamp::{Stamp, Version};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;

fn member(id: PeerId) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

fn view(copies: usize) -> View {
    View::first(1, Sizes { partitions: 1, copies }, (1..=3).map(member).collect())
}

/// Takes the last page of a pull, of the only partition.
fn take(sync: &mut Sync, from: PeerId) -> bool {
    let page = Page { partition: 0, from: 0, next: None, records: Vec::new(), since: 7 };
    sync.took(from, &page, 0)
}

/// Who is asked for the partition next.
fn asks(sync: &mut Sync, view: &View, now: u64) -> Vec<PeerId> {
    sync.go_on(view, now, |_| true, |_, _| false);
    sync.asks(now, |_| [0; LEAVES]).into_iter().map(|(peer, _)| peer).collect()
}

#[test]
fn a_new_owner_has_a_partition_when_it_has_asked_enough_old_ones() {
    let view = view(3).moving([2, 3, 4].map(member).to_vec());
    let mut sync = Sync::new(4);
    sync.begin(view.oldest());
    let first = asks(&mut sync, &view, 10);
    assert!(first.len() == 1 && !sync.is_complete(view.newest()));
    assert!(take(&mut sync, first[0]) && !take(&mut sync, first[0]), "the same one again gives nothing new");
    let second = asks(&mut sync, &view, 20);
    assert!(second.len() == 1 && second != first && !sync.is_complete(view.newest()));
    assert!(take(&mut sync, second[0]));
    assert!(asks(&mut sync, &view, 30).is_empty());
    assert!(sync.is_complete(view.newest()), "two of three include one of every majority");
}

#[test]
fn what_others_give_does_not_make_a_partition_whole() {
    let view = view(1);
    let owner = view.oldest().owners(0).next().expect("three members");
    let other = (1..=3).find(|peer| *peer != owner).expect("three members");
    let view = view.moving(vec![member(4)]);
    let mut sync = Sync::new(4);
    sync.pull(0, other);
    assert!(take(&mut sync, other));
    assert_eq!(asks(&mut sync, &view, 10), [owner]);
    assert!(!sync.is_complete(view.newest()));
}

#[test]
fn an_old_owner_needs_only_what_others_have() {
    let view = view(3).moving([1, 2, 4].map(member).to_vec());
    let mut sync = Sync::new(1);
    sync.begin(view.oldest());
    assert!(!sync.is_complete(view.newest()), "it may lack what the two others have acknowledged");
    let asked = asks(&mut sync, &view, 10);
    assert!(take(&mut sync, asked[0]));
    asks(&mut sync, &view, 20);
    assert!(sync.is_complete(view.newest()));
}

#[test]
fn nobody_waits_for_a_memory_that_is_gone() {
    let view = view(3).moving([2, 3, 4].map(member).to_vec());
    let mut sync = Sync::new(4);
    sync.pull(0, 2);
    assert!(take(&mut sync, 2));
    sync.go_on(&view, 20, |_| true, |_, peer| peer != 2);
    assert!(sync.is_complete(view.newest()));
}

#[test]
fn a_pull_brings_only_what_is_different_and_page_by_page() {
    let (mut here, mut there) = (Partition::default(), Partition::default());
    for number in 0..2_000 {
        let record = Record::plain(Version { stamp: Stamp::at(number), by: 1, change: 0 }, None, None);
        let key = format!("key {number}").into();
        there.put(&key, record.clone(), 0);
        if number % 10 > 0 {
            here.put(&key, record, 0);
        }
    }
    let (mut from, mut since, mut pages) = (0, None, 0);
    loop {
        let page = answer(
            &Pull { partition: 0, from, leaves: Box::new(*here.leaves()), since },
            Some(&there),
            50 + pages,
        );
        page.records.into_iter().for_each(|(key, record)| {
            here.put(&key, record, 0);
        });
        (since, pages) = (Some(page.since), pages + 1);
        let Some(next) = page.next else { break };
        from = next;
    }
    assert_eq!((here.root(), since), (there.root(), Some(50)), "as of the first question");
    assert!(pages > 3);
    let again = answer(
        &Pull { partition: 0, from: 0, leaves: Box::new(*here.leaves()), since: None },
        Some(&there),
        90,
    );
    assert!(again.records.is_empty() && again.next.is_none());
}

#[test]
fn a_pull_waits_while_large_pages_of_others_arrive_but_not_for_ever() {
    let (view, mut sync) = (view(3), Sync::new(9));
    let large = Record::plain(Version::default(), Some(vec![0; LARGE].into()), None);
    let records = vec![("key".into(), large)];
    let other = Page { partition: 1, from: 0, next: None, records, since: 7 };
    let asked = |now: &u64| {
        sync.took(2, &other, *now);
        sync.go_on(&view, *now, |_| true, |_, _| false);
        sync.pull(0, 1);
        !asks(&mut sync, &view, *now).is_empty()
    };
    assert_eq!((0..30_000).step_by(100).filter(asked).collect::<Vec<_>>(), [0, 24_000]);
}
