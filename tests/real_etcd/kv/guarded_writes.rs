//! Writes over v3 of which at most one copy can pass, and which are therefore sent again: a plain set of an existing key,
//! and a put or delete that requires its key's mod revision.

use std::thread;
use std::time::Duration;

use etcd_client::keys::{PrevExist, SetOptions};
use etcd_client::kv::{Compare, DeleteOptions, Header, PutOptions, Relation, Txn};
use etcd_client::{Client, Config, ErrorKind, Outcome, Protocol, Result};
use etcd_test_clients::ValueText;
use etcd_test_support::oracle::Stored;
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Gate, Relay, wait_until};

use crate::kv::auth;
use crate::kv::comparable::to_stored;
use crate::kv::store::{client_of, config_at, if_revision, v3_only};

const KEY: &str = "/own/key";

type Rival<'a> = &'a dyn Fn(&Client);

/// A key with the value "old", a client that reaches it through a relay, and a rival that needs none.
struct Scene {
    client: Client,
    rival: Client,
    relay: Relay,
    /// The text by which the relay knows the write. The read before a set has its key too.
    mark: &'static str,
    /// The key's mod revision at the start.
    revision: i64,
    server: EtcdServer,
}

impl Scene {
    fn new() -> Scene {
        let server = v3_only().plain().start();
        let rival = client_of(&server);
        Scene::of(server, rival, |config| config)
    }

    fn of(server: EtcdServer, rival: Client, configure: impl Fn(Config) -> Config) -> Scene {
        let relay = Relay::to(server.endpoint());
        let client = Client::new(configure(config_at(relay.endpoint()).protocol(Protocol::V3))).expect("a client");
        let revision = client.keys().set(KEY, "old").wait().expect("a set").index().cast_signed();
        Scene { client, rival, relay, mark: "mine", revision, server }
    }

    /// For the v3 API, whose deletes have no value.
    fn native() -> Scene {
        Scene { mark: KEY, ..Scene::new() }
    }

    fn stored(&self) -> Option<Stored> {
        self.rival.kv().get(KEY).wait().expect("a get").kvs.first().map(to_stored)
    }

    fn value_and_version(&self) -> (String, i64) {
        let stored = self.stored().expect("the key");
        (String::from_utf8(stored.value).expect("text"), stored.version)
    }

    /// The first copy of the write passes. Its connection is cut after `meanwhile`, and its response never arrives.
    fn lose_response<T: Send>(&self, write: impl FnOnce() -> T + Send, meanwhile: impl FnOnce()) -> T {
        let before = self.stored();
        self.interrupt(Fault::LoseResponses, write, || {
            wait_until("the first copy has run", || self.stored() != before);
            meanwhile();
        })
    }

    /// The first copy of the write never arrives. Its connection is cut after `meanwhile`.
    fn lose_request<T: Send>(&self, write: impl FnOnce() -> T + Send, meanwhile: impl FnOnce()) -> T {
        self.interrupt(Fault::HoldConnection, write, || {
            wait_until("the first copy is under way", || self.relay.has_struck());
            meanwhile();
        })
    }

    fn interrupt<T: Send>(&self, fault: Fault, write: impl FnOnce() -> T + Send, meanwhile: impl FnOnce()) -> T {
        self.relay.break_next(self.mark, fault);
        thread::scope(|scope| {
            let writing = scope.spawn(write);
            meanwhile();
            self.relay.cut();
            writing.join().expect("no panic")
        })
    }

    /// Lets a delayed copy arrive, and waits until etcd has dealt with it.
    fn deliver(&self, gate: &Gate) {
        let before = self.server.count_of_calls("Txn");
        gate.open();
        wait_until("the late copy has run", || self.server.count_of_calls("Txn") > before);
    }
}

#[test]
fn an_overwrite_whose_response_is_lost_finds_its_copy_whatever_has_followed() {
    let overwrite = |rival: &Client, count| {
        for number in 0..count {
            rival.keys().set(KEY, format!("theirs-{number}")).wait().expect("a set");
            rival.keys().set("/other", "").wait().expect("a set");
        }
    };
    let followers: [Rival<'_>; 5] = [
        &|_| {},
        &|rival| overwrite(rival, 1),
        &|rival| overwrite(rival, 20),
        &|rival| drop(rival.keys().delete(KEY).wait().expect("a delete")),
        &|rival| {
            rival.keys().delete(KEY).wait().expect("a delete");
            overwrite(rival, 2);
        },
    ];
    let scene = Scene::new();
    for follow in followers {
        let before = scene.client.keys().set(KEY, "old").wait().expect("a set").index();
        // A busy client's guard is older than its call, so it could not tell its copy from a rival's.
        crate::slow::at_most_once::pause();
        let mut left_by_rival = None;
        let meanwhile = || {
            follow(&scene.rival);
            left_by_rival = scene.stored();
        };
        let response =
            scene.lose_response(|| scene.client.keys().set(KEY, "mine").wait(), meanwhile).expect("the history tells");
        assert_eq!((response.action_name(), response.value_text(), response.was_resent()), ("set", "mine", false));
        assert_eq!((response.index(), response.node().expect("a node").modified_index()), (before + 1, before + 1));
        let previous = response.prev_node().expect("a previous node");
        assert_eq!((previous.value(), previous.modified_index()), (&b"old"[..], before));
        assert_eq!(scene.stored(), left_by_rival);
    }
}

#[test]
fn an_overwrite_whose_request_is_lost_is_applied_once_also_after_a_rival() {
    let rivals: [(Rival<'_>, i64); 3] = [
        (&|_| {}, 2),
        (&|rival| drop(rival.keys().set(KEY, "theirs").wait().expect("a set")), 3),
        (&|rival| drop(rival.keys().delete(KEY).wait().expect("a delete")), 1),
    ];
    for (rival, version) in rivals {
        let scene = Scene::new();
        scene.lose_request(|| scene.client.keys().set(KEY, "mine").wait(), || rival(&scene.rival)).expect("a set");
        assert_eq!(scene.value_and_version(), ("mine".into(), version));
    }
}

#[test]
fn a_late_copy_of_an_overwrite_undoes_neither_a_set_nor_a_delete() {
    for deletes in [false, true] {
        let scene = Scene::new();
        let gate = Gate::new();
        scene.relay.break_next("first", Fault::Delay(gate.clone()));
        scene.client.keys().set(KEY, "first").wait().expect("the second copy passes");
        let newer = if deletes {
            scene.client.keys().delete(KEY).wait()
        } else {
            scene.client.keys().set(KEY, "second").wait()
        };
        newer.expect("a newer write");
        let before = scene.stored();
        scene.deliver(&gate);
        assert_eq!(scene.stored(), before);
    }
}

#[test]
fn an_overwrite_whose_history_is_gone_may_have_been_applied() {
    let scene = Scene::new();
    let compact = || {
        let revision = scene.rival.keys().set(KEY, "theirs").wait().expect("a set").index().cast_signed();
        scene.rival.kv().compact_physically(revision).wait().expect("a compaction");
    };
    let failure =
        scene.lose_response(|| scene.client.keys().set(KEY, "mine").wait(), compact).expect_err("nothing tells");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied), "{failure:?}");
    assert_eq!(scene.value_and_version(), ("theirs".into(), 3));
}

#[test]
fn an_overwrite_with_a_ttl_knows_its_copy_by_the_lease() {
    let with_ttl = SetOptions::new().ttl(Duration::from_secs(600));
    let scene = Scene::new();
    let set = || scene.client.keys().set_with(KEY, "mine", &with_ttl).wait();
    let response = scene.lose_response(set, || {}).expect("its own copy");
    assert!((590..=600).contains(&response.node().expect("a node").ttl_seconds().expect("a TTL")));
    assert_eq!(scene.value_and_version(), ("mine".into(), 2));

    scene
        .lose_request(set, || drop(scene.rival.keys().set(KEY, "mine").wait().expect("a set")))
        .expect("not the rival's");
    assert_eq!(scene.value_and_version(), ("mine".into(), 4));
    assert!((590..=600).contains(
        &scene.rival.keys().get(KEY).wait().expect("a get").node().expect("a node").ttl_seconds().expect("a TTL")
    ));
}

#[test]
fn an_overwrite_inside_a_directory_with_a_ttl_keeps_its_lease() {
    let scene = Scene::new();
    let expiring = SetOptions::new().dir(true).prev_exist(PrevExist::Exist).ttl(Duration::from_secs(600));
    scene.client.keys().set_with("/own", "", &expiring).wait().expect("a TTL");
    let lease = scene.stored().expect("the key").lease;
    scene.lose_request(|| scene.client.keys().set(KEY, "mine").wait(), || {}).expect("a set");
    assert!(lease != 0 && scene.stored().is_some_and(|stored| stored.lease == lease && stored.value == b"mine"));
}

#[test]
fn a_user_of_one_directory_overwrites_once() {
    let (server, root) = auth::start();
    let scene = Scene::of(server, root, |config| config.credentials("bob", auth::PASSWORD));
    crate::slow::at_most_once::pause();
    scene.lose_response(|| scene.client.keys().set(KEY, "mine").wait(), || {}).expect("a set");
    assert_eq!(scene.value_and_version(), ("mine".into(), 2));
}

type GuardedWrite = fn(&Client, i64) -> Result<Header>;

fn put(client: &Client, key: &str, options: &PutOptions) -> Result<Header> {
    Ok(client.kv().put_with(key, "mine", options).wait()?.header)
}

fn commit(client: &Client, txn: &Txn) -> Result<Header> {
    Ok(client.kv().commit(txn).wait()?.header)
}

fn if_unchanged(revision: i64) -> Txn {
    Txn::new().when(Compare::mod_revision(KEY, Relation::Equal, revision))
}

const GUARDED: [GuardedWrite; 4] = [
    |client, revision| put(client, KEY, &if_revision(revision)),
    |client, revision| Ok(client.kv().delete_with(KEY, &DeleteOptions::new().prev_revision(revision)).wait()?.header),
    |client, revision| commit(client, &if_unchanged(revision).put(KEY, "mine").otherwise().get(KEY)),
    |client, revision| commit(client, &if_unchanged(revision).get("/other").delete(KEY)),
];

#[test]
fn a_write_that_requires_its_mod_revision_is_sent_again() {
    for write in GUARDED {
        let scene = Scene::native();
        let header = scene.lose_request(|| write(&scene.client, scene.revision), || {}).expect("the second copy");
        assert_eq!(header.revision, scene.revision + 1);
    }
}

#[test]
fn a_second_copy_that_is_refused_is_no_failed_condition() {
    for write in GUARDED {
        let scene = Scene::native();
        let failure = scene.lose_response(|| write(&scene.client, scene.revision), || {}).expect_err("nothing tells");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied), "{failure:?}");
    }
}

#[test]
fn no_other_write_of_the_v3_api_is_sent_again() {
    let others: [GuardedWrite; 6] = [
        |client, _| put(client, KEY, &PutOptions::new()),
        |client, _| put(client, &format!("{KEY}2"), &if_revision(0)),
        |client, revision| commit(client, &if_unchanged(revision).put("/other", "mine")),
        |client, revision| commit(client, &if_unchanged(revision).put(KEY, "mine").put("/other", "mine")),
        |client, revision| commit(client, &if_unchanged(revision).otherwise().put(KEY, "mine")),
        |client, revision| {
            let if_older = Txn::new().when(Compare::mod_revision(KEY, Relation::Less, revision + 100));
            commit(client, &if_older.put(KEY, "mine"))
        },
    ];
    let scene = Scene::native();
    for write in others {
        let failure = scene.lose_request(|| write(&scene.client, scene.revision), || {}).expect_err("it is lost");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Io, Outcome::MaybeApplied), "{failure:?}");
    }
    assert_eq!(scene.server.oracle().v3().revision(), scene.revision);
}
