// Writes two keys, and reads all keys with their prefix.
#include <etcd_client.hpp>

#include <iostream>

int main()
try {
    const auto client = etcd::client::make(etcd::config::from_env().wait_for_ready()).value();
    const auto kv = client.kv();

    kv.put("hello/en", "Hello").value(); // value() throws after a failure
    kv.put("hello/de", "Hallo").value();

    const auto found = kv.get("hello/", etcd::kv_get_options().prefix()).value();
    for (const auto [key, value] : found) std::cout << key << " = " << value << '\n';
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
