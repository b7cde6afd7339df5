use super::*;

fn run(read: &str, written: &str) -> Run {
    Run { read: read.into(), written: Some(written.into()) }
}

fn update(start: u64, runs: &[Run], revision: i64) -> Call {
    Call { start, end: start + 5, runs: runs.to_vec(), outcome: Outcome::Answered { revision: Some(revision) } }
}

fn look(start: u64, read: &str) -> Call {
    let runs = vec![Run { read: read.into(), written: None }];
    Call { start, end: start + 5, runs, outcome: Outcome::Answered { revision: None } }
}

/// One update commits alone. Two share a commit, the second after a conflict, and a function between them gives up.
fn correct() -> History {
    let calls = vec![
        update(0, &[run("", "1 a")], 2),
        update(4, &[run("1 a", "2 b")], 3),
        update(4, &[run("", "1 c"), run("2 b", "3 d")], 3),
        look(4, "2 b"),
    ];
    History { calls, changes: vec![(2, "1 a".into()), (3, "3 d".into())], combines_updates: true }
}

#[track_caller]
fn assert_found(words: &str, plant: impl FnOnce(&mut History)) {
    let mut history = correct();
    plant(&mut history);
    let violation = check(&history).expect_err("a violation");
    assert!(violation.what.contains(words), "{violation}");
}

#[test]
fn updates_share_a_commit_only_with_the_setting() {
    assert_eq!(check(&correct()), Ok(vec!["2 b".to_owned()]));
    assert_found("may not be combined", |history| history.combines_updates = false);
}

#[test]
fn an_undecided_update_may_count_or_not() {
    let mut history = correct();
    history.calls[1..].iter_mut().for_each(|call| call.outcome = Outcome::Maybe);
    check(&history).expect("committed");
    history.changes.pop();
    check(&history).expect("not committed");
}

#[test]
fn a_result_that_is_returned_before_a_commit_that_fails_is_found() {
    assert_found("never committed", |history| history.calls.push(update(10, &[run("3 d", "4 e")], 4)));
}

#[test]
fn a_result_that_is_returned_before_a_commit_that_succeeds_is_found() {
    assert_found("revision of its commit", |history| history.calls[1] = update(4, &[run("1 a", "2 b")], 2));
    assert_found("has missed", |history| history.calls.push(look(10, "1 a")));
}

#[test]
fn a_read_may_miss_an_update_that_it_overlaps() {
    let mut history = correct();
    history.calls.extend([look(5, ""), look(9, "1 a")]);
    check(&history).expect("concurrent calls");
}

#[test]
fn a_function_that_gives_up_on_an_uncommitted_value_is_found() {
    assert_found("never committed", |history| history.calls.push(look(4, "1 c")));
}

#[test]
fn a_cancelled_update_that_stays_in_its_group_is_found() {
    assert_found("not applied", |history| history.calls[1].outcome = Outcome::NotApplied);
}

#[test]
fn a_lost_update_is_found() {
    assert_found("lost or doubled", |history| history.calls[1].runs = vec![run("1 c", "2 b")]);
}

#[test]
fn an_update_that_is_applied_twice_is_found() {
    assert_found("lost or doubled", |history| history.changes.push((4, "3 d".into())));
    assert_found("ran again", |history| {
        history.calls[1] = update(4, &[run("1 a", "2 b"), run("3 d", "4 e")], 4);
        history.changes.push((4, "4 e".into()));
    });
}
