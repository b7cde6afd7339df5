//! Keys, values, alarms and sizes as text that is safe for a terminal.

use std::borrow::Cow;
use std::env;
use std::io::{self, Write};

use etcd_client::admin::AlarmKind;

use super::Stream;

#[derive(Clone, Copy)]
pub enum Colour {
    Bold = 1,
    Red = 31,
    Green = 32,
    Blue = 34,
}

/// Returns the text as it is if the stream is no terminal, the terminal is dumb, or NO_COLOR is set.
pub fn paint(stream: Stream, colour: Colour, text: &str) -> Cow<'_, str> {
    let has_colours = stream.is_terminal()
        && env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
        // The old console of Windows has no TERM, and would show the codes.
        && env::var_os("TERM").map_or(cfg!(unix), |name| name != "dumb");
    if has_colours { format!("\x1b[{}m{text}\x1b[0m", colour as u8).into() } else { text.into() }
}

/// Whether the character changes how a terminal shows other text: a control code, a mark of direction or a line's end.
pub fn is_command(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Any bytes as one line of text, for a message. A backslash is doubled, and commands are `\n`, `\t` or as in `\x1b`.
/// So are bytes that are not UTF-8.
pub fn escaped(bytes: impl AsRef<[u8]>) -> String {
    let mut line = Vec::new();
    // Memory takes every write.
    write_line(&mut line, bytes.as_ref(), |_| true).ok();
    String::from_utf8(line).unwrap_or_default()
}

/// Writes what `escaped` returns to stdout, except that bytes of another encoding stay, where they do no harm.
pub fn write_escaped(out: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    write_line(out, bytes, |byte| Stream::Stdout.is_terminal() && (byte < 0xa0 || cfg!(windows)))
}

fn write_line(out: &mut impl Write, bytes: &[u8], escapes_invalid: fn(u8) -> bool) -> io::Result<()> {
    for chunk in bytes.utf8_chunks() {
        let mut rest = chunk.valid();
        while let Some(position) = rest.find(|character| character == '\\' || is_command(character)) {
            let (plain, after) = rest.split_at(position);
            out.write_all(plain.as_bytes())?;
            let mut characters = after.chars();
            match characters.next().unwrap_or_default() {
                '\\' => out.write_all(b"\\\\")?,
                '\n' => out.write_all(b"\\n")?,
                '\t' => out.write_all(b"\\t")?,
                command => {
                    command.encode_utf8(&mut [0; 4]).bytes().try_for_each(|byte| write!(out, "\\x{byte:02x}"))?
                }
            }
            rest = characters.as_str();
        }
        out.write_all(rest.as_bytes())?;
        for &byte in chunk.invalid() {
            if escapes_invalid(byte) { write!(out, "\\x{byte:02x}")? } else { out.write_all(&[byte])? }
        }
    }
    Ok(())
}

pub fn alarm_name(kind: AlarmKind) -> &'static str {
    match kind {
        AlarmKind::NoSpace => "NOSPACE",
        AlarmKind::Corrupt => "CORRUPT",
        _ => "UNKNOWN",
    }
}

/// A size in decimal units, as etcdctl prints it: "25 kB", "2.1 GB".
pub fn size(bytes: u64) -> String {
    let mut amount = bytes as f64;
    let mut unit = "B";
    for larger in ["kB", "MB", "GB", "TB", "PB", "EB"] {
        if amount >= 1000.0 {
            amount /= 1000.0;
            unit = larger;
        }
    }
    amount = (amount * 10.0).round() / 10.0;
    let decimals = usize::from(unit != "B" && amount < 10.0);
    format!("{amount:.decimals$} {unit}")
}
