//! `ponos-sim ring --seeds 1000`: runs so many cases of rings, and tells what broke and how to see it again.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program that talks and measures")]

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::sync::Mutex;
use std::time::Instant;

use super::case::Case;
use super::run::{Report, Story, run};
use super::shrink::shrink;
use crate::seeds::{Seeds, number};

/// How many seeds run by default: 1,000 of them have five to nine peers, and the others two to four.
pub const SEEDS: u64 = 1_260;

/// What the words of the command line say.
#[derive(Default)]
struct Wanted {
    seeds: Seeds,
    key: Option<u64>,
    shrinks: bool,
    has_disks: bool,
}

impl Wanted {
    fn case(&self, seed: u64) -> Case {
        let length = self.seeds.minutes * 60_000;
        if self.has_disks { Case::with_disks(seed, length) } else { Case::new(seed, length) }
    }
}

fn wanted(mut words: impl Iterator<Item = String>) -> Result<Wanted, String> {
    let mut wanted = Wanted::default();
    wanted.seeds.count = SEEDS;
    while let Some(word) = words.next() {
        match &*word {
            "--shrink" => wanted.shrinks = true,
            "--disks" => wanted.has_disks = true,
            "--key" => wanted.key = Some(number(&word, &mut words)?),
            _ if wanted.seeds.take(&word, &mut words)? => {}
            _ => return Err(format!("{word} is none of {} --disks --key --shrink", Seeds::WORDS)),
        }
    }
    Ok(wanted)
}

/// Does what the words of a command line say.
pub fn obey(words: impl Iterator<Item = String>) -> ExitCode {
    let wanted = match wanted(words) {
        Ok(wanted) => wanted,
        Err(why) => {
            println!("{why}");
            return ExitCode::FAILURE;
        }
    };
    if wanted.seeds.count == 1 { tell_one(&wanted) } else { run_all(&wanted) }
}

/// One run, with all that happens.
fn tell_one(wanted: &Wanted) -> ExitCode {
    let mut case = wanted.case(wanted.seeds.first);
    let story = Story { is_told: true, key: wanted.key };
    if let (true, Some((invariant, _))) = (wanted.shrinks, run(&case, Story::default()).broken.first()) {
        case = shrink(&case, invariant);
    }
    println!("{case:#?}");
    let report = run(&case, story);
    report.broken.iter().for_each(|(invariant, seen)| println!("{invariant}: {seen}"));
    println!("{:?}", report.history.reached);
    if report.broken.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn run_all(wanted: &Wanted) -> ExitCode {
    let seeds = &wanted.seeds;
    let disks = if wanted.has_disks { " --disks" } else { "" };
    let began = Instant::now();
    let sums = Mutex::new(Sums::default());
    let one = |seed| {
        let report = run(&wanted.case(seed), Story::default());
        if let Some((invariant, seen)) = report.broken.first() {
            println!("seed {seed}: {invariant}: {seen}");
            println!(
                "  see it again: tools/test/sim.sh ring{disks} --minutes {} --seed {seed} --shrink",
                seeds.minutes
            );
        }
        sums.lock().expect("no run panics while it holds this").add(&report);
    };
    seeds.run(one);
    let sums = sums.into_inner().expect("no thread is left");
    println!(
        "{} rings, {} simulated minutes each, in {:?}: {} failed; at the end all peers agreed after {} ms at most; {:?}",
        seeds.count,
        seeds.minutes,
        began.elapsed(),
        sums.failed,
        sums.slowest,
        sums.reached
    );
    if sums.failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

#[derive(Default)]
struct Sums {
    failed: u64,
    slowest: u64,
    reached: BTreeMap<&'static str, u64>,
}

impl Sums {
    fn add(&mut self, report: &Report) {
        self.failed += u64::from(!report.broken.is_empty());
        self.slowest = self.slowest.max(report.history.converged.unwrap_or(0));
        for (what, times) in &report.history.reached {
            *self.reached.entry(what).or_default() += times;
        }
    }
}
