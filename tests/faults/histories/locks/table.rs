//! The table about locks under faults in docs/performance.md.

use std::time::Duration;

use etcd_test_checker::locks::Overlap;

use super::record::Score;

pub(super) fn table(scores: &[Score; 3]) -> String {
    let row =
        |name: &str, cell: fn(&Score) -> String| format!("| {name} | {} |\n", scores.each_ref().map(cell).join(" | "));
    [
        "| | ours alone | ours, mixed | Go's, mixed |\n|---|---|---|---|\n".to_owned(),
        row("locks acquired", |score| score.tenures.to_string()),
        row("of these, by a reader beside another", |score| score.shared.to_string()),
        row("locks lost", |score| score.losses.to_string()),
        row("overlaps with a writer (the longest)", |score| count_and_longest(&score.overlaps)),
        row("stored writes of a former holder", |score| format!("{} of {}", score.stale_writes.len(), score.writes)),
        row("longest time to a new holder (crashes)", |score| match score.takeovers.iter().max() {
            Some(longest) => format!("{:.1} s ({})", longest.as_secs_f64(), score.takeovers.len()),
            None => "-".to_owned(),
        }),
        row("orphaned entries, of failed calls", |score| format!("{} of {}", score.orphans, score.gave_up)),
        row("locks revoked by a former leader", |score| score.revoked.to_string()),
        row("overlaps after these (the longest)", |score| count_and_longest(&score.revoked_overlaps)),
    ]
    .concat()
}

fn count_and_longest(overlaps: &[Overlap]) -> String {
    let longest = overlaps.iter().map(|overlap| overlap.length).max();
    longest.as_ref().map(Duration::as_millis).map_or("0".to_owned(), |ms| format!("{} ({ms} ms)", overlaps.len()))
}
