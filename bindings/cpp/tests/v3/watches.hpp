// Part of v3.cpp: watchers and mirrors.

#if __cplusplus >= 202002L
static_assert(std::ranges::input_range<etcd::kv_watcher> && std::ranges::random_access_range<etcd::kv_events>);
#endif

template <class Batches>
static std::string statuses_of(const Batches& batches)
{
    std::string all;
    for (const auto& batch : batches) all += etcd::status_name(batch.error().status());
    return all;
}

static void the_ttl_of_a_revoked_lease_is_guessed(const etcd::client&)
{
    const auto config = etcd::config().add_endpoint(check::endpoints()).protocol(etcd::protocol::v3);
    const auto writer = etcd::client::make(config).value();
    const auto key = check::key("guessed");
    const auto known = writer.set(key, "known", etcd::set_options().ttl(1h)).value();
    CHECK(!known.node().ttl_is_guessed(), "the writer knows its TTL");
    const auto unasked = etcd::client::make(config).value().get(key, etcd::get_options().no_ttls()).value();
    CHECK(unasked.node().ttl_is_guessed(), "a get can do without it");

    const auto lease = writer.lease_grant(1h).value().id;
    writer.kv().put(key, "leased", etcd::kv_put_options().lease(lease)).value();
    writer.lease_revoke(lease).value();
    const auto reader = etcd::client::make(config).value();
    const auto watcher = reader.watch(key, etcd::watcher_options().after_index(known.index())).value();
    const auto event = watcher.next(etcd::context::with_timeout(60s)).value();
    CHECK(event.node().ttl_is_guessed(), "the reader cannot learn it any more");
}

static void watch_loops_end(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto watcher = kv.watch("a").value();
    const auto limited = watcher.batches(etcd::context::with_timeout(20ms));
    CHECK_EQUAL("ETCD_ERR_DEADLINE_EXCEEDED", statuses_of(limited), "after the deadline of a temporary context");

    const auto lock = client.lock("lock").value();
    const auto while_locked = watcher.batches(lock.context());
    kv.remove(lock.key()).value();
    CHECK_EQUAL("ETCD_ERR_LEASE_LOST", statuses_of(while_locked), "after the loss of a lock");

    const auto stop = etcd::context::with_cancel();
    std::thread cancelling([&] { stop.cancel(); });
    CHECK_EQUAL("", statuses_of(watcher.batches(stop)), "without an error when it is cancelled");
    cancelling.join();
    std::thread stopping([&] { watcher.stop().value(); });
    CHECK_EQUAL("", statuses_of(watcher), "without an error when it is stopped");
    stopping.join();

    const auto far = std::int64_t{1} << 62;
    CHECK_EQUAL("ETCD_ERR_API", statuses_of(kv.watch("a", etcd::kv_watcher_options().after_revision(far)).value()), "after a lost history");
    const auto refused = kv.compact(far).error();
    CHECK(refused.api_code() == etcd::api_code::future_revision && refused.grpc_code() == 11, "a refusal has its codes");
}

static void watches_start_at_a_revision(const etcd::client& client)
{
    client.kv().put("a", "1").value();
    const auto revision = client.kv().put("a", "2").value().revision();
    client.kv().put("a", "3").value();
    const auto watcher = client.kv().watch("a", etcd::kv_watcher_options().start_revision(revision)).value();
    const auto batch = watcher.next().value();
    CHECK_EQUAL("2", batch.front().value(), "the first change is that of the revision");
}

static void watch_callbacks_get_batches(const etcd::client& client)
{
    using callback = std::function<void(const etcd::kv_watch_event&)>;
    const etcd::queue queue;
    const auto watcher = client.kv().watch("a", etcd::kv_watcher_options().range_end("c").skip_puts().prev_kv()).value();
    std::optional<etcd::kv_events> kept;
    CHECK_FAILURE(etcd::status::invalid_argument, watcher.start(callback()), "an empty callback is rejected");
    watcher.start(queue, callback([&](const etcd::kv_watch_event& batch) {
        if (batch) kept = batch->clone();
    })).value();
    watcher.ready().value();
    CHECK_EQUAL("ETCD_ERR_BUSY", statuses_of(watcher), "a loop beside a callback ends");
    client.kv().put("b", "old").value();
    const auto revision = client.kv().remove("b").value().revision();
    while (!kept) queue.poll_or_wait().value();
    CHECK(kept->front().type() == etcd::event_type::remove && kept->front().prev_kv().value() == "old", "a clone outlives the callback");
    CHECK(kept->revision() >= revision && watcher.revision() >= revision, "the position follows");
    CHECK_SUCCESS(watcher.stop(60s), "it stops");
}

static void mirrors_read_like_maps(const etcd::client& client)
{
    const auto mirror = client.mirror("m/").value();
    const auto known = mirror.changed(0).value();
    CHECK(mirror.size() == 0 && !mirror.snapshot().value().contains("m/a") && mirror.age(), "an empty mirror");
    CHECK(mirror.replacements() == 0, "the cluster is the same");
    client.kv().commit(etcd::txn().put("m/a", "1").put("m/c", "").put("m/\xff", "3")).value();
    CHECK(mirror.changed(known).value() > known, "a change is reported");
    CHECK(mirror["m/a"] == "1" && !mirror["m/b"] && mirror.contains("m/c") && mirror.size() == 3, "lookups");
    CHECK_FAILURE(etcd::status::invalid_argument, mirror.get("other"), "a key outside the prefix");

    const auto snapshot = mirror.snapshot().value();
    client.kv().remove("m/a").value();
    mirror.sync().value();
    CHECK(!mirror.contains("m/a") && snapshot.size() == 3 && snapshot.revision() < mirror.revision(), "a snapshot does not change");
    for (const auto& [key, value] : snapshot) CHECK(snapshot[key] == value, "it finds each key");
    for (const auto key : {"", "m/b", "m/d", "n"}) CHECK(!snapshot[key], "and no other");
}

static void current_reads_have_every_write(const etcd::client& client)
{
    const auto mirror = client.mirror("m/").value();
    CHECK(mirror.current().value().empty(), "a current read waits for the first state");
    for (const auto value : {"1", "2", "3"}) {
        client.kv().put("m/a", value).value();
        const auto snapshot = mirror.current().value();
        CHECK(snapshot["m/a"] == value, "it has the write before it");
    }
    const auto ended = etcd::context::with_cancel();
    ended.cancel();
    CHECK_FAILURE(etcd::status::canceled, mirror.current(ended), "a failed wait gives no old state");
}

static void waits_have_futures(const etcd::client& client)
{
    const auto mirror = client.mirror("m/").value();
    mirror.wait_async().await().value();
    const auto change = mirror.changed_async(mirror.revision());
    const auto watcher = client.kv().watch("m/a").value();
    watcher.ready_async().await().value();
    const auto registration = client.register_key("m/a", "1").value();
    registration.wait_async().await().value();
    const auto revision = watcher.next().value().revision();
    CHECK(change.await().value() >= revision, "the watcher and the mirror have the registered key");
    registration.close_async().await().value();
    mirror.sync_async().await().value();
    CHECK(!mirror.contains("m/a"), "it is gone after the close");

    const auto keys = client.watch("/k", etcd::watcher_options().after_index(client.set("/k", "1").value().index())).value();
    const auto next = keys.next_async();
    client.set("/k", "2").value();
    const auto event = next.await().value();
    CHECK_EQUAL("2", event.node().value(), "the next event of the keys API");

    const auto lock = client.lock_async("job", etcd::lock_options().value("me")).await().value();
    const auto refused = client.try_lock_async("job").await().error();
    CHECK(refused.status() == etcd::status::locked && refused.kv().value() == "me", "a try finds the holder");
}

static void a_poll_uses_up_one_wakeup(const etcd::client& client)
{
    const etcd::queue queue;
    const auto ready = client.kv().get_async("a");
    ready.wait().value();
    ready.on_ready(queue, [](const etcd::result<etcd::kv_response>&) {}).value();
    queue.wakeup();
    queue.wakeup();
    CHECK_EQUAL(1, queue.poll_or_wait().value(), "the first poll runs the callback");
    const auto before = std::chrono::steady_clock::now();
    CHECK(queue.poll_for(30s).value() == 0 && std::chrono::steady_clock::now() - before < 30s, "the second wakeup is left for the next");
}
