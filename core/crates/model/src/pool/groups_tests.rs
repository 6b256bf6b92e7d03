//! Which group serves a tenant, and where its jobs are.

use super::*;

fn groups() -> Groups {
    Groups { names: vec!["default".into(), "gpu".into(), "eu".into()], ..Groups::new(4) }
}

/// Where the slots begin in which the jobs of a tenant are.
fn places(groups: &Groups, tenant: &str) -> Vec<SlotId> {
    groups.places(tenant).into_iter().map(|place| place.start).collect()
}

#[test]
fn a_tenant_that_nobody_has_assigned_is_served_by_the_first_group() {
    assert_eq!((places(&groups(), "acme"), places(&Groups::new(4), "acme")), (vec![0], vec![]));
}

#[test]
fn what_a_tenant_had_before_it_was_assigned_is_still_found() {
    let mut groups = groups();
    groups.assign("acme", "gpu");
    groups.assign("acme", "eu");
    assert_eq!((places(&groups, "acme"), places(&groups, "other")), (vec![8, 4, 0], vec![0]));
    groups.assign("acme", "default");
    assert_eq!(places(&groups, "acme"), [0, 8, 4]);
}

#[test]
fn only_an_assignment_that_changes_something_has_a_new_version() {
    let mut groups = groups();
    groups.assign("acme", "default");
    assert_eq!((groups.version(), groups.to_cell()), (0, None));
    groups.assign("acme", "gpu");
    groups.assign("acme", "gpu");
    assert_eq!(groups.version(), 1);
    let mut read = Groups { version: 0, tenants: BTreeMap::new(), ..groups.clone() };
    assert_eq!((read.put_cell(&groups.to_cell().expect("an assignment")), &read), (Some(()), &groups));
    assert_eq!(read.put_cell(b"short"), None);
}

#[test]
fn a_slot_belongs_to_one_group() {
    let groups = groups();
    for (group, slots) in ["default", "gpu", "eu"].map(|group| (group, groups.slots_of(group))) {
        assert!(slots.expect("it is known").all(|slot| groups.of_slot(slot) == Some(group)));
    }
    assert_eq!((groups.all_slots(), groups.of_slot(12), groups.slots_of("other")), (0..12, None, None));
}
