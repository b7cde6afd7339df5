// pplx::task, Client, and fork.
#pragma once

#include "harness.hpp"

#include <sys/wait.h>

TEST(continuations_take_a_value_or_a_task)
{
    const pplx::task_completion_event<int> event;
    const pplx::task<int> first(event);
    const pplx::task<std::string> last = first.then([](int number) { return number + 1; })
                                             .then([](const pplx::task<int>& before) { return pplx::task_from_result(before.get() * 2); })
                                             .then([](int number) { CHECK(number == 42); })
                                             .then([] { return std::string("done"); });
    CHECK(!first.is_done() && !last.is_done());
    CHECK(event.set(20) && !event.set(21));
    CHECK(last.wait() == pplx::completed && last.is_done() && last.get() == "done");
    CHECK(throws<pplx::invalid_operation>([] { pplx::task<int>().get(); }));
}

TEST(an_exception_skips_the_continuations_that_take_a_value)
{
    const pplx::task<void> failed = pplx::create_task([]() -> int { throw std::range_error("thrown"); }).then([](int) { CHECK(false); });
    CHECK(throws<std::range_error>([&] { failed.wait(); }));
    CHECK(failed.then([](const pplx::task<void>& before) { return throws<std::range_error>([&] { before.get(); }); }).get());
}

TEST(calls_go_on_after_their_client_and_continuations_may_block)
{
    std::vector<pplx::task<std::string>> calls(200);
    {
        etcd::Client client(endpoints());
        for (size_t index = 0; index < calls.size(); ++index) {
            const std::string name = key(std::to_string(index));
            calls[index] = client.put(name, name).then([client, name](const etcd::Response& put) mutable {
                OK(put);
                OK(client.leasetimetolive(12345).get());
                return OK(client.get(name).get()).value().as_string();
            });
        }
    }
    const std::vector<std::string> values = pplx::when_all(calls.begin(), calls.end()).get();
    CHECK(values.size() == calls.size() && values.front() == key("0") && values.back() == key("199"));
}

TEST(a_client_shares_the_sync_client_that_it_wraps)
{
    etcd::SyncClient blocking(endpoints());
    const std::unique_ptr<etcd::Client> client(etcd::Client::WithClient(&blocking));
    client->set_grpc_timeout(std::chrono::microseconds(1));
    CHECK(client->sync_client() == &blocking && blocking.get_grpc_timeout() == std::chrono::milliseconds(1));
}

TEST(a_forked_child_frees_what_it_inherits_and_makes_a_new_client)
{
    const Responses seen;
    std::unique_ptr<etcd::Client> client(new etcd::Client(endpoints()));
    std::unique_ptr<etcd::Watcher> watcher(new etcd::Watcher(*client, key("a"), seen));
    std::shared_ptr<etcd::KeepAlive> alive = client->sync_client()->leasekeepalive(600);
    const std::string held = OK(client->sync_client()->lock(key("lock"), 600)).lock_key();
    // All threads for continuations are busy in the parent.
    const pplx::task_completion_event<void> go_on;
    std::atomic<int> busy{0};
    std::vector<pplx::task<void>> blocked(40);
    for (pplx::task<void>& task : blocked) {
        task = pplx::create_task([&] {
            const pplx::task<void> signal(go_on);
            ++busy;
            signal.wait();
        });
    }
    wait_until([&] { return busy == 40; });

    const pid_t child = fork();
    if (child == 0) {
        alarm(60);
        CODE(etcdv3::ERROR_GRPC_FAILED_PRECONDITION, client->get(key("a")).get());
        CODE(etcdv3::ERROR_GRPC_FAILED_PRECONDITION, client->unlock(held).get());
        CHECK(throws<std::runtime_error>([&] { alive->Check(); }));
        alive->Cancel();
        watcher->Cancel();
        alive.reset();
        watcher.reset();
        client.reset(new etcd::Client(endpoints()));
        client->put(key("a"), "from the child").then([](const etcd::Response& put) { OK(put); }).wait();
        _exit(0);
    }
    int status = -1;
    CHECK(waitpid(child, &status, 0) == child && status == 0);
    go_on.set();
    pplx::when_all(blocked.begin(), blocked.end()).wait();
    CHECK(OK(seen.take()).value().as_string() == "from the child");
    alive->Check();
    OK(client->get(held).get());
}
