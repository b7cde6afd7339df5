//! Credentials, and their redaction. A server or proxy may echo passwords and tokens in a response, so all of a
//! client's errors and log messages pass through here.

use std::collections::{HashMap, HashSet, VecDeque};
use std::fmt;
use std::sync::Arc;

use base64::Engine as _;

use super::error::one_line;
use super::language;
use super::memory;
use super::mutex::Mutex;

/// Any run of this many bytes of a secret is redacted, because a truncated response may end with part of one. Shorter
/// runs would match ordinary words.
const FRAGMENT_LEN: usize = 8;

/// Never redacted: it is a common password, but also a word in the library's own messages.
const COMMON_WORD: &[u8; FRAGMENT_LEN] = b"password";

/// How many short-lived secrets are remembered: tokens, and the passwords of users being created or changed.
const MAX_RECENT: usize = 64;

pub const REDACTED: &str = "***";

type Fragments = HashSet<[u8; FRAGMENT_LEN]>;

#[derive(Default)]
pub struct Secrets(Mutex<FragmentIndex>);

#[derive(Default)]
struct FragmentIndex {
    /// Maps each fragment to the number of secrets that contain it.
    fragments: HashMap<[u8; FRAGMENT_LEN], usize>,
    recent: VecDeque<Fragments>,
}

impl Secrets {
    /// Registers credentials for the lifetime of the client.
    pub fn add_credentials(&self, credentials: &Credentials) {
        let mut index = self.0.lock();
        index.add(&fragments(credentials.password()));
        index.add(&fragments(credentials.authorization().trim_start_matches("Basic ")));
    }

    /// Registers a secret for the lifetime of the client.
    pub fn add(&self, secret: &str) {
        self.0.lock().add(&fragments(secret));
    }

    /// Registers a secret until `MAX_RECENT` newer ones have been added.
    pub fn add_temporary(&self, secret: &str) {
        let (mut index, fragments) = (self.0.lock(), fragments(secret));
        if fragments.is_empty() || index.recent.contains(&fragments) {
            return;
        }
        index.add(&fragments);
        index.recent.push_back(fragments);
        if index.recent.len() > MAX_RECENT
            && let Some(oldest) = index.recent.pop_front()
        {
            index.remove(&oldest);
        }
    }

    /// Returns `text` with its secrets replaced, or `None` if it contains none.
    pub fn redact(&self, text: &str) -> Option<String> {
        let index = self.0.lock();
        if index.fragments.is_empty() {
            return None;
        }
        let fragment_at = |start: usize| text.as_bytes().get(start..start + FRAGMENT_LEN);
        let is_fragment = |start| fragment_at(start).is_some_and(|fragment| index.fragments.contains_key(fragment));
        text.char_indices().find(|(start, _)| is_fragment(*start))?;
        // A server's message can be large.
        let Ok(mut redacted) = memory::string_with_capacity(text.len(), "an error") else {
            return Some(REDACTED.to_owned());
        };
        let (mut hidden_until, mut name_until) = (0, 0);
        for (start, letter) in text.char_indices() {
            // The library's own names quote no secret, and could not be translated with a gap.
            name_until = name_until.max(start + language::marked_len(text.get(start..).unwrap_or_default()));
            if start < name_until {
                redacted.push(letter);
                continue;
            }
            if is_fragment(start) {
                if start >= hidden_until {
                    redacted.push_str(REDACTED);
                }
                hidden_until = start + FRAGMENT_LEN;
            }
            if start >= hidden_until {
                redacted.push(letter);
            }
        }
        Some(redacted)
    }
}

impl FragmentIndex {
    fn add(&mut self, fragments: &Fragments) {
        #[expect(clippy::iter_over_hash_type, reason = "the counts are the same in any order")]
        for fragment in fragments {
            let count = self.fragments.entry(*fragment).or_default();
            *count = count.saturating_add(1);
        }
    }

    fn remove(&mut self, fragments: &Fragments) {
        #[expect(clippy::iter_over_hash_type, reason = "the counts are the same in any order")]
        for fragment in fragments {
            if let Some(count) = self.fragments.get_mut(fragment) {
                *count = count.saturating_sub(1);
            }
        }
        self.fragments.retain(|_, count| *count > 0);
    }
}

/// The fragments of `secret`, both verbatim and as `one_line` would print it.
fn fragments(secret: &str) -> Fragments {
    let forms = [secret.to_owned(), one_line(secret)];
    let fragments = forms
        .iter()
        .flat_map(|form| form.as_bytes().windows(FRAGMENT_LEN))
        .filter_map(|fragment| fragment.try_into().ok());
    fragments.filter(|fragment| fragment != COMMON_WORD).collect()
}

/// A user name and a password, or a token that was issued elsewhere. The `Debug` output hides the contents.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials(Arc<Parts>);

#[derive(PartialEq, Eq)]
struct Parts {
    username: String,
    /// The password or the token.
    secret: String,
    is_token: bool,
    header: String,
}

impl Credentials {
    pub fn new(username: &str, password: &str) -> Credentials {
        let encoded = base64::engine::general_purpose::STANDARD.encode(format!("{username}:{password}"));
        let (username, secret) = (username.to_owned(), password.to_owned());
        Credentials(Arc::new(Parts { username, secret, is_token: false, header: format!("Basic {encoded}") }))
    }

    /// The v2 API knows no tokens. With any other header than Basic it refuses a request, which is then no guest's.
    pub fn from_token(token: &str) -> Credentials {
        let (username, secret) = (String::new(), token.to_owned());
        Credentials(Arc::new(Parts { username, secret, is_token: true, header: "Bearer".to_owned() }))
    }

    /// For a token that the program has not asked for, which must not end its access to v2 as a guest, nor to an etcd
    /// without authentication.
    pub fn unless_needless(self) -> Credentials {
        let (username, secret) = (self.0.username.clone(), self.0.secret.clone());
        Credentials(Arc::new(Parts { username, secret, is_token: self.0.is_token, header: String::new() }))
    }

    /// See `unless_needless`.
    pub fn may_be_needless(&self) -> bool {
        self.0.header.is_empty()
    }

    pub fn token(&self) -> Option<&str> {
        self.0.is_token.then_some(&self.0.secret)
    }

    pub fn username(&self) -> &str {
        &self.0.username
    }

    pub fn password(&self) -> &str {
        &self.0.secret
    }

    /// The value of an `Authorization` header. Empty if none is sent.
    pub fn authorization(&self) -> &str {
        &self.0.header
    }
}

impl fmt::Debug for Credentials {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Credentials(hidden)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secrets() -> Secrets {
        let secrets = Secrets::default();
        secrets.add_credentials(&Credentials::new("bob", "correct-horse"));
        secrets.add_temporary("пароль-пароль");
        secrets
    }

    #[test]
    fn a_name_of_the_library_stays_whole_where_a_secret_resembles_it() {
        let secrets = Secrets::default();
        secrets.add_temporary("my-credentials");
        let redacted = secrets.redact("«my-credentials»; check «etcd_config_set_credentials»");
        assert_eq!(redacted.as_deref(), Some("«***»; check «etcd_config_set_credentials»"));
    }

    #[test]
    fn secrets_are_hidden_whole_in_pieces_and_encoded() {
        for (text, expected) in [
            ("bob has no password 'correct-horse'", "bob has no password '***'"),
            ("correct-horse, correct-horse", "***, ***"),
            ("cut off: correct-ho", "cut off: ***"),
            ("Authorization: Basic Ym9iOmNvcnJlY3QtaG9yc2U=", "Authorization: Basic ***"),
            ("'пароль-пароль' é", "'***' é"),
        ] {
            assert_eq!(secrets().redact(text).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn other_words_stay() {
        let secrets = secrets();
        secrets.add_credentials(&Credentials::new("ann", "password"));
        for text in ["", "a horse", "the user bob", "check name and password", "é"] {
            assert_eq!(secrets.redact(text), None);
        }
    }

    #[test]
    fn tokens_are_forgotten_when_many_others_have_come_and_passwords_are_not() {
        let secrets = secrets();
        (0..=MAX_RECENT).for_each(|number| secrets.add_temporary(&format!("token-number-{number:09}-")));
        let is_hidden = |text| secrets.redact(text).is_some();
        assert!(!is_hidden("пароль-пароль") && is_hidden("correct-horse") && is_hidden("000000064-"));
    }
}
