//! Status, hash, defragmentation, alarms and snapshots.

use etcd_client::admin::{AlarmKind, Downgrade};
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome};
use etcd_test_support::etcd_program::etcd_tool;
use etcd_test_support::{PrivateDir, wait_until};
use serde_json::json;

use super::{builder, config, refused};

#[test]
fn status_and_hash_describe_the_store() {
    let server = builder().extra_args(["--quota-backend-bytes=77000000"]).start();
    let (client, oracle) = (Client::new(config(&server)).expect("a client"), server.oracle().v3());
    let (maintenance, first) = (client.maintenance(), oracle.put("a", "1"));
    let status = maintenance.status(None).wait().expect("a status");
    let id = client.members().leader().wait().expect("a leader").id;
    assert_eq!((status.member_id, status.leader_id, status.revision), (id, id, first));
    assert_eq!(status.version, client.version().wait().expect("a version").server);
    assert_eq!(status.db_quota, if *status.version < *"3.6" { 0 } else { 77_000_000 });

    let hashed = maintenance.hash_kv(None, 0).wait().expect("a hash");
    assert_eq!((hashed.revision, hashed.compact_revision), (first, -1));
    let second = oracle.put("a", "2");
    assert_eq!(maintenance.hash_kv(Some(&server.endpoint()), first).wait().expect("a hash"), hashed);
    assert_ne!(maintenance.hash_kv(None, 0).wait().expect("a hash").hash, hashed.hash);
    client.kv().compact_physically(second).wait().expect("compacted");
    assert_eq!(maintenance.hash_kv(None, 0).wait().expect("a hash").compact_revision, second);
    refused(maintenance.hash_kv(None, first).wait(), ErrorKind::Api, ApiCode::COMPACTED);
    refused(maintenance.hash_kv(None, second + 1).wait(), ErrorKind::Api, ApiCode::FUTURE_REVISION);
}

#[test]
fn a_downgrade_is_checked_started_and_cancelled() {
    let server = builder().start();
    let client = Client::new(config(&server)).expect("a client");
    let maintenance = client.maintenance();
    let minor: u32 =
        client.version().wait().expect("a version").server.split('.').nth(1).and_then(|n| n.parse().ok()).expect("3.x");
    let (current, previous) = (format!("3.{minor}"), format!("3.{}", minor - 1));
    let validate = |version: &str| maintenance.downgrade(Downgrade::Validate(version.to_owned())).wait();
    if minor < 5 {
        assert_eq!(validate(&previous).expect_err("etcd 3.4 has none").kind(), ErrorKind::ApiNotServed);
        return;
    }
    wait_until("the cluster has a version", || validate(&previous).is_ok_and(|found| found.starts_with(&current)));
    refused(validate("3.1"), ErrorKind::Api, ApiCode::DOWNGRADE_TARGET_VERSION);
    refused(validate("older"), ErrorKind::Api, ApiCode::DOWNGRADE_VERSION_FORMAT);
    let started = maintenance.downgrade(Downgrade::Enable(previous.clone())).wait();
    if minor == 5 {
        // Its `Apply` gives the waiting request no result.
        assert_eq!(started.expect_err("etcd 3.5 confirms none").outcome(), Outcome::MaybeApplied);
        refused(validate(&previous), ErrorKind::Api, ApiCode::DOWNGRADE_IN_PROCESS);
        return;
    }
    started.expect("started");
    assert!(maintenance.status(None).wait().expect("a status").is_downgrading);
    maintenance.downgrade(Downgrade::Cancel).wait().expect("cancelled");
    assert!(!maintenance.status(None).wait().expect("a status").is_downgrading);
}

#[test]
fn a_full_store_recovers_by_compaction_defragmentation_and_disarming() {
    let server = builder().extra_args(["--quota-backend-bytes=2000000"]).start();
    let client = Client::new(config(&server)).expect("a client");
    let (kv, maintenance) = (client.kv(), client.maintenance());
    wait_until("the store is full", || kv.put("a", vec![7; 200_000]).wait().is_err());
    wait_until("the alarm is raised", || !maintenance.alarms().wait().expect("alarms").is_empty());
    let full = maintenance.status(None).wait().expect("a status");
    assert!(full.errors.concat().contains("NOSPACE"), "{full:?}");
    let alarms = maintenance.alarms().wait().expect("alarms");
    let alarms: Vec<_> = alarms.iter().map(|alarm| (alarm.member_id, alarm.kind)).collect();
    assert_eq!(alarms, [(full.member_id, AlarmKind::NoSpace)]);
    kv.compact_physically(full.revision).wait().expect("compacted");
    maintenance.defragment(&server.endpoint()).wait().expect("defragmented");
    assert!(maintenance.status(None).wait().expect("a status").db_size < full.db_size / 2);
    maintenance.disarm(None, None).wait().expect("disarmed");
    kv.put("a", "1").wait().expect("there is room");
}

#[test]
fn disarming_selects_by_member_and_type() {
    let server = builder().start();
    let client = Client::new(config(&server)).expect("a client");
    for id in [0xa, 0xb, 0xc, 0xd] {
        let raise = json!({ "action": "ACTIVATE", "memberID": id, "alarm": "NOSPACE" });
        server.oracle().v3().ask("/v3/maintenance/alarm", &raise);
    }
    for (member, alarm, left) in [
        (None, Some(AlarmKind::Corrupt), "abcd"),
        (Some(0xa), Some(AlarmKind::NoSpace), "bcd"),
        (Some(0xa), Some(AlarmKind::NoSpace), "bcd"),
        (Some(0xc), None, "bd"),
        (None, Some(AlarmKind::NoSpace), ""),
    ] {
        client.maintenance().disarm(member, alarm).wait().expect("disarmed");
        let alarms = client.maintenance().alarms().wait().expect("alarms");
        let mut ids: Vec<_> = alarms.iter().map(|alarm| format!("{:x}", alarm.member_id)).collect();
        ids.sort();
        assert_eq!(ids.concat(), left);
    }
}

#[test]
fn etcd_starts_from_a_restored_snapshot() {
    let (server, directory) = (builder().start(), PrivateDir::on_disk());
    let (client, path) = (Client::new(config(&server)).expect("a client"), directory.path().join("backup.db"));
    let saved = client.kv().put("a", vec![7; 1 << 20]).wait().expect("a put").header.revision;
    let limited = Client::new(config(&server).namespace("other").set("max_response_bytes", "1000")).expect("a client");
    limited.maintenance().snapshot(&server.endpoint(), &path, &Context::new(), |_, _| ()).expect("a snapshot");
    client.kv().put("a", "later").wait().expect("a put");

    let (data, name, peer) =
        (format!("--data-dir={}/data", directory.path().display()), server.name(), server.peer_url());
    // The command has moved from etcdctl to etcdutl.
    let can_restore = |tool: &&str| {
        let help = etcd_tool(tool).args(["snapshot", "restore", "--help"]).output();
        help.is_ok_and(|help| etcd_test_support::stage::text_of(&help).contains("--initial-cluster"))
    };
    let Some(mut command) = ["etcdctl", "etcdutl"].into_iter().find(can_restore).map(etcd_tool) else {
        return etcd_test_support::report_skip("restoring a snapshot, which needs etcdutl or an etcdctl before 3.6.");
    };
    command.args(["snapshot", "restore", &data, "--name", name, "--initial-advertise-peer-urls", peer]);
    let restored = command.arg(format!("--initial-cluster={name}={peer}")).arg(&path).output().expect("a restore");
    assert!(restored.status.success(), "{restored:?}");
    server.start_again_with(&[&data]);
    server.wait_healthy();
    let read = Client::new(config(&server)).expect("a client").kv().get("a").wait().expect("a get");
    assert_eq!((read.kvs[0].mod_revision(), read.kvs[0].value().len()), (saved, 1 << 20));
}

#[test]
fn maintenance_needs_root_and_renews_its_login() {
    let (server, directory) = (builder().auth("root", "toor").start(), PrivateDir::on_disk());
    let (url, path) = (server.endpoint(), directory.path().join("backup.db"));
    let root = Client::new(config(&server).credentials("root", "toor")).expect("a client");
    root.users().add("bob", "secret").wait().expect("a user");
    for (config, code) in [
        (config(&server), ApiCode::USER_EMPTY),
        (config(&server).credentials("bob", "secret"), ApiCode::PERMISSION_DENIED),
    ] {
        let client = Client::new(config).expect("a client");
        refused(client.maintenance().snapshot(&url, &path, &Context::new(), |_, _| ()), ErrorKind::Api, code);
        refused(client.maintenance().defragment(&url).wait(), ErrorKind::Api, code);
    }
    root.users().change_password("root", "toor").wait().expect("the token becomes invalid");
    let unlisted = url.replace("127.0.0.1", "localhost");
    root.maintenance().snapshot(&unlisted, &path, &Context::new(), |_, _| ()).expect("a snapshot");
    root.maintenance().defragment(&unlisted).wait().expect("defragmented");
}
