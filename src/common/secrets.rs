//! What servers are told in confidence: passwords and tokens. A server, or whoever answers in its place, may repeat them in what it says,
//! and so all that a client says of it goes through here: its errors, and its log.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::credentials::Credentials;
use super::error::one_line;
use super::memory;

/// So many bytes in a row are a piece of a secret, which an answer that was cut off may end with. What is shorter would be found in ordinary
/// words.
const PIECE: usize = 8;

/// A password that many use, and that stands in the messages of this library itself.
const ORDINARY: &[u8; PIECE] = b"password";

/// Tokens, and the passwords of users that are made or changed, come and go: so many are remembered.
const MOST_PASSING: usize = 64;

const HIDDEN: &str = "***";

type Pieces = HashSet<[u8; PIECE]>;

#[derive(Default)]
pub struct Secrets(Mutex<Known>);

#[derive(Default)]
struct Known {
    /// Each with the number of secrets that have it.
    pieces: HashMap<[u8; PIECE], usize>,
    passing: VecDeque<Pieces>,
}

impl Secrets {
    /// For as long as the client lives.
    pub fn keep(&self, credentials: &Credentials) {
        let mut known = self.known();
        known.add(&pieces(credentials.password()));
        known.add(&pieces(credentials.basic().trim_start_matches("Basic ")));
    }

    /// For some time.
    pub fn note(&self, secret: &str) {
        let (mut known, pieces) = (self.known(), pieces(secret));
        if pieces.is_empty() || known.passing.contains(&pieces) {
            return;
        }
        known.add(&pieces);
        known.passing.push_back(pieces);
        if known.passing.len() > MOST_PASSING
            && let Some(oldest) = known.passing.pop_front()
        {
            known.remove(&oldest);
        }
    }

    /// The text without them; None where it has none.
    pub fn hidden_in(&self, text: &str) -> Option<String> {
        let known = self.known();
        if known.pieces.is_empty() {
            return None;
        }
        let piece_at = |start: usize| text.as_bytes().get(start..start + PIECE);
        let is_piece = |start| piece_at(start).is_some_and(|piece| known.pieces.contains_key(piece));
        text.char_indices().find(|(start, _)| is_piece(*start))?;
        // What a server says may be large.
        let Ok(mut shown) = memory::text(text.len(), "an error") else { return Some(HIDDEN.to_owned()) };
        let mut hidden_until = 0;
        for (start, letter) in text.char_indices() {
            if is_piece(start) {
                if start >= hidden_until {
                    shown.push_str(HIDDEN);
                }
                hidden_until = start + PIECE;
            }
            if start >= hidden_until {
                shown.push(letter);
            }
        }
        Some(shown)
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Known {
    fn add(&mut self, pieces: &Pieces) {
        for piece in pieces {
            let count = self.pieces.entry(*piece).or_default();
            *count = count.saturating_add(1);
        }
    }

    fn remove(&mut self, pieces: &Pieces) {
        for piece in pieces {
            if let Some(count) = self.pieces.get_mut(piece) {
                *count = count.saturating_sub(1);
            }
        }
        self.pieces.retain(|_, count| *count > 0);
    }
}

/// Of the secret as it is, and as a message of one line has it.
fn pieces(secret: &str) -> Pieces {
    let forms = [secret.to_owned(), one_line(secret)];
    let pieces = forms.iter().flat_map(|form| form.as_bytes().windows(PIECE)).filter_map(|piece| piece.try_into().ok());
    pieces.filter(|piece| piece != ORDINARY).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secrets() -> Secrets {
        let secrets = Secrets::default();
        secrets.keep(&Credentials::new("bob", "correct-horse"));
        secrets.note("пароль-пароль");
        secrets
    }

    #[test]
    fn secrets_are_hidden_whole_in_pieces_and_encoded() {
        for (said, told) in [
            ("bob has no password 'correct-horse'", "bob has no password '***'"),
            ("correct-horse, correct-horse", "***, ***"),
            ("cut off: correct-ho", "cut off: ***"),
            ("Authorization: Basic Ym9iOmNvcnJlY3QtaG9yc2U=", "Authorization: Basic ***"),
            ("'пароль-пароль' é", "'***' é"),
        ] {
            assert_eq!(secrets().hidden_in(said).as_deref(), Some(told), "{said}");
        }
    }

    #[test]
    fn other_words_stay() {
        let secrets = secrets();
        secrets.keep(&Credentials::new("ann", "password"));
        for said in ["", "a horse", "the user bob", "check name and password", "é"] {
            assert_eq!(secrets.hidden_in(said), None);
        }
    }

    #[test]
    fn tokens_are_forgotten_when_many_others_have_come_and_passwords_are_not() {
        let secrets = secrets();
        (0..=MOST_PASSING).for_each(|number| secrets.note(&format!("token-number-{number:09}-")));
        let is_hidden = |said| secrets.hidden_in(said).is_some();
        assert!(!is_hidden("пароль-пароль") && is_hidden("correct-horse") && is_hidden("000000064-"));
    }
}
