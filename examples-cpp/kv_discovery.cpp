// Service discovery with a local table: each request finds an instance without asking etcd, also during an outage.
#include "c_api.hpp"
#include "example.hpp"

#include <string>

static const std::string services = "/example-cpp/instances/";

// Stands for an instance that starts elsewhere. If it crashed, its key would expire after a minute.
static owned<etcd_registration> start_instance(etcd_client* client, const std::string& name, const std::string& address)
{
    const std::string key = services + name;
    auto instance = make<etcd_registration>(etcd_registration_new, client, key.data(), key.size(), address.data(), address.size(), 60000);
    call(etcd_registration_wait, instance.get(), nullptr);
    return instance;
}

// Chooses the instances of a service in turn. Any number of threads could do this at once.
static void route(etcd_mirror* table, const std::string& service, size_t request)
{
    const std::string prefix = services + service + '/';
    const owned<etcd_kv_get_options> all(etcd_kv_get_options_new());
    etcd_kv_get_options_set_prefix(all.get(), 1);
    const auto instances = make<etcd_kv_response>(etcd_mirror_get, table, prefix.data(), prefix.size(), all.get());
    const size_t count = etcd_kv_response_len(instances.get());
    const char* address = count > 0 ? etcd_kv_value(etcd_kv_response_get(instances.get(), request % count), nullptr) : "no instance";
    std::cout << "request " << request << ": " << address << '\n';
}

int main()
try {
    const auto client = connect_to_cluster();
    const auto first = start_instance(client.get(), "web/1", "web1:80");
    const auto second = start_instance(client.get(), "web/2", "web2:80");

    const auto table = make<etcd_mirror>(etcd_mirror_new, client.get(), services.data(), services.size());
    call(etcd_mirror_wait, table.get(), nullptr, 0);
    route(table.get(), "web", 0);
    route(table.get(), "web", 1);

    call(etcd_registration_close, first.get(), nullptr);
    // The table follows by itself. This wait only makes the output predictable.
    call(etcd_mirror_wait, table.get(), nullptr, -1);
    route(table.get(), "web", 2);
    route(table.get(), "mail", 3);

    call(etcd_registration_close, second.get(), nullptr);
} catch (const failure& error) {
    std::cerr << error.what() << '\n';
    return EXIT_FAILURE;
}
