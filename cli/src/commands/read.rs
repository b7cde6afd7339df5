//! `get` and `ls`.

use std::ffi::OsString;
use std::io::{self, Write};

use clap::Args;
use etcd_client::keys::{GetOptions, Node, Response};
use serde::Serialize;

use crate::arguments::{Global, path};
use crate::connection::Connection;
use crate::failure::{Exit, Failure, Result};
use crate::output::text::{Colour, escaped, paint, write_escaped};
use crate::output::{Out, Stream, json, tell};

#[derive(Args)]
struct Consistency {
    /// Make a quorum read, which sees all earlier writes
    ///
    /// This is the default.
    #[arg(long)]
    quorum: bool,
    /// Read one member's own copy, which can lack the latest writes
    ///
    /// This also works while the cluster has no majority.
    #[arg(long, conflicts_with = "quorum")]
    stale: bool,
}

impl Consistency {
    fn get(&self, connection: &Connection, key: &str, mut options: GetOptions) -> Result<Response> {
        if self.stale {
            options = options.quorum(false);
        }
        let response = connection.client.keys().get_with(key, &options).wait();
        response.map_err(|error| connection.reporter.fail(Some(key.as_bytes()), &error))
    }
}

#[derive(Args)]
pub struct Get {
    /// The key
    #[arg(value_parser = path(), id = "KEY", value_name = "KEY")]
    key: OsString,
    #[command(flatten)]
    consistency: Consistency,
    /// Print the bytes of the value and no newline
    #[arg(long)]
    print_value_only: bool,
}

impl Get {
    pub fn run(&self, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let key = connection.reporter.key(&self.key)?;
        let options = GetOptions::new().no_ttls(global.verbose == 0 && !global.json);
        let response = self.consistency.get(connection, key, options)?;
        if global.json {
            super::write_response(out, connection, &response)?;
            return Ok(Exit::Done);
        }
        let Some(node) = response.node().filter(|node| !node.is_dir()) else {
            let message = format!("get {}: it is a directory: 'etcdc ls' lists it", escaped(key));
            return Err(Failure::new(Exit::Refused, message));
        };
        out.write_all(node.value())?;
        if !self.print_value_only {
            writeln!(out)?;
        }
        if global.verbose > 0 {
            tell!(
                "etcdc: modified at index {}, store at index {}, TTL {} s ({})",
                node.modified_index(),
                response.index(),
                node.ttl_seconds().unwrap_or(0),
                if node.is_ttl_guessed() { "a guess" } else { "0 = none" }
            );
        }
        Ok(Exit::Done)
    }
}

#[derive(Args)]
pub struct Ls {
    /// The directory
    #[arg(value_parser = path(), default_value = "/")]
    directory: OsString,
    /// Include everything below the directory
    #[arg(long)]
    recursive: bool,
    /// List as a tree, with everything below
    #[arg(long)]
    tree: bool,
    /// List with the index of the last change, the TTL in seconds (0 = none) and the value
    #[arg(long)]
    long: bool,
    #[command(flatten)]
    consistency: Consistency,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct NodeObject<'a> {
    #[serde(flatten)]
    key: json::Bytes<'a>,
    dir: bool,
    #[serde(flatten)]
    value: Option<json::Bytes<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ttl: Option<i64>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    ttl_is_guessed: bool,
    created_index: u64,
    modified_index: u64,
}

impl<'a> From<Node<'a>> for NodeObject<'a> {
    fn from(node: Node<'a>) -> NodeObject<'a> {
        NodeObject {
            key: json::Bytes("key", node.key()),
            dir: node.is_dir(),
            value: if node.is_dir() { None } else { Some(json::Bytes("value", node.value())) },
            ttl: node.ttl_seconds().filter(|ttl| *ttl != 0),
            ttl_is_guessed: node.is_ttl_guessed(),
            created_index: node.created_index(),
            modified_index: node.modified_index(),
        }
    }
}

impl Ls {
    pub fn run(&self, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let key = connection.reporter.key(&self.directory)?;
        let options =
            GetOptions::new().recursive(self.recursive || self.tree).sort(true).no_ttls(!self.long && !global.json);
        let response = self.consistency.get(connection, key, options)?;
        let Some(top) = response.node() else { return Ok(Exit::Done) };
        // A directory is not part of its own list.
        let skipped = usize::from(top.is_dir());
        for (depth, node) in walk(top).skip(skipped) {
            if global.json {
                json::write_line(out, &NodeObject::from(node))?;
            } else {
                self.write_line(out, node, depth - skipped)?;
            }
        }
        if key == "/" && top.children().len() == 0 {
            connection.reporter.explain_two_apis();
        }
        // Scripts read the columns, so those have no mark.
        if self.long && !global.json && walk(top).any(|(_, node)| node.is_ttl_guessed()) {
            tell!(
                "etcdc: warning: etcd did not tell every TTL, so some are guesses; list again, or see which with --json"
            );
        }
        Ok(Exit::Done)
    }

    fn write_line(&self, out: &mut Out, node: Node<'_>, depth: usize) -> io::Result<()> {
        if self.long {
            write!(out, "{:10} {:8}s ", node.modified_index(), node.ttl_seconds().unwrap_or(0))?;
        }
        let mut name = node.key();
        if self.tree {
            out.write_all(&b"  ".repeat(depth))?;
            name = name.rsplit(|byte| *byte == b'/').next().unwrap_or(name);
        }
        if node.is_dir() && Stream::Stdout.is_terminal() {
            return writeln!(out, "{}", paint(Stream::Stdout, Colour::Blue, &(escaped(name) + "/")));
        }
        write_escaped(out, name)?;
        if node.is_dir() {
            write!(out, "/")?;
        } else if self.long {
            write!(out, " = ")?;
            write_escaped(out, node.value())?;
        }
        writeln!(out)
    }
}

/// The node and all below it, each with its depth, parents first.
pub fn walk(top: Node<'_>) -> impl Iterator<Item = (usize, Node<'_>)> {
    let mut waiting = vec![(0, top)];
    std::iter::from_fn(move || {
        let (depth, node) = waiting.pop()?;
        waiting.extend(node.children().rev().map(|child| (depth + 1, child)));
        Some((depth, node))
    })
}
