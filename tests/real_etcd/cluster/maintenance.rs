//! Status, hash, defragmentation, alarms and snapshots.

use etcd_test_harness::capi::admin::maintenance::*;
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_support::etcd_program::etcd_tool;
use etcd_test_support::{PrivateDir, wait_until};
use serde_json::json;

use super::{builder, config, refused};

#[test]
fn status_and_hash_describe_the_store() {
    let server = builder().extra_args(["--quota-backend-bytes=77000000"]).start();
    let (client, oracle) = (config(&server).build(), server.oracle().v3());
    let (maintenance, first) = (client.maintenance(), oracle.put("a", "1"));
    let status = maintenance.status(None).expect("a status");
    let id = client.members_leader(None).expect("a leader").id;
    assert_eq!((&status.member_id, &status.leader_id, status.revision), (&id, &id, first));
    assert_eq!(status.version, client.version().expect("a version").0);
    assert_eq!(status.db_quota, if *status.version < *"3.6" { 0 } else { 77_000_000 });

    let hashed = maintenance.hash_kv(None, 0).expect("a hash");
    assert_eq!((hashed.1, hashed.2), (first, -1));
    let second = oracle.put("a", "2");
    assert_eq!(maintenance.hash_kv(Some(&server.endpoint()), first), Ok(hashed));
    assert_ne!(maintenance.hash_kv(None, 0).expect("a hash").0, hashed.0);
    client.kv().compact(second, true).expect("compacted");
    assert_eq!(maintenance.hash_kv(None, 0).expect("a hash").2, second);
    refused(maintenance.hash_kv(None, first), ETCD_ERR_API, ETCD_API_COMPACTED);
    refused(maintenance.hash_kv(None, second + 1), ETCD_ERR_API, ETCD_API_FUTURE_REVISION);
}

#[test]
fn a_downgrade_is_checked_started_and_cancelled() {
    let server = builder().start();
    let client = config(&server).build();
    let maintenance = client.maintenance();
    let minor: u32 =
        client.version().expect("a version").0.split('.').nth(1).and_then(|n| n.parse().ok()).expect("3.x");
    let (current, previous) = (format!("3.{minor}"), format!("3.{}", minor - 1));
    let validate = |version: &str| maintenance.downgrade(ETCD_DOWNGRADE_VALIDATE, Some(version));
    if minor < 5 {
        assert_eq!(validate(&previous).expect_err("etcd 3.4 has none").status, ETCD_ERR_API_NOT_SERVED);
        return;
    }
    wait_until("the cluster has a version", || validate(&previous).is_ok_and(|found| found.starts_with(&current)));
    refused(validate("3.1"), ETCD_ERR_API, ETCD_API_DOWNGRADE_TARGET_VERSION);
    refused(validate("older"), ETCD_ERR_API, ETCD_API_DOWNGRADE_VERSION_FORMAT);
    let started = maintenance.downgrade(ETCD_DOWNGRADE_ENABLE, Some(&previous));
    if minor == 5 {
        // Its `Apply` gives the waiting request no result.
        assert_eq!(started.expect_err("etcd 3.5 confirms none").outcome, ETCD_MAYBE_APPLIED);
        refused(validate(&previous), ETCD_ERR_API, ETCD_API_DOWNGRADE_IN_PROCESS);
        return;
    }
    started.expect("started");
    assert!(maintenance.status(None).expect("a status").is_downgrading);
    maintenance.downgrade(ETCD_DOWNGRADE_CANCEL, None).expect("cancelled");
    assert!(!maintenance.status(None).expect("a status").is_downgrading);
}

#[test]
fn a_full_store_recovers_by_compaction_defragmentation_and_disarming() {
    let server = builder().extra_args(["--quota-backend-bytes=2000000"]).start();
    let client = config(&server).build();
    let (kv, maintenance) = (client.kv(), client.maintenance());
    wait_until("the store is full", || kv.put("a", vec![7; 200_000]).is_err());
    wait_until("the alarm is raised", || !maintenance.alarms().expect("alarms").is_empty());
    let full = maintenance.status(None).expect("a status");
    assert!(full.errors.concat().contains("NOSPACE"), "{full:?}");
    assert_eq!(maintenance.alarms(), Ok(vec![(full.member_id, ETCD_ALARM_NOSPACE)]));
    kv.compact(full.revision, true).expect("compacted");
    maintenance.defragment(&server.endpoint()).expect("defragmented");
    assert!(maintenance.status(None).expect("a status").db_size < full.db_size / 2);
    maintenance.disarm(None, ETCD_ALARM_NONE).expect("disarmed");
    kv.put("a", "1").expect("there is room");
}

#[test]
fn disarming_selects_by_member_and_type() {
    let server = builder().start();
    let client = config(&server).build();
    for id in [0xa, 0xb, 0xc, 0xd] {
        let raise = json!({ "action": "ACTIVATE", "memberID": id, "alarm": "NOSPACE" });
        server.oracle().v3().ask("/v3/maintenance/alarm", &raise);
    }
    for (member, alarm, left) in [
        (None, ETCD_ALARM_CORRUPT, "abcd"),
        (Some("a"), ETCD_ALARM_NOSPACE, "bcd"),
        (Some("a"), ETCD_ALARM_NOSPACE, "bcd"),
        (Some("c"), ETCD_ALARM_NONE, "bd"),
        (None, ETCD_ALARM_NOSPACE, ""),
    ] {
        client.maintenance().disarm(member, alarm).expect("disarmed");
        assert_eq!(
            client.maintenance().alarms().expect("alarms").into_iter().map(|(id, _)| id).collect::<String>(),
            left
        );
    }
}

#[test]
fn etcd_starts_from_a_restored_snapshot() {
    let (server, directory) = (builder().start(), PrivateDir::on_disk());
    let (client, path) = (config(&server).build(), directory.path().join("backup.db"));
    let saved = client.kv().put("a", vec![7; 1 << 20]).expect("a put").revision;
    let limited = config(&server).namespace("other").max_response_bytes(1000).build();
    limited.maintenance().snapshot(&server.endpoint(), &path, |_, _| ()).expect("a snapshot");
    client.kv().put("a", "later").expect("a put");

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
    let read = config(&server).build().kv().get("a").expect("a get");
    assert_eq!((read.kv().mod_revision, read.kv().value.len()), (saved, 1 << 20));
}

#[test]
fn maintenance_needs_root_and_renews_its_login() {
    let (server, directory) = (builder().auth("root", "toor").start(), PrivateDir::on_disk());
    let (url, path) = (server.endpoint(), directory.path().join("backup.db"));
    let root = config(&server).credentials("root", "toor").build();
    root.auth().user_add("bob", "secret").expect("a user");
    for (config, code) in [
        (config(&server), ETCD_API_USER_EMPTY),
        (config(&server).credentials("bob", "secret"), ETCD_API_PERMISSION_DENIED),
    ] {
        let client = config.build();
        refused(client.maintenance().snapshot(&url, &path, |_, _| ()), ETCD_ERR_API, code);
        refused(client.maintenance().defragment(&url), ETCD_ERR_API, code);
    }
    root.auth().user_change_password("root", "toor").expect("the token becomes invalid");
    let unlisted = url.replace("127.0.0.1", "localhost");
    root.maintenance().snapshot(&unlisted, &path, |_, _| ()).expect("a snapshot");
    root.maintenance().defragment(&unlisted).expect("defragmented");
}
