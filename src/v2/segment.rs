//! Encodes a name or id as the last segment of a URL path, and prevents path traversal.

use crate::common::error::{Error, Result};
use crate::common::percent;

/// Without TLS, etcd sniffs the protocol in the first 4096 bytes and resets the connection on longer targets.
const MAX_PATH_BYTES: usize = 3800;

/// Joins `collection` and `name` into an encoded path. A name cannot contain a slash, because etcd decodes `%2F` before
/// it splits the path. It cannot be `.` or `..`, which every server on the way normalizes.
pub fn path(argument: &str, collection: &str, name: &str) -> Result<String> {
    if name.is_empty() {
        return Err(Error::invalid_argument(argument, "is empty"));
    }
    if name.len() > MAX_PATH_BYTES {
        return Err(too_long(argument, name.len()));
    }
    if name.contains('/') || matches!(name, "." | "..") {
        let why = format!("'{name}' cannot be said in a URL: etcd takes it for a path; use one without '/'");
        return Err(Error::invalid_argument(argument, why));
    }
    let mut path = format!("{collection}/");
    percent::push_path(&mut path, name);
    if path.len() > MAX_PATH_BYTES { Err(too_long(argument, path.len())) } else { Ok(path) }
}

fn too_long(argument: &str, bytes: usize) -> Error {
    Error::invalid_argument(
        argument,
        format_args!("has {bytes} bytes as a URL path; etcd takes about {MAX_PATH_BYTES}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_one_encoded_segment() {
        for (name, expected) in
            [("bob", "/c/bob"), ("a b?c#d%2F", "/c/a%20b%3Fc%23d%252F"), ("...", "/c/..."), ("é:@", "/c/%C3%A9:@")]
        {
            assert_eq!(path("user", "/c", name).expect(name), expected);
        }
    }

    #[test]
    fn no_name_leaves_its_collection() {
        for name in ["", "/", ".", "..", "../x", "a/b", "/a", "a/", "a/../../x"] {
            let error = path("user", "/c", name).expect_err(name);
            assert!(error.message().starts_with("user: "), "{error}");
        }
        assert!(path("user", "/c", &"x".repeat(5000)).is_err());
    }
}
