// Of all programs that run this, one at a time is the leader and does the job. If it dies, the next takes over after the TTL.
#include "c_api.hpp"
#include "example.hpp"

int main(int count, char** arguments)
{
    const char* const me = count > 1 ? arguments[1] : "node-1";
    const etcd::client client = connect_to_cluster();
    const owned<etcd_context> stop(etcd_context_new(nullptr)); // a service cancels it at SIGTERM
    int rounds = 0;

    while (etcd_context_status(stop.get()) == ETCD_OK) {
        try {
            const auto lock =
                make<etcd_lock>(etcd_client_lock, client.get(), stop.get(), "/example-cpp/leader", ETCD_STRLEN, me, ETCD_STRLEN, 30000);
            // Calls that get `term` as their context end when the leadership ends.
            const owned<etcd_context> term(etcd_lock_context(lock.get(), stop.get()));
            while (etcd_context_wait(term.get(), 50) == ETCD_ERR_NOT_READY) {
                std::cout << "round " << ++rounds << ", led by " << me << '\n';
                if (rounds == 3) etcd_context_cancel(stop.get());
            }
            std::cout << (etcd_context_status(term.get()) == ETCD_ERR_LEASE_LOST ? "lost the leadership\n" : "resigning\n");
        } catch (const failure& error) {
            std::cerr << "not elected: " << error.what() << '\n';
            etcd_context_wait(stop.get(), 1000);
        }
    }
    // Waits for the release, so that the next leader need not wait for the TTL.
    const auto closed = client.close(std::chrono::seconds(30));
    return closed ? EXIT_SUCCESS : give_up("close", closed.error());
}
