//! `health`: checks each member directly, because the cluster responds as long as any member does.
//!
//! `survey.rs` asks the cluster, with a `probe.rs` for each member, and `releases.rs` says whether they may use v2.
//! `verdict.rs` concludes, and `screen.rs` shows all that on a terminal. This file has the lines for scripts.

mod probe;
mod releases;
mod screen;
mod survey;
mod verdict;

use std::io::{self, Write};

use serde::Serialize;

use self::probe::Probe;
use self::survey::{Survey, Writes};
use crate::arguments::Global;
use crate::connection::Connection;
use crate::failure::{Exit, Result};
use crate::output::text::escaped;
use crate::output::{Out, Stream, json, tell};

pub fn run(global: &Global, connection: &Connection, out: &mut Out) -> Result {
    let has_screen = !global.json && Stream::Stdout.is_terminal();
    let survey = Survey::take(connection, has_screen).map_err(|error| connection.reporter.fail(None, &error))?;
    // In an outage the missing list is only a symptom, and the screen names the cause.
    let screen_says_all = has_screen && global.verbose == 0 && (survey.reachable() == 0 || survey.is_majority_lost());
    if let Some(error) = &survey.list_error
        && !screen_says_all
    {
        connection.reporter.print(None, error);
    }
    if has_screen {
        screen::write(out, &survey)?;
    } else if global.json {
        for probe in &survey.probes {
            json::write_line(out, &object(&survey, probe))?;
        }
    } else {
        write_lines(out, &survey)?;
    }
    Ok(if survey.reachable() == 0 && survey.writes != Writes::Work {
        Exit::Unreachable
    } else if survey.healthy() < survey.probes.len() {
        Exit::Unhealthy
    } else {
        survey.list_error.as_ref().map_or(Exit::Done, Exit::of)
    })
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ProbeObject<'a> {
    id: String,
    name: &'a str,
    #[serde(rename = "clientURLs")]
    client_urls: &'a [String],
    reachable: bool,
    healthy: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    latency_ms: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

fn object<'a>(survey: &'a Survey, probe: &'a Probe) -> ProbeObject<'a> {
    ProbeObject {
        id: probe.id.map(|id| format!("{id:x}")).unwrap_or_default(),
        name: &probe.name,
        client_urls: &probe.urls,
        reachable: probe.is_reachable(),
        healthy: probe.is_healthy,
        latency_ms: probe.version.as_ref().map(|_| probe.latency_ms()),
        version: probe.version.as_deref(),
        leader: survey.leader_of(probe),
        reason: probe.problem(),
    }
}

/// Scripts read these lines, so their wording is fixed.
fn write_lines(out: &mut Out, survey: &Survey) -> io::Result<()> {
    if !survey.has_list() && survey.is_majority_lost() {
        tell!("etcdc: health: {}", survey.verdict());
    }
    for probe in &survey.probes {
        let name = if probe.name.is_empty() { "-" } else { &probe.name };
        write!(out, "{}  {}  {}", escaped(name), probe.state(), escaped(probe.first_url()))?;
        if let Some(version) = &probe.version {
            let leader = escaped(survey.leader_of(probe).unwrap_or("-"));
            writeln!(out, "  {:.1} ms  version {}  leader {leader}", probe.latency_ms(), escaped(version))?;
        }
        if let Some(problem) = probe.problem() {
            writeln!(out, "  {}", escaped(problem))?;
        }
    }
    write!(out, "{}", survey.tally())?;
    if survey.has_list() {
        // The count includes learners and members that are unreachable from here, so it cannot prove a lost majority.
        let has_majority = survey.healthy() * 2 > survey.probes.len();
        write!(out, ": {}", if has_majority { "a majority, reads and writes go on" } else { state_of(survey.writes) })?;
    }
    writeln!(out)
}

fn state_of(writes: Writes) -> &'static str {
    match writes {
        Writes::Work => "reads and writes go on all the same",
        Writes::Denied => "whether writes go on is told to --user with rights alone",
        Writes::NoSpace => {
            "the alarm NOSPACE is on, writes fail and reads go on; compact and defragment, then 'etcdctl alarm disarm'"
        }
        Writes::Corrupt => "the alarm CORRUPT is on, the members' data differ, and all requests fail",
        Writes::Unsafe => "no write was tried, because over v2 it would crash the members on etcd 3.6",
        Writes::Fail => "NO MAJORITY, writes and quorum reads fail",
    }
}
