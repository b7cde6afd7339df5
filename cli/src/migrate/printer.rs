//! What the command prints: a line for each path that needs attention, its progress, and a summary with advice.

use std::io::{self, Write};

use etcd_client::migrate::{Event, Finding, Mode, Note, Stage, Summary};
use serde::Serialize;

use super::wording::{Severity, Wording};
use super::{Sides, follower};
use crate::arguments::Global;
use crate::output::progress::{self, Unit};
use crate::output::text::{Colour, paint, write_escaped};
use crate::output::{Out, Stream, json, tell};

/// For each kind of finding, unless -v is given.
const MAX_LINES_ON_TERMINAL: u64 = 10;

pub struct Printer<'a> {
    global: &'a Global,
    mode: &'a Mode,
    sides: &'a Sides,
    out: &'a mut Out,
    /// The first one. The run goes on, because its last pass matters more than its report.
    output_error: Option<io::Error>,
    has_begun: bool,
    has_ended_a_pass: bool,
}

#[derive(Serialize)]
struct FindingObject<'a> {
    finding: &'a str,
    #[serde(flatten)]
    name: json::Bytes<'a>,
}

#[derive(Serialize)]
struct NoteObject<'a> {
    note: &'a str,
}

#[derive(Serialize)]
struct AdviceObject<'a> {
    about: &'a str,
    count: u64,
    advice: &'a str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Totals {
    copied: u64,
    deleted: u64,
    same: u64,
    problems: u64,
    dry_run: bool,
    newer: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    bytes: Option<u64>,
}

impl<'a> Printer<'a> {
    pub fn new(global: &'a Global, mode: &'a Mode, sides: &'a Sides, out: &'a mut Out) -> Printer<'a> {
        Printer { global, mode, sides, out, output_error: None, has_begun: false, has_ended_a_pass: false }
    }

    /// Whether the run may have written something.
    pub fn has_begun(&self) -> bool {
        self.has_begun
    }

    /// Fails if some of the output was lost.
    pub fn finish(self) -> io::Result<()> {
        self.output_error.map_or(Ok(()), Err)
    }

    pub fn print(&mut self, event: Event<'_>) {
        match event {
            Event::Found { finding, name, count } => self.print_finding(finding, name, count),
            Event::Note(note) => self.print_note(note),
            Event::Stage(stage) => begin_stage(stage),
            Event::Progress { done, total } => {
                progress::set_total(total);
                progress::set(done);
            }
            Event::Retrying(side, error) => {
                self.sides.print_error(side, error);
                if !self.global.json {
                    tell!("  The migration tries again by itself.");
                }
            }
            Event::PassEnded(summary) => self.end_pass(summary),
        }
    }

    /// Whoever reads a follower's output waits for each line.
    fn write(&mut self, lines: impl FnOnce(&mut Out) -> io::Result<()>) {
        let result = progress::suspend(|| lines(self.out).and_then(|()| self.out.flush()));
        if let Err(error) = result {
            self.output_error.get_or_insert(error);
        }
    }

    fn print_finding(&mut self, finding: Finding, name: &[u8], count: u64) {
        let is_verbose = self.global.verbose > 0;
        if finding == Finding::Same || !(is_verbose || finding.needs_attention()) {
            return;
        }
        let Wording { label, severity, .. } = Wording::of(finding);
        if self.global.json {
            let object = FindingObject { finding: label, name: json::Bytes("name", name) };
            return self.write(|out| json::write_line(out, &object));
        }
        let is_cut = count > MAX_LINES_ON_TERMINAL && !is_verbose && Stream::Stdout.is_terminal();
        if is_cut && count > MAX_LINES_ON_TERMINAL + 1 {
            return;
        }
        let mut label = format!("{label:16}");
        if severity != Severity::Harmless {
            label = paint(Stream::Stdout, Colour::Red, &label).into_owned();
        }
        self.write(|out| {
            out.write_all(label.as_bytes())?;
            write_escaped(out, if is_cut { b"... (-v shows all)" } else { name })?;
            writeln!(out)
        });
    }

    fn print_note(&mut self, note: Note) {
        let text = match note {
            Note::Begun => {
                self.has_begun = true;
                return;
            }
            Note::UsersUnknown => "Users and roles are not copied. They could not be listed, which only root may.",
            Note::CaughtUp => "Following the changes. Switch your programs, then stop this with Ctrl-C.",
            Note::ChangesMissed => "Some changes were missed, so all keys are compared again.",
            Note::PassRepeated => "The copy of a directory has expired too soon, so all keys are compared again.",
            Note::Stopping => "Stopping after a last comparison of all keys.",
        };
        self.note(text);
    }

    pub fn note(&mut self, note: &str) {
        if self.global.json {
            self.write(|out| json::write_line(out, &NoteObject { note }));
        } else {
            self.write(|out| writeln!(out, "{note}"));
        }
    }

    fn end_pass(&mut self, summary: &Summary) {
        progress::end();
        self.advise(summary);
        let totals = Totals::of(summary, self.mode);
        match self.mode {
            _ if self.global.json => self.write(|out| json::write_line(out, &totals)),
            Mode::Verify => self.write(|out| totals.write_comparison(out)),
            Mode::Copy | Mode::DryRun | Mode::Follow { .. } => self.write(|out| totals.write_copy(out)),
        }
        if !self.has_ended_a_pass {
            self.has_ended_a_pass = true;
            self.end_first_pass();
        }
    }

    fn end_first_pass(&mut self) {
        self.note("v2 lists no names that begin with '_'. Give each hidden path as an argument.");
        if !matches!(self.mode, Mode::Verify) {
            self.note("v3 keeps every old value. Run etcd with --auto-compaction-retention.");
        }
        // Until now a signal has ended the program at once, because there was nothing to finish.
        if let Mode::Follow { stop } = self.mode
            && let Err(error) = follower::catch_stop(stop)
        {
            tell!("etcdc: migrate: signals cannot be caught: {error}; run it once more after you have stopped it");
        }
    }

    pub fn advise(&mut self, summary: &Summary) {
        for (finding, count) in summary.counts() {
            let Wording { label, advice, .. } = Wording::of(finding);
            if advice.is_empty() {
                continue;
            }
            if self.global.json {
                self.write(|out| json::write_line(out, &AdviceObject { about: label, count, advice }));
            } else {
                self.write(|out| writeln!(out, "\n{label} ({count}):\n  {}", advice.replace('\n', "\n  ")));
            }
        }
        if !self.global.json && summary.counts().any(|(finding, _)| finding.needs_attention()) {
            self.write(|out| writeln!(out));
        }
    }
}

fn begin_stage(stage: Stage) {
    let (action, things) = match stage {
        // Nothing arrives until the whole listing does.
        Stage::Listing => return progress::end(),
        Stage::CheckingCopies => ("checking earlier copies", "keys"),
        Stage::Copying => ("copying", "keys"),
        Stage::Comparing => ("comparing", "keys"),
        Stage::LookingForOthers => ("looking for other keys", "keys"),
        Stage::Following => ("following", "changes"),
    };
    progress::begin(action, Unit::Count(things), 0);
}

impl Totals {
    fn of(summary: &Summary, mode: &Mode) -> Totals {
        let problems = summary.counts().filter(|(finding, _)| Wording::of(*finding).severity != Severity::Harmless);
        let dry_run = matches!(mode, Mode::DryRun);
        Totals {
            copied: summary.count(Finding::Copied),
            deleted: summary.count(Finding::Deleted),
            same: summary.count(Finding::Same),
            problems: problems.map(|(_, count)| count).sum(),
            dry_run,
            newer: summary.count(Finding::Newer),
            bytes: dry_run.then_some(summary.quota_bytes()),
        }
    }

    fn write_comparison(&self, out: &mut Out) -> io::Result<()> {
        writeln!(out, "Keys and directories: {} the same, {} different.", self.same, self.problems)
    }

    fn write_copy(&self, out: &mut Out) -> io::Result<()> {
        let Totals { copied, deleted, same, problems, newer, .. } = self;
        let changes = if self.dry_run {
            format!("{copied} to copy, {deleted} to delete")
        } else {
            format!("{copied} copied, {deleted} deleted")
        };
        writeln!(out, "Keys and directories: {changes}, {same} the same, {problems} refused.")?;
        if *newer > 0 {
            writeln!(out, "Left as they are, because they are newer over v3: {newer}.")?;
        }
        if let Some(bytes @ 1..) = self.bytes {
            writeln!(out, "The copy needs about {bytes} bytes of etcd's --quota-backend-bytes.")?;
        }
        Ok(())
    }
}
