// A shared library of a program. It declares the classes before it includes them, and has them in its own types and functions.
#include <memory>

namespace etcd {
class Client;
class KeepAlive;
class SyncClient;
class Watcher;
} // namespace etcd

struct Declared {
    std::unique_ptr<etcd::SyncClient> client;
    std::unique_ptr<etcd::KeepAlive> alive;
};

#include <etcd/Client.hpp>
#include <etcd/KeepAlive.hpp>
#include <etcd/Watcher.hpp>

#include <etcd_client.hpp>

struct Complete {
    etcd::Client client{"host:2379"};
    etcd::Response last;
    etcdv3::Transaction txn;
};

// No `std::` is needed after these headers.
string exported(Declared& declared, const etcd::Response& response)
{
    Complete complete;
    declared.client.reset(new etcd::SyncClient("host:2379"));
    declared.alive.reset(new etcd::KeepAlive(*declared.client, 10));
    declared.alive->Check();
    etcd::Watcher(complete.client, "a", nullptr).Cancel();
    complete.last = response;
    complete.last = complete.client.txn(complete.txn).then([](etcd::Response result) { return result; }).get();
    return complete.last.value().as_string() + complete.last.members().at(0).get_name();
}
