//! The response headers that the client uses, stored as ranges of the head that are recorded during parsing.

use bytes::Bytes;

/// The headers that the client uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Name {
    ContentEncoding,
    ContentLength,
    ContentType,
    EtcdClusterId,
    EtcdIndex,
    Location,
}

impl Name {
    const ALL: [Name; 6] = [
        Name::ContentEncoding,
        Name::ContentLength,
        Name::ContentType,
        Name::EtcdClusterId,
        Name::EtcdIndex,
        Name::Location,
    ];

    fn text(self) -> &'static str {
        match self {
            Name::ContentEncoding => "content-encoding",
            Name::ContentLength => "content-length",
            Name::ContentType => "content-type",
            Name::EtcdClusterId => "x-etcd-cluster-id",
            Name::EtcdIndex => "x-etcd-index",
            Name::Location => "location",
        }
    }

    /// The length alone rules out nearly all other names.
    fn parse(text: &str) -> Option<Name> {
        let name = match (text.len(), text.as_bytes().first()) {
            (8, _) => Name::Location,
            (12, Some(b'c' | b'C')) => Name::ContentType,
            (12, _) => Name::EtcdIndex,
            (14, _) => Name::ContentLength,
            (16, _) => Name::ContentEncoding,
            (17, _) => Name::EtcdClusterId,
            _ => return None,
        };
        name.text().eq_ignore_ascii_case(text).then_some(name)
    }
}

/// The start and end of a value in the head, which is at most 64 KiB long.
type ValueRange = (u16, u16);

/// No value starts at offset 0, because its name precedes it.
const ABSENT: ValueRange = (0, 0);

#[derive(Debug, Clone, Copy)]
pub struct ValueRanges([ValueRange; Name::ALL.len()]);

impl Default for ValueRanges {
    fn default() -> ValueRanges {
        ValueRanges([ABSENT; Name::ALL.len()])
    }
}

impl ValueRanges {
    /// Records a header whose `value` is a slice of `head`. The first header of each name wins.
    pub fn record(&mut self, head: &[u8], name: &str, value: &[u8]) {
        if let Some(range) = Name::parse(name).and_then(|name| self.0.get_mut(name as usize))
            && *range == ABSENT
        {
            let begin = (value.as_ptr() as usize).wrapping_sub(head.as_ptr() as usize);
            *range = value_range(begin, value.len());
        }
    }
}

fn value_range(begin: usize, length: usize) -> ValueRange {
    let end = begin.saturating_add(length);
    match (u16::try_from(begin), u16::try_from(end)) {
        (Ok(begin), Ok(end)) => (begin, end),
        _ => ABSENT,
    }
}

#[derive(Debug, Clone, Default)]
pub struct Headers {
    head: Bytes,
    ranges: ValueRanges,
}

impl Headers {
    pub fn new(head: Bytes, ranges: ValueRanges) -> Headers {
        Headers { head, ranges }
    }

    /// The value of the first header with this name.
    pub fn get(&self, name: Name) -> Option<&[u8]> {
        let range = self.ranges.0.get(name as usize).filter(|range| **range != ABSENT)?;
        self.head.get(range.0.into()..range.1.into()).map(<[u8]>::trim_ascii)
    }

    /// Like `get`, but only for printable ASCII, which covers every value that etcd sends.
    pub fn text(&self, name: Name) -> Option<&str> {
        let value = self.get(name)?;
        let is_plain = value.iter().all(|byte| matches!(byte, b' '..=b'~' | b'\t'));
        if is_plain { std::str::from_utf8(value).ok() } else { None }
    }

    /// Copies the values, so that they do not keep the head's buffer alive.
    pub fn detached(&self) -> Headers {
        Name::ALL.into_iter().filter_map(|name| Some((name, self.get(name)?))).collect()
    }
}

impl<'a> FromIterator<(Name, &'a [u8])> for Headers {
    fn from_iter<I: IntoIterator<Item = (Name, &'a [u8])>>(pairs: I) -> Headers {
        // Pad by one byte, so that no range equals `ABSENT`.
        let (mut head, mut ranges) = (vec![b' '], ValueRanges::default());
        for (name, value) in pairs {
            if let Some(range) = ranges.0.get_mut(name as usize) {
                *range = value_range(head.len(), value.len());
                head.extend_from_slice(value);
            }
        }
        Headers { head: head.into(), ranges }
    }
}

#[cfg(test)]
impl<'a> FromIterator<(Name, &'a str)> for Headers {
    fn from_iter<I: IntoIterator<Item = (Name, &'a str)>>(pairs: I) -> Headers {
        pairs.into_iter().map(|(name, value)| (name, value.as_bytes())).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers() -> Headers {
        let head = Bytes::from_static(b"x-ETCD-index:\t 42 \r\nX-Etcd-Index: 43\nLocation:\r\nContent-Type: \xff\r\n");
        let mut ranges = ValueRanges::default();
        for line in head.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()) {
            let colon = line.iter().position(|byte| *byte == b':').expect("a colon");
            ranges.record(&head, std::str::from_utf8(&line[..colon]).expect("a name"), &line[colon + 1..]);
        }
        Headers::new(head, ranges)
    }

    #[test]
    fn a_name_is_found_however_it_is_written_and_the_first_line_counts() {
        assert_eq!(headers().get(Name::EtcdIndex), Some(&b"42"[..]));
        assert_eq!(headers().get(Name::Location), Some(&b""[..]));
        assert_eq!(headers().get(Name::EtcdClusterId), None);
    }

    #[test]
    fn only_plain_text_is_given_as_text() {
        assert_eq!(headers().text(Name::EtcdIndex), Some("42"));
        assert_eq!((headers().get(Name::ContentType), headers().text(Name::ContentType)), (Some(&b"\xff"[..]), None));
    }

    #[test]
    fn the_values_can_be_kept_without_the_rest() {
        let kept = headers().detached();
        for name in Name::ALL {
            assert_eq!(kept.get(name), headers().get(name), "{name:?}");
        }
        assert_eq!(kept.head.len(), 4);
    }
}
