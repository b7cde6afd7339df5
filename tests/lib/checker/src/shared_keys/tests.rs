//! A bad history for each property, beside the nearest good one. Times are in milliseconds here.

use super::Property::*;
use super::*;
use crate::watch_events::{Seen, Watched};

const MS: u64 = SECOND / 1000;
const KEY: &str = "/dir/key";

fn call(at: u64, key: &str, request: Request, index: u64) -> Call {
    Call {
        client: 0,
        key: key.to_owned(),
        request,
        start: at * MS,
        end: (at + 10) * MS,
        was_calm: true,
        outcome: Outcome::Done { index },
        nodes: Vec::new(),
        previous: None,
        listed_at: None,
    }
}

fn node(key: &str, index: u64, ttl: Option<i64>) -> Node {
    let value = index.to_string();
    Node { key: key.to_owned(), value, created_index: index, modified_index: index, ttl, ttl_is_guessed: false }
}

fn set(at: u64, index: u64, ttl: u64) -> Call {
    call(at, KEY, Request::Set { value: index.to_string(), ttl: Some(ttl) }, index)
}

fn delete_tree(at: u64, index: u64) -> Call {
    call(at, "/dir", Request::Delete, index)
}

fn empty_listing(at: u64, index: u64) -> Call {
    Call { listed_at: Some(index), ..call(at, "/dir", Request::Get { quorum: true }, index) }
}

/// It finds the version of index 1.
fn listing(at: u64, ttl: i64) -> Call {
    Call { nodes: vec![node(KEY, 1, Some(ttl))], ..empty_listing(at, 9) }
}

fn guessing(at: u64, ttl: Option<i64>) -> Call {
    Call { nodes: vec![Node { ttl_is_guessed: true, ..node(KEY, 1, ttl) }], ..empty_listing(at, 1) }
}

fn locally(call: Call) -> Call {
    Call { request: Request::Get { quorum: false }, ..call }
}

fn append(index: u64, key: &str) -> Call {
    let request = Request::Append { value: index.to_string(), ttl: None };
    Call { nodes: vec![node(key, index, None)], ..call(0, "/queue", request, index) }
}

fn in_doubt(call: Call) -> Call {
    Call { outcome: Outcome::Failed { may_be_applied: true, message: String::new() }, was_calm: false, ..call }
}

fn history(calls: &[Call]) -> History {
    History { calls: calls.to_vec(), ..History::default() }
}

/// Term 1 has no pulse from second 1 on, and this term has one at second 5.
fn with_gap(term: u64, calls: &[Call]) -> History {
    let pulses = vec![Pulse { during: SECOND..SECOND, term: 1 }, Pulse { during: 5 * SECOND..5 * SECOND, term }];
    History { pulses, ..history(calls) }
}

fn broken(history: History) -> Vec<Property> {
    let mut properties: Vec<_> = check(&history).into_iter().map(|(property, _)| property).collect();
    properties.dedup();
    properties
}

#[test]
fn a_key_stays_for_its_ttl_even_through_an_election() {
    assert_eq!(broken(history(&[set(0, 1, 3), empty_listing(3000, 2)])), []);
    assert_eq!(broken(history(&[set(0, 1, 3), empty_listing(2900, 2)])), [KeyStays]);
    assert_eq!(broken(with_gap(2, &[set(0, 1, 3), empty_listing(2900, 2)])), [KeyStays]);
}

#[test]
fn a_refresh_restarts_the_ttl() {
    let refresh = call(2000, KEY, Request::Refresh { ttl: 3 }, 2);
    assert_eq!(broken(history(&[set(0, 1, 3), refresh.clone(), empty_listing(5000, 3)])), []);
    assert_eq!(broken(history(&[set(0, 1, 3), refresh, empty_listing(4000, 3)])), [KeyStays]);
}

#[test]
fn a_delete_explains_only_the_loss_of_an_earlier_write() {
    assert_eq!(broken(history(&[set(0, 1, 60), delete_tree(0, 2), empty_listing(50, 3)])), []);
    assert_eq!(broken(history(&[set(0, 2, 60), delete_tree(0, 1), empty_listing(50, 3)])), [KeyStays]);
}

#[test]
fn a_delete_in_doubt_explains_one_loss() {
    let doubtful = in_doubt(delete_tree(0, 0));
    let calls = [doubtful, set(100, 1, 60), empty_listing(200, 2), set(300, 3, 60), empty_listing(400, 4)];
    assert_eq!(broken(history(&calls[..4])), []);
    assert_eq!(broken(history(&calls)), [KeyStays]);
}

#[test]
fn a_key_goes_within_a_second_after_its_ttl() {
    assert_eq!(broken(history(&[set(0, 1, 3), listing(4000, 1)])), []);
    assert_eq!(broken(history(&[set(0, 1, 3), listing(4100, 1)])), [KeyGoes]);
}

#[test]
fn an_election_restarts_a_ttl_and_a_stall_only_delays_the_removal() {
    assert_eq!(broken(with_gap(2, &[set(0, 1, 3), listing(10_000, 1)])), []);
    assert_eq!(broken(with_gap(2, &[set(0, 1, 3), listing(10_100, 1)])), [KeyGoes]);
    assert_eq!(broken(with_gap(1, &[set(0, 1, 3), listing(6000, 1)])), []);
    assert_eq!(broken(with_gap(1, &[set(0, 1, 3), listing(6100, 1)])), [KeyGoes]);
}

#[test]
fn a_key_goes_with_its_tree() {
    assert_eq!(broken(history(&[set(0, 1, 60), delete_tree(20, 2), listing(40, 60)])), [KeyGoes]);
}

#[test]
fn a_ttl_is_true_to_a_second() {
    for ttl in [49, 50, 51] {
        assert_eq!(broken(history(&[set(0, 1, 60), listing(10_500, ttl)])), []);
    }
    for ttl in [1, 48, 52] {
        assert_eq!(broken(history(&[set(0, 1, 60), listing(10_500, ttl)])), [TrueTtl]);
    }
}

#[test]
fn a_ttl_can_count_from_a_write_that_overlaps_the_read() {
    assert_eq!(broken(history(&[set(0, 1, 60), listing(10_000, 60), set(10_005, 10, 60)])), []);
    assert_eq!(broken(history(&[set(0, 1, 60), listing(10_000, 60), set(10_050, 10, 60)])), [TrueTtl]);
}

#[test]
fn an_election_excuses_only_the_marked_guess_of_a_local_get() {
    assert_eq!(broken(with_gap(2, &[set(0, 1, 60), locally(guessing(2000, None))])), []);
    assert_eq!(broken(with_gap(2, &[set(0, 1, 60), guessing(2000, None)])), [TrueTtl]);
    assert_eq!(broken(with_gap(2, &[set(0, 1, 60), locally(listing(2000, 1))])), [TrueTtl]);
}

#[test]
fn a_read_of_a_healthy_cluster_guesses_only_for_a_key_that_changes() {
    assert_eq!(broken(history(&[set(0, 1, 60), guessing(2000, None), set(2005, 2, 60)])), []);
    assert_eq!(broken(history(&[set(0, 1, 60), guessing(2000, None), set(2050, 2, 60)])), [TrueTtl]);
    assert_eq!(broken(history(&[set(0, 1, 60), locally(guessing(2000, None))])), [TrueTtl]);
}

#[test]
fn a_guess_is_not_too_short() {
    assert_eq!(broken(history(&[set(0, 1, 60), guessing(2000, Some(60)), set(2005, 2, 60)])), []);
    assert_eq!(broken(history(&[set(0, 1, 60), guessing(2000, Some(1)), set(2005, 2, 60)])), [TrueTtl]);
}

#[test]
fn names_are_unique_and_rise_even_among_concurrent_appends() {
    assert_eq!(broken(history(&[append(5, "/queue/3"), append(6, "/queue/4")])), []);
    assert_eq!(broken(history(&[append(5, "/queue/4"), append(6, "/queue/3")])), [RisingNames]);
    assert_eq!(broken(history(&[append(5, "/queue/3"), append(6, "/queue/3")])), [RisingNames]);
}

#[test]
fn a_name_repeats_only_if_its_queue_was_made_and_deleted_during_the_append() {
    let delete = call(0, "/queue", Request::Delete, 6);
    let afterwards = Call { start: SECOND, end: SECOND, ..append(7, "/queue/3") };
    assert_eq!(broken(history(&[append(5, "/queue/3"), delete.clone(), append(7, "/queue/3")])), []);
    assert_eq!(broken(history(&[append(5, "/queue/3"), delete, afterwards])), [RisingNames]);
}

#[test]
fn a_call_fails_only_under_faults() {
    assert_eq!(broken(history(&[in_doubt(set(0, 1, 60))])), []);
    assert_eq!(broken(history(&[Call { was_calm: true, ..in_doubt(set(0, 1, 60)) }])), [Progress]);
}

#[test]
fn a_client_keeps_only_its_newest_leases_and_those_of_the_last_minute() {
    let jobs = |pause: u64, empty_leases| {
        let job = |number| [set(number * pause, 2 * number + 1, 3600), delete_tree(number * pause, 2 * number + 2)];
        History { calls: (0..2000).flat_map(job).collect(), empty_leases, ..History::default() }
    };
    assert_eq!(broken(jobs(100, 1024 + 32)), []);
    assert_eq!(broken(jobs(100, 1024 + 33)), [BoundedLeases]);
    assert_eq!(broken(jobs(20, 2000)), []);
    assert_eq!(broken(jobs(20, 2001)), [BoundedLeases]);
}

#[test]
fn a_watcher_gets_a_set_and_no_refresh() {
    let watching = |indexes: &[u64]| {
        let event = |&index| Seen::Event { key: KEY.to_owned(), value: Some("1".to_owned()), index };
        let watched =
            Watched { name: String::new(), after_index: 0, seen: indexes.iter().map(event).collect(), until: 2 };
        History { watchers: vec![watched], ..history(&[set(0, 1, 60), call(20, KEY, Request::Refresh { ttl: 60 }, 2)]) }
    };
    assert_eq!(broken(watching(&[1])), []);
    assert_eq!(broken(watching(&[])), [Events]);
    assert_eq!(broken(watching(&[1, 2])), [Events]);
}

#[test]
fn a_set_that_has_moved_to_a_new_lease_is_seen_once_before_its_index() {
    let watching = |indexes: &[u64]| {
        let moved = Call { was_calm: false, ..set(2000, 3, 60) };
        let mut calls = vec![moved];
        let mut seen = Vec::new();
        for &index in indexes {
            let nodes = vec![Node { modified_index: index, ..node(KEY, 3, None) }];
            calls.push(Call { nodes, ..call(2000, KEY, Request::Event, index) });
            seen.push(Seen::Event { key: KEY.to_owned(), value: Some("3".to_owned()), index });
        }
        let watched = Watched { name: String::new(), after_index: 0, seen, until: 4 };
        History { watchers: vec![watched], ..with_gap(2, &calls) }
    };
    let loses_an_event = |indexes: &[u64]| broken(watching(indexes)).contains(&Events);
    assert!(!loses_an_event(&[2]));
    assert!(loses_an_event(&[2, 4]));
    assert!(loses_an_event(&[4]));
}

fn directory(at: u64, index: u64, ttl: Option<u64>) -> Call {
    call(at, "/dir", Request::Directory { ttl }, index)
}

/// A directory with a TTL of 3 s, whose plain file has index 1, and then these calls.
fn registered(calls: &[Call]) -> History {
    let file = call(100, KEY, Request::Set { value: "1".to_owned(), ttl: None }, 1);
    history(&[&[directory(0, 0, Some(3)), file], calls].concat())
}

fn plain_listing(at: u64, index: u64) -> Call {
    Call { nodes: vec![Node { modified_index: index, ..node(KEY, 1, None) }], ..empty_listing(at, 9) }
}

#[test]
fn a_file_stays_until_its_directory_expires() {
    assert_eq!(broken(registered(&[empty_listing(3000, 9)])), []);
    assert_eq!(broken(registered(&[empty_listing(2900, 9)])), [KeyStays]);
    for ttl in [Some(3), Some(5), None] {
        assert_eq!(broken(registered(&[directory(2000, 2, ttl), empty_listing(4000, 9)])), [KeyStays]);
    }
    let renewed = registered(&[directory(2000, 2, Some(3)), empty_listing(4000, 9)]);
    assert_eq!(broken(with_gap(2, &renewed.calls)), [], "a former leader can end that lease");
}

#[test]
fn then_it_goes_unless_a_key_with_a_ttl_has_renewed_the_directory() {
    assert_eq!(broken(registered(&[plain_listing(4000, 1)])), []);
    assert_eq!(broken(registered(&[plain_listing(4100, 1)])), [KeyGoes]);
    assert_eq!(broken(registered(&[plain_listing(2000, 1), directory(2500, 10, Some(3))])), []);
    let beat = call(2000, "/dir/beat", Request::Set { value: "2".to_owned(), ttl: Some(2) }, 2);
    let beating = |at| Call { listed_at: Some(1), ..plain_listing(at, 1) };
    assert_eq!(broken(registered(&[beat.clone(), beating(6000)])), []);
    assert_eq!(broken(registered(&[beat, beating(6100)])), [KeyGoes]);
    assert_eq!(broken(registered(&[directory(2000, 2, None), plain_listing(60_000, 2)])), []);
}

#[test]
fn a_file_that_comes_after_a_shortened_ttl_has_passed_makes_a_lasting_directory() {
    let written_at = |at| {
        let file = call(at, KEY, Request::Set { value: "1".to_owned(), ttl: None }, 3);
        history(&[directory(0, 1, Some(4)), directory(400, 2, Some(3)), file, plain_listing(60_000, 3)])
    };
    assert_eq!(broken(written_at(3500)), []);
    assert_eq!(broken(written_at(3300)), [KeyGoes]);
}

#[test]
fn a_plain_file_shows_no_ttl_and_has_no_removal_of_its_own() {
    assert_eq!(broken(registered(&[listing(1000, 2)])), [TrueTtl]);
    let removal = |key| Call { listed_at: Some(2), ..call(3500, key, Request::Event, 2) };
    assert_eq!(broken(registered(&[removal("/dir")])), []);
    assert_eq!(broken(registered(&[removal(KEY)])), [Events]);
}

#[test]
fn a_ttl_that_is_granted_while_the_leader_lags_begins_when_that_has_caught_up() {
    assert_eq!(broken(with_gap(1, &[set(2000, 1, 3), listing(5500, 3)])), []);
    assert_eq!(broken(with_gap(1, &[set(500, 1, 10), listing(5500, 10)])), [TrueTtl]);
}
