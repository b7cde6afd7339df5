// Part of v3.cpp: gets, puts, transactions and scans.

static void values_are_any_bytes(const etcd::client& client)
{
    const auto kv = client.kv();
    kv.put_async("a", std::vector<std::uint8_t>{0, 255}).await().value();
    const auto found = kv.get_async("a").await().value();
    CHECK(found.first_value() == "\0\xff"s, "a vector is a value");
    CHECK(!found[1] && !kv.get("missing").value().first_value(), "a missing key is absent");
#if __cplusplus >= 202002L
    kv.put("a", found.front().value_bytes().subspan(1)).value();
    CHECK(kv.get("a").value().first_value() == "\xff", "a span is a value");
#endif
    kv.put("a", {}).value();
    CHECK(kv.remove_async("a", etcd::kv_delete_options().prev_kv()).await().value().first_value() == "", "an empty value is present");
}

static void options_select_keys(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto first = kv.commit(etcd::txn().put("a", "1").put("b", "1")).value().revision();
    const auto second = kv.commit(etcd::txn().put("b", "2").put("c", "2")).value().revision();
    const auto keys = [&](etcd::kv_get_options options) {
        std::string all;
        for (const auto entry : kv.get("a", options.from_key()).value()) all += entry.key();
        return all;
    };
    CHECK_EQUAL("cba", keys(etcd::kv_get_options().sort(etcd::kv_field::key, etcd::sort_order::descending)), "descending");
    CHECK_EQUAL("c", keys(etcd::kv_get_options().after_key("b")), "after a key");
    CHECK_EQUAL("ab", keys(etcd::kv_get_options().revision(first).serializable()), "at a revision");
    CHECK_EQUAL("bc", keys(etcd::kv_get_options().mod_revisions(second, 0)), "by mod revision");
    CHECK_EQUAL("ab", keys(etcd::kv_get_options().create_revisions(0, first)), "by create revision");

    kv.put("a", "", etcd::kv_put_options().ignore_value().ttl(10min)).value();
    CHECK(kv.put("a", "3", etcd::kv_put_options().ignore_lease().prev_kv()).value().first_value() == "1", "a put keeps the value");
    const auto conflict = kv.remove("a", etcd::kv_delete_options().prev_revision(first)).error();
    CHECK(conflict.kv().lease() != 0 && conflict.kv().create_revision() == first, "a failed delete has the key, with its lease");
    CHECK_EQUAL(2, kv.remove("a", etcd::kv_delete_options().range_end("c")).value().count(), "a range is deleted");
}

static void transactions_compare_each_field(const etcd::client& client)
{
    using etcd::compare;
    const auto kv = client.kv();
    const auto created = kv.put("ab", "1").value().revision();
    const auto changed = kv.put("ab", "2").value().revision();
    const auto holds = [&](const etcd::txn& txn) { return kv.commit_async(txn).await().value().succeeded(); };
    CHECK(holds(etcd::txn()), "an empty transaction succeeds");
    CHECK(holds(etcd::txn().if_exists("ab").if_missing("c")) && !holds(etcd::txn().if_exists("c")), "existence");
    CHECK(holds(etcd::txn().if_create_revision("ab", compare::equal, created).if_mod_revision("ab", compare::equal, changed)), "revisions");
    CHECK(holds(etcd::txn().if_version("ab", compare::less, 3).if_lease("ab", compare::equal, 0)), "version and lease");
    const auto is_empty = [&](const etcd::key_range& range) {
        return holds(etcd::txn().if_range(range, etcd::kv_field::version, compare::equal, 0));
    };
    CHECK(is_empty(etcd::key_range::single("a")) && is_empty(etcd::key_range::between("a", "ab")), "ranges without the key");
    CHECK(!is_empty(etcd::key_range::prefix("a")) && !is_empty(etcd::key_range::from_key("0")), "ranges with the key");
    const auto all_are_two = etcd::txn().if_range_value(etcd::key_range::prefix("a"), compare::equal, "2");
    CHECK(holds(all_are_two) && kv.put("ac", "3") && !holds(all_are_two), "each value of a range");

    const etcd::kv_response part = [&] {
        const auto response = kv.commit(etcd::txn().nested(etcd::txn().get("ab")).remove("ab")).value();
        CHECK_EQUAL(1, response.parts()[1].count(), "parts are in order");
        return response.parts()[0].parts()[0].clone();
    }();
    CHECK_EQUAL("2", part.front().value(), "the clone of a nested part outlives the response");
}

static void invalid_arguments_send_nothing(const etcd::client& client)
{
    constexpr auto invalid = etcd::status::invalid_argument;
    const auto kv = client.kv();
    CHECK_FAILURE(invalid, kv.put("a", "1", etcd::kv_put_options().ttl(0s)), "a rejected option");
    CHECK_FAILURE(invalid, kv.commit(etcd::txn().put("a", "1").if_missing("a")), "a comparison after an operation");
    auto moved = etcd::kv_put_options().prev_revision(1);
    const auto owner = std::move(moved);
    CHECK_FAILURE(invalid, kv.put("a", "1", moved), "moved-from options");
    CHECK_FAILURE(invalid, kv.put_async("a", "1", moved).await(), "in a future");
    CHECK_FAILURE(invalid, kv.commit(etcd::txn().nested(etcd::txn().put("a", "1", moved))), "in a nested transaction");
    CHECK(kv.get("a").value().empty(), "nothing was written");
}

static void scans_end_after_an_error(const etcd::client& client)
{
    client.kv().commit(etcd::txn().put("a", "1").put("b", "2")).value();
    const auto scan = client.kv().scan("", etcd::kv_get_options().prefix(), 1).value();
    CHECK(scan.next_async().await().value().first_value() == "1", "the first page");
    std::string seen;
    for (const auto& page : scan.pages(etcd::context::with_timeout(0s))) seen += etcd::status_name(page.error().status());
    for (const auto& page : scan) seen += page->front().key();
    CHECK_EQUAL("ETCD_ERR_DEADLINE_EXCEEDEDb", seen, "an error ends one loop, and the next continues");
    CHECK(scan.next().value().empty(), "an empty page is the end");
}

static void key_values_are_pairs(const etcd::client& client)
{
    const std::int64_t revision = client.kv().commit(etcd::txn().put("a", "1").put("b", "2")).value().revision();
    std::string all;
    for (auto [key, value] : client.kv().get("", etcd::kv_get_options().prefix()).value()) (all += key) += value;
    const auto watcher = client.kv().watch("b", etcd::kv_watcher_options().start_revision(revision)).value();
    for (const auto& [key, value] : watcher.next().value()) (all += key) += value;
    CHECK_EQUAL("a1b2b2", all, "a key-value and an event bind to a key and a value");
}
