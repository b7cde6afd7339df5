//! Lists in messages: the first few elements, and how many more there are.

/// Enough for all members of a typical cluster.
pub const MOST_TOLD: usize = 5;

pub fn in_words<T: AsRef<str>>(list: &[T], separator: &str) -> String {
    let shown: Vec<&str> = list.iter().take(MOST_TOLD).map(AsRef::as_ref).collect();
    let shown = shown.join(separator);
    match list.len().saturating_sub(MOST_TOLD) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_few_are_told_and_of_many_the_first_and_their_number() {
        let list: Vec<String> = (1..=300).map(|number| number.to_string()).collect();
        assert_eq!(in_words(&list[..0], ", "), "");
        assert_eq!(in_words(&list[..5], ", "), "1, 2, 3, 4, 5");
        assert_eq!(in_words(&list, "; "), "1; 2; 3; 4; 5 and 295 more");
    }
}
