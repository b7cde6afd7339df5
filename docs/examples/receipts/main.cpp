// Takes a job out of the store. With receipts, a lost response does not leave it in doubt who has got the job.
#include <etcd_client.hpp>

#include <iostream>

using namespace std::chrono_literals;

int main()
try {
    const auto client = etcd::client::make(etcd::config::from_env().receipts("receipts/")).value();

    client.kv().put("queue/7", "new").value();
    const auto context = etcd::context::with_timeout(30s); // outlasts an election
    const auto taken = client.kv().remove("queue/7", {}, context).value();
    std::cout << "jobs taken: " << taken.count() << '\n';
    client.close().value(); // removes the receipts
    return 0;
} catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return 1;
}
