// jobs URL PROTOCOL: the jobs of benches/drivers/breadth in C++.
#include "jobs.hpp"

#include <etcd_client.hpp>

#include <optional>
#include <vector>

namespace {

using std::size_t;
using namespace std::chrono_literals;

size_t length_of_tree(etcd::node node)
{
    size_t length = node.value().size();
    for (const auto& child : node.children()) length += length_of_tree(child);
    return length;
}

size_t length_of_nodes(const etcd::response& response) { return length_of_tree(response.node()); }

template <class Range>
size_t length_of_values(const Range& range)
{
    size_t length = 0;
    for (const auto one : range) length += one.value().size();
    return length;
}

void add_keys_api(Operations& all, const etcd::client& client)
{
    all["keys-get"] = [&](const Job& job) { return length_of_nodes(client.get(job.key).value()); };
    all["keys-list"] = [&](const Job& job) { return length_of_nodes(client.get(job.key, etcd::get_options().recursive()).value()); };
    all["keys-set"] = [&](const Job& job) { return length_of_nodes(client.set(job.key, job.value).value()); };
    all["keys-queue"] = [&](const Job& job) { return length_of_nodes(client.create_in_order(job.key, job.value).value()); };
    all["keys-watch"] = [&](const Job& job) {
        const auto watcher = client.watch(job.key, etcd::watcher_options().recursive().after_index(job.after)).value();
        size_t length = 0;
        for (size_t i = 0; i < job.keys; ++i) length += length_of_nodes(watcher.next().value());
        return length;
    };
}

void add_key_values(Operations& all, const etcd::kv_client& kv)
{
    all["get"] = [&](const Job& job) { return length_of_values(kv.get(job.key).value()); };
    all["range"] = [&](const Job& job) { return length_of_values(kv.get(job.key, etcd::kv_get_options().prefix()).value()); };
    all["scan"] = [&](const Job& job) {
        size_t length = 0;
        for (const auto& page : kv.scan(job.key, etcd::kv_get_options().prefix()).value()) length += length_of_values(page.value());
        return length;
    };
    all["put"] = [&](const Job& job) {
        kv.put(job.key, job.value).value();
        return 0;
    };
    all["txn"] = [&](const Job& job) {
        auto txn = etcd::txn().if_missing(job.key);
        for (size_t i = 0; i < job.keys; ++i) txn.put(job.numbered_key(i), job.value);
        kv.commit(txn).value();
        return 0;
    };
    all["update"] = [&](const Job& job) {
        size_t length = 0;
        const auto replace = [&](const std::optional<std::string>& old) {
            length = old ? old->size() : 0;
            return job.value;
        };
        kv.update(job.key, replace).value();
        return length;
    };
    all["watch"] = [&](const Job& job) {
        const auto watcher = kv.watch(job.key, etcd::kv_watcher_options().prefix().after_revision(job.after)).value();
        size_t length = 0;
        for (size_t seen = 0; seen < job.keys;) {
            const auto batch = watcher.next().value();
            seen += batch.size();
            length += length_of_values(batch);
        }
        return length;
    };
}

etcd::mirror load_mirror(const etcd::client& client, const Job& job)
{
    auto mirror = client.mirror(job.key).value();
    mirror.wait().value();
    return mirror;
}

struct Lookups {
    Lookups(const etcd::client& client, const Job& job) : mirror(load_mirror(client, job))
    {
        for (size_t i = 0; i < job.keys; ++i) scattered.push_back(job.numbered_key(i * 7919 % job.keys));
    }

    etcd::mirror mirror;
    std::vector<std::string> scattered;
};

void run(const etcd::client& client)
{
    const auto kv = client.kv();
    std::optional<etcd::session> session;
    std::map<std::string, Lookups> mirrors;
    Operations all;
    add_keys_api(all, client);
    add_key_values(all, kv);
    all["mirror"] = [&](const Job& job) {
        return length_of_values(load_mirror(client, job).get(job.key, etcd::kv_get_options().prefix()).value());
    };
    all["lookup"] = [&](const Job& job) {
        const Lookups& lookups = mirrors.try_emplace(job.key, client, job).first->second;
        size_t length = 0;
        for (const std::string& key : lookups.scattered) {
            if (const auto value = lookups.mirror[key]) length += value->size();
        }
        return length;
    };
    all["lease"] = [&](const Job&) {
        const auto id = client.lease_grant(60s).value().id;
        client.lease_keep_alive(id).value();
        client.lease_revoke(id).value();
        return 0;
    };
    all["lock"] = [&](const Job& job) {
        if (!session) session = client.session(60s).value();
        session->lock(job.key).value().unlock().value();
        return 0;
    };
    serve(all);
}

} // namespace

int main(int argc, char** argv)
try {
    if (argc != 3) return 1;
    const auto protocol = static_cast<etcd::protocol>(std::stoi(argv[2]));
    run(etcd::client::make(etcd::config().add_endpoint(argv[1]).protocol(protocol).request_timeout(60s)).value());
} catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
}
