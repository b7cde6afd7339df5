// Reads a configuration once, then watches every later change without a gap. This example uses no exceptions.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>
#include <map>
#include <string>

using namespace std::chrono_literals;

constexpr std::string_view directory = "/example-cpp/watch";

// Simulates changes by another program.
static void change(const etcd::client& client)
{
    const std::string level = std::string(directory) + "/level", color = std::string(directory) + "/color";
    for (const auto& result : {client.set(level, "debug").error(), client.set(color, "blue").error(), client.remove(level).error()}) {
        if (result.status() != etcd::status::ok) std::cerr << result.message() << '\n';
    }
}

static int give_up(const char* what, const etcd::error& error)
{
    std::cerr << what << ": " << error.message() << '\n';
    return EXIT_FAILURE;
}

int main()
{
    const auto connected = etcd::client::from_env();
    if (!connected) return give_up("client", connected.error());
    const etcd::client& client = *connected;
    (void)client.remove(directory, etcd::delete_options().recursive());
    (void)client.set(std::string(directory) + "/level", "info");

    const auto state = client.get(directory, etcd::get_options().recursive().sort());
    if (!state) return give_up("get", state.error());
    std::map<std::string, std::string> settings;
    for (const auto& node : state->node().children()) settings.emplace(node.key(), node.value());
    for (const auto& [key, value] : settings) std::cout << "at first  " << key << " = " << value << '\n';

    // Start after the index of the get, so that no change is missed or repeated.
    const auto watcher = client.watch(directory, etcd::watcher_options().recursive().after_index(state->index()));
    if (!watcher) return give_up("watch", watcher.error());
    change(client);

    for (int changes = 0; changes < 3;) {
        const auto event = watcher->next(etcd::context::with_timeout(60s));
        if (!event && !event.error().is_transient()) return give_up("next", event.error());
        if (!event) {
            // No event is lost. The next call resumes the watch, after a pause if needed.
            std::cerr << event.error().message() << '\n';
            continue;
        }
        std::cout << event->action_name() << "  " << event->node().key() << " = " << event->node().value() << '\n';
        changes++;
    }
    return EXIT_SUCCESS;
}
