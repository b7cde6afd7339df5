// The header in two files of one program, and in a third one that is compiled without exceptions.
#include <etcd_client.hpp>

#include <cstdio>

std::size_t attempts_of_second(const etcd::client& client);
bool third_waits_for(etcd_future* future);

int main()
{
    const auto made = etcd::client::make(etcd::config().add_endpoint("http://127.0.0.1:1").no_proxy());
    if (!made) return 1;
    // Both files have the same functions, so that one exception is the other's.
    try {
        if (attempts_of_second(*made) != 1) return 2;
        return 3;
    } catch (const etcd::exception& exception) {
        if (!exception.error().is_cluster() || exception.error().attempts().size() != 1) return 4;
    }
    if (!third_waits_for(made->get_async("/a").release())) return 5;
    std::puts("ok");
}
