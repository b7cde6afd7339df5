//! Encodes DNS queries for SRV records and parses the responses.

/// An SRV record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Record {
    pub priority: u16,
    pub weight: u16,
    pub port: u16,
    /// Without the trailing dot. Empty if the service is explicitly unavailable (RFC 2782).
    pub target: String,
}

/// A parsed response.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Records(Vec<Record>),
    /// The name does not exist or has no SRV records. This is final, so no other server is queried.
    NoSuchName,
    /// The server failed or refused the query.
    Failed(String),
    /// The response did not fit. Repeat the query over TCP.
    Truncated,
}

const HEADER_BYTES: usize = 12;
const SRV: u16 = 33;
const CLASS_IN: u16 = 1;
/// Masks for the header's flags: QR, TC, RD and RCODE.
const RESPONSE: u16 = 0x8000;
const TRUNCATION: u16 = 0x0200;
const RECURSION_DESIRED: u16 = 0x0100;
const RCODE_MASK: u16 = 0x000f;

/// Encodes a query for the SRV records of `name`.
pub(super) fn encode_query(id: u16, name: &str) -> Result<Vec<u8>, String> {
    let name = name.strip_suffix('.').unwrap_or(name);
    if name.split('.').any(|label| label.is_empty() || label.len() > 63) || name.len() > 253 {
        return Err("is no domain name: a part is empty or longer than 63 bytes, or the whole longer than 253".into());
    }
    if name.contains('\\') {
        return Err("is no domain name: there is a backslash in it".into());
    }
    let mut message: Vec<u8> = [id, RECURSION_DESIRED, 1, 0, 0, 0].into_iter().flat_map(u16::to_be_bytes).collect();
    for label in name.split('.') {
        message.extend(u8::try_from(label.len()));
        message.extend(label.as_bytes());
    }
    message.push(0);
    message.extend([SRV, CLASS_IN].into_iter().flat_map(u16::to_be_bytes));
    Ok(message)
}

/// Returns None unless `bytes` is a response to this query. That is not an error, because any host could have sent it.
pub(super) fn parse_reply(bytes: &[u8], id: u16, name: &str) -> Option<Reply> {
    let mut cursor = MessageCursor { message: bytes, offset: 0 };
    let (reply_id, flags) = (cursor.read_u16()?, cursor.read_u16()?);
    if reply_id != id || flags & RESPONSE == 0 {
        return None;
    }
    let is_truncated = flags & TRUNCATION != 0;
    let Some(message) = parse_sections(cursor) else {
        // A truncated response may end anywhere.
        return is_truncated.then_some(Reply::Truncated);
    };
    if !message.question.eq_ignore_ascii_case(name.trim_end_matches('.')) {
        return None;
    }
    if is_truncated {
        return Some(Reply::Truncated);
    }
    Some(match flags & RCODE_MASK {
        0 if message.records.is_empty() => Reply::NoSuchName,
        0 => Reply::Records(message.records),
        1 => Reply::Failed("the server did not understand the question (FORMERR)".into()),
        2 => Reply::Failed("the server failed (SERVFAIL)".into()),
        3 => Reply::NoSuchName,
        4 => Reply::Failed("the server does not answer such questions (NOTIMP)".into()),
        5 => Reply::Failed("the server refused (REFUSED)".into()),
        other => Reply::Failed(format!("the server answered with the code {other}")),
    })
}

struct Message {
    /// The name in the first question.
    question: String,
    records: Vec<Record>,
}

/// Parses the message after the id and flags. Ignores the authority and additional sections.
fn parse_sections(mut cursor: MessageCursor<'_>) -> Option<Message> {
    let (questions, answers) = (cursor.read_u16()?, cursor.read_u16()?);
    cursor.offset = HEADER_BYTES;
    let mut question = None;
    for _ in 0..questions {
        let name = cursor.name()?;
        // Type and class.
        cursor.skip(4)?;
        question.get_or_insert(name);
    }
    let mut records = Vec::new();
    for _ in 0..answers {
        // The owner name is not checked, because an alias makes it differ from the queried name.
        cursor.name()?;
        let (kind, class) = (cursor.read_u16()?, cursor.read_u16()?);
        // TTL.
        cursor.skip(4)?;
        let length = cursor.read_u16()?;
        let end = cursor.offset + usize::from(length);
        if (kind, class) == (SRV, CLASS_IN) {
            let (priority, weight, port) = (cursor.read_u16()?, cursor.read_u16()?, cursor.read_u16()?);
            records.push(Record { priority, weight, port, target: cursor.name()? });
            if cursor.offset != end {
                return None;
            }
        } else {
            cursor.skip(usize::from(length))?;
        }
    }
    Some(Message { question: question?, records })
}

struct MessageCursor<'a> {
    message: &'a [u8],
    offset: usize,
}

impl MessageCursor<'_> {
    fn read_u16(&mut self) -> Option<u16> {
        let bytes = self.message.get(self.offset..)?.first_chunk()?;
        self.offset += 2;
        Some(u16::from_be_bytes(*bytes))
    }

    fn skip(&mut self, length: usize) -> Option<()> {
        self.offset += length;
        (self.offset <= self.message.len()).then_some(())
    }

    /// Reads a name and joins its labels with dots. Dots and backslashes inside a label are escaped with a backslash.
    fn name(&mut self) -> Option<String> {
        let (mut name, mut length) = (String::new(), 1);
        let (mut offset, mut end) = (self.offset, None);
        loop {
            let size = usize::from(*self.message.get(offset)?);
            match size {
                0 => break,
                // A label. The limit on the name's length also ends pointer loops.
                1..64 => {
                    length += 1 + size;
                    let label = self.message.get(offset + 1..=offset + size).filter(|_| length <= 255)?;
                    if !name.is_empty() {
                        name.push('.');
                    }
                    for letter in String::from_utf8_lossy(label).chars() {
                        if matches!(letter, '.' | '\\') {
                            name.push('\\');
                        }
                        name.push(letter);
                    }
                    offset += 1 + size;
                }
                // A compression pointer: the name continues at an earlier 14-bit offset.
                0xc0.. => {
                    let pointer = (size & 0x3f) << 8 | usize::from(*self.message.get(offset + 1)?);
                    end = end.or(Some(offset + 2));
                    offset = Some(pointer).filter(|pointer| *pointer < offset)?;
                }
                _ => return None,
            }
        }
        self.offset = end.unwrap_or(offset + 1);
        Some(name)
    }
}

#[cfg(test)]
mod tests {
    use simple_dns::rdata::{A, RData, SRV};
    use simple_dns::{CLASS, Name, Packet, PacketFlag, QCLASS, QTYPE, Question, RCODE, ResourceRecord, TYPE};

    use super::*;

    fn response(id: u16, name: &str) -> Packet<'_> {
        let mut packet = Packet::new_reply(id);
        let question =
            Question::new(Name::new(name).expect("a name"), QTYPE::TYPE(TYPE::SRV), QCLASS::CLASS(CLASS::IN), false);
        packet.questions.push(question);
        packet
    }

    #[test]
    fn only_answers_to_the_question_count() {
        let bytes = |id, name| response(id, name).build_bytes_vec().expect("a message");
        assert_eq!(parse_reply(&bytes(7, "A.example"), 7, "a.EXAMPLE."), Some(Reply::NoSuchName));
        assert_eq!(parse_reply(&bytes(8, "a.example"), 7, "a.example"), None);
        assert_eq!(parse_reply(&bytes(7, "b.example"), 7, "a.example"), None);
        assert_eq!(
            parse_reply(&encode_query(7, "a.example").expect("a query"), 7, "a.example"),
            None,
            "the question itself"
        );
        assert_eq!(parse_reply(b"", 7, "a.example"), None);
        assert_eq!(parse_reply(b"\0\x07garbage, and more of it", 7, "a.example"), None);
    }

    #[test]
    fn a_truncated_answer_is_known_wherever_it_ends() {
        let mut packet = response(7, "a.example");
        packet.set_flags(PacketFlag::TRUNCATION);
        let bytes = packet.build_bytes_vec().expect("a message");
        assert_eq!(parse_reply(&bytes, 7, "a.example"), Some(Reply::Truncated));
        assert_eq!(parse_reply(&bytes[..20], 7, "a.example"), Some(Reply::Truncated));
    }

    /// Two SRV records with an A record between them.
    fn full_response(id: u16, name: &str) -> Packet<'_> {
        let mut packet = response(id, name);
        let record = |data| ResourceRecord::new(Name::new(name).expect("a name"), CLASS::IN, 60, data);
        let srv = |priority, weight, port, target| RData::SRV(SRV { priority, weight, port, target });
        let target = |target| Name::new(target).expect("a name");
        packet.answers.push(record(srv(1, 2, 2379, target("one.a.example"))));
        packet.answers.push(record(RData::A(A { address: 7 })));
        packet.answers.push(record(srv(3, 0, 2380, target(r"t\.w\\o.a.example"))));
        packet
    }

    #[test]
    fn questions_are_those_of_another_library() {
        for name in ["a.example", "_etcd-client._tcp.example.com.", "x"] {
            let mut packet = Packet::new_query(515);
            packet.set_flags(PacketFlag::RECURSION_DESIRED);
            let query_name = Name::new(name).expect("a name");
            packet.questions.push(Question::new(query_name, QTYPE::TYPE(TYPE::SRV), QCLASS::CLASS(CLASS::IN), false));
            assert_eq!(
                encode_query(515, name).expect("a query"),
                packet.build_bytes_vec().expect("a message"),
                "{name}"
            );
        }
        for wrong in ["", ".", "a..example", &"x".repeat(64), &"x.".repeat(128), r"a\.example"] {
            assert!(encode_query(7, wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn records_are_read_with_and_without_references_to_what_was_before() {
        let packet = full_response(7, "a.example");
        let record = |priority, weight, port, target: &str| Record { priority, weight, port, target: target.into() };
        let expected = vec![record(1, 2, 2379, "one.a.example"), record(3, 0, 2380, r"t\.w\\o.a.example")];
        for bytes in [packet.build_bytes_vec(), packet.build_bytes_vec_compressed()] {
            let bytes = bytes.expect("a message");
            assert_eq!(parse_reply(&bytes, 7, "a.example"), Some(Reply::Records(expected.clone())));
            for end in 0..bytes.len() {
                assert_eq!(parse_reply(&bytes[..end], 7, "a.example"), None, "cut at {end}");
            }
        }
    }

    #[test]
    fn what_the_server_says_of_itself_is_told() {
        let codes = [
            (RCODE::FormatError, "FORMERR"),
            (RCODE::ServerFailure, "SERVFAIL"),
            (RCODE::NotImplemented, "NOTIMP"),
            (RCODE::Refused, "REFUSED"),
            (RCODE::YXDOMAIN, "code 6"),
        ];
        for (code, expected) in codes {
            let mut packet = response(7, "a.example");
            *packet.rcode_mut() = code;
            match parse_reply(&packet.build_bytes_vec().expect("a message"), 7, "a.example") {
                Some(Reply::Failed(why)) => assert!(why.contains(expected), "{why}"),
                other => panic!("{other:?}"),
            }
        }
        let mut packet = response(7, "a.example");
        *packet.rcode_mut() = RCODE::NameError;
        assert_eq!(parse_reply(&packet.build_bytes_vec().expect("a message"), 7, "a.example"), Some(Reply::NoSuchName));
    }

    #[test]
    fn a_name_that_goes_in_a_circle_or_forward_is_no_name() {
        let read = |bytes: &[u8]| MessageCursor { message: bytes, offset: 2 }.name();
        assert_eq!(read(b"\x01x\xc0\x00\x00"), None, "a circle through what was before");
        assert_eq!(read(b"\x00_\xc0\x00"), Some(String::new()), "the root");
        assert_eq!(read(b"__\x01x\xc0\x02"), None, "a circle with a label");
        assert_eq!(read(b"__\xc0\x02"), None, "itself");
        assert_eq!(read(b"__\xc0\x04\x00"), None, "forward");
        assert_eq!(read(b"__\x01x\xc0"), None, "half of a reference");
        assert_eq!(read(b"__\x41x\x00"), None, "a kind of label that there is not");
        assert_eq!(MessageCursor { message: b"\x01y\x00\x01x\xc0\x00", offset: 3 }.name().as_deref(), Some("x.y"));
    }

    #[test]
    fn no_bytes_of_an_answer_make_it_panic() {
        let whole = full_response(7, "a.example").build_bytes_vec_compressed().expect("a message");
        for end in 0..whole.len() {
            for byte in [0_u8, 1, 0x3f, 0xc0, 0xff] {
                let mut bytes = whole.clone();
                bytes[end] = byte;
                let _ = parse_reply(&bytes, 7, "a.example");
                let _ = parse_reply(&bytes[..end], 7, "a.example");
            }
        }
    }
}
