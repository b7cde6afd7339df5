//! Reads values and passwords from stdin or from the terminal.

use std::fs::File;
use std::io::{self, Read};

/// The most bytes that the library takes for one argument.
pub const MAX_VALUE_BYTES: u64 = 256 << 20;
const MAX_PASSWORD_BYTES: u64 = 4096;

/// Stdin without a buffer. Unlike `io::stdin`, it does not take a closed one for an empty one.
pub fn stdin() -> io::Result<File> {
    crate::output::as_file(io::stdin())
}

pub fn is_regular(file: &File) -> bool {
    file.metadata().is_ok_and(|metadata| metadata.is_file())
}

/// All of stdin. The error is a whole message.
pub fn value() -> Result<Vec<u8>, String> {
    let mut value = Vec::new();
    let read = stdin().and_then(|stdin| stdin.take(MAX_VALUE_BYTES + 1).read_to_end(&mut value));
    match read {
        Ok(length) if length as u64 <= MAX_VALUE_BYTES => Ok(value),
        Ok(_) => Err("the value cannot be read from stdin: it is larger than 256 MiB".to_owned()),
        Err(error) => Err(format!("the value cannot be read from stdin: {error}")),
    }
}

/// Asks at the terminal, without echo. None if there is no terminal. The error is a whole message.
pub fn ask_password(owner: &str) -> Result<Option<String>, String> {
    match prompt(format!("Password of {owner}: ")) {
        Ok(password) => Ok(Some(password)),
        Err(error) if error.raw_os_error().is_some() => Ok(None),
        // After Ctrl-D, stdin must not stand in for the terminal. It has the command's data, or shows what is typed.
        Err(error) => Err(format!("the password cannot be read from the terminal: {error}")),
    }
}

/// rpassword switches the echo off only after its prompt, which a script answers at once. And it keeps Ctrl-C from the script
/// that has started etcdc, which would go on with its next command.
#[cfg(unix)]
fn prompt(text: String) -> io::Result<String> {
    use std::io::Write;

    let mut terminal = &File::options().read(true).write(true).open("/dev/tty")?;
    let typed = crate::unix::without_echo(terminal, || {
        terminal.write_all(text.as_bytes())?;
        first_line(terminal)
    });
    terminal.write_all(b"\n")?;
    typed?.ok_or_else(|| io::Error::other("the input has ended"))
}

#[cfg(windows)]
fn prompt(text: String) -> io::Result<String> {
    rpassword::prompt_password(text)
}

/// Reads a line of stdin, and nothing beyond it. None if stdin has ended. The error is a whole message.
pub fn password_from_stdin() -> Result<Option<String>, String> {
    let Ok(stdin) = stdin() else { return Ok(None) };
    first_line(stdin).map_err(|error| format!("the password cannot be read from stdin: {error}"))
}

fn first_line(input: impl Read) -> io::Result<Option<String>> {
    let mut line = Vec::new();
    #[allow(clippy::unbuffered_bytes, reason = "what follows the line belongs to the command, or to its program")]
    for byte in input.take(MAX_PASSWORD_BYTES + 1).bytes() {
        line.push(byte?);
        if line.ends_with(b"\n") {
            break;
        }
    }
    if line.len() as u64 > MAX_PASSWORD_BYTES {
        return Err(io::Error::other("it is longer than 4096 bytes"));
    }
    // UTF-16 without a byte order mark is valid UTF-8 with zero bytes.
    let Some(text) = String::from_utf8(line).ok().filter(|text| !text.contains('\0')) else {
        return Err(io::Error::other("it is not text in UTF-8; save the file as that"));
    };
    let password = text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']);
    Ok(if text.is_empty() { None } else { Some(password.to_owned()) })
}

#[cfg(test)]
mod tests {
    use super::first_line;

    #[test]
    fn a_password_is_the_text_of_its_line_or_is_refused() {
        assert_eq!(first_line(&b"\xef\xbb\xbfsecret\r\nmore"[..]).unwrap().unwrap(), "secret");
        assert_eq!(first_line(&b"\n"[..]).unwrap().unwrap(), "");
        assert_eq!(first_line(&b""[..]).unwrap(), None);
        assert!(first_line(&b"s\0e\0c\0\n\0"[..]).is_err());
        assert!(first_line(&b"\xff\xfes\0\n\0"[..]).is_err());
        assert!(first_line(std::io::repeat(b'a')).is_err());
    }
}
