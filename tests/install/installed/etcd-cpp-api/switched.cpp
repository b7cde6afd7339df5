// The quickstart, as a user of etcd-cpp-apiv3 writes it.
#include <etcd/SyncClient.hpp>

#include <cstdlib>
#include <iostream>

int main()
{
    const char* const endpoints = std::getenv("ETCD_ENDPOINTS");
    etcd::SyncClient client(endpoints != nullptr ? endpoints : "");
    const etcd::Response put = client.put("/foo", "bar");
    const etcd::Response got = client.get("/foo");
    std::cout << "The key " << got.value().key() << " has the value " << got.value().as_string() << '\n';
    return put.is_ok() && got.is_ok() ? EXIT_SUCCESS : EXIT_FAILURE;
}
