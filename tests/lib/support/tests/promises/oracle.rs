use etcd_test_support::{Api, EtcdServer, Oracle};
use serde_json::Value;

/// What a test may see of a tree, without the indexes, which count other things on v3.
fn told(oracle: &Oracle, target: &str) -> (u16, Value) {
    let answer = oracle.get(target);
    let mut json = answer.json();
    forget_indexes(&mut json);
    (answer.status, json)
}

fn forget_indexes(json: &mut Value) {
    if let Value::Object(fields) = json {
        fields.retain(|name, _| !matches!(name.as_str(), "index" | "createdIndex" | "modifiedIndex"));
        fields.values_mut().for_each(forget_indexes);
    } else if let Value::Array(items) = json {
        items.iter_mut().for_each(forget_indexes);
    }
}

#[test]
fn a_server_without_v2_is_seen_as_one_with_it() {
    // Each with its own store behind the API that is looked at.
    let servers = [true, false].map(|has_v2| EtcdServer::builder().enable_v2(has_v2).start());
    let oracles = servers.each_ref().map(|server| server.oracle());
    for oracle in &oracles {
        for key in ["/t/a", "/t/a-b/x", "/t/a/b c", "/t/é%/_hidden", "/t/_h/x", "/t/deep/er/still", "/t/gone/x"] {
            // `/t/a` is a file, and nothing can lie below it.
            if key != "/t/a/b c" {
                oracle.set(key, "v&+é");
            }
        }
        oracle.request("PUT", "/v2/keys/t/empty?dir=true", &[]);
        oracle.delete("/t/gone");
        assert_eq!(oracle.value("/t/a").as_deref(), Some("v&+é"));
        assert_eq!(oracle.value_by_quorum("/t/gone"), None);
    }
    let [with, without] = &oracles;
    for target in ["/t", "/t?recursive=true", "/t/a", "/t/_h", "/t/empty", "/t/deep/er", "/?recursive=true&quorum=true"]
    {
        let target = format!("/v2/keys{}{}sorted=true", target, if target.contains('?') { '&' } else { '?' });
        assert_eq!(told(with, &target), told(without, &target), "{target}");
    }
    let before = without.index();
    without.set("/t/a", "new");
    assert_eq!(without.index(), before + 1);
    let missing = [with, without]
        .map(|oracle| (oracle.get("/v2/keys/none").status, oracle.get("/v2/keys/none").json()["errorCode"].clone()));
    assert_eq!(missing[0], missing[1]);
    let members = [with, without].map(|oracle| oracle.get("/v2/members/leader").json()["name"].clone());
    assert_eq!(members[0], members[1]);
}

#[test]
fn a_user_of_a_server_without_v2_has_to_give_the_right_password() {
    let server = EtcdServer::builder().enable_v2(false).auth("root", "pass:word").start();
    let oracle = server.oracle();
    oracle.set("/a", "one");
    assert_eq!(oracle.value("/a").as_deref(), Some("one"));
    assert_eq!(oracle.as_user("root", "wrong").get("/v2/keys/a").status, 401);
    let nobody = Oracle::new(server.endpoint()).over(Api::V3);
    assert_ne!(nobody.get("/v2/keys/a").status, 200);
}
