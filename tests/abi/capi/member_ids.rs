//! C gives the id of a member as text, which goes into the path of a request over v2.

use etcd_client::capi::status::*;
use etcd_test_support::{EtcdServer, Reply, ScriptedServer};

use crate::fixture::{fails, invalid};
use crate::harness::Client;

const PEER_URLS: &[&str] = &["http://a:1"];

#[test]
fn no_id_leads_to_another_path() {
    let server = ScriptedServer::always(Reply::new(204));
    let client = Client::over_v2(&server.endpoint());
    for id in ["", "/", ".", "..", "../auth/enable", "1/", "1/../../keys/a", "leader/.."] {
        invalid(client.members_remove(None, id), "member_id: ");
        invalid(client.members_update(None, id, PEER_URLS), "member_id: ");
    }
    assert_eq!(server.connections(), 0);
}

#[test]
fn any_other_id_is_escaped_and_otherwise_sent_as_it_is() {
    let server = ScriptedServer::always(Reply::new(204));
    let client = Client::over_v2(&server.endpoint());
    for (id, segment) in [("0xabcd", "0xabcd"), ("BEEF", "BEEF"), ("a b?c#d%2F..", "a%20b%3Fc%23d%252F..")] {
        let last_target = || server.requests().pop().expect("a request").target;
        client.members_remove(None, id).expect("removed");
        assert_eq!(last_target(), format!("/v2/members/{segment}"));
        client.members_update(None, id, PEER_URLS).expect("updated");
        assert_eq!(last_target(), format!("/v2/members/{segment}"));
    }
}

#[test]
fn an_id_is_hexadecimal_and_other_text_names_no_member() {
    let server = EtcdServer::start();
    let client = Client::of(&server.endpoint());
    let listed = server.oracle().v3().ask("/v3/cluster/member/list", &serde_json::json!({}));
    let number: u64 = listed["members"][0]["ID"].as_str().expect("an id").parse().expect("a number");
    assert_eq!(client.members_list(None).expect("the members")[0].id, format!("{number:x}"));
    for id in ["no-such-id", "leader"] {
        for result in [client.members_remove(None, id), client.members_update(None, id, PEER_URLS)] {
            let failure = fails(result, ETCD_ERR_MEMBERS);
            assert!(failure.http_status == 404 && failure.message.contains("No such member"), "{failure:?}");
        }
    }
}

#[test]
fn the_lists_of_a_member_can_be_neither_changed_nor_freed() {
    let body = r#"{"members":[{"id":"1","name":"a","peerURLs":["http://a:1"],"clientURLs":[]}]}"#;
    let server = ScriptedServer::always(Reply::json(200, body));
    assert!(Client::over_v2(&server.endpoint()).member_lists_survive_misuse());
}
