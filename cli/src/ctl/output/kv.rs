//! Key-values, and the responses of get, put, del and txn.

use std::io::{self, Write};

use etcd_client::kv::{DeleteResponse, GetResponse, KeyValue, OpResponse, PutResponse, TxnResponse};

use super::message::{Message, Value, write_json};
use super::quoting::hexadecimal;
use super::{Format, Header, Style};
use crate::output::Out;

pub fn message(kv: &KeyValue) -> Message<'_> {
    Message::new()
        .field("key", 1, kv.key())
        .field("create_revision", 2, kv.create_revision())
        .field("mod_revision", 3, kv.mod_revision())
        .field("version", 4, kv.version())
        .field("value", 5, kv.value())
        .field("lease", 6, kv.lease().unwrap_or(0))
}

/// For the formats simple and fields. In the second, the names begin with `prefix`, which is "Prev" or empty.
pub fn write_lines(out: &mut Out, style: Style, prefix: &str, kv: &KeyValue) -> io::Result<()> {
    if style.format == Format::Fields {
        let mut fields = style.fields(out);
        fields.quoted(format_args!("{prefix}Key"), kv.key())?;
        fields.plain(format_args!("{prefix}CreateRevision"), kv.create_revision())?;
        fields.plain(format_args!("{prefix}ModRevision"), kv.mod_revision())?;
        fields.plain(format_args!("{prefix}Version"), kv.version())?;
        fields.quoted(format_args!("{prefix}Value"), kv.value())?;
        return fields.lease(format_args!("{prefix}Lease"), kv.lease().unwrap_or(0));
    }
    if !style.is_value_only {
        write_line(out, style, kv.key())?;
    }
    write_line(out, style, kv.value())
}

fn write_line(out: &mut Out, style: Style, bytes: &[u8]) -> io::Result<()> {
    if style.is_hex {
        out.write_all(&hexadecimal(bytes))?;
    } else {
        out.write_all(bytes)?;
    }
    out.write_all(b"\n")
}

/// Prints the response of a get one key at a time, so that it can be of any size.
pub struct Listing {
    style: Style,
    has_keys: bool,
}

impl Listing {
    pub fn begin(out: &mut Out, style: Style, header: Header) -> io::Result<Listing> {
        match style.format {
            Format::Json => {
                write!(out, "{{\"header\":")?;
                write_json(out, &header.message())?;
            }
            Format::Protobuf => style.write(out, &header.response())?,
            Format::Fields => style.fields(out).header(header)?,
            Format::Simple | Format::Table => {}
        }
        Ok(Listing { style, has_keys: false })
    }

    pub fn add(&mut self, out: &mut Out, kv: &KeyValue) -> io::Result<()> {
        let is_first = !std::mem::replace(&mut self.has_keys, true);
        match self.style.format {
            Format::Json => {
                out.write_all(if is_first { b",\"kvs\":[" } else { b"," })?;
                write_json(out, &message(kv))
            }
            Format::Protobuf => self.style.write(out, &Message::new().field("kvs", 2, message(kv))),
            _ => write_lines(out, self.style, "", kv),
        }
    }

    /// `end` is the field that `history` adds. Its tag is far from those that etcd may add.
    pub fn finish(self, out: &mut Out, end: Option<&str>, more: bool, count: i64) -> io::Result<()> {
        let rest =
            Message::new().field("end", 100, end.unwrap_or_default()).field("more", 3, more).field("count", 4, count);
        match self.style.format {
            Format::Json => {
                out.write_all(if self.has_keys { b"]" } else { b"" })?;
                rest.continue_json(out)?;
                writeln!(out, "}}")
            }
            Format::Protobuf => self.style.write(out, &rest),
            Format::Fields => {
                let mut fields = self.style.fields(out);
                if let Some(end) = end {
                    fields.quoted("End", end)?;
                }
                fields.plain("More", more)?;
                fields.plain("Count", count)
            }
            Format::Simple | Format::Table => Ok(()),
        }
    }
}

pub fn write_get(out: &mut Out, style: Style, header: Header, response: &GetResponse) -> io::Result<()> {
    let mut listing = Listing::begin(out, style, header)?;
    for kv in &response.kvs {
        listing.add(out, kv)?;
    }
    listing.finish(out, None, response.more, response.count)
}

pub fn write_put(out: &mut Out, style: Style, header: Header, response: &PutResponse) -> io::Result<()> {
    match style.format {
        Format::Json | Format::Protobuf => return style.write(out, &put_message(header, response)),
        Format::Fields => style.fields(out).header(header)?,
        Format::Simple | Format::Table => writeln!(out, "OK")?,
    }
    if let Some(previous) = &response.prev_kv {
        write_lines(out, style, "Prev", previous)?;
    }
    Ok(())
}

pub fn write_del(out: &mut Out, style: Style, header: Header, response: &DeleteResponse) -> io::Result<()> {
    match style.format {
        Format::Json | Format::Protobuf => return style.write(out, &del_message(header, response)),
        Format::Fields => {
            style.fields(out).header(header)?;
            style.fields(out).plain("Deleted", response.deleted)?;
        }
        Format::Simple | Format::Table => writeln!(out, "{}", response.deleted)?,
    }
    response.prev_kvs.iter().try_for_each(|kv| write_lines(out, style, "Prev", kv))
}

pub fn write_txn(out: &mut Out, style: Style, response: &TxnResponse) -> io::Result<()> {
    let header = Header::from(response.header);
    match style.format {
        Format::Json | Format::Protobuf => {
            let parts = Value::list(response.responses.iter().map(part_message));
            return style
                .write(out, &header.response().field("succeeded", 2, response.succeeded).field("responses", 3, parts));
        }
        Format::Fields => {
            style.fields(out).header(header)?;
            style.fields(out).plain("Succeeded", response.succeeded)?;
        }
        Format::Simple | Format::Table => writeln!(out, "{}", if response.succeeded { "SUCCESS" } else { "FAILURE" })?,
    }
    for part in &response.responses {
        if style.format == Format::Simple {
            writeln!(out)?;
        }
        match part {
            OpResponse::Get(get) => write_get(out, style, part_header(get.header), get)?,
            OpResponse::Put(put) => write_put(out, style, part_header(put.header), put)?,
            OpResponse::Delete(del) => write_del(out, style, part_header(del.header), del)?,
            // The input of txn has no nested transaction.
            _ => {}
        }
    }
    Ok(())
}

/// etcd gives the parts of a transaction only a revision.
fn part_header(header: etcd_client::kv::Header) -> Header {
    Header { revision: header.revision, ..Header::default() }
}

fn part_message(part: &OpResponse) -> Message<'_> {
    let chosen = match part {
        OpResponse::Get(get) => {
            let found = part_header(get.header).response().field("kvs", 2, Value::list(get.kvs.iter().map(message)));
            Message::new().field("response_range", 1, found.field("more", 3, get.more).field("count", 4, get.count))
        }
        OpResponse::Put(put) => Message::new().field("response_put", 2, put_message(part_header(put.header), put)),
        OpResponse::Delete(del) => {
            Message::new().field("response_delete_range", 3, del_message(part_header(del.header), del))
        }
        _ => Message::new(),
    };
    Message::new().field("Response", 1, Value::OneOf(chosen))
}

fn put_message(header: Header, response: &PutResponse) -> Message<'_> {
    header.response().field("prev_kv", 2, response.prev_kv.as_ref().map(message))
}

fn del_message(header: Header, response: &DeleteResponse) -> Message<'_> {
    let previous = Value::list(response.prev_kvs.iter().map(message));
    header.response().field("deleted", 2, response.deleted).field("prev_kvs", 3, previous)
}
