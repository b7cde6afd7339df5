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
    History { calls, changes, batches_transactions: false }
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
    let counts = Counts { answered: 2, sharing: 0, not_applied: 0, undecided: 1, undecided_and_applied: 1 };
    assert_eq!(check(&correct()), Ok(counts));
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

#[test]
fn a_mirror_that_trusts_a_report_from_before_the_call_is_found() {
    // The first reader asks before the transaction, and the second takes the same late answer after it.
    let read = |start| Call { end: 9, ..call(start, Request::Get { keys: 0..3, revision: 0 }, found(1, &[])) };
    let mut history = correct();
    history.calls.push(read(0));
    check(&history).expect("the first reader");
    assert_found("ordered before", |history| history.calls.extend([read(0), read(6)]));
}

/// Adds two swaps that share a revision.
fn add_batch(history: &mut History) -> &mut [Call] {
    history.batches_transactions = true;
    for (key, value) in [(3, "d"), (4, "e")] {
        history.changes.push(created(key, value, 4));
        history.calls.push(call(30, Request::Put { key, value: value.into(), prev_revision: Some(0) }, found(4, &[])));
    }
    &mut history.calls[3..]
}

#[test]
fn transactions_share_a_revision_only_with_the_setting() {
    let mut history = correct();
    add_batch(&mut history);
    assert_eq!(check(&history).expect("a batch").sharing, 2);
    history.batches_transactions = false;
    check(&history).expect_err("a revision for each");
}

#[test]
fn each_call_of_a_batch_has_its_own_outcome() {
    let mut history = correct();
    add_batch(&mut history)[0].outcome = Outcome::Maybe;
    assert_eq!(check(&history).expect("one undecided call").undecided_and_applied, 2);
    history.calls[4].outcome = Outcome::Maybe;
    assert_eq!(check(&history).expect("two undecided calls").undecided_and_applied, 3);
    assert_found("not applied", |history| add_batch(history)[0].outcome = Outcome::NotApplied);
}

#[test]
fn a_batch_whose_calls_touch_is_found() {
    let compares = vec![Compare::ModRevisionIs(3, 0)];
    let txn = Request::Txn { compares, then: vec![put(4, "e")], otherwise: Vec::new() };
    let reply = Reply::Txn { succeeded: true, parts: vec![Reply::Entries(Vec::new())] };
    let touching = call(30, txn, Outcome::Answered { revision: 4, reply });
    assert_found("does not match", |history| add_batch(history)[1] = touching);
}

#[test]
fn a_call_that_returns_before_its_batch_is_complete_is_found() {
    assert_found("ordered before", |history| add_batch(history)[1] = call(40, put(4, "e"), found(4, &[])));
}

#[test]
fn undecided_deletes_may_share_a_revision_but_none_makes_two() {
    let mut history = correct();
    add_batch(&mut history);
    history.changes.extend([deleted(0, 5), deleted(1, 5), created(0, "f", 6), deleted(0, 7)]);
    history.calls.push(call(40, put(0, "f"), found(6, &[])));
    for keys in [0..1, 1..2, 0..2] {
        history.calls.push(call(30, Request::Delete { keys, prev_revision: None }, Outcome::Maybe));
    }
    check(&history).expect("enough deletes");
    history.calls.pop();
    check(&history).expect_err("one delete for two revisions");
}
