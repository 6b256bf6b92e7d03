//! Modules that lie side by side do not need each other in a circle: each can be read before those that use it.

use std::collections::{BTreeMap, BTreeSet};

use crate::expect_none;
use crate::scrub::{is_word, scrub, without_tests};
use crate::tree::{self, Source};

/// The crates whose modules are looked at.
const CRATES: [&str; 20] = [
    "apps/src/",
    "cli/src/",
    "core/src/",
    "core/crates/applier/src/",
    "core/crates/base/src/",
    "core/crates/engine/src/",
    "core/crates/handler/src/",
    "core/crates/model/src/",
    "core/crates/net/src/",
    "core/crates/pool-model/src/",
    "core/crates/postgres/src/",
    "core/crates/redis/src/",
    "core/crates/ring/src/",
    "core/crates/ring-model/src/",
    "core/crates/sqlite/src/",
    "core/crates/store/src/",
    "bindings-core/src/",
    "bindings-python/src/",
    "bindings-node/src/",
    "bindings-go/ffi/src/",
];

/// A module of a crate, by the names of its path.
pub(crate) type Module = Vec<String>;
/// Which modules of one folder use which others, each with a file that does.
pub(crate) type Uses = BTreeMap<String, BTreeMap<String, String>>;

#[test]
fn modules_side_by_side_have_no_circle() {
    let mut found = Vec::new();
    for folder in CRATES {
        let files: Vec<&Source> =
            tree::rust().filter(|source| !source.is_test() && !source.is_deprecated()).collect();
        assert!(files.iter().any(|source| source.path.starts_with(folder)), "there is no code in {folder}");
        found.extend(circles(folder, files));
    }
    expect_none(
        "modules of one folder use each other in one direction; what two of them need is a module of its own:",
        &found,
    );
}

/// For each folder of the crate whose source is in `folder`: which of its modules use which others.
pub(crate) fn uses_by_folder<'a>(
    folder: &str,
    files: impl IntoIterator<Item = &'a Source>,
) -> BTreeMap<Module, Uses> {
    let module = |source: &'a Source| Some((module(source.path.strip_prefix(folder)?), source));
    let files: BTreeMap<Module, &Source> = files.into_iter().filter_map(module).collect();
    let mut folders = BTreeMap::<Module, Uses>::new();
    for (module, source) in &files {
        for used in used(module, source, &files) {
            let shared = module.iter().zip(&used).take_while(|(one, other)| one == other).count();
            if let (Some(one), Some(other)) = (module.get(shared), used.get(shared)) {
                let uses = folders.entry(module[..shared].to_vec()).or_default();
                uses.entry(one.clone()).or_default().insert(other.clone(), source.path.clone());
            }
        }
    }
    folders
}

/// The circles in the crate whose source this folder has.
fn circles<'a>(folder: &str, files: impl IntoIterator<Item = &'a Source>) -> Vec<String> {
    let circle = |(module, uses): (&Module, &Uses)| {
        let first = uses.keys().find_map(|start| circle(uses, start))?;
        Some(format!("{folder}{}: {first}", module.join("/")))
    };
    uses_by_folder(folder, files).iter().filter_map(circle).collect()
}

/// The shortest way from a module back to itself.
pub(crate) fn circle(uses: &Uses, start: &str) -> Option<String> {
    let mut ways = vec![vec![start]];
    let mut seen = BTreeSet::new();
    while !ways.is_empty() {
        let mut longer = Vec::new();
        for way in ways {
            let last = way[way.len() - 1];
            for (next, file) in uses.get(last).into_iter().flatten() {
                if next == start {
                    return Some(format!("{} → {start} (in {file})", way.join(" → ")));
                }
                if seen.insert(next) {
                    longer.push(way.iter().copied().chain([next.as_str()]).collect());
                }
            }
        }
        ways = longer;
    }
    None
}

/// The module path of a file, by its place in the folder of its crate.
fn module(path: &str) -> Module {
    let path = path.trim_end_matches(".rs");
    let path = path.strip_suffix("/mod").unwrap_or(path);
    path.split('/').filter(|name| *name != "lib").map(str::to_owned).collect()
}

/// The modules that a file names.
fn used(own: &Module, source: &Source, files: &BTreeMap<Module, &Source>) -> BTreeSet<Module> {
    let code = without_tests(&scrub(&source.text));
    let mut used = BTreeSet::new();
    for path in paths(&tokens(&code)) {
        let names = path.iter().map(|name| (*name).to_owned());
        let up = path.iter().take_while(|name| **name == "super").count();
        let mut full: Module = match path[0] {
            "crate" => names.skip(1).collect(),
            "super" if up <= own.len() => {
                own[..own.len() - up].iter().cloned().chain(names.skip(up)).collect()
            }
            "self" => own.iter().cloned().chain(names.skip(1)).collect(),
            _ => own.iter().cloned().chain(names).collect(),
        };
        while !full.is_empty() && !files.contains_key(&full) {
            full.pop();
        }
        // Who names something of the module that it is in, or of one around it, takes it as given.
        if !own.starts_with(&full) {
            used.insert(full);
        }
    }
    used
}

/// Words, `::`, and single signs.
fn tokens(code: &str) -> Vec<&str> {
    let (mut tokens, mut rest) = (Vec::new(), code.trim_start());
    while let Some(first) = rest.chars().next() {
        let length = match first {
            letter if is_word(letter) => rest.find(|letter| !is_word(letter)).unwrap_or(rest.len()),
            _ if rest.starts_with("::") => 2,
            other => other.len_utf8(),
        };
        let (token, tail) = rest.split_at(length);
        tokens.push(token);
        rest = tail.trim_start();
    }
    tokens
}

/// All paths, with each name of a group as a path of its own.
fn paths<'a>(tokens: &[&'a str]) -> Vec<Vec<&'a str>> {
    let (mut found, mut path, mut groups) = (Vec::new(), Vec::<&str>::new(), Vec::<usize>::new());
    let mut tokens = tokens.iter().peekable();
    while let Some(token) = tokens.next() {
        let prefix = groups.last().copied().unwrap_or(0);
        let goes_on = tokens.peek().is_some_and(|next| **next == "::");
        match *token {
            "::" if tokens.peek().is_some_and(|next| **next == "{") => {
                tokens.next();
                groups.push(path.len());
            }
            "::" => {}
            "}" if !groups.is_empty() => {
                groups.pop();
                path.truncate(groups.last().copied().unwrap_or(0));
            }
            word if word.starts_with(is_word) => {
                path.push(word);
                if !goes_on {
                    found.push(path.clone());
                    path.truncate(prefix);
                }
            }
            _ => path.truncate(prefix),
        }
    }
    found
}

#[test]
fn a_circle_is_found() {
    let file = |path: &str, text: &str| Source { path: path.into(), text: text.into() };
    let files = [
        file("core/src/a.rs", "use crate::{error::Error, b::{self, B}};"),
        file("core/src/b.rs", "fn f() { super::c::inner::g() }"),
        file("core/src/c/mod.rs", "mod inner;"),
        file("core/src/c/inner.rs", "use super::super::a::A;"),
        file("core/src/error.rs", "// crate::a\n#[cfg(test)]\nmod tests { use crate::a::A; }"),
    ];
    assert_eq!(circles("core/src/", &files), ["core/src/: a → b → c → a (in core/src/c/inner.rs)"]);
    assert_eq!(circles("core/src/", &files[1..]), [""; 0]);
}
