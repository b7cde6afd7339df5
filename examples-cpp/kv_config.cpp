// A configuration that reloads itself. Settings that were written together are always loaded together.
#include "c_api.hpp"
#include "example.hpp"

#include <map>
#include <string>

using settings = std::map<std::string, std::string>;

static const std::string prefix = "/example-cpp/settings/";

class configuration {
public:
    explicit configuration(etcd_client* client) : mirror_(make<etcd_mirror>(etcd_mirror_new, client, prefix.data(), prefix.size()))
    {
        etcd_kv_get_options_set_prefix(all_.get(), 1);
    }

    // Waits for the first settings, or for newer ones than it returned last.
    settings next()
    {
        call(etcd_mirror_changed, mirror_.get(), nullptr, revision_, nullptr);
        // One get for all, because two gets could show two revisions.
        const auto found = make<etcd_kv_response>(etcd_mirror_get, mirror_.get(), prefix.data(), prefix.size(), all_.get());
        revision_ = etcd_kv_response_revision(found.get());
        settings loaded;
        for (size_t i = 0; const etcd_kv* kv = etcd_kv_response_get(found.get(), i); i++)
            loaded.emplace(etcd_kv_key(kv, nullptr) + prefix.size(), etcd_kv_value(kv, nullptr));
        return loaded;
    }

private:
    owned<etcd_mirror> mirror_;
    owned<etcd_kv_get_options> all_{etcd_kv_get_options_new()};
    int64_t revision_ = 0;
};

// Stands for an operator, who would run elsewhere. An empty value removes a setting.
static void deploy(etcd_client* client, const std::string& host, const std::string& port)
{
    const owned<etcd_kv_txn> txn(etcd_kv_txn_new());
    for (const auto& [key, value] : settings{{prefix + "host", host}, {prefix + "port", port}}) {
        if (value.empty()) etcd_kv_txn_delete(txn.get(), key.data(), key.size(), nullptr);
        else etcd_kv_txn_put(txn.get(), key.data(), key.size(), value.data(), value.size(), nullptr);
    }
    call(etcd_kv_commit, client, nullptr, txn.get(), nullptr);
}

int main()
try {
    const auto client = connect_to_cluster();
    deploy(client.get(), "db1", "5432");
    configuration current(client.get());
    // A server would run this loop in a thread, and end it by closing the client.
    for (int round = 0; round < 3; round++) {
        const settings loaded = current.next();
        std::cout << "loaded";
        for (const auto& [name, value] : loaded) std::cout << ' ' << name << '=' << value;
        std::cout << '\n';
        if (round == 0) deploy(client.get(), "db2", "6432");
        if (round == 1) deploy(client.get(), "db3", "");
    }
    deploy(client.get(), "", "");
} catch (const failure& error) {
    std::cerr << error.what() << '\n';
    return EXIT_FAILURE;
}
