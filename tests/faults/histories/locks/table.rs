//! The section about locks in docs/faults.md.

use std::time::Duration;

use etcd_test_checker::locks::Overlap;

use super::record::Score;

pub(super) const METHOD: &str = "\
A holder keeps the lock for 0.2 s, or throughout a fault. Members are killed, stopped, cut off and isolated for 1.5 TTLs, and also get two
faults at once: for example, the leader is stopped and isolated, and continues while the holder reaches no other member. Holders are
killed, stopped and cut off, and any process is stopped at random. Every eighth acquire has a deadline of 2 to 2048 ms.
Go's processes use `concurrency.Mutex`, and `IsOwner` as the fence. Both clients have their default settings.

- **overlap**: every 5 ms a holder reads `CLOCK_BOOTTIME`, then asks `etcd_lock_status` or `Session.Done`. It overlaps if it is told that
  it holds the lock, and the time is later than the return of a successor's acquire.
- **former holder**: the writer's entry was not the first in the queue at the write's revision, by etcd's history.
- **time to a new holder**: from the holder's SIGKILL; counted for the client of the new holder.
- **orphaned**: an acquire or release has failed, its session lives, and its entry is still in the queue after 10 s with healthy members.
- **revoked by a former leader**: an etcd leader that wakes up after a pause can revoke leases that were renewed in time
  (etcd-io/etcd#15247). No client can foresee that; only fenced writes are safe. A loss counts here, and not above, if it comes
  within 3 s after that member has expired leases, and its log says that it had been replaced.
";

pub(super) fn table(scores: &[Score; 3]) -> String {
    let row =
        |name: &str, cell: fn(&Score) -> String| format!("| {name} | {} |\n", scores.each_ref().map(cell).join(" | "));
    [
        "| | ours alone | ours, mixed | Go's, mixed |\n|---|---|---|---|\n".to_owned(),
        row("locks acquired", |score| score.tenures.to_string()),
        row("locks lost", |score| score.losses.to_string()),
        row("overlaps (the longest)", |score| count_and_longest(&score.overlaps)),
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
