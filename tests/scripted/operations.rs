//! Every keys call, so that a promise can be checked for each.

use std::time::Duration;

use etcd_client::keys::{DeleteOptions, GetOptions, Keys, Response, SetOptions};
use etcd_client::{Call, Client, Context, Error, Outcome, Protocol};
use etcd_test_support::Reply;

pub(crate) struct Operation {
    pub(crate) name: &'static str,
    pub(crate) effect: Effect,
    call: fn(Keys<'_>) -> Call<Response>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effect {
    Read,
    /// `tests/real_etcd/at_most_once.rs` has the plain set with default settings, whose fate depends on the protocol.
    ResentSet,
    OneShot,
}

impl Operation {
    pub(crate) fn run(&self, client: &Client) -> Result<Response, Error> {
        (self.call)(client.keys()).wait()
    }

    pub(crate) fn run_with(&self, client: &Client, context: &Context) -> Result<Response, Error> {
        (self.call)(client.keys()).context(context).wait()
    }

    /// Whether it may be sent again after it may have been acted on.
    pub(crate) fn may_resend(&self) -> bool {
        self.effect != Effect::OneShot
    }

    /// How many requests of v2 go before its own: the first refresh of a client asks for the version of etcd.
    pub(crate) fn questions(&self) -> usize {
        usize::from(self.name == "refresh")
    }

    /// What its failure says when the server may have acted on it.
    pub(crate) fn outcome_when_unknown(&self) -> Outcome {
        if self.effect == Effect::Read { Outcome::NotApplied } else { Outcome::MaybeApplied }
    }
}

/// The options of a set that may be applied twice.
pub(crate) fn resent() -> SetOptions {
    SetOptions::new().resend(true)
}

/// A write that must not be sent twice, for tests of the transport. Over v3 no read precedes it.
pub(crate) fn write_once(client: &Client, value: &str) -> Result<(), Error> {
    match client.protocol() {
        Protocol::V3 => client.kv().put("/k", value).wait().map(drop),
        _ => client.keys().create("/k", value).wait().map(drop),
    }
}

const TTL: Duration = Duration::from_secs(5);

pub(crate) const OPERATIONS: &[Operation] = &[
    Operation { name: "get", effect: Effect::Read, call: |keys| keys.get("/k") },
    Operation {
        name: "quorum get",
        effect: Effect::Read,
        call: |keys| keys.get_with("/k", &GetOptions::new().quorum(true)),
    },
    Operation { name: "set", effect: Effect::ResentSet, call: |keys| keys.set_with("/k", "v", &resent()) },
    Operation {
        name: "set with TTL",
        effect: Effect::ResentSet,
        call: |keys| keys.set_with("/k", "v", &resent().ttl(TTL)),
    },
    Operation { name: "create", effect: Effect::OneShot, call: |keys| keys.create("/k", "v") },
    Operation { name: "update", effect: Effect::OneShot, call: |keys| keys.update("/k", "v") },
    Operation {
        name: "compare-and-swap by value",
        effect: Effect::OneShot,
        call: |keys| keys.set_with("/k", "v", &SetOptions::new().prev_value("u")),
    },
    Operation {
        name: "compare-and-swap by index",
        effect: Effect::OneShot,
        call: |keys| keys.set_with("/k", "v", &SetOptions::new().prev_index(7)),
    },
    Operation {
        name: "make a directory",
        effect: Effect::OneShot,
        call: |keys| keys.set_with("/k", "", &SetOptions::new().dir(true)),
    },
    Operation {
        name: "refresh",
        effect: Effect::OneShot,
        call: |keys| keys.set_with("/k", "", &SetOptions::new().refresh(true).ttl(TTL)),
    },
    Operation { name: "delete", effect: Effect::OneShot, call: |keys| keys.delete("/k") },
    Operation {
        name: "compare-and-delete",
        effect: Effect::OneShot,
        call: |keys| keys.delete_with("/k", &DeleteOptions::new().prev_index(7)),
    },
    Operation { name: "create in order", effect: Effect::OneShot, call: |keys| keys.create_in_order("/k", "v") },
];

/// An answer that is right for every operation.
pub(crate) fn success() -> Reply {
    Reply::etcd(200, 7, r#"{"action":"get","node":{"key":"/k","value":"v","modifiedIndex":7,"createdIndex":7}}"#)
}

/// etcd's answer when the cluster did not decide in time.
pub(crate) fn timed_out() -> Reply {
    Reply::etcd(
        500,
        9,
        r#"{"errorCode":300,"message":"Raft Internal Error","cause":"etcdserver: request timed out","index":9}"#,
    )
}
