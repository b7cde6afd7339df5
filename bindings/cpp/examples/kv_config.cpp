// A configuration that reloads itself. Settings that were written together are always loaded together.
#include <etcd_client.hpp>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>

int main()
try {
    const auto client = etcd::client::from_env().value();
    const std::string prefix = "/example-cpp/settings/", host = prefix + "host", port = prefix + "port";
    // The writes stand for an operator, who would run elsewhere.
    client.kv().commit(etcd::txn().put(host, "db1").put(port, "5432")).value();

    const auto mirror = client.mirror(prefix).value();
    // Without a deadline, a wrong address or CA would keep the program from ever starting.
    mirror.wait(0, etcd::context::with_timeout(std::chrono::seconds(10))).value();
    std::int64_t revision = 0;
    // A server would run this loop in a thread, and end it with a context or by closing the client.
    for (int round = 0; round < 3; round++) {
        auto changed = mirror.changed(revision);
        // It also outlasts a refusal, because an operator can mend the password or the permission. The mirror keeps trying.
        while (changed.error().is_transient() || changed.error().status() == etcd::status::api) {
            std::cerr << "the settings may be old: " << changed.error().message() << '\n';
            changed = mirror.changed(revision);
        }
        changed.value();
        const auto settings = mirror.snapshot().value();
        revision = settings.revision();
        std::cout << "loaded";
        for (const auto& [key, value] : settings) std::cout << ' ' << key.substr(prefix.size()) << '=' << value;
        std::cout << '\n';

        if (round == 0) client.kv().commit(etcd::txn().put(host, "db2").put(port, "6432")).value();
        if (round == 1) client.kv().commit(etcd::txn().put(host, "db3").remove(port)).value();
    }
    client.kv().remove(host).value();
} catch (const etcd::exception& exception) {
    std::cerr << exception.what() << '\n';
    return EXIT_FAILURE;
}
