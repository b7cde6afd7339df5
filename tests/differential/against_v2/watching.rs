//! Watches of both stores while random calls change them: the same changes, in the same order.

use std::thread;
use std::time::Duration;

use etcd_client::Client;
use etcd_client::keys::{WatchOptions, Watcher};

use crate::answer::{Answer, Node, Response};
use crate::generator::Generator;
use crate::operation::{Operation, SetOptions};
use crate::random::{next_operation, number};
use crate::stores::Stores;

/// Fewer than the events that v2 remembers.
const OPERATIONS: usize = 700;
const SEEDS: u64 = 2;

/// Some hear of nothing before the end.
const PATIENCE: Duration = Duration::from_secs(300);

/// What is watched, and whether with all below it.
const WATCHED: [(&str, bool); 8] = [
    ("/", true),
    ("/a", false),
    ("/dir", true),
    ("/dir", false),
    ("/dir/a", false),
    ("/dir/sub", true),
    ("/queue", true),
    ("/_hidden", true),
];

/// The last value that each watch is told.
const END: &str = "the end of this test";

#[test]
fn watches_of_v3_are_told_what_those_of_v2_are_told() {
    let first = number("ETCD_DIFFERENTIAL_SEED", 1);
    for seed in first..first + number("ETCD_DIFFERENTIAL_SEEDS", SEEDS) {
        let mut stores = Stores::start();
        let starts = [&stores.v2, &stores.v3].map(root_index);
        let mut watchers = watch_both(&stores, starts);
        let events = thread::scope(|scope| {
            let reading = watchers.each_mut().map(|watchers| {
                watchers.iter_mut().map(|watcher| scope.spawn(|| read_to_end(watcher))).collect::<Vec<_>>()
            });
            change_everything(&mut stores, seed);
            reading
                .map(|readers| readers.into_iter().map(|reader| reader.join().expect("no panic")).collect::<Vec<_>>())
        });
        assert_same(&stores, events, &format!("seed {seed}, a watch"));
        // A watcher on a busy machine is somewhere between one that keeps up and one that begins at the end.
        let late = watch_both(&stores, starts).map(|mut watchers| watchers.iter_mut().map(read_to_end).collect());
        assert_same(&stores, late, &format!("seed {seed}, a late watch"));
    }
}

fn assert_same(stores: &Stores, [of_v2, of_v3]: [Vec<Vec<Response>>; 2], what: &str) {
    for (((key, recursive), of_v2), of_v3) in WATCHED.into_iter().zip(of_v2).zip(of_v3) {
        let (expected, told) = comparable(stores, key, of_v2, of_v3);
        for (expected, told) in expected.iter().zip(&told) {
            assert_eq!(expected, told, "{what} of {key}, recursive: {recursive}");
        }
        assert_eq!(expected.len(), told.len(), "{what} of {key}, recursive: {recursive}");
    }
}

fn watch_both(stores: &Stores, [of_v2, of_v3]: [u64; 2]) -> [Vec<Watcher>; 2] {
    [watch_everything(&stores.v2, of_v2), watch_everything(&stores.v3, of_v3)]
}

fn root_index(client: &Client) -> u64 {
    client.keys().get("/").wait().expect("the root").index()
}

fn watch_everything(client: &Client, after_index: u64) -> Vec<Watcher> {
    let watch = |(key, recursive)| {
        client.keys().watch_with(key, &WatchOptions::new().after_index(after_index).recursive(recursive))
    };
    WATCHED.map(watch).into_iter().map(|watcher| watcher.expect("a watcher")).collect()
}

fn read_to_end(watcher: &mut Watcher) -> Vec<Response> {
    let mut events = Vec::new();
    loop {
        let event = match Answer::from(watcher.next().timeout(PATIENCE).wait()) {
            Answer::Response(event) => event,
            other => panic!("{other:?} behind {:?}", events.last()),
        };
        let is_last = event.node.as_ref().is_some_and(|node| node.value == END);
        events.push(event);
        if is_last {
            return events;
        }
    }
}

fn change_everything(stores: &mut Stores, seed: u64) {
    let mut generator = Generator::new(seed);
    for count in 0..OPERATIONS {
        let answer = stores.compare(&next_operation(&mut generator, count));
        generator.learn(&answer);
    }
    let delete =
        |key: &str| Operation::Delete { key: key.into(), prev_value: None, prev_index: 0, recursive: true, dir: true };
    let end = |key: &str| Operation::Set { key: key.into(), value: END.into(), options: SetOptions::default() };
    for key in ["/a", "/dir", "/queue", "/_hidden"] {
        stores.compare(&delete(key));
    }
    for key in ["/dir/a", "/dir/sub/c", "/queue/x", "/_hidden/x", "/a"] {
        stores.compare(&end(key));
    }
    stores.compare(&delete("/dir"));
    stores.compare(&end("/dir"));
}

/// Both without what v3 cannot tell.
fn comparable(
    stores: &Stores,
    watched: &str,
    of_v2: Vec<Response>,
    of_v3: Vec<Response>,
) -> (Vec<Answer>, Vec<Answer>) {
    let is_above = |event: &Response| {
        let key = &event.node.as_ref().expect("a node").key;
        watched.strip_prefix(key.as_str()).is_some_and(|rest| rest.starts_with('/'))
    };
    // v2 tells a watch that a directory above it is gone, and v3 that its own key is, if there was one.
    let (above, mut expected): (Vec<_>, Vec<_>) = of_v2.into_iter().map(at_its_own_index).partition(is_above);
    let above: Vec<u64> = above.into_iter().map(|event| index(&stores.told(event))).collect();
    let has_ttl = |node: &Node| node.expiration.is_some();
    expected.iter_mut().for_each(|event| {
        event.action = match (&*event.action, &event.prev_node) {
            ("delete" | "compareAndDelete", _) => "delete",
            ("update", Some(previous)) if previous.is_dir && (has_ttl(previous) || event.node.iter().any(has_ttl)) => {
                "update"
            }
            (_, Some(_)) => "set",
            (_, None) => "create",
        }
        .into();
    });
    let told = of_v3
        .into_iter()
        .filter(|event| !above.contains(&event.index) && !stores.heard_refreshes.contains(&event.index));
    let without_lifetimes = |mut event: Response| {
        for node in [&mut event.node, &mut event.prev_node].into_iter().flatten() {
            (node.ttl, node.expiration) = (0, None);
        }
        event.cluster_id.clear();
        event
    };
    let expected = expected.into_iter().map(without_lifetimes).map(|event| stores.told(event)).collect();
    (expected, told.map(without_lifetimes).map(Answer::Response).collect())
}

/// An event that v2 takes from its history has the index that the store had when the watch asked.
fn at_its_own_index(event: Response) -> Response {
    let index = event.node.as_ref().expect("a node").modified_index;
    assert!(event.index >= index, "{event:?}");
    Response { index, ..event }
}

fn index(answer: &Answer) -> u64 {
    answer.response().expect("an event").index
}
