// Prints all keys with a prefix and then their changes, until one is deleted.
#include <etcd_client.hpp>

#include <iostream>

int main()
try {
    const auto client = etcd::client::from_env().value();
    client.kv().put("jobs/1", "new").value();

    const auto watcher = client.kv().watch("jobs/", etcd::kv_watcher_options().prefix().state()).value();
    watcher.ready().value();

    // These writes stand for another program.
    client.kv().put("jobs/1", "done").value();
    client.kv().remove("jobs/1").value();

    for (const auto& batch : watcher) {
        if (batch.error().is_transient()) continue; // an outage: the watcher resumes where it was
        if (batch->is_state()) std::cout << "all keys:\n";
        for (const auto event : *batch) {
            if (event.type() != etcd::event_type::put) {
                std::cout << event.key() << " is gone\n";
                return 0;
            }
            std::cout << event.key() << " = " << event.value() << '\n';
        }
    }
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
