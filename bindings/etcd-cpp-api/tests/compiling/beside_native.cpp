// One file may use both C++ APIs. library.cpp includes them in the other order.
#include <etcd_client.hpp>

#include <etcd/Client.hpp>
#include <etcd/Watcher.hpp>

bool both_find(etcd::SyncClient& old_client, const etcd::client& new_client)
{
    return old_client.get("a").is_ok() && new_client.kv().get("a").has_value();
}
