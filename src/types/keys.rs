//! The operations of the keys API and their options, independent of the protocol.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::common::error::{Effect, Error, Result};
use crate::common::memory;

/// Names `prev_value` in out-of-memory errors.
pub const PREV_VALUE_LABEL: &str = "a value to compare with";

/// Whether a key must exist before it is set.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum PrevExist {
    /// The key may exist or not.
    #[default]
    Ignore,
    /// The key must exist.
    Exist,
    /// The key must not exist.
    NoExist,
}

/// The settings shared by all keys calls of a client.
#[derive(Debug, Clone)]
pub struct KeysSettings {
    /// Encoded and canonical.
    pub prefix: String,
    /// The prefix of the tree in v3's flat key space: empty, or like `/a/b`. Unused on v2.
    pub root: String,
    /// The default for `GetOptions::quorum`.
    pub quorum_reads: bool,
    /// The default for `SetOptions::resend`.
    pub resend_sets: bool,
    /// Whether a watcher over v3 reports a new key as `set`.
    pub new_keys_as_set: bool,
}

impl Default for KeysSettings {
    fn default() -> KeysSettings {
        KeysSettings {
            prefix: "/v2/keys".into(),
            root: String::new(),
            quorum_reads: true,
            resend_sets: false,
            new_keys_as_set: false,
        }
    }
}

#[derive(Debug, Clone, Copy, Default)]
pub struct GetOptions {
    pub recursive: bool,
    pub sort: bool,
    /// None uses the client's setting.
    pub quorum: Option<bool>,
    /// Whether the get does without the TTLs that would cost requests.
    pub no_ttls: bool,
}

#[derive(Debug, Clone, Default)]
pub struct SetOptions {
    pub prev_value: Option<Vec<u8>>,
    /// 0 means no comparison, as in Go: etcd's indexes start at 1.
    pub prev_index: u64,
    pub prev_exist: PrevExist,
    pub ttl: Option<Ttl>,
    pub refresh: bool,
    pub dir: bool,
    pub no_value_on_success: bool,
    /// Whether a plain set may be sent again. None uses the client's setting.
    pub resend: Option<bool>,
}

#[derive(Debug, Clone, Default)]
pub struct DeleteOptions {
    pub prev_value: Option<Vec<u8>>,
    pub prev_index: u64,
    pub recursive: bool,
    pub dir: bool,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct CreateInOrderOptions {
    pub ttl: Option<Ttl>,
    pub dir: bool,
}

/// A time to live in whole seconds, at least one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ttl(u64);

impl Ttl {
    /// Rounds up. Go rounds down, so 500 ms becomes 0, which the server treats as "expires now".
    pub fn from_ms(ms: i64) -> Result<Ttl> {
        // etcd counts nanoseconds since 1970 in 64 bits. An expiry after the year 2262 overflows, and the key can
        // expire immediately.
        const MAX_SECONDS: u64 = 200 * 365 * 24 * 3600;
        match u64::try_from(ms) {
            Ok(ms) if ms > 0 && ms.div_ceil(1000) <= MAX_SECONDS => Ok(Ttl(ms.div_ceil(1000))),
            Ok(ms) if ms > 0 => Err(Error::invalid_argument(
                "ms",
                format_args!(
                    "{ms} is more than the 200 years that etcd can be trusted to count; leave the TTL unset for none"
                ),
            )),
            _ => Err(Error::invalid_argument("ms", format_args!("{ms} is not positive; leave the TTL unset for none"))),
        }
    }

    pub fn seconds(self) -> u64 {
        self.0
    }
}

#[derive(Debug, Clone, Copy)]
pub enum Operation<'a> {
    Get {
        key: &'a str,
        options: &'a GetOptions,
    },
    /// The value may be any bytes, but v2 accepts only text.
    Set {
        key: &'a str,
        value: &'a [u8],
        options: &'a SetOptions,
    },
    CreateInOrder {
        dir: &'a str,
        value: &'a [u8],
        options: &'a CreateInOrderOptions,
    },
    Delete {
        key: &'a str,
        options: &'a DeleteOptions,
    },
}

/// An operation that owns its arguments, so that it can outlive the caller.
#[derive(Debug, Clone)]
pub enum OwnedOperation {
    Get { key: String, options: GetOptions },
    Set { key: String, value: Vec<u8>, options: SetOptions },
    CreateInOrder { dir: String, value: Vec<u8>, options: CreateInOrderOptions },
    Delete { key: String, options: DeleteOptions },
}

impl OwnedOperation {
    pub fn key(&self) -> &str {
        match self {
            OwnedOperation::Get { key, .. } | OwnedOperation::Set { key, .. } | OwnedOperation::Delete { key, .. } => {
                key
            }
            OwnedOperation::CreateInOrder { dir, .. } => dir,
        }
    }

    pub fn wants_ttls(&self) -> bool {
        !matches!(self, OwnedOperation::Get { options, .. } if options.no_ttls)
    }

    /// The value to write and the value to compare with.
    fn values(&self) -> (&[u8], Option<&Vec<u8>>) {
        match self {
            OwnedOperation::Get { .. } => (b"", None),
            OwnedOperation::Set { value, options, .. } => (value, options.prev_value.as_ref()),
            OwnedOperation::CreateInOrder { value, .. } => (value, None),
            OwnedOperation::Delete { options, .. } => (b"", options.prev_value.as_ref()),
        }
    }

    /// The total size of the key and the values in bytes.
    pub fn length(&self) -> usize {
        let (value, prev_value) = self.values();
        self.key().len().saturating_add(value.len()).saturating_add(prev_value.map_or(0, Vec::len))
    }

    /// Whether the values are UTF-8, as v2 requires.
    pub fn is_text(&self) -> bool {
        let (value, prev_value) = self.values();
        std::str::from_utf8(value).is_ok() && prev_value.is_none_or(|value| std::str::from_utf8(value).is_ok())
    }

    /// The value to write, shared between requests without copying.
    pub fn value(self: &Arc<Self>) -> Bytes {
        struct Value(Arc<OwnedOperation>);
        impl AsRef<[u8]> for Value {
            fn as_ref(&self) -> &[u8] {
                self.0.values().0
            }
        }
        Bytes::from_owner(Value(self.clone()))
    }

    pub fn borrowed(&self) -> Operation<'_> {
        match self {
            OwnedOperation::Get { key, options } => Operation::Get { key, options },
            OwnedOperation::Set { key, value, options } => Operation::Set { key, value, options },
            OwnedOperation::CreateInOrder { dir, value, options } => Operation::CreateInOrder { dir, value, options },
            OwnedOperation::Delete { key, options } => Operation::Delete { key, options },
        }
    }
}

impl Operation<'_> {
    /// Copies the arguments. Fails if memory runs out.
    pub fn try_to_owned(&self) -> Result<OwnedOperation> {
        let copy_key = |key: &str| memory::copy(key, "a key");
        let copy_value = |value: &[u8]| memory::copy_bytes(value, "a value");
        let copy_prev_value = |value: &Option<Vec<u8>>| {
            value.as_deref().map(|value| memory::copy_bytes(value, PREV_VALUE_LABEL)).transpose()
        };
        Ok(match *self {
            Operation::Get { key, options } => OwnedOperation::Get { key: copy_key(key)?, options: *options },
            Operation::Set { key, value, options } => {
                let options = SetOptions { prev_value: copy_prev_value(&options.prev_value)?, ..*options };
                OwnedOperation::Set { key: copy_key(key)?, value: copy_value(value)?, options }
            }
            Operation::CreateInOrder { dir, value, options } => {
                OwnedOperation::CreateInOrder { dir: copy_key(dir)?, value: copy_value(value)?, options: *options }
            }
            Operation::Delete { key, options } => {
                let options = DeleteOptions { prev_value: copy_prev_value(&options.prev_value)?, ..*options };
                OwnedOperation::Delete { key: copy_key(key)?, options }
            }
        })
    }

    pub fn is_write(&self) -> bool {
        !matches!(self, Operation::Get { .. })
    }

    /// The only write that may be applied twice is a plain set, if the application asks for that. Go also resends
    /// compare-and-swap, update and in-order create, which causes false 101 errors and duplicate queue entries.
    pub fn effect(&self, settings: &KeysSettings) -> Effect {
        match self {
            Operation::Get { .. } => Effect::Read,
            Operation::Set { options, .. } if options.is_plain() && options.resend.unwrap_or(settings.resend_sets) => {
                Effect::IdempotentWrite
            }
            Operation::Set { .. } | Operation::CreateInOrder { .. } | Operation::Delete { .. } => Effect::OneShotWrite,
        }
    }
}

impl SetOptions {
    /// Whether it sets a file whatever is there.
    pub fn is_plain(&self) -> bool {
        let unconditional = self.prev_value.is_none() && self.prev_index == 0 && self.prev_exist == PrevExist::Ignore;
        unconditional && !self.dir && !self.refresh
    }
}

/// After this much silence, the watcher checks whether the member is alive.
pub const DEFAULT_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WatchOptions {
    /// 0 means from now on.
    pub after_index: u64,
    /// How many events of the index after `after_index` to leave out.
    pub skip: u64,
    pub recursive: bool,
    /// Whether to deliver the full state when the history is lost.
    pub resync: bool,
    /// Whether the watch counts as accepted only once it has the first events of its history, if there are any.
    pub awaits_history: bool,
    /// Whether to receive many events per response. Go receives one.
    pub stream: bool,
    /// How long a member may be silent before a liveness check. None disables the check, as in Go.
    pub idle_timeout: Option<Duration>,
    /// How long the watch stays open for the next watcher, if the application has said so.
    pub linger: Option<Duration>,
}

impl Default for WatchOptions {
    fn default() -> WatchOptions {
        let idle_timeout = Some(DEFAULT_IDLE_TIMEOUT);
        WatchOptions {
            after_index: 0,
            skip: 0,
            recursive: false,
            resync: false,
            awaits_history: false,
            stream: true,
            idle_timeout,
            linger: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ttl_is_rounded_up_to_whole_seconds_and_never_zero() {
        for (ms, seconds) in [(1, 1), (500, 1), (1000, 1), (1001, 2), (6_307_200_000_000, 6_307_200_000)] {
            assert_eq!(Ttl::from_ms(ms).expect("positive").seconds(), seconds);
        }
        for ms in [0, -1, i64::MIN, 6_307_200_000_001, i64::MAX] {
            assert!(Ttl::from_ms(ms).is_err());
        }
    }

    #[test]
    fn only_the_plain_set_may_be_sent_twice() {
        let settings = KeysSettings { resend_sets: true, ..KeysSettings::default() };
        let effect =
            |options: SetOptions| Operation::Set { key: "k", value: b"v", options: &options }.effect(&settings);
        let ttl = Ttl::from_ms(1000).ok();
        assert_eq!(
            effect(SetOptions { ttl, no_value_on_success: true, ..SetOptions::default() }),
            Effect::IdempotentWrite
        );
        for one_shot in [
            SetOptions { prev_value: Some("v".into()), ..SetOptions::default() },
            SetOptions { prev_index: 1, ..SetOptions::default() },
            SetOptions { prev_exist: PrevExist::Exist, ..SetOptions::default() },
            SetOptions { prev_exist: PrevExist::NoExist, ..SetOptions::default() },
            SetOptions { dir: true, ..SetOptions::default() },
            SetOptions { refresh: true, ..SetOptions::default() },
            SetOptions { resend: Some(false), ..SetOptions::default() },
        ] {
            assert_eq!(effect(one_shot), Effect::OneShotWrite);
        }
    }

    #[test]
    fn the_settings_decide_for_a_set_that_does_not_say_whether_it_may_be_sent_twice() {
        let settings = KeysSettings::default();
        let effect = |resend| {
            let options = SetOptions { resend, ..SetOptions::default() };
            Operation::Set { key: "k", value: b"v", options: &options }.effect(&settings)
        };
        assert_eq!(effect(None), Effect::OneShotWrite);
        assert_eq!(effect(Some(true)), Effect::IdempotentWrite);
    }
}
