// Of all programs that run this, one at a time is the leader and does the job. If it dies, the next takes over after the TTL.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

using namespace std::chrono_literals;

int main(int count, char** arguments)
try {
    const char* const me = count > 1 ? arguments[1] : "node-1";
    const auto client = etcd::client::from_env().value();
    const auto stop = etcd::context::with_cancel(); // any thread may cancel it
    int rounds = 0;

    while (stop.status() == etcd::status::ok) {
        const auto lock = client.lock("/example-cpp/leader", etcd::lock_options().value(me).ttl(30s), stop);
        if (!lock) {
            std::cerr << "not elected: " << lock.error().message() << '\n';
            (void)stop.wait_for(1s);
            continue;
        }
        // Calls that get `term` as their context end when the leadership ends.
        const auto term = lock->context(stop);
        while (!term.wait_for(50ms)) {
            std::cout << "round " << ++rounds << ", led by " << me << '\n';
            if (rounds == 3) stop.cancel();
        }
        std::cout << (lock->is_held() ? "resigning\n" : "lost the leadership\n");
    }
} catch (const etcd::exception& exception) {
    std::cerr << exception.what() << '\n';
    return EXIT_FAILURE;
}
