// Sets /foo to bar and reads it back. ETCD_ENDPOINTS says where the cluster is.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

int main()
{
    try {
        const auto client = etcd::client::from_env().value();

        const auto set = client.set("/foo", "bar").value();
        std::cout << "Set:  action " << set.action_name() << ", index " << set.index() << ", cluster " << set.cluster_id() << '\n'
                  << "      key " << set.node().key() << ", createdIndex " << set.node().created_index() << ", modifiedIndex "
                  << set.node().modified_index() << '\n';

        const auto got = client.get("/foo").value();
        std::cout << "Get:  key " << got.node().key() << " has the value " << got.node().value() << '\n';
    } catch (const etcd::exception& exception) {
        std::cerr << exception.what() << '\n';
        return EXIT_FAILURE;
    }
}
