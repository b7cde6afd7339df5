// Its etcd::future is another type than that of the other files, so C's goes from one to the other.
#include <etcd_client.hpp>

bool third_waits_for(etcd_future* future)
{
    const etcd::future<etcd::response> mine(future);
    return mine.await().error().is_cluster();
}
