//! The soak of rings: `soak_ring [--duration 1h] [--seed N]`. Ends with 1 as soon as a promise is broken.
#![allow(
    clippy::print_stdout,
    clippy::disallowed_methods,
    reason = "a program prints, and this one has a clock of its own"
)]

use std::collections::BTreeMap;
use std::process::{Command, ExitCode};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use ponos_soak::arguments;
use ponos_soak::ring::fault::Fault;
use ponos_soak::ring::load::Load;
use ponos_soak::ring::network;
use ponos_soak::ring::peers::Peers;
use ponos_test_support::Chance;
use ponos_test_support::network::{APART, is_allowed};
use ponos_tests::driver::{Language, Program};

/// Says to the program that it runs in a network of its own.
const IS_APART: &str = "PONOS_SOAK_APART";

/// How long there is no fault after one has ended, in seconds.
const CALM: (u64, u64) = (5, 9);

/// Calls may take longer for so long after a fault.
const AFTER: Duration = Duration::from_secs(3);

/// A run shows too little with fewer successful calls in a second, or with fewer faults in an hour.
const RATE: u64 = 2_000;
const FAULTS: u64 = 200;

/// Both are averages, which are checked from this length of a run on: in a shorter one, a few long faults decide them.
const AVERAGED: Duration = Duration::from_secs(600);

/// How often it says how it goes.
const PROGRESS: Duration = Duration::from_secs(60);

fn main() -> ExitCode {
    if std::env::var_os(IS_APART).is_none() {
        return start_apart();
    }
    let (duration, seed) = match arguments(std::env::args().skip(1)) {
        Ok(arguments) => arguments,
        Err(what) => {
            println!("{what}\nusage: soak_ring [--duration 1h|5m|30s] [--seed N]");
            return ExitCode::from(2);
        }
    };
    println!("soak of a ring for {duration:?}, seed {seed}");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let broken = runtime.block_on(soak(duration, seed)).unwrap_or_else(|what| vec![what]);
    broken.iter().take(20).for_each(|what| println!("VIOLATION: {what}"));
    if broken.is_empty() {
        println!("every promise was kept");
        return ExitCode::SUCCESS;
    }
    ExitCode::FAILURE
}

/// Runs the program again in a network of its own, which is gone with it.
fn start_apart() -> ExitCode {
    if !is_allowed() {
        ponos_test_support::report_skip("it needs root, to make networks");
        return ExitCode::SUCCESS;
    }
    let mut command = Command::new(APART[0]);
    command.args(&APART[1..]).arg(std::env::current_exe().expect("a program knows itself"));
    let status = command.args(std::env::args().skip(1)).env(IS_APART, "1").status();
    if status.is_ok_and(|status| status.success()) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Lets one fault happen after the other; returns what was wrong.
async fn soak(duration: Duration, seed: u64) -> Result<Vec<String>, String> {
    network::begin();
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    let root = std::fs::canonicalize(root).map_err(|error| error.to_string())?;
    let programs: Result<Vec<Program>, String> =
        Language::ALL.into_iter().map(|language| Program::prepare(language, &root)).collect();
    let (mut dice, load) = (Chance::new(seed), Arc::new(Load::default()));
    let mut peers = Peers::start(&programs?).await?;
    let callers = load.start(&peers.askers(), &mut dice);
    let (begun, mut told) = (Instant::now(), Instant::now());
    let (mut faults, mut slowest) = (BTreeMap::<String, u64>::new(), Duration::ZERO);
    let seconds = |dice: &mut Chance, (least, most)| Duration::from_secs(dice.between(least, most));
    while begun.elapsed() < duration {
        tokio::time::sleep(AFTER).await;
        load.is_calm.store(true, Ordering::Relaxed);
        tokio::time::sleep(seconds(&mut dice, CALM) - AFTER).await;
        load.is_calm.store(false, Ordering::Relaxed);
        let fault = Fault::roll(&mut dice);
        let failed = |what| format!("{fault:?} after {:?}: {what}", begun.elapsed());
        fault.happen(&mut peers, seconds(&mut dice, fault.lasts())).await.map_err(failed)?;
        slowest = slowest.max(peers.healed().await.map_err(failed)?);
        let kind = format!("{fault:?}").chars().take_while(char::is_ascii_alphabetic).collect();
        *faults.entry(kind).or_default() += 1;
        let broken = load.broken();
        if !broken.is_empty() {
            println!("{fault:?} broke a promise");
            return Ok(broken);
        }
        if told.elapsed() > PROGRESS {
            told = Instant::now();
            println!("{:>5} s, {faults:?}: {}", begun.elapsed().as_secs(), load.told());
        }
    }
    let weak = check_load(begun.elapsed(), load.succeeded(), faults.values().sum());
    load.ends.store(true, Ordering::Relaxed);
    for caller in callers {
        caller.await.map_err(|error| error.to_string())?;
    }
    load.compare(&peers.asker(0)).await?;
    println!(
        "{faults:?} in {} s; whole again {slowest:?} after a fault at the latest",
        begun.elapsed().as_secs()
    );
    println!("{}", load.told());
    Ok(load.broken().into_iter().chain(load.exceeded()).chain(weak).collect())
}

/// Prints how hard a run was, and complains if it was too easy.
fn check_load(time: Duration, calls: u64, faults: u64) -> Option<String> {
    let [rate, hourly] = [calls, faults * 3_600].map(|count| count / time.as_secs().max(1));
    println!("{rate} successful calls/s, {faults} faults, {hourly} in an hour");
    (time >= AVERAGED && (rate < RATE || hourly < FAULTS))
        .then(|| format!("a run needs {RATE} successful calls/s and {FAULTS} faults in an hour"))
}
