// Addresses, TLS and users.
#pragma once

#include "processes.hpp"

TEST(addresses_have_many_forms)
{
    using etcdv3::detail::endpoint_of;
    CHECK(endpoint_of("http://::1:2379", false) == "http://[::1]:2379" && endpoint_of("fe80::a:2379", false) == "[fe80::a]:2379");
    CHECK(endpoint_of("[::1]:2379", false) == "[::1]:2379" && endpoint_of("etcd://host:1", false) == "http://host:1");
    CHECK(endpoint_of("https://host:1", false) == "https://host:1" && endpoint_of("http://host:1", true) == "https://host:1");
    CHECK(endpoint_of("HTTPS://Host:1", false) == "https://Host:1");

    const std::string list = endpoints(), bare = list.substr(list.find("://") + 3);
    OK(etcd::SyncClient(own_address(9300) + "; nonsense;" + bare + ",", "pick_first").head());
}

TEST(unusable_settings_fail_each_call)
{
    for (const char* addresses : {"", " ;", "nonsense"}) {
        etcd::Client client(addresses);
        const etcd::Response response = CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, client.head().get());
        CHECK(CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, client.lock("a").get()).error_message() == response.error_message());
        const Responses seen;
        CHECK(!etcd::Watcher(client, "a", seen).Wait() && seen.take().error_message() == response.error_message());
    }
    CHECK(contains(etcd::SyncClient(own_address(9300), "missing.pem", "", "", "").head().error_message(), "missing.pem"));
}

TEST(a_keep_alive_without_a_lease_makes_no_permanent_key)
{
    const Exceptions failures;
    etcd::SyncClient unreachable(own_address(9300));
    CHECK(unreachable.head().is_network_unavailable() && unreachable.lock("a").is_network_unavailable());
    etcd::KeepAlive alive(unreachable, failures, 600);
    CODE(etcdv3::ERROR_GRPC_NOT_FOUND, etcd::SyncClient(endpoints()).put(key("a"), "1", alive.Lease()));
    CHECK(holds<std::runtime_error>(failures.take()) && throws<std::runtime_error>([&] { alive.Check(); }));
}

// The script has made cert.pem, for the name etcd.test.
TEST(tls_verifies_the_server_and_presents_a_certificate)
{
    const Cluster cluster(1, "https", {"--cert-file=cert.pem", "--key-file=key.pem", "--client-cert-auth", "--trusted-ca-file=cert.pem"});
    const std::string address = own_address(9300);
    const std::unique_ptr<etcd::SyncClient> client(etcd::SyncClient::WithSSL(address, "cert.pem", "cert.pem", "key.pem", "etcd.test"));
    wait_for_etcd(*client);
    CHECK(etcd::SyncClient(address, "cert.pem", "cert.pem", "key.pem", "other.test").head().is_network_unavailable());
    CHECK(etcd::SyncClient(address, "", "cert.pem", "key.pem", "etcd.test").head().is_network_unavailable());
    CHECK(etcd::SyncClient(address, "cert.pem", "", "", "etcd.test").head().is_network_unavailable());

    const Responses refused;
    CHECK(!etcd::Watcher(address, "cert.pem", "cert.pem", "key.pem", "a", 0, refused, false, "other.test").Wait());
    CHECK(contains(refused.take().error_message(), "other.test"));

    const Responses seen;
    const etcd::Watcher watcher(address, "cert.pem", "cert.pem", "key.pem", "a", 0, seen, false, "etcd.test");
    const etcd::KeepAlive alive(address, "cert.pem", "cert.pem", "key.pem", nullptr, 600, 0, "etcd.test");
    OK(client->put("a", "1", alive.Lease()));
    CHECK(OK(seen.take()).value().lease() == alive.Lease());
}

TEST(a_user_logs_in)
{
    const Cluster cluster(1, "http", {"--bcrypt-cost=4"});
    etcd::SyncClient anonymous(cluster.urls()), root(cluster.urls(), "root", "secret");
    wait_for_etcd(anonymous);
    OK(root.put("a", "before authentication is enabled"));
    for (const Words& words : {Words{"user", "add", "root:secret"}, Words{"auth", "enable"}})
        CHECK(Process(etcdctl(cluster.urls(), words)).end(0));

    const Responses seen, refused;
    const etcd::Watcher watcher(cluster.urls(), "root", "secret", "a", seen);
    const etcd::KeepAlive alive(cluster.urls(), "root", "secret", 600);
    OK(root.put("a", "1", alive.Lease()));
    CHECK(OK(seen.take()).value().as_string() == "1");

    CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, anonymous.get("a"));
    const std::string message = etcd::SyncClient(cluster.urls(), "root", "mistaken").get("a").error_message();
    CHECK(message == "etcdserver: authentication failed, invalid user ID or password");
    CHECK(!etcd::Watcher(anonymous, "a", refused).Wait() && !refused.take().is_ok());

    // A lock's renewal outlasts a refused login, and ends only when it learns that the lease is gone.
    using namespace etcdv3::detail;
    const Exceptions failures;
    const Call call = Source(Settings::with_user(cluster.urls(), "late", "secret")).new_call();
    const Worker<Renewal> renewer(std::make_shared<Renewal>(call, 600, 12345, failures, Renewal::Persistence::until_lease_is_gone));
    CHECK(run_leases(call).error_message() == message);
    CHECK(Process(etcdctl(cluster.urls(), {"--user=root:secret", "user", "add", "late:secret"})).end(0));
    CHECK(holds<std::out_of_range>(failures.take()));
}
