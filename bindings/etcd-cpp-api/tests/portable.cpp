// A put, a get and a watch in standard C++ alone. `make targets` runs it under wine, because the other tests need Linux.
#include <etcd/Client.hpp>
#include <etcd/KeepAlive.hpp>
#include <etcd/Watcher.hpp>

#include <cstdlib>
#include <future>
#include <iostream>
#include <stdexcept>
#include <string>

static void check(bool holds, const char* what)
{
    std::cout << (holds ? "ok " : "not ok ") << what << '\n';
    if (!holds) std::exit(EXIT_FAILURE);
}

int main()
try {
    const char* endpoints = std::getenv("ETCD_ENDPOINTS");
    if (endpoints == nullptr) throw std::runtime_error("ETCD_ENDPOINTS is not set: use scripts/with-etcd");
    etcd::Client client(endpoints);
    const std::string key = "etcd-cpp-api/portable";

    etcd::KeepAlive lease(client, 60);
    const etcd::Response put = client.put(key, "value", lease.Lease()).get();
    check(put.is_ok(), "a put with a lease succeeds");
    check(client.get(key).get().value().as_string() == "value", "a get finds the value");

    std::promise<std::string> seen;
    const etcd::Watcher watcher(client, key, put.index(), [&](const etcd::Response& event) { seen.set_value(event.value().as_string()); });
    check(seen.get_future().get() == "value", "a watcher sees the put");
} catch (const std::exception& exception) {
    check(false, exception.what());
}
