//! Goes through the paths of the copies or of the records.

use super::destination::RangePages;
use super::error::{Result, Side};
use super::migration::Migration;
use super::path;
use crate::compat::keys::format;
use crate::types::kv::options::Query;
use crate::v3::wire::messages::KeyValue;

pub struct PathScan {
    /// What the flat keys have before their paths.
    prefix: String,
    top: String,
    shows_hidden: bool,
    pages: RangePages,
    page: std::vec::IntoIter<KeyValue>,
}

impl PathScan {
    /// Gives the paths that a listing of `top` would show.
    pub fn new(prefix: &str, top: &str) -> PathScan {
        let name = format!("{prefix}{top}");
        let from = if top.is_empty() { format::marker_of(&name) } else { name.clone() };
        let end = format::end_of(format::marker_of(&name).as_bytes());
        PathScan {
            prefix: prefix.to_owned(),
            top: top.to_owned(),
            shows_hidden: false,
            pages: RangePages::new(from.into(), end, Query { keys_only: true, ..Query::default() }),
            page: Vec::new().into_iter(),
        }
    }

    /// Gives all paths, also the hidden ones.
    pub fn of_all(prefix: &str) -> PathScan {
        PathScan { shows_hidden: true, ..PathScan::new(prefix, "") }
    }

    /// Returns the paths in their order, and then None.
    pub fn next(&mut self, migration: &mut Migration<'_>) -> Result<Option<String>> {
        loop {
            while let Some(stored) = self.page.next() {
                if let Some(path) = self.path_of(&stored.key) {
                    return Ok(Some(path.to_owned()));
                }
            }
            let page = migration.persist(Side::Destination, |migration| self.pages.next(migration.destination))?;
            let Some(page) = page else { return Ok(None) };
            self.page = page.into_iter();
        }
    }

    pub fn has_any(mut self, migration: &mut Migration<'_>) -> Result<bool> {
        Ok(self.next(migration)?.is_some())
    }

    pub fn collect(mut self, migration: &mut Migration<'_>) -> Result<Vec<String>> {
        let mut paths = Vec::new();
        while let Some(path) = self.next(migration)? {
            paths.push(path);
        }
        Ok(paths)
    }

    /// Returns None for a key that the keys API cannot show, such as the marker of the root.
    fn path_of<'k>(&self, key: &'k [u8]) -> Option<&'k str> {
        format::node_key(&self.prefix, key)?;
        let path = str::from_utf8(key).ok()?.strip_prefix(&self.prefix)?;
        let is_shown = self.shows_hidden || path::is_listed_in(&self.top, path);
        (is_shown && !path.contains('\0')).then_some(path)
    }
}
