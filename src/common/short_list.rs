//! Lists in messages: the first few elements, and how many more there are.

/// Enough for all members of a typical cluster.
pub const MAX_SHOWN: usize = 5;

pub fn join<T: AsRef<str>>(list: &[T], separator: &str) -> String {
    let shown: Vec<&str> = list.iter().take(MAX_SHOWN).map(AsRef::as_ref).collect();
    let shown = shown.join(separator);
    match list.len().saturating_sub(MAX_SHOWN) {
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
        assert_eq!(join(&list[..0], ", "), "");
        assert_eq!(join(&list[..5], ", "), "1, 2, 3, 4, 5");
        assert_eq!(join(&list, "; "), "1; 2; 3; 4; 5 and 295 more");
    }
}
