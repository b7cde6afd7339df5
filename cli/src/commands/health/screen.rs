//! A survey on a terminal: a table of the members, their problems, the alarms and a verdict.

use std::io::{self, Write};

use terminal_size::terminal_size_of;
use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

use super::probe::Probe;
use super::survey::Survey;
use crate::output::text::{Colour, alarm_name, escaped, paint, size};
use crate::output::{Out, Stream};

/// The members are not asked at the same instant, so a busy cluster always shows some lag.
const NOTABLE_LAG: u64 = 1000;
const NOTABLE_PERCENT_OF_QUOTA: f64 = 80.0;
const MAX_VERSION_CHARS: usize = 14;
/// More would push the rest off the screen.
const MAX_PARAGRAPH_CHARS: usize = 1024;
const GAP: &str = "  ";
const TITLES: [&str; 6] = ["STATE", "ROLE", "VERSION", "DELAY", "LAG", "DATABASE"];

struct Row {
    label: String,
    /// An empty one is unknown.
    cells: [String; TITLES.len()],
    state_colour: Option<Colour>,
}

pub fn write(out: &mut Out, survey: &Survey) -> io::Result<()> {
    let mut probes: Vec<&Probe> = survey.probes.iter().collect();
    probes.sort_by_key(|probe| label_of(probe));
    write_table(out, survey, &probes)?;
    writeln!(out)?;
    let mut paragraphs: Vec<String> = probes.iter().flat_map(|probe| problems_of(survey, probe)).collect();
    for alarm in survey.alarms.iter().flatten() {
        let name = survey.name_of(alarm.member_id).filter(|name| !name.is_empty());
        let member = name.map_or_else(|| format!("{:x}", alarm.member_id), escaped);
        paragraphs.push(format!("Alarm {}, raised by member {member}.", alarm_name(alarm.kind)));
    }
    if survey.has_list() && probes.iter().any(|probe| probe.wants_login && probe.status.is_none()) {
        paragraphs.push(String::from(if survey.is_status_denied {
            "This etcd tells the leader, the lag and the sizes only to the role root."
        } else {
            "Lag and size need the login, which is sent only to the endpoints that you give."
        }));
    }
    let has_no_alarm = survey.alarms.as_ref().is_some_and(Vec::is_empty);
    paragraphs.push(format!("{}{}.", survey.tally(), if has_no_alarm { ", and no alarm is on" } else { "" }));
    for paragraph in paragraphs {
        writeln!(out, "{}", wrapped(&paragraph))?;
    }
    writeln!(out, "{}", paint(Stream::Stdout, Colour::Bold, &wrapped(survey.verdict())))
}

fn columns() -> usize {
    terminal_size_of(io::stdout()).map_or(80, |(width, _)| width.0.into())
}

fn wrapped(text: &str) -> String {
    let mut shown: String = text.chars().take(MAX_PARAGRAPH_CHARS).collect();
    if shown.len() < text.len() {
        shown.push_str("...");
    }
    textwrap::fill(&shown, Options::new(columns()).subsequent_indent(GAP).word_splitter(WordSplitter::NoHyphenation))
}

fn label_of(probe: &Probe) -> String {
    match probe.id {
        _ if !probe.name.is_empty() => escaped(&probe.name),
        Some(id) if probe.urls.is_empty() => format!("{id:x}"),
        _ => escaped(probe.first_url()),
    }
}

fn write_table(out: &mut Out, survey: &Survey, probes: &[&Probe]) -> io::Result<()> {
    let label = if survey.has_list() { "MEMBER" } else { "ENDPOINT" };
    let titles = Row { label: label.to_owned(), cells: TITLES.map(String::from), state_colour: None };
    let rows: Vec<Row> = probes.iter().map(|probe| row_of(survey, probe)).collect();
    // A column without values keeps the width 0, and is left out.
    let mut widths = [0; TITLES.len()];
    for row in &rows {
        for ((width, cell), title) in widths.iter_mut().zip(&row.cells).zip(TITLES) {
            if !cell.is_empty() {
                *width = cell.len().max(title.len()).max(*width);
            }
        }
    }
    let used: usize = widths.iter().filter(|width| **width > 0).map(|width| GAP.len() + width).sum();
    let fitting = rows.iter().map(|row| display_width(&row.label)).filter(|width| used + width <= columns());
    let label_width = fitting.fold(label.len(), usize::max);
    for row in [&titles].into_iter().chain(&rows) {
        write_row(out, row, label_width, widths)?;
    }
    Ok(())
}

fn write_row(out: &mut Out, row: &Row, label_width: usize, widths: [usize; TITLES.len()]) -> io::Result<()> {
    let mut line = match label_width.checked_sub(display_width(&row.label)) {
        Some(padding) => row.label.clone() + &" ".repeat(padding),
        // A long name gets a line of its own, because shortened names could look alike.
        None => format!("{}\n{:label_width$}", wrapped(&row.label), ""),
    };
    for ((cell, width), title) in row.cells.iter().zip(widths).zip(TITLES).filter(|((_, width), _)| *width > 0) {
        let text = if cell.is_empty() { "-" } else { cell };
        let padding = " ".repeat(width - text.len());
        line += &match (title, row.state_colour) {
            ("DELAY" | "LAG", _) => format!("{GAP}{padding}{text}"),
            ("STATE", Some(colour)) => format!("{GAP}{}{padding}", paint(Stream::Stdout, colour, text)),
            _ => format!("{GAP}{text}{padding}"),
        };
    }
    writeln!(out, "{}", line.trim_end())
}

fn row_of(survey: &Survey, probe: &Probe) -> Row {
    let status = probe.status.as_ref();
    let version = probe.version.as_ref().or(status.map(|status| &status.version)).map_or("", String::as_str);
    let printable = |character: char| if matches!(character, ' '..='~') { character } else { '?' };
    let delay = match probe.latency_ms() {
        _ if !probe.is_reachable() || probe.error.is_some() => String::new(),
        ms if ms < 10.0 => format!("{ms:.1} ms"),
        ms => format!("{ms:.0} ms"),
    };
    let database = match status.map(|status| (status.db_size.unsigned_abs(), status.db_quota.unsigned_abs())) {
        None | Some((0, _)) => String::new(),
        Some((used, 0)) => size(used),
        Some((used, quota)) => format!("{} of {}", size(used), size(quota)),
    };
    Row {
        label: label_of(probe),
        cells: [
            probe.state().to_owned(),
            role_of(survey, probe).to_owned(),
            version.chars().take(MAX_VERSION_CHARS).map(printable).collect(),
            delay,
            if can_tell_lag(survey, probe) { survey.lag_of(probe).to_string() } else { String::new() },
            database,
        ],
        state_colour: Some(if probe.is_healthy { Colour::Green } else { Colour::Red }),
    }
}

fn is_leader(survey: &Survey, probe: &Probe) -> bool {
    survey.leader_id.is_some() && probe.status.as_ref().map(|status| status.member_id).or(probe.id) == survey.leader_id
}

fn role_of(survey: &Survey, probe: &Probe) -> &'static str {
    if probe.is_proxy() {
        "proxy"
    } else if probe.is_learner {
        "learner"
    } else if survey.leader_id.is_none() || (!survey.has_list() && probe.status.is_none()) || survey.is_majority_lost()
    {
        ""
    } else if is_leader(survey, probe) {
        "leader"
    } else if probe.is_reachable() || probe.status.is_some() {
        "follower"
    } else {
        ""
    }
}

/// A member does not know what it misses, so a small lag means something only beside the leader's index.
fn can_tell_lag(survey: &Survey, probe: &Probe) -> bool {
    let has_leaders_index = survey.probes.iter().any(|other| other.status.is_some() && is_leader(survey, other));
    survey.leader_id.is_some()
        && probe.status.as_ref().is_some_and(|status| status.raft_index > 0)
        && (has_leaders_index || survey.lag_of(probe) >= NOTABLE_LAG)
}

/// None if the member is healthy, or only shares a problem of the whole cluster.
fn own_problem(survey: &Survey, probe: &Probe) -> Option<String> {
    let problem = probe.problem()?;
    if !probe.is_reachable() {
        return Some(problem);
    }
    if survey.is_majority_lost() {
        return None;
    }
    if probe.status.as_ref().is_some_and(|status| status.leader_id == 0) {
        return Some("it has no leader; check its connections to the other members".to_owned());
    }
    let has_alarm = survey.alarms.as_ref().is_some_and(|alarms| !alarms.is_empty());
    if probe.error.is_none() && has_alarm { None } else { Some(problem) }
}

fn problems_of(survey: &Survey, probe: &Probe) -> Vec<String> {
    let label = label_of(probe);
    let mut problems = Vec::new();
    if let Some(problem) = own_problem(survey, probe).map(escaped) {
        // The error of an attempt names its endpoint, which is the label if no members are known.
        let attempt = probe.error.as_ref().and_then(|error| error.list().next());
        let names_itself =
            !survey.has_list() && !probe.is_reachable() && attempt.is_some_and(|attempt| attempt.endpoint().is_some());
        problems.push(if names_itself { problem } else { format!("{label}: {problem}") });
    }
    let Some(status) = &probe.status else { return problems };
    if !probe.is_reachable() && survey.has_list() {
        problems.push(format!("{label}: it does answer through a given endpoint"));
    }
    let lag = survey.lag_of(probe);
    if lag >= NOTABLE_LAG {
        problems.push(format!("{label}: it is {lag} Raft entries behind, so its local reads are stale"));
    }
    let percent = 100.0 * status.db_size as f64 / status.db_quota as f64;
    if status.db_quota > 0 && percent >= NOTABLE_PERCENT_OF_QUOTA {
        let in_use = size(status.db_size_in_use.unsigned_abs());
        problems.push(format!("{label}: its database is at {percent:.0}% of the quota, with {in_use} in use"));
    }
    problems
}
