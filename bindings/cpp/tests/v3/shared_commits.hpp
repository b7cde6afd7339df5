// Part of v3.cpp, after updates.hpp: config::combine_updates.

static void combined_updates_count_exactly(const etcd::client&)
{
    const auto client = etcd::client::make(config_in("combined/").combine_updates()).value();
    std::vector<std::thread> threads(8);
    for (auto& thread : threads) {
        thread = std::thread([&] {
            for (int i = 0; i < 10; i++) client.kv().update("count", plus_one).value();
        });
    }
    for (auto& thread : threads) thread.join();
    const auto found = client.kv().get("count").value();
    CHECK(found.front().value() == "80" && found.front().version() < 80, "combined updates count exactly, in fewer revisions");
    client.close().value();
}

// Gives up on each uncommitted value, and keeps the first one from being committed. `refuse` gets the status for its error.
template <class Refuse>
static etcd::status refuse_uncommitted(const etcd::kv_client& kv, Refuse refuse)
{
    const auto limit = etcd::context::with_timeout(60s);
    bool is_first = true;
    const auto function = [&](etcd::stm_run& run) -> etcd::result<void> {
        const auto found = run.get("count").value();
        if (found.empty() || found.front().mod_revision() != 0) {
            run.put("count", plus_one(found.first_value()));
            return {};
        }
        run.put("count", "no number");
        if (!std::exchange(is_first, false)) return refuse(ETCD_ERR_LOCKED);
        kv.put("count", "0").value();
        return refuse(ETCD_ERR_BUSY);
    };
    for (;;) {
        if (const auto done = kv.transact(function, limit); !done) return done.error().status();
    }
}

static void only_confirmed_refusals_are_reported(const etcd::client&)
{
    const auto client = etcd::client::make(config_in("refused/").combine_updates()).value();
    std::atomic<bool> is_over{false};
    std::vector<std::thread> threads(4);
    for (auto& thread : threads) {
        thread = std::thread([&] {
            while (!is_over) client.kv().update("count", plus_one).value();
        });
    }
    const auto as_error = [](etcd_status status) { return etcd::result<void>(etcd::error(status, nullptr)); };
    CHECK(refuse_uncommitted(client.kv(), as_error) == etcd::status::locked, "only a confirmed error is returned");
#if defined(__cpp_exceptions)
    try {
        refuse_uncommitted(client.kv(), [](etcd_status status) -> etcd::result<void> { throw status; });
        CHECK(false, "an exception of any type is passed on");
    } catch (const etcd_status& thrown) {
        CHECK(thrown == ETCD_ERR_LOCKED, "only a confirmed exception is thrown");
    }
    try {
        refuse_uncommitted(client.kv(), [&](etcd_status status) -> etcd::result<void> {
            as_error(status).value();
            return {};
        });
        CHECK(false, "an etcd::exception is passed on");
    } catch (const etcd::exception& thrown) {
        CHECK(thrown.error().status() == etcd::status::locked, "only a confirmed etcd::exception is thrown");
    }
#endif
    is_over = true;
    for (auto& thread : threads) thread.join();
    client.close().value();
}
