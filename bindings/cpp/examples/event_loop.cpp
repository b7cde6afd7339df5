// Asynchronous calls whose callbacks run in a single-threaded event loop.
#include <etcd_client.hpp>

#include <poll.h>

#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

using namespace std::chrono_literals;

int main()
{
    try {
        const auto client = etcd::client::from_env().value();
        const etcd::queue queue;
        const int keys = 5;
        std::vector<std::string> values(keys);
        int ended = 0;

        for (int i = 0; i < keys; i++) {
            const std::string key = "/example-cpp/loop/" + std::to_string(i);
            // The callback of the set starts the get. You need not keep the futures.
            client.set_async(key, "value " + std::to_string(i))
                .on_ready(queue, [&, key, i](const etcd::result<etcd::response>& set) {
                    set.value();
                    client.get_async(key)
                        .on_ready(queue, [&, i](const etcd::result<etcd::response>& got) {
                            values[static_cast<std::size_t>(i)] = got.value().node().value();
                            ended++;
                        })
                        .value();
                })
                .value();
        }

        // Add your application's descriptors to this poll.
        pollfd readable{queue.fd(), POLLIN, 0};
        while (ended < keys) {
            if (poll(&readable, 1, 60000) == 0) return EXIT_FAILURE;
            // An exception from a callback is rethrown here.
            queue.poll().value();
        }
        for (const auto& value : values) std::cout << value << '\n';
    } catch (const etcd::exception& exception) {
        std::cerr << exception.what() << '\n';
        return EXIT_FAILURE;
    }
}
