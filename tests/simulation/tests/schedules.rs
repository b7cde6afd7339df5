//! One test for each file in `schedules/`: what a search has found, shrunk.

use std::collections::BTreeSet;
use std::fs;

use etcd_test_simulation::schedule::Schedule;
use etcd_test_simulation::trace::Lines;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/schedules");

/// `counted` is what the run must have had, to be of any use.
fn assert_no_violation(name: &str, counted: &[&str]) {
    let schedule: Schedule = fs::read_to_string(format!("{FOLDER}/{name}.ron")).unwrap().parse().unwrap();
    let verdict = schedule.run(Lines::Skip).verdict;
    if let Some(violation) = verdict.violations.first() {
        panic!("{}: {}", violation.check, violation.detail);
    }
    for what in counted {
        assert!(verdict.counts.get(what).is_some_and(|count| *count > 0), "no {what}: {:?}", verdict.counts);
    }
}

macro_rules! schedules {
    ($($name:ident $(: $counted:literal)?,)*) => {
        const NAMES: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            fn $name() {
                assert_no_violation(stringify!($name), &[$($counted)?]);
            }
        )*
    };
}

schedules! {
    the_deadline_of_an_update_passes_during_its_second_commit: "updates that end during a later commit",
    calls_hold_aged_connections_through_an_outage: "aged connections that calls have held",
    a_call_of_the_keys_api_meets_a_third_expired_token: "third expired tokens",
    a_stream_that_has_lost_its_requests_uses_up_its_window: "waits on a stalled stream",
    a_write_of_several_requests_stays_at_a_lagging_member,
    a_long_handshake_hides_a_silent_connection,
    a_lost_response_has_a_read_between_two_writes,
    one_call_meets_ten_idle_connections_that_were_reset,
    an_update_that_only_reads_waits_for_the_commit_of_others: "combined updates",
    an_update_that_is_too_late_for_its_chain_commits_alone: "combined updates",
    no_response_on_a_long_link_ends_the_trust_in_a_slow_login,
    the_network_holds_up_the_token_of_a_cluster_that_is_rebuilt,
    a_new_watch_joins_a_busy_stream_that_loses_its_requests,
    a_new_watch_waits_for_a_member_that_hears_nothing,
    a_scan_keeps_asking_for_a_page_that_its_link_cannot_carry,
    each_read_opens_ten_connections_to_a_proxy_without_members,
    the_proof_of_a_renewal_needs_a_new_connection_on_a_long_link,
    the_first_renewal_of_a_short_session_needs_five_long_round_trips,
    a_refused_password_is_read_after_a_pause,
    a_second_compaction_hides_an_erased_delete: "events",
    writes_wait_for_a_grant_that_hangs_at_a_former_endpoint,
    reads_in_an_outage_outlast_connections_that_have_aged,
    racing_renewals_keep_ending_the_connections_of_calls,
    a_status_names_a_stray_member_after_a_sync,
    a_get_joins_a_request_that_has_left,
    a_write_on_a_long_link_leaves_each_address_while_it_connects,
    a_burst_keeps_opening_connections_to_a_member_out_of_reach,
    tokens_expire_while_a_partition_holds_their_logins,
    the_third_login_takes_a_connection_that_loses_requests,
    a_login_that_an_outage_has_slowed_is_trusted_after_a_rebuild,
    an_idle_client_with_one_server_writes_with_the_token_of_a_former_cluster,
    a_commit_waits_behind_the_page_of_a_mirror,
    a_burst_reaches_only_one_address_of_a_name_that_takes_one_stream,
    a_write_is_prepared_on_a_silent_connection_to_its_only_endpoint,
    a_new_watch_waits_behind_the_history_of_cancelled_ones,
    a_reset_behind_a_balancer_cuts_the_first_login,
    a_reset_behind_a_balancer_cuts_a_page,
    a_change_waits_while_connections_age_on_a_long_link,
    a_quiet_mirror_moves_between_ageing_connections_on_a_long_link,
    a_mirror_moves_between_ageing_connections_on_a_long_link,
    a_stream_that_is_alone_on_its_connection_falls_silent,
    a_burst_meets_a_limit_of_one_stream_on_a_long_link,
    a_burst_without_a_quorum_meets_a_limit_of_one_stream,
    a_holder_is_asked_for_while_the_cluster_is_rebuilt,
    a_rebuilt_cluster_holds_a_token_while_a_member_is_frozen,
    a_registration_writes_at_a_lagging_member,
    connecting_to_a_name_takes_longer_than_a_share,
    connections_to_a_name_age_on_a_long_link,
    the_refusal_of_a_password_arrives_long_after_it_was_set_back,
    a_new_client_logs_in_at_the_isolated_address_of_a_name,
    a_mirror_on_a_long_link_stays_old_after_a_large_state,
    a_new_leader_ends_a_short_session_on_a_slow_link,
    blocking_and_asynchronous_calls_connect_at_once,
    a_write_that_a_restore_took_back_is_refused,
    a_restored_cluster_has_the_revision_of_a_silent_mirror,
    each_waiting_call_connects_to_a_balancer,
    each_waiting_call_asks_a_proxy,
    a_rejected_token_keeps_a_watcher_in_step_with_a_balancer,
    a_write_with_little_time_gives_up_a_distant_member,
    logins_that_fail_use_up_those_of_a_watch_stream,
    a_restored_cluster_confirms_a_mirror_with_as_many_keys,
    two_rebuilt_clusters_have_the_same_last_put,
    first_watchers_leave_their_v2_connections_open,
    each_login_goes_to_an_isolated_member_behind_a_balancer,
    a_mirror_on_a_slow_link_has_no_time_for_its_own_reads,
    a_login_that_waited_for_a_connection_excuses_a_long_silence,
    an_observer_takes_the_holder_of_a_rebuilt_cluster_for_the_known_one,
    the_state_of_a_restored_cluster_is_slow_to_arrive,
    a_state_of_two_clusters_is_seen_before_its_check,
    a_slow_login_excuses_the_silence_of_the_next_cluster,
    a_scan_of_a_former_cluster_waits_for_a_dead_member,
    the_pages_of_a_state_come_from_two_clusters,
    a_client_follows_a_stray_member,
    a_name_leads_only_to_its_first_address,
    a_mirror_behind_a_proxy_has_a_false_age,
    a_refused_stream_is_taken_for_unsent,
    a_probe_ends_a_round_before_the_history,
    progress_of_an_old_etcd_passes_the_history,
    a_resumed_watcher_misses_an_erased_delete,
    a_deposed_leader_renews_a_lease,
    an_expired_token_is_reported_as_a_missing_permission,
    the_age_of_a_mirror_ignores_a_suspend,
    a_snapshot_waits_for_a_member_that_has_stopped,
    a_defragmentation_waits_for_a_member_that_has_stopped,
    an_acquire_waits_on_a_silent_connection,
    a_call_waits_on_a_silent_connection,
    an_observer_waits_on_a_silent_connection,
    a_login_on_a_silent_connection_blocks_every_call,
    a_call_waits_for_a_frozen_member_behind_a_balancer,
    a_write_that_was_slow_to_connect_waits_for_a_frozen_member,
    a_watch_never_starts_on_a_stream_that_only_receives,
    a_short_deadline_never_lets_a_write_connect,
    a_scan_on_a_slow_link_asks_for_the_same_page,
    a_state_on_a_slow_link_never_arrives,
    a_watcher_on_a_slow_link_downloads_one_batch_for_ever,
    a_token_of_a_former_cluster_is_never_replaced,
    a_status_is_told_beside_calls_with_the_token_of_a_former_cluster,
    a_mirror_keeps_the_keys_of_a_former_cluster,
    a_registration_keeps_a_restored_value,
    a_restored_entry_blocks_the_lock,
    a_fence_holds_behind_a_restored_entry,
    an_unsent_write_waits_for_its_preparation_without_end,
    every_waiting_call_opens_a_connection,
    a_defragmentation_follows_a_check_that_has_failed,
    calls_wait_behind_responses_that_nobody_wants,
    a_defragmentation_waits_for_a_member_that_lacks_its_token,
    a_watch_stream_keeps_an_outdated_login_for_good,
    each_move_to_another_address_opens_64_connections,
    an_abandoned_snapshot_blocks_a_shared_link,
    a_first_write_leaves_its_server_while_the_others_vote,
    calls_that_fail_together_each_probe_for_tls,
    a_write_with_a_receipt_outlasts_an_overloaded_cluster,
    a_scan_finds_fewer_keys_in_a_rebuilt_cluster,
    a_call_begins_while_its_only_endpoint_is_frozen,
    a_distant_set_learns_the_ttl_of_its_directory_twice,
    a_guarded_delete_is_sent_on_two_new_connections,
    a_put_in_a_rebuilt_cluster_passes_for_the_last_delete,
    a_compared_mirror_reads_all_keys_at_each_reconnect,
    the_deadline_of_an_update_passes_between_its_steps,
    an_update_gets_its_turn_just_before_its_deadline,
    a_reader_takes_its_entry_over_on_a_long_link,
    a_combined_update_returns_before_its_commit: "combined updates",
    a_mirror_trusts_an_answer_from_before_the_call: "current reads of mirrors",
    transactions_that_share_a_request_lose_its_response: "transactions that shared a revision",
    a_busy_producer_locks_a_distant_one_out: "calls and events of shared keys",
    a_distant_refresh_of_a_busy_key_never_succeeds: "calls and events of shared keys",
    a_resent_set_uses_a_lease_that_another_client_revokes: "calls and events of shared keys",
    a_read_during_an_election_invents_a_ttl: "calls and events of shared keys",
    a_slow_login_brings_a_third_expired_token,
    a_distant_change_of_a_directory_ttl_gives_up_after_one_write: "calls and events of shared keys",
    the_lease_of_a_distant_set_ends_before_it_has_found_its_place: "calls and events of shared keys",
    a_tenant_cannot_create_a_key_in_its_directory: "calls and events of shared keys",
}

#[test]
fn each_file_has_a_test() {
    let stem = |entry: fs::DirEntry| entry.path().file_stem().unwrap().to_str().unwrap().to_owned();
    let files: BTreeSet<String> = fs::read_dir(FOLDER).unwrap().map(|entry| stem(entry.unwrap())).collect();
    assert_eq!(files, NAMES.iter().map(|name| name.to_string()).collect());
}
