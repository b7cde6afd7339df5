// store.c in C++.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

int main(int argc, char** argv)
{
    const auto client = etcd::client::make(std::getenv("ETCD_ENDPOINTS")).value();
    if (argc > 2) client.set(argv[1], argv[2]).value();
    const auto got = client.get(argv[1]).value();
    std::cout << got.node().value() << '\n';
}
