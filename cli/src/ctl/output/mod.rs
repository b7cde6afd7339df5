//! The formats of `-w`. `message.rs` has json and protobuf, and `fields.rs` has fields. Each command has its own simple one.

pub mod fields;
pub mod kv;
pub mod message;
pub mod quoting;
pub mod table;

use std::fmt::Display;
use std::io::{self, Write};
use std::time::Instant;

use etcd_client::admin::MemberStatus;

use self::fields::Fields;
use self::message::Message;
use super::Ctl;
use super::failure::Result;
use super::line::flags::Flags;
use crate::output::Out;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Simple,
    Json,
    Fields,
    Table,
    Protobuf,
}

#[derive(Clone, Copy)]
pub struct Style {
    pub format: Format,
    pub is_hex: bool,
    pub is_value_only: bool,
}

impl Style {
    pub fn of(flags: &Flags) -> Result<Style> {
        use Format::{Fields, Json, Protobuf, Simple, Table};
        let formats =
            [("simple", Simple), ("json", Json), ("fields", Fields), ("table", Table), ("protobuf", Protobuf)];
        Ok(Style {
            format: flags.choice("write-out", &formats)?.unwrap_or(Simple),
            is_hex: flags.switch("hex")?.unwrap_or(false),
            is_value_only: false,
        })
    }

    /// Whether the format is json or protobuf.
    pub fn has_messages(self) -> bool {
        matches!(self.format, Format::Json | Format::Protobuf)
    }

    pub fn write(self, out: &mut Out, message: &Message<'_>) -> io::Result<()> {
        if self.format == Format::Protobuf {
            out.write_all(&message.protobuf())
        } else {
            message::write_json_line(out, message)
        }
    }

    pub fn fields(self, out: &mut Out) -> Fields<'_> {
        Fields { out, is_hex: self.is_hex }
    }
}

#[derive(Clone, Copy, Default)]
pub struct Header {
    pub cluster_id: u64,
    pub member_id: u64,
    pub revision: i64,
    pub raft_term: u64,
}

impl Header {
    pub fn message(self) -> Message<'static> {
        Message::new()
            .field("cluster_id", 1, self.cluster_id)
            .field("member_id", 2, self.member_id)
            .field("revision", 3, self.revision)
            .field("raft_term", 4, self.raft_term)
    }

    /// A response that begins with this header.
    pub fn response<'a>(self) -> Message<'a> {
        Message::new().field("header", 1, self.message())
    }
}

impl From<etcd_client::kv::Header> for Header {
    fn from(header: etcd_client::kv::Header) -> Header {
        let etcd_client::kv::Header { cluster_id, member_id, revision, raft_term, .. } = header;
        Header { cluster_id, member_id, revision, raft_term }
    }
}

impl From<&MemberStatus> for Header {
    fn from(status: &MemberStatus) -> Header {
        let MemberStatus { cluster_id, member_id, revision, raft_term, .. } = *status;
        Header { cluster_id, member_id, revision, raft_term }
    }
}

impl Ctl {
    /// Most results of the library have no header, so this asks a member for its status, once. It is all 0 if that fails.
    pub fn header(&self) -> Header {
        let ask = || self.client().ok()?.maintenance().status(None).wait().ok();
        *self.header.get_or_init(|| ask().as_ref().map(Header::from).unwrap_or_default())
    }

    /// Prints a response without content: the line in the simple format, and otherwise the header.
    pub fn write_done(&self, out: &mut Out, line: impl Display) -> Result {
        match self.style.format {
            Format::Json | Format::Protobuf => self.style.write(out, &self.header().response())?,
            Format::Fields => self.style.fields(out).header(self.header())?,
            Format::Simple | Format::Table => writeln!(out, "{line}")?,
        }
        Ok(())
    }
}

/// As in "1 key" and "2 keys".
pub fn counted(count: usize, thing: &str) -> String {
    format!("{count} {thing}{}", if count == 1 { "" } else { "s" })
}

/// As in "1.234ms".
pub fn time_since(start: Instant) -> String {
    match start.elapsed().as_secs_f64() {
        seconds if seconds < 1.0 => format!("{:.3}ms", seconds * 1000.0),
        seconds => format!("{seconds:.3}s"),
    }
}
