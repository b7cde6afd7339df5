// Reads a setting from memory, before and after it changes.
#include <etcd_client.hpp>

#include <chrono>
#include <iostream>

int main()
try {
    const auto client = etcd::client::from_env().value();
    client.kv().put("settings/host", "db1").value();

    const auto settings = client.mirror("settings/").value();
    settings.wait(0, etcd::context::with_timeout(std::chrono::seconds(10))).value(); // for the first state
    std::cout << "host: " << settings["settings/host"].value_or("none") << '\n';

    const auto written = client.kv().put("settings/host", "db2").value();
    settings.wait(written.revision()).value();
    std::cout << "host: " << settings["settings/host"].value_or("none") << '\n';
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
