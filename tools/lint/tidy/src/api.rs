//! What scenarios do is an operation of the description. That each operation has a scenario is checked when files are generated from it.

use std::collections::BTreeMap;

use crate::expect_none;
use crate::tree;

/// The operations, as they are generated from the description.
const OPERATIONS: &str = "tests/programs/drivers/operations.json";

/// What the drivers of the scenarios have besides: the end of a request that was begun, what a handler was given, and what each
/// language has in a form of its own.
const OF_DRIVERS: [&str; 7] =
    ["await", "serving.seen", "client.scope", "map.items_of", "map.revision", "snapshot.get", "snapshot.len"];

#[test]
fn every_step_of_a_scenario_is_an_operation() {
    let known =
        tree::files().iter().find(|source| source.path == OPERATIONS).map_or("", |source| &source.text);
    let is_known = |name: &str| known.contains(&format!("    \"{name}\": {{"));
    let mut offenders = Vec::new();
    for (file, steps) in scenarios() {
        for (line, step) in steps {
            // The parts of a transaction are operations of a map.
            if !is_known(&step) && !is_known(&format!("map.{step}")) && !OF_DRIVERS.contains(&step.as_str()) {
                offenders.push(format!("tests/spec/{file}:{line}: `{step}` is not in {OPERATIONS}"));
            }
        }
    }
    expect_none("what a scenario does is an operation of the description:", &offenders);
}

/// What is between double quotes.
fn strings(value: &str) -> impl Iterator<Item = String> {
    value.split('"').skip(1).step_by(2).map(str::to_owned)
}

/// The operations that each file of tests/spec does, with their lines.
fn scenarios() -> BTreeMap<String, Vec<(usize, String)>> {
    tree::files()
        .iter()
        .filter(|source| source.path.starts_with("tests/spec/") && source.extension() == "json")
        // The conductor does some of their steps itself.
        .filter(|source| !source.path.starts_with("tests/spec/cross/"))
        .map(|source| {
            let file = source.path.trim_start_matches("tests/spec/").to_owned();
            (file, steps(&source.text))
        })
        .collect()
}

/// The values of the keys `do` of a JSON text.
fn steps(text: &str) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    for (at, line) in text.lines().enumerate() {
        for after in line.split("\"do\"").skip(1) {
            let value = after.trim_start().strip_prefix(':').and_then(|value| strings(value).next());
            found.push((at + 1, value.unwrap_or_default()));
        }
    }
    found
}

#[test]
fn the_steps_of_a_scenario_are_found() {
    let text = "{\"steps\": [\n  {\"on\": \"a\", \"do\": \"map.set\"}, {\"do\" : \"map.get\"}\n]}";
    assert_eq!(steps(text), [(2, "map.set".to_owned()), (2, "map.get".to_owned())]);
}
