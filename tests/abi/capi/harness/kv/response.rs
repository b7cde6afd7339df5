use std::ffi::c_char;

use ::etcd_client::capi::border::key_value::*;
use ::etcd_client::capi::kv::response::*;

/// A response, copied out of its object, which is freed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KvResponse {
    pub revision: i64,
    pub succeeded: bool,
    pub kvs: Vec<KeyValue>,
    pub count: i64,
    pub more: bool,
    pub parts: Vec<KvResponse>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KeyValue {
    pub key: Vec<u8>,
    pub value: Vec<u8>,
    pub version: i64,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub lease: i64,
}

impl KvResponse {
    pub(crate) fn take(response: *mut etcd_kv_response) -> KvResponse {
        let copy = KvResponse::read(response);
        // SAFETY: the response is ours and not used again.
        unsafe { etcd_kv_response_free(response) };
        copy
    }

    fn read(response: *const etcd_kv_response) -> KvResponse {
        assert!(!response.is_null(), "no response");
        // SAFETY: the response is alive.
        unsafe {
            let (len, part_count) = (etcd_kv_response_len(response), etcd_kv_response_part_count(response));
            assert!(etcd_kv_response_get(response, len).is_null(), "a key-value past the end");
            assert!(etcd_kv_response_part(response, part_count).is_null(), "a part past the end");
            KvResponse {
                revision: etcd_kv_response_revision(response),
                succeeded: etcd_kv_response_succeeded(response),
                kvs: (0..len)
                    .map(|index| KeyValue::read(etcd_kv_response_get(response, index)).expect("a key-value"))
                    .collect(),
                count: etcd_kv_response_count(response),
                more: etcd_kv_response_more(response),
                parts: (0..part_count).map(|index| KvResponse::read(etcd_kv_response_part(response, index))).collect(),
            }
        }
    }

    /// The only key-value.
    #[track_caller]
    pub fn kv(&self) -> &KeyValue {
        assert_eq!(self.kvs.len(), 1, "one key-value");
        &self.kvs[0]
    }

    /// The value of the only key-value, as text.
    #[track_caller]
    pub fn value(&self) -> &str {
        std::str::from_utf8(&self.kv().value).expect("UTF-8")
    }

    /// The keys in the response's order, with other bytes than printable ASCII escaped.
    pub fn keys(&self) -> Vec<String> {
        self.kvs.iter().map(|kv| kv.key.escape_ascii().to_string()).collect()
    }
}

impl KeyValue {
    pub(crate) fn read(kv: *const etcd_kv) -> Option<KeyValue> {
        if kv.is_null() {
            return None;
        }
        let bytes = |read: unsafe extern "C" fn(*const etcd_kv, *mut usize) -> *const c_char| {
            let mut len = 0;
            // SAFETY: the key-value is alive, and the library says how many bytes there are.
            let bytes = unsafe { std::slice::from_raw_parts(read(kv, &mut len).cast::<u8>(), len + 1) };
            assert_eq!(bytes[len], 0, "bytes end with a NUL");
            bytes[..len].to_vec()
        };
        // SAFETY: the key-value is alive.
        unsafe {
            Some(KeyValue {
                key: bytes(etcd_kv_key),
                value: bytes(etcd_kv_value),
                version: etcd_kv_version(kv),
                create_revision: etcd_kv_create_revision(kv),
                mod_revision: etcd_kv_mod_revision(kv),
                lease: etcd_kv_lease(kv),
            })
        }
    }
}
