//! `etcdc migrate`. The library does the work, and this folder has its options, its two clients and its words.

mod arguments;
mod destination;
mod follower;
mod printer;
mod wording;

use std::time::Duration;

use etcd_client::migrate::{self, Error, Mode, Options, Refusal, Side, Summary};
use etcd_client::{ApiCode, ErrorKind, Protocol};

pub use self::arguments::Arguments;
use self::printer::Printer;
use self::wording::{Severity, Wording};
use crate::arguments::Global;
use crate::connection::{Connection, Settings};
use crate::failure::{Exit, Failure, Result};
use crate::output::text::escaped;
use crate::output::{Out, progress, tell};

/// v2 has no pages, so a million keys are one response.
const LISTING_TIMEOUT: Duration = Duration::from_secs(300);

/// The clients of both sides.
struct Sides {
    source: Connection,
    destination: Connection,
    /// Whether the destination has the source's endpoints.
    is_one_cluster: bool,
}

impl Sides {
    fn print_error(&self, side: Side, error: &etcd_client::Error) {
        match side {
            Side::Source => self.source.reporter.print(Some(b"(source)"), error),
            Side::Destination => self.destination.reporter.print(Some(destination::SUBJECT), error),
        }
    }
}

pub fn run(global: &Global, arguments: &Arguments, out: &mut Out) -> Result {
    if global.protocol.is_some() {
        return Err(Failure::usage("migrate has no option --protocol: it reads over v2 and writes over v3"));
    }
    let mut options = arguments.options()?;
    if global.timeout.is_none() {
        options.listing_timeout = Some(LISTING_TIMEOUT);
    }
    if arguments.follow {
        follower::make_room_for_watches(options.paths.tree_count())?;
    }
    let mut settings = Settings::of(global, "migrate")?;
    settings.config = settings.config.protocol(Protocol::V2);
    let source = settings.connect(global, None)?;
    let destination = destination::connect(global, &arguments.destination, &source)?;
    let sides = Sides { source, destination, is_one_cluster: arguments.destination.to.is_none() };

    let mut printer = Printer::new(global, &options.mode, &sides, out);
    let result = migrate::run(&sides.source.client, &sides.destination.client, &options, |event| printer.print(event));
    progress::end();
    let exit = match result {
        Ok(summary) => conclude(&mut printer, &options, &summary),
        Err(Error::Refused(refusal, summary)) => refuse(&mut printer, refusal, &summary),
        Err(Error::Failed(side, error)) => return Err(fail(global, &sides, side, &error, printer.has_begun())),
        Err(Error::InvalidOptions(why)) => return Err(Failure::usage(format_args!("migrate: {why}"))),
        Err(Error::InvalidRecord(key)) => {
            let why = "is no record of this version; delete it with etcdc ctl del";
            return Err(Failure::new(Exit::Other, format_args!("migrate: the v3 key {} {why}", escaped(key))));
        }
    };
    printer.finish()?;
    Ok(exit)
}

fn conclude(printer: &mut Printer<'_>, options: &Options, summary: &Summary) -> Exit {
    match summary.counts().map(|(finding, _)| Wording::of(finding).severity).max() {
        None | Some(Severity::Harmless) if summary.had_nested_ttl() => {
            printer.note("A nested TTL that is named above was not carried over.");
            Exit::Refused
        }
        None | Some(Severity::Harmless) => Exit::Done,
        Some(Severity::LeftOut) if !matches!(options.mode, Mode::Verify) => Exit::Refused,
        Some(Severity::LeftOut | Severity::Difference) => Exit::CompareFailed,
    }
}

fn refuse(printer: &mut Printer<'_>, refusal: Refusal, summary: &Summary) -> Exit {
    let (exit, why) = match refusal {
        Refusal::NoSource => (Exit::NoSuchKey, "Nothing was changed."),
        Refusal::OptionMissing => (Exit::Refused, "Nothing was changed."),
        Refusal::EmptyStore => {
            (Exit::NoSuchKey, "The v2 store is empty, so nothing was changed. --force deletes the copies too.")
        }
        Refusal::ExpiringRoot => (
            Exit::Refused,
            "Nothing was changed, because the copies would expire with their root. Remove its TTL over v3.",
        ),
    };
    printer.advise(summary);
    printer.note(why);
    exit
}

/// Prints the error that ends the run, and what has to come before another.
fn fail(global: &Global, sides: &Sides, side: Side, error: &etcd_client::Error, has_begun: bool) -> Failure {
    if global.json {
        sides.print_error(side, error);
    } else if side == Side::Destination && sides.is_one_cluster && error.kind() == ErrorKind::ApiNotServed {
        tell!("etcdc: migrate (destination): the source's endpoints do not serve v3, which etcd 2 lacks");
        tell!("  Give the endpoints that are to get the copy with --to.");
    } else {
        sides.print_error(side, error);
        if error.api_code() == Some(ApiCode::NO_SPACE) {
            tell!("  The destination is full, and refuses the writes of all v3 programs. Raise its");
            tell!("  --quota-backend-bytes, and run etcdc ctl alarm disarm there. The same command");
            tell!("  then finishes the job. With --dry-run it tells how much room that needs.");
        } else if has_begun {
            tell!("  It is safe to run the same command again, which finishes the job.");
        }
    }
    Failure::printed(Exit::of(error))
}
