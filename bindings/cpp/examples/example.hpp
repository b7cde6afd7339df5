// Shared by the examples: create a client from the environment, and report a fatal error.
#ifndef EXAMPLE_HPP
#define EXAMPLE_HPP

#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

inline int give_up(const char* what, const etcd::error& error)
{
    std::cerr << what << ": " << error.message() << '\n';
    return EXIT_FAILURE;
}

inline etcd::client connect_to_cluster()
{
    auto client = etcd::client::from_env();
    if (!client) std::exit(give_up("client", client.error()));
    return std::move(client).value();
}

#endif
