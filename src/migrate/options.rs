//! What a run copies, and how.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::path;
use crate::types::key_path;

/// What a run copies, and how. Every run of one migration should have the same `renumber`, `directory_ttls` and
/// `no_markers`.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The keys and directories to copy.
    pub paths: Paths,
    /// Whether to copy, to follow or only to look.
    pub mode: Mode,
    /// Gives in-order keys new names, in the same order. Without it, a tree that has any is refused.
    pub renumber: bool,
    /// Carries the TTLs of directories over. Without it, a tree that has any is refused.
    pub directory_ttls: bool,
    /// Writes no keys for directories. It excludes `renumber` and `directory_ttls`, which need those.
    pub no_markers: bool,
    /// Also overwrites what others have written over v3, and deletes the copies of what has gone as a whole. A follower
    /// does so only until it has caught up.
    pub force: bool,
    /// The time for the listing of a path, which v2 sends as one response. None is the source's request timeout.
    pub listing_timeout: Option<Duration>,
}

/// What a run does.
#[derive(Debug, Clone, Default)]
pub enum Mode {
    /// Copies once.
    #[default]
    Copy,
    /// Reports what a copy would do, and writes nothing.
    DryRun,
    /// Compares both sides, and writes nothing.
    Verify,
    /// Copies, and then applies the source's changes. It outlasts outages of both sides.
    Follow {
        /// Once this is set, the run goes through all keys a last time and returns.
        stop: Arc<AtomicBool>,
    },
}

impl Options {
    pub(super) fn is_dry_run(&self) -> bool {
        matches!(self.mode, Mode::DryRun)
    }

    pub(super) fn verifies(&self) -> bool {
        matches!(self.mode, Mode::Verify)
    }

    pub(super) fn writes(&self) -> bool {
        matches!(self.mode, Mode::Copy | Mode::Follow { .. })
    }

    pub(super) fn follows(&self) -> bool {
        matches!(self.mode, Mode::Follow { .. })
    }

    pub(super) fn keeps_following(&self) -> bool {
        matches!(&self.mode, Mode::Follow { stop } if !stop.load(Ordering::Relaxed))
    }
}

/// The paths of a run. Each stands for all below it that is not hidden. The default is the root.
#[derive(Debug, Clone)]
pub struct Paths {
    /// Without a slash at their ends, so the root is empty.
    named: BTreeSet<String>,
    /// Those that no listing of another one shows.
    trees: BTreeSet<String>,
}

impl Paths {
    /// Resolves empty segments, `.` and `..` as the keys API does.
    ///
    /// # Errors
    ///
    /// Fails for a path that is empty, too long, or above the root.
    pub fn new<T: AsRef<str>>(paths: impl IntoIterator<Item = T>) -> Result<Paths, InvalidPath> {
        let mut named = BTreeSet::new();
        for text in paths {
            named.insert(resolve(text.as_ref())?);
        }
        let mut paths = Paths { named, trees: BTreeSet::new() };
        for path in &paths.named {
            if paths.tree_of(path).is_none() {
                paths.trees.insert(path.clone());
            }
        }
        Ok(paths)
    }

    /// How many listings they take. A follower needs a connection for each.
    pub fn tree_count(&self) -> usize {
        self.trees.len()
    }

    pub(super) fn named(&self) -> impl Iterator<Item = &str> {
        self.named.iter().map(String::as_str)
    }

    pub(super) fn trees(&self) -> impl Iterator<Item = &str> {
        self.trees.iter().map(String::as_str)
    }

    /// The tree whose listing would show the path.
    pub(super) fn tree_of(&self, path: &str) -> Option<&str> {
        let mut candidate = path::name_of(path);
        loop {
            if let Some(tree) = self.trees.get(candidate) {
                return Some(tree);
            }
            let (above, segment) = candidate.rsplit_once('/')?;
            if segment.starts_with('_') {
                return None;
            }
            candidate = above;
        }
    }
}

impl Default for Paths {
    fn default() -> Paths {
        let root = BTreeSet::from([String::new()]);
        Paths { named: root.clone(), trees: root }
    }
}

fn resolve(text: &str) -> Result<String, InvalidPath> {
    // An unset variable must not select the whole store.
    if text.is_empty() {
        return Err(InvalidPath("a path is empty; the root is '/'".to_owned()));
    }
    key_path::root("path", text).map_err(|error| InvalidPath(error.reason().unwrap_or(error.message()).to_owned()))
}

/// Why [`Paths::new`] has refused a path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidPath(String);

impl fmt::Display for InvalidPath {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl std::error::Error for InvalidPath {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_a_tree_unless_the_listing_of_another_shows_it() {
        let paths = Paths::new(["a//.", "/a/b", "/a-b", "/a/_h/", "/a/_h/c", "/a/_h/c/_d"]).expect("valid paths");
        assert_eq!(Vec::from_iter(paths.trees()), ["/a", "/a-b", "/a/_h", "/a/_h/c/_d"]);
        assert_eq!(paths.tree_of("/a/_h/c/"), Some("/a/_h"));
        assert_eq!(paths.tree_of("/a/_other/key"), None);
        assert_eq!(Paths::default().tree_of("/a/b"), Some(""));
    }

    /// Comparing each path with each other one would take many minutes.
    #[test]
    fn the_time_for_many_hidden_paths_grows_in_proportion() {
        let began = std::time::Instant::now();
        let paths = Paths::new((0..100_000).map(|number| format!("/skydns/{number}/_tcp"))).expect("valid paths");
        assert!(paths.named().all(|path| paths.tree_of(path) == Some(path)));
        assert_eq!(paths.tree_count(), 100_000);
        assert!(began.elapsed() < Duration::from_secs(30));
    }

    #[test]
    fn an_empty_path_and_one_above_the_root_are_refused() {
        for text in ["", "/..", "a/../.."] {
            assert!(Paths::new(["/a", text]).is_err(), "{text:?}");
        }
    }
}
