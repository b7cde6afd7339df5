//! Answers of etcd as messages. What an answer can make large, its lists and its texts, is allocated by `memory`, and counted. prost,
//! which reads the rest, does neither: an entry of two bytes takes a hundred in memory.

use bytes::Bytes;
use prost::Message;

use super::messages::response_op::Response;
use super::messages::{
    AuthDoneResponse, AuthNamesResponse, AuthRoleGetResponse, AuthStatusResponse, AuthenticateResponse,
    DeleteRangeResponse, LeaseGrantResponse, LeaseKeepAliveResponse, LeaseRevokeResponse, LeaseTimeToLiveResponse,
    Member, MemberAddResponse, MemberListResponse, MemberRemoveResponse, MemberUpdateResponse, RangeResponse,
    ResponseOp, StatusResponse, TxnResponse, WatchResponse,
};
use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::Small;

/// Whatever is in a message of this length is small.
const SMALL: usize = 512;

/// As prost has it. Ours are in each other only where one transaction is a part of another one.
const DEEPEST: usize = 100;

const ANSWER: &str = "an answer";

/// Why there is no message.
#[derive(Debug)]
pub enum Unreadable {
    /// The bytes are to blame.
    Malformed(String),
    /// Its lists would take more memory than an answer may.
    TooLarge,
    /// It could not be read here.
    Failed(Error),
}

type Taken = Result<bool, Unreadable>;

/// A message that is an answer, or a part of one.
pub trait Decode: Message + Default {
    /// Takes a field that can be large, and gives whether it was one.
    fn take(&mut self, _number: u64, _field: Bytes, _room: &mut Room) -> Taken {
        Ok(false)
    }
}

/// Reads an answer whose lists may take so many bytes.
pub fn read<A: Decode>(message: Bytes, most: usize) -> Result<A, Unreadable> {
    if message.len() <= SMALL { whole(message) } else { Room { left: most, ..Room::default() }.read(message) }
}

/// By prost alone.
fn whole<M: Message + Default>(message: Bytes) -> Result<M, Unreadable> {
    M::decode(message).map_err(|why| Unreadable::Malformed(why.to_string()))
}

/// What the lists of an answer may still take.
#[derive(Default)]
pub struct Room {
    left: usize,
    depth: usize,
    texts: Small,
}

impl Room {
    fn read<A: Decode>(&mut self, mut rest: Bytes) -> Result<A, Unreadable> {
        self.depth += 1;
        if self.depth > DEEPEST {
            return Err(Unreadable::Malformed(format!("more than {DEEPEST} messages in each other")));
        }
        let mut answer = A::default();
        while !rest.is_empty() {
            let field = Field::first(&rest).ok_or_else(|| Unreadable::Malformed("a field that is none".to_owned()))?;
            let byte_counts = rest.split_to(field.end);
            let is_taken = field.is_delimited && answer.take(field.number, byte_counts.slice(field.begin..), self)?;
            if !is_taken {
                answer.merge(byte_counts).map_err(|why| Unreadable::Malformed(why.to_string()))?;
            }
        }
        self.depth -= 1;
        Ok(answer)
    }

    fn push<T>(&mut self, list: &mut Vec<T>, entry: T) -> Taken {
        self.left = self.left.checked_sub(size_of::<T>()).ok_or(Unreadable::TooLarge)?;
        memory::grow(list, 1, ANSWER).map_err(Unreadable::Failed)?;
        list.push(entry);
        Ok(true)
    }

    /// One more entry of a list, that has neither lists nor texts in it.
    fn plain<M: Message + Default>(&mut self, list: &mut Vec<M>, field: Bytes) -> Taken {
        self.push(list, whole(field)?)
    }

    /// One that may have them.
    fn answers<A: Decode>(&mut self, list: &mut Vec<A>, field: Bytes) -> Taken {
        let entry = self.read(field)?;
        self.push(list, entry)
    }

    fn answer<A: Decode>(&mut self, into: &mut Option<A>, field: Bytes) -> Taken {
        *into = Some(self.read(field)?);
        Ok(true)
    }

    fn texts(&mut self, list: &mut Vec<String>, field: Bytes) -> Taken {
        let mut entry = String::new();
        self.text(&mut entry, field)?;
        self.push(list, entry)
    }

    fn text(&mut self, into: &mut String, field: Bytes) -> Taken {
        let text = std::str::from_utf8(&field);
        self.texts.add(field.len(), ANSWER).map_err(Unreadable::Failed)?;
        let text = text.map_err(|why| Unreadable::Malformed(format!("a text that is none: {why}")))?;
        *into = memory::copy(text, ANSWER).map_err(Unreadable::Failed)?;
        Ok(true)
    }
}

/// The first field of a message, as it lies on the wire.
struct Field {
    number: u64,
    /// Whether its length stands before it, as that of texts, bytes and messages.
    is_delimited: bool,
    /// Where its content begins and ends.
    begin: usize,
    end: usize,
}

impl Field {
    /// None where it is cut off, or of a kind that etcd does not use.
    fn first(byte_counts: &[u8]) -> Option<Field> {
        let (key, mut begin) = number(byte_counts)?;
        let behind = byte_counts.get(begin..)?;
        let length = match key & 7 {
            0 => number(behind)?.1,
            1 => 8,
            2 => {
                let (length, bytes) = number(behind)?;
                begin += bytes;
                usize::try_from(length).ok()?
            }
            5 => 4,
            _ => return None,
        };
        let end = begin.checked_add(length).filter(|end| *end <= byte_counts.len())?;
        Some(Field { number: key >> 3, is_delimited: key & 7 == 2, begin, end })
    }
}

/// A number of variable length, and how many bytes it has.
fn number(byte_counts: &[u8]) -> Option<(u64, usize)> {
    const LONGEST: usize = 10;
    let length = byte_counts.iter().take(LONGEST).position(|byte| *byte < 0x80)? + 1;
    let bytes = byte_counts.get(..length)?;
    Some((bytes.iter().rev().fold(0, |number, byte| number << 7 | u64::from(byte & 0x7f)), length))
}

/// The fields that can be large, by their numbers in etcd.proto, and how they are taken.
macro_rules! answers {
    ($($answer:ident { $($number:literal => $take:ident($field:ident)),* })*) => {$(
        impl Decode for $answer {
            fn take(&mut self, number: u64, field: Bytes, room: &mut Room) -> Taken {
                match number {
                    $($number => room.$take(&mut self.$field, field),)*
                    _ => Ok(false),
                }
            }
        }
    )*};
}

answers! {
    RangeResponse { 2 => plain(kvs) }
    DeleteRangeResponse { 3 => plain(prev_kvs) }
    TxnResponse { 3 => answers(responses) }
    WatchResponse { 6 => text(cancel_reason), 11 => plain(events) }
    LeaseGrantResponse { 4 => text(error) }
    LeaseTimeToLiveResponse { 5 => push(keys) }
    Member { 2 => text(name), 3 => texts(peer_urls), 4 => texts(client_urls) }
    MemberAddResponse { 2 => answer(member), 3 => answers(members) }
    MemberRemoveResponse { 2 => answers(members) }
    MemberUpdateResponse { 2 => answers(members) }
    MemberListResponse { 2 => answers(members) }
    StatusResponse { 2 => text(version), 8 => texts(errors), 11 => text(storage_version) }
    AuthenticateResponse { 2 => text(token) }
    AuthNamesResponse { 2 => texts(names) }
    AuthRoleGetResponse { 2 => plain(perm) }
}

impl Decode for LeaseRevokeResponse {}
impl Decode for LeaseKeepAliveResponse {}
impl Decode for AuthDoneResponse {}
impl Decode for AuthStatusResponse {}

impl Decode for ResponseOp {
    fn take(&mut self, number: u64, field: Bytes, room: &mut Room) -> Taken {
        self.response = Some(match number {
            1 => Response::ResponseRange(room.read(field)?),
            3 => Response::ResponseDeleteRange(room.read(field)?),
            4 => Response::ResponseTxn(room.read(field)?),
            _ => return Ok(false),
        });
        Ok(true)
    }
}

#[cfg(test)]
#[path = "decode_tests.rs"]
mod tests;

pub fn index(revision: i64) -> u64 {
    u64::try_from(revision).unwrap_or(0)
}
