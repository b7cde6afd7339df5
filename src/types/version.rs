//! The versions that a server reports.

use std::fmt;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ServerVersion {
    pub server: String,
    /// "not_decided" while a cluster starts.
    pub cluster: String,
}

/// The major, minor and patch number of a version of etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release(pub [u32; 3]);

impl Release {
    /// Ignores a suffix such as "-rc.1" or "+git".
    pub fn parse(version: &str) -> Option<Release> {
        let mut numbers = version.split(['.', '-', '+']).map(|number| number.parse().ok());
        Some(Release([numbers.next()??, numbers.next()??, numbers.next()??]))
    }
}

impl fmt::Display for Release {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [major, minor, patch] = self.0;
        write!(formatter, "{major}.{minor}.{patch}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_compare_by_their_numbers() {
        assert!(Release::parse("3.10.0-rc.1") > Release::parse("3.2.21+git"));
        assert_eq!(Release::parse("3.2.21+git"), Some(Release([3, 2, 21])));
        assert_eq!(["", "3.4", "not_decided"].map(Release::parse), [None; 3]);
    }
}
