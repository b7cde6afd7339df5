#include <etcd_client.hpp>

std::size_t attempts_of_second(const etcd::client& client)
{
    const etcd::response response = client.get("/a").value();
    return response.node().children().size();
}
