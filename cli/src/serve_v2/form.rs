//! The fields of a request, as Go reads them. The crate form_urlencoded would accept bad escapes, and lose bytes.

use std::borrow::Cow;

use etcd_client::ApiCode;
use percent_encoding::percent_decode;

use super::answer::Refusal;

/// The fields that v2 has. Others are only checked for their escapes, so that a million of them take no memory.
const NAMES: [&str; 14] = [
    "dir",
    "noValueOnSuccess",
    "prevExist",
    "prevIndex",
    "prevValue",
    "quorum",
    "recursive",
    "refresh",
    "sorted",
    "stream",
    "ttl",
    "value",
    "wait",
    "waitIndex",
];

/// The first value of each field.
#[derive(Debug, Default)]
pub struct Form(Vec<(&'static str, Vec<u8>)>);

impl Form {
    /// The fields of the body precede those of the query.
    pub fn parse(body: &[u8], query: &[u8]) -> Result<Form, Refusal> {
        let mut form = Form::default();
        for field in [body, query].iter().flat_map(|text| text.split(|byte| *byte == b'&')) {
            // Older releases of Go end a field there, and newer ones refuse it.
            if field.contains(&b';') {
                return Err(Refusal::new(ApiCode::INVALID_FORM, "invalid semicolon separator in query"));
            }
            let mut parts = field.splitn(2, |byte| *byte == b'=').map(decode_part);
            let name = parts.next().transpose()?.unwrap_or_default();
            let value = parts.next().transpose()?.unwrap_or_default();
            if let Some(name) = NAMES.iter().find(|known| known.as_bytes() == name)
                && form.get(name).is_none()
            {
                form.0.push((name, value));
            }
        }
        Ok(form)
    }

    pub fn get(&self, name: &str) -> Option<&[u8]> {
        self.0.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_slice())
    }
}

fn decode_part(text: &[u8]) -> Result<Vec<u8>, Refusal> {
    let spaced: Vec<u8> = text.iter().map(|byte| if *byte == b'+' { b' ' } else { *byte }).collect();
    unescape(&spaced).map(Cow::into_owned)
}

/// Decodes the escapes of a path or of a field.
pub fn unescape(text: &[u8]) -> Result<Cow<'_, [u8]>, Refusal> {
    for after_percent in text.split(|byte| *byte == b'%').skip(1) {
        let digits = after_percent.get(..2).unwrap_or(after_percent);
        if digits.len() < 2 || !digits.iter().all(u8::is_ascii_hexdigit) {
            return Err(Refusal::new(
                ApiCode::INVALID_FORM,
                format!("invalid URL escape \"%{}\"", digits.escape_ascii()),
            ));
        }
    }
    Ok(percent_decode(text).into())
}

#[cfg(test)]
mod tests {
    use super::Form;

    #[test]
    fn the_first_value_counts_and_the_body_comes_first() {
        let form = Form::parse(b"value=a+b%2B%ff=&value=later&&dir", b"value=query&%74tl=5").unwrap();
        assert_eq!(form.get("value"), Some(&b"a b+\xff="[..]));
        assert_eq!(form.get("dir"), Some(&b""[..]));
        assert_eq!(form.get("ttl"), Some(&b"5"[..]));
        assert_eq!(form.get("refresh"), None);
    }

    #[test]
    fn a_bad_escape_is_refused_in_any_field() {
        for text in ["value=100%", "value=%zz", "unknown=%4", "%=1", "value=%%41", "value=a;b"] {
            assert!(Form::parse(b"", text.as_bytes()).is_err(), "{text}");
        }
    }
}
