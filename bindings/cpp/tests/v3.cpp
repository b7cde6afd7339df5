// The v3 API, beyond what tests/scenarios/scenarios_v3.cpp shows. One program, because each costs seconds to compile.
#include "check.hpp"
#include "silent_server.hpp"

#include <cstdio>
#include <fstream>
#include <functional>
#include <thread>
#include <vector>

using namespace std::literals;

static etcd::client client_in(std::string_view name)
{
    auto config = etcd::config().add_endpoint(check::endpoints()).protocol(etcd::protocol::v3).request_timeout(60s);
    return etcd::client::make(config.key_namespace(check::key(name))).value();
}

#include "v3/cluster.hpp"
#include "v3/coroutines.hpp"
#include "v3/key_values.hpp"
#include "v3/locks.hpp"
#include "v3/watches.hpp"

int main()
{
    int number = 0;
    for (const auto test : {
             values_are_any_bytes,
             options_select_keys,
             transactions_compare_each_field,
             invalid_arguments_send_nothing,
             scans_end_after_an_error,
             watch_loops_end,
             watch_callbacks_get_batches,
             mirrors_read_like_maps,
             leases_are_granted_and_resumed,
             locks_end_with_their_scope,
             lost_locks_are_reported,
             leaders_are_observed,
             roles_have_ranges,
             members_are_maintained,
             outages_are_reported,
#if __cplusplus >= 202002L
             coroutines_await_futures,
             destroying_a_coroutine_cancels_its_call,
#endif
         }) {
        const etcd::client client = client_in(std::to_string(++number) + "/");
        test(client);
        client.kv().remove("", etcd::kv_delete_options().from_key()).value();
        client.close().value();
    }
    return check::done();
}
