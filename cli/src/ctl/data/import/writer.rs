//! Writes the keys of an import in batches, and knows how far it has got.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{io, mem, process, thread};

use etcd_client::{Client, Context, Error, ErrorKind};

use super::records::Record;
use crate::advice::Origins;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::output::counted;
use crate::ctl::output::quoting::quoted;
use crate::output::{progress, tell};
use crate::signals::{self, Signals};

/// The library divides a batch into requests, so these only limit the memory and the steps of the progress.
const BATCH_KEYS: usize = 1024;
const BATCH_BYTES: usize = 1 << 20;

/// How far the import has got.
#[derive(Default)]
pub struct Extent {
    written: usize,
    maybe_written: usize,
    /// The last key that was written, with its line.
    last: String,
}

impl Extent {
    pub fn report(&self) {
        if self.written > 0 {
            tell!("The import wrote {}, up to {}.", counted(self.written, "key"), self.last);
        }
        if self.maybe_written > 0 {
            let which = if self.written > 0 { "next" } else { "first" };
            tell!("The {which} {} may have been written.", counted(self.maybe_written, "key"));
        }
        if self.written + self.maybe_written > 0 {
            tell!("You can repeat the import, which writes those keys again.");
        } else {
            tell!("Nothing was written.");
        }
    }
}

/// It is locked while a batch is sent, and is None once the import has ended.
type SharedExtent = Mutex<Option<Extent>>;

pub struct Writer<'a> {
    client: &'a Client,
    interruption: Context,
    extent: Arc<SharedExtent>,
    batch: Vec<Record>,
    batch_bytes: usize,
    /// Whether an empty value may replace another. Not so in the output of `get --keys-only`.
    pub may_empty: bool,
    /// Whether it only checks that.
    pub is_dry: bool,
}

impl<'a> Writer<'a> {
    /// From now on, a signal ends the program with a report.
    pub fn new(client: &'a Client) -> io::Result<Writer<'a>> {
        let interruption = signals::catch(Signals::Interrupting)?;
        let extent = Arc::new(Mutex::new(Some(Extent::default())));
        // The main thread cannot do this, because it may be waiting for input.
        thread::Builder::new().spawn({
            let interruption = interruption.clone();
            let extent = Arc::clone(&extent);
            move || exit_at_signal(&interruption, &extent)
        })?;
        Ok(Writer { client, interruption, extent, batch: Vec::new(), batch_bytes: 0, may_empty: false, is_dry: false })
    }

    pub fn add(&mut self, record: Record) -> Result {
        self.may_empty |= record.input_has_values;
        self.batch_bytes += record.key.len() + record.value.len();
        self.batch.push(record);
        if self.batch.len() == BATCH_KEYS || self.batch_bytes >= BATCH_BYTES { self.flush() } else { Ok(()) }
    }

    pub fn flush(&mut self) -> Result {
        let batch = mem::take(&mut self.batch);
        self.batch_bytes = 0;
        let (Some(first), Some(last)) = (batch.first(), batch.last()) else { return Ok(()) };
        if !self.may_empty {
            self.refuse_emptying(&batch)?;
        }
        if self.is_dry {
            return Ok(());
        }
        let mut guard = lock(&self.extent);
        let extent = guard.get_or_insert_default();
        let pairs = batch.iter().map(|record| (&record.key, &record.value));
        let error = self.client.kv().put_many(pairs).context(&self.interruption).wait().err();
        let written = error.as_ref().map_or(batch.len(), Error::written_count);
        if let Some(record) = batch.iter().take(written).next_back() {
            extent.last = format!("{} on line {}", quoted(&record.key), record.line);
        }
        extent.written += written;
        progress::add(written as u64);
        let Some(error) = error else { return Ok(()) };
        extent.maybe_written = error.maybe_written_count();
        Err(failure_of(error).at(format_args!("the keys of lines {} to {}", first.line, last.line)))
    }

    pub fn finish(self) -> Extent {
        lock(&self.extent).take().unwrap_or_default()
    }

    fn refuse_emptying(&self, batch: &[Record]) -> Result {
        let call = self.client.kv().get_many(batch.iter().map(|record| &record.key));
        let stored = call.context(&self.interruption).wait().map_err(failure_of)?.kvs;
        let Some((record, _)) =
            batch.iter().zip(stored).find(|(_, kv)| kv.as_ref().is_some_and(|kv| !kv.value().is_empty()))
        else {
            return Ok(());
        };
        let problem = format!(
            "line {} would empty the key {}, and the input has no values, like that of a get with --keys-only; use the \
             output of 'export', or delete the key first",
            record.line,
            quoted(&record.key)
        );
        Err(Failure::new(Code::INVALID_INPUT, problem))
    }
}

fn lock(extent: &SharedExtent) -> MutexGuard<'_, Option<Extent>> {
    extent.lock().unwrap_or_else(PoisonError::into_inner)
}

fn interrupted() -> Failure {
    Failure::new(Code::INTERRUPTED, "the import was interrupted")
}

fn failure_of(error: Error) -> Failure {
    if error.kind() == ErrorKind::Canceled { interrupted() } else { error.into() }
}

fn exit_at_signal(interruption: &Context, extent: &SharedExtent) {
    if interruption.wait().is_ok()
        && let Some(extent) = &*lock(extent)
    {
        let code = interrupted().report(&Origins::default());
        extent.report();
        process::exit(code.0.into());
    }
}
