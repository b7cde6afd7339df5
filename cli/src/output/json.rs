//! One JSON object on each line, in which no command reaches a terminal.

use std::io::{self, Write};
use std::str;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::ser::Formatter;

use super::Stream;
use super::text::is_command;

/// Writes the value and a newline to stdout.
pub fn write_line(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    write(out, Stream::Stdout, value)?;
    out.write_all(b"\n")
}

/// Writes JSON that the library has made, and a newline, to stdout.
pub fn write_text(out: &mut impl Write, json: &str) -> io::Result<()> {
    // Compact JSON has commands only inside its strings.
    Escaping(Stream::Stdout).write_string_fragment(out, json)?;
    out.write_all(b"\n")
}

/// Prints the value as a line of stderr.
pub fn tell(value: &impl Serialize) {
    let mut line = Vec::new();
    if write(&mut line, Stream::Stderr, value).is_ok() {
        super::tell!("{}", String::from_utf8_lossy(&line));
    }
}

fn write(out: &mut impl Write, stream: Stream, value: &impl Serialize) -> io::Result<()> {
    Ok(value.serialize(&mut serde_json::Serializer::with_formatter(out, Escaping(stream)))?)
}

struct Escaping(Stream);

impl Formatter for Escaping {
    fn write_string_fragment<W: ?Sized + Write>(&mut self, out: &mut W, text: &str) -> io::Result<()> {
        if self.0.is_terminal() { write_fragment(out, text, is_command) } else { out.write_all(text.as_bytes()) }
    }
}

/// Writes a part of a string, with the chosen characters as in `\u202e`. They must be below U+10000.
pub fn write_fragment<W: ?Sized + Write>(out: &mut W, text: &str, is_escaped: impl Fn(char) -> bool) -> io::Result<()> {
    for part in text.split_inclusive(&is_escaped) {
        let mut characters = part.chars();
        match characters.next_back() {
            Some(last) if is_escaped(last) => write!(out, "{}\\u{:04x}", characters.as_str(), u32::from(last))?,
            _ => out.write_all(part.as_bytes())?,
        }
    }
    Ok(())
}

/// A field with a name and any bytes, for `#[serde(flatten)]`. What is not UTF-8 becomes U+FFFD, and a field such as
/// `keyBase64` then follows with the exact bytes.
pub struct Bytes<'a>(pub &'static str, pub &'a [u8]);

impl Serialize for Bytes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Bytes(name, bytes) = *self;
        let mut fields = serializer.serialize_map(None)?;
        fields.serialize_entry(name, &String::from_utf8_lossy(bytes))?;
        if str::from_utf8(bytes).is_err() {
            fields.serialize_entry(&format!("{name}Base64"), &STANDARD.encode(bytes))?;
        }
        fields.end()
    }
}
