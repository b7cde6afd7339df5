// Reads a tree with one get and walks it. A node's children are a range that works with for loops and <algorithm>.
#include <etcd_client.hpp>

#include <algorithm>
#include <cstdlib>
#include <iostream>

using namespace std::chrono_literals;

static void print(const etcd::node& node, int depth)
{
    const auto key = node.key();
    std::cout << std::string(static_cast<std::size_t>(depth) * 2, ' ') << key.substr(key.rfind('/') + 1);
    if (!node.is_dir()) std::cout << " = " << node.value();
    if (const auto ttl = node.ttl()) std::cout << "  (has a TTL)";
    std::cout << '\n';
    for (const auto& child : node.children()) print(child, depth + 1);
}

// Counts the keys at or below `node`, excluding directories.
static std::ptrdiff_t count(const etcd::node& node)
{
    if (!node.is_dir()) return 1;
    std::ptrdiff_t all = 0;
    for (const auto& child : node.children()) all += count(child);
    return all;
}

int main()
{
    try {
        const auto client = etcd::client::from_env().value();
        (void)client.remove("/example-cpp/tree", etcd::delete_options().recursive());
        client.set("/example-cpp/tree/web/a", "10.0.0.1:80", etcd::set_options().ttl(1min)).value();
        client.set("/example-cpp/tree/web/b", "10.0.0.2:80").value();
        client.set("/example-cpp/tree/db", "10.0.0.3:5432").value();

        const auto response = client.get("/example-cpp/tree", etcd::get_options().recursive().sort()).value();
        const auto tree = response.node();
        print(tree, 0);
        std::cout << count(tree) << " keys\n";

        const auto children = tree.children();
        const auto directories = std::count_if(children.begin(), children.end(), [](const auto& child) { return child.is_dir(); });
        std::cout << directories << " directory in the first level\n";
    } catch (const etcd::exception& exception) {
        std::cerr << exception.what() << '\n';
        return EXIT_FAILURE;
    }
}
