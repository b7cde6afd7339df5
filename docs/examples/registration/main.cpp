// Keeps a key in etcd while the program runs. After a crash, the key expires within 10 seconds.
#include <etcd_client.hpp>

#include <iostream>

using namespace std::chrono_literals;

int main()
try {
    const auto client = etcd::client::from_env().value();

    const auto service = client.register_key("services/web/1", "10.0.0.7:80", 10s).value();
    service.wait().value(); // until etcd has the key

    const auto found = client.kv().get("services/web/1").value();
    std::cout << "serving at " << found.front().value() << '\n';

    service.close().value(); // deletes the key
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
