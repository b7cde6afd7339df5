//! `export`: prints the keys of a prefix at one revision, as the objects that `import` reads.
//!
//! An export that fails must not pass for a whole one. So until its end, the output always ends inside an object.

use std::fs::File;
use std::io::{self, Seek, Write};
use std::sync::atomic::{AtomicBool, Ordering};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use etcd_client::kv::{GetOptions, KeyValue};
use serde::ser::{SerializeMap, Serializer};
use serde_json::ser::Formatter;

use super::positive;
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result, tell_terminal};
use crate::ctl::line::commands::Export;
use crate::ctl::output::counted;
use crate::output::json::write_fragment;
use crate::output::progress::{self, Unit};
use crate::output::text::is_command;
use crate::output::{Stream, as_file};
use crate::signals;

const END_OF_OBJECT: &[u8] = b"}\n";
/// A pipe of Linux takes so many bytes whole or not at all.
const MAX_WRITE_BYTES: usize = 4096;

/// Whether the output has begun, or is whole without any key.
static HAS_OUTPUT: AtomicBool = AtomicBool::new(false);

pub fn run(ctl: &Ctl, export: &Export) -> Result {
    // This comes first, because the socket for the signals would take the place of a closed stdout.
    let stdout = as_file(io::stdout())?;
    let mut output = Output::new(stdout).map_err(Failure::of_system)?;
    let result = write_keys(ctl, export, &mut output);
    if result.is_err() {
        begin_unfinished();
    }
    #[cfg(unix)]
    if output.is_too_large.load(Ordering::SeqCst) {
        signal_hook::low_level::emulate_default_handler(libc::SIGXFSZ).ok();
    }
    result
}

fn write_keys(ctl: &Ctl, export: &Export, output: &mut Output) -> Result {
    let options = GetOptions::new().prefix(true).revision(positive(export.rev).unwrap_or(0));
    let scan = ctl.client()?.kv().scan(export.prefix.as_encoded_bytes(), &options)?;
    if !Stream::Stdout.is_terminal() {
        progress::begin("Exporting", Unit::Count("keys"), 0);
    }
    let mut exported = 0;
    let mut revision = 0;
    for page in scan {
        let page = match page {
            Err(error) if exported > 0 => {
                ctl.report(error.into());
                let problem = format!("the export is incomplete after {}; run it again", counted(exported, "key"));
                return Err(Failure::new(Code::ERROR, problem));
            }
            page => page?,
        };
        let mut text = Vec::new();
        for kv in &page.kvs {
            if exported > 0 {
                text.extend(END_OF_OBJECT);
            }
            write_unfinished(&mut text, kv).map_err(io::Error::from)?;
            exported += 1;
        }
        output.write(&text)?;
        revision = page.header.revision;
        progress::set_total(page.count.unsigned_abs());
        progress::set(exported as u64);
    }
    progress::end();
    if exported == 0 {
        HAS_OUTPUT.store(true, Ordering::SeqCst);
        tell_terminal("No key begins with that prefix.");
    } else {
        output.write(END_OF_OBJECT)?;
        tell_terminal(format_args!("Exported {} at revision {revision}", counted(exported, "key")));
    }
    Ok(())
}

fn write_unfinished(text: &mut Vec<u8>, kv: &KeyValue) -> serde_json::Result<()> {
    let mut serializer = serde_json::Serializer::with_formatter(text, WithoutCommands);
    let mut object = serializer.serialize_map(None)?;
    for (name, encoded_name, bytes) in [("key", "keyBase64", kv.key()), ("value", "valueBase64", kv.value())] {
        let is_control = |byte: &u8| byte.is_ascii_control() && !b"\t\n\r".contains(byte);
        match str::from_utf8(bytes) {
            Ok(text) if !bytes.iter().any(is_control) => object.serialize_entry(name, text)?,
            _ => object.serialize_entry(encoded_name, &STANDARD.encode(bytes))?,
        }
    }
    // A string, because many JSON tools round a number of 64 bits.
    if let Some(lease) = kv.lease() {
        object.serialize_entry("lease", &format!("{lease:016x}"))?;
    }
    Ok(())
}

/// An export cannot command a terminal, wherever it is shown later.
struct WithoutCommands;

impl Formatter for WithoutCommands {
    fn write_string_fragment<W: ?Sized + Write>(&mut self, out: &mut W, text: &str) -> io::Result<()> {
        if text.is_ascii() { out.write_all(text.as_bytes()) } else { write_fragment(out, text, is_command) }
    }
}

/// Empty output would mean a prefix without keys. A person at a terminal sees the error itself.
fn begin_unfinished() {
    if !Stream::Stdout.is_terminal() && !HAS_OUTPUT.swap(true, Ordering::SeqCst) {
        as_file(io::stdout()).and_then(|mut file| file.write_all(b"{")).ok();
    }
}

struct Output {
    file: File,
    /// Whether SIGXFSZ has come. It ends the program only after the output was made unfinished.
    #[cfg(unix)]
    is_too_large: std::sync::Arc<AtomicBool>,
}

impl Output {
    fn new(file: File) -> io::Result<Output> {
        signals::before_the_end(begin_unfinished)?;
        Ok(Output {
            file,
            #[cfg(unix)]
            is_too_large: signals::flag(if crate::unix::is_ignored(libc::SIGXFSZ) {
                vec![]
            } else {
                vec![libc::SIGXFSZ]
            })?,
        })
    }

    fn write(&mut self, text: &[u8]) -> io::Result<()> {
        // The line feeds of keys and values are escaped.
        let is_after_object =
            |cut: usize| cut > 0 && text.get(cut - 1..=cut).is_some_and(|around| around.contains(&b'\n'));
        // Half of a character would be reported as a wrong encoding.
        let is_in_character = |cut: usize| text.get(cut).is_some_and(|byte| byte & 0xc0 == 0x80);
        let mut start = 0;
        while start < text.len() {
            // SIGKILL can come between any two writes.
            let mut end = text.len().min(start + MAX_WRITE_BYTES);
            while is_after_object(end) || is_in_character(end) {
                end -= 1;
            }
            match self.file.write(text.get(start..end).unwrap_or_default()) {
                Ok(written) => start += written,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) if is_after_object(start) => {
                    self.remove_end_of_object().ok();
                    return Err(error);
                }
                Err(error) => return Err(error),
            }
            HAS_OUTPUT.store(true, Ordering::SeqCst);
        }
        Ok(())
    }

    /// A full disk or a size limit can end a write at any byte, and leaves no room for more.
    fn remove_end_of_object(&mut self) -> io::Result<()> {
        let length = self.file.metadata()?.len();
        if self.file.stream_position()? == length {
            self.file.set_len(length.saturating_sub(END_OF_OBJECT.len() as u64))?;
        }
        Ok(())
    }
}
