// The v3 API, beyond what tests/scenarios/cpp/scenarios_v3.cpp shows. One program, because each costs seconds to compile.
#include "check.hpp"
#include "silent_server.hpp"

#include <netdb.h>
#include <sys/wait.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <functional>
#include <map>
#include <thread>
#include <vector>

using namespace std::literals;

static etcd::config config_in(std::string_view name)
{
    auto config = etcd::config().add_endpoint(check::endpoints()).protocol(etcd::protocol::v3).request_timeout(60s);
    return std::move(config).key_namespace(check::key(name));
}

#include "v3/advice.hpp"
#include "v3/cluster.hpp"
#include "v3/coroutines.hpp"
#include "v3/dialer.hpp"
#include "v3/hooks.hpp"
#include "v3/key_values.hpp"
#include "v3/locks.hpp"
#include "v3/many_keys.hpp"
#include "v3/settings.hpp"
#include "v3/updates.hpp"
#include "v3/shared_commits.hpp"
#include "v3/watches.hpp"

int main()
{
    clients_come_from_the_environment();
    int number = 0;
    for (const auto test : {
             values_are_any_bytes,
             key_values_are_pairs,
             options_select_keys,
             transactions_compare_each_field,
             invalid_arguments_send_nothing,
             scans_end_after_an_error,
             many_keys_keep_their_order,
             lists_come_from_any_range,
             a_failed_put_many_counts_its_keys,
             a_lock_fences_put_many,
             updates_read_and_write,
             threads_count_exactly,
             transactions_run_again,
             only_outdated_reads_are_repeated,
             mistakes_prevent_the_commit,
             updates_are_fenced,
             an_stm_has_futures,
             combined_updates_count_exactly,
             only_confirmed_refusals_are_reported,
             watches_start_at_a_revision,
             watch_loops_end,
             the_ttl_of_a_revoked_lease_is_guessed,
             watch_callbacks_get_batches,
             mirrors_read_like_maps,
             current_reads_have_every_write,
             waits_have_futures,
             a_poll_uses_up_one_wakeup,
             leases_are_granted_and_resumed,
             locks_end_with_their_scope,
             lost_locks_are_reported,
             leaders_are_observed,
             readers_hold_together,
             readers_and_writers_take_turns,
             roles_have_ranges,
             administration_has_futures,
             members_are_maintained,
             outages_are_reported,
             responses_name_their_member,
             learners_have_several_urls,
             a_dialer_opens_the_connections,
             a_dialer_says_why_it_fails,
             closing_ends_the_context_of_a_dialer,
             advice_names_methods,
             advice_on_connections_names_settings,
             logs_name_settings,
             hooks_see_each_call,
             hooks_send_a_traceparent,
#if defined(__cpp_exceptions)
             exceptions_of_hooks_are_reported,
#endif
#if __cplusplus >= 202002L
             coroutines_await_futures,
             destroying_a_coroutine_cancels_its_call,
             coroutines_count_exactly,
#endif
         }) {
        const etcd::client client = etcd::client::make(config_in(std::to_string(++number) + "/")).value();
        test(client);
        client.kv().remove("", etcd::kv_delete_options().from_key()).value();
        client.close().value();
    }
    return check::done();
}
