// Part of v3.cpp: co_await.
#if __cplusplus >= 202002L

// Starts at once, and frees itself at its end.
struct task {
    struct promise_type {
        task get_return_object() { return {std::coroutine_handle<promise_type>::from_promise(*this)}; }
        std::suspend_never initial_suspend() { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() {}
        void unhandled_exception() { std::terminate(); }
    };
    std::coroutine_handle<> handle;
};

static task change_threads(const etcd::client& client, const etcd::queue& queue, bool& is_done)
{
    const auto refused = co_await client.get_async("\0"sv);
    CHECK_FAILURE(etcd::status::invalid_argument, refused, "a call that did not start resumes at once");
    (co_await client.kv().put_async("a", "1")).value();
    // These complete at once, and race with the suspension.
    for (int i = 0; i < 100; i++) (void)co_await client.kv().get_async("");
    const auto found = co_await etcd::resume_on(queue, client.kv().get_async("a"));
    CHECK(found->first_value() == "1", "a coroutine gets results on the callback thread and on a queue");
    is_done = true;
}

static void coroutines_await_futures(const etcd::client& client)
{
    const etcd::queue queue;
    bool is_done = false;
    change_threads(client, queue, is_done);
    CHECK(queue.poll_or_wait().value() == 1 && is_done, "it ends inside poll");
}

template <class Value>
static task await_forever(const etcd::queue& queue, etcd::future<Value> call)
{
    (void)co_await etcd::resume_on(queue, std::move(call));
    CHECK(false, "a destroyed coroutine is not resumed");
}

static void destroying_a_coroutine_cancels_its_call(const etcd::client& client)
{
    const etcd::queue queue;
    const auto watcher = client.kv().watch("a").value();
    await_forever(queue, watcher.next_async()).handle.destroy();
    CHECK_EQUAL(1, queue.poll_for(60s).value(), "the wait for a batch ends");

    const auto session = client.session(10min).value();
    auto acquired = session.lock_async("job");
    acquired.wait().value();
    await_forever(queue, std::move(acquired)).handle.destroy();
    queue.poll_or_wait().value();
    CHECK_SUCCESS(client.lock("job", {}, etcd::context::with_timeout(60s)), "a lock that it had won is released");
}

static task count_once(const etcd::client& client, const etcd::queue& queue, int& running)
{
    auto stm = client.kv().stm().value();
    for (;;) {
        const auto found = co_await etcd::resume_on(queue, stm.get_async("count"));
        if (found) stm.put("count", std::to_string(std::stoi(found->first_value().value_or("0")) + 1));
        const auto committed = co_await etcd::resume_on(queue, stm.commit_async());
        if (committed.error().status() != etcd::status::condition) break;
    }
    running--;
}

static void coroutines_count_exactly(const etcd::client& client)
{
    const etcd::queue queue;
    int running = 8;
    for (int i = 0; i < 8; i++) count_once(client, queue, running);
    while (running > 0) queue.poll_or_wait().value();
    CHECK(client.kv().get("count").value().first_value() == "8", "coroutines lose no update");
}

#endif
