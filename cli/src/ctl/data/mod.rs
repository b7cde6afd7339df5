//! The commands for keys and leases, and what several of them read from their arguments.

pub mod export;
pub mod history;
pub mod import;
pub mod kv;
pub mod lease;
pub mod make_mirror;
pub mod txn;
pub mod watch;

use std::ffi::OsString;
use std::time::Duration;

use etcd_client::Client;
use etcd_client::admin::KeyRange;
use etcd_client::kv::GetOptions;

use super::failure::{Code, Failure, Result};
use super::line::commands::{Command, Prefixes, Range};
use super::line::{self, Parsed};
use super::output::{Header, quoting};

impl Range {
    pub fn chosen(&self) -> Result<KeyRange<'_>> {
        let key = self.key.as_encoded_bytes();
        match (self.range_end.as_ref().map(|end| end.as_encoded_bytes()), self.prefix, self.from_key) {
            (None | Some([]), false, false) => Ok(KeyRange::Key(key)),
            (Some(end), false, false) => Ok(KeyRange::Between(key, end)),
            (None, true, false) => Ok(KeyRange::Prefix(key)),
            (None, false, true) => Ok(KeyRange::From(key)),
            _ => Err(Failure::arguments("RANGE_END, --prefix and --from-key exclude each other")),
        }
    }
}

/// Which keys are copied, and what they are called then.
pub struct PrefixChange<'a> {
    pub from: &'a [u8],
    to: &'a [u8],
}

impl Prefixes {
    pub fn change(&self) -> Result<PrefixChange<'_>> {
        let from = self.prefix.as_deref().unwrap_or_default().as_encoded_bytes();
        let to = match (self.dest_prefix.as_deref().unwrap_or_default().as_encoded_bytes(), self.no_dest_prefix) {
            ([], false) => from,
            ([], true) => &[],
            (to, false) => to,
            (_, true) => return Err(Failure::arguments("--dest-prefix and --no-dest-prefix exclude each other")),
        };
        Ok(PrefixChange { from, to })
    }
}

impl PrefixChange<'_> {
    /// None if the key lacks the prefix.
    pub fn apply(&self, key: &[u8]) -> Option<Vec<u8>> {
        Some([self.to, key.strip_prefix(self.from)?].concat())
    }
}

/// For etcdctl, a negative number is the same as none.
pub fn positive(number: Option<i64>) -> Option<i64> {
    number.filter(|number| *number > 0)
}

/// etcd raises a TTL that is too short to its minimum, and refuses one that is too long.
pub fn ttl(seconds: i64) -> Duration {
    Duration::from_secs(seconds.max(1).unsigned_abs())
}

/// Asks the quorum for the store's revision, by counting a key that the user may read. An empty key stands for the first.
fn read_header(client: &Client, key: &[u8]) -> etcd_client::Result<Header> {
    let key = if key.is_empty() { b"\0" } else { key };
    Ok(client.kv().get_with(key, &GetOptions::new().count_only(true)).wait()?.header.into())
}

/// Reads a command from a line of stdin. None if it asks for help. `invalid` makes the failure from what was expected.
fn parse_line(text: &[u8], invalid: fn(&str) -> Failure) -> Result<Option<Command>> {
    let words = quoting::split_words(text).ok_or_else(|| invalid("a string in quotes, with valid escapes"))?;
    match line::parse(words.into_iter().map(word).collect::<Result<_>>()?)? {
        Parsed::Run(command, flags) if flags.is_empty() => Ok(Some(*command)),
        Parsed::Run(..) => Err(invalid("only the command's own flags")),
        Parsed::Help(_) => Ok(None),
    }
}

fn word(bytes: Vec<u8>) -> Result<OsString> {
    #[cfg(unix)]
    let word = Some(std::os::unix::ffi::OsStringExt::from_vec(bytes));
    #[cfg(windows)]
    let word = String::from_utf8(bytes).ok().map(OsString::from);
    word.ok_or_else(|| Failure::new(Code::INVALID_INPUT, "on Windows, these keys and values must be UTF-8"))
}
