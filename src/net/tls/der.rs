//! The outermost parts of DER: as much as it takes to tell what a file holds, and where it ends.

pub(super) const INTEGER: u8 = 0x02;
pub(super) const BIT_STRING: u8 = 0x03;
pub(super) const OCTET_STRING: u8 = 0x04;
pub(super) const OBJECT_IDENTIFIER: u8 = 0x06;
pub(super) const SEQUENCE: u8 = 0x30;
/// What a standard numbers 0 in square brackets.
pub(super) const NUMBERED_0: u8 = 0xa0;

/// A value with its tag, and what follows it.
pub(super) struct Element<'a> {
    pub(super) tag: u8,
    pub(super) content: &'a [u8],
    pub(super) rest: &'a [u8],
}

/// The first value, if all of it is there.
pub(super) fn first(der: &[u8]) -> Option<Element<'_>> {
    let (&[tag, length], after) = der.split_first_chunk()?;
    let (length, after) = match length {
        0..=0x7f => (usize::from(length), after),
        // The length of the length; four bytes are more than any file that is read.
        0x81..=0x84 => {
            let (digits, after) = after.split_at_checked(usize::from(length & 0x7f))?;
            (digits.iter().fold(0, |length: usize, digit| length << 8 | usize::from(*digit)), after)
        }
        _ => return None,
    };
    let (content, rest) = after.split_at_checked(length)?;
    Some(Element { tag, content, rest })
}

/// Values that follow one another, as the fields of a SEQUENCE do.
pub(super) struct Values<'a>(&'a [u8]);

impl<'a> Values<'a> {
    pub(super) fn of(der: &'a [u8]) -> Values<'a> {
        Values(der)
    }

    /// The content of the next one. A value with another tag stays the next, so that optional ones can be passed over.
    pub(super) fn take(&mut self, tag: u8) -> Option<&'a [u8]> {
        let next = first(self.0).filter(|next| next.tag == tag)?;
        self.0 = next.rest;
        Some(next.content)
    }

    /// The next one with its tag and its length.
    pub(super) fn take_whole(&mut self, tag: u8) -> Option<&'a [u8]> {
        let before = self.0;
        self.take(tag)?;
        before.get(..before.len().checked_sub(self.0.len())?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_taken_one_after_another_and_optional_ones_are_passed_over() {
        let der = [SEQUENCE, 3, INTEGER, 1, 7, OCTET_STRING, 2, 8, 9];
        let mut values = Values::of(&der);
        assert_eq!(values.take(NUMBERED_0), None);
        assert_eq!(values.take_whole(SEQUENCE), Some(&[SEQUENCE, 3, INTEGER, 1, 7][..]));
        assert_eq!(values.take(OCTET_STRING), Some(&[8, 9][..]));
        assert_eq!(values.take(SEQUENCE), None);
    }

    #[test]
    fn a_value_ends_where_its_length_says() {
        let long = [&[0x30, 0x82, 0x01, 0x00][..], &[7; 256], b"behind"].concat();
        for (der, tag, length, rest) in [(&long[..], SEQUENCE, 256, 6), (&[2, 1, 9], INTEGER, 1, 0), (&[6, 0], 6, 0, 0)]
        {
            let first = first(der).expect("whole");
            assert_eq!((first.tag, first.content.len(), first.rest.len()), (tag, length, rest));
        }
    }

    #[test]
    fn what_is_cut_off_or_without_end_is_none() {
        for der in
            [&[][..], &[0x30], &[0x30, 2, 1], &[0x30, 0x80, 0, 0], &[0x30, 0x82, 1], &[0x30, 0x84, 255, 255, 255, 255]]
        {
            assert!(first(der).is_none(), "{der:?}");
        }
    }
}
