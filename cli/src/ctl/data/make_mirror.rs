//! `make-mirror`: copies the keys of a prefix to another cluster, and then each change, until a signal or an error.

use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use std::{mem, thread};

use etcd_client::kv::{EventKind, GetOptions, KeyValue, Txn, WatchOptions};
use etcd_client::{Client, Error, Outcome};

use super::{PrefixChange, read_header};
use crate::advice::Origins;
use crate::ctl::Ctl;
use crate::ctl::client::{completed, log_in, reach_quorum};
use crate::ctl::failure::{Code, Failure, Result, is_outage, tell_terminal, warn};
use crate::ctl::line::commands::MakeMirror;
use crate::ctl::line::flags::Given;
use crate::ctl::output::counted;
use crate::output::progress::{self, Unit};
use crate::output::{self, Stream, tell};

/// A write that times out ends the mirror, so the default is generous.
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_secs(1);
const COUNT_INTERVAL: Duration = Duration::from_secs(30);
/// The first copy is sent in transactions far below etcd's default limit of 1.5 MiB.
const COPY_BYTES: usize = 128 << 10;

static WRITTEN: AtomicUsize = AtomicUsize::new(0);

pub fn run(ctl: &Ctl, arguments: &MakeMirror) -> Result<Code> {
    let change = arguments.prefixes.change()?;
    if arguments.max_txn_ops < 1 {
        return Err(Failure::arguments("--max-txn-ops must be 1 or more"));
    }
    if arguments.destination.is_empty() {
        return Err(Failure::arguments("make-mirror needs the endpoint of its DESTINATION"));
    }
    let mut mirror = Mirror {
        destination: Destination::connect(ctl, arguments)?,
        source: ctl.client()?,
        change,
        max_operations: arguments.max_txn_ops.try_into().unwrap_or(usize::MAX),
        unsent: Unsent::default(),
        revision: None,
    };
    let source_revision = read_header(mirror.source, mirror.change.from)?.revision;
    thread::Builder::new().spawn(print_counts).map_err(Failure::of_system)?;
    match arguments.rev.filter(|revision| *revision > 1) {
        Some(revision) => mirror.copy_changes(revision),
        None => {
            mirror.copy_keys(source_revision)?;
            mirror.copy_changes(source_revision + 1)
        }
    }
}

struct Destination {
    client: Client,
    origins: Origins,
}

impl Destination {
    /// No variable is read, because the source's certificate and password must not reach another cluster.
    fn connect(ctl: &Ctl, arguments: &MakeMirror) -> Result<Destination> {
        let MakeMirror { dest_cacert, dest_cert, dest_key, dest_user, dest_password, .. } = arguments;
        let is_filled = |path: &Option<String>| path.as_ref().is_some_and(|path| !path.is_empty());
        if is_filled(dest_key) && !is_filled(dest_cert) {
            return Err(Failure::arguments("--dest-key needs --dest-cert"));
        }
        let mut origins = Origins::default();
        origins.destination_options =
            Some("DESTINATION, --dest-user, --dest-password, --dest-cacert, --dest-cert and --dest-key");
        let user = dest_user.as_ref().map(|user| Given::by_flag("dest-user", user));
        let password = dest_password.as_ref().map(|password| Given::by_flag("dest-password", password));
        let mut config = log_in(ctl.new_config(&mut origins)?, user.as_ref(), password.as_ref(), &mut origins)?;
        let timeout = match ctl.flags.get("command-timeout") {
            Some(_) => ctl.given_timeout()?.unwrap_or_default(),
            None => WRITE_TIMEOUT,
        };
        let has_tls = dest_cacert.is_some() || dest_cert.is_some() || !arguments.dest_insecure_transport;
        config = config.request_timeout(timeout).set("endpoints", completed(&arguments.destination, has_tls));
        // Any setting of TLS makes HOST:PORT mean https.
        if has_tls {
            config = config.insecure_skip_verify(false);
        }
        for (setting, path) in [("ca_file", dest_cacert), ("key_file", dest_key), ("cert_file", dest_cert)] {
            if let Some(path) = path {
                config = config.set(setting, path);
            }
        }
        let client = Client::new(config).map_err(|error| fail(&origins, Code::BAD_ARGUMENTS, error))?;
        // Later outages are waited out, which would hide a wrong address for ever.
        reach_quorum(&client).map_err(|error| fail(&origins, Code::BAD_CONNECTION, error))?;
        Ok(Destination { client, origins })
    }
}

/// Prints an error of the destination, which has other flags.
fn fail(origins: &Origins, code: Code, error: Error) -> Failure {
    Failure::printed(Failure::with(code)(error).at("the destination").report(origins))
}

fn wait_out(outage: &Error) {
    warn(outage);
    thread::sleep(RETRY_PAUSE);
}

#[derive(Default)]
struct Unsent {
    txn: Txn,
    operations: usize,
    bytes: usize,
}

struct Mirror<'a> {
    source: &'a Client,
    destination: Destination,
    change: PrefixChange<'a>,
    max_operations: usize,
    unsent: Unsent,
    /// The source's revision of the unsent changes. None during the first copy.
    revision: Option<i64>,
}

impl Mirror<'_> {
    fn copy_keys(&mut self, revision: i64) -> Result {
        let mut scan = self.source.kv().scan(self.change.from, &GetOptions::new().prefix(true).revision(revision))?;
        progress::begin("Copying", Unit::Count("keys"), 0);
        loop {
            match scan.next().wait() {
                Ok(Some(page)) => {
                    progress::set_total(page.count.unsigned_abs());
                    page.kvs.iter().try_for_each(|kv| self.add(kv, EventKind::Put))?;
                }
                Ok(None) => break,
                Err(error) if is_outage(&error) => wait_out(&error),
                Err(error) => return Err(error.into()),
            }
        }
        self.send()?;
        progress::end();
        tell_terminal(format_args!("Copied {}", counted(WRITTEN.load(Ordering::Relaxed), "key")));
        Ok(())
    }

    /// Each revision becomes one transaction, so that the destination shows only states that the source has had.
    fn copy_changes(&mut self, first_revision: i64) -> Result<Code> {
        let options = WatchOptions::new().prefix(true).start_revision(first_revision);
        let mut watcher = self.source.kv().watch_with(self.change.from, &options)?;
        tell_terminal(format_args!("Following the changes from revision {first_revision}; Ctrl-C stops"));
        loop {
            let events = match watcher.next().wait() {
                Err(error) if error.is_transient() => {
                    warn(&error);
                    continue;
                }
                batch => batch?.events,
            };
            for event in events {
                if self.revision != Some(event.kv.mod_revision()) {
                    self.send()?;
                    self.revision = Some(event.kv.mod_revision());
                }
                self.add(&event.kv, event.kind)?;
            }
            self.send()?;
        }
    }

    fn add(&mut self, kv: &KeyValue, kind: EventKind) -> Result {
        let key = self.change.apply(kv.key()).unwrap_or_default();
        let bytes = key.len() + kv.value().len();
        let is_full = self.revision.is_none() && self.unsent.bytes + bytes > COPY_BYTES;
        if is_full || self.unsent.operations == self.max_operations {
            self.send()?;
        }
        let txn = mem::take(&mut self.unsent.txn);
        self.unsent.txn = if kind == EventKind::Put { txn.put(key, kv.value()) } else { txn.delete(key) };
        self.unsent.operations += 1;
        self.unsent.bytes += bytes;
        Ok(())
    }

    fn send(&mut self) -> Result {
        let Unsent { txn, operations, .. } = mem::take(&mut self.unsent);
        if operations == 0 {
            return Ok(());
        }
        while let Err(error) = self.destination.client.kv().commit(&txn).wait() {
            // A write of unknown outcome could still arrive after later ones, and bring an old value back.
            if !is_outage(&error) || error.outcome() != Outcome::NotApplied {
                let failure = fail(&self.destination.origins, Code::ERROR, error);
                if let Some(revision) = self.revision {
                    tell!("To continue, run make-mirror with --rev {revision}.");
                }
                return Err(failure);
            }
            wait_out(&error);
        }
        WRITTEN.fetch_add(operations, Ordering::Relaxed);
        progress::add(operations as u64);
        Ok(())
    }
}

/// Scripts get the bare number that etcdctl prints.
fn print_counts() -> io::Result<()> {
    loop {
        thread::sleep(COUNT_INTERVAL);
        let count = WRITTEN.load(Ordering::Relaxed);
        let line = if Stream::Stdout.is_terminal() { counted(count, "write") + " so far" } else { count.to_string() };
        let mut out = output::stdout();
        progress::suspend(|| writeln!(out, "{line}").and_then(|()| out.flush()))?;
    }
}
