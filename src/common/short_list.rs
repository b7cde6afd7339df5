//! Lists in messages: the first few elements, and how many more there are.

/// All members of a usual cluster.
pub const MOST_TOLD: usize = 5;

pub fn in_words<T: AsRef<str>>(list: &[T], separator: &str) -> String {
    let told: Vec<&str> = list.iter().take(MOST_TOLD).map(AsRef::as_ref).collect();
    let told = told.join(separator);
    match list.len().saturating_sub(MOST_TOLD) {
        0 => told,
        more => format!("{told} and {more} more"),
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
