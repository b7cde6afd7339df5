//! Parses the body of a keys response straight into a `Builder`, in one pass and without an allocation per string.

use std::fmt;

use bytes::Bytes;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, de};

use super::expiration;
use crate::common::error::{Error, Result};
use crate::common::faults::Site;
use crate::common::{faults, memory};
use crate::rt::thread;
use crate::types::response::{Builder, Children, Expiration, Node, Span};
use crate::v2::json_reader::{ReadError, Value};

/// Maximum directory nesting. The client neither reads nor creates deeper trees.
pub(super) const MAX_DEPTH: usize = 4096;

/// Stack size for a tree of `MAX_DEPTH`, with a margin. Only the used part takes memory.
const DEEP_STACK: usize = 64 << 20;

/// Why parsing failed.
pub(super) enum ParseError {
    /// The body is invalid.
    Malformed(String),
    /// A local failure, such as a lack of memory.
    Failed(Error),
}

/// Returns the content of the document and whether it has an action. Fields may come in any order, and unknown ones are
/// ignored.
pub(super) fn parse(body: &Bytes) -> std::result::Result<(Builder, bool), ParseError> {
    // Validates UTF-8 once for the whole body instead of per string.
    let text = std::str::from_utf8(body).map_err(|error| ParseError::Malformed(format!("it is not UTF-8: {error}")))?;
    match parse_text(text, false) {
        // serde_json stops at 128 levels, which fit on any stack. A deeper tree is parsed on a thread with a large
        // stack.
        Err(ParseError::Malformed(why)) if why.starts_with("recursion limit exceeded") => {
            let body = body.clone();
            let deep = move || {
                faults::here(Site::DeepDecode, &body);
                parse_text(std::str::from_utf8(&body).unwrap_or_default(), true)
            };
            thread::run_with_stack("etcd-parse", DEEP_STACK, deep).map_err(ParseError::Failed)?
        }
        parsed => parsed,
    }
}

fn parse_text(text: &str, is_deep: bool) -> std::result::Result<(Builder, bool), ParseError> {
    let builder = Builder::for_document(text.len()).map_err(ParseError::Failed)?;
    // serde_json unescapes any string but a key, value or action into its own buffer, which grows to the longest one.
    if text.len() > memory::LARGE && text.contains('\\') {
        memory::check_available(text.len().saturating_mul(2), "an answer with escapes").map_err(ParseError::Failed)?;
    }
    let mut state = ParseState { builder, failed: None };
    let mut json = serde_json::Deserializer::from_str(text);
    if is_deep {
        json.disable_recursion_limit();
    }
    let has_action =
        DocumentSeed(&mut state).deserialize(&mut json).and_then(|has_action| json.end().map(|()| has_action));
    match (has_action, state.failed) {
        (Ok(has_action), _) => Ok((state.builder, has_action)),
        (Err(_), Some(failed)) => Err(ParseError::Failed(failed)),
        (Err(error), None) => Err(ParseError::Malformed(error.to_string())),
    }
}

/// The state that the visitors share.
struct ParseState {
    builder: Builder,
    /// A local failure that stopped the parser. It is kept here because serde errors carry only text.
    failed: Option<Error>,
}

impl ParseState {
    fn or_record<T, E: de::Error>(&mut self, result: Result<T>) -> std::result::Result<T, E> {
        result.map_err(|error| {
            self.failed = Some(error);
            E::custom("there is no room for it")
        })
    }

    /// Copies a string straight into the response. Null counts as empty.
    fn add_text<E: de::Error>(&mut self, string: Value<'_>) -> std::result::Result<Span, E> {
        let begin = self.builder.begin_text();
        let added = match string.text_in_pieces(|piece| self.builder.append_text(piece.as_bytes())) {
            Ok(()) => self.builder.end_text(begin),
            Err(ReadError::Failed(error)) => Err(error),
            Err(ReadError::Missing) if string.is_null() => Ok(Span::default()),
            Err(ReadError::Missing) if string.is_string() => return Err(E::custom("half of a surrogate pair")),
            Err(ReadError::Missing) => return Err(E::custom("invalid type, expected a string")),
        };
        self.or_record(added)
    }
}

/// Parses the whole document and returns whether it has an action.
struct DocumentSeed<'a>(&'a mut ParseState);

impl<'de> DeserializeSeed<'de> for DocumentSeed<'_> {
    type Value = bool;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<bool, D::Error> {
        deserializer.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for DocumentSeed<'_> {
    type Value = bool;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object with action and node")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> std::result::Result<bool, A::Error> {
        let mut has_action = false;
        while let Some(name) = map.next_key::<Field>()? {
            match name {
                Field::Action => {
                    let action = self.0.add_text(map.next_value()?)?;
                    has_action = action != Span::default();
                    self.0.builder.set_action(action);
                }
                Field::Node => {
                    if let Some(node) = map.next_value_seed(NodeSeed(self.0, 0))? {
                        self.0.builder.set_node(node);
                    }
                }
                Field::PrevNode => {
                    if let Some(node) = map.next_value_seed(NodeSeed(self.0, 0))? {
                        self.0.builder.set_prev_node(node);
                    }
                }
                _ => drop(map.next_value::<IgnoredAny>()?),
            }
        }
        Ok(has_action)
    }
}

/// Parses a node at the given directory depth.
struct NodeSeed<'a>(&'a mut ParseState, usize);

impl<'de> DeserializeSeed<'de> for NodeSeed<'_> {
    type Value = Option<Node>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for NodeSeed<'_> {
    type Value = Option<Node>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a node")
    }

    fn visit_unit<E: de::Error>(self) -> std::result::Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> std::result::Result<Self::Value, A::Error> {
        let mut node = Node::default();
        let (mut ttl, mut expiration) = (0, None);
        while let Some(name) = map.next_key::<Field>()? {
            match name {
                Field::Key => node.key = self.0.add_text(map.next_value()?)?,
                Field::Value => {
                    node.value = self.0.add_text(map.next_value()?)?;
                    node.has_value = true;
                }
                Field::Dir => node.is_dir = map.next_value::<Option<bool>>()?.unwrap_or(false),
                Field::Nodes => node.children = map.next_value_seed(NodesSeed(self.0, self.1))?,
                Field::CreatedIndex => node.created_index = map.next_value::<Option<u64>>()?.unwrap_or(0),
                Field::ModifiedIndex => node.modified_index = map.next_value::<Option<u64>>()?.unwrap_or(0),
                Field::Ttl => ttl = map.next_value::<Option<i64>>()?.unwrap_or(0),
                Field::Expiration => expiration = map.next_value_seed(ExpirationSeed)?,
                _ => drop(map.next_value::<IgnoredAny>()?),
            }
        }
        if ttl != 0 || expiration.is_some() {
            let lifetime = self.0.builder.add_lifetime(ttl, expiration);
            node.lifetime = self.0.or_record(lifetime)?;
        }
        Ok(Some(node))
    }
}

struct NodesSeed<'a>(&'a mut ParseState, usize);

impl<'de> DeserializeSeed<'de> for NodesSeed<'_> {
    type Value = Children;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<Children, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for NodesSeed<'_> {
    type Value = Children;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list of nodes")
    }

    fn visit_unit<E: de::Error>(self) -> std::result::Result<Children, E> {
        Ok(Children::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut nodes: A) -> std::result::Result<Children, A::Error> {
        if self.1 >= MAX_DEPTH {
            return Err(de::Error::custom(format_args!("more than {MAX_DEPTH} directories in each other")));
        }
        let begin = self.0.builder.begin_children();
        while let Some(node) = nodes.next_element_seed(NodeSeed(self.0, self.1 + 1))? {
            if let Some(node) = node {
                let added = self.0.builder.add_child(node);
                self.0.or_record(added)?;
            }
        }
        let children = self.0.builder.end_children(begin);
        self.0.or_record(children)
    }
}

/// RFC 3339, with `Z` from etcd 2 and 3 and with an offset in old data.
struct ExpirationSeed;

impl<'de> DeserializeSeed<'de> for ExpirationSeed {
    type Value = Option<Expiration>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl Visitor<'_> for ExpirationSeed {
    type Value = Option<Expiration>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a time as in RFC 3339")
    }

    fn visit_unit<E: de::Error>(self) -> std::result::Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> std::result::Result<Self::Value, E> {
        let parsed =
            expiration::parse(text).map_err(|error| E::custom(format_args!("expiration '{text}': {error}")))?;
        Ok(Some(parsed))
    }
}

/// The fields of a response. Names are case-sensitive, as in Go's decoder for successful responses.
#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "camelCase")]
enum Field {
    Action,
    Node,
    PrevNode,
    Key,
    Value,
    Dir,
    Nodes,
    CreatedIndex,
    ModifiedIndex,
    Ttl,
    Expiration,
    #[serde(other)]
    Other,
}
