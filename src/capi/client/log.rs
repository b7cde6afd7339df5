//! The log of a client: its levels, where its messages go, and their language.

use std::ffi::{c_char, c_void};
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::config::etcd_config;
use crate::api::LogLevel as Level;
use crate::api::raw::callback::target::HostQueue;
use crate::api::raw::faults::Site;
use crate::api::raw::{Config, Error, Language, Log, Sink, callback, faults};
use crate::capi::border::error::etcd_language;
use crate::capi::border::guard::change;
use crate::capi::border::queue;
use crate::capi::border::queue::{UserData, etcd_drop_fn, etcd_queue};
use crate::capi::status::etcd_status;
use crate::ffi::{process, strings};

/// An application that does not poll must not run out of memory by its log.
const MAX_QUEUED: usize = 1000;

/// A log level, from ETCD_LOG_ERROR to ETCD_LOG_DEBUG. Each level includes the ones before it.
pub type etcd_log_level = i32;

/// Logs operations that the library could not perform.
pub const ETCD_LOG_ERROR: etcd_log_level = 1;
/// Logs when an endpoint, the cluster, a mirror or a registration begins to fail, and when a session or lock is lost.
pub const ETCD_LOG_WARN: etcd_log_level = 2;
/// Logs when a failure ends, with the number of its repeats, and changes to the endpoints.
pub const ETCD_LOG_INFO: etcd_log_level = 3;
/// Logs every attempt and its failure, without credentials. An attempt over v2 is a cURL command.
pub const ETCD_LOG_DEBUG: etcd_log_level = 4;

/// Receives a log message: one line of UTF-8 without credentials, valid only during the callback. Runs on the calling
/// thread or on a library thread. Blocking calls inside it return ETCD_ERR_WOULD_DEADLOCK.
pub type etcd_log_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, level: etcd_log_level, message: *const c_char)>;

/// Sends log messages up to `level` to `fn`, with `user_data`. A NULL fn disables logging. `drop` may be NULL. It is
/// called exactly once with user_data, when neither this configuration nor a client created from it can log any more,
/// or when this call fails. The library never writes to stdout or stderr.
///
/// `fn` runs inside the calls, so it delays all calls and renewals of its client. If it is slow, queue the messages.
///
/// While a failure lasts, its warning is repeated every 5 minutes, and when the cause changes. Something that keeps
/// failing and recovering gets at most 5 warnings a minute. An endpoint is reported as "good again" only when the
/// client next uses it.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the level is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_log(
    config: *mut etcd_config,
    level: etcd_log_level,
    r#fn: etcd_log_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    etcd_config_set_log_on_queue(config, level, ptr::null_mut(), r#fn, user_data, drop)
}

/// Like etcd_config_set_log, but `fn` runs in etcd_queue_poll, for a language that the library's threads cannot call.
/// `drop` can still run on any thread. A NULL queue means etcd_config_set_log.
///
/// At most 1000 messages wait in the queue. Further ones are discarded, and a warning before the next one that fits
/// gives their number. Nothing is logged after the queue was freed, or in a child that has inherited it.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the level is unknown.
/// ETCD_ERR_FORKED: the queue was created before fork().
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_log_on_queue(
    config: *mut etcd_config,
    level: etcd_log_level,
    queue: *mut etcd_queue,
    r#fn: etcd_log_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    // Created first, so that `drop` is called on every path.
    let user_data = UserData::new(user_data, drop);
    let body = |config: &mut Config| {
        let unknown = || Error::invalid_argument("level", format_args!("{level} is not a log level"));
        let level = Level::from_number(level).ok_or_else(unknown)?;
        config.log = match (r#fn, queue::optional(queue)?) {
            (None, _) => Log::default(),
            (Some(function), None) => Log::new(level, sink(function, user_data)),
            (Some(function), Some(queue)) => Log::new(level, queued(sink(function, user_data), queue)),
        };
        Ok(())
    };
    change(config, body)
}

/// Sets the language in whose words log messages give advice; see etcd_error_message_in. Default: ETCD_LANGUAGE_C.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the language is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_log_language(
    config: *mut etcd_config,
    language: etcd_language,
) -> etcd_status {
    change(config, |config: &mut Config| {
        let unknown = || Error::invalid_argument("language", format_args!("{language} is not a language"));
        config.log_language = Language::from_number(language).ok_or_else(unknown)?;
        Ok(())
    })
}

type LogFunction = unsafe extern "C" fn(user_data: *mut c_void, level: etcd_log_level, message: *const c_char);

fn sink(function: LogFunction, user_data: UserData) -> Sink {
    Arc::new(move |level, message| {
        faults::here(Site::Log, message.as_bytes());
        let message = strings::c_string(message);
        // SAFETY: the application registered the function with this user data, which this closure keeps alive.
        callback::inside(|| unsafe { function(user_data.pointer(), level as i32, message.as_ptr()) });
    })
}

fn queued(sink: Sink, queue: Arc<HostQueue>) -> Sink {
    let (creator, discarded) = (process::id(), AtomicUsize::new(0));
    // Each waiting message holds a reference to this, so that it counts them.
    let waiting = Arc::new(sink);
    Arc::new(move |level, message| {
        if process::id() != creator || Arc::strong_count(&waiting) > MAX_QUEUED {
            discarded.fetch_add(1, Ordering::Relaxed);
            return;
        }
        let (sink, message, missed) = (waiting.clone(), message.to_owned(), discarded.swap(0, Ordering::Relaxed));
        let deliver = move || {
            if missed > 0 {
                sink(Level::Warn, &format!("{missed} log messages were discarded; poll their queue more often"));
            }
            sink(level, &message);
        };
        drop(queue.push(Box::new(move || callback::call(deliver))));
    })
}
