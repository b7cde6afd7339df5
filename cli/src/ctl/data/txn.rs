//! `txn`: reads comparisons, the operations for success and those for failure. An empty line ends each list.

use std::fs::File;
use std::io::{BufRead, BufReader, IsTerminal, Read, Write};

use etcd_client::ApiCode;
use etcd_client::kv::{Compare, Relation, Txn};

use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::line::commands::Command;
use crate::ctl::line::values::number_in;
use crate::ctl::output::kv::write_txn;
use crate::ctl::output::quoting::take_quoted;
use crate::input::{self, MAX_VALUE_BYTES};
use crate::output::Out;

pub fn run(ctl: &Ctl, is_interactive: bool, out: &mut Out) -> Result {
    // A password comes before the transaction.
    let client = ctl.client()?;
    let stdin = input::stdin()
        .map_err(|error| Failure::new(Code::INVALID_INPUT, format_args!("cannot read stdin: {error}")))?;
    let mut input = Input { reader: BufReader::new(stdin), line_number: 0, has_operations: false };
    let mut prompt =
        |text: &str| if is_interactive { writeln!(out, "{text}").and_then(|()| out.flush()) } else { Ok(()) };
    prompt("compares:")?;
    let mut txn = input.read_list(Txn::new(), |txn, line| Ok(txn.when(comparison(line)?)))?;
    prompt("success requests (get, put, del):")?;
    txn = input.read_operations(txn)?;
    prompt("failure requests (get, put, del):")?;
    txn = input.read_operations(txn.otherwise())?;
    input.refuse_trailing_text()?;
    Ok(write_txn(out, ctl.style, &client.kv().commit(&txn).wait()?)?)
}

/// It does not quote the line, because a value may be a secret.
fn expected(what: &str) -> Failure {
    Failure::new(Code::INVALID_INPUT, format_args!("expected {what}; nothing was sent"))
}

struct Input {
    reader: BufReader<File>,
    line_number: usize,
    has_operations: bool,
}

impl Input {
    fn read_operations(&mut self, txn: Txn) -> Result<Txn> {
        let start = self.line_number;
        let txn = self.read_list(txn, add_operation)?;
        self.has_operations |= self.line_number > start + 1;
        Ok(txn)
    }

    fn read_list(&mut self, mut txn: Txn, add: fn(Txn, &[u8]) -> Result<Txn>) -> Result<Txn> {
        // The first list has comparisons, which alone make no transaction.
        let is_of_operations = self.line_number > 0;
        let mut has_lines = false;
        loop {
            self.line_number += 1;
            let place = format!("line {} of the transaction", self.line_number);
            let may_end = self.has_operations || (is_of_operations && has_lines);
            let line = self.read_line(may_end).map_err(|failure| failure.at(&place))?;
            match trimmed(&line) {
                [] => return Ok(txn),
                line => txn = add(txn, line).map_err(|failure| failure.at(&place))?,
            }
            has_lines = true;
        }
    }

    fn read_line(&mut self, may_end: bool) -> Result<Vec<u8>> {
        let mut line = Vec::new();
        let is_read = self.reader.by_ref().take(MAX_VALUE_BYTES).read_until(b'\n', &mut line).is_ok();
        if line.len() as u64 == MAX_VALUE_BYTES {
            return Err(expected("a line of less than 256 MiB"));
        }
        // A pipe also ends when its writer fails, and what has come until then must not run as a smaller transaction.
        if !line.ends_with(b"\n") && !(is_read && input::is_regular(self.reader.get_ref())) {
            return Err(expected(
                "an empty line after each of the three lists, which only a file may leave out at its end",
            ));
        }
        if line.is_empty() && !may_end {
            return Err(expected("comparisons, an empty line and commands, as in 'etcdc ctl txn --help'"));
        }
        if line.contains(&0) {
            return Err(expected("text in UTF-8, with \"\\x00\" for a zero byte"));
        }
        let after_mark = line.strip_prefix("\u{feff}".as_bytes()).filter(|_| self.line_number == 1);
        Ok(after_mark.map(<[u8]>::to_vec).unwrap_or(line))
    }

    /// One empty line too many moves each list into the next, and the last out of the transaction.
    fn refuse_trailing_text(&mut self) -> Result {
        let stdin = self.reader.get_ref();
        // It must not wait for input, because the writer may be waiting for the result.
        let can_look = !stdin.is_terminal() && (!self.reader.buffer().is_empty() || is_readable(stdin));
        if can_look && self.reader.fill_buf().is_ok_and(|ahead| !trimmed(ahead).is_empty()) {
            let place = format!("line {}, where its third list ends", self.line_number);
            let problem = format!("the transaction has text after {place}; each empty line ends a list");
            return Err(Failure::new(Code::INVALID_INPUT, problem));
        }
        Ok(())
    }
}

#[cfg(unix)]
fn is_readable(file: &File) -> bool {
    use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
    poll(&mut [PollFd::new(std::os::fd::AsFd::as_fd(file), PollFlags::POLLIN)], PollTimeout::ZERO) == Ok(1)
}

#[cfg(windows)]
fn is_readable(file: &File) -> bool {
    input::is_regular(file)
}

/// Text that was copied from a web page often has no-break spaces around its lines, which etcdctl removes too.
fn trimmed(line: &[u8]) -> &[u8] {
    let start = line.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let line = line.get(start.len() - start.trim_start().len()..).unwrap_or_default();
    let end = line.utf8_chunks().last().filter(|chunk| chunk.invalid().is_empty()).map_or("", |chunk| chunk.valid());
    line.get(..line.len() - (end.len() - end.trim_end().len())).unwrap_or_default()
}

/// Takes the first of the tokens with which `rest` begins, after any spaces.
fn take(rest: &mut &[u8], tokens: &[&'static str]) -> Option<&'static str> {
    *rest = rest.trim_ascii_start();
    let token = tokens.iter().find(|token| rest.starts_with(token.as_bytes()))?;
    *rest = rest.strip_prefix(token.as_bytes())?;
    Some(token)
}

fn take_string(rest: &mut &[u8]) -> Result<Vec<u8>> {
    *rest = rest.trim_ascii_start();
    take_quoted(rest).ok_or_else(|| expected("a string in quotes, even for a number, with valid escapes"))
}

pub fn comparison(mut rest: &[u8]) -> Result<Compare> {
    let rest = &mut rest;
    if take(rest, &["get ", "put ", "del "]).is_some() {
        return Err(expected("an empty line before the commands, even if there is no comparison"));
    }
    let field = take(rest, &["version(", "ver(", "create(", "c(", "mod(", "m(", "value(", "val(", "lease("])
        .ok_or_else(|| expected("a comparison of version, create, mod, value or lease, as in mod(\"key\") > \"0\""))?;
    let key = take_string(rest)?;
    take(rest, &[")"]).ok_or_else(|| expected("')' after the key"))?;
    let relation = match take(rest, &["<=", ">=", "==", "=", "!=", "<", ">"]) {
        Some("==" | "=") => Relation::Equal,
        Some("!=") => Relation::NotEqual,
        Some("<") => Relation::Less,
        Some(">") => Relation::Greater,
        Some(_) => return Err(expected("=, !=, < or >, because etcd has no <= or >=")),
        None => return Err(expected("=, !=, < or >")),
    };
    let operand = take_string(rest)?;
    if !rest.is_empty() {
        return Err(expected("one comparison on a line"));
    }
    if key.is_empty() {
        return Err(Failure::as_from_etcd(ApiCode::EMPTY_KEY));
    }
    let number = |radix| {
        number_in(radix, &String::from_utf8_lossy(&operand), Code::INVALID_INPUT).map_err(|bad| bad.of("a comparison"))
    };
    Ok(match field {
        "version(" | "ver(" => Compare::version(key, relation, number(10)?),
        "create(" | "c(" => Compare::create_revision(key, relation, number(10)?),
        "mod(" | "m(" => Compare::mod_revision(key, relation, number(10)?),
        "lease(" => Compare::lease(key, relation, number(16)?),
        _ => Compare::value(key, relation, &operand),
    })
}

pub fn add_operation(txn: Txn, line: &[u8]) -> Result<Txn> {
    let name = line.split(u8::is_ascii_whitespace).next().unwrap_or_default();
    let is_known = matches!(name, b"get" | b"put" | b"del");
    match if is_known { super::parse_line(line, expected)? } else { None } {
        Some(Command::Get(get)) => Ok(txn.get_with(get.key(), &get.options()?)),
        Some(Command::Del(del)) => {
            let (key, options) = del.key_and_options()?;
            Ok(txn.delete_with(key, &options))
        }
        Some(Command::Put(put)) if put.value.is_none() && !put.ignore_value => Err(expected("put KEY VALUE")),
        Some(Command::Put(put)) => {
            let value = put.value.as_deref().unwrap_or_default();
            Ok(txn.put_with(put.key.as_encoded_bytes(), value.as_encoded_bytes(), &put.options()?))
        }
        _ => Err(expected("get, put or del")),
    }
}
