//! Header compression agrees with the examples of RFC 7541 and with the crate hpack.

use super::HeaderEncoder;
use super::*;
use crate::net::grpc::http2::fuzz::compress;

type List = Vec<(Vec<u8>, Vec<u8>)>;

fn decode(decoder: &mut HeaderDecoder, block: &[u8]) -> Result<List, Violation> {
    let mut list = Vec::new();
    decoder.decode(block, |name, value| list.push((name.to_vec(), value.to_vec()))).map(|()| list)
}

fn hex(digits: &str) -> Vec<u8> {
    (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).expect("hex")).collect()
}

fn check_example(decoder: &mut HeaderDecoder, block: &str, lines: &str, table_size: usize) {
    let fields = lines.lines().filter_map(|line| line.split_once(": "));
    assert_eq!(decode(decoder, &hex(block)), Ok(fields.map(|(name, value)| (name.into(), value.into())).collect()));
    assert_eq!(decoder.size, table_size);
}

#[test]
fn the_requests_of_appendix_c_are_decoded() {
    let plain = [
        "828684410f7777772e6578616d706c652e636f6d",
        "828684be58086e6f2d6361636865",
        "828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565",
    ];
    let compressed = [
        "828684418cf1e3c2e5f23a6ba0ab90f4ff",
        "828684be5886a8eb10649cbf",
        "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf",
    ];
    let get = |scheme, path| format!(":method: GET\n:scheme: {scheme}\n:path: {path}\n:authority: www.example.com\n");
    for [first, second, third] in [plain, compressed] {
        let decoder = &mut HeaderDecoder::default();
        check_example(decoder, first, &get("http", "/"), 57);
        check_example(decoder, second, &(get("http", "/") + "cache-control: no-cache"), 110);
        check_example(decoder, third, &(get("https", "/index.html") + "custom-key: custom-value"), 164);
    }
}

#[test]
fn the_responses_of_appendix_c_evict_entries() {
    let head = |status, second| {
        let date = format!("Mon, 21 Oct 2013 20:13:{second} GMT");
        format!(":status: {status}\ncache-control: private\ndate: {date}\nlocation: https://www.example.com\n")
    };
    let first = "488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97c8e9ae82\
                 ae43d3";
    let third = "88c16196d07abe941054d444a8200595040b8166e084a62d1bffc05a839bd9ab77ad94e7821dd7f2e6c7b335dfdfcd5b3960d5\
                 af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007";
    let more = "content-encoding: gzip\nset-cookie: foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1";
    let decoder = &mut HeaderDecoder::default();
    // Sets the size of the table to 256.
    check_example(decoder, "3fe101", "", 0);
    check_example(decoder, first, &head(302, 21), 222);
    check_example(decoder, "4883640effc1c0bf", &head(307, 21), 222);
    check_example(decoder, third, &(head(200, 22) + more), 215);
}

#[test]
fn invalid_blocks_are_refused() {
    for (block, why) in [
        ("80", "index 0"),
        ("be", "an index past the table"),
        ("3fe21f", "a table of 4097 bytes"),
        ("8820", "a table size after a field"),
        ("ffffffffffff01", "a huge integer"),
        ("480561", "a truncated string"),
        ("488100", "padding with zeros"),
        ("4881ff", "a whole byte of padding"),
        ("4884ffffffff", "the end-of-string symbol"),
    ] {
        assert_eq!(decode(&mut HeaderDecoder::default(), &hex(block)), Err(CORRUPT), "{why}");
    }
    assert_eq!(decode(&mut HeaderDecoder::default(), &[0x88; 2000]), Err(TOO_LARGE));
}

#[test]
fn every_byte_has_the_same_code_as_in_hpack() {
    let text: Vec<u8> = (0..=u8::MAX).collect();
    assert_eq!(loona_hpack::huffman::HuffmanDecoder::new().decode(&compress(&text)).as_ref(), Ok(&text));
    assert_eq!(decode_huffman(&compress(&text), text.len()), Some(text));
}

#[test]
fn blocks_from_hpack_are_decoded() {
    let (mut encoder, mut decoder) = (loona_hpack::Encoder::new(), HeaderDecoder::default());
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..300 {
        let field = |_| {
            let (name, value) = STATIC_TABLE[random.usize(..STATIC_TABLE.len())];
            match random.bool() {
                true => (name.into(), value.into()),
                false => (vec![random.u8(b'a'..=b'z')], vec![b'v'; [0, 127, 127, 400, 400, 4063][random.usize(..6)]]),
            }
        };
        let list: List = (0..8).map(field).collect();
        let block = encoder.encode(list.iter().map(|(name, value)| (&**name, &**value)));
        assert_eq!(decode(&mut decoder, &block), Ok(list));
    }
}

#[test]
fn hpack_decodes_our_blocks_while_the_table_fills_and_shrinks() {
    let mut random = fastrand::Rng::with_seed(1);
    for (longest, limit) in [(1, 4096), (1, 0), (300, 100), (20_000, 4095)] {
        let (mut encoder, mut decoder) = (HeaderEncoder::default(), loona_hpack::Decoder::new());
        for round in 0..300 {
            if round == 250 {
                encoder.limit_table(limit);
                decoder.set_max_table_size(limit as usize);
            }
            let value = random.u8(..150).to_string() + &"v".repeat(random.usize(..longest));
            encoder.begin_post(true);
            encoder.add("a", &value);
            encoder.add_secret("token", value.as_bytes());
            let expected = [(":method", "POST"), (":scheme", "https"), ("a", &value), ("token", &value)];
            let expected: List = expected.map(|(name, value)| (name.into(), value.into())).into();
            assert_eq!(decoder.decode(encoder.block()), Ok(expected));
        }
    }
}

#[test]
fn a_secret_is_never_indexed_even_if_the_table_has_it() {
    let mut encoder = HeaderEncoder::default();
    encoder.add("a", "b");
    encoder.add_secret("a", b"b");
    assert_eq!(encoder.block(), b"\x40\x01a\x01b\x10\x01a\x01b");
}
