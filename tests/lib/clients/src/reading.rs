//! Results in the form in which assertions compare them.

use etcd_client::{Client, Error, ErrorKind, keys, kv};

/// Shows what is not UTF-8 as in `\xff`.
pub fn text(bytes: &[u8]) -> String {
    bytes.utf8_chunks().map(|chunk| format!("{}{}", chunk.valid(), chunk.invalid().escape_ascii())).collect()
}

/// The kinds of an error's list, in the order in which the endpoints were tried.
pub fn kinds(error: &Error) -> Vec<ErrorKind> {
    error.list().map(|entry| entry.kind()).collect()
}

/// The value of one sample, named without the prefix.
pub fn metric(client: &Client, name: &str) -> f64 {
    let page = client.metrics("etcd_client").expect("metrics");
    let start = format!("etcd_client_{name} ");
    page.lines().find_map(|line| line.strip_prefix(&start)).expect(name).parse().expect("a number")
}

pub trait ValueText {
    /// The only value, which must be UTF-8.
    fn value_text(&self) -> &str;
}

impl ValueText for keys::Response {
    #[track_caller]
    fn value_text(&self) -> &str {
        str::from_utf8(self.node().expect("a node").value()).expect("UTF-8")
    }
}

impl ValueText for kv::KeyValue {
    #[track_caller]
    fn value_text(&self) -> &str {
        str::from_utf8(self.value()).expect("UTF-8")
    }
}

impl ValueText for kv::GetResponse {
    #[track_caller]
    fn value_text(&self) -> &str {
        assert_eq!(self.kvs.len(), 1, "one key-value");
        self.kvs[0].value_text()
    }
}

pub trait KeysText {
    /// All keys, in the response's order.
    fn keys_text(&self) -> Vec<String>;
}

/// The node itself comes first.
impl KeysText for keys::Node<'_> {
    fn keys_text(&self) -> Vec<String> {
        let below = self.children().flat_map(|child| child.keys_text());
        std::iter::once(text(self.key())).chain(below).collect()
    }
}

/// Other bytes than printable ASCII are escaped.
impl KeysText for [kv::KeyValue] {
    fn keys_text(&self) -> Vec<String> {
        self.iter().map(|kv| kv.key().escape_ascii().to_string()).collect()
    }
}
