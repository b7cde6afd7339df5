//! Reads the keys of `export` and of `get -w json`, one at a time. No message shows a value, which may be a secret.

use std::cell::Cell;
use std::fmt;
use std::io::{self, BufReader, Read};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use encoding_rs_io::DecodeReaderBytesBuilder;
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Value;
use serde_json::error::Category;

use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::output::quoting::quoted;

const KEY_FIELDS: [&str; 8] =
    ["key", "keyBase64", "value", "valueBase64", "lease", "create_revision", "mod_revision", "version"];
const RESPONSE_FIELDS: [&str; 4] = ["header", "kvs", "more", "count"];
/// The most input for one key. The unit test has less, because 256 MiB take a minute without optimisation.
const MAX_RECORD_BYTES: u64 = if cfg!(test) { 1000 } else { crate::input::MAX_VALUE_BYTES };
const MAX_SHOWN_NAME_CHARS: usize = 40;

pub struct Record {
    pub key: Vec<u8>,
    pub value: Vec<u8>,
    pub has_lease: bool,
    /// Whether this record or an earlier one has a value. `get --keys-only` prints none.
    pub input_has_values: bool,
    /// Where its object begins.
    pub line: usize,
    /// The bytes of the input up to its end.
    pub offset: u64,
}

/// What the get that printed the input has left out.
#[derive(Default)]
pub struct Omissions {
    pub of_keys: bool,
    pub of_values: bool,
}

pub fn invalid(name: &str, line: usize, problem: &str) -> Failure {
    Failure::new(Code::INVALID_INPUT, format_args!("line {line} of {name}: {problem}"))
}

pub fn unreadable(name: &str, error: &io::Error) -> Failure {
    Failure::new(Code::IO, format_args!("cannot read {name}: {error}"))
}

/// The input is JSON in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it.
pub fn read(input: impl Read, name: &str, take: &mut dyn FnMut(Record) -> Result) -> Result<Omissions> {
    let decoded = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input);
    let position = Position { line: Cell::new(1), offset: Cell::new(0), limit: Cell::new(MAX_RECORD_BYTES) };
    let mut json =
        serde_json::Deserializer::from_reader(Counting { input: BufReader::new(decoded), position: &position });
    let mut reader =
        Reader { name, position: &position, take, failure: None, has_keys: false, has_values: false, has_more: false };
    // `end` fails where another value follows.
    while let Err(error) = json.end() {
        let result = if error.is_io() { Err(error) } else { Part(&mut reader, Level::Top).deserialize(&mut json) };
        result.map_err(|error| reader.failure_of(error))?;
    }
    Ok(Omissions { of_keys: reader.has_more, of_values: reader.has_keys && !reader.has_values })
}

/// How far serde_json has read, which it does not tell while it is working.
struct Position {
    line: Cell<usize>,
    offset: Cell<u64>,
    /// The offset by which the next key must have ended, so that endless input does not take all memory.
    limit: Cell<u64>,
}

struct Counting<'a, R> {
    input: BufReader<R>,
    position: &'a Position,
}

impl<R: Read> Read for Counting<'_, R> {
    #[inline]
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Position { line, offset, limit } = self.position;
        if offset.get() > limit.get() {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        let length = self.input.read(buffer)?;
        offset.set(offset.get() + length as u64);
        line.set(line.get() + buffer.iter().take(length).filter(|byte| **byte == b'\n').count());
        Ok(length)
    }
}

struct Reader<'a> {
    name: &'a str,
    position: &'a Position,
    take: &'a mut dyn FnMut(Record) -> Result,
    /// An error of serde holds only a text.
    failure: Option<Failure>,
    has_keys: bool,
    has_values: bool,
    has_more: bool,
}

impl Reader<'_> {
    fn stop<E: de::Error>(&mut self, failure: Failure) -> E {
        self.failure = Some(failure);
        E::custom("")
    }

    fn failure_of(&mut self, error: serde_json::Error) -> Failure {
        if let Some(failure) = self.failure.take() {
            return failure;
        }
        if error.io_error_kind() == Some(io::ErrorKind::FileTooLarge) {
            return invalid(self.name, self.position.line.get(), "the key and its value take more than 256 MiB");
        }
        let text = error.to_string();
        let problem = text.trim_end_matches(&format!(" at line {} column {}", error.line(), error.column()));
        let problem = match error.classify() {
            Category::Io => return unreadable(self.name, &error.into()),
            Category::Eof => "the input ends in the middle of its JSON; it may have been cut short".to_owned(),
            Category::Syntax => format!("{problem}; the input must be JSON without comments, in UTF-8"),
            Category::Data => problem.to_owned(),
        };
        let place = format!("line {} of {}, column {}", error.line(), self.name, error.column());
        Failure::new(Code::INVALID_INPUT, format_args!("{place}: {problem}"))
    }

    fn pass_on(&mut self, fields: KeyFields, level: Level, line: usize) -> Result {
        let refuse = |problem: String| invalid(self.name, line, &problem);
        let is_in_response = level == Level::InResponse;
        // Without its list, nothing tells whether such a key is etcdctl's base64 or somebody's text.
        if fields.has_revisions && !is_in_response {
            return Err(refuse(
                "\"create_revision\", \"mod_revision\" and \"version\" belong in the list \"kvs\" of 'get -w json'; keep that \
                 list, or remove them if the key and the value are text"
                    .to_owned(),
            ));
        }
        let key = fields.key.decode("key", is_in_response).map_err(refuse)?.ok_or_else(|| refuse(either("key")))?;
        let value = fields.value.decode("value", is_in_response).map_err(refuse)?;
        // etcdctl leaves out an empty value.
        if value.is_none() && !is_in_response {
            return Err(refuse(either("value")));
        }
        if key.is_empty() {
            return Err(refuse("the key is empty, which etcd does not allow".to_owned()));
        }
        self.has_keys = true;
        self.has_values |= value.is_some();
        let offset = self.position.offset.get();
        self.position.limit.set(offset + MAX_RECORD_BYTES);
        let value = value.unwrap_or_default();
        (self.take)(Record { key, value, has_lease: fields.has_lease, input_has_values: self.has_values, line, offset })
    }
}

#[derive(Default)]
struct KeyFields {
    key: Bytes,
    value: Bytes,
    has_lease: bool,
    has_revisions: bool,
}

/// The two fields that can hold a key or a value.
#[derive(Default)]
struct Bytes {
    plain: Option<String>,
    base64: Option<String>,
}

impl Bytes {
    fn decode(self, name: &str, is_in_response: bool) -> std::result::Result<Option<Vec<u8>>, String> {
        let decoded = match (self.plain, self.base64) {
            (None, None) => return Ok(None),
            (Some(_), Some(_)) => Err(either(name)),
            (None, Some(text)) => STANDARD.decode(text).map_err(|_| format!("\"{name}Base64\" is not valid base64")),
            (Some(text), None) if is_in_response => {
                STANDARD.decode(text).map_err(|_| format!("in \"kvs\", a {name} must be in base64"))
            }
            (Some(text), None) => Ok(text.into_bytes()),
        };
        decoded.map(Some)
    }
}

fn either(name: &str) -> String {
    format!("the object needs either \"{name}\" or \"{name}Base64\"")
}

/// Where a value of the input stands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Top,
    InArray,
    /// The list `kvs` itself.
    Kvs,
    InResponse,
}

struct Part<'r, 'a>(&'r mut Reader<'a>, Level);

impl Part<'_, '_> {
    /// serde's own error would quote the value.
    fn misplaced<T, E: de::Error>(&self) -> std::result::Result<T, E> {
        let expected = if self.1 == Level::Kvs { "a list" } else { "a JSON object" };
        Err(E::custom(format_args!("expected {expected}, as 'export' and 'get -w json' print it")))
    }
}

impl<'de> DeserializeSeed<'de> for Part<'_, '_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Part<'_, '_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a JSON object or a list of them")
    }

    fn visit_str<E: de::Error>(self, _: &str) -> std::result::Result<(), E> {
        self.misplaced()
    }

    fn visit_u64<E: de::Error>(self, _: u64) -> std::result::Result<(), E> {
        self.misplaced()
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> std::result::Result<(), A::Error> {
        let level = match self.1 {
            Level::Top => Level::InArray,
            Level::Kvs => Level::InResponse,
            Level::InArray | Level::InResponse => return self.misplaced(),
        };
        while list.next_element_seed(Part(self.0, level))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> std::result::Result<(), A::Error> {
        if self.1 == Level::Kvs {
            return self.misplaced();
        }
        let Part(reader, level) = self;
        let line = reader.position.line.get();
        let mut fields = KeyFields::default();
        let mut seen = Vec::new();
        while let Some(name) = object.next_key::<String>()? {
            let name = known_field(&name, &seen, level).map_err(de::Error::custom)?;
            seen.push(name);
            match name {
                "key" => fields.key.plain = next_string(&mut object)?,
                "keyBase64" => fields.key.base64 = next_string(&mut object)?,
                "value" => fields.value.plain = next_string(&mut object)?,
                "valueBase64" => fields.value.base64 = next_string(&mut object)?,
                "lease" => {
                    let lease: Value = object.next_value()?;
                    fields.has_lease = !(lease.is_null() || lease == 0 || lease == "0" || lease == "");
                }
                "kvs" => object.next_value_seed(Part(reader, Level::Kvs))?,
                "more" => reader.has_more = object.next_value::<Value>()? == true,
                _ => {
                    object.next_value::<IgnoredAny>()?;
                    fields.has_revisions = true;
                }
            }
        }
        if seen.iter().any(|name| RESPONSE_FIELDS.contains(name)) {
            return Ok(());
        }
        reader.pass_on(fields, level, line).map_err(|failure| reader.stop(failure))
    }
}

/// An unknown field is refused, because it is a typing mistake, or means something that the import would lose.
fn known_field(name: &str, seen: &[&str], level: Level) -> std::result::Result<&'static str, String> {
    if seen.contains(&name) {
        return Err(format!("the object has \"{name}\" twice"));
    }
    let fits = |fields: &&[&str]| seen.first().is_none_or(|first| fields.contains(first));
    let kinds: &[&[&'static str]] =
        if level == Level::InResponse { &[&KEY_FIELDS] } else { &[&KEY_FIELDS, &RESPONSE_FIELDS] };
    kinds.iter().copied().filter(fits).flatten().copied().find(|known| *known == name).ok_or_else(|| {
        let shown = quoted(name.chars().take(MAX_SHOWN_NAME_CHARS).collect::<String>());
        format!("unexpected field {shown}; a key is written as {{\"key\":\"a\",\"value\":\"b\"}}")
    })
}

fn next_string<'de, A: MapAccess<'de>>(object: &mut A) -> std::result::Result<Option<String>, A::Error> {
    match object.next_value()? {
        Value::String(text) => Ok(Some(text)),
        _ => Err(de::Error::custom("expected a string; put it in straight double quotes")),
    }
}

#[cfg(test)]
mod tests {
    use std::io::{self, Read};

    #[test]
    fn the_limit_is_for_each_key_and_ends_an_endless_one() {
        let beginning = "{\"key\":\"k\",\"value\":\"v\"}\n".repeat(100) + "{\"key\":\"k\",\"value\":\"";
        let mut count = 0;
        let result = super::read(beginning.as_bytes().chain(io::repeat(b'x')), "stdin", &mut |_| {
            count += 1;
            Ok(())
        });
        let failure = format!("{:?}", result.err().unwrap());
        assert!(failure.contains("line 101 of stdin: the key and its value take more than"), "{failure}");
        assert_eq!(count, 100);
    }
}
