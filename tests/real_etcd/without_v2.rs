//! What is different by nature on servers without the v2 API (`ETCD_TEST_SERVER=3.7`): all of it is told here, and the tests
//! are the same.

use std::time::{SystemTime, UNIX_EPOCH};

use etcd_client::keys::Node;
use etcd_client::{Client, Protocol};
use etcd_test_clients::text;
use etcd_test_support::{Api, Oracle, report_skip};

pub(crate) fn is_v3() -> bool {
    Api::of_this_run() == Api::V3
}

/// The protocol that a client would choose.
pub(crate) fn protocol() -> Protocol {
    if is_v3() { Protocol::V3 } else { Protocol::V2 }
}

/// Why a test has nothing to look at there.
pub(crate) struct Reason(&'static str);

impl Reason {
    /// Says the reason, where it counts.
    pub(crate) fn skips(&self) -> bool {
        if is_v3() {
            report_skip(format_args!("without the v2 API: {}", self.0));
        }
        is_v3()
    }
}

pub(crate) const REQUEST_LINES: Reason = Reason("a key is no part of a URL, whose length a plain etcd limits");
pub(crate) const LARGE_VALUES: Reason = Reason("a request may have 1.5 MiB, not 10 MiB");
pub(crate) const TEXT_ALONE: Reason = Reason("v3 keeps the bytes of a value that is no text, and v2 replaces them");
pub(crate) const NO_V2_ANYWHERE: Reason = Reason("no other server has it either");
pub(crate) const WRITES_WITHOUT_A_DECISION: Reason = Reason("members do not count them; tests/scripted shows the same");
pub(crate) const ONE_CONNECTION_PER_WATCH: Reason =
    Reason("all watches share a stream of HTTP/2, whose member is asked over that very connection");
pub(crate) const GUESTS: Reason = Reason("who is nobody may do nothing, where v2 has the role guest");
pub(crate) const STATISTICS: Reason = Reason("etcd has no such statistics: ErrorKind::Unsupported says so");

/// A set over a file recreates it on v2; on v3 the key stays the one that it was.
pub(crate) fn created_by_a_set(before: Node<'_>, set: Node<'_>) -> u64 {
    if is_v3() { before.created_index() } else { set.modified_index() }
}

/// v2 tells to the nanosecond when a key ends, v3 how many whole seconds are left.
pub(crate) fn is_same_end(one: Option<SystemTime>, other: Option<SystemTime>) -> bool {
    match (one, other) {
        (Some(one), Some(other)) if is_v3() => unix_seconds(one).abs_diff(unix_seconds(other)) <= 2,
        _ => one == other,
    }
}

pub(crate) fn unix_seconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).expect("after 1970").as_secs()
}

/// In-order keys are named by the index of their creation; on v3 that is known only afterwards, and the name is not above it.
pub(crate) fn is_named_by_its_index(node: Node<'_>) -> bool {
    let key = text(node.key());
    let name = key.rsplit('/').next().unwrap_or_default();
    let number: u64 = name.parse().expect("a number");
    name.len() == 20 && if is_v3() { number <= node.created_index() } else { number == node.created_index() }
}

/// The action of an event: v3 does not say with which conditions a key was changed.
pub(crate) fn told_as(action: &'static str, was_there: bool) -> &'static str {
    match action {
        _ if !is_v3() => action,
        "delete" | "compareAndDelete" => "delete",
        "expire" => "expire",
        _ if was_there => "set",
        _ => "create",
    }
}

/// What a watch below a removed directory is told: that of its own key, which on v2 is that of the directory.
pub(crate) fn removed_with<'a>(directory: &'a str, watched: &'a str) -> &'a str {
    if is_v3() { watched } else { directory }
}

/// The first call of a client finds out that there is no v2. A write that met a silent member with it says that it may have
/// happened, and what a test looks at is later.
pub(crate) fn let_it_find_out(client: &Client) {
    if is_v3() {
        client.keys().get("/").wait().expect("a healthy cluster");
    }
}

/// On v2, an anonymous client may do everything until that is revoked.
pub(crate) fn let_no_guest_in(root: &Oracle) {
    if !is_v3() {
        let guest = serde_json::json!({"role": "guest", "revoke": {"kv": {"read": ["/*"], "write": ["/*"]}}});
        assert_eq!(root.request_json("PUT", "/v2/auth/roles/guest", &guest).status, 200);
    }
}

/// v2 lets any client list the members; v3 requires a login.
pub(crate) fn shows_members_to_anybody() -> bool {
    !is_v3()
}

/// v3 takes a role that is removed from its users, and grants none that does not exist; v2 leaves both to the caller.
pub(crate) fn knows_the_roles_of_its_users() -> bool {
    is_v3()
}

/// v2 remembers the ids of members that were removed, so that a second removal is none that fails.
pub(crate) fn remembers_removed_members() -> bool {
    !is_v3()
}

/// Whether the members identify themselves in `/v2/stats/self`.
pub(crate) fn has_statistics() -> bool {
    !is_v3()
}
