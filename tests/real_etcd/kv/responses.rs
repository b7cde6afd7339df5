//! What a response keeps alive, and who it says has sent it.

use etcd_client::Client;
use etcd_client::kv::{OpResponse, Txn};
use etcd_test_clients::ValueText;

use crate::kv::comparable::responder;
use crate::kv::store::{Store, config};

#[test]
fn the_clone_of_a_part_outlives_the_response_and_the_client() {
    let store = Store::with(&["a"]);
    let response = store.kv().commit(&Txn::new().get("missing").get("a")).wait().expect("a commit");
    drop(store);
    let clone = response.responses[1].clone();
    drop(response);
    let OpResponse::Get(get) = clone else { panic!("{clone:?}") };
    assert_eq!(get.value_text(), "old");
}

#[test]
fn a_response_names_its_cluster_member_and_term_also_with_a_receipt() {
    let store = Store::empty();
    let header = &store.oracle.ask("/v3/maintenance/status", &serde_json::json!({}))["header"];
    let expected = ["cluster_id", "member_id", "raft_term"]
        .map(|name| header[name].as_str().expect(name).parse::<u64>().expect(name));
    let with_receipts = Client::new(config(&store.server).set("receipts", "r/")).expect("a client");
    for kv in [store.kv(), with_receipts.kv()] {
        assert_eq!(responder(kv.put("a", "").wait().expect("a put").header), expected);
    }
}
