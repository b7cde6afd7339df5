//! Watchers and mirrors, in each way that a program can read them.

use etcd_test_checker::watches::{Request, Seen};
use etcd_test_harness::capi::refusal_codes::ETCD_API_COMPACTED;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Failure, KvEvents, KvGet, KvWatch, KvWatcher, Queue};

use super::record::{Record, entry};
use super::writers::QUIET_KEY;
use crate::settings::elapsed;

/// These two have a client each, so that no other watcher reveals a fault to them.
pub(super) const MEASURED: [&str; 2] = ["watcher", "mirror"];
const POLL_MS: i64 = 100;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Blocking,
    /// Calls with short deadlines.
    Polling,
    /// Every other future is freed without being taken.
    Futures,
    Callback,
    Queue,
    /// Replaces its watcher again and again: with one after the saved revision, or with one that lists the state.
    Restarting,
    Mirror,
}

pub(super) struct Reader {
    pub(super) record: Record,
    form: Form,
    key: String,
    range_end: Option<String>,
    options: KvWatch<'static>,
}

/// The readers of a prefix that is empty at the revision `start`.
pub(super) fn readers(prefix: &str, start: i64) -> Vec<Reader> {
    let reader = |name, form, key: &str, range_end: Option<&str>, options: KvWatch<'static>| {
        let (key, range_end) = (format!("{prefix}{key}"), range_end.map(|end| format!("{prefix}{end}")));
        let end =
            range_end.clone().unwrap_or_else(|| format!("{key}{}", if options.prefix { char::MAX } else { '\0' }));
        let KvWatch { skip_puts, skip_deletes, prev_kv, .. } = options;
        let request = Request { keys: key.clone()..end, skip_puts, skip_deletes, prev_kv };
        Reader { record: Record::new(name, request), form, key, range_end, options }
    };
    let (key, changes, state) =
        (KvWatch::default().after(start), KvWatch::prefix().after(start), KvWatch::prefix().with_state());
    vec![
        reader(MEASURED[0], Form::Blocking, "", None, changes),
        reader(MEASURED[1], Form::Mirror, "", None, state),
        reader(QUIET_KEY, Form::Polling, QUIET_KEY, None, key),
        reader("deletes", Form::Polling, "", None, KvWatch { skip_puts: true, prev_kv: true, ..changes }),
        reader("puts in a range", Form::Futures, "b", Some("d"), KvWatch { skip_deletes: true, ..key }),
        reader("callback", Form::Callback, "", None, KvWatch { prev_kv: true, ..state }),
        reader("queue", Form::Queue, "", None, state.after(start)),
        reader("resuming", Form::Restarting, "", None, changes),
        reader("listing", Form::Restarting, "", None, state),
    ]
}

impl Reader {
    pub(super) fn run(&self, client: &Client, stop: &Context) {
        if self.form == Form::Mirror {
            return self.read_mirror(client, stop);
        }
        let mut options = KvWatch { range_end: self.range_end.as_deref().map(str::as_bytes), ..self.options };
        while stop.status() == ETCD_OK {
            self.record.note(Seen::Start(options.after_revision));
            let watcher = client.kv().watch(&self.key, &options).expect("a watcher");
            match self.form {
                Form::Callback | Form::Queue => self.receive(&watcher, stop),
                _ => self.pull(&watcher, stop),
            }
            options.after_revision = options.after_revision.map(|_| self.record.revision());
        }
    }

    /// Returns when the watcher is to be replaced.
    fn pull(&self, watcher: &KvWatcher, stop: &Context) {
        let calls = if self.form == Form::Restarting { 20 } else { usize::MAX };
        for _ in (0..calls).take_while(|_| stop.status() == ETCD_OK) {
            let result = match self.form {
                Form::Polling => watcher.next_within(POLL_MS),
                Form::Futures => {
                    watcher.next_async(None).wait(POLL_MS);
                    self.record.note(Seen::Progress(watcher.revision()));
                    watcher.next_async(Some(stop)).finish_events()
                }
                _ => watcher.next_with(Some(stop)),
            };
            match result {
                Err(failure) if failure.api_code == ETCD_API_COMPACTED && !self.options.state => {
                    return self.record.note(Seen::Compacted(failure.api_index as i64));
                }
                result => note(&self.record, result),
            }
            self.record.note(Seen::Progress(watcher.revision()));
        }
    }

    fn receive(&self, watcher: &KvWatcher, stop: &Context) {
        let (queue, record) = ((self.form == Form::Queue).then(Queue::default), self.record.clone());
        watcher.start(queue.as_ref(), move |result| note(&record, result)).0.expect("a start");
        while let Some(queue) = queue.as_ref().filter(|_| stop.status() == ETCD_OK) {
            queue.poll(POLL_MS, 1);
            self.record.note(Seen::Progress(watcher.revision()));
        }
        stop.wait(-1);
        assert_eq!(watcher.stop(60_000), ETCD_OK);
    }

    fn read_mirror(&self, client: &Client, stop: &Context) {
        let (mirror, mut known) = (client.kv().mirror(&self.key).expect("a mirror"), 0);
        loop {
            known = match mirror.changed(Some(stop), known) {
                Err(failure) if failure.status == ETCD_ERR_CANCELED => return,
                result => result.expect("failures of endpoints do not end the wait"),
            };
            let response = mirror.get_with(&self.key, &KvGet::prefix()).expect("a get");
            assert!(response.revision >= known, "a get at {} after the change {known}", response.revision);
            let entries = response.kvs.into_iter().map(entry).collect();
            self.record.note(Seen::Read { entries, revision: response.revision });
        }
    }
}

fn note(record: &Record, result: Result<KvEvents, Failure>) {
    match result {
        Ok(batch) => record.note_batch(batch),
        Err(Failure { status: ETCD_ERR_DEADLINE_EXCEEDED | ETCD_ERR_CANCELED, .. }) => {}
        Err(Failure { status: ETCD_ERR_CLUSTER, message, .. }) => {
            println!("{:.3} s: {}: {message}", elapsed(), record.name)
        }
        Err(failure) => panic!("{}: {failure:?}", record.name),
    }
}
