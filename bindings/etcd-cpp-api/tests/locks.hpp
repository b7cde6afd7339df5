// Locks and elections, also beside etcdctl, which has the same queue as the services that etcd-cpp-apiv3 calls.
#pragma once

#include "processes.hpp"

TEST(a_lock_and_that_of_etcdctl_exclude_each_other)
{
    etcd::Client client(endpoints());
    etcd::SyncClient& reader = *client.sync_client();
    // A slash at the end is part of the name.
    const std::string name = key("lock/");
    const etcd::Response first = OK(client.lock(name, 600).get());
    Process other(etcdctl(endpoints(), {"lock", "--ttl=600", name}));
    wait_for_entries(reader, name, 2);
    const pplx::task<etcd::Response> third = client.lock(name, 600);
    wait_for_entries(reader, name, 3);

    const etcd::Response unlocked = OK(client.unlock(first.lock_key()).get());
    CHECK(unlocked.index() > first.index() && first.index() > 0);
    CHECK(OK(reader.leasetimetolive(first.value().lease())).value().ttl() == -1);
    const std::string others_key = other.read_line();
    CHECK(OK(reader.leader(name)).value().key() == others_key && !third.is_done());
    // Any process may unlock.
    const int64_t freed = OK(reader.unlock(others_key)).index();
    CHECK(OK(third.get()).index() >= freed);
}

TEST(waiting_locks_hold_up_no_other_call)
{
    etcd::Client client(endpoints());
    const std::string name = key("lock");
    const etcd::Response first = OK(client.lock(name, 600, true).get());
    std::atomic<int> holders{0};
    std::vector<pplx::task<void>> turns(45);
    for (pplx::task<void>& turn : turns) {
        turn = client.lock(name, 600).then([&](const etcd::Response& lock) {
            CHECK(++holders == 1);
            OK(client.get(OK(lock).lock_key()).get());
            --holders;
            OK(client.unlock(lock.lock_key()).get());
        });
    }
    wait_for_entries(*client.sync_client(), name, turns.size() + 1);
    OK(client.leases().get());
    OK(client.unlock(first.lock_key()).get());
    pplx::when_all(turns.begin(), turns.end()).wait();
}

TEST(a_waiter_whose_time_is_over_leaves_the_queue)
{
    etcd::SyncClient holder(endpoints()), waiter(endpoints());
    const std::string name = key("lock");
    const int64_t lease = OK(holder.leasegrant(600)).value().lease(), other = OK(holder.leasegrant(600)).value().lease();
    const std::string held = OK(holder.lock_with_lease(name, lease)).lock_key();
    CHECK(OK(holder.lock_with_lease(name, lease)).lock_key() == held);

    CHECK(waiter.get_grpc_timeout().count() == 0);
    waiter.set_grpc_timeout(std::chrono::seconds(1));
    CHECK(waiter.lock_with_lease(name, other).is_grpc_timeout());
    wait_for_entries(holder, name, 1);
    OK(holder.unlock(held));
    CHECK(OK(holder.leasetimetolive(lease)).value().ttl() > 0);
}

TEST(a_waiter_that_has_lost_its_lease_does_not_win)
{
    etcd::Client client(endpoints());
    const std::string name = key("election");
    const etcd::Response held = OK(client.lock(name, 600).get());
    const int64_t lease = OK(client.leasegrant(600).get()).value().lease();
    const pplx::task<etcd::Response> waiting = client.campaign(name, lease, "late");
    wait_for_entries(*client.sync_client(), name, 2);
    OK(client.leaserevoke(lease).get());
    OK(client.unlock(held.lock_key()).get());
    CODE(etcdv3::ERROR_GRPC_UNKNOWN, waiting.get());
}

TEST(a_lock_expires_after_its_client_though_a_watcher_remains)
{
    const Responses seen;
    std::unique_ptr<etcd::SyncClient> client(etcd::SyncClient::WithUrl(endpoints()));
    const etcd::Watcher watcher(*client, key("lock/"), seen, true);
    // A slow machine may need longer than the lease lasts.
    wait_until([&] { return client->lock(key("lock"), 2).is_ok(); });
    client.reset();
    CHECK(seen.take().action() == "create" && seen.take().action() == "delete");
}

TEST(an_election_is_shared_with_etcdctl)
{
    etcd::Client client(endpoints());
    etcd::SyncClient& reader = *client.sync_client();
    const std::string name = key("election");
    CHECK(CODE(etcdv3::ERROR_GRPC_UNKNOWN, reader.leader(name)).error_message() == "election: no leader");
    Process other(etcdctl(endpoints(), {"elect", name, "etcdctl"}));
    const std::string others_key = other.read_line();
    CHECK(OK(reader.leader(name)).value().key() == others_key);

    const auto alive = client.leasekeepalive(600).get();
    const pplx::task<etcd::Response> campaign = client.campaign(name, alive->Lease(), "first");
    wait_for_entries(reader, name, 2);
    CHECK(!campaign.is_done());
    other.end(SIGINT);
    const etcd::Value won = OK(campaign.get()).value();
    CHECK(campaign.get().name() == name && won.lease() == alive->Lease());

    CODE(etcdv3::ERROR_GRPC_UNKNOWN, reader.proclaim(name, won.lease(), won.key(), won.created_index() - 1, "stale"));
    OK(reader.resign(name, won.lease(), won.key(), won.created_index() - 1));
    OK(reader.proclaim(name, won.lease(), won.key(), won.created_index(), "second"));
    CHECK(OK(reader.leader(name)).value().lease() == won.lease());
    const Process listener(etcdctl(endpoints(), {"elect", "--listen", name}));
    CHECK(listener.read_line() == won.key() && listener.read_line() == "second");
}

TEST(an_observer_skips_no_leader_and_no_value)
{
    etcd::SyncClient client(endpoints());
    const std::string name = key("election");
    const int64_t lease = OK(client.leasegrant(600)).value().lease();
    const std::unique_ptr<etcd::SyncClient::Observer> observer = client.observe(name);
    for (const std::string round : {"1", "2"}) {
        const etcd::Value won = OK(client.campaign(name, lease, "won " + round)).value();
        if (round == "2") OK(client.put(name + "/0", "successor"));
        OK(client.proclaim(name, lease, won.key(), won.created_index(), "said " + round));
        OK(client.resign(name, lease, won.key(), won.created_index()));
    }
    for (const char* value : {"won 1", "said 1", "won 2", "said 2", "successor"})
        CHECK(OK(observer->WaitOnce()).value().as_string() == value);
    CHECK(OK(client.observe(name)->WaitOnce()).value().as_string() == "successor");
}
