// The library's advice reaches the user, although a refusal keeps etcd's text.
#pragma once

#include "processes.hpp"

#include <fstream>

/// What two writes print, both of which etcd refuses with `text`.
inline std::string stderr_of_refused_writes(etcd::SyncClient& client, const std::string& text)
{
    const int former = dup(STDERR_FILENO), file = creat("stderr.txt", 0600);
    CHECK(former >= 0 && file >= 0 && dup2(file, STDERR_FILENO) >= 0);
    const etcd::Response first = client.put("a", "1"), second = client.put("a", "1");
    CHECK(dup2(former, STDERR_FILENO) >= 0 && close(former) == 0 && close(file) == 0);
    CHECK(first.error_message() == text && second.error_message() == text);
    std::ifstream printed("stderr.txt");
    std::string line, another;
    CHECK(std::getline(printed, line) && !std::getline(printed, another));
    return line;
}

TEST(a_full_store_is_explained_once)
{
    const Cluster cluster(1, "http", {"--quota-backend-bytes=1"});
    etcd::SyncClient client(cluster.urls());
    wait_until([&] { return client.head().is_ok(); });
    const std::string line = stderr_of_refused_writes(client, "etcdserver: mvcc: database space exceeded");
    CHECK(contains(line, "compact") && contains(line, "may have been applied"));
}

TEST(a_missing_permission_is_explained_once)
{
    const Cluster cluster(1, "http", {"--bcrypt-cost=4"});
    etcd::SyncClient anonymous(cluster.urls()), ann(cluster.urls(), "ann", "secret");
    wait_for_etcd(anonymous);
    for (const Words& words : {Words{"user", "add", "root:secret"}, Words{"user", "add", "ann:secret"}, Words{"auth", "enable"}})
        CHECK(Process(etcdctl(cluster.urls(), words)).end(0));
    CHECK(contains(stderr_of_refused_writes(ann, "etcdserver: permission denied"), "role"));
}

TEST(a_failed_connection_says_why)
{
    const std::string message = etcd::SyncClient(own_address(9300)).put("a", "1").error_message();
    CHECK(contains(message, own_address(9300)) && contains(message, "refused"));
}
