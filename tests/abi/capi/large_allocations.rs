//! Each large allocation of a call fails once: the call tells that, and the process lives.

use std::ffi::CStr;
use std::ptr::{null, null_mut};

use ::etcd_client::capi::admin::auth::*;
use ::etcd_client::capi::admin::members::*;
use ::etcd_client::capi::admin::roles::*;
use ::etcd_client::capi::border::error::*;
use ::etcd_client::capi::border::future::*;
use ::etcd_client::capi::border::strings::*;
use ::etcd_client::capi::client::config::*;
use ::etcd_client::capi::client::monitoring::*;
use ::etcd_client::capi::client::*;
use ::etcd_client::capi::keys::options::*;
use ::etcd_client::capi::keys::response::*;
use ::etcd_client::capi::keys::watcher::*;
use ::etcd_client::capi::keys::*;
use ::etcd_client::capi::status::*;
use etcd_test_support::{Reply, Request, ScriptedGrpc, ScriptedServer};

use crate::large_answers::{REFUSED, VALUE, of_v2, of_v3};
use crate::little_memory::{got, in_a_process_beside, in_little_memory, within};
use crate::raw::{self, Owned};
use crate::refusing_allocator::refusing;

/// What the calls are made with, so that nothing of it is made while there is little memory.
pub(crate) struct Given {
    pub(crate) client: Owned<etcd_client>,
    pub(crate) value: Vec<u8>,
    /// A comparison with a large value.
    compares: Owned<etcd_set_options>,
    recursive: Owned<etcd_get_options>,
}

pub(crate) type Error = *mut *mut etcd_error;

pub(crate) struct Call {
    pub(crate) name: &'static str,
    /// What it gives where there is enough memory.
    pub(crate) status: i32,
    pub(crate) run: fn(&Given, Error) -> i32,
}

const KEY: &CStr = c"/value";

/// Calls that bring a response, which is looked at as JSON and in its packed form, and freed.
macro_rules! keys {
    ($given:ident, $function:ident($($argument:expr),*), $error:ident) => {{
        let (client, mut response, mut length) = ($given.client.get(), null_mut(), 0);
        // SAFETY: everything lives for the calls.
        unsafe {
            let status = $function(client, null(), $($argument,)* &mut response, $error);
            etcd_response_json(response, &mut length);
            etcd_response_packed(response, &mut length);
            etcd_response_free(response);
            status
        }
    }};
}

/// Calls that bring an object of another kind.
macro_rules! brings {
    ($given:ident, $function:ident($($argument:expr),*), $free:ident, $error:ident) => {{
        let mut brought = null_mut();
        // SAFETY: everything lives for the calls.
        unsafe {
            let status = $function($given.client.get(), null(), $($argument,)* &mut brought, $error);
            $free(brought);
            status
        }
    }};
}

const CALLS: &[Call] = &[
    Call { name: "get", status: ETCD_OK, run: |g, e| keys!(g, etcd_keys_get(KEY.as_ptr(), null()), e) },
    Call { name: "list", status: ETCD_OK, run: |g, e| keys!(g, etcd_keys_get(c"/nodes".as_ptr(), null()), e) },
    Call {
        name: "list a tree",
        status: ETCD_OK,
        run: |g, e| keys!(g, etcd_keys_get(c"/nodes".as_ptr(), g.recursive.get()), e),
    },
    Call {
        name: "set",
        status: ETCD_OK,
        run: |g, e| keys!(g, etcd_keys_set(KEY.as_ptr(), g.value.as_ptr().cast(), g.value.len(), null()), e),
    },
    Call {
        name: "create",
        status: ETCD_OK,
        run: |g, e| keys!(g, etcd_keys_create(KEY.as_ptr(), g.value.as_ptr().cast(), g.value.len()), e),
    },
    Call {
        name: "compare and swap",
        status: ETCD_OK,
        run: |g, e| keys!(g, etcd_keys_set(KEY.as_ptr(), g.value.as_ptr().cast(), g.value.len(), g.compares.get()), e),
    },
    Call {
        name: "compare in vain",
        status: ETCD_ERR_API,
        run: |g, e| {
            let key = raw::c(REFUSED);
            keys!(g, etcd_keys_set(key.as_ptr(), g.value.as_ptr().cast(), g.value.len(), g.compares.get()), e)
        },
    },
    Call {
        name: "create in order",
        status: ETCD_OK,
        run: |g, e| {
            keys!(g, etcd_keys_create_in_order(c"/queue".as_ptr(), g.value.as_ptr().cast(), g.value.len(), null()), e)
        },
    },
    Call { name: "delete", status: ETCD_OK, run: |g, e| keys!(g, etcd_keys_delete(KEY.as_ptr(), null()), e) },
    Call {
        name: "set without waiting",
        status: ETCD_OK,
        run: |g, e| {
            let mut response = null_mut();
            // SAFETY: everything lives for the calls, and all that they give is freed.
            unsafe {
                let (value, length) = (g.value.as_ptr().cast(), g.value.len());
                let future = etcd_keys_set_async(g.client.get(), null(), KEY.as_ptr(), value, length, null());
                etcd_future_wait(future, -1);
                let status = etcd_future_take_response(future, &mut response, e);
                etcd_response_free(response);
                etcd_future_free(future);
                status
            }
        },
    },
    Call {
        name: "watch",
        status: ETCD_OK,
        run: |g, e| {
            let (mut watcher, mut response) = (null_mut(), null_mut());
            // SAFETY: everything lives for the calls, and all that they give is freed.
            unsafe {
                assert_eq!(etcd_watcher_new(g.client.get(), KEY.as_ptr(), null(), &mut watcher, null_mut()), ETCD_OK);
                let status = etcd_watcher_next(watcher, null(), &mut response, e);
                etcd_response_free(response);
                etcd_watcher_free(watcher);
                status
            }
        },
    },
    Call { name: "members", status: ETCD_OK, run: |g, e| brings!(g, etcd_members_list(), etcd_members_free, e) },
    Call { name: "users", status: ETCD_OK, run: |g, e| brings!(g, etcd_auth_user_list(), etcd_strings_free, e) },
    Call {
        name: "roles of a user",
        status: ETCD_OK,
        run: |g, e| brings!(g, etcd_auth_user_get(c"u".as_ptr()), etcd_strings_free, e),
    },
    Call { name: "roles", status: ETCD_OK, run: |g, e| brings!(g, etcd_auth_role_list(), etcd_strings_free, e) },
    Call {
        name: "permissions of a role",
        status: ETCD_OK,
        run: |g, e| {
            let mut read = null_mut();
            let status = brings!(g, etcd_auth_role_get(c"r".as_ptr(), &mut read), etcd_strings_free, e);
            // SAFETY: the list is ours, or NULL.
            unsafe { etcd_strings_free(read) };
            status
        },
    },
];

/// As `CALLS`, for what only v2 has.
const OF_V2: &[Call] = &[Call {
    name: "statistics",
    status: ETCD_OK,
    run: |g, e| {
        let (mut json, mut length) = (null_mut(), 0);
        // SAFETY: everything lives for the calls.
        unsafe {
            let status = etcd_client_stats(g.client.get(), null(), c"self".as_ptr(), &mut json, &mut length, e);
            etcd_string_free(json);
            status
        }
    },
}];

pub(crate) fn given(endpoint: &str, protocol: i32) -> Given {
    given_with(raw::config(&[endpoint]), protocol)
}

fn given_with(config: Owned<etcd_config>, protocol: i32) -> Given {
    let value = b"some text\n".repeat(VALUE / 10);
    let compares = Owned::new(etcd_set_options_new(), etcd_set_options_free);
    let recursive = Owned::new(etcd_get_options_new(), etcd_get_options_free);
    // SAFETY: the objects are alive.
    unsafe {
        assert_eq!(etcd_config_set_protocol(config.get(), protocol), ETCD_OK);
        assert_eq!(etcd_config_set_request_timeout_ms(config.get(), 60_000), ETCD_OK);
        assert_eq!(etcd_set_options_set_prev_value(compares.get(), value.as_ptr().cast(), value.len()), ETCD_OK);
        assert_eq!(etcd_get_options_set_recursive(recursive.get(), 1), ETCD_OK);
    }
    Given { client: raw::client_of(&config), value, compares, recursive }
}

/// Every second one fails together with all that follow it.
pub(crate) fn each_large_allocation_fails_once(given: &Given, call: &Call) {
    // Shown where the process ends without another word.
    eprintln!("{}", call.name);
    let mut refused = 0;
    for number in 0.. {
        let numbers = number..if number % 2 == 1 { usize::MAX } else { number + 1 };
        let mut error = null_mut();
        let (status, was_refused) = refusing(numbers, || (call.run)(given, &mut error));
        // SAFETY: the error is ours, or NULL.
        let message = raw::text(unsafe { etcd_error_message(error) });
        // SAFETY: as above.
        unsafe { etcd_error_free(error) };
        let what = format!("{} without its large allocation {number}: {status}, {message:?}", call.name);
        if !was_refused {
            assert_eq!(status, call.status, "{what}");
            break;
        }
        assert!([call.status, ETCD_ERR_NO_MEMORY].contains(&status), "{what}");
        refused += usize::from(status == ETCD_ERR_NO_MEMORY);
    }
    assert!(refused > 0, "{} has no large allocation", call.name);
}

#[test]
fn a_call_over_v3_lives_without_any_of_its_large_allocations() {
    let server = || {
        let server = ScriptedGrpc::by(of_v3);
        let endpoint = server.endpoint();
        (server, endpoint)
    };
    in_a_process_beside(
        server,
        "large_allocations::a_call_over_v3_lives_without_any_of_its_large_allocations",
        |endpoint| {
            let given = given(endpoint, ETCD_PROTOCOL_V3);
            CALLS.iter().for_each(|call| each_large_allocation_fails_once(&given, call));
        },
    );
}

#[test]
fn a_call_over_v2_lives_without_any_of_its_large_allocations() {
    let server = || {
        let server = ScriptedServer::by(of_v2);
        let endpoint = server.endpoint();
        (server, endpoint)
    };
    in_a_process_beside(
        server,
        "large_allocations::a_call_over_v2_lives_without_any_of_its_large_allocations",
        |endpoint| {
            // reqwest's buffer relies on room that was there a moment before, so the next test has a true limit.
            let (config, name, value) = (raw::config(&[endpoint]), c"v2_transport", c"hyper");
            // SAFETY: the configuration is alive.
            let status =
                unsafe { settings::etcd_config_set(config.get(), name.as_ptr(), value.as_ptr(), 5, null_mut()) };
            assert_eq!(status, ETCD_OK);
            let given = given_with(config, ETCD_PROTOCOL_V2);
            CALLS.iter().chain(OF_V2).for_each(|call| each_large_allocation_fails_once(&given, call));
        },
    );
}

#[test]
fn a_call_on_reqwest_lives_however_little_room_there_is_for_its_buffer() {
    let name = "large_allocations::a_call_on_reqwest_lives_however_little_room_there_is_for_its_buffer";
    let answer = |_: &Request| {
        let body = format!(r#"{{"action":"get","node":{{"key":"/value","value":"{}"}}}}"#, "x".repeat(1 << 20));
        Reply::etcd(200, 1, "").chunks([body])
    };
    in_little_memory(name, answer, |endpoint| {
        for is_connected in [false, true] {
            let status_within = |bytes| {
                let given = given(endpoint, ETCD_PROTOCOL_V2);
                let get = || got(|error| (CALLS[0].run)(&given, error)).status;
                assert!(!is_connected || get() == ETCD_OK);
                within(bytes, get)
            };
            let mut statuses = (192 << 10..64 << 20).step_by(128 << 10).map(status_within);
            assert_eq!(statuses.next(), Some(ETCD_ERR_NO_MEMORY));
            assert_eq!(statuses.find(|status| *status != ETCD_ERR_NO_MEMORY), Some(ETCD_OK));
        }
    });
}
