//! The error as a Rust program reads it.

use std::fmt;

use super::api_code::ApiCode;
use super::key_value::KeyValue;
use crate::client::settings;
use crate::cluster::retry::is_transient;
use crate::common::error::{Error as RawError, Outcome};
use crate::common::language::Language;
use crate::common::status::Status;

/// The result of a call.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// Why a call has failed. It displays as one line that says what happened and what to do next, without any secret. The
/// wording may change, so a program decides by [`kind`](Error::kind) and [`outcome`](Error::outcome).
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::PutOptions;
/// use etcd_client::{ErrorKind, Outcome};
///
/// let if_missing = PutOptions::new().prev_revision(0);
/// client.kv().put_with("owner", "ann", &if_missing).wait()?;
/// let error = client.kv().put_with("owner", "bob", &if_missing).wait().unwrap_err();
/// assert_eq!(error.kind(), ErrorKind::Condition);
/// assert_eq!(error.outcome(), Outcome::NotApplied);
/// assert_eq!(error.kv().unwrap().value(), b"ann");
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone)]
pub struct Error(pub(crate) RawError);

impl Error {
    /// What has failed.
    pub fn kind(&self) -> ErrorKind {
        ErrorKind::of(self.0.status())
    }

    /// Whether a write was applied. For a read it is [`Outcome::NotApplied`].
    pub fn outcome(&self) -> Outcome {
        self.0.outcome()
    }

    /// The failure of each endpoint that was tried, in that order.
    pub fn list(&self) -> impl ExactSizeIterator<Item = Error> {
        self.0.list().iter().cloned().map(Error)
    }

    /// The setting whose value was refused, by its name for [`Config::set`](super::Config::set).
    pub fn setting(&self) -> Option<&str> {
        self.0.argument().filter(|argument| settings::names().contains(argument))
    }

    /// The URL of the endpoint that has failed, without credentials. `None` if the error concerns none or several.
    pub fn endpoint(&self) -> Option<&str> {
        self.0.endpoint()
    }

    /// The HTTP status of the response.
    pub fn http_status(&self) -> Option<u16> {
        Some(self.0.http_status()).filter(|status| *status != 0)
    }

    /// The gRPC status of etcd's refusal. It can differ between versions of etcd; [`api_code`](Error::api_code) does not.
    pub fn grpc_code(&self) -> Option<u32> {
        Some(self.0.grpc_code()).filter(|code| *code != 0)
    }

    /// The number with which the operating system has failed or broken the connection.
    pub fn system_code(&self) -> Option<i32> {
        Some(self.0.system_code()).filter(|code| *code != 0)
    }

    /// Why etcd has refused the request.
    pub fn api_code(&self) -> Option<ApiCode> {
        Some(self.0.server()?.code).filter(|code| *code != 0).map(ApiCode::from)
    }

    /// etcd's own message, such as "Compare failed".
    pub fn api_message(&self) -> Option<&str> {
        Some(self.0.server()?.message.as_str()).filter(|message| !message.is_empty())
    }

    /// The cause that etcd has reported, such as the missing key.
    pub fn api_cause(&self) -> Option<&str> {
        Some(self.0.server()?.cause.as_str()).filter(|cause| !cause.is_empty())
    }

    /// The index or revision of etcd's store when it refused the request.
    pub fn api_index(&self) -> Option<u64> {
        Some(self.0.server()?.index).filter(|index| *index != 0)
    }

    /// The key's current state after [`ErrorKind::Condition`], and the holder's after [`ErrorKind::Locked`]. `None` if
    /// the key does not exist.
    pub fn kv(&self) -> Option<KeyValue> {
        self.0.key_value().map(|found| KeyValue::new(&found.buffer, found.entry))
    }

    /// How many keys `put_many` has written, from the start of its list.
    pub fn written_count(&self) -> usize {
        self.0.written().certainly
    }

    /// How many keys after those of [`written_count`](Error::written_count) may have been written: all of them, or none.
    pub fn maybe_written_count(&self) -> usize {
        self.0.written().maybe
    }

    /// Whether the keys API has not found the key. In the v3 API, a missing key is no error.
    pub fn is_key_not_found(&self) -> bool {
        self.0.is_key_not_found()
    }

    /// Whether etcd's auth API has not found the user.
    pub fn is_user_not_found(&self) -> bool {
        self.0.is_user_not_found()
    }

    /// Whether etcd's auth API has not found the role.
    pub fn is_role_not_found(&self) -> bool {
        self.0.is_role_not_found()
    }

    /// Whether no endpoint gave a usable response, for any reason but the call's deadline.
    pub fn is_unreachable(&self) -> bool {
        self.0.status().is_unreachable()
    }

    /// Whether waiting can cure this error of a watcher, so that the program should read again. It does not tell whether
    /// a write may be repeated: see [`outcome`](Error::outcome).
    pub fn is_transient(&self) -> bool {
        is_transient(&self.0)
    }

    /// The line that the error displays as, with its advice in these words.
    pub fn message_in(&self, wording: Wording) -> String {
        wording.language().translate(&self.0.message_with_outcome()).into_owned()
    }

    pub(crate) fn into_raw(self) -> RawError {
        self.0
    }
}

/// The words in which errors and the log give advice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Wording {
    /// The names of this crate, such as `Config::ca_file`.
    #[default]
    Rust,
    /// The flags and commands of `etcdc`, such as `--cacert`.
    Etcdc,
}

impl Wording {
    pub(super) fn language(self) -> Language {
        match self {
            Wording::Rust => Language::Rust,
            Wording::Etcdc => Language::Etcdc,
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message_in(Wording::Rust))
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Error")
            .field("kind", &self.kind())
            .field("outcome", &self.outcome())
            .field("message", &self.to_string())
            .finish_non_exhaustive()
    }
}

impl std::error::Error for Error {}

/// What has failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ErrorKind {
    /// An argument is not valid.
    InvalidArgument,
    /// The client was closed.
    Closed,
    /// A blocking call inside a callback of the library would deadlock.
    WouldDeadlock,
    /// The object was made before fork(); make a new one in the child.
    Forked,
    /// Another call of this kind is running on the same object.
    Busy,
    /// A mirror has not got its first state yet.
    NotReady,
    /// This version, server or system does not support it.
    Unsupported,
    /// The context was cancelled.
    Canceled,
    /// The call's time has run out.
    DeadlineExceeded,
    /// No endpoint answered; [`Error::list`] says why.
    Cluster,
    /// The list of endpoints is empty.
    NoEndpoints,
    /// No endpoint of the leader could be found.
    NoLeaderEndpoint,
    /// The server does not serve the API that the client speaks.
    ApiNotServed,
    /// The connection could not be made.
    Connect,
    /// The host name could not be resolved.
    Dns,
    /// TLS failed, or its certificates cannot be used.
    Tls,
    /// The connection broke.
    Io,
    /// The endpoint did not answer in the time that this attempt had.
    Timeout,
    /// The endpoint answered with a server error.
    HttpStatus,
    /// The etcd member has no leader.
    NoLeader,
    /// The endpoint redirected too often.
    TooManyRedirects,
    /// A redirect cannot or must not be followed.
    BadRedirect,
    /// etcd refused the request; [`Error::api_code`] says why.
    Api,
    /// etcd's auth API refused the request.
    Auth,
    /// etcd's members API refused the request.
    Members,
    /// The answer makes no sense; the endpoint is probably not etcd.
    InvalidResponse,
    /// The answer's body is empty.
    EmptyBody,
    /// The answer is larger than the limit.
    TooLarge,
    /// A guarded write found another state and changed nothing.
    Condition,
    /// Somebody else holds the lock.
    Locked,
    /// The session has ended, or the lock is no longer held.
    LeaseLost,
    /// There is not enough memory for a size that the caller or an answer asked for.
    NoMemory,
    /// A bug in the library was caught; the client is not usable any more.
    Panic,
    /// An internal error of the library.
    Internal,
}

impl ErrorKind {
    /// The name of its status in the C API, such as `ETCD_ERR_CLUSTER`, for output that programs read.
    pub fn name(self) -> &'static str {
        self.status().name().to_str().unwrap_or_default()
    }
}

/// Shows a short description.
impl fmt::Display for ErrorKind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.status().text().to_string_lossy())
    }
}

/// Ties each kind to the status of the same name.
macro_rules! statuses {
    ($($name:ident)*) => {
        impl ErrorKind {
            pub(crate) fn of(status: Status) -> ErrorKind {
                match status {
                    $(Status::$name => ErrorKind::$name,)*
                    // Rust's types rule these out, except for a poll of a future that has completed.
                    Status::Ok | Status::AlreadyTaken => ErrorKind::Internal,
                }
            }

            fn status(self) -> Status {
                match self {
                    $(ErrorKind::$name => Status::$name,)*
                }
            }
        }
    };
}

statuses! {
    InvalidArgument Closed WouldDeadlock Forked Busy NotReady Unsupported Canceled DeadlineExceeded Cluster NoEndpoints
    NoLeaderEndpoint ApiNotServed Connect Dns Tls Io Timeout HttpStatus NoLeader TooManyRedirects BadRedirect Api Auth
    Members InvalidResponse EmptyBody TooLarge Condition Locked LeaseLost NoMemory Panic Internal
}
