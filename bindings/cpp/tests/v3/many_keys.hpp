// Part of v3.cpp: get_many and put_many.

static_assert(!std::is_convertible_v<std::string, etcd::key_list> && !std::is_convertible_v<const char*, etcd::key_list>);
static_assert(!std::is_convertible_v<std::vector<std::string>, etcd::key_value_list>);

static void many_keys_keep_their_order(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto first = kv.put_many({{"a", "0"}, {"b\0"sv, ""}, {"a", "1"s}}).value().revision();
    kv.put_many_async({{"a", "2"}}).await().value();
    const auto found = kv.get_many({"no", "a", "b\0"sv}, etcd::kv_get_options().revision(first)).value();
    CHECK(found.size() == 3 && found.count() == 2 && found[1].value() == "1" && found[2], "each key has its place");
    CHECK(!found[0] && found[0].key().empty() && found[0].mod_revision() == 0 && !found.first_value(), "a missing key is absent");
    std::string all;
    for (const auto [key, value] : kv.get_many_async({"a", "no"}).await().value()) ((all += key) += value) += ';';
    CHECK_EQUAL("a2;;", all, "a loop passes a missing key");
    CHECK(kv.get_many({}).value().empty() && kv.put_many({}).value().revision() == 0, "empty lists are no error");
    CHECK_FAILURE(etcd::status::invalid_argument, kv.get_many({"a"}, etcd::kv_get_options().prefix()), "an option for a range");
}

static void lists_come_from_any_range(const etcd::client& client)
{
    const auto kv = client.kv();
    std::map<std::string, std::vector<std::uint8_t>> values;
    std::vector<std::string> keys;
    for (int number = 0; number < 300; number++) values[keys.emplace_back(std::to_string(number))] = {0, 255};
    kv.put_many(values).value();
    const auto found = kv.get_many(keys).value();
    CHECK(found.count() == 300 && found[299].key() == "299" && found[299].value() == "\0\xff"sv, "a map and a vector");
    CHECK_SUCCESS(kv.put_many(found), "a response is a range of pairs");
#if defined(__cpp_lib_ranges)
    const auto name = [](int number) { return std::to_string(number); };
    CHECK_EQUAL(300, kv.get_many(std::views::iota(0, 400) | std::views::transform(name)).value().count(), "a view of temporary keys");
#endif
}

static void a_failed_put_many_counts_its_keys(const etcd::client& client)
{
    const auto failure = client.kv().put_many({{"a", "1"}, {"b", "2"}, {"large", std::string(3 << 20, 'v')}, {"c", "3"}}).error();
    CHECK(failure.written_count() == 2 && failure.maybe_written_count() == 0, "the keys before the refused one were written");
    CHECK_EQUAL(2, client.kv().get_many({"a", "b", "large", "c"}).value().count(), "and no others");
}

static void a_lock_fences_put_many(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto lock = client.lock("job").value();
    const auto fenced = etcd::kv_put_options().lock(lock);
    CHECK_SUCCESS(kv.put_many({{"a", "1"}}, fenced), "a holder writes");
    kv.remove(lock.key()).value();
    CHECK_FAILURE(etcd::status::lease_lost, kv.put_many({{"a", "2"}}, fenced), "a former holder does not");
    CHECK_FAILURE(etcd::status::lease_lost, kv.put_many_async({{"a", "2"}}, fenced).await(), "nor with a future");
    CHECK(kv.get("a").value().first_value() == "1", "the value stays");
}
