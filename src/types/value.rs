//! What a call that went on by itself has brought.

use bytes::Bytes;

use super::member::Member;
use super::response::Response;
use super::role::RolePrefixes;
use super::version::ServerVersion;
use crate::cluster::call::Answered;
use crate::common::error::Effect;
use crate::common::error::Error;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::v2::keys::response::response;

pub enum Value {
    /// As it came: whoever takes it parses it, and not the thread that serves all connections.
    Keys(Box<Answered>, Effect),
    /// Of v3, where several answers may make one.
    Response(Box<Response>, Effect),
    /// An answer of v3 that is not decoded yet.
    Message(Bytes),
    Members(Vec<Member>),
    /// By this call, unlike a member that was asked for.
    Added(Member),
    Texts(Vec<String>),
    Prefixes(RolePrefixes),
    Flag(bool),
    Text(String),
    Version(ServerVersion),
    Nothing,
}

impl Value {
    /// Whether it tells of a write.
    pub fn is_of_a_write(&self) -> bool {
        matches!(self, Value::Keys(_, effect) | Value::Response(_, effect) if effect.is_write())
    }

    pub fn into_response(self) -> Result<Response> {
        match self {
            Value::Keys(answered, effect) => response(*answered, effect),
            Value::Response(response, _) => Ok(*response),
            _ => Err(Error::new(Status::Internal, "a keys call has brought something else")),
        }
    }
}

impl From<()> for Value {
    fn from((): ()) -> Value {
        Value::Nothing
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Value {
        Value::Flag(flag)
    }
}

impl From<String> for Value {
    fn from(text: String) -> Value {
        Value::Text(text)
    }
}

impl From<Vec<String>> for Value {
    fn from(texts: Vec<String>) -> Value {
        Value::Texts(texts)
    }
}

impl From<Vec<Member>> for Value {
    fn from(members: Vec<Member>) -> Value {
        Value::Members(members)
    }
}

impl From<Member> for Value {
    fn from(member: Member) -> Value {
        Value::Members(vec![member])
    }
}

impl From<RolePrefixes> for Value {
    fn from(prefixes: RolePrefixes) -> Value {
        Value::Prefixes(prefixes)
    }
}

impl From<ServerVersion> for Value {
    fn from(version: ServerVersion) -> Value {
        Value::Version(version)
    }
}
