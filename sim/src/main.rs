//! `ponos-sim --seeds 1000 --minutes 10`: runs so many cases, so many simulated minutes long, and tells what broke.
//! `ponos-sim ring --seeds 1000` does the same with rings.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program that talks and measures")]

use std::process::ExitCode;
use std::sync::Mutex;
use std::time::Instant;

use ponos_sim::case::Case;
use ponos_sim::fault::{Climate, Fault};
use ponos_sim::run::{Report, run};
use ponos_sim::seeds::Seeds;
use ponos_sim::shrink::shrink;
use ponos_sim::topology::Topology;

/// Each seed that is a multiple of this is run twice, to see that it repeats its run.
const REPEATED: u64 = 50;

/// What the words of the command line say.
#[derive(Default)]
struct Wanted {
    seeds: Seeds,
    /// Whether a failing case is made smaller.
    shrink: bool,
    /// The engine and its faults, if it is not a server that keeps its data.
    climate: Option<Climate>,
    topology: Topology,
    /// Kinds of faults that are left out, such as `Clock`.
    without: Vec<String>,
}

fn wanted() -> Result<Wanted, String> {
    let mut wanted = Wanted::default();
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        match &*word {
            "--shrink" => wanted.shrink = true,
            "--lossy" => wanted.climate = Some(Climate::Lossy),
            "--memory" => wanted.climate = Some(Climate::Embedded),
            "--sqlite" => wanted.climate = Some(Climate::OnDisk),
            "--postgres" => wanted.climate = Some(Climate::InDatabase),
            "--topology" => {
                wanted.topology = match words.next().as_deref() {
                    Some("sentinel") => Topology::Sentinel,
                    Some("cluster") => Topology::Cluster,
                    _ => return Err("--topology wants sentinel or cluster".to_owned()),
                };
            }
            "--without" => {
                wanted.without =
                    words.next().iter().flat_map(|kinds| kinds.split(',')).map(str::to_owned).collect();
            }
            _ if wanted.seeds.take(&word, &mut words)? => {}
            _ => {
                return Err(format!(
                    "{word} is none of {} --shrink --lossy --memory --sqlite --postgres --topology --without",
                    Seeds::WORDS
                ));
            }
        }
    }
    if wanted.climate.is_some_and(|climate| !climate.has_servers()) && wanted.topology != Topology::Single {
        return Err("--memory, --sqlite and --postgres have no Redis, so no --topology".to_owned());
    }
    Ok(wanted)
}

fn main() -> ExitCode {
    if std::env::args().nth(1).as_deref() == Some("ring") {
        return ponos_sim::ring::command::obey(std::env::args().skip(2));
    }
    let wanted = match wanted() {
        Ok(wanted) => wanted,
        Err(why) => {
            println!("{why}");
            return ExitCode::FAILURE;
        }
    };
    let began = Instant::now();
    let sums = Mutex::new((0_u64, 0_u64, 0_u64));
    let climate = wanted.climate.unwrap_or(Climate::Rough);
    let is_one = wanted.seeds.count == 1;
    wanted.seeds.run(|seed| {
        let began = Instant::now();
        let mut case = Case::on(wanted.topology, seed, wanted.seeds.minutes * 60_000, climate);
        let kind = |fault: &Fault| format!("{fault:?}");
        case.faults.retain(|(_, fault)| !wanted.without.iter().any(|name| kind(fault).contains(&**name)));
        if is_one {
            tell_plan(&case);
        }
        let mut report = run(&case);
        if cfg!(tokio_unstable) && seed.is_multiple_of(REPEATED) && run(&case).trace != report.trace {
            report.broken.push(("a seed repeats its run", "it was another one".to_owned()));
        }
        if is_one || !report.broken.is_empty() {
            tell(seed, &report, began);
        }
        if let (true, Some((invariant, _))) = (wanted.shrink, report.broken.first()) {
            let smallest = shrink(&case, invariant);
            println!("the smallest case in which {invariant:?} breaks:");
            tell_plan(&smallest);
            tell(seed, &run(&smallest), began);
        }
        let mut sums = sums.lock().expect("no run panics while it holds this");
        sums.0 += report.commands;
        sums.1 += report.calls as u64;
        sums.2 += u64::from(!report.broken.is_empty());
    });
    let (commands, calls, broken) = *sums.lock().expect("no thread is left");
    println!(
        "{} seeds, {} simulated minutes each, in {:?}: {calls} calls, {commands} commands, {broken} seeds failed",
        wanted.seeds.count,
        wanted.seeds.minutes,
        began.elapsed()
    );
    if broken == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn tell_plan(case: &Case) {
    println!("{} clients{}", case.clients, if case.confirms { " with confirm=replica" } else { "" });
    let faults = case.faults.iter().map(|(at, fault)| (*at, format!("{fault:?}")));
    let ends = case.ends.iter().map(|(at, client, how)| (*at, format!("client {client} ends: {how:?}")));
    let few = if case.steps.len() < 40 { &case.steps[..] } else { &[] };
    let steps =
        few.iter().map(|step| (step.at, format!("client {}, step {}: {:?}", step.client, step.id, step.act)));
    let mut plan: Vec<(u64, String)> = faults.chain(ends).chain(steps).collect();
    plan.sort();
    plan.iter().for_each(|(at, what)| println!("{at:>8} ms {what}"));
}

fn tell(seed: u64, report: &Report, began: Instant) {
    let Report { trace, commands, calls, .. } = report;
    println!("seed {seed}: {calls} calls, {commands} commands, trace {trace:016x}, {:?}", began.elapsed());
    for (invariant, seen) in &report.broken {
        println!("  {invariant}: {seen}");
    }
}
