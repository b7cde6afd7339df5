// Part of v3.cpp: leases, sessions, registrations and locks.

static void leases_are_granted_and_resumed(const etcd::client& client)
{
    const auto lease = client.lease_grant_async(10min).await().value();
    CHECK(lease.ttl == 10min && client.lease_keep_alive(lease.id).value().ttl == 10min, "a lease has its TTL");
    CHECK_EQUAL(lease.id, client.lease_keep_alive_async(lease.id).await().value().id, "and its id");
    int listed = 0;
    for (const auto id : client.lease_list().value()) listed += id == lease.id;
    CHECK_EQUAL(1, listed, "it is listed");
    client.session_resume(lease.id).value().detach().value();
    CHECK(client.lease_get(lease.id).value().ttl() > 5min, "it outlives a detached session");
    CHECK(client.lease_get_async(lease.id).await().value().granted_ttl() == 10min, "a future has its times");
    const auto session = client.session_resume_async(lease.id).await().value();
    CHECK(session.lease() == lease.id && session.time_left() > 1min, "it is resumed");
    const auto context = session.context();
    session.close_async().await().value();
    CHECK_SUCCESS(context.wait(), "the context ends with the session");
    CHECK_EQUAL(etcd::api_code::lease_not_found, client.lease_revoke_async(lease.id).await().error().api_code(), "and so does the lease");

    const auto registration = client.register_key("service", "old").value();
    registration.set_value("new").value();
    registration.wait().value();
    CHECK(client.kv().get("service").value().first_value() == "new", "a registration changes its value");
}

static void locks_end_with_their_scope(const etcd::client& client)
{
    const auto lasting = etcd::lock_options().value("me").ttl(10min);
    const auto limit = etcd::context::with_timeout(60s);
    {
        const auto lock = client.lock("job", lasting).value();
        const auto refused = client.try_lock("job").error();
        CHECK(refused.status() == etcd::status::locked && refused.kv().value() == "me", "the error has the holder");
        CHECK_FAILURE(etcd::status::deadline_exceeded, client.lock("job", lasting, etcd::context::with_timeout(50ms)), "a waiter gives up");
    }
    CHECK_SUCCESS(client.lock("job", lasting, limit), "neither holds the lock after the scope");

    std::optional<etcd::lock> guard = client.lock("other", lasting).value();
    const auto before = std::chrono::steady_clock::now();
    guard.reset();
    const bool gave_up = std::chrono::steady_clock::now() - before > 900ms;
    CHECK(gave_up || client.kv().get("other/", etcd::kv_get_options().prefix()).value().empty(), "the destructor waits for etcd");

    const etcd::queue queue;
    const auto session = client.session_async(10min).await().value();
    session.lock_async("job").on_ready(queue, [](etcd::result<etcd::lock> lock) { CHECK(lock->is_held(), "a callback gets a lock"); }).value();
    queue.poll_or_wait().value();
    CHECK_SUCCESS(client.lock("job", lasting, limit), "which ends with the callback");
#if defined(__cpp_exceptions)
    try {
        client.with_lock("job", [](const etcd::lock&) { throw 1; }, lasting).value();
        CHECK(false, "the job's exception is passed on");
    } catch (int) {
        CHECK_SUCCESS(client.lock("job", lasting, limit), "an exception unlocks");
    }
#endif
}

static void lost_locks_are_reported(const etcd::client& client)
{
    constexpr auto lost = etcd::status::lease_lost;
    const auto kv = client.kv();
    const auto keep = [&](const etcd::lock& lock) { CHECK_SUCCESS(kv.commit(etcd::txn().lock(lock).put("a", "1")), "a holder writes"); };
    CHECK_SUCCESS(client.with_lock("job", keep), "a job that kept its lock succeeds");

    const auto lose = [&](const etcd::lock& lock) {
        const etcd::queue queue;
        const auto context = lock.context();
        auto reason = etcd::status::ok;
        context.on_end(queue, [&](etcd::error_view error) { reason = error.status(); }).value();
        CHECK_FAILURE(etcd::status::not_ready, context.wait_for(-1s), "a negative wait does not wait");
        kv.remove(lock.key()).value();
        CHECK_FAILURE(lost, kv.commit(etcd::txn().lock(lock).put("a", "2")), "a transaction is fenced");
        CHECK_FAILURE(lost, kv.remove("a", etcd::kv_delete_options().lock(lock)), "a delete is fenced");
        queue.poll_or_wait().value();
        CHECK_EQUAL(lost, reason, "the callback has the reason");
    };
    CHECK_FAILURE(lost, client.with_lock("job", lose), "a job that lost its lock fails");
}

static void leaders_are_observed(const etcd::client& client)
{
    const auto session = client.session().value();
    const auto elected = client.lock_observe_async("leader", 0);
    const auto lock = session.lock("leader", "one").value();
    const auto first = elected.await().value();
    CHECK_EQUAL("one", first.front().value(), "an observer waits for a leader");
    CHECK_FAILURE(etcd::status::locked, session.try_lock_async("leader").await(), "there is only one");
    lock.set_value("two").value();
    CHECK(client.lock_observe("leader", first.front().mod_revision()).value().first_value() == "two", "it sees a new value");
    lock.set_value_async("three").await().value();
    CHECK(client.lock_holder_async("leader").await().value().first_value() == "three", "the holder is read");
    lock.unlock_async().await().value();
    CHECK_SUCCESS(session.try_lock("leader"), "the leader has resigned");
}

static void readers_hold_together(const etcd::client& client)
{
    const auto shared = etcd::lock_options().shared();
    const auto limit = etcd::context::with_timeout(60s);
    const auto session = client.session().value();
    const etcd::lock readers[] = {
        session.lock_shared("job", "oldest", limit).value(), session.lock_shared_async("job", {}, limit).await().value(),
        session.try_lock_shared("job").value(),              session.try_lock_shared_async("job").await().value(),
        client.lock("job", shared, limit).value(),           client.lock_async("job", shared, limit).await().value(),
        client.try_lock("job", shared).value(),              client.try_lock_async("job", shared).await().value(),
    };
    for (const auto& reader : readers) CHECK(reader.is_held(), "each reader holds the lock");
    CHECK(client.lock_holder("job").value().first_value() == "oldest", "the oldest counts as the holder");
    const auto refused = client.try_lock("job", etcd::lock_options().shared().shared(false)).error();
    CHECK_EQUAL(etcd::status::locked, refused.status(), "a writer does not get it");

    const auto kv = client.kv();
    const auto lose = [&](const etcd::lock& lock) {
        CHECK_SUCCESS(kv.put("a", "1", etcd::kv_put_options().lock(lock)), "a reader writes");
        kv.remove(lock.key()).value();
        CHECK_FAILURE(etcd::status::lease_lost, kv.put("a", "2", etcd::kv_put_options().lock(lock)), "until it has lost the lock");
    };
    CHECK_FAILURE(etcd::status::lease_lost, client.with_lock("job", lose, shared, limit), "the loss is reported");
    CHECK_SUCCESS(kv.put("a", "3", etcd::kv_put_options().lock(readers[0])), "and leaves the other readers alone");
}

static void readers_and_writers_take_turns(const etcd::client& client)
{
    constexpr auto locked = etcd::status::locked;
    const auto shared = etcd::lock_options().shared();
    const auto limit = etcd::context::with_timeout(60s);
    const auto until_queued = [&](std::int64_t count) {
        while (client.kv().get("job/", etcd::kv_get_options().prefix(), limit).value().count() != count) std::this_thread::sleep_for(5ms);
    };
    const auto session = client.session().value();
    const etcd::lock readers[] = {session.lock_shared("job").value(), client.lock("job", shared, limit).value()};
    const auto writer = client.lock_async("job", etcd::lock_options().value("writer"), limit);
    until_queued(3);
    const auto refused = session.try_lock_shared("job").error();
    CHECK(refused.status() == locked && refused.kv().value() == "writer", "a reader's try fails for a waiting writer");
    const auto later = session.lock_shared_async("job", {}, limit);
    until_queued(4);
    CHECK_FAILURE(locked, session.try_lock_shared_async("job").await(), "also as a future");
    CHECK_FAILURE(locked, client.try_lock("job", shared), "also with a session of its own");
    CHECK_FAILURE(locked, client.try_lock_async("job", shared).await(), "and with both");
    for (const auto& reader : readers) {
        CHECK(!writer.is_ready(), "the writer waits for each reader");
        reader.unlock().value();
    }
    const auto written = writer.await().value();
    CHECK(!later.is_ready(), "the later reader waits for the writer");
    written.unlock().value();
    CHECK_SUCCESS(later.await(), "and then gets the lock");
}
