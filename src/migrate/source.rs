//! Reads the v2 store, and turns its nodes into entries.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::entry::{Entry, Ttl};
use super::error::{Result, Setback, Side, Try, has_api_code};
use super::migration::Migration;
use super::path;
use super::report::{Finding, Note};
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{self, Effect};
use crate::compat::keys::format;
use crate::rt::clock;
use crate::rt::context::within;
use crate::types::api_code;
use crate::types::keys::{GetOptions, OwnedOperation};
use crate::types::response::{Node, Response};

const NOT_A_DIRECTORY: i32 = 104;

/// An event has this in place of each byte that is not UTF-8. A get fails instead.
const UNKNOWN_BYTE: u8 = 0xFF;

/// The result of a get.
pub struct Reading {
    /// None if the key is missing.
    pub response: Option<Response>,
    pub index: u64,
    pub read_at: Instant,
}

impl Reading {
    pub fn node(&self) -> Option<SourceNode<'_>> {
        let response = self.response.as_ref()?;
        Some(SourceNode { response, node: response.node()? })
    }
}

#[derive(Clone, Copy)]
pub struct SourceNode<'r> {
    pub response: &'r Response,
    pub node: &'r Node,
}

impl<'r> SourceNode<'r> {
    pub fn key(self) -> &'r [u8] {
        self.response.text(self.node.key)
    }

    /// None if no copy can have that name.
    pub fn path(self) -> Option<String> {
        let key = str::from_utf8(self.key()).ok().filter(|key| !key.contains('\0'))?;
        Some(if self.node.is_dir { format::marker_of(key) } else { key.to_owned() })
    }

    pub fn children(self) -> impl Iterator<Item = SourceNode<'r>> {
        let nodes = self.response.nodes().get(self.response.children(self.node)).unwrap_or_default();
        nodes.iter().map(move |node| SourceNode { node, ..self })
    }

    /// Whether it is a key that etcd has named.
    pub fn was_created_in_order(self) -> bool {
        let number = str::from_utf8(self.key()).ok().and_then(path::in_order_number);
        !self.node.is_dir && number == Some(self.node.created_index)
    }

    pub fn ttl_seconds(self) -> i64 {
        self.response.ttl(self.node)
    }

    fn value(self) -> &'r [u8] {
        self.response.text(self.node.value)
    }

    /// In milliseconds, or 0 without a TTL.
    fn expiration(self) -> u64 {
        let Some(time) = self.response.expiration(self.node) else { return 0 };
        let milliseconds = i64::from(time.nanoseconds / 1_000_000);
        time.unix_seconds.wrapping_mul(1000).wrapping_add(milliseconds).cast_unsigned()
    }

    /// Its path up to the first NUL.
    fn shown_path(self) -> Vec<u8> {
        let mut shown = self.key().split(|byte| *byte == 0).next().unwrap_or_default().to_vec();
        if self.node.is_dir {
            shown.push(b'/');
        }
        shown
    }
}

struct Get {
    key: String,
    recursive: bool,
    timeout: Option<Duration>,
}

impl Get {
    fn of(path: &str) -> Get {
        Get { key: if path.is_empty() { "/" } else { path }.to_owned(), recursive: false, timeout: None }
    }
}

async fn send(dispatcher: Dispatcher, get: Get) -> error::Result<Reading> {
    let options = GetOptions { recursive: get.recursive, quorum: Some(true), ..GetOptions::default() };
    let operation = OwnedOperation::Get { key: get.key, options };
    let result = dispatcher.with_context(within(None, get.timeout)).keys(operation).await;
    let read_at = clock::now();
    match result {
        Ok(value) => {
            let response = value.into_response()?;
            Ok(Reading { index: response.index(), response: Some(response), read_at })
        }
        Err(error) if error.is_key_not_found() || has_api_code(&error, NOT_A_DIRECTORY) => {
            Ok(Reading { response: None, index: error.server().map_or(0, |server| server.index), read_at })
        }
        Err(error) => Err(error),
    }
}

fn is_unauthorized(setback: &Setback) -> bool {
    matches!(setback, Setback::Failed(error) if has_api_code(error, api_code::UNAUTHORIZED))
}

impl Migration<'_> {
    fn get(&mut self, get: Get) -> Try<Reading> {
        let reading = self.source.run(Effect::Read, |dispatcher| send(dispatcher, get))?;
        self.source_index = self.source_index.max(reading.index);
        Ok(reading)
    }

    pub fn fetch_tree(&mut self, tree: &str) -> Result<Reading> {
        let timeout = self.options.listing_timeout;
        self.persist(Side::Source, |migration| migration.get(Get { recursive: true, timeout, ..Get::of(tree) }))
    }

    /// Returns an index that includes every write so far.
    pub fn fetch_source_index(&mut self, tree: &str) -> Result<u64> {
        // A missing key costs no listing, but the user may have no right to read it.
        let missing = format!("{tree}/_index");
        let reading = self.persist(Side::Source, |migration| match migration.get(Get::of(&missing)) {
            Err(setback) if is_unauthorized(&setback) => migration.get(Get::of(tree)),
            result => result,
        })?;
        Ok(reading.index)
    }

    /// Reads the stale ones of these entries again, side by side.
    pub fn reread<'e>(&mut self, entries: impl Iterator<Item = &'e mut Entry>) -> Result<()> {
        let stale: Vec<&mut Entry> = entries.filter(|entry| entry.is_stale()).collect();
        let gets = stale.iter().map(|entry| Get::of(&entry.path)).collect();
        let results = self.source.run_each(Effect::Read, gets, send);
        for (entry, result) in stale.into_iter().zip(results) {
            let reading = match result {
                Ok(reading) => reading,
                Err(_) => self.persist(Side::Source, |migration| migration.get(Get::of(&entry.path)))?,
            };
            self.source_index = self.source_index.max(reading.index);
            let current = match reading.node().filter(|found| found.node.is_dir == entry.is_directory()) {
                Some(found) => self.entry_of(found, entry.path.clone(), reading.index, reading.read_at),
                None => Entry::gone(&entry.path, reading.index, None),
            };
            *entry = Entry { is_in_order: entry.is_in_order, key_count: entry.key_count, ..current };
        }
        Ok(())
    }

    pub fn entry_of(&self, found: SourceNode<'_>, path: String, as_of_index: u64, read_at: Instant) -> Entry {
        let expiration = found.expiration();
        let carries_ttl = expiration != 0 && (!found.node.is_dir || self.options.directory_ttls);
        Entry {
            path,
            value: Bytes::copy_from_slice(found.value()),
            is_in_order: found.was_created_in_order(),
            created_index: found.node.created_index,
            modified_index: found.node.modified_index,
            as_of_index,
            ttl: carries_ttl.then(|| Ttl::new(found.ttl_seconds(), read_at)),
            expiration,
            ..Entry::default()
        }
    }

    /// Reports what v3 cannot hold of the node. Returns its path, unless that is the node itself.
    pub fn admit(&mut self, found: SourceNode<'_>) -> Option<String> {
        let refusal = match found.path() {
            None if found.key().contains(&0) => Finding::NulInName,
            None => Finding::NotUtf8,
            Some(path) if path::depth(&path) > path::MAX_DEPTH => Finding::TooDeep,
            Some(_) if found.value().contains(&UNKNOWN_BYTE) => Finding::NotUtf8,
            Some(path) => {
                // A comparison looks for the TTL at the marker.
                let handles_ttl = self.options.directory_ttls || (self.options.verifies() && !self.options.no_markers);
                if found.node.is_dir && found.expiration() != 0 && !handles_ttl {
                    self.report.found(Finding::DirectoryTtl, &path);
                }
                return Some(path);
            }
        };
        self.report.found(refusal, found.shown_path());
        None
    }

    /// Reports each directory above the trees that no listing shows, and whose TTL the copies would outlive.
    pub fn check_directories_above(&mut self) -> Result<()> {
        let paths = &self.options.paths;
        let above: BTreeSet<&str> = paths.trees().flat_map(|tree| path::ancestors(tree).skip(1)).collect();
        for directory in above {
            if paths.tree_of(directory).is_none() && self.has_ttl(directory)? && !self.has_expiring_marker(directory)? {
                self.report.found(Finding::DirectoryTtl, directory);
            }
        }
        Ok(())
    }

    fn has_ttl(&mut self, directory: &str) -> Result<bool> {
        self.persist(Side::Source, |migration| match migration.get(Get::of(directory)) {
            // A user who may not read the directory cannot know.
            Err(setback) if is_unauthorized(&setback) => Ok(false),
            result => Ok(result?.node().is_some_and(|found| found.expiration() != 0)),
        })
    }

    pub fn report_users_and_roles(&mut self) {
        if self.try_to_report_users_and_roles().is_err() {
            self.report.note(Note::UsersUnknown);
        }
    }

    fn try_to_report_users_and_roles(&mut self) -> error::Result<()> {
        for user in self.source.run(Effect::Read, Dispatcher::auth_user_list)? {
            self.report.found(Finding::User, user);
        }
        for role in self.source.run(Effect::Read, Dispatcher::auth_role_list)? {
            if role != "root" {
                self.report.found(Finding::Role, role);
            }
        }
        Ok(())
    }
}
