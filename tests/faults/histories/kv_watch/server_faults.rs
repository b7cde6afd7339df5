//! Known faults of some versions of etcd, and lost data. `make test-watches` runs these tests on each version.

use std::thread;
use std::time::Duration;

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::ETCD_ERR_CLUSTER;
use etcd_test_harness::{Client, Config, Context, Failure, KvGet, KvPut, KvWatch, KvWatcher, Mirror};
use etcd_test_support::{EtcdCluster, GrpcProxy, Relay, wait_for, wait_until};

use super::{add_reader, as_reader, builder};

const PREFIX: &str = "/watched/";

fn config(endpoint: String) -> Config {
    Config::new(&[endpoint]).patient()
}

fn watch(client: &Client, key: &str, options: KvWatch<'_>) -> KvWatcher {
    let watcher = client.kv().watch(key, &options).expect("a watcher");
    watcher.ready().expect("a watch");
    watcher
}

fn keys_at(mirror: &Mirror, revision: i64) -> Vec<String> {
    mirror.wait(Some(&Context::with_timeout_ms(60_000)), revision).expect("the revision");
    mirror.get_with(PREFIX, &KvGet::prefix()).expect("a get").keys()
}

fn refusal(watcher: &KvWatcher) -> Failure {
    let failure = || watcher.next_within(60_000).expect_err("no event");
    wait_for("a refusal", || Some(failure()).filter(|failure| failure.status != ETCD_ERR_CLUSTER))
}

/// Makes so many thousands of revisions.
fn put_thousands(client: &Client, key: &str, thousands: usize) {
    for _ in 0..thousands * 4 {
        let puts: Vec<_> = (0..250).map(|_| client.kv().put_async(key, "", &KvPut::default())).collect();
        puts.iter().for_each(|put| drop(put.finish_kv().expect("a put")));
    }
}

fn revisions(watcher: &KvWatcher, count: usize) -> Vec<i64> {
    watcher.events(count).iter().map(|event| event.kv.mod_revision).collect()
}

// 3.4.23 and 3.5.5 erase the deletes of the revision at which they compact, and still accept a watch that starts there.
#[test]
fn a_mirror_loses_no_delete_at_the_revision_of_a_compaction() {
    let server = builder().start();
    let (balancer, direct) = (Relay::to(server.endpoint()), config(server.endpoint()).build());
    let mirror = config(balancer.endpoint()).build().kv().mirror(PREFIX).expect("a mirror");
    assert_eq!(keys_at(&mirror, direct.kv().put("/watched/a", "").expect("a put").revision), ["/watched/a"]);
    balancer.block();
    direct.kv().compact(direct.kv().delete("/watched/a").expect("a delete").revision, true).expect("a compaction");
    let revision = direct.kv().put("/watched/b", "").expect("a put").revision;
    balancer.route_to(server.endpoint());
    assert_eq!(keys_at(&mirror, revision), ["/watched/b"]);
}

// 3.5.5 refuses with the watch id 0, and then holds back the events of that watch.
#[test]
fn a_refused_watch_silences_no_other() {
    let server = builder().auth("root", "toor").start();
    add_reader(&server);
    let client = as_reader(config(server.endpoint())).build();
    let first = watch(&client, PREFIX, KvWatch::prefix());
    let refused = client.kv().watch("/other", &KvWatch::default()).expect("a watcher");
    assert_eq!(refusal(&refused).api_code, ETCD_API_PERMISSION_DENIED);
    let revision = server.oracle().v3().put("/watched/a", "");
    assert_eq!(revisions(&first, 1), [revision]);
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
        let client = || as_reader(config(balancer.endpoint())).build();
        let (watcher, mirror) =
            (watch(&client(), PREFIX, KvWatch::prefix()), client().kv().mirror(PREFIX).expect("a mirror"));
        keys_at(&mirror, 0);
        balancer.block();
        // Asking whether a token is valid would prolong it.
        thread::sleep(Duration::from_secs(5));
        let (revision, logins) = (server.oracle().v3().put("/watched/a", ""), server.count_of_calls("Authenticate"));
        balancer.route_to(server.endpoint());
        assert_eq!(revisions(&watcher, 1), [revision]);
        assert_eq!(keys_at(&mirror, revision), ["/watched/a"]);
        assert!(server.count_of_calls("Authenticate") >= logins + 2);
    }

    // 3.4.23 and 3.5.5 answer a progress request with the store's revision while a watch still reads its history.
    #[test]
    #[ignore = "makes a long history: make test-watches"]
    fn progress_does_not_overtake_a_watch_that_catches_up() {
        const LAST: i64 = 50_001;
        let server = builder().start();
        put_thousands(&config(server.endpoint()).build(), "a", 50);
        let balancer = Relay::to(server.endpoint());
        let client = config(balancer.endpoint()).build();
        client.kv().delete("a").expect("a delete");
        let puts = watch(&client, "a", KvWatch { skip_deletes: true, ..KvWatch::default().after(1) });
        // etcd sends it nothing for as long as it reads puts.
        let deletes = watch(&client, "a", KvWatch { skip_puts: true, ..KvWatch::default().after(1) });
        let mut seen = 1;
        while seen < LAST {
            assert_eq!(puts.revision(), seen);
            assert!(deletes.revision() <= LAST);
            for event in puts.batch().events {
                seen += 1;
                assert_eq!(event.kv.mod_revision, seen);
                if seen == 45_000 {
                    balancer.cut();
                }
            }
        }
        assert_eq!(revisions(&deletes, 1), [LAST + 1]);
    }

    // 3.4.23 and 3.5.5 send old events again after a member has received a snapshot.
    #[test]
    #[ignore = "makes a long history: make test-watches"]
    fn a_member_that_catches_up_from_a_snapshot_repeats_no_event() {
        let cluster = EtcdCluster::start_with(3, builder().extra_args(["--snapshot-count=500"]));
        let (leader, follower) = (&cluster[cluster.leader()], &cluster[cluster.followers()[0]]);
        let writer = config(leader.endpoint()).build();
        let put = || writer.kv().put("a", "").expect("a put").revision;
        let watcher = watch(
            &config(follower.endpoint()).build(),
            "a",
            KvWatch { idle_timeout_ms: Some(0), ..KvWatch::default() },
        );
        assert_eq!(vec![put(), put()], revisions(&watcher, 2));
        follower.stop_process();
        // The leader keeps 5000 entries for a slow member, and has more on their way to it.
        put_thousands(&writer, "b", 15);
        let missed = put();
        follower.continue_process();
        let (expected, mut found) = (vec![missed, put()], Vec::new());
        while found.len() < expected.len() {
            let batch = watcher.result().unwrap_or_else(|failure| panic!("{failure:?}\n{}", follower.log()));
            found.extend(batch.events.iter().map(|event| event.kv.mod_revision));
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
        let client = config(proxy.endpoint()).build();
        let keys: Vec<_> = (0..200).map(|number| format!("{PREFIX}{number:03}")).collect();
        let watchers: Vec<_> =
            keys.iter().map(|key| client.kv().watch(key, &KvWatch::default().after(1)).expect("a watcher")).collect();
        let futures: Vec<_> =
            watchers.iter().map(|watcher| watcher.next_async(Some(&Context::with_timeout_ms(60_000)))).collect();
        let mirror = client.kv().mirror(PREFIX).expect("a mirror");
        keys.iter().for_each(|key| drop(client.kv().put(key, "").expect("a put")));
        for (key, future) in keys.iter().zip(futures) {
            assert_eq!(future.finish_events().expect("an event").events[0].kv.key, key.as_bytes());
        }
        assert_eq!(keys_at(&mirror, -1), keys);
    }

    #[test]
    #[ignore = "starts three servers: make test-watches"]
    fn a_replaced_cluster_gives_a_new_state_or_an_error() {
        for is_younger in [true, false] {
            let (old, other) = (builder().start(), (!is_younger).then(|| builder().start()));
            let balancer = Relay::to(old.endpoint());
            let client = config(balancer.endpoint()).build();
            put_thousands(&client, "/watched/old", 1);
            let [changes, state] =
                [KvWatch::prefix(), KvWatch::prefix().with_state()].map(|it| watch(&client, PREFIX, it));
            let mirror = client.kv().mirror(PREFIX).expect("a mirror");
            assert_eq!((state.batch().events.len(), keys_at(&mirror, 0).len()), (1, 1));
            balancer.block();
            // The younger one has the old cluster's id, and the other one has passed its revision.
            match &other {
                Some(other) => put_thousands(&config(other.endpoint()).build(), "/watched/new", 2),
                None => old.start_anew(),
            }
            let new = other.as_ref().unwrap_or(&old);
            let revision = new.oracle().v3().put("/watched/new", "");
            balancer.route_to(new.endpoint());
            let batch = state.batch();
            assert_eq!((batch.is_state, batch.revision, batch.events.len()), (true, revision, 1));
            assert!(matches!(refusal(&changes).api_code, ETCD_API_FUTURE_REVISION | ETCD_API_COMPACTED));
            wait_until("the mirror has the new state", || keys_at(&mirror, 0) == ["/watched/new"]);
        }
    }
}
