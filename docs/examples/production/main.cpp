// A client for a service in production. The endpoints, TLS and the user come from etcdctl's variables.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>
#include <sstream>

using namespace std::chrono_literals;

static void write_log(etcd::log_level level, std::string_view message)
{
    std::ostringstream line; // several threads may log at once
    line << "etcd " << level << ": " << message << '\n';
    std::cerr << line.str();
}

int main()
try {
    const char* cluster_id = std::getenv("SHOP_CLUSTER_ID");

    etcd::config config;
    config.wait_for_ready()
        .request_timeout(10s)
        .selection_mode(etcd::selection_mode::balanced)
        .receipts("shop-receipts/")
        .log(etcd::log_level::info, &write_log)
        .set("cluster_id", cluster_id ? cluster_id : "0")
        .fill_from_env(); // endpoints, TLS, user
    const auto client = etcd::client::make(config).value();

    const auto start = etcd::context::with_timeout(60s); // the first call waits for etcd
    client.kv().put("shop/version", "1.4", {}, start).value();
    std::cout << "ready\n"; // the service runs here

    client.close(5s).value(); // releases locks and registrations
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
