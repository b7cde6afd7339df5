//! Serializes a response as JSON, for programs that print it or pass it on.

use std::io;
use std::io::Write;

use base64::display::Base64Display;
use base64::engine::general_purpose::STANDARD;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::response::{Expiration, Node, Response};
use crate::common::memory;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fields {
    /// Adds `index` and `clusterID` from the headers, `moreFollow` and `ttlIsGuessed` if they are true, and base64 for bytes.
    All,
    /// Only what etcd v2 has in the body of its response. It cannot mark a TTL as a guess, and so omits that.
    OfEtcd,
}

/// Uses etcd's field names. The result contains no NUL and has spare capacity for one. Returns None if memory runs out.
pub fn json(response: &Response, fields: Fields) -> Option<Vec<u8>> {
    let mut json = Json { text: Vec::new(), fields };
    push_response(&mut json, response).ok()?;
    memory::reserve(&mut json.text, 1, JSON).ok()?;
    Some(json.text)
}

const JSON: &str = "a response as JSON";

/// An output buffer that reports a failed allocation as an error.
struct Json {
    text: Vec<u8>,
    fields: Fields,
}

impl Json {
    fn push_str(&mut self, text: &str) -> io::Result<()> {
        self.write_all(text.as_bytes())
    }
}

impl Write for Json {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        memory::reserve(&mut self.text, bytes.len(), JSON).map_err(|_| io::ErrorKind::OutOfMemory)?;
        self.text.extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn push_response(json: &mut Json, response: &Response) -> io::Result<()> {
    json.push_str("{\"action\":")?;
    push_text(json, response.action_name())?;
    for (name, node) in [("node", response.node()), ("prevNode", response.prev_node())] {
        if let Some(node) = node {
            write!(json, ",\"{name}\":")?;
            push_node(json, response, node)?;
        }
    }
    if json.fields == Fields::OfEtcd {
        return json.push_str("}");
    }
    write!(json, ",\"index\":{},\"clusterID\":", response.index())?;
    push_text(json, response.cluster_id())?;
    json.push_str(if response.more_follow() { ",\"moreFollow\":true}" } else { "}" })
}

/// Pending output: the start of a node, or its end after its children.
enum Step<'a> {
    Begin { node: &'a Node, is_first: bool },
    End(&'a Node),
}

/// Omits the fields that the server omitted. Iterative, because a deep tree could overflow the caller's stack.
fn push_node(json: &mut Json, response: &Response, node: &Node) -> io::Result<()> {
    let mut steps = vec![Step::Begin { node, is_first: true }];
    while let Some(step) = steps.pop() {
        let (node, children) = match step {
            Step::Begin { node, is_first } => {
                json.push_str(if is_first { "" } else { "," })?;
                push_fields(json, response, node)?;
                (node, response.nodes().get(response.children(node)).unwrap_or_default())
            }
            Step::End(node) => {
                json.push_str("]")?;
                (node, Default::default())
            }
        };
        if children.is_empty() {
            push_number(json, "modifiedIndex", node.modified_index)?;
            push_number(json, "createdIndex", node.created_index)?;
            json.push_str("}")?;
            continue;
        }
        push_name(json, "nodes")?;
        json.push_str("[")?;
        memory::reserve(&mut steps, children.len() + 1, JSON).map_err(|_| io::ErrorKind::OutOfMemory)?;
        steps.push(Step::End(node));
        let begin = |(position, node)| Step::Begin { node, is_first: position == 0 };
        steps.extend(children.iter().enumerate().rev().map(begin));
    }
    Ok(())
}

/// Writes the opening brace and the fields before the children.
fn push_fields(json: &mut Json, response: &Response, node: &Node) -> io::Result<()> {
    json.push_str("{")?;
    let key = response.text(node.key);
    if !key.is_empty() {
        push_bytes(json, "key", "keyBase64", key)?;
    }
    if node.is_dir {
        push_name(json, "dir")?;
        json.push_str("true")?;
    }
    if node.has_value {
        push_bytes(json, "value", "valueBase64", response.text(node.value))?;
    }
    if json.fields == Fields::OfEtcd && response.is_ttl_guessed(node) {
        return Ok(());
    }
    if let Some(expiration) = response.expiration(node).and_then(rfc3339) {
        push_name(json, "expiration")?;
        push_text(json, expiration.as_bytes())?;
    }
    push_number(json, "ttl", response.ttl(node))?;
    if response.is_ttl_guessed(node) {
        push_name(json, "ttlIsGuessed")?;
        write!(json, "true")?;
    }
    Ok(())
}

/// Omits the field if the number is zero.
fn push_number<N: Default + PartialEq + std::fmt::Display>(json: &mut Json, name: &str, number: N) -> io::Result<()> {
    if number == N::default() {
        return Ok(());
    }
    push_name(json, name)?;
    write!(json, "{number}")
}

fn push_name(json: &mut Json, name: &str) -> io::Result<()> {
    let separator = if json.text.ends_with(b"{") { "" } else { "," };
    write!(json, "{separator}\"{name}\":")
}

/// JSON cannot hold invalid UTF-8, so such bytes are also written in base64 under `base64_name`.
fn push_bytes(json: &mut Json, name: &str, base64_name: &str, bytes: &[u8]) -> io::Result<()> {
    push_name(json, name)?;
    push_text(json, bytes)?;
    if json.fields == Fields::OfEtcd || std::str::from_utf8(bytes).is_ok() {
        return Ok(());
    }
    push_name(json, base64_name)?;
    write!(json, "\"{}\"", Base64Display::new(bytes, &STANDARD))
}

/// Replaces invalid UTF-8 with U+FFFD.
fn push_text(json: &mut Json, text: &[u8]) -> io::Result<()> {
    let text = String::from_utf8_lossy(text);
    serde_json::to_writer(json, &text).map_err(io::Error::from)
}

fn rfc3339(expiration: Expiration) -> Option<String> {
    let at = OffsetDateTime::from_unix_timestamp(expiration.unix_seconds).ok()?;
    at.replace_nanosecond(u32::try_from(expiration.nanoseconds).ok()?).ok()?.format(&Rfc3339).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::response::Builder;

    fn json_of(key: &[u8], value: &[u8]) -> String {
        let mut builder = Builder::with_text_capacity(0).expect("memory");
        let action = builder.add_text(b"get").expect("memory");
        let (key, value) = (builder.add_text(key).expect("memory"), builder.add_text(value).expect("memory"));
        builder.set_action(action);
        builder.set_node(Node { key, value, has_value: true, ..Node::default() });
        let response = builder.finish(7, b"c").expect("a response");
        String::from_utf8(json(&response, Fields::All).expect("memory")).expect("UTF-8")
    }

    #[test]
    fn bytes_that_are_no_text_are_there_as_base64() {
        let text = r#"{"action":"get","node":{"key":"/é","value":"a\u0000"},"index":7,"clusterID":"c"}"#;
        assert_eq!(json_of("/é".as_bytes(), b"a\0"), text);
        let value = "{\"action\":\"get\",\"node\":{\"key\":\"/a\",\"value\":\"a\u{fffd}\",\"valueBase64\":\"Yf8=\"},\"index\":7,\"clusterID\":\"c\"}";
        assert_eq!(json_of(b"/a", b"a\xff"), value);
        let key = "{\"action\":\"get\",\"node\":{\"key\":\"/\u{fffd}\",\"keyBase64\":\"L/8=\",\"value\":\"\"},\"index\":7,\"clusterID\":\"c\"}";
        assert_eq!(json_of(b"/\xff", b""), key);
    }
}
