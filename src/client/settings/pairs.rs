//! Splits a text into `name=value` pairs, as a shell, an env file or a YAML block leaves it.

const LINE_ENDS: [char; 2] = ['\n', '\r'];
const SEPARATORS: [char; 3] = [';', '\n', '\r'];
const QUOTES: [char; 2] = ['"', '\''];

pub struct Pair<'a> {
    pub name: &'a str,
    pub value: &'a str,
    pub form: Form,
}

/// How a value was written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    Bare,
    BareBeforeComment,
    Quoted,
    /// Its quote is not closed, or more text follows that.
    BadlyQuoted,
    /// There is no equals sign.
    Missing,
}

/// Appends to `pairs`, and passes over blank pairs and comments.
pub fn split<'a>(mut text: &'a str, pairs: &mut Vec<Pair<'a>>) {
    loop {
        text = text.trim_start_matches(|letter: char| letter.is_whitespace() || matches!(letter, ';' | '\u{feff}'));
        if text.is_empty() {
            return;
        }
        text = if text.starts_with('#') {
            cut(text, &LINE_ENDS).1
        } else if let Some((inside, rest)) = quotation(text) {
            // Docker keeps the quotes around a variable. There are two kinds of quote, so this nests only twice.
            split(inside, pairs);
            rest
        } else {
            let (name, rest) = cut(text, &['=', ';', '\n', '\r']);
            let (value, form, rest) = rest.strip_prefix('=').map_or(("", Form::Missing, rest), first_value);
            pairs.push(Pair { name, value, form });
            rest
        };
    }
}

/// Returns the value with which `text` begins, its form and the rest.
fn first_value(text: &str) -> (&str, Form, &str) {
    let (value, rest) = cut(text, &SEPARATORS);
    if value.trim_start().starts_with(QUOTES) {
        let quoted = quotation(text.trim_start());
        return quoted.map_or(("", Form::BadlyQuoted, rest), |(inside, rest)| (inside, Form::Quoted, rest));
    }
    match value.as_bytes().windows(2).position(|two| matches!(two, [b' ' | b'\t', b'#'])) {
        Some(at) => (value.get(..at).unwrap_or_default().trim(), Form::BareBeforeComment, cut(rest, &LINE_ENDS).1),
        None if rest.starts_with(";#") => (value.trim(), Form::BareBeforeComment, rest),
        None => (value.trim(), Form::Bare, rest),
    }
}

/// Returns what is inside the quotes with which `text` begins, and the rest. None unless they end the pair.
fn quotation(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|first| QUOTES.contains(first))?;
    let (inside, rest) = text.strip_prefix(quote)?.split_once(quote)?;
    let after = cut(rest, &SEPARATORS).0.trim();
    (after.is_empty() || after.starts_with('#')).then_some((inside, rest))
}

fn cut<'a>(text: &'a str, ends: &[char]) -> (&'a str, &'a str) {
    text.find(ends).and_then(|at| text.split_at_checked(at)).unwrap_or((text, ""))
}
