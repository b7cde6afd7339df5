//! One of etcd's messages, as etcdctl prints it in the formats json and protobuf.

use std::io::{self, Write};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use prost::encoding::{WireType, encode_key, encode_varint};
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::ser::Formatter;

use crate::output::json::write_fragment;
use crate::output::text::is_command;

/// The tag of a field that only JSON has.
pub const NO_TAG: u32 = 0;

#[derive(Default)]
pub struct Message<'a>(Vec<(&'static str, u32, Value<'a>)>);

pub enum Value<'a> {
    Null,
    Signed(i64),
    Unsigned(u64),
    /// A number that is a hexadecimal string in JSON.
    Hexadecimal(u64),
    Flag(bool),
    Bytes(&'a [u8]),
    Text(&'a str),
    List(Vec<Value<'a>>),
    Message(Message<'a>),
    /// A message whose fields JSON puts into the object around it.
    Embedded(Message<'a>),
    /// A field of which JSON makes an object of its own, as Go does for a `oneof`.
    OneOf(Message<'a>),
}

impl<'a> Message<'a> {
    pub fn new() -> Message<'a> {
        Message::default()
    }

    /// Adds a field, unless it is 0, false or empty. `name` is for JSON, and `tag` is that of etcd's rpc.proto.
    pub fn field(self, name: &'static str, tag: u32, value: impl Into<Value<'a>>) -> Message<'a> {
        let value = value.into();
        if value.is_default() { self } else { self.always(name, tag, value) }
    }

    /// Like `field`, but JSON shows it whatever its value.
    pub fn always(mut self, name: &'static str, tag: u32, value: impl Into<Value<'a>>) -> Message<'a> {
        self.0.push((name, tag, value.into()));
        self
    }

    pub fn protobuf(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (_, tag, value) in self.0.iter().filter(|(_, tag, value)| *tag != NO_TAG && !value.is_default()) {
            value.encode(*tag, &mut bytes);
        }
        bytes
    }

    /// Writes the fields as JSON, each after a comma, into an object that is open.
    pub fn continue_json(&self, out: &mut impl Write) -> io::Result<()> {
        for (name, _, value) in &self.0 {
            write!(out, ",\"{name}\":")?;
            write_json(out, value)?;
        }
        Ok(())
    }

    fn serialize_fields<M: SerializeMap>(&self, object: &mut M) -> Result<(), M::Error> {
        self.0.iter().try_for_each(|(name, _, value)| match value {
            Value::Embedded(message) => message.serialize_fields(object),
            _ => object.serialize_entry(name, value),
        })
    }
}

impl<'a> Value<'a> {
    pub fn list(items: impl IntoIterator<Item: Into<Value<'a>>>) -> Value<'a> {
        Value::List(items.into_iter().map(Into::into).collect())
    }

    /// Go shows an empty list that was never made as null.
    pub fn or_null(self) -> Value<'a> {
        if self.is_default() { Value::Null } else { self }
    }

    fn is_default(&self) -> bool {
        match self {
            Value::List(items) => items.is_empty(),
            Value::Text(text) => text.is_empty(),
            Value::Bytes(bytes) => bytes.is_empty(),
            Value::Null | Value::Signed(0) | Value::Unsigned(0) | Value::Hexadecimal(0) | Value::Flag(false) => true,
            _ => false,
        }
    }

    fn encode(&self, tag: u32, out: &mut Vec<u8>) {
        match self {
            Value::Null => {}
            Value::Signed(number) => prost::encoding::int64::encode(tag, number, out),
            Value::Unsigned(number) | Value::Hexadecimal(number) => prost::encoding::uint64::encode(tag, number, out),
            Value::Flag(flag) => prost::encoding::bool::encode(tag, flag, out),
            Value::Bytes(bytes) => encode_bytes(tag, bytes, out),
            Value::Text(text) => encode_bytes(tag, text.as_bytes(), out),
            Value::List(items) => items.iter().for_each(|item| item.encode(tag, out)),
            Value::Message(message) | Value::Embedded(message) => encode_bytes(tag, &message.protobuf(), out),
            Value::OneOf(message) => out.extend(message.protobuf()),
        }
    }
}

fn encode_bytes(tag: u32, bytes: &[u8], out: &mut Vec<u8>) {
    encode_key(tag, WireType::LengthDelimited, out);
    encode_varint(bytes.len() as u64, out);
    out.extend_from_slice(bytes);
}

macro_rules! values_from {
    ($($type:ty => $convert:expr;)*) => {$(
        impl<'a> From<$type> for Value<'a> {
            fn from(value: $type) -> Value<'a> {
                $convert(value)
            }
        }
    )*};
}

values_from! {
    i64 => Value::Signed;
    u64 => Value::Unsigned;
    bool => Value::Flag;
    &'a [u8] => Value::Bytes;
    &'a Vec<u8> => Value::Bytes;
    &'a str => Value::Text;
    &'a String => Value::Text;
    &'a Vec<String> => Value::list;
    Message<'a> => Value::Message;
    Option<Message<'a>> => |message: Option<Message<'a>>| message.map_or(Value::Null, Value::Message);
}

impl Serialize for Message<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut object = serializer.serialize_map(None)?;
        self.serialize_fields(&mut object)?;
        object.end()
    }
}

impl Serialize for Value<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Value::Null => serializer.serialize_none(),
            Value::Signed(number) => number.serialize(serializer),
            Value::Unsigned(number) => number.serialize(serializer),
            Value::Hexadecimal(number) => serializer.collect_str(&format_args!("{number:x}")),
            Value::Flag(flag) => flag.serialize(serializer),
            Value::Bytes(bytes) => serializer.serialize_bytes(bytes),
            Value::Text(text) => text.serialize(serializer),
            Value::List(items) => items.serialize(serializer),
            Value::Message(message) | Value::Embedded(message) | Value::OneOf(message) => message.serialize(serializer),
        }
    }
}

pub fn write_json(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    Ok(value.serialize(&mut serde_json::Serializer::with_formatter(out, AsGo))?)
}

pub fn write_json_line(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    write_json(out, value)?;
    writeln!(out)
}

/// Writes bytes as base64 and escapes the characters of HTML, as Go does. It also escapes the commands to a terminal.
struct AsGo;

impl Formatter for AsGo {
    fn write_string_fragment<W: ?Sized + Write>(&mut self, out: &mut W, text: &str) -> io::Result<()> {
        write_fragment(out, text, |character| matches!(character, '<' | '>' | '&') || is_command(character))
    }

    fn write_byte_array<W: ?Sized + Write>(&mut self, out: &mut W, bytes: &[u8]) -> io::Result<()> {
        write!(out, "\"{}\"", STANDARD.encode(bytes))
    }
}
