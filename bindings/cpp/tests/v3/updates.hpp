// Part of v3.cpp: update, transact and the STM.

using maybe_text = std::optional<std::string>;

static std::string plus_one(const maybe_text& count)
{
    return std::to_string(std::stoi(count.value_or("0")) + 1);
}

static void updates_read_and_write(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto describe = [](const maybe_text& value) { return value ? "present" : ""; };
    CHECK(kv.update("a", describe).value() == "" && kv.get("a").value().first_value() == "", "a missing key is created, empty");
    CHECK(kv.update("a", describe).value() == "present", "an empty value is not a missing one");

    const auto lease = client.lease_grant(10min).value().id;
    kv.put("a", std::string(100, 'x'), etcd::kv_put_options().lease(lease)).value();
    kv.update("a", [](std::optional<std::string_view> value) { return value.value_or("").substr(98); }).value();
    const auto found = kv.get("a").value();
    CHECK(found.front().value() == "xx" && found.front().lease() == lease, "a view of the value is stored, with the key's lease");

    const auto refuse = [](const maybe_text&) -> etcd::result<std::string> { return etcd::error(ETCD_ERR_CANCELED, nullptr); };
    CHECK_FAILURE(etcd::status::canceled, kv.update("a", refuse), "the function's error is passed on");
    CHECK_EQUAL(found.front().mod_revision(), kv.get("a").value().revision(), "and nothing is written");
    CHECK(!kv.update("a", [](const maybe_text&) { return std::nullopt; }).value() && kv.get("a").value().empty(), "nothing deletes");
    client.lease_revoke(lease).value();
}

static void threads_count_exactly(const etcd::client& client)
{
    std::vector<std::thread> threads(4);
    for (auto& thread : threads) {
        thread = std::thread([&] {
            for (int i = 0; i < 10; i++) client.kv().update("count", plus_one).value();
        });
    }
    for (auto& thread : threads) thread.join();
    CHECK(client.kv().get("count").value().first_value() == "40", "no update is lost or doubled");
}

static void transactions_run_again(const etcd::client& client)
{
    const auto kv = client.kv();
    kv.put("from", "old").value();
    int runs = 0;
    const auto moved = kv.transact([&](etcd::stm_run& run) {
        auto value = std::make_unique<std::string>(run.get("from").value().first_value().value_or(""));
        if (++runs == 1) kv.put("from", "new").value();
        run.remove("from");
        run.put("to", *value, etcd::kv_put_options().ttl(10min));
        return value;
    });
    CHECK(runs == 2 && *moved.value() == "new", "after a conflict, the result is that of the last run");
    const auto all = kv.get("", etcd::kv_get_options().prefix()).value();
    CHECK(all.size() == 1 && all.front().value() == "new" && all.front().lease() != 0, "and so are the writes");

    const auto conflict = [&](const maybe_text&) {
        kv.put("busy", "theirs").value();
        return "mine";
    };
    CHECK_FAILURE(etcd::status::deadline_exceeded, kv.update("busy", conflict, etcd::context::with_timeout(100ms)), "runs share a deadline");
}

static void only_outdated_reads_are_repeated(const etcd::client& client)
{
    const auto kv = client.kv();
    int runs = 0;
    const auto read_twice = [&](etcd::stm_run& run) {
        run.get("a").value();
        if (++runs == 1) kv.compact(kv.put("b", "1").value().revision()).value();
        return run.get("b");
    };
    CHECK(kv.transact(read_twice).value().first_value() == "1" && runs == 2, "a compacted revision begins another run");

    const auto swap = [&](etcd::stm_run& run) {
        runs++;
        run.put("a", "1");
        return kv.put("b", "2", etcd::kv_put_options().prev_revision(1));
    };
    runs = 0;
    CHECK(kv.transact(swap).error().status() == etcd::status::condition && runs == 1, "the function's own conflict does not");
#if defined(__cpp_exceptions)
    runs = 0;
    CHECK(kv.transact([&](etcd::stm_run& run) { read_twice(run).value(); }) && runs == 2, "a thrown compaction does");
    try {
        kv.transact([&](etcd::stm_run& run) { swap(run).value(); }).value();
        CHECK(false, "the function's exception is passed on");
    } catch (const etcd::exception& thrown) {
        CHECK(thrown.error().call() == "etcd_kv_put" && runs == 3, "a thrown conflict of its own does not");
    }
#endif
    CHECK(kv.get("a").value().empty(), "a function that fails writes nothing");
}

static void mistakes_prevent_the_commit(const etcd::client& client)
{
    constexpr auto invalid = etcd::status::invalid_argument;
    const auto kv = client.kv();
    const auto put_after = [&](const auto& mistake) {
        return kv.transact([&](etcd::stm_run& run) {
            mistake(run);
            run.put("a", "1");
        });
    };
    CHECK_FAILURE(invalid, put_after([](etcd::stm_run& run) { (void)run.get(""); }), "a failed read that is ignored");
    CHECK_FAILURE(invalid, put_after([](etcd::stm_run& run) { run.remove(""); }), "an invalid key");
    auto options = etcd::kv_put_options().ttl(10min);
    const etcd::kv_put_options owner(options.release());
    CHECK_FAILURE(invalid, put_after([&](etcd::stm_run& run) { run.put("b", "1", options); }), "options that were given away");
    CHECK(kv.get("a").value().empty(), "none of them writes");
}

static void updates_are_fenced(const etcd::client& client)
{
    const auto kv = client.kv();
    auto lock = client.lock("job").value();
    CHECK(kv.update("a", plus_one, lock).value() == "1", "a holder updates");
    kv.remove(lock.key()).value();
    CHECK_FAILURE(etcd::status::lease_lost, kv.update("a", plus_one, lock), "a lost lock does not");
    const etcd::lock owner(lock.release());
    CHECK_FAILURE(etcd::status::invalid_argument, kv.update("a", plus_one, lock), "nor one that was given away");
    CHECK(kv.get("a").value().first_value() == "1", "neither has written");
}

static void an_stm_has_futures(const etcd::client& client)
{
    auto stm = client.kv().stm().value();
    CHECK(stm.get_async("a").await().value().empty(), "an STM reads");
    stm.put("a", "mine");
    client.kv().put("a", "1").value();
    CHECK_FAILURE(etcd::status::condition, stm.commit_async().await(), "its commit meets a conflict");
    stm.put("a", plus_one(stm.get_async("a").await().value().first_value()));
    const auto revision = stm.commit_async().await().value().revision();
    const auto found = client.kv().get("a").value();
    CHECK(found.front().value() == "2" && found.front().mod_revision() == revision, "the next run is committed");
    CHECK_FAILURE(etcd::status::invalid_argument, stm.commit(), "only once");
}
