//! Decodes etcd's responses within a memory limit. Lists and strings, which can be large, are allocated through
//! `memory` and counted. prost decodes the other fields. It does neither, although a two-byte list entry can take a
//! hundred bytes of memory.

use bytes::Bytes;
use prost::Message;

use super::messages::response_op::Response;
use super::messages::{
    AlarmResponse, AuthDoneResponse, AuthNamesResponse, AuthRoleGetResponse, AuthStatusResponse, AuthenticateResponse,
    DeleteRangeResponse, DowngradeInfo, DowngradeResponse, HashKvResponse, LeaseGrantResponse, LeaseKeepAliveResponse,
    LeaseLeasesResponse, LeaseRevokeResponse, LeaseTimeToLiveResponse, Member, MemberAddResponse, MemberListResponse,
    MemberRemoveResponse, MemberUpdateResponse, RangeResponse, ResponseOp, SnapshotResponse, StatusResponse,
    TxnResponse, WatchResponse,
};
use super::reader::{Field, Reader};
use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::SmallAllocations;

/// A message of up to this length cannot decode to anything large.
const SMALL: usize = 512;

/// The same limit as prost's. Among our messages only transactions nest recursively.
const MAX_DEPTH: usize = 100;

const RESPONSE: &str = "an answer";

/// Why a message could not be decoded.
#[derive(Debug)]
pub enum DecodeError {
    /// The bytes are not a valid message.
    Malformed(String),
    /// Its lists would exceed the memory limit for a response.
    TooLarge,
    /// A local failure, such as a lack of memory.
    Failed(Error),
}

type Handled = Result<bool, DecodeError>;

/// A response message, or a part of one.
pub trait Decode: Message + Default {
    /// Decodes the field if it is one that can be large. Returns false to leave it to prost.
    fn decode_field(&mut self, _number: u64, _field: Bytes, _decoder: &mut Decoder) -> Handled {
        Ok(false)
    }
}

/// Decodes a response whose lists may take up to `limit` bytes.
pub fn read<A: Decode>(message: Bytes, limit: usize) -> Result<A, DecodeError> {
    if message.len() <= SMALL {
        decode_with_prost(message)
    } else {
        Decoder { remaining: limit, ..Decoder::default() }.read(message)
    }
}

fn decode_with_prost<M: Message + Default>(message: Bytes) -> Result<M, DecodeError> {
    M::decode(message).map_err(|why| DecodeError::Malformed(why.to_string()))
}

/// Tracks the memory that the lists of a response may still take, and the nesting depth.
#[derive(Default)]
pub struct Decoder {
    remaining: usize,
    depth: usize,
    texts: SmallAllocations,
}

impl Decoder {
    fn read<A: Decode>(&mut self, mut rest: Bytes) -> Result<A, DecodeError> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(DecodeError::Malformed(format!("more than {MAX_DEPTH} messages in each other")));
        }
        let mut response = A::default();
        while !rest.is_empty() {
            let (number, content, end) = first_field(&rest)
                .ok_or_else(|| DecodeError::Malformed("a field is truncated or invalid".to_owned()))?;
            let encoded = rest.split_to(end);
            let is_handled = match content {
                Some(start) => response.decode_field(number, encoded.slice(start..), self)?,
                None => false,
            };
            if !is_handled {
                response.merge(encoded).map_err(|why| DecodeError::Malformed(why.to_string()))?;
            }
        }
        self.depth -= 1;
        Ok(response)
    }

    fn push<T>(&mut self, list: &mut Vec<T>, entry: T) -> Handled {
        self.remaining = self.remaining.checked_sub(size_of::<T>()).ok_or(DecodeError::TooLarge)?;
        memory::reserve(list, 1, RESPONSE).map_err(DecodeError::Failed)?;
        list.push(entry);
        Ok(true)
    }

    /// Appends an entry that contains neither lists nor strings.
    fn plain<M: Message + Default>(&mut self, list: &mut Vec<M>, field: Bytes) -> Handled {
        self.push(list, decode_with_prost(field)?)
    }

    /// Appends an entry that may contain lists or strings.
    fn messages<A: Decode>(&mut self, list: &mut Vec<A>, field: Bytes) -> Handled {
        let entry = self.read(field)?;
        self.push(list, entry)
    }

    fn message<A: Decode>(&mut self, into: &mut Option<A>, field: Bytes) -> Handled {
        *into = Some(self.read(field)?);
        Ok(true)
    }

    fn texts(&mut self, list: &mut Vec<String>, field: Bytes) -> Handled {
        let mut entry = String::new();
        self.text(&mut entry, field)?;
        self.push(list, entry)
    }

    fn text(&mut self, into: &mut String, field: Bytes) -> Handled {
        let text = std::str::from_utf8(&field);
        self.texts.add(field.len(), RESPONSE).map_err(DecodeError::Failed)?;
        let text = text.map_err(|why| DecodeError::Malformed(format!("a text is not UTF-8: {why}")))?;
        *into = memory::copy(text, RESPONSE).map_err(DecodeError::Failed)?;
        Ok(true)
    }
}

/// Returns the number of the first field, where its content starts if it has a length, and where it ends.
fn first_field(encoded: &[u8]) -> Option<(u64, Option<usize>, usize)> {
    let mut reader = Reader::new(encoded)?;
    let (number, field) = reader.field()?;
    let start = if let Field::Delimited(content) = field { Some(content.span().start as usize) } else { None };
    Some((number, start, reader.span().start as usize))
}

/// Implements `Decode`. Each entry maps the number of a large field in etcd.proto to a method of `Decoder`.
macro_rules! impl_decode {
    ($($message:ident { $($number:literal => $method:ident($field:ident)),* })*) => {$(
        impl Decode for $message {
            fn decode_field(&mut self, number: u64, field: Bytes, decoder: &mut Decoder) -> Handled {
                match number {
                    $($number => decoder.$method(&mut self.$field, field),)*
                    _ => Ok(false),
                }
            }
        }
    )*};
}

impl_decode! {
    RangeResponse { 2 => plain(kvs) }
    DeleteRangeResponse { 3 => plain(prev_kvs) }
    TxnResponse { 3 => messages(responses) }
    WatchResponse { 6 => text(cancel_reason), 11 => plain(events) }
    LeaseGrantResponse { 4 => text(error) }
    LeaseTimeToLiveResponse { 5 => push(keys) }
    LeaseLeasesResponse { 2 => plain(leases) }
    Member { 2 => text(name), 3 => texts(peer_urls), 4 => texts(client_urls) }
    MemberAddResponse { 2 => message(member), 3 => messages(members) }
    MemberRemoveResponse { 2 => messages(members) }
    MemberUpdateResponse { 2 => messages(members) }
    MemberListResponse { 2 => messages(members) }
    StatusResponse { 2 => text(version), 8 => texts(errors), 11 => text(storage_version), 13 => message(downgrade_info) }
    DowngradeInfo { 2 => text(target_version) }
    AlarmResponse { 2 => plain(alarms) }
    AuthenticateResponse { 2 => text(token) }
    AuthNamesResponse { 2 => texts(names) }
    AuthRoleGetResponse { 2 => plain(perm) }
}

impl Decode for LeaseRevokeResponse {}
impl Decode for LeaseKeepAliveResponse {}
impl Decode for AuthDoneResponse {}
impl Decode for AuthStatusResponse {}
impl Decode for HashKvResponse {}
impl Decode for DowngradeResponse {}
impl Decode for SnapshotResponse {}
/// A response whose fields are all ignored.
impl Decode for () {}

impl Decode for ResponseOp {
    fn decode_field(&mut self, number: u64, field: Bytes, decoder: &mut Decoder) -> Handled {
        self.response = Some(match number {
            1 => Response::ResponseRange(decoder.read(field)?),
            3 => Response::ResponseDeleteRange(decoder.read(field)?),
            4 => Response::ResponseTxn(decoder.read(field)?),
            _ => return Ok(false),
        });
        Ok(true)
    }
}

/// Converts a revision to the unsigned index that the library reports.
pub fn index(revision: i64) -> u64 {
    u64::try_from(revision).unwrap_or(0)
}

#[cfg(test)]
#[path = "decode_tests.rs"]
mod tests;
