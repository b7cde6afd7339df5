//! `watch`: prints changes, and can run a program for each. It ends by a signal, or when etcd refuses it. With `-i`, each
//! line of stdin starts a watch on a thread of its own, or asks all of them for their progress.

use std::ffi::OsString;
use std::io::{self, BufRead, Write};
use std::process::Stdio;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use std::{env, process, thread};

use etcd_client::kv::{Event, EventKind, WatchOptions, Watcher};
use etcd_client::{ApiCode, Error, ErrorKind};

use super::{positive, read_header};
use crate::advice::Origins;
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result, etcd_words, warn};
use crate::ctl::line::commands::{Command, Watch};
use crate::ctl::output::message::{Message, NO_TAG, Value};
use crate::ctl::output::quoting::quoted;
use crate::ctl::output::{Format, Header, kv};
use crate::output::text::escaped;
use crate::output::{self, Out, tell};

const NOTIFY_AFTER: Duration = Duration::from_secs(5);
const PROGRESS_CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// How many lines of stdin have asked for progress.
static PROGRESS_REQUESTS: AtomicUsize = AtomicUsize::new(0);

pub fn run(ctl: &Ctl, watch: Watch) -> Result<Code> {
    // With an inherited SIG_IGN, the exit code of a program would be discarded.
    #[cfg(unix)]
    crate::unix::restore_default(libc::SIGCHLD);
    if watch.interactive {
        return run_interactively(ctl);
    }
    let stdin = if watch.program.is_empty() { Stdio::null } else { ctl.compat.decide_on_program_stdin() };
    let reports_progress = watch.progress_notify;
    Follower::new(ctl, watch, stdin)?.follow(reports_progress)?;
    Ok(Code::INTERRUPTED)
}

fn run_interactively(ctl: &Ctl) -> Result<Code> {
    // A password comes before the commands.
    ctl.client()?;
    thread::scope(|scope| {
        for (number, line) in (1..).zip(io::stdin().lock().split(b'\n').map_while(io::Result::ok)) {
            match read_command(ctl, &line) {
                Ok(Some(follower)) => {
                    _ = scope.spawn(|| follower.follow(true).unwrap_or_else(|failure| ctl.exit(failure)))
                }
                Ok(None) => {}
                Err(failure) => {
                    _ = failure.at(format_args!("Invalid command in line {number}")).report(&Origins::default())
                }
            }
        }
        ctl.exit(Failure::new(Code::INVALID_INPUT, "error reading watch request line: EOF; the watches end with stdin"))
    })
}

fn read_command<'a>(ctl: &'a Ctl, line: &[u8]) -> Result<Option<Follower<'a>>> {
    let expected = |what: &str| Failure::new(Code::INVALID_INPUT, format_args!("expected {what}"));
    match line.trim_ascii().split(u8::is_ascii_whitespace).next().unwrap_or_default() {
        b"progress" => {
            PROGRESS_REQUESTS.fetch_add(1, Ordering::SeqCst);
            Ok(None)
        }
        b"watch" => match super::parse_line(line, expected)? {
            // A program must not take the commands that follow.
            Some(Command::Watch(watch)) => Follower::new(ctl, watch, Stdio::null).map(Some),
            _ => Err(expected("a key")),
        },
        _ => Err(expected("watch or progress")),
    }
}

struct Follower<'a> {
    ctl: &'a Ctl,
    key: Vec<u8>,
    watcher: Watcher,
    program: Vec<OsString>,
    program_stdin: fn() -> Stdio,
    notifies: bool,
    seen_requests: usize,
    quiet_since: Instant,
    printed_revision: i64,
    /// The store's revision, while a report of progress waits for the watch to get there.
    goal: Option<Header>,
}

impl<'a> Follower<'a> {
    fn new(ctl: &'a Ctl, mut watch: Watch, program_stdin: fn() -> Stdio) -> Result<Follower<'a>> {
        if watch.key.is_none() {
            let variable = |name| env::var_os(name).filter(|value| !value.is_empty());
            watch.key = variable("ETCDCTL_WATCH_KEY");
            watch.range_end = variable("ETCDCTL_WATCH_RANGE_END");
        }
        let key = watch.key.ok_or_else(|| Failure::arguments("watch takes KEY [RANGE_END] [-- PROGRAM...]"))?;
        let mut options = WatchOptions::new().prefix(watch.prefix).prev_kv(watch.prev_kv);
        match watch.range_end {
            Some(_) if watch.prefix => return Err(Failure::arguments("RANGE_END and --prefix exclude each other")),
            Some(end) => options = options.range_end(end.as_encoded_bytes()),
            None => {}
        }
        if let Some(revision) = positive(watch.rev) {
            options = options.start_revision(revision);
        }
        let key = key.into_encoded_bytes();
        Ok(Follower {
            ctl,
            watcher: ctl.client()?.kv().watch_with(&key, &options).map_err(Failure::with(Code::BAD_ARGUMENTS))?,
            key,
            program: watch.program,
            program_stdin,
            notifies: watch.progress_notify,
            seen_requests: PROGRESS_REQUESTS.load(Ordering::SeqCst),
            quiet_since: Instant::now(),
            printed_revision: 0,
            goal: None,
        })
    }

    /// Returns when etcd has ended the watch.
    fn follow(mut self, reports_progress: bool) -> Result {
        loop {
            let next = self.watcher.next();
            match if reports_progress { next.timeout(PROGRESS_CHECK_INTERVAL).wait() } else { next.wait() } {
                Ok(batch) => {
                    let response =
                        Response { header: self.header_at(batch.revision), events: &batch.events, end: None };
                    print(|out| response.write(self.ctl, out))?;
                    for event in &batch.events {
                        self.run_program(event)?;
                    }
                    self.printed_revision = batch.revision;
                    self.quiet_since = Instant::now();
                }
                Err(error) if reports_progress && error.kind() == ErrorKind::DeadlineExceeded => {}
                Err(error) if error.is_transient() => warn(&error),
                Err(error) => return self.print_end(&error),
            }
            self.report_progress()?;
        }
    }

    /// The simple format has no header, and so needs no request for it.
    fn header_at(&self, revision: i64) -> Header {
        let header = if self.ctl.style.format == Format::Simple { Header::default() } else { self.ctl.header() };
        Header { revision, ..header }
    }

    fn run_program(&self, event: &Event) -> Result {
        let Some((name, arguments)) = self.program.split_first() else { return Ok(()) };
        let status = process::Command::new(name)
            .args(arguments)
            .stdin((self.program_stdin)())
            .env("ETCD_WATCH_REVISION", event.kv.mod_revision().to_string())
            .env("ETCD_WATCH_EVENT_TYPE", quoted(kind_name(event)))
            .env("ETCD_WATCH_KEY", quoted(event.kv.key()))
            .env("ETCD_WATCH_VALUE", quoted(event.kv.value()))
            .status();
        match status {
            Ok(status) if status.success() => Ok(()),
            Ok(status) => Err(Failure::new(Code::ERROR, format_args!("{} failed with {status}", name.display()))),
            Err(error) => Err(Failure::new(Code::ERROR, format_args!("cannot run {}: {error}", name.display()))),
        }
    }

    /// A report needs a fresh revision from the cluster, so that it also shows that the watch is alive.
    fn report_progress(&mut self) -> Result {
        let requests = PROGRESS_REQUESTS.load(Ordering::SeqCst);
        let is_due = requests != self.seen_requests || (self.notifies && self.quiet_since.elapsed() >= NOTIFY_AFTER);
        if is_due && self.goal.is_none() {
            self.goal = read_header(self.ctl.client()?, &self.key).inspect_err(warn).ok();
            self.seen_requests = requests;
            self.quiet_since = Instant::now();
        }
        let reached = self.watcher.revision();
        let Some(goal) = self.goal.take_if(|goal| reached >= Some(goal.revision)) else { return Ok(()) };
        let header = Header { revision: goal.revision.max(self.printed_revision), ..goal };
        print(|out| {
            writeln!(out, "progress notify: {}", header.revision)?;
            Response { header, events: &[], end: None }.write(self.ctl, out)
        })
    }

    fn print_end(&self, error: &Error) -> Result {
        let words = etcd_words(error);
        tell!("watch was canceled ({})", words.map_or(error.kind().to_string(), escaped));
        let end = if error.api_code() == Some(ApiCode::COMPACTED) {
            // The library names the last revision that is lost, and etcd the first that is left.
            End { compact_revision: error.api_index().unwrap_or(0) + 1, reason: "" }
        } else {
            End { compact_revision: 0, reason: words.unwrap_or_default() }
        };
        let response = Response { header: self.header_at(0), events: &[], end: Some(end) };
        print(|out| response.write(self.ctl, out))?;
        let label = if error.api_code().is_some() { "Error: watch is canceled by the server" } else { "Error" };
        self.ctl.print_error(label, error);
        Ok(())
    }
}

/// Keeps the output of one thread together.
fn print(write: impl FnOnce(&mut Out) -> io::Result<()>) -> Result {
    let _stdout = io::stdout().lock();
    let mut out = output::stdout();
    write(&mut out)?;
    Ok(out.flush()?)
}

fn kind_name(event: &Event) -> &'static str {
    if event.kind == EventKind::Put { "PUT" } else { "DELETE" }
}

struct Response<'a> {
    header: Header,
    events: &'a [Event],
    end: Option<End<'a>>,
}

#[derive(Clone, Copy, Default)]
struct End<'a> {
    compact_revision: u64,
    reason: &'a str,
}

impl Response<'_> {
    fn write(&self, ctl: &Ctl, out: &mut Out) -> io::Result<()> {
        let style = ctl.style;
        if style.has_messages() {
            return style.write(out, &self.message());
        }
        if style.format == Format::Fields {
            style.fields(out).header(self.header)?;
        }
        for event in self.events {
            match style.format {
                Format::Fields => style.fields(out).plain("Type", kind_name(event))?,
                _ => writeln!(out, "{}", kind_name(event))?,
            }
            if let Some(previous) = &event.prev_kv {
                kv::write_lines(out, style, "Prev", previous)?;
            }
            kv::write_lines(out, style, "", &event.kv)?;
        }
        Ok(())
    }

    fn message(&self) -> Message<'_> {
        let events = self.events.iter().map(|event| {
            Message::new()
                .field("type", 1, i64::from(event.kind != EventKind::Put))
                .field("kv", 2, kv::message(&event.kv))
                .field("prev_kv", 3, event.prev_kv.as_ref().map(kv::message))
        });
        let end = self.end.unwrap_or_default();
        Message::new()
            .field("Header", 1, self.header.message())
            .always("Events", 11, Value::list(events).or_null())
            .always("CompactRevision", 5, end.compact_revision)
            .always("Canceled", 4, self.end.is_some())
            .always("Created", NO_TAG, false)
            .always("CancelReason", NO_TAG, end.reason)
    }
}
