//! The folders of the core are small enough to see at once, and those of the pool use each other in one order.

use std::collections::BTreeMap;

use crate::cycles::uses_by_folder;
use crate::expect_none;
use crate::tree::{self, Source};

/// With more files, a folder has several jobs.
const MAX_FILES: usize = 21;

/// The modules of `core/src/pool`, lowest first. Each uses only those before it.
const POOL_ORDER: [&str; 11] = [
    "options", "whose", "shared", "produce", "control", "inspect", "worker", "durable", "resident", "hosted",
    "parts",
];

#[test]
fn no_folder_of_the_core_has_too_many_files() {
    let mut counts = BTreeMap::<&str, usize>::new();
    let is_product = |source: &&Source| {
        source.path.starts_with("core/") && !source.path.contains("/generated/") && !source.is_test()
    };
    for source in tree::files().iter().filter(is_product) {
        let folder = source.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        *counts.entry(folder).or_default() += 1;
    }
    assert!(counts.contains_key("core/src/pool/worker"), "the core is not found");
    let large = counts.iter().filter(|(_, count)| **count > MAX_FILES);
    let offenders: Vec<String> = large.map(|(folder, count)| format!("{folder}: {count} files")).collect();
    expect_none("divide a large folder by the jobs of its files:", &offenders);
}

#[test]
fn the_folders_of_the_pool_use_each_other_in_one_order() {
    let files = tree::rust().filter(|source| !source.is_test());
    expect_none("the order is in tools/lint/tidy/src/folders.rs:", &uses_against_the_order(files));
}

fn uses_against_the_order<'a>(files: impl IntoIterator<Item = &'a Source>) -> Vec<String> {
    let rank = |module: &str| POOL_ORDER.iter().position(|each| *each == module);
    let mut offenders = Vec::new();
    for (module, uses) in &uses_by_folder("core/src/", files)[["pool".to_owned()].as_slice()] {
        for (used, file) in uses {
            match (rank(module), rank(used)) {
                (Some(own), Some(other)) if other < own => {}
                (Some(_), Some(_)) => offenders.push(format!("{file}: `{module}` comes before `{used}`")),
                _ => offenders.push(format!("{file}: `{module}` or `{used}` is not in the order")),
            }
        }
    }
    offenders
}

#[test]
fn a_use_against_the_order_is_found() {
    let file = |path: &str, text: &str| Source { path: format!("core/src/pool/{path}"), text: text.into() };
    let files = [
        file("durable/mod.rs", ""),
        file("resident/mod.rs", "use super::worker::Job;"),
        file("worker/mod.rs", "use crate::pool::durable::Journal;"),
    ];
    assert_eq!(
        uses_against_the_order(&files),
        ["core/src/pool/worker/mod.rs: `worker` comes before `durable`"]
    );
}
