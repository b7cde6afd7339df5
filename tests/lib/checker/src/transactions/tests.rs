use super::*;

fn created(key: u8, value: &str, revision: i64) -> Entry {
    Entry { key, value: value.into(), version: 1, create_revision: revision, mod_revision: revision }
}

fn deleted(key: u8, revision: i64) -> Entry {
    Entry { version: 0, ..created(key, "", revision) }
}

fn put(key: u8, value: &str) -> Request {
    Request::Put { key, value: value.into(), prev_revision: None }
}

fn call(start: u64, request: Request, outcome: Outcome) -> Call {
    Call { start, end: start + 5, request, outcome }
}

fn found(revision: i64, entries: &[Entry]) -> Outcome {
    Outcome::Answered { revision, reply: Reply::Entries(entries.to_vec()) }
}

/// A transaction puts two keys, an undecided call puts a third, and a get finds all three.
fn correct() -> History {
    let changes = vec![created(0, "a", 2), created(1, "b", 2), created(2, "c", 3)];
    let compares = vec![Compare::ModRevisionIs(0, 0)];
    let txn = Request::Txn { compares, then: vec![put(0, "a"), put(1, "b")], otherwise: Vec::new() };
    let reply = Reply::Txn { succeeded: true, parts: vec![Reply::Entries(Vec::new()); 2] };
    let calls = vec![
        call(0, txn, Outcome::Answered { revision: 2, reply }),
        call(10, put(2, "c"), Outcome::Maybe),
        call(20, Request::Get { keys: 0..3, revision: 0 }, found(3, &changes)),
    ];
    History { calls, changes }
}

#[track_caller]
fn assert_found(words: &str, plant: impl FnOnce(&mut History)) {
    let mut history = correct();
    plant(&mut history);
    let violation = check(&history).expect_err("a violation");
    assert!(violation.what.contains(words), "{violation}");
}

#[test]
fn a_correct_history_passes() {
    assert_eq!(check(&correct()), Ok(Counts { answered: 2, not_applied: 0, undecided: 1, undecided_and_applied: 1 }));
}

#[test]
fn an_undecided_write_may_take_effect_after_its_end_or_never() {
    let mut history = correct();
    history.calls[2].outcome = found(2, &history.changes[..2]);
    check(&history).expect("after the get");
    history.changes.pop();
    check(&history).expect("never");
}

#[test]
fn an_undecided_write_that_shows_before_its_start_is_found() {
    assert_found("applied", |history| history.calls[1] = call(30, put(2, "c"), Outcome::Maybe));
}

#[test]
fn a_stale_read_is_found_unless_it_overlaps_the_write() {
    assert_found("ordered before", |history| history.calls[2].outcome = found(1, &[]));
    let mut history = correct();
    (history.calls[2].start, history.calls[2].outcome) = (4, found(1, &[]));
    check(&history).expect("concurrent calls");
}

#[test]
fn a_read_of_half_a_transaction_is_found() {
    assert_found("does not match", |history| history.calls[2].outcome = found(2, &[created(0, "a", 2)]));
}

#[test]
fn a_lost_write_is_found() {
    assert_found("does not match", |history| history.calls.push(call(30, put(3, "d"), found(4, &[]))));
}

#[test]
fn a_swap_that_ignores_its_condition_is_found() {
    let swap = Request::Put { key: 2, value: "c".into(), prev_revision: Some(2) };
    assert_found("does not match", |history| history.calls[1] = call(10, swap, found(3, &[])));
}

#[test]
fn one_answer_for_two_writes_is_found() {
    assert_found("two calls", |history| history.calls.push(history.calls[0].clone()));
}

#[test]
fn an_applied_write_that_was_reported_as_not_applied_is_found() {
    assert_found("not applied", |history| history.calls[1].outcome = Outcome::NotApplied);
}

#[test]
fn a_write_that_was_applied_twice_is_found() {
    assert_found("twice", |history| history.changes.push(Entry { version: 2, mod_revision: 4, ..created(2, "c", 3) }));
}

#[test]
fn undecided_deletes_are_matched_in_the_only_order_that_works() {
    let mut history = correct();
    history.changes.extend([deleted(0, 4), created(3, "d", 5), deleted(2, 6), deleted(3, 6)]);
    history.changes.extend([deleted(1, 7), created(0, "e", 8), deleted(0, 9)]);
    let delete = |keys| Request::Delete { keys, prev_revision: None };
    // The first delete fits revisions 7 and 9, the second only 7.
    for request in [delete(0..2), delete(1..2), delete(0..1), delete(2..4), put(3, "d"), put(0, "e")] {
        history.calls.push(call(30, request, Outcome::Maybe));
    }
    check(&history).expect("a call for each revision");
    history.calls.remove(4);
    check(&history).expect_err("one delete too few");
}
