// A service publishes its address for as long as it runs. The library renews the key, and writes it again if it is lost.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

constexpr const char* key = "/example-cpp/web/node-1";

// What a user of the service does.
static void look_up(const etcd::client& client)
{
    const auto found = client.kv().get(key).value();
    std::cout << key << ": " << found.first_value().value_or("not registered") << '\n';
}

int main()
try {
    const auto client = etcd::client::from_env().value();
    const auto registration = client.register_key(key, "10.0.0.7:8080", std::chrono::seconds(30)).value();
    // Optional: without the wait, a service also starts while etcd is down.
    registration.wait().value();
    look_up(client);

    registration.close().value();
    look_up(client);
} catch (const etcd::exception& exception) {
    std::cerr << exception.what() << '\n';
    return EXIT_FAILURE;
}
