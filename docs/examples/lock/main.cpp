// Takes a lock, and makes a write that etcd refuses if the lock has been lost.
#include <etcd_client.hpp>

#include <iostream>

using namespace std::chrono_literals;

int main()
try {
    const auto client = etcd::client::from_env().value();

    const auto lock = client.lock("nightly", etcd::lock_options().ttl(10s)).value(); // unlocks at the end of the scope
    client.kv().put("report", "done", etcd::kv_put_options().lock(lock)).value();
    std::cout << "the report is stored\n";
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
