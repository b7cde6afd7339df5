//! The dialer, with which the application opens the client's connections itself.

use std::ffi::{c_char, c_void};
use std::sync::Arc;

use super::config::etcd_config;
use crate::api::raw::{Address, Dial, DialFailure, Dialed, one_line};
use crate::capi::border::context::etcd_context;
use crate::capi::border::guard;
use crate::capi::border::queue::{UserData, etcd_drop_fn};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Object;
use crate::ffi::{handle, panics, socket, strings};

const MESSAGE_SIZE: usize = 1024;

/// Opens one connection to `host` and `port`. The host is a name or an address, without brackets. For a unix or unixs
/// endpoint it is the path, and the port is -1. All pointers but user_data are borrowed until the function returns, and
/// are never NULL.
///
/// It returns a connected stream socket, blocking or not: a descriptor, or a SOCKET on Windows. That may be one end of
/// a socket pair. The library then owns the socket, sets its options and closes it. To fail, the function returns -1 or
/// another negative int32_t, and writes the reason to `message` as UTF-8 of at most `message_size` bytes with its NUL.
/// The endpoint then fails with ETCD_ERR_CONNECT and that text, which should hold no secrets. etcd_error_system_code has
/// the number.
///
/// `tls` is true for an https or unixs endpoint. The library then runs TLS over the socket, unless the function sets
/// `*did_tls` to true. In that case the library reads and writes plain text, which the application encrypts and relays.
/// The application must verify the server, and offer only `protocol` by ALPN, which is "h2" or "http/1.1".
///
/// The function may block. `context` ends with the connect timeout, or earlier if the library no longer waits, as when
/// the client closes; etcd_context_wait works here. A dial can outlast the call that has caused it, and a later call
/// then gets its socket. A socket that comes too late is closed. The function must not wait for a call of the same
/// client, throw or longjmp.
pub type etcd_dial_fn = Option<
    unsafe extern "C" fn(
        user_data: *mut c_void,
        context: *const etcd_context,
        host: *const c_char,
        port: i32,
        tls: bool,
        protocol: *const c_char,
        did_tls: *mut bool,
        message: *mut c_char,
        message_size: usize,
    ) -> i64,
>;

/// Makes `fn` open every connection of the client, over v2 and v3: for a tunnel, SOCKS, or another TLS library. The
/// client then resolves no host names and uses no proxy. Discovery by SRV records still asks DNS. A NULL `fn` removes
/// the dialer. Default: none.
///
/// Each call of `fn` has a thread of the library, which blocks all signals but those of a crash. A client runs at most
/// 64 at once, and at most 16 for one endpoint; further connections wait. While `fn` blocks, deadlines and timeouts
/// hold, and other calls and sessions go on. etcd_client_close and etcd_client_free do not wait for it, so release
/// user_data in `drop`.
///
/// `drop` may be NULL. It is called exactly once with user_data, on any thread: when neither this configuration nor a
/// client created from it can call `fn` any more and every call of `fn` has returned, or when this call fails.
///
/// If `fn` does TLS itself, the client's TLS settings do not apply. A write that fails after the application's relay
/// has accepted it has the outcome ETCD_MAYBE_APPLIED.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_dialer(
    config: *mut etcd_config,
    r#fn: etcd_dial_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    guard::set(config, |config| config.dialer = dialer(r#fn, user_data))
}

fn dialer(function: etcd_dial_fn, user_data: UserData) -> Option<Dial> {
    let function = function?;
    Some(Arc::new(move |context, origin, alpn| {
        let (host, port) = match &origin.address {
            Address::Tcp { host, port } => (strings::c_string(host), i32::from(*port)),
            Address::Unix { path } => (strings::c_string(path), -1),
        };
        let (context, protocol) = (Object::borrowed::<etcd_context>(context.clone()), strings::c_string(alpn.name()));
        let (mut did_tls, mut message) = (false, [0u8; MESSAGE_SIZE]);
        // SAFETY: the application registered the function with this user data, and the arguments outlive the call.
        let returned = panics::as_the_host(|| unsafe {
            function(
                user_data.pointer(),
                handle::inside(&context),
                host.as_ptr(),
                port,
                origin.scheme.is_encrypted(),
                protocol.as_ptr(),
                &raw mut did_tls,
                message.as_mut_ptr().cast(),
                MESSAGE_SIZE,
            )
        });
        let failed = |_| DialFailure { why: failure(&message), code: i32::try_from(returned).unwrap_or(-1) };
        let number = u64::try_from(returned).map_err(failed)?;
        // SAFETY: the header says that the library owns the socket that the function returns.
        let socket = unsafe { socket::take(number) }.map_err(|error| {
            format!("the dialer returned {number}, which is not a socket ({error}); return a connected socket or -1")
        })?;
        Ok(Dialed { socket, did_tls })
    }))
}

fn failure(message: &[u8]) -> String {
    let text = String::from_utf8_lossy(message.split(|byte| *byte == 0).next().unwrap_or_default());
    match text.trim() {
        "" => "the dialer failed without a message".to_owned(),
        text => format!("the dialer failed: {}", one_line(text)),
    }
}
