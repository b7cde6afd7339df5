//! The result of an asynchronous call.

use std::any::Any;

use bytes::Bytes;

use super::kv::events::Events;
use super::kv::response::{KvResponse, PageClaim};
use super::lease::{LeaseInfo, Term};
use super::maintenance::{Alarm, KvHash, MemberStatus, ServerVersion};
use super::member::Member;
use super::response::Response;
use super::role::{RangePermission, RolePrefixes};
use crate::common::error::{Error, Result};
use crate::common::status::Status;

/// Converts a watcher's event or batch for the application. It may move the content out, unless it fails.
pub type Receive<'a, T> = &'a mut dyn FnMut(&mut T) -> Result<()>;

/// The right to take a watcher's oldest event or batch. Dropping it leaves that to the next call.
pub type Claim<T> = Box<dyn FnOnce(Receive<'_, T>) -> Result<()> + Send>;

/// Gives the revision of a mirror's change. Only then does the change count as reported.
pub type ChangeClaim = Box<dyn FnOnce() -> i64 + Send>;

pub enum Value {
    /// A raw response. The thread that takes it parses it, to spare the background thread, which serves all
    /// connections.
    Unparsed(Box<dyn FnOnce() -> Result<Response> + Send>),
    /// A result from v3, possibly assembled from several responses.
    Response(Box<Response>),
    /// A v3 response that is not decoded yet.
    Message(Bytes),
    Kv(Box<KvResponse>),
    Event(Claim<Response>),
    Events(Claim<Events>),
    Change(ChangeClaim),
    /// A page of a scan, or its end.
    Page(PageClaim),
    Members(Vec<Member>),
    /// C receives it as a list of one.
    Member(Member),
    Texts(Vec<String>),
    Prefixes(RolePrefixes),
    Flag(bool),
    Text(String),
    Version(ServerVersion),
    /// A result whose type only the call and its taker know, such as a session.
    Object(Box<dyn Any + Send>),
    Nothing,
}

impl Value {
    pub fn into_object<T: 'static>(self) -> Result<T> {
        match self {
            Value::Object(object) => Ok(*object.downcast().map_err(|_| wrong_type())?),
            _ => Err(wrong_type()),
        }
    }

    pub fn into_response(self) -> Result<Response> {
        match self {
            Value::Unparsed(parse) => parse(),
            Value::Response(response) => Ok(*response),
            _ => Err(wrong_type()),
        }
    }
}

/// The type of an asynchronous call's result, known when the call starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Response,
    KvEvents,
    KvResponse,
    Members,
    Strings,
    Prefixes,
    Bool,
    String,
    Version,
    Lease,
    LeaseInfo,
    Session,
    Lock,
    Revision,
    AuthRevision,
    Leases,
    Ranges,
    MemberStatus,
    Hash,
    Alarms,
    Nothing,
}

/// The result type of an asynchronous call.
pub trait Output: Into<Value> {
    const KIND: Kind;
}

/// Implements `Output`, and the conversions to and from `Value`, for types that have their own variant.
macro_rules! outputs {
    ($($type:ty => Value::$variant:ident, Kind::$kind:ident;)*) => {$(
        impl Output for $type {
            const KIND: Kind = Kind::$kind;
        }

        impl From<$type> for Value {
            fn from(output: $type) -> Value {
                Value::$variant(output)
            }
        }

        impl TryFrom<Value> for $type {
            type Error = Error;

            fn try_from(value: Value) -> Result<$type> {
                match value {
                    Value::$variant(output) => Ok(output),
                    _ => Err(wrong_type()),
                }
            }
        }
    )*};
}

outputs! {
    Claim<Events> => Value::Events, Kind::KvEvents;
    ChangeClaim => Value::Change, Kind::Revision;
    Box<KvResponse> => Value::Kv, Kind::KvResponse;
    PageClaim => Value::Page, Kind::KvResponse;
    bool => Value::Flag, Kind::Bool;
    String => Value::Text, Kind::String;
    Vec<String> => Value::Texts, Kind::Strings;
    Vec<Member> => Value::Members, Kind::Members;
    Member => Value::Member, Kind::Members;
    RolePrefixes => Value::Prefixes, Kind::Prefixes;
    ServerVersion => Value::Version, Kind::Version;
}

impl Output for () {
    const KIND: Kind = Kind::Nothing;
}

impl From<()> for Value {
    fn from((): ()) -> Value {
        Value::Nothing
    }
}

/// Implements `Output`, and the conversion to `Value`, for types that travel as `Value::Object`.
macro_rules! objects {
    ($($type:ty => Kind::$kind:ident;)*) => {$(
        impl Output for $type {
            const KIND: Kind = Kind::$kind;
        }

        impl From<$type> for Value {
            fn from(output: $type) -> Value {
                Value::Object(Box::new(output))
            }
        }
    )*};
}

objects! {
    Term => Kind::Lease;
    LeaseInfo => Kind::LeaseInfo;
    Vec<i64> => Kind::Leases;
    u64 => Kind::AuthRevision;
    Vec<RangePermission> => Kind::Ranges;
    MemberStatus => Kind::MemberStatus;
    KvHash => Kind::Hash;
    Vec<Alarm> => Kind::Alarms;
}

impl TryFrom<Value> for Bytes {
    type Error = Error;

    fn try_from(value: Value) -> Result<Bytes> {
        match value {
            Value::Message(message) => Ok(message),
            _ => Err(wrong_type()),
        }
    }
}

/// Only a bug in the library leads here.
fn wrong_type() -> Error {
    Error::new(Status::Internal, "a call returned a result of the wrong type")
}
