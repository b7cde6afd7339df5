//! `make simulate`.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::{Duration, Instant, SystemTime};
use std::{env, fs};

use etcd_test_simulation::properties::Check;
use etcd_test_simulation::schedule::Schedule;
use etcd_test_simulation::search::{self, Summary};
use etcd_test_simulation::trace::Lines;

/// A schedule frees all its memory at its end, and the system's allocator would fault the pages in again.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "\
simulate FIRST..LAST   searches these seeds, the last one included
simulate 90s, 10m, 2h  searches new seeds for so long
simulate SEED          runs one seed, and shrinks each violation
simulate FILE.ron      does the same with a schedule that is written out
With the variable TRACE, a single run prints all that happens, and is not shrunk.";

const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

fn main() -> ExitCode {
    // SAFETY: no other thread runs yet. A trace that is piped into `head` then ends quietly.
    unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
    let arguments: Vec<String> = env::args().skip(1).collect();
    let passed = match arguments.as_slice() {
        [argument] => run(argument),
        _ => Err("give one argument".to_owned()),
    };
    passed.map_or_else(
        |why| {
            eprintln!("{why}\n{USAGE}");
            ExitCode::from(2)
        },
        |passed| if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE },
    )
}

fn run(argument: &str) -> Result<bool, String> {
    let number = |text: &str| text.parse::<u64>().map_err(|_| format!("'{argument}' names no seeds, time or schedule"));
    let unit = [('s', 1), ('m', 60), ('h', 3600)]
        .into_iter()
        .find_map(|(unit, seconds)| Some((argument.strip_suffix(unit)?, seconds)));
    if argument.ends_with(".ron") {
        let text = fs::read_to_string(argument).map_err(|error| format!("{argument}: {error}"))?;
        Ok(run_one(&text.parse().map_err(|error| format!("{argument}:{error}"))?))
    } else if let Some((first, last)) = argument.split_once("..") {
        let seeds = number(first)?..=number(last)?;
        if seeds.is_empty() { Err(format!("'{argument}' ends before it begins")) } else { Ok(run_many(seeds)) }
    } else if let Some((count, seconds)) = unit {
        let (began, time) = (Instant::now(), Duration::from_secs(number(count)?.saturating_mul(seconds)));
        let first = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
        println!("Seeds from {first} on");
        Ok(run_many((first..).take_while(move |_| began.elapsed() < time)))
    } else {
        Ok(run_one(&Schedule::from_seed(number(argument)?)))
    }
}

fn run_one(schedule: &Schedule) -> bool {
    let is_traced = env::var_os("TRACE").is_some();
    println!("{schedule}");
    let report = schedule.run(if is_traced { Lines::Print } else { Lines::Skip });
    for violation in &report.verdict.violations {
        println!("\nAt {:.3} s:", violation.at.as_secs_f64());
        match is_traced {
            true => println!("{}\n{}", violation.check, violation.detail),
            false => println!("{}", search::describe(schedule, violation.check)),
        }
    }
    println!(
        "{} violations; the digest of the traffic is {:016x}",
        report.verdict.violations.len(),
        report.trace.digest
    );
    report.verdict.violations.is_empty()
}

fn run_many(seeds: impl Iterator<Item = u64> + Send + 'static) -> bool {
    let (began, mut shown_at) = (Instant::now(), Instant::now());
    let show = |summary: &Summary| {
        let (seconds, failed) = (began.elapsed().as_secs_f64(), summary.failed_seeds());
        // The seeds are named at once, so that a search that is cut off has still told them.
        let last: Vec<String> = failed.iter().rev().take(5).map(|seed| format!(" {seed}")).collect();
        println!(
            "{seconds:.0} s: {} schedules, {:.1} a second, {} failed{}",
            summary.schedules,
            summary.schedules as f64 / seconds,
            failed.len(),
            last.concat()
        );
    };
    let summary = search::search(seeds, |summary| {
        if shown_at.elapsed() >= PROGRESS_INTERVAL {
            shown_at = Instant::now();
            show(summary);
        }
    });
    show(&summary);
    println!("\n{summary}");
    summary.failures.iter().for_each(|(check, seeds)| print_failure(*check, seeds));
    summary.failures.is_empty()
}

fn print_failure(check: Check, seeds: &BTreeSet<u64>) {
    let first: Vec<u64> = seeds.iter().copied().take(20).collect();
    println!("FAILED in {} seeds, first in {first:?}", seeds.len());
    println!("{}", search::describe(&Schedule::from_seed(first[0]), check));
    println!("Repeat it: make simulate SEED={}\n", first[0]);
}
