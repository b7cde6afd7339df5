//! The headers of a response: their limits, and those that the client uses.

use http::header::{CONNECTION, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, LOCATION, TRANSFER_ENCODING};
use http::response::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, Version};

/// A head from etcd has a few hundred bytes in ten lines.
pub const MAX_HEAD_BYTES: usize = 64 << 10;

/// This is hyper's default. Setting it would cost an allocation for each response.
pub const MAX_HEADERS: usize = 100;

/// The bytes of a head, without the white space that parsing has removed.
pub(super) fn size_of_head(head: &Parts) -> usize {
    let reason = head.extensions.get::<hyper::ext::ReasonPhrase>().map_or(0, |reason| reason.as_bytes().len());
    let lines = head.headers.iter().map(|(name, value)| name.as_str().len() + value.len() + ": \r\n".len());
    "HTTP/1.1 200 \r\n\r\n".len() + reason + lines.sum::<usize>()
}

/// Whether the server leaves the connection open after this response (RFC 9112, 9.3).
pub(super) fn keeps_alive(head: &Parts) -> bool {
    let has_option = |option: &[u8]| {
        let values = head.headers.get_all(CONNECTION).into_iter();
        let mut options = values.flat_map(|value| value.as_bytes().split(|byte| *byte == b','));
        options.any(|given| given.trim_ascii().eq_ignore_ascii_case(option))
    };
    let is_delimited = head.headers.contains_key(CONTENT_LENGTH)
        || head.headers.contains_key(TRANSFER_ENCODING)
        || matches!(head.status.as_u16(), 204 | 304);
    is_delimited && !has_option(b"close") && (head.version == Version::HTTP_11 || has_option(b"keep-alive"))
}

/// The headers of a response that the client uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Name {
    ContentEncoding,
    ContentType,
    EtcdClusterId,
    EtcdIndex,
    Location,
}

impl Name {
    const ALL: [Name; 5] =
        [Name::ContentEncoding, Name::ContentType, Name::EtcdClusterId, Name::EtcdIndex, Name::Location];

    fn header(self) -> HeaderName {
        match self {
            Name::ContentEncoding => CONTENT_ENCODING,
            Name::ContentType => CONTENT_TYPE,
            Name::EtcdClusterId => const { HeaderName::from_static("x-etcd-cluster-id") },
            Name::EtcdIndex => const { HeaderName::from_static("x-etcd-index") },
            Name::Location => LOCATION,
        }
    }
}

#[derive(Debug, Clone, Default)]
pub struct Headers(pub(super) HeaderMap);

impl Headers {
    /// The value of the first header with this name.
    pub fn get(&self, name: Name) -> Option<&[u8]> {
        self.0.get(name.header()).map(HeaderValue::as_bytes)
    }

    /// Like `get`, but only for printable ASCII, which covers every value that etcd sends.
    pub fn text(&self, name: Name) -> Option<&str> {
        self.0.get(name.header())?.to_str().ok()
    }

    /// Copies the values, so that they do not keep the connection's buffer alive.
    pub fn detached(&self) -> Headers {
        Name::ALL.into_iter().filter_map(|name| Some((name, self.get(name)?))).collect()
    }
}

/// Leaves out the values that no header can have.
impl<V: AsRef<[u8]>> FromIterator<(Name, V)> for Headers {
    fn from_iter<I: IntoIterator<Item = (Name, V)>>(pairs: I) -> Headers {
        let copy = |(name, value): (Name, V)| {
            Some((name.header(), HeaderValue::from_bytes(value.as_ref().trim_ascii()).ok()?))
        };
        Headers(pairs.into_iter().filter_map(copy).collect())
    }
}

/// Parses digits only, as Go does. Rust's parser would also accept a plus sign.
pub fn parse_decimal(text: &[u8]) -> Option<u64> {
    std::str::from_utf8(text).ok().filter(|text| !text.starts_with('+'))?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers() -> Headers {
        let lines = [(Name::EtcdIndex, "42"), (Name::EtcdIndex, "43"), (Name::Location, ""), (Name::ContentType, "é")];
        lines.into_iter().collect()
    }

    #[test]
    fn the_first_line_of_a_name_counts() {
        assert_eq!(headers().get(Name::EtcdIndex), Some(&b"42"[..]));
        assert_eq!(headers().get(Name::Location), Some(&b""[..]));
        assert_eq!(headers().get(Name::EtcdClusterId), None);
    }

    #[test]
    fn only_plain_text_is_given_as_text() {
        assert_eq!(headers().text(Name::EtcdIndex), Some("42"));
        assert_eq!((headers().get(Name::ContentType), headers().text(Name::ContentType)), (Some("é".as_bytes()), None));
    }

    #[test]
    fn the_values_can_be_kept_without_the_rest() {
        let (all, place) = (headers(), |headers: &Headers| headers.get(Name::EtcdIndex).map(<[u8]>::as_ptr));
        let kept = all.detached();
        assert_eq!(Name::ALL.map(|name| kept.get(name)), Name::ALL.map(|name| all.get(name)));
        assert_ne!(place(&kept), place(&all));
    }
}
