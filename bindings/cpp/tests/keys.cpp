// The keys calls on a real etcd, and what their responses give.
#include "check.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

using namespace std::chrono_literals;
using namespace std::string_view_literals;

static void a_key_is_set_read_and_removed(const etcd::client& client)
{
    const std::string key = check::key("a");
    const auto set = client.set(key, "one");
    if (!CHECK_SUCCESS(set, "set")) return;
    CHECK_EQUAL(etcd::action::set, set->action(), "its action");
    CHECK_EQUAL("set", set->action_name(), "in etcd's word");
    CHECK(!set->prev_node(), "there was nothing before");
    CHECK(set->index() >= set->node().modified_index(), "its index is that of the store");
    CHECK(!set->cluster_id().empty(), "the cluster has an id");
    CHECK(!set->was_resent(), "it was sent once");
    CHECK(!set->more_follow(), "it is no event");
    CHECK(set->json().find("\"action\":\"set\"") != std::string_view::npos, "all as JSON");

    const auto updated = client.update(key, "two");
    CHECK(updated && updated->prev_node().value() == "one", "update gives what was there before");
    CHECK_FAILURE(etcd::status::api, client.create(key, "three"), "create of what exists");

    const auto got = client.get(key, etcd::get_options().quorum());
    CHECK(got && got->node().value() == "two" && got->node().key() == key, "get");
    CHECK(got && got->node().created_index() < got->node().modified_index() + 1, "its indexes");

    const auto removed = client.remove(key);
    CHECK(removed && removed->action() == etcd::action::remove && removed->prev_node().value() == "two", "remove");
    const auto missing = client.get(key);
    CHECK_FAILURE(etcd::status::api, missing, "what was removed is not there");
    CHECK(missing.error().is_key_not_found(), "which is an error of that kind");
    CHECK_EQUAL(etcd::api_code::key_not_found, missing.error().api_code(), "etcd's code");
    CHECK_EQUAL("Key not found", missing.error().api_message(), "etcd's message");
    CHECK_EQUAL(key, missing.error().api_cause(), "etcd's cause");
    CHECK(missing.error().api_index() >= removed->index(), "etcd's index");
    CHECK_EQUAL(404, missing.error().http_status(), "the HTTP status");
    CHECK_SUCCESS(client.create(key, "four"), "create");
}

static void values_hold_any_text(const etcd::client& client)
{
    const std::string key = check::key("values");
    const auto nul = "a\0b"sv;
    CHECK_SUCCESS(client.set(key, nul), "a value with a NUL");
    const auto got = client.get(key);
    CHECK(got && got->node().value() == nul, "comes back whole");
    CHECK(got && got->node().value().data()[3] == '\0', "with a NUL behind it");
    CHECK_SUCCESS(client.set(key, std::string_view()), "an empty value");
    const std::string large(300 * 1024, 'x');
    CHECK_SUCCESS(client.set(key, large), "a large one");
    const auto large_got = client.get(key);
    CHECK(large_got && large_got->node().value() == large, "comes back whole");
    if (client.protocol() == etcd::protocol::v3)
        CHECK_SUCCESS(client.set(key, "\xff"), "one that is not UTF-8");
    else
        CHECK_FAILURE(etcd::status::invalid_argument, client.set(key, "\xff"), "one that is not UTF-8, which v2 does not take");
    const std::string long_key = check::key(std::string(3000, 'k'));
    CHECK_SUCCESS(client.set(long_key, "v"), "a long key");
    const auto long_got = client.get(long_key);
    CHECK(long_got && long_got->node().key() == long_key, "is read");
}

static void conditions_are_kept(const etcd::client& client)
{
    const std::string key = check::key("conditions");
    const auto first = client.set(key, "one", etcd::set_options().prev_exist(etcd::prev_exist::no_exist));
    if (!CHECK_SUCCESS(first, "a key that does not exist")) return;
    CHECK_FAILURE(etcd::status::api, client.set(key, "two", etcd::set_options().prev_exist(etcd::prev_exist::no_exist)),
                  "exists now");

    const auto compared = client.set(key, "two", etcd::set_options().prev_value("zero"));
    CHECK_EQUAL(etcd::api_code::compare_failed, compared.error().api_code(), "another value");
    CHECK_EQUAL("[zero != one]", compared.error().api_cause(), "the cause has both");
    CHECK_EQUAL(etcd::outcome::not_applied, compared.error().outcome(), "nothing was written");

    CHECK_FAILURE(etcd::status::invalid_argument, client.set(key, "two", etcd::set_options().prev_index(0)), "a set with the index 0");
    CHECK_FAILURE(etcd::status::invalid_argument, client.remove(key, etcd::delete_options().prev_index(0)), "a delete with the index 0");

    const auto second = client.set(key, "two", etcd::set_options().prev_value("one").prev_index(first->index()));
    CHECK(second && second->action() == etcd::action::compare_and_swap, "the right value and index");
    CHECK_FAILURE(etcd::status::api, client.remove(key, etcd::delete_options().prev_index(first->index())),
                  "a delete with an old index");
    const auto removed = client.remove(key, etcd::delete_options().prev_value("two"));
    CHECK(removed && removed->action() == etcd::action::compare_and_delete, "a delete with the right value");

    const auto quiet = client.set(key, "three", etcd::set_options().no_value_on_success().resend(false));
    CHECK(quiet && !quiet->node(), "no value on success");
}

static void times_to_live_are_durations(const etcd::client& client)
{
    const std::string key = check::key("ttl");
    const auto set = client.set(key, "v", etcd::set_options().ttl(1500ms));
    if (!CHECK_SUCCESS(set, "a key with a TTL")) return;
    CHECK(set->node().ttl() == 2s, "which is rounded up");
    const auto expiration = set->node().expiration();
    CHECK(expiration && *expiration > std::chrono::system_clock::now() - 1h && *expiration < std::chrono::system_clock::now() + 1h,
          "it expires soon");
    const auto renewed = client.set(key, "", etcd::set_options().ttl(1h).refresh().prev_exist(etcd::prev_exist::exist));
    CHECK(renewed && renewed->node().ttl() == 1h && renewed->node().value() == "v", "a refresh renews it and keeps the value");
    const auto cleared = client.set(key, "v");
    CHECK(cleared && !cleared->node().ttl() && !cleared->node().expiration(), "a set without one removes it");
    const auto far = client.set(key, "v", etcd::set_options().ttl(std::chrono::hours(24 * 365 * 199)));
    CHECK(far && far->node().expiration() > std::chrono::system_clock::now() + std::chrono::hours(24 * 365 * 198),
          "two hundred years are far away");
}

static void directories_are_ranges(const etcd::client& client)
{
    const std::string dir = check::key("dir");
    CHECK_SUCCESS(client.set(dir, "", etcd::set_options().dir()), "a directory");
    for (const auto& entry : {"third", "first", "second"}) {
        const auto created = client.create_in_order(dir, entry, etcd::create_in_order_options().ttl(1h));
        CHECK(created && created->node().key().substr(0, dir.size()) == dir, "an entry in order");
    }
    const auto listed = client.get(dir, etcd::get_options().sort().recursive());
    if (!CHECK_SUCCESS(listed, "the directory is listed")) return;
    CHECK(listed->node().is_dir(), "it is one");

    const auto children = listed->node().children();
    std::vector<std::string> values;
    for (const auto& child : children) values.emplace_back(child.value());
    CHECK(values == std::vector<std::string>({"third", "first", "second"}), "children come in their order");
    CHECK(std::is_sorted(children.begin(), children.end(), [](auto a, auto b) { return a.key() < b.key(); }), "sorted by key");
    const auto found = std::find_if(children.begin(), children.end(), [](const auto& child) { return child.value() == "first"; });
    CHECK(found != children.end() && found - children.begin() == 1, "an algorithm finds one");
    CHECK_EQUAL("first", found->value(), "-> reaches it");
    const auto is_shorter = [](auto a, auto b) { return a.value().size() < b.value().size(); };
    const auto longest = std::max_element(children.begin(), children.end(), is_shorter);
    CHECK_EQUAL("second", longest->value(), "another one, with several passes");
    const auto is_before = [](auto child, auto key) { return child.key() < key; };
    const auto bound = std::lower_bound(children.begin(), children.end(), children[2].key(), is_before);
    CHECK_EQUAL(2, bound - children.begin(), "a binary search");
    const auto add = [](auto sum, auto child) { return sum + child.value().size(); };
    CHECK_EQUAL(16U, std::accumulate(children.begin(), children.end(), std::size_t{0}, add), "a sum");
    CHECK_EQUAL("third", children.front().value(), "the first");
    CHECK_EQUAL("second", (children.end() - 1)->value(), "the last");
    CHECK_EQUAL(3U, children.size(), "their number");
    CHECK(std::prev(children.end())[-1].value() == "first" && *children.begin()++ , "iterators go anywhere");

    CHECK_EQUAL(etcd::api_code::not_file, client.remove(dir).error().api_code(), "a directory is not removed as a key");
    CHECK_EQUAL(etcd::api_code::dir_not_empty, client.remove(dir, etcd::delete_options().dir()).error().api_code(),
                "nor when it has children");
    CHECK_SUCCESS(client.remove(dir, etcd::delete_options().recursive()), "unless with all of them");
}

#if defined(__cpp_lib_ranges)
static_assert(std::random_access_iterator<etcd::children_view::iterator>);
static_assert(std::ranges::view<etcd::children_view> && std::ranges::borrowed_range<etcd::children_view>);
static_assert(std::ranges::random_access_range<etcd::strings> && std::ranges::sized_range<etcd::members>);

static void directories_are_ranges_of_cpp20(const etcd::client& client)
{
    const std::string dir = check::key("ranges");
    (void)client.set(dir + "/a", "1");
    (void)client.set(dir + "/b", "2");
    const auto listed = client.get(dir, etcd::get_options().sort());
    if (!CHECK_SUCCESS(listed, "a directory")) return;
    std::string values;
    for (const auto value : listed->node().children() | std::views::reverse | std::views::transform(&etcd::node::value)) values += value;
    CHECK_EQUAL("21", values, "its children go through a pipe");
    CHECK(std::ranges::find(listed->node().children(), "2"sv, &etcd::node::value) != listed->node().children().end(),
          "and are found");
}
#else
static void directories_are_ranges_of_cpp20(const etcd::client&) {}
#endif

static void a_keep_alive_ends_at_another_value(const etcd::client& client)
{
    const std::string key = check::key("alive");
    (void)client.set(key, "theirs");
    for (const auto& end : {client.keep_alive(key, "mine", 60s), client.keep_alive_async(key, "mine", 60s).await()})
        CHECK(!end && end.error().api_code() == etcd::api_code::compare_failed, "a keep-alive ends at another value");
}

static void a_response_lives_on_in_its_clones(const etcd::client& client)
{
    etcd::response kept(nullptr);
    {
        const auto set = client.set(check::key("clones"), "kept");
        if (CHECK_SUCCESS(set, "a response")) kept = set->clone();
    }
    CHECK_EQUAL("kept", kept.node().value(), "its clone has all of it");
    const etcd::response_view view(kept);
    CHECK_EQUAL("kept", view.node().value(), "a view has too");
    const etcd::response again = view.clone();
    CHECK_EQUAL("kept", again.node().value(), "and can be cloned");
}

int main()
{
    const etcd::client client = check::client();
    a_key_is_set_read_and_removed(client);
    values_hold_any_text(client);
    conditions_are_kept(client);
    times_to_live_are_durations(client);
    directories_are_ranges(client);
    directories_are_ranges_of_cpp20(client);
    a_keep_alive_ends_at_another_value(client);
    a_response_lives_on_in_its_clones(client);
    (void)client.remove(check::key(""), etcd::delete_options().recursive());
    return check::done();
}
