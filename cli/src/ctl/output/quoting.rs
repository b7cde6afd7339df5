//! Strings in the quotes of Go, which etcdctl prints and reads.

use std::fmt::Write;

use crate::output::text::is_command;

/// Each character with the letter of its escape.
const ESCAPES: [(u8, u8); 9] = [
    (0x07, b'a'),
    (0x08, b'b'),
    (0x0c, b'f'),
    (b'\n', b'n'),
    (b'\r', b'r'),
    (b'\t', b't'),
    (0x0b, b'v'),
    (b'\\', b'\\'),
    (b'"', b'"'),
];

pub fn quoted(bytes: impl AsRef<[u8]>) -> String {
    let mut text = String::with_capacity(bytes.as_ref().len() + 2);
    text.push('"');
    let is_escaped = |character| character == '"' || character == '\\' || is_command(character);
    for chunk in bytes.as_ref().utf8_chunks() {
        for part in chunk.valid().split_inclusive(is_escaped) {
            let plain = part.strip_suffix(is_escaped).unwrap_or(part);
            text.push_str(plain);
            part.bytes().skip(plain.len()).for_each(|byte| push_escape(&mut text, byte));
        }
        chunk.invalid().iter().for_each(|byte| push_escape(&mut text, *byte));
    }
    text.push('"');
    text
}

fn push_escape(text: &mut String, byte: u8) {
    match ESCAPES.iter().find(|(character, _)| *character == byte) {
        Some((_, letter)) => text.extend(['\\', char::from(*letter)]),
        None => _ = write!(text, "\\x{byte:02x}"),
    }
}

/// Every byte as in `\x6f`.
pub fn hexadecimal(bytes: &[u8]) -> Vec<u8> {
    let digits = hex::encode(bytes);
    let (pairs, _) = digits.as_bytes().as_chunks();
    pairs.iter().map(|&[high, low]| [b'\\', b'x', high, low]).collect::<Vec<_>>().into_flattened()
}

/// Takes a string in double quotes, single quotes or backticks from the start of `rest`. Only the first has escapes.
pub fn take_quoted(rest: &mut &[u8]) -> Option<Vec<u8>> {
    let quote = *rest.split_off_first().filter(|quote| b"\"'`".contains(quote))?;
    let mut word = Vec::new();
    loop {
        match *rest.split_off_first()? {
            byte if byte == quote => return Some(word),
            b'\\' if quote == b'"' => take_escape(rest, &mut word)?,
            byte => word.push(byte),
        }
    }
}

fn take_escape(rest: &mut &[u8], word: &mut Vec<u8>) -> Option<()> {
    if rest.first()?.is_ascii_digit() {
        word.push(take_number(rest, 3, 8)?.try_into().ok()?);
        return Some(());
    }
    match *rest.split_off_first()? {
        b'x' => word.push(take_number(rest, 2, 16)?.try_into().ok()?),
        b'u' => word.extend(char::from_u32(take_number(rest, 4, 16)?)?.to_string().bytes()),
        b'U' => word.extend(char::from_u32(take_number(rest, 8, 16)?)?.to_string().bytes()),
        letter => word.push(ESCAPES.iter().find(|(_, known)| *known == letter)?.0),
    }
    Some(())
}

fn take_number(rest: &mut &[u8], digits: usize, radix: u32) -> Option<u32> {
    rest.split_off(..digits)?
        .iter()
        .try_fold(0, |number, digit| Some(number * radix + char::from(*digit).to_digit(radix)?))
}

/// Divides a line at its spaces. None if a string in quotes is not valid.
pub fn split_words(mut rest: &[u8]) -> Option<Vec<Vec<u8>>> {
    let mut words = Vec::new();
    loop {
        rest = rest.trim_ascii_start();
        words.push(match rest.first() {
            None => return Some(words),
            Some(b'"' | b'\'') => take_quoted(&mut rest)?,
            Some(_) => rest.split_off(..rest.iter().position(u8::is_ascii_whitespace).unwrap_or(rest.len()))?.to_vec(),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::{quoted, split_words};

    #[test]
    fn any_bytes_come_back_from_their_quotes() {
        let bytes: Vec<u8> = (0..=255).chain("ä\u{202e}😀".bytes()).collect();
        assert_eq!(split_words(quoted(&bytes).as_bytes()).unwrap(), [bytes]);
    }

    #[test]
    fn a_wrong_escape_is_refused() {
        for line in [r#""\400""#, r#""\x+1""#, r#""\ud800""#, r#""\q""#, r#""open"#] {
            assert_eq!(split_words(line.as_bytes()), None, "{line}");
        }
    }
}
