//! Encodes DNS queries for SRV records and parses the responses.

use simple_dns::rdata::RData;
use simple_dns::{CLASS, Name, Packet, PacketFlag, Question, ResourceRecord, TYPE, header_buffer};

use crate::common::memory;

/// An SRV record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    pub priority: u16,
    pub weight: u16,
    pub port: u16,
    /// Without the trailing dot. Empty if the service is explicitly unavailable (RFC 2782).
    pub target: String,
}

/// A parsed response.
#[derive(Debug, PartialEq, Eq)]
pub enum Reply {
    Records(Vec<Record>),
    /// The name does not exist or has no SRV records. This is final, so no other server is queried.
    NoSuchName,
    /// The server failed or refused the query.
    Failed(String),
    /// The response did not fit. Repeat the query over TCP.
    Truncated,
}

const HEADER_BYTES: usize = 12;
/// The counts of the authority and additional sections in the header.
const LATER_COUNTS: std::ops::Range<usize> = 8..HEADER_BYTES;
const MIN_QUESTION_BYTES: usize = 5;
const MIN_RECORD_BYTES: usize = 11;

/// How many bytes of memory simple-dns can make of one: a pointer to a long name becomes a list of 127 labels.
const MAX_EXPANSION: usize = 640;

/// Encodes a query for the SRV records of `name`.
pub fn encode_query(id: u16, name: &str) -> Result<Vec<u8>, String> {
    let name = name.strip_suffix('.').unwrap_or(name);
    if name.split('.').any(|label| label.is_empty() || label.len() > 63) || name.len() > 253 {
        return Err("is no domain name: a part is empty or longer than 63 bytes, or the whole longer than 253".into());
    }
    if name.contains('\\') {
        return Err("is no domain name: there is a backslash in it".into());
    }
    let mut query = Packet::new_query(id);
    query.set_flags(PacketFlag::RECURSION_DESIRED);
    query.questions.push(Question::new(Name::new_unchecked(name), TYPE::SRV.into(), CLASS::IN.into(), false));
    query.build_bytes_vec().map_err(|error| format!("is no domain name: {error}"))
}

/// Returns None unless `bytes` is a response to this query. That is not an error, because any host could have sent it.
pub fn parse_reply(bytes: &[u8], id: u16, name: &str) -> Option<Reply> {
    if header_buffer::id(bytes).ok()? != id || !header_buffer::has_flags(bytes, PacketFlag::RESPONSE).ok()? {
        return None;
    }
    let is_truncated = header_buffer::has_flags(bytes, PacketFlag::TRUNCATION).ok()?;
    if let Err(error) = memory::check_available(bytes.len() * MAX_EXPANSION, "a DNS answer") {
        return Some(Reply::Failed(error.message().into()));
    }
    let message = cut_after_answers(bytes);
    let packet = message.as_deref().and_then(|message| Packet::parse(message).ok());
    let Some(packet) = packet.filter(|packet| !packet.questions.is_empty()) else {
        // A truncated response may end anywhere.
        return is_truncated.then_some(Reply::Truncated);
    };
    if !packet.questions.first()?.qname.to_string().eq_ignore_ascii_case(name.trim_end_matches('.')) {
        return None;
    }
    if is_truncated {
        return Some(Reply::Truncated);
    }
    let records: Vec<Record> = packet.answers.iter().filter_map(srv_record).collect();
    // simple-dns does not keep the number of a response code that it does not know.
    Some(match bytes.get(3)? & 0x0f {
        0 if records.is_empty()
            && !packet.has_flags(PacketFlag::AUTHORITATIVE_ANSWER)
            && !packet.has_flags(PacketFlag::RECURSION_AVAILABLE) =>
        {
            Reply::Failed("the server neither has the domain nor asks others".into())
        }
        0 if records.is_empty() => Reply::NoSuchName,
        0 => Reply::Records(records),
        1 => Reply::Failed("the server did not understand the question (FORMERR)".into()),
        2 => Reply::Failed("the server failed (SERVFAIL)".into()),
        3 => Reply::NoSuchName,
        4 => Reply::Failed("the server does not answer such questions (NOTIMP)".into()),
        5 => Reply::Failed("the server refused (REFUSED)".into()),
        other => Reply::Failed(format!("the server answered with the code {other}")),
    })
}

/// Returns a copy that announces no sections after the answers, so that no fault in these spoils it. Returns None if
/// the message is too short for its questions and answers, because simple-dns reserves memory for all that are announced.
fn cut_after_answers(bytes: &[u8]) -> Option<Vec<u8>> {
    let (questions, answers) = (header_buffer::questions(bytes).ok()?, header_buffer::answers(bytes).ok()?);
    let needed = HEADER_BYTES + usize::from(questions) * MIN_QUESTION_BYTES + usize::from(answers) * MIN_RECORD_BYTES;
    if needed > bytes.len() {
        return None;
    }
    let mut message = bytes.to_vec();
    message.get_mut(LATER_COUNTS)?.fill(0);
    Some(message)
}

/// The owner name is not checked, because an alias makes it differ from the queried name.
fn srv_record(answer: &ResourceRecord<'_>) -> Option<Record> {
    let (RData::SRV(srv), CLASS::IN) = (&answer.rdata, answer.class) else { return None };
    Some(Record { priority: srv.priority, weight: srv.weight, port: srv.port, target: srv.target.to_string() })
}

#[cfg(test)]
mod tests {
    use simple_dns::rdata::{A, SRV};
    use simple_dns::{QCLASS, QTYPE, RCODE};

    use super::*;

    fn response(id: u16, name: &str) -> Packet<'_> {
        let mut packet = Packet::new_reply(id);
        let question =
            Question::new(Name::new(name).expect("a name"), QTYPE::TYPE(TYPE::SRV), QCLASS::CLASS(CLASS::IN), false);
        packet.questions.push(question);
        packet.set_flags(PacketFlag::RECURSION_AVAILABLE);
        packet
    }

    #[test]
    fn a_server_that_does_not_recurse_proves_no_absence() {
        let mut packet = response(7, "a.example");
        packet.remove_flags(PacketFlag::RECURSION_AVAILABLE);
        let reply = parse_reply(&packet.build_bytes_vec().expect("a message"), 7, "a.example");
        assert!(matches!(reply, Some(Reply::Failed(_))), "{reply:?}");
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
    fn questions_are_those_of_rfc_1035() {
        for (name, labels) in [
            ("a.example", &b"\x01a\x07example"[..]),
            ("_etcd-client._tcp.example.com.", b"\x0c_etcd-client\x04_tcp\x07example\x03com"),
            ("x", b"\x01x"),
        ] {
            let expected = [b"\x02\x03\x01\0\0\x01\0\0\0\0\0\0", labels, b"\0\0\x21\0\x01"].concat();
            assert_eq!(encode_query(515, name).expect("a query"), expected, "{name}");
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

    /// A response for `y` with one SRV record, whose target starts at offset 37.
    fn with_target(target: &[u8]) -> Vec<u8> {
        let start = b"\0\x07\x81\x80\0\x01\0\x01\0\0\0\0\x01y\0\0\x21\0\x01\xc0\x0c\0\x21\0\x01\0\0\0\x3c\0";
        [&start[..], &[6 + u8::try_from(target.len()).expect("short")], b"\0\x01\0\x02\0\x03", target].concat()
    }

    fn one_record(target: &str) -> Option<Reply> {
        Some(Reply::Records(vec![Record { priority: 1, weight: 2, port: 3, target: target.into() }]))
    }

    #[test]
    fn a_name_that_goes_in_a_circle_or_forward_is_no_name() {
        let read = |target: &[u8]| parse_reply(&with_target(target), 7, "y");
        assert_eq!(read(b"\x01x\xc0\x0c"), one_record("x.y"));
        assert_eq!(read(b"\xc0\x0e"), one_record(""), "the root");
        assert_eq!(read(b"\x01x\xc0\x25"), None, "a circle with a label");
        assert_eq!(read(b"\xc0\x25"), None, "itself");
        assert_eq!(read(b"\xc0\x27\x00"), None, "forward");
        assert_eq!(read(b"\x01x\xc0"), None, "half of a reference");
        assert_eq!(read(&[&b"\x41"[..], &[b'x'; 0x41], b"\0"].concat()), None, "a kind of label that there is not");
        let mut circle = with_target(b"\xc0\x23");
        circle[35..37].copy_from_slice(b"\x01x");
        assert_eq!(parse_reply(&circle, 7, "y"), None, "a circle through what was before");
    }

    #[test]
    fn no_memory_is_reserved_for_more_records_than_fit() {
        for count in [4..6, 6..8] {
            let mut bytes = with_target(b"\0");
            assert!(cut_after_answers(&bytes).is_some());
            bytes[count].fill(0xff);
            assert_eq!(cut_after_answers(&bytes), None);
        }
    }

    #[test]
    fn the_sections_after_the_answers_are_ignored() {
        let mut bytes = with_target(b"\x01x\0");
        bytes[8..12].fill(0xff);
        bytes.extend(b"no record");
        assert_eq!(parse_reply(&bytes, 7, "y"), one_record("x"));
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
