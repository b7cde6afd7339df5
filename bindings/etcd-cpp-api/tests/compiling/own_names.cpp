// A program for etcd-cpp-apiv3 may use every name of the C API for itself.
#define ETCD_OK "ok"

#include <etcd/Client.hpp>
#include <etcd/KeepAlive.hpp>
#include <etcd/Watcher.hpp>

#include "own/etcd_client.h"

using namespace etcd;
using namespace etcdv3;
using namespace program;

SyncClient* etcd_client = nullptr;
const char* const ETCD_PREFIX = "/services/";
enum class etcd_status { up, down };

etcd_status etcd_client_new(const etcd_config& config)
{
    // cpprestsdk declares these two.
    assert(etcd_client == nullptr);
    std::signal(SIGINT, SIG_IGN);

    etcd_client = new SyncClient(config.address);
    return etcd_client->put(ETCD_PREFIX, ETCD_OK).is_ok() ? etcd_status::up : etcd_status::down;
}
