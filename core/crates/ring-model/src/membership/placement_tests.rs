//! Placement: slots as Redis Cluster has them, even loads, and little that moves.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::*;
use ponos_model::hash::stable;
use ponos_model::limits::RING_PARTITIONS as PARTITIONS;

fn seat(name: &str, weight: u8, zone: &str) -> Seat {
    Seat { name: stable(name.as_bytes()), weight, zone: stable(zone.as_bytes()) }
}

/// Equal members of an unlucky or lucky draw of names, each a zone of its own.
fn equal(draw: usize, count: usize) -> Vec<Seat> {
    (0..count).map(|at| seat(&format!("{draw}-{at}"), 1, &at.to_string())).collect()
}

/// How many partitions each member owns.
fn loads(seats: &[Seat], copies: usize) -> Vec<usize> {
    let mut loads = vec![0; seats.len()];
    for order in place(seats, PARTITIONS, copies) {
        order[..copies.min(seats.len())].iter().for_each(|at| loads[*at] += 1);
    }
    loads
}

#[test]
fn slots_are_those_of_redis_cluster() {
    for (key, wanted) in [("123456789", 12_739), ("foo", 12_182), ("somekey", 11_058), ("", 0)] {
        assert_eq!(slot(key.as_bytes()), wanted, "{key}");
    }
    for (one, same) in [("{user1000}.following", "user1000"), ("foo{{bar}}zap", "{bar"), ("a{b}{c}", "b")] {
        assert_eq!(slot(one.as_bytes()), slot(same.as_bytes()), "{one}");
    }
    for whole in ["foo{}{bar}", "foo{bar", "foo}bar{"] {
        assert_eq!(slot(whole.as_bytes()), CRC.checksum(whole.as_bytes()) % SLOTS, "{whole}");
    }
}

#[test]
fn a_partition_is_a_range_of_slots() {
    assert_eq!(partition(b"foo", 1_024), 12_182 / 16);
    assert_eq!(partition(b"foo", 1), 0);
    assert_eq!(partition(b"foo", SLOTS), 12_182);
}

#[test]
fn each_member_is_within_a_tenth_of_the_mean() {
    for draw in 0..10 {
        for count in 3..=10 {
            for copies in 1..=3 {
                let loads = loads(&equal(draw, count), copies);
                let all = usize::from(PARTITIONS) * copies;
                assert!(
                    loads.iter().all(|load| (load * count).abs_diff(all) * 10 <= all),
                    "{count} members: {loads:?}"
                );
            }
        }
    }
}

/// The least that can move is the share of the newcomer: 1 / (n + 1) of all copies.
#[test]
fn little_more_moves_than_the_share_of_a_newcomer() {
    for copies in 1..=3 {
        let mut ratios = Vec::new();
        for (draw, count) in (0..10).flat_map(|draw| (3..=10).map(move |count| (draw, count))) {
            let [before, after] =
                [count, count + 1].map(|count| place(&equal(draw, count), PARTITIONS, copies));
            let new = |(old, new): (&Vec<usize>, &Vec<usize>)| {
                new[..copies].iter().filter(|at| !old[..copies].contains(at)).count()
            };
            let moved: usize = before.iter().zip(&after).map(new).sum();
            ratios.push(moved * (count + 1) * 100 / (usize::from(PARTITIONS) * copies));
        }
        let (mean, worst) = (ratios.iter().sum::<usize>() / ratios.len(), ratios.iter().max());
        println!("{copies} copies: {mean} % of the share on average, {worst:?} % at most");
        assert!(mean <= 115 && worst <= Some(&160), "{copies} copies: {ratios:?}");
    }
}

#[test]
fn who_leaves_is_replaced_by_the_next_in_order() {
    let all = equal(1, 6);
    let (before, after) = (place(&all, PARTITIONS, 3), place(&all[..5], PARTITIONS, 3));
    let first_in = |new: &Vec<usize>, old: &Vec<usize>| new[..3].contains(&old[3]);
    let lost: Vec<_> = before.iter().zip(&after).filter(|(old, _)| old[..3].contains(&5)).collect();
    let foreseen = lost.iter().filter(|(old, new)| first_in(new, old)).count();
    assert!(foreseen * 100 >= lost.len() * 85, "{foreseen} of {} went to who stood in", lost.len());
}

#[test]
fn owners_are_in_different_zones_if_there_are_enough() {
    let seats: Vec<Seat> =
        (0..7).map(|at| seat(&at.to_string(), 1, ["a", "a", "a", "b", "b", "c", "c"][at])).collect();
    for order in place(&seats, PARTITIONS, 3) {
        let zones: BTreeSet<u64> = order[..3].iter().map(|at| seats[*at].zone).collect();
        assert_eq!(zones.len(), 3);
    }
}

#[test]
fn each_owns_as_much_as_it_weighs() {
    let seats: Vec<Seat> =
        (0_u8..6).map(|at| seat(&at.to_string(), [1, 1, 2, 2, 4, 4][usize::from(at)], "")).collect();
    let loads = loads(&seats, 1);
    for (load, seat) in loads.iter().zip(&seats) {
        // Both are multiplied by the sum of the weights.
        let (load, share) = (load * 14, usize::from(PARTITIONS) * usize::from(seat.weight));
        assert!(load * 10 >= share * 9 && load * 10 <= share * 11, "{loads:?}");
    }
}

#[test]
fn fewer_members_than_copies_own_all() {
    assert_eq!(place(&equal(1, 2), 4, 3).iter().map(Vec::len).collect::<Vec<_>>(), [2; 4]);
    assert_eq!(place(&[], 2, 3), vec![Vec::<usize>::new(); 2]);
}

/// What `tests/spec/vectors/ring_placement.json` has: other implementations and later versions have to agree with it.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Vectors {
    slots: Vec<(String, u16)>,
    rings: Vec<Ring>,
}

/// Names, weights and zones of members, and the places of all of them for each partition.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Ring {
    members: Vec<(String, u8, String)>,
    copies: usize,
    partitions: u16,
    order: Vec<Vec<usize>>,
}

fn vectors() -> Vectors {
    let keys = [
        "",
        "a",
        "foo",
        "123456789",
        "{user1000}.following",
        "foo{}{bar}",
        "foo{{bar}}zap",
        "Zürich",
        "東京",
    ];
    let ring = |count: usize, copies: usize, weights: &[u8], zones: &[&str]| {
        let member = |at: usize| {
            (format!("peer-{at}"), weights[at % weights.len()], zones[at % zones.len()].to_owned())
        };
        let members: Vec<_> = (0..count).map(member).collect();
        let seats: Vec<Seat> = members.iter().map(|(name, weight, zone)| seat(name, *weight, zone)).collect();
        Ring { members, copies, partitions: 32, order: place(&seats, 32, copies) }
    };
    Vectors {
        slots: keys.iter().map(|key| ((*key).to_owned(), slot(key.as_bytes()))).collect(),
        rings: vec![
            ring(1, 3, &[1], &["a"]),
            ring(3, 3, &[1], &["a"]),
            ring(5, 3, &[1], &["a", "b", "c"]),
            ring(7, 2, &[1, 2, 4], &["a", "b"]),
            ring(10, 3, &[10, 20], &[""]),
        ],
    }
}

/// `PONOS_WRITE_VECTORS=1` writes the file: only when placement may change, because peers of two versions must agree.
#[test]
fn placement_is_the_same_for_ever() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/spec/vectors/ring_placement.json");
    if std::env::var_os("PONOS_WRITE_VECTORS").is_some() {
        let text = serde_json::to_string(&vectors()).expect("plain data");
        std::fs::write(file, text.replace("]]},", "]]},\n").replace("\"rings\":[", "\n\"rings\":[\n") + "\n")
            .expect("a file that can be written");
    }
    let text = std::fs::read_to_string(file).expect("the file is part of the tree");
    assert_eq!(serde_json::from_str::<Vectors>(&text).expect("vectors"), vectors());
}
