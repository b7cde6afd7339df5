// Swaps two keys atomically if one has the expected value. The second try finds another value.
#include <etcd_client.hpp>

#include <iostream>

int main()
try {
    const auto client = etcd::client::from_env().value();
    client.kv().put("active", "blue").value();

    etcd::txn txn;
    txn.if_value("active", etcd::compare::equal, "blue");
    txn.put("active", "green").put("standby", "blue");
    txn.otherwise().get("active");

    for (int i = 0; i < 2; i++) {
        const auto result = client.kv().commit(txn).value();
        if (result.succeeded()) std::cout << "switched\n";
        else std::cout << "not switched: " << result.parts()[0].front().value() << " is active\n";
    }
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
