// A service publishes its address for as long as it runs. The library renews the key, and writes it again if it is lost.
#include "c_api.hpp"
#include "example.hpp"

constexpr const char* key = "/example-cpp/web/node-1";

// What a user of the service does.
static void look_up(etcd_client* client)
{
    const auto found = make<etcd_kv_response>(etcd_kv_get, client, nullptr, key, ETCD_STRLEN, nullptr);
    const etcd_kv* const entry = etcd_kv_response_get(found.get(), 0);
    std::cout << key << ": " << (entry ? etcd_kv_value(entry, nullptr) : "not registered") << '\n';
}

int main()
{
    const etcd::client client = connect_to_cluster();

    try {
        const auto registration =
            make<etcd_registration>(etcd_registration_new, client.get(), key, ETCD_STRLEN, "10.0.0.7:8080", ETCD_STRLEN, 30000);
        // Optional: without the wait, a service also starts while etcd is down.
        call(etcd_registration_wait, registration.get(), nullptr);
        look_up(client.get());

        call(etcd_registration_close, registration.get(), nullptr);
        look_up(client.get());
    } catch (const failure& error) {
        std::cerr << error.what() << '\n';
        return EXIT_FAILURE;
    }
}
