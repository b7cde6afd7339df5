//! Watchers and mirrors, in each way that a program can read them.

use std::future::poll_fn;
use std::mem;
use std::pin::Pin;
use std::task::Poll;
use std::time::Duration;

use etcd_client::kv::{Batch, GetOptions, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, Context, ErrorKind, Result};
use etcd_test_checker::watches::{Request, Seen};
use futures_core::Stream;

use super::record::{Record, entry};
use super::writers::QUIET_KEY;
use crate::settings::elapsed;

/// These two have a client each, so that no other watcher reveals a fault to them.
pub(super) const MEASURED: [&str; 2] = ["watcher", "mirror"];
const POLL: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Blocking,
    /// Calls with short deadlines.
    Polling,
    /// Two of three futures are dropped without being taken.
    Futures,
    Stream,
    /// Replaces its watcher again and again: with one after the saved revision, or with one that lists the state.
    Restarting,
    Mirror,
}

/// Which keys below the prefix a reader wants.
#[derive(Clone, Copy)]
enum Keys {
    All,
    One(&'static str),
    Between(&'static str, &'static str),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Start {
    AfterRevision,
    WithState,
    /// It gets the state only if the history is lost.
    AfterRevisionOrWithState,
}

pub(super) struct Reader {
    pub(super) record: Record,
    form: Form,
    key: String,
    /// All but the revision, which rises from watcher to watcher.
    options: WatchOptions,
    after_revision: Option<i64>,
    has_state: bool,
}

/// The readers of a prefix that is empty at `revision`.
pub(super) fn readers(prefix: &str, revision: i64) -> Vec<Reader> {
    let reader = |name, form, keys, start, request: Request| {
        let has_state = start != Start::AfterRevision;
        let options = WatchOptions::new().state(has_state).prev_kv(request.prev_kv);
        let options = options.skip_puts(request.skip_puts).skip_deletes(request.skip_deletes);
        let in_full = |key: &str| format!("{prefix}{key}");
        let (keys, options) = match keys {
            Keys::All => (in_full("")..format!("{prefix}{}", char::MAX), options.prefix(true)),
            Keys::One(key) => (in_full(key)..in_full(key) + "\0", options),
            Keys::Between(first, end) => (in_full(first)..in_full(end), options.range_end(in_full(end))),
        };
        let key = keys.start.clone();
        let after_revision = (start != Start::WithState).then_some(revision);
        Reader { record: Record::new(name, Request { keys, ..request }), form, key, options, after_revision, has_state }
    };
    let plain = Request::default;
    let deletes = Request { skip_puts: true, prev_kv: true, ..plain() };
    let puts = Request { skip_deletes: true, ..plain() };
    vec![
        reader(MEASURED[0], Form::Blocking, Keys::All, Start::AfterRevision, plain()),
        reader(MEASURED[1], Form::Mirror, Keys::All, Start::WithState, plain()),
        reader(QUIET_KEY, Form::Polling, Keys::One(QUIET_KEY), Start::AfterRevision, plain()),
        reader("deletes", Form::Polling, Keys::All, Start::AfterRevision, deletes),
        reader("puts in a range", Form::Futures, Keys::Between("b", "d"), Start::AfterRevision, puts),
        reader("stream", Form::Stream, Keys::All, Start::WithState, Request { prev_kv: true, ..plain() }),
        reader("resuming stream", Form::Stream, Keys::All, Start::AfterRevisionOrWithState, plain()),
        reader("resuming", Form::Restarting, Keys::All, Start::AfterRevision, plain()),
        reader("listing", Form::Restarting, Keys::All, Start::WithState, plain()),
    ]
}

impl Reader {
    pub(super) fn run(&self, client: &Client, stop: &Context) {
        if self.form == Form::Mirror {
            return self.read_mirror(client, stop);
        }
        let mut after_revision = self.after_revision;
        while stop.ended().is_none() {
            self.record.note(Seen::Start(after_revision));
            let mut options = self.options.clone();
            if let Some(revision) = after_revision {
                options = options.after_revision(revision);
            }
            self.pull(&mut client.kv().watch_with(&self.key, &options).expect("a watcher"), stop);
            after_revision = after_revision.map(|_| self.record.revision());
        }
    }

    /// Returns when the watcher is to be replaced.
    fn pull(&self, watcher: &mut Watcher, stop: &Context) {
        let calls = if self.form == Form::Restarting { 20 } else { usize::MAX };
        for _ in (0..calls).take_while(|_| stop.ended().is_none()) {
            match self.next(watcher, stop) {
                None => {}
                Some(Err(error)) if error.api_code() == Some(ApiCode::COMPACTED) && !self.has_state => {
                    return self.record.note(Seen::Compacted(error.api_index().expect("a revision") as i64));
                }
                Some(result) => note(&self.record, result),
            }
            self.note_progress(watcher);
        }
    }

    /// None if a stream has had nothing for a moment.
    fn next(&self, watcher: &mut Watcher, stop: &Context) -> Option<Result<Batch>> {
        match self.form {
            Form::Polling => Some(watcher.next().timeout(POLL).wait()),
            Form::Futures => drop_futures(watcher).or_else(|| {
                self.note_progress(watcher);
                Some(watcher.next().context(stop).start().wait())
            }),
            Form::Stream => {
                let item = poll_for_a_moment(|task| Pin::new(&mut *watcher).poll_next(task))?;
                Some(item.expect("no fault ends the stream"))
            }
            _ => Some(watcher.next().context(stop).wait()),
        }
    }

    fn note_progress(&self, watcher: &Watcher) {
        self.record.note(Seen::Progress(watcher.revision().unwrap_or(0)));
    }

    fn read_mirror(&self, client: &Client, stop: &Context) {
        let (mirror, mut known) = (client.mirror(&self.key).expect("a mirror"), 0);
        loop {
            known = match mirror.changed(known).context(stop).wait() {
                Err(error) if error.kind() == ErrorKind::Canceled => return,
                result => result.expect("failures of endpoints do not end the wait"),
            };
            let response = mirror.get_with(&self.key, &GetOptions::new().prefix(true)).expect("a get");
            let revision = response.header.revision;
            assert!(revision >= known, "a get at {revision} after the change {known}");
            self.record.note(Seen::Read { entries: response.kvs.iter().map(entry).collect(), revision });
        }
    }
}

/// Drops one future at once, and another when it has its result or a moment has passed. Only a poll can ask to be woken,
/// so a result that is there at the first poll has been taken, and is returned.
fn drop_futures(watcher: &mut Watcher) -> Option<Result<Batch>> {
    drop(watcher.next().start());
    let mut pending = watcher.next().start();
    let mut was_polled = false;
    poll_for_a_moment(|task| match mem::replace(&mut was_polled, true) {
        true => Poll::Ready(None),
        false => Pin::new(&mut pending).poll(task).map(Some),
    })?
}

fn poll_for_a_moment<T>(poll: impl FnMut(&mut std::task::Context<'_>) -> Poll<T>) -> Option<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
    runtime.block_on(async { tokio::time::timeout(POLL, poll_fn(poll)).await.ok() })
}

fn note(record: &Record, result: Result<Batch>) {
    match result {
        Ok(batch) => record.note_batch(batch),
        Err(error) => match error.kind() {
            ErrorKind::DeadlineExceeded | ErrorKind::Canceled => {}
            ErrorKind::Cluster => println!("{:.3} s: {}: {error}", elapsed(), record.name),
            _ => panic!("{}: {error:?}", record.name),
        },
    }
}
