//! Which cluster a client takes when its servers cannot all tell their id, or disagree evenly.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};

use etcd_client::testing::messages::{PutResponse, ResponseHeader};
use etcd_client::{Client, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{Journal, ms};
use etcd_test_support::{GrpcCall, GrpcReply, Relay, ScriptedGrpc};
use prost::Message;

use crate::member::Protocol::V3;

const OWN: u64 = 0xcafe;
const STRAY: u64 = 0xbeef;

/// Every response begins with its header, so this one fits any request. The revision tells which cluster has sent it.
fn of_cluster(cluster_id: u64) -> GrpcReply {
    let header = Some(ResponseHeader { cluster_id, revision: cluster_id as i64, ..ResponseHeader::default() });
    GrpcReply::message(&PutResponse { header, ..PutResponse::default() }.encode_to_vec())
}

fn starting() -> GrpcReply {
    GrpcReply::refusal(14, "etcdserver: not capable")
}

struct Server {
    grpc: ScriptedGrpc,
    reply: Arc<Mutex<GrpcReply>>,
}

impl Server {
    fn new(first: GrpcReply) -> Server {
        let reply = Arc::new(Mutex::new(first));
        let current = reply.clone();
        Server { grpc: ScriptedGrpc::by(move |_| current.lock().expect("no panic").clone()), reply }
    }

    fn change_to(&self, reply: GrpcReply) {
        *self.reply.lock().expect("no panic") = reply;
    }

    fn calls(&self) -> Vec<GrpcCall> {
        self.grpc.calls().into_iter().filter(|call| call.method.contains(".KV/")).collect()
    }
}

fn endpoints(servers: &[Server]) -> Vec<String> {
    servers.iter().map(|server| server.grpc.endpoint()).collect()
}

#[test]
fn a_server_that_was_still_starting_is_asked_for_its_id_again() {
    let server = Server::new(starting());
    let client =
        Client::new(V3.config(&[server.grpc.endpoint()]).set("cluster_id", format!("{OWN:x}"))).expect("a client");
    client.kv().put("k", "v").wait().expect_err("it takes no request yet");
    let before = server.calls().len();
    server.change_to(of_cluster(STRAY));
    let failure = client.kv().put("k", "v").wait().expect_err("another cluster");
    assert!(failure.to_string().contains("another cluster (beef, not cafe)"), "{failure:?}");
    assert_eq!(server.calls().len(), before);
}

#[test]
fn members_that_are_still_starting_do_not_make_a_stray_one_the_majority() {
    let servers = [of_cluster(STRAY), starting(), starting()].map(Server::new);
    let client = V3.client(&endpoints(&servers));
    client.kv().put("k", "v").wait().expect_err("one of three");
    servers[1..].iter().for_each(|member| member.change_to(of_cluster(OWN)));
    assert_eq!(client.kv().put("k", "v").wait().expect("the majority").header.revision, OWN as i64);
    assert_eq!(servers[0].calls(), []);
}

#[test]
fn members_that_wait_for_their_disks_are_not_left_for_a_stray_one() {
    let servers = [of_cluster(OWN), of_cluster(STRAY), of_cluster(OWN)].map(Server::new);
    let client = V3.client(&endpoints(&servers));
    client.kv().put("k", "v").wait().expect("the majority");
    servers.iter().step_by(2).for_each(|member| member.change_to(GrpcReply::silence()));
    client.kv().get("k").timeout(ms(4000)).wait().expect_err("only the stray member answers");
    assert_eq!(servers[1].calls(), []);
}

#[test]
fn an_even_split_is_an_error_that_names_both_clusters() {
    let servers = [OWN, STRAY].map(of_cluster).map(Server::new);
    let failure = V3.client(&endpoints(&servers)).kv().put("k", "v").wait().expect_err("a tie");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied));
    for words in ["the cluster cafe", "the cluster beef", "the setting cluster_id"] {
        assert!(failure.to_string().contains(words), "{failure:?}");
    }
    assert!(servers.iter().all(|server| server.calls().is_empty()));
}

#[test]
fn a_verdict_that_lacks_an_answer_gets_a_warning() {
    let (servers, journal) = ([of_cluster(OWN), starting()].map(Server::new), Journal::new());
    let client = V3.client_with(&endpoints(&servers), |config| journal.on(config, LogLevel::Warn));
    client.kv().put("k", "v").wait().expect("half of the servers");
    let expected = format!("without an answer from {}", servers[1].grpc.endpoint());
    assert!(journal.lines().iter().any(|(_, line)| line.contains(&expected)), "{:?}", journal.lines());
}

/// As from `grpc-proxy`, which answers a watch and a list of members by itself.
fn without_id() -> GrpcReply {
    let header = Some(ResponseHeader { revision: 1, ..ResponseHeader::default() });
    GrpcReply::message(&PutResponse { header, ..PutResponse::default() }.encode_to_vec())
}

#[test]
fn a_stray_member_that_starts_beside_proxies_without_an_id_gets_no_call() {
    let servers = [without_id(), without_id(), starting()].map(Server::new);
    let client = V3.client(&endpoints(&servers));
    client.kv().get("k").wait().expect("the proxies");
    servers[2].change_to(of_cluster(STRAY));
    for proxy in &servers[..2] {
        proxy.change_to(starting());
    }
    let failure = client.kv().put("k", "v").wait().expect_err("one of three");
    assert_eq!(failure.outcome(), Outcome::NotApplied);
    assert!(failure.to_string().contains("the setting cluster_id"), "{failure:?}");
    assert_eq!(servers[2].calls(), []);
}

#[test]
fn a_proxy_that_starts_late_takes_over_from_the_others() {
    let servers = [without_id(), without_id(), starting()].map(Server::new);
    let client = V3.client(&endpoints(&servers));
    client.kv().get("k").wait().expect("the first proxies");
    servers[2].change_to(without_id());
    for proxy in &servers[..2] {
        proxy.change_to(starting());
    }
    client.kv().put("k", "v").wait().expect("the third proxy");
    assert_eq!(servers[2].calls().len(), 1);
}

#[test]
fn a_stray_member_at_the_address_of_a_proxy_gets_no_call() {
    let is_replaced = Arc::new(AtomicBool::new(false));
    let start_proxy = |becomes_stray: bool| {
        let is_replaced = is_replaced.clone();
        ScriptedGrpc::by(move |_| match is_replaced.load(Relaxed) {
            false => without_id(),
            true if becomes_stray => of_cluster(STRAY),
            true => starting(),
        })
    };
    let servers = [true, false, false].map(start_proxy);
    let relays = servers.each_ref().map(|server| Relay::to(server.endpoint()));
    let client = V3.client(&relays.each_ref().map(Relay::endpoint));
    client.kv().get("k").wait().expect("the proxies");
    is_replaced.store(true, Relaxed);
    for relay in &relays {
        relay.cut();
    }
    client.kv().get("k").wait().expect_err("one of three");
    assert_eq!(client.kv().put("k", "v").wait().expect_err("one of three").outcome(), Outcome::NotApplied);
    assert!(servers[0].calls().iter().all(|call| !call.method.ends_with("/Put")));
}

#[test]
fn a_stray_member_beside_one_proxy_gets_no_call() {
    let servers = [of_cluster(STRAY), without_id()].map(Server::new);
    V3.client(&endpoints(&servers)).kv().put("k", "v").wait().expect("the proxy");
    assert_eq!(servers.each_ref().map(|server| server.calls().len()), [0, 1]);
}
