// Service discovery with a local table: each request finds an instance without asking etcd, also during an outage.
#include <etcd_client.hpp>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>

static const std::string services = "/example-cpp/instances/";

// Stands for an instance that starts elsewhere. If it crashed, its key would expire after a minute.
static etcd::registration start_instance(const etcd::client& client, const std::string& name, std::string_view address)
{
    auto instance = client.register_key(services + name, address).value();
    instance.wait().value();
    return instance;
}

// Chooses the instances of a service in turn. Any number of threads could do this at once.
static void route(const etcd::mirror& table, const std::string& service, std::size_t request)
{
    const auto instances = table.get(services + service + '/', etcd::kv_get_options().prefix()).value();
    const std::string_view address = instances.empty() ? "no instance" : instances[request % instances.size()].value();
    std::cout << "request " << request << ": " << address << '\n';
}

int main()
try {
    const auto client = etcd::client::from_env().value();
    const auto first = start_instance(client, "web/1", "web1:80");
    const auto second = start_instance(client, "web/2", "web2:80");

    const auto table = client.mirror(services).value();
    table.wait(0, etcd::context::with_timeout(std::chrono::seconds(10))).value();
    route(table, "web", 0);
    route(table, "web", 1);

    first.close().value();
    // The table follows by itself. This wait only makes the output predictable.
    table.sync().value();
    route(table, "web", 2);
    route(table, "mail", 3);

    second.close().value();
} catch (const etcd::exception& exception) {
    std::cerr << exception.what() << '\n';
    return EXIT_FAILURE;
}
