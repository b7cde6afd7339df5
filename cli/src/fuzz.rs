//! The fuzz targets for what etcdc reads: strings in quotes, the lines of a transaction, the input of `import`, and
//! the forms that `serve-v2` gets.

use etcd_client::kv::Txn;
use etcd_client::testing::fuzz::{FuzzTarget, texts};
use hyper::Method;
use percent_encoding::{NON_ALPHANUMERIC, percent_encode};

use crate::ctl::data::import::records;
use crate::ctl::data::txn;
use crate::ctl::output::quoting::{quoted, split_words};
use crate::serve_v2::form::Form;
use crate::serve_v2::operation::Operation;

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "etcdc_words", seeds: || texts(WORDS), check: check_words },
    FuzzTarget { name: "etcdc_txn", seeds: || texts(TXN_LINES), check: check_txn_line },
    FuzzTarget { name: "etcdc_import", seeds: || texts(IMPORTS), check: check_import },
    FuzzTarget { name: "etcdc_form", seeds: || texts(FORMS), check: check_form },
];

const WORDS: &[&str] = &["put a 'b c'", r#""\x00\377\u00e4\U0001f600\n" plain"#];

const TXN_LINES: &[&str] =
    &[r#"mod("key") > "0""#, r#"value("k\n") != `v`"#, r#"lease("k") = "1f""#, "put k v --lease=1f", "del a --prefix"];

const IMPORTS: &[&str] = &[
    "{\"key\":\"a\",\"value\":\"b\"}\n{\"keyBase64\":\"/w==\",\"valueBase64\":\"\",\"lease\":\"1f\"}\n",
    r#"{"header":{"revision":2},"kvs":[{"key":"YQ==","mod_revision":2,"value":"Yg=="}],"more":true,"count":2}"#,
    "\u{feff}[{\"key\":\"\\ud83d\\ude00\",\"value\":\"\"}]",
];

const FORMS: &[&str] = &[
    "value=a+b%26%FF&ttl=5&prevExist=true&prevIndex=7&prevValue=x&value=second",
    "dir=1&refresh=T&ttl=0&noValueOnSuccess=false&&unknown",
    "wait=true&waitIndex=18446744073709551615&recursive=True&stream=t&sorted=0&quorum=F",
];

/// Words that are quoted again are read as the same words.
fn check_words(input: &[u8]) -> bool {
    let Some(words) = split_words(input) else { return false };
    let line = words.iter().map(quoted).collect::<Vec<_>>().join(" ");
    assert_eq!(split_words(line.as_bytes()), Some(words));
    true
}

/// No line can stand in both kinds of list, where a missing empty line would change its meaning.
fn check_txn_line(input: &[u8]) -> bool {
    let is_comparison = txn::comparison(input).is_ok();
    let is_operation = txn::add_operation(Txn::new(), input).is_ok();
    assert!(!(is_comparison && is_operation));
    is_comparison || is_operation
}

/// Every record has a key, and a text has the same records in UTF-16.
fn check_import(input: &[u8]) -> bool {
    let Some(pairs) = import(input) else { return false };
    assert!(pairs.iter().all(|(key, _)| !key.is_empty()));
    if let Ok(text) = str::from_utf8(input) {
        let marked = format!("\u{feff}{}", text.strip_prefix('\u{feff}').unwrap_or(text));
        let wide: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(import(&wide), Some(pairs));
    }
    true
}

fn import(input: &[u8]) -> Option<Vec<(Vec<u8>, Vec<u8>)>> {
    let mut pairs = Vec::new();
    let result = records::read(input, "the input", &mut |record| {
        pairs.push((record.key, record.value));
        Ok(())
    });
    result.ok().map(|_| pairs)
}

/// Any bytes come back from their escapes, and any form is an operation or a refusal.
fn check_form(input: &[u8]) -> bool {
    let escaped = format!("value={}", percent_encode(input, NON_ALPHANUMERIC));
    assert_eq!(
        Form::parse(escaped.as_bytes(), b"value=later").ok().as_ref().and_then(|form| form.get("value")),
        Some(input)
    );
    let Ok(form) = Form::parse(input, b"") else { return false };
    let methods = [Method::GET, Method::PUT, Method::POST, Method::DELETE];
    methods.iter().filter(|method| Operation::of(method, &form).is_ok()).count() > 0
}

#[test]
fn fuzz_targets_pass_seeded_mutations() {
    for target in TARGETS {
        target.check_mutations(1000);
    }
}
