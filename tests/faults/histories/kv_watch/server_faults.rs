//! Known faults of some versions of etcd, and lost data. `make test-watches` runs these tests on each version.

use std::thread;
use std::time::Duration;

use etcd_client::coordination::Mirror;
use etcd_client::kv::{Batch, GetOptions, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, Config, Context, Error, ErrorKind, Result};
use etcd_test_clients::{KeysText, PATIENT};
use etcd_test_support::{EtcdCluster, GrpcProxy, Relay, wait_until};

use super::{add_reader, as_reader, builder};

const PREFIX: &str = "/watched/";

fn config(endpoint: String) -> Config {
    etcd_test_clients::config(&[endpoint]).request_timeout(PATIENT)
}

fn patient_client(endpoint: String) -> Client {
    Client::new(config(endpoint)).expect("a client")
}

fn reader(endpoint: String) -> Client {
    Client::new(as_reader(config(endpoint))).expect("a client")
}

fn watch(client: &Client, key: &str, options: WatchOptions) -> Watcher {
    let watcher = client.kv().watch_with(key, &options).expect("a watcher");
    watcher.ready().wait().expect("a watch");
    watcher
}

fn keys_at(mirror: &Mirror, revision: i64) -> Vec<String> {
    mirror.wait_for(revision).timeout(PATIENT).wait().expect("the revision");
    mirror.get_with(PREFIX, &GetOptions::new().prefix(true)).expect("a get").kvs.keys_text()
}

/// The next result that is not an outage.
fn next(watcher: &mut Watcher) -> Result<Batch> {
    let context = Context::with_timeout(PATIENT);
    loop {
        match watcher.next().context(&context).wait() {
            Err(error) if error.kind() == ErrorKind::Cluster => {}
            result => return result,
        }
    }
}

fn refusal(watcher: &mut Watcher) -> Error {
    next(watcher).expect_err("no event")
}

/// Makes so many thousands of revisions.
fn put_thousands(client: &Client, key: &str, thousands: usize) {
    for _ in 0..thousands * 4 {
        let puts: Vec<_> = (0..250).map(|_| client.kv().put(key, "").start()).collect();
        for put in puts {
            put.wait().expect("a put");
        }
    }
}

/// Those of the next batches, until there are at least `count`.
fn revisions(watcher: &mut Watcher, count: usize) -> Vec<i64> {
    let mut revisions = Vec::new();
    while revisions.len() < count {
        revisions.extend(next(watcher).expect("a batch").events.iter().map(|event| event.kv.mod_revision()));
    }
    revisions
}

// 3.4.23 and 3.5.5 erase the deletes of the revision at which they compact, and still accept a watch that starts there.
#[test]
fn a_mirror_loses_no_delete_at_the_revision_of_a_compaction() {
    let server = builder().start();
    let (balancer, direct) = (Relay::to(server.endpoint()), patient_client(server.endpoint()));
    let mirror = patient_client(balancer.endpoint()).mirror(PREFIX).expect("a mirror");
    assert_eq!(
        keys_at(&mirror, direct.kv().put("/watched/a", "").wait().expect("a put").header.revision),
        ["/watched/a"]
    );
    balancer.block();
    let deleted_at = direct.kv().delete("/watched/a").wait().expect("a delete").header.revision;
    direct.kv().compact_physically(deleted_at).wait().expect("a compaction");
    let revision = direct.kv().put("/watched/b", "").wait().expect("a put").header.revision;
    balancer.route_to(server.endpoint());
    assert_eq!(keys_at(&mirror, revision), ["/watched/b"]);
}

// 3.5.5 refuses with the watch id 0, and then holds back the events of that watch.
#[test]
fn a_refused_watch_silences_no_other() {
    let server = builder().auth("root", "toor").start();
    add_reader(&server);
    let client = reader(server.endpoint());
    let mut first = watch(&client, PREFIX, WatchOptions::new().prefix(true));
    let mut refused = client.kv().watch("/other").expect("a watcher");
    assert_eq!(refusal(&mut refused).api_code(), Some(ApiCode::PERMISSION_DENIED));
    let revision = server.oracle().v3().put("/watched/a", "");
    assert_eq!(revisions(&mut first, 1), [revision]);
}

mod long {
    use super::*;

    // 3.5.5 says "permission denied" to a watch with an expired token.
    #[test]
    #[ignore = "waits for a token to expire: make test-watches"]
    fn an_expired_login_is_renewed() {
        let server = builder().auth("root", "toor").extra_args(["--auth-token-ttl=3"]).start();
        add_reader(&server);
        let balancer = Relay::to(server.endpoint());
        let client = || reader(balancer.endpoint());
        let (mut watcher, mirror) =
            (watch(&client(), PREFIX, WatchOptions::new().prefix(true)), client().mirror(PREFIX).expect("a mirror"));
        keys_at(&mirror, 0);
        balancer.block();
        // Asking whether a token is valid would prolong it.
        thread::sleep(Duration::from_secs(5));
        let (revision, logins) = (server.oracle().v3().put("/watched/a", ""), server.count_of_calls("Authenticate"));
        balancer.route_to(server.endpoint());
        assert_eq!(revisions(&mut watcher, 1), [revision]);
        assert_eq!(keys_at(&mirror, revision), ["/watched/a"]);
        assert!(server.count_of_calls("Authenticate") >= logins + 2);
    }

    // 3.4.23 and 3.5.5 answer a progress request with the store's revision while a watch still reads its history.
    #[test]
    #[ignore = "makes a long history: make test-watches"]
    fn progress_does_not_overtake_a_watch_that_catches_up() {
        const LAST: i64 = 50_001;
        let server = builder().start();
        put_thousands(&patient_client(server.endpoint()), "a", 50);
        let balancer = Relay::to(server.endpoint());
        let client = patient_client(balancer.endpoint());
        client.kv().delete("a").wait().expect("a delete");
        let mut puts = watch(&client, "a", WatchOptions::new().after_revision(1).skip_deletes(true));
        // etcd sends it nothing for as long as it reads puts.
        let mut deletes = watch(&client, "a", WatchOptions::new().after_revision(1).skip_puts(true));
        let mut seen = 1;
        while seen < LAST {
            assert_eq!(puts.revision(), Some(seen));
            assert!(deletes.revision() <= Some(LAST));
            for event in next(&mut puts).expect("a batch").events {
                seen += 1;
                assert_eq!(event.kv.mod_revision(), seen);
                if seen == 45_000 {
                    balancer.cut();
                }
            }
        }
        assert_eq!(revisions(&mut deletes, 1), [LAST + 1]);
    }

    // 3.4.23 and 3.5.5 send old events again after a member has received a snapshot.
    #[test]
    #[ignore = "makes a long history: make test-watches"]
    fn a_member_that_catches_up_from_a_snapshot_repeats_no_event() {
        let cluster = EtcdCluster::start_with(3, builder().extra_args(["--snapshot-count=500"]));
        let (leader, follower) = (&cluster[cluster.leader()], &cluster[cluster.followers()[0]]);
        let writer = patient_client(leader.endpoint());
        let put = || writer.kv().put("a", "").wait().expect("a put").header.revision;
        let mut watcher =
            watch(&patient_client(follower.endpoint()), "a", WatchOptions::new().idle_timeout(Duration::ZERO));
        assert_eq!(vec![put(), put()], revisions(&mut watcher, 2));
        follower.stop_process();
        // The leader keeps 5000 entries for a slow member, and has more on their way to it.
        put_thousands(&writer, "b", 15);
        let missed = put();
        follower.continue_process();
        let (expected, mut found) = (vec![missed, put()], Vec::new());
        while found.len() < expected.len() {
            let batch = next(&mut watcher).unwrap_or_else(|failure| panic!("{failure:?}\n{}", follower.log()));
            found.extend(batch.events.iter().map(|event| event.kv.mod_revision()));
        }
        assert_eq!(expected, found);
        assert!(follower.log().contains("applying snapshot"), "the member needed no snapshot");
    }

    // The proxy answers create requests in any order, and with ids of its own.
    #[test]
    #[ignore = "starts a proxy: make test-watches"]
    fn watchers_behind_a_grpc_proxy_get_their_own_events() {
        let server = builder().start();
        let proxy = GrpcProxy::of(&server);
        let client = patient_client(proxy.endpoint());
        let keys: Vec<_> = (0..200).map(|number| format!("{PREFIX}{number:03}")).collect();
        let mut watchers: Vec<_> = keys
            .iter()
            .map(|key| client.kv().watch_with(key, &WatchOptions::new().after_revision(1)).expect("a watcher"))
            .collect();
        let futures: Vec<_> = watchers.iter_mut().map(|watcher| watcher.next().timeout(PATIENT).start()).collect();
        let mirror = client.mirror(PREFIX).expect("a mirror");
        keys.iter().for_each(|key| drop(client.kv().put(key, "").wait().expect("a put")));
        for (key, future) in keys.iter().zip(futures) {
            assert_eq!(future.wait().expect("an event").events[0].kv.key(), key.as_bytes());
        }
        mirror.sync().timeout(PATIENT).wait().expect("the current revision");
        assert_eq!(keys_at(&mirror, 0), keys);
    }

    #[test]
    #[ignore = "starts three servers: make test-watches"]
    fn a_replaced_cluster_gives_a_new_state_or_an_error() {
        for is_younger in [true, false] {
            let (old, other) = (builder().start(), (!is_younger).then(|| builder().start()));
            let balancer = Relay::to(old.endpoint());
            let client = patient_client(balancer.endpoint());
            put_thousands(&client, "/watched/old", 1);
            let [mut changes, mut state] =
                [WatchOptions::new().prefix(true), WatchOptions::new().prefix(true).state(true)]
                    .map(|it| watch(&client, PREFIX, it));
            let mirror = client.mirror(PREFIX).expect("a mirror");
            assert_eq!((next(&mut state).expect("a batch").events.len(), keys_at(&mirror, 0).len()), (1, 1));
            balancer.block();
            // The younger one has the old cluster's id, and the other one has passed its revision.
            match &other {
                Some(other) => put_thousands(&patient_client(other.endpoint()), "/watched/new", 2),
                None => old.start_anew(),
            }
            let new = other.as_ref().unwrap_or(&old);
            let revision = new.oracle().v3().put("/watched/new", "");
            balancer.route_to(new.endpoint());
            let batch = next(&mut state).expect("a batch");
            assert_eq!((batch.is_state, batch.revision, batch.events.len()), (true, revision, 1));
            assert!(matches!(refusal(&mut changes).api_code(), Some(ApiCode::FUTURE_REVISION | ApiCode::COMPACTED)));
            wait_until("the mirror has the new state", || keys_at(&mirror, 0) == ["/watched/new"]);
        }
    }
}
