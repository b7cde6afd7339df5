//! What Rust adds to the administration: ids as numbers, and ranges.

use std::cell::Cell;

use etcd_client::admin::{KeyRange, Permission};
use etcd_client::{Client, Config, Context, Protocol};
use etcd_test_support::{EtcdServer, PrivateDir};

use crate::client_of;

#[test]
fn a_member_has_the_same_id_in_every_call() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let member = client.members().list().wait().unwrap().remove(0);
    assert_eq!(client.maintenance().status(None).wait().unwrap().member_id, member.id);
    client.members().update(member.id, &member.peer_urls).wait().unwrap();
    client.maintenance().move_leader(member.id).wait().unwrap();
}

#[test]
fn each_kind_of_range_has_its_end() {
    let server = EtcdServer::start();
    let client = Client::new(Config::new().endpoints([server.endpoint()]).protocol(Protocol::V3)).unwrap();
    let roles = client.roles();
    roles.add("reader").wait().unwrap();
    for range in [KeyRange::Key(b"a"), KeyRange::Prefix(b"b"), KeyRange::Between(b"d", b"f"), KeyRange::From(b"x")] {
        roles.grant_range("reader", range, Permission::Read).wait().unwrap();
    }
    let ends: Vec<_> = roles.ranges("reader").wait().unwrap().into_iter().map(|range| range.range_end).collect();
    assert_eq!(ends, [&b""[..], b"c", b"f", b"\0"]);
    roles.revoke_range("reader", KeyRange::Prefix(b"b")).wait().unwrap();
    assert_eq!(roles.ranges("reader").wait().unwrap().len(), 3);
}

#[test]
fn a_snapshot_reports_the_size_of_its_file() {
    let server = EtcdServer::start();
    let folder = PrivateDir::on_disk();
    let path = folder.path().join("snapshot.db");
    let last = Cell::new((0, 1));
    let progress = |received, remaining| last.set((received, remaining));
    client_of(&server).maintenance().snapshot(&server.endpoint(), &path, &Context::new(), progress).unwrap();
    assert_eq!(last.get(), (path.metadata().unwrap().len(), 0));
}
