use super::*;

fn tenure(token: i64, acquired: u64, last_held: Option<u64>) -> Tenure {
    let (acquired, last_held) = (Duration::from_micros(acquired), last_held.map(Duration::from_micros));
    Tenure { process: 0, token, is_reader: false, acquired, last_held, lost: None }
}

fn found(tenures: &[Tenure]) -> Vec<(i64, i64, u128)> {
    overlaps(tenures).iter().map(|found| (found.former.token, found.next.token, found.length.as_micros())).collect()
}

#[test]
fn an_overlap_of_one_microsecond_is_found_at_every_place() {
    let correct: Vec<_> = (0..20).map(|turn| tenure(turn as i64, turn * 10, Some(turn * 10 + 10))).collect();
    assert_eq!(found(&correct), []);
    for place in 0..19 {
        let mut planted = correct.clone();
        planted[place].last_held = Some(correct[place + 1].acquired + Duration::from_micros(1));
        assert_eq!(found(&planted), [(place as i64, place as i64 + 1, 1)]);
    }
}

#[test]
fn an_acquire_that_is_noted_late_is_no_overlap_and_hides_none() {
    assert_eq!(found(&[tenure(1, 0, Some(9)), tenure(3, 20, Some(90)), tenure(2, 50, None)]), []);
    assert_eq!(found(&[tenure(1, 0, Some(25)), tenure(3, 20, Some(90)), tenure(2, 50, None)]), [(1, 3, 5)]);
}

#[test]
fn a_falling_or_shared_token_is_found() {
    assert_eq!(found(&[tenure(2, 0, Some(9)), tenure(1, 10, Some(19))]), [(1, 2, 19)]);
    assert_eq!(found(&[tenure(1, 0, Some(9)), tenure(1, 5, Some(19))]), [(1, 1, 4)]);
}

#[test]
fn a_write_is_stale_everywhere_except_while_its_entry_is_the_first() {
    let enqueued = |key: &str, token| Change::Enqueued { key: key.into(), token };
    let dequeued = |key: &str| Change::Dequeued { key: key.into() };
    let queue = [enqueued("b", 1), enqueued("a", 2), dequeued("b"), enqueued("b", 4), dequeued("a"), enqueued("a", 6)];
    for place in 0..=queue.len() {
        let mut history = queue.to_vec();
        history.insert(place, Change::Written { token: 2 });
        assert_eq!(stale_writes(&history).is_empty(), (3..=4).contains(&place), "{history:?}");
    }
}

#[test]
fn readers_may_overlap_each_other_but_no_writer() {
    let reader = |token, acquired, last_held| Tenure { is_reader: true, ..tenure(token, acquired, Some(last_held)) };
    assert_eq!(found(&[reader(1, 0, 20), reader(2, 5, 10), tenure(3, 20, Some(30)), reader(4, 30, 40)]), []);
    assert_eq!(
        found(&[reader(1, 0, 21), reader(2, 5, 10), tenure(3, 20, Some(32)), reader(4, 30, 40)]),
        [(3, 4, 2), (1, 3, 1)]
    );
}

#[test]
fn a_write_of_a_reader_is_stale_only_behind_a_writer() {
    let stale = |keys: [&str; 2], token| {
        let entries = (1..).zip(keys).map(|(token, key)| Change::Enqueued { key: key.into(), token });
        !stale_writes(&entries.chain([Change::Written { token }]).collect::<Vec<_>>()).is_empty()
    };
    let (reader, other_reader, writer) = ("n/shared-a-0", "n/shared-a-1", "n/b");
    assert!(!stale([other_reader, reader], 2) && !stale([reader, writer], 1));
    assert!(stale([writer, reader], 2) && stale([reader, writer], 2) && stale([reader, other_reader], 3));
}
