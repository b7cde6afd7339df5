// jobs_apiv3 URL PROTOCOL: the jobs of benches/drivers/breadth through the replacement for etcd-cpp-apiv3.
#include "jobs.hpp"

#include <etcd/SyncClient.hpp>
#include <etcd/Watcher.hpp>

#include <future>
#include <stdexcept>

namespace {

using std::size_t;

etcd::Response checked(etcd::Response response)
{
    if (!response.is_ok()) throw std::runtime_error(response.error_message());
    return response;
}

size_t watch(etcd::SyncClient& client, const Job& job)
{
    std::promise<void> complete;
    size_t length = 0;
    size_t seen = 0;
    const auto count = [&](const etcd::Response& response) {
        for (const etcd::Event& event : response.events()) length += event.kv().as_string().size();
        seen += response.events().size();
        if (seen == job.keys) complete.set_value();
    };
    const etcd::Watcher watcher(client, job.key, job.after + 1, count, true);
    complete.get_future().wait();
    return length;
}

void run(etcd::SyncClient& client)
{
    int64_t lock_lease = 0;
    Operations all;
    all["get"] = [&](const Job& job) { return checked(client.get(job.key)).value().as_string().size(); };
    all["range"] = [&](const Job& job) {
        const etcd::Response response = checked(client.ls(job.key));
        size_t length = 0;
        for (const etcd::Value& one : response.values()) length += one.as_string().size();
        return length;
    };
    all["put"] = [&](const Job& job) {
        checked(client.put(job.key, job.value));
        return 0;
    };
    all["txn"] = [&](const Job& job) {
        etcdv3::Transaction txn;
        txn.add_compare_version(job.key, 0);
        for (size_t i = 0; i < job.keys; ++i) txn.add_success_put(job.numbered_key(i), job.value);
        checked(client.txn(txn));
        return 0;
    };
    all["watch"] = [&](const Job& job) { return watch(client, job); };
    all["lease"] = [&](const Job&) {
        const auto alive = client.leasekeepalive(60);
        alive->Check();
        alive->Cancel();
        checked(client.leaserevoke(alive->Lease()));
        return 0;
    };
    all["lock"] = [&](const Job& job) {
        if (lock_lease == 0) lock_lease = checked(client.leasegrant(3600)).value().lease();
        checked(client.unlock(checked(client.lock_with_lease(job.key, lock_lease)).lock_key()));
        return 0;
    };
    serve(all);
}

} // namespace

int main(int argc, char** argv)
try {
    if (argc != 3) return 1;
    etcd::SyncClient client(argv[1]);
    run(client);
} catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
}
