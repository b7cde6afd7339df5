//! Copies of a prefix that stay identical to the server's while every member is killed and started again, the leader
//! too, under writes of all kinds: one in a C program, one in this process, where a lost event is named.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use etcd_client::keys::{Action, DeleteOptions, GetOptions, Node, Response, SetOptions, WatchOptions, Watcher};
use etcd_client::{Client, Error};
use etcd_test_clients::{ValueText, client_of_all, ms, text};
use etcd_test_support::{EtcdCluster, Oracle, stage, transport, wait_until};

use super::faults::cluster;
use super::load::{StopWhenDropped, kill_members_one_by_one};

const WRITERS: usize = 3;
/// How far the reader may be behind before the writers wait for it; the history holds 1000 events.
const NEAR: usize = 300;
const PATIENCE: Duration = Duration::from_secs(30);

/// Every value of a tree, with the index of its last change.
type Values = BTreeMap<String, (String, u64)>;

#[derive(Debug)]
struct Acknowledged {
    index: u64,
    key: String,
    value: String,
}

/// Whether `write` sets this value with a TTL. Over v3, such a set ends with a refresh if the leader has changed. That
/// gives the key a later index than that of its event.
fn has_ttl(value: &str) -> bool {
    value.parse().is_ok_and(|number: usize| number % 12 == 5)
}

/// Keeps its part of the tree moving until it is told to stop.
fn write(
    client: &Client,
    dir: &str,
    stop: &AtomicBool,
    before_each: impl Fn(usize),
    progress: &AtomicUsize,
) -> Vec<Acknowledged> {
    let mut acknowledged = Vec::new();
    for number in (0usize..).take_while(|_| !stop.load(Ordering::Relaxed)) {
        before_each(progress.load(Ordering::Relaxed));
        let (key, value) = (format!("{dir}/sub-{}/{}", number % 2, number % 5), number.to_string());
        let written = match number % 12 {
            _ if has_ttl(&value) => client.keys().set_with(&key, &value, &SetOptions::new().ttl(ms(1000))).wait(),
            7 => client.keys().delete(&key).wait(),
            8 => client.keys().create(&key, &value).wait(),
            9 => client.keys().update(&key, &value).wait(),
            10 => swap(client, &key, &value),
            11 if number % 36 == 11 => {
                client.keys().delete_with(&format!("{dir}/sub-1"), &DeleteOptions::new().recursive(true)).wait()
            }
            _ => client.keys().set(&key, &value).wait(),
        };
        if let Ok(written) = written {
            acknowledged.push(Acknowledged { index: written.node().expect("a node").modified_index(), key, value });
            progress.fetch_add(1, Ordering::Relaxed);
        }
    }
    acknowledged
}

fn swap(client: &Client, key: &str, value: &str) -> Result<Response, Error> {
    let prev_index = client.keys().get(key).wait()?.node().expect("a node").modified_index();
    client.keys().set_with(key, value, &SetOptions::new().prev_index(prev_index)).wait()
}

/// All members healthy again, and nothing left that will expire by itself. (A key that is overdue has no "ttl".)
fn settle(cluster: &EtcdCluster, prefix: &str) {
    cluster.wait_healthy();
    let oracle = Oracle::new(cluster[0].endpoint());
    wait_until("no key with a TTL is left", || {
        !oracle.get(&format!("/v2/keys{prefix}?recursive=true&quorum=true")).text().contains("\"expiration\"")
    });
}

fn values_below(node: Node<'_>, values: &mut Values) {
    if !node.is_dir() {
        values.insert(text(node.key()), (text(node.value()), node.modified_index()));
    }
    node.children().for_each(|child| values_below(child, values));
}

fn values_of(client: &Client, prefix: &str) -> Values {
    let everything = GetOptions::new().recursive(true).sort(true).quorum(true);
    let mut values = Values::new();
    let response = client.keys().get_with(prefix, &everything).wait().expect("get");
    values_below(response.node().expect("a node"), &mut values);
    values
}

/// Runs the writers while members die; `before_each` is called before each write with the number of those that were
/// acknowledged so far.
fn under_load(
    cluster: &EtcdCluster,
    client: &Client,
    prefix: &str,
    before_each: impl Fn(usize) + Sync,
) -> Vec<Acknowledged> {
    let (stop, progress) = (AtomicBool::new(false), AtomicUsize::new(0));
    let (stop, progress, before_each) = (&stop, &progress, &before_each);
    thread::scope(|scope| {
        let stopping = StopWhenDropped(stop);
        let writers: Vec<_> = (0..WRITERS)
            .map(|number| {
                scope.spawn(move || write(client, &format!("{prefix}/{number}"), stop, before_each, progress))
            })
            .collect();
        kill_members_one_by_one(cluster, std::slice::from_ref(progress));
        drop(stopping);
        writers.into_iter().flat_map(|writer| writer.join().expect("a writer")).collect()
    })
}

/// A copy that is built of events, and whatever did not fit to it.
#[derive(Default)]
struct Mirror {
    values: Values,
    indexes: Vec<u64>,
    /// The key and the value of each event.
    seen: BTreeSet<(String, String)>,
    surprises: Vec<String>,
}

impl Mirror {
    fn apply(&mut self, event: &Response) {
        let node = event.node().expect("a node");
        if self.indexes.last().is_some_and(|last| *last >= node.modified_index()) {
            self.surprises.push(format!("not in order after {:?}: {event:?}", self.indexes.last()));
        }
        self.indexes.push(node.modified_index());
        self.seen.insert((text(node.key()), text(node.value())));
        let before = event.prev_node().filter(|node| !node.is_dir());
        let before = before.map(|node| (text(node.value()), node.modified_index()));
        let known = self.values.get(&text(node.key()));
        let was_refreshed =
            known.zip(before.as_ref()).is_some_and(|(known, before)| has_ttl(&known.0) && known.0 == before.0);
        if known != before.as_ref() && !was_refreshed {
            self.surprises.push(format!("{known:?} was known, and {before:?} came before {event:?}"));
        }
        match event.action() {
            Action::Delete | Action::CompareAndDelete | Action::Expire => {
                let removed = text(node.key());
                let below = format!("{removed}/");
                self.values.retain(|key, _| *key != removed && !key.starts_with(&below));
            }
            _ if node.is_dir() => {}
            _ => {
                self.values.insert(text(node.key()), (text(node.value()), node.modified_index()));
            }
        }
    }

    fn has_seen(&self, write: &Acknowledged) -> bool {
        if has_ttl(&write.value) {
            return self.seen.contains(&(write.key.clone(), write.value.clone()));
        }
        self.indexes.binary_search(&write.index).is_ok()
    }
}

/// Follows the tree until `prefix/end` is set; what is not an event is a surprise.
fn mirror(watcher: &mut Watcher, start: Values, end: &str, seen: &AtomicUsize) -> Mirror {
    let mut mirror = Mirror { values: start, ..Mirror::default() };
    while !mirror.values.contains_key(end) {
        match watcher.next().timeout(PATIENCE).wait() {
            Ok(event) if event.action() == Action::Resync => {
                mirror.surprises.push(format!("a resync at {}", event.index()));
                mirror.values.clear();
                if let Some(node) = event.node() {
                    values_below(node, &mut mirror.values);
                }
            }
            Ok(event) => mirror.apply(&event),
            Err(failure) => mirror.surprises.push(format!("{failure:?}")),
        }
        seen.fetch_add(1, Ordering::Relaxed);
        assert!(mirror.surprises.len() < 20, "{:#?}", mirror.surprises);
    }
    mirror
}

#[test]
fn a_watch_of_a_tree_loses_nothing_while_every_member_is_restarted() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = client_of_all(&cluster.endpoints());
    let prefix = "/mirror-tree";
    let start = client.keys().set(&format!("{prefix}/start"), "").wait().expect("set").index();
    client.keys().set(&format!("{prefix}/quiet"), "first").wait().expect("set");
    let recursive = WatchOptions::new().after_index(start - 1).recursive(true).resync(true);
    let mut tree = client.keys().watch_with(prefix, &recursive).expect("a watcher");
    let quiet = client.keys().watch_with(&format!("{prefix}/quiet"), &WatchOptions::new().after_index(start));
    let mut quiet = quiet.expect("a watcher");

    let seen = AtomicUsize::new(0);
    let near = |written| {
        // The quiet watch must find the time to move forward between any two restarts.
        thread::sleep(Duration::from_millis(15));
        wait_until("the reader keeps up", || written < seen.load(Ordering::Relaxed) + NEAR);
    };
    let end = format!("{prefix}/end");
    let (mirrored, acknowledged) = thread::scope(|scope| {
        let reader = scope.spawn(|| mirror(&mut tree, Values::new(), &end, &seen));
        assert_eq!(quiet.next().timeout(PATIENCE).wait().expect("an event").value_text(), "first");
        let acknowledged = under_load(cluster, &client, prefix, near);
        client.keys().set(&format!("{prefix}/quiet"), "second").wait().expect("set");
        settle(cluster, prefix);
        client.keys().set(&end, "").wait().expect("set");
        (reader.join().expect("no panic"), acknowledged)
    });

    assert_eq!(mirrored.surprises, Vec::<String>::new(), "of {} events", mirrored.indexes.len());
    assert_eq!(mirrored.values, values_of(&client, prefix));
    let lost: Vec<_> = acknowledged.iter().filter(|write| !mirrored.has_seen(write)).collect();
    assert!(lost.is_empty(), "lost of {} acknowledged writes: {lost:?}", acknowledged.len());
    assert_eq!(
        quiet.next().timeout(PATIENCE).wait().expect("an event").value_text(),
        "second",
        "a quiet watch beside the load"
    );
}

#[test]
fn the_example_mirror_stays_identical_while_every_member_is_restarted() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = client_of_all(&cluster.endpoints());
    let prefix = "/mirror-example";
    let program = stage::compile_c("examples-c/mirror.c", &["-pthread"]);
    let (environment, limit) = (transport::environment(&cluster.endpoints()), Duration::from_secs(150));
    let environment: Vec<_> = environment.iter().map(|(name, value)| (*name, value.as_str())).collect();

    let output = thread::scope(|scope| {
        let mirror = scope.spawn(|| stage::run(&program, &[prefix], &environment, limit));
        // About as fast as a program writes that does something else as well.
        under_load(cluster, &client, prefix, |_| thread::sleep(Duration::from_millis(5)));
        settle(cluster, prefix);
        client.keys().set(&format!("{prefix}/end"), "").wait().expect("set");
        mirror.join().expect("no panic")
    });

    let words = stage::text_of(&output);
    assert!(output.status.success(), "{words}");
    assert!(words.contains(" 0 resyncs, 0 errors, ") && words.contains(" 0 differences"), "{words}");
}
