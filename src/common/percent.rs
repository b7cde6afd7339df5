//! Percent-encoding, byte for byte as Go's `net/url` does it.

use std::borrow::Cow;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, percent_encode};

use super::error::{Error, Result};
use super::memory;

/// What `url.QueryEscape` escapes.
const ESCAPED_IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// What `URL.EscapedPath` escapes.
const ESCAPED_IN_PATH: &AsciiSet = &ESCAPED_IN_QUERY
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b',')
    .remove(b'/')
    .remove(b':')
    .remove(b';')
    .remove(b'=')
    .remove(b'@');

/// Appends `text` as part of a URL path. The output is ASCII.
pub fn append_path(into: &mut Vec<u8>, text: &[u8]) {
    percent_encode(text, ESCAPED_IN_PATH).for_each(|piece| into.extend_from_slice(piece.as_bytes()));
}

/// Appends `text` as a name or value of a query or form. The output is ASCII.
fn append_query(into: &mut Vec<u8>, text: &[u8]) {
    query_pieces(text).for_each(|piece| into.extend_from_slice(piece.as_bytes()));
}

/// The number of bytes that `append_query` writes for `text`.
pub fn query_length(text: &str) -> usize {
    query_pieces(text.as_bytes()).map(str::len).sum()
}

/// Each escaped byte is a piece of its own. A space becomes `+`.
fn query_pieces(text: &[u8]) -> impl Iterator<Item = &str> {
    percent_encode(text, ESCAPED_IN_QUERY).map(|piece| if piece == "%20" { "+" } else { piece })
}

/// Checks that `bytes` is UTF-8, as v2 requires. The error names `argument`.
pub fn utf8<'a>(argument: &str, bytes: &'a [u8]) -> Result<&'a str> {
    std::str::from_utf8(bytes).map_err(|error| {
        let offset = error.valid_up_to();
        let byte = bytes.get(offset).copied().unwrap_or(0);
        let why = format!(
            "is not UTF-8: byte 0x{byte:02x} at offset {offset}; etcd v2 would replace it silently, so encode binary data, for example as base64"
        );
        Error::invalid_argument(argument, why)
    })
}

/// Converts the encoder's output, which is always ASCII, to a string.
pub fn ascii(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).unwrap_or_default()
}

/// Like `append_path`, for a `String`.
pub fn push_path(into: &mut String, text: &str) {
    into.extend(percent_encode(text.as_bytes(), ESCAPED_IN_PATH));
}

/// Encodes the pairs that have a value as `name=value&name=value`, like Go's `url.Values.Encode`. The names must be
/// sorted, as Go sorts them, and must need no escaping.
pub fn form(pairs: &[(&'static str, Option<&str>)]) -> Result<Vec<u8>> {
    debug_assert!(pairs.is_sorted_by_key(|(name, _)| name));
    let given = || pairs.iter().filter_map(|(name, value)| value.map(|value| (*name, value)));
    // Allocate the exact length, so that the buffer neither grows nor keeps unused capacity.
    let lengths = given().map(|(name, value)| name.len() + query_length(value) + 2);
    let length = lengths.sum::<usize>().saturating_sub(1);
    let mut encoded = memory::vec_with_capacity(length, "a request")?;
    for (name, value) in given() {
        if !encoded.is_empty() {
            encoded.push(b'&');
        }
        encoded.extend_from_slice(name.as_bytes());
        encoded.push(b'=');
        append_query(&mut encoded, value.as_bytes());
    }
    Ok(encoded)
}

/// Like `form`, for unsorted pairs that are known to be small.
pub fn push_form<'a>(into: &mut String, mut pairs: Vec<(&'a str, Cow<'a, str>)>) {
    pairs.sort_by_key(|(name, _)| *name);
    let mut encoded = std::mem::take(into).into_bytes();
    for (name, value) in pairs {
        if !encoded.is_empty() {
            encoded.push(b'&');
        }
        append_query(&mut encoded, name.as_bytes());
        encoded.push(b'=');
        append_query(&mut encoded, value.as_bytes());
    }
    *into = ascii(encoded);
}

/// Decodes `name=value&...`; text that is not valid percent-encoding stays as it is.
pub fn parse_form(encoded: &str) -> Vec<(String, String)> {
    let pairs = encoded.split('&').filter(|pair| !pair.is_empty());
    let split = pairs.map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    split.map(|(name, value)| (decode(&name.replace('+', " ")), decode(&value.replace('+', " ")))).collect()
}

/// Undoes percent-encoding; bytes that are not UTF-8 afterwards become U+FFFD.
pub fn decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_encoded_as_go_encodes_them() {
        let mut encoded = String::new();
        push_path(&mut encoded, "/a b?c#d%e&f+g;h=i:j@k,l$m!n'o(p)q*r~s[t]u\"v\\w\0x é");
        let expected = "/a%20b%3Fc%23d%25e&f+g;h=i:j@k,l$m%21n%27o%28p%29q%2Ar~s%5Bt%5Du%22v%5Cw%00x%20%C3%A9";
        assert_eq!(encoded, expected);
    }

    #[test]
    fn forms_are_encoded_as_go_encodes_them() {
        let pairs = [("refresh", None), ("ttl", Some("5")), ("value", Some("bar+baz qux/é"))];
        assert_eq!(ascii(form(&pairs).expect("room")), "ttl=5&value=bar%2Bbaz+qux%2F%C3%A9");
        assert_eq!(ascii(form(&[("value", Some("%20 "))]).expect("room")), "value=%2520+");
        assert!(form(&[("value", None)]).expect("room").is_empty());
    }

    #[test]
    fn pairs_in_any_order_are_sorted() {
        let mut encoded = String::new();
        push_form(&mut encoded, vec![("b", "1 2".into()), ("a&", "é".into())]);
        assert_eq!(encoded, "a%26=%C3%A9&b=1+2");
    }

    #[test]
    fn a_form_has_its_length_from_the_start() {
        for repeated in [0, 1, 3, 30, 52, memory::LARGE] {
            let value = "a b\u{1}é".repeat(repeated);
            let encoded = form(&[("ttl", Some("5")), ("value", Some(&value))]).expect("room");
            assert_eq!(encoded.len(), "ttl=5&value=".len() + "a+b%01%C3%A9".len() * repeated);
            assert_eq!(encoded.capacity(), encoded.len());
        }
    }

    #[test]
    fn every_byte_is_encoded_the_same_wherever_it_stands() {
        for character in (0..=0x7f_u8).map(char::from) {
            let literal_in_query = character.is_ascii_alphanumeric() || "-_.~".contains(character);
            let literal_in_path = literal_in_query || "$&+,/:;=@".contains(character);
            let percent = format!("%{:02X}", u32::from(character));
            let in_path = if literal_in_path { character.to_string() } else { percent.clone() };
            let in_query = match character {
                ' ' => "+".to_owned(),
                _ if literal_in_query => character.to_string(),
                _ => percent,
            };
            for position in 0..40 {
                let text = |middle: &str| format!("{}{middle}{}", "x".repeat(position), "y".repeat(40 - position));
                let plain = text(&character.to_string());
                let (mut path, mut query) = (Vec::new(), Vec::new());
                append_path(&mut path, plain.as_bytes());
                append_query(&mut query, plain.as_bytes());
                assert_eq!(query_length(&plain), query.len());
                assert_eq!((ascii(path), ascii(query)), (text(&in_path), text(&in_query)), "{character:?}");
            }
        }
    }

    #[test]
    fn decoding_undoes_encoding_and_keeps_what_is_not_encoded() {
        assert_eq!(decode("a%20b%2Fc%zz%4"), "a b/c%zz%4");
        assert_eq!(
            parse_form("x=1&y&z=a+b%2B"),
            [("x", "1"), ("y", ""), ("z", "a b+")].map(|(n, v)| (n.into(), v.into()))
        );
    }
}
