// Increments a counter that other programs may increment at the same time.
#include <etcd_client.hpp>

#include <iostream>

int main()
try {
    const auto client = etcd::client::from_env().value();

    const auto add_one = [](const std::optional<std::string>& count) { // nullopt: the key is missing
        return std::to_string(std::stoll(count.value_or("0")) + 1);
    };
    for (int i = 0; i < 3; i++) {
        const auto visits = client.kv().update("visits", add_one).value();
        std::cout << "visits: " << *visits << '\n';
    }
    client.kv().remove("visits").value();
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
