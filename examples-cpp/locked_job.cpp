// Runs a job unless another machine is running it. The result is stored only if the lock is still held.
#include "c_api.hpp"
#include "example.hpp"

static void run_job(etcd_client* client)
{
    const auto lock = make<etcd_lock>(etcd_client_try_lock, client, nullptr, "/example-cpp/nightly", ETCD_STRLEN, nullptr, 0U, 30000);

    for (int step = 1; step <= 2 && etcd_lock_status(lock.get()) == ETCD_OK; step++) std::cout << "step " << step << '\n';

    // This process can be paused after any check, so etcd checks the lock again, atomically with the write.
    const owned<etcd_kv_put_options> fenced(etcd_kv_put_options_new());
    etcd_kv_put_options_set_lock(fenced.get(), lock.get());
    call(etcd_kv_put, client, nullptr, "/example-cpp/report", ETCD_STRLEN, "done", ETCD_STRLEN, fenced.get(), nullptr);
    std::cout << "the result is stored\n";
}

int main()
{
    const etcd::client client = connect_to_cluster();
    int exit_code = EXIT_SUCCESS;

    try {
        run_job(client.get());
    } catch (const failure& error) {
        std::cerr << error.what() << '\n';
        if (error.status != ETCD_ERR_LOCKED) exit_code = EXIT_FAILURE;
    }
    const auto closed = client.close(std::chrono::seconds(30)); // waits for the release
    return closed ? exit_code : give_up("close", closed.error());
}
