//! Settings and users of the servers.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use etcd_test_support::stage::repository;
use etcd_test_support::{EtcdServer, EtcdServerBuilder};
use serde_json::json;

/// Every user has this one.
pub const PASSWORD: &str = "secret";

/// An etcd with its own default timers, from which it also derives how long a request or a shutdown may take.
pub fn etcd() -> EtcdServerBuilder {
    EtcdServer::builder().plain().enable_v2(false).extra_args(["--heartbeat-interval=100", "--election-timeout=1000"])
}

/// The same with the v2 API, whichever version the other servers of the run have.
pub fn etcd_with_v2() -> EtcdServerBuilder {
    etcd().version("with-v2").enable_v2(true)
}

pub fn etcd_with_login() -> EtcdServerBuilder {
    etcd().auth("root", PASSWORD)
}

pub fn etcd_with_web_tokens(ttl_seconds: u32) -> EtcdServerBuilder {
    let key = repository().join("tests/lib/support/keys/rsa.pkcs1.pem");
    let flag = format!("--auth-token=jwt,priv-key={},sign-method=RS256,ttl={ttl_seconds}s", key.display());
    etcd_with_login().extra_args([flag])
}

/// Adds a user who may read and write only below `NAME/`.
pub fn add_narrow_user(server: &EtcdServer, name: &str) {
    let store = server.oracle().v3();
    let [key, range_end] = ['/', '0'].map(|last| STANDARD.encode(format!("{name}{last}")));
    let permission = json!({ "permType": "READWRITE", "key": key, "range_end": range_end });
    store.ask("/v3/auth/role/add", &json!({ "name": name }));
    store.ask("/v3/auth/role/grant", &json!({ "name": name, "perm": permission }));
    store.ask("/v3/auth/user/add", &json!({ "name": name, "password": PASSWORD }));
    store.ask("/v3/auth/user/grant", &json!({ "user": name, "role": name }));
}
