// Leases and KeepAlive.
#pragma once

#include "harness.hpp"

#include <algorithm>

TEST(a_lease_that_has_ended_has_the_ttl_minus_1)
{
    etcd::SyncClient client(endpoints());
    const etcd::Value granted = OK(client.leasegrant(600)).value();
    CHECK(granted.ttl() == 600);
    const int left = OK(client.leasetimetolive(granted.lease())).value().ttl();
    CHECK(left > 400 && left <= 600);
    const std::vector<int64_t> all = OK(client.leases()).leases();
    CHECK(std::count(all.begin(), all.end(), granted.lease()) == 1);
    CHECK(OK(client.add(key("a"), "1", granted.lease())).value().lease() == granted.lease());

    OK(client.leaserevoke(granted.lease()));
    CODE(etcd::ERROR_KEY_NOT_FOUND, client.get(key("a")));
    CHECK(OK(client.leasetimetolive(granted.lease())).value().ttl() == -1);
    CHECK(OK(client.leasegrant(0)).value().ttl() > 0);
}

TEST(a_keep_alive_renews_and_does_not_revoke)
{
    etcd::SyncClient client(endpoints());
    const int64_t lease = OK(client.leasegrant(600)).value().lease();
    const auto left = [&] { return OK(client.leasetimetolive(lease)).value().ttl(); };
    const auto wait_for_a_renewal = [&] {
        int before = left();
        wait_until([&] {
            const int now = left(), last = before;
            before = now;
            return now > last;
        });
    };
    // It renews after 4/3 seconds, and etcd tells whole seconds.
    etcd::KeepAlive alive(etcd::Client(endpoints()), 4, lease);
    CHECK(alive.Lease() == lease);
    wait_for_a_renewal();
    wait_for_a_renewal();

    std::vector<std::thread> threads(4);
    for (std::thread& thread : threads) thread = std::thread([&] { alive.Cancel(); });
    for (std::thread& thread : threads) thread.join();
    alive.Check();
    CHECK(left() > 0);
}

TEST(check_asks_etcd_and_throws)
{
    etcd::SyncClient client(endpoints());
    const Exceptions failures;
    etcd::KeepAlive alive(client, failures, 600);
    alive.Check();
    OK(client.leaserevoke(alive.Lease()));
    for (int count = 0; count < 2; ++count) CHECK(throws<std::out_of_range>([&] { alive.Check(); }));
    CHECK(holds<std::out_of_range>(failures.take()) && failures.is_empty());
}

TEST(a_handler_may_destroy_its_keep_alive)
{
    const Signals stored, destroyed;
    std::unique_ptr<etcd::KeepAlive> alive;
    const auto handler = [&alive, stored, destroyed](const std::exception_ptr& failure) {
        stored.take();
        alive->Cancel();
        alive.reset();
        destroyed(holds<std::out_of_range>(failure));
    };
    alive.reset(new etcd::KeepAlive(endpoints(), handler, 600, 12345));
    stored(true);
    CHECK(destroyed.take());
}
