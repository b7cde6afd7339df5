// Runs a job unless another machine is running it. The result is stored only if the lock is still held.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

int main()
try {
    const auto client = etcd::client::from_env().value();
    const auto lock = client.try_lock("/example-cpp/nightly").value(); // unlocks at the end of the scope

    for (int step = 1; step <= 2 && lock.is_held(); step++) std::cout << "step " << step << '\n';

    // This process can be paused after any check, so etcd checks the lock again, atomically with the write.
    client.kv().put("/example-cpp/report", "done", etcd::kv_put_options().lock(lock)).value();
    std::cout << "the result is stored\n";
} catch (const etcd::exception& exception) {
    std::cerr << exception.what() << '\n';
    return exception.error().status() == etcd::status::locked ? EXIT_SUCCESS : EXIT_FAILURE;
}
