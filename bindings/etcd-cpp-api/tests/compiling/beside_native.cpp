// One file may use both C++ APIs, whichever it includes first.
#ifdef NATIVE_FIRST
#include <etcd_client.hpp>
#endif

#include <etcd/Client.hpp>
#include <etcd/Watcher.hpp>

#include <etcd_client.hpp>

bool both_find(etcd::SyncClient& old_client, const etcd::client& new_client)
{
    return old_client.get("a").is_ok() && new_client.kv().get("a").has_value();
}
