//! A planted violation of each guarantee is found.

use super::Guarantee::*;
use super::Seen::{Compacted, Progress, Start};
use super::*;

/// Revision 2 creates `a`, 3 changes `a` and creates `b`, 4 deletes `a`, and 5 changes `b`.
fn changes() -> Vec<Entry> {
    let entry = |(key, version, create_revision, mod_revision): (&str, _, _, _)| Entry {
        key: key.into(),
        value: String::new(),
        version,
        create_revision,
        mod_revision,
    };
    [("a", 1, 2, 2), ("a", 2, 2, 3), ("b", 1, 3, 3), ("a", 0, 0, 4), ("b", 2, 3, 5)].map(entry).into()
}

fn entries(indexes: &[usize]) -> Vec<Entry> {
    indexes.iter().map(|index| changes()[*index].clone()).collect()
}

fn events(indexes: &[usize]) -> Vec<Event> {
    entries(indexes).into_iter().map(|entry| Event { entry, previous: None }).collect()
}

fn batch(indexes: &[usize], revision: i64) -> Seen {
    Seen::Batch { events: events(indexes), revision }
}

fn state(indexes: &[usize], revision: i64) -> Seen {
    Seen::State { entries: entries(indexes), revision }
}

fn read(indexes: &[usize], revision: i64) -> Seen {
    Seen::Read { entries: entries(indexes), revision }
}

fn all_keys() -> Request {
    Request { keys: "a".into().."z".into(), ..Request::default() }
}

fn broken_with(request: &Request, compacted: i64, seen: &[Seen]) -> Vec<Guarantee> {
    check(&History { changes: changes(), compacted, erases_deletes: false }, request, seen)
        .iter()
        .map(|violation| violation.of)
        .collect()
}

fn broken(seen: &[Seen]) -> Vec<Guarantee> {
    broken_with(&all_keys(), 0, seen)
}

#[test]
fn correct_readers_pass() {
    assert_eq!(broken(&[Start(Some(1)), batch(&[0, 1, 2], 3), Progress(3), Start(Some(3)), batch(&[3, 4], 6)]), []);
    assert_eq!(broken(&[Start(None), Progress(0), state(&[1, 2], 3), batch(&[3, 4], 5)]), []);
    assert_eq!(broken(&[read(&[], 1), read(&[2], 4), read(&[4], 5)]), []);
}

#[test]
fn swapped_events_and_a_falling_revision_are_found() {
    assert_eq!(broken(&[batch(&[0, 1, 2, 4, 3], 5)]), [Ordered]);
    assert_eq!(broken(&[batch(&[0, 2, 1, 3, 4], 5)]), [Ordered]);
    assert_eq!(broken(&[read(&[4], 5), read(&[2], 4)]), [Ordered]);
}

#[test]
fn a_repeated_event_is_found() {
    assert_eq!(broken(&[batch(&[0, 1, 2], 3), batch(&[0, 3, 4], 5)]), [Unique]);
}

#[test]
fn a_revision_in_two_batches_is_found() {
    assert_eq!(broken(&[batch(&[0, 1], 3), batch(&[2, 3, 4], 5)]), [Atomic, TrueProgress]);
}

#[test]
fn a_start_that_is_too_early_or_too_late_is_found() {
    assert_eq!(broken(&[Start(Some(4)), batch(&[3, 4], 5)]), [Resumable, TrueProgress]);
    assert_eq!(broken(&[Start(Some(3)), batch(&[4], 5)]), [Resumable, Reliable]);
    assert_eq!(broken(&[Start(None), state(&[1, 2], 3), batch(&[4], 5)]), [Resumable, Reliable]);
}

#[test]
fn a_lost_event_is_found() {
    assert_eq!(broken(&[batch(&[0, 1, 3, 4], 5)]), [Reliable]);
    assert_eq!(broken(&[batch(&[0, 1, 2, 3], 4)]), [Reliable]);
    assert_eq!(broken(&[batch(&[0, 1, 2], 3), Progress(4), Start(Some(4)), batch(&[4], 5)]), [Reliable]);
    assert_eq!(broken(&[read(&[2], 4)]), [Reliable]);
}

#[test]
fn a_false_progress_report_is_found() {
    assert_eq!(broken(&[batch(&[0, 1, 2], 3), Progress(4), batch(&[3, 4], 5)]), [TrueProgress]);
    assert_eq!(broken(&[batch(&[0, 1, 2, 3, 4], 4)]), [TrueProgress]);
    assert_eq!(broken(&[Start(None), Progress(1), state(&[4], 5)]), [TrueProgress]);
}

#[test]
fn an_event_that_nobody_wrote_is_found() {
    let mut events = events(&[0, 1, 2, 3, 4]);
    events[1].entry.value = "other".into();
    assert_eq!(broken(&[Seen::Batch { events, revision: 5 }]), [TrueEvent, Reliable]);
}

#[test]
fn a_wrong_previous_value_is_found() {
    let with = |prev_kv, previous: &[usize]| {
        let events = vec![Event { entry: changes()[4].clone(), previous: entries(previous).pop() }];
        broken_with(&Request { prev_kv, ..all_keys() }, 0, &[Start(Some(4)), Seen::Batch { events, revision: 5 }])
    };
    assert_eq!(with(true, &[2]), []);
    assert_eq!([with(true, &[1]), with(true, &[]), with(false, &[2])], [[TruePrevious]; 3]);
}

#[test]
fn an_unwanted_event_and_an_empty_batch_are_found() {
    let (puts, only_a) =
        (Request { skip_deletes: true, ..all_keys() }, Request { keys: "a".into().."b".into(), ..all_keys() });
    assert_eq!(broken_with(&puts, 0, &[batch(&[0, 1, 2, 3, 4], 5)]), [Filtered]);
    assert_eq!(broken_with(&only_a, 0, &[batch(&[0, 1, 3, 4], 5)]), [Filtered]);
    assert_eq!(broken(&[Start(Some(5)), batch(&[], 6)]), [Filtered]);
}

#[test]
fn half_a_revision_a_deleted_key_and_a_missing_state_are_found() {
    assert_eq!(broken(&[read(&[1], 3), read(&[4], 5)]), [TrueState]);
    assert_eq!(broken(&[Start(None), state(&[1, 4], 5)]), [TrueState]);
    assert_eq!(broken(&[Start(None), batch(&[0, 1, 2, 3, 4], 5)]), [TrueState]);
}

#[test]
fn history_that_is_skipped_without_a_compaction_is_found() {
    for skip in [Compacted(4), state(&[2], 4)] {
        let seen = [batch(&[0], 2), skip, batch(&[4], 5)];
        assert_eq!(broken(&seen), [TrueCompaction]);
        assert_eq!(broken_with(&all_keys(), 5, &seen), []);
    }
}
