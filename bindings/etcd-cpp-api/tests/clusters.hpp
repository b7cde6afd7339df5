// What needs a cluster of its own: the whole store, members, and outages.
#pragma once

#include "processes.hpp"

TEST(the_empty_key_means_the_whole_store_only_with_recursive)
{
    const Cluster cluster(1);
    etcd::Client client(cluster.urls());
    etcd::SyncClient& blocking = *client.sync_client();
    wait_for_etcd(blocking);
    const Responses seen;
    const etcd::Watcher watcher(client, "", CODE(etcd::ERROR_KEY_NOT_FOUND, blocking.get("a")).index(), seen, true);
    for (const char* name : {"a", "\xff"}) OK(blocking.put(name, "1"));
    CHECK(OK(seen.take()).value().key() == "a" && OK(seen.take()).value().key() == "\xff");

    etcdv3::Transaction txn;
    txn.setup_delete("", "z");
    for (const etcd::Response& response : {blocking.rmdir(""), blocking.rmdir("", "z"), client.rmdir("", "z").get(), blocking.txn(txn)})
        CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, response);
    CHECK(OK(blocking.ls("")).keys().size() == 2 && OK(blocking.rmdir("", true)).keys().size() == 2);
}

TEST(a_compaction_ends_a_watcher_but_no_observer)
{
    const Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    const auto observer = client.observe("election");
    int64_t revision = 0;
    for (const char* value : {"1", "2", "3"}) revision = OK(client.put("election/1", value)).index();
    CHECK(Process(etcdctl(cluster.urls(), {"compact", std::to_string(revision)})).end(0));

    const Responses seen;
    const Signals ended;
    etcd::Watcher watcher(client, "election/1", 1, seen);
    CHECK(CODE(etcdv3::ERROR_GRPC_OUT_OF_RANGE, seen.take()).compact_revision() == revision);
    CHECK(!watcher.Wait() && !watcher.Cancelled());
    CHECK(watcher.Wait(ended) && !ended.take());
    CHECK(CODE(etcdv3::ERROR_GRPC_OUT_OF_RANGE, client.watch("election/1", int64_t{1})).compact_revision() == revision);
    CHECK(OK(observer->WaitOnce()).value().as_string() == "3");
}

TEST(an_observer_follows_an_election_to_an_empty_etcd)
{
    Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    for (const char* value : {"1", "2", "old"}) OK(client.put("election/1", value));
    const auto observer = client.observe("election");
    CHECK(OK(observer->WaitOnce()).value().as_string() == "old");

    cluster.erase(0);
    cluster.start(0);
    wait_for_etcd(client);
    OK(client.put("election/1", "new"));
    CHECK(OK(observer->WaitOnce()).value().as_string() == "new");
}

TEST(members_are_listed_added_and_removed)
{
    const Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    const etcdv3::Member only = OK(client.list_member()).members().at(0);
    CHECK(only.get_id() == client.head().member_id() && only.get_name() == "0" && only.get_clientURLs() == Words{cluster.url(0)});

    // Old etcd can drop a member change that directly follows another, so a write comes between them.
    const auto settled = [&]() -> etcd::SyncClient& {
        OK(client.put("settled", ""));
        return client;
    };
    const Words urls{"http://" + own_address(9401), "http://" + own_address(9402)};
    const etcdv3::Member added = OK(settled().add_member(urls[0] + "," + urls[1], true)).members().at(0);
    CHECK(added.get_learner() && added.get_peerURLs() == urls && OK(client.list_member()).members().size() == 2);
    CHECK(settled().add_member(urls[0], true).error_message() == "etcdserver: Peer URLs already exists");
    OK(settled().remove_member(added.get_id()));
    CHECK(OK(client.list_member()).members().size() == 1);
    CHECK(CODE(etcdv3::ERROR_GRPC_NOT_FOUND, settled().remove_member(added.get_id())).error_message() == "etcdserver: member not found");
}

TEST(everything_goes_on_after_the_clients_member_is_killed)
{
    Cluster cluster(3);
    etcd::Client client(cluster.urls());
    etcd::SyncClient& blocking = *client.sync_client();
    wait_for_etcd(blocking);
    const Responses seen;
    const etcd::Watcher watcher(client, "a", seen);
    etcd::KeepAlive alive(client, 600);
    const etcd::Response held = OK(blocking.lock("lock", 600));
    const pplx::task<etcd::Response> waiting = client.lock("lock", 600);
    wait_for_entries(blocking, "lock", 2);

    const uint64_t used = OK(blocking.head()).member_id();
    const etcd::Response list = OK(blocking.list_member());
    for (const etcdv3::Member& member : list.members()) {
        if (member.get_id() == used) cluster.kill(std::stoi(member.get_name()));
    }
    // There may be an election.
    wait_for_etcd(blocking);
    CHECK(OK(blocking.put("a", "1", alive.Lease())).member_id() != used);
    CHECK(OK(seen.take()).value().as_string() == "1" && !waiting.is_done());
    alive.Check();
    OK(blocking.unlock(held.lock_key()));
    OK(waiting.get());
}

TEST(watchers_and_locks_go_on_after_a_restart)
{
    Cluster cluster(1);
    etcd::Client client(cluster.urls());
    etcd::SyncClient& blocking = *client.sync_client();
    wait_for_etcd(blocking);
    const Responses seen, seen_late;
    const Exceptions long_failures;
    const etcd::Watcher watcher(client, "a", seen);
    const etcd::Response held = OK(blocking.lock("lock", 600));
    const pplx::task<etcd::Response> waiting = client.lock("lock", 600);
    wait_for_entries(blocking, "lock", 2);
    const int64_t long_id = OK(blocking.leasegrant(600)).value().lease();
    etcd::KeepAlive checked(client, long_failures, 600);

    cluster.kill(0);
    checked.Check();
    etcd::KeepAlive long_lease(client, long_failures, 600, long_id);
    const etcd::Watcher late(client, "a", held.index(), seen_late);
    CHECK(seen_late.take().is_network_unavailable());
    cluster.start(0);
    wait_for_etcd(blocking);

    OK(blocking.put("a", "1"));
    CHECK(OK(seen.take()).value().as_string() == "1" && OK(seen_late.take()).value().as_string() == "1");
    long_lease.Check();
    checked.Check();
    CHECK(long_failures.is_empty() && !waiting.is_done());
    OK(blocking.unlock(held.lock_key()));
    OK(waiting.get());
}

TEST(a_lease_that_an_outage_may_have_ended_ends_the_other_keep_alives)
{
    Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    const Exceptions short_failures, long_failures;
    const int64_t brought = OK(client.leasegrant(600)).value().lease();
    const etcd::KeepAlive short_lease(client, short_failures, 2), long_lease(client, long_failures, 600);

    cluster.kill(0);
    CHECK(holds<std::runtime_error>(short_failures.take()) && holds<std::runtime_error>(long_failures.take()));
    // Nothing shows how long this lease still lasts.
    CHECK(throws<std::runtime_error>([&] { etcd::KeepAlive(client, 600, brought).Check(); }));
}

TEST(watches_begin_and_wait_without_a_quorum)
{
    Cluster cluster(2);
    etcd::Client client(cluster.url(0));
    etcd::SyncClient& blocking = *client.sync_client();
    wait_for_etcd(blocking);
    const int64_t before = OK(blocking.put("a", "old")).index();
    cluster.kill(1);
    // This takes longer than the member needs to find that it has no leader.
    CHECK(blocking.head().is_network_unavailable());

    const Responses seen;
    const etcd::Watcher watcher(client, "a", seen);
    const pplx::task<etcd::Response> from_now = client.watch("a"), from_past = client.watch("a", before);
    CHECK(OK(blocking.watch("a", before + 1000)).events().empty());
    const auto observer = client.observe("election");
    const pplx::task<etcd::Response> leader = pplx::create_task([&] { return observer->WaitOnce(); });

    cluster.start(1);
    etcd::SyncClient other(cluster.url(1));
    wait_for_etcd(other);
    OK(other.put("a", "new"));
    OK(other.put("election/1", "elected"));
    CHECK(OK(seen.take()).value().as_string() == "new" && OK(from_now.get()).value().as_string() == "new");
    CHECK(OK(from_past.get()).value().as_string() == "old" && OK(leader.get()).value().as_string() == "elected");
}
