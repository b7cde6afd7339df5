//! The format `fields`: a line of `"Name" : value` for each field.

use std::fmt::Display;
use std::io::{self, Write};

use super::Header;
use super::quoting::quoted;
use crate::output::Out;

pub struct Fields<'a> {
    pub(super) out: &'a mut Out,
    pub(super) is_hex: bool,
}

impl Fields<'_> {
    pub fn plain(&mut self, name: impl Display, value: impl Display) -> io::Result<()> {
        writeln!(self.out, "\"{name}\" : {value}")
    }

    pub fn quoted(&mut self, name: impl Display, bytes: impl AsRef<[u8]>) -> io::Result<()> {
        self.plain(name, quoted(bytes))
    }

    pub fn id(&mut self, name: &str, id: u64) -> io::Result<()> {
        if self.is_hex { self.plain(name, format_args!("{id:x}")) } else { self.plain(name, id) }
    }

    pub fn lease(&mut self, name: impl Display, id: i64) -> io::Result<()> {
        if self.is_hex { self.plain(name, format_args!("{id:016x}")) } else { self.plain(name, id) }
    }

    pub fn header(&mut self, header: Header) -> io::Result<()> {
        self.id("ClusterID", header.cluster_id)?;
        self.id("MemberID", header.member_id)?;
        if header.revision > 0 {
            self.plain("Revision", header.revision)?;
        }
        self.plain("RaftTerm", header.raft_term)
    }

    /// Ends an element of a list.
    pub fn gap(&mut self) -> io::Result<()> {
        writeln!(self.out)
    }
}
