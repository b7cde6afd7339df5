// The scenarios of README.md in C++. Run by scripts/check-scenarios, which compares the output with expected.txt.
#include <etcd_client.hpp>

#include "../../../bindings/cpp/tests/silent_server.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>
#include <thread>

using namespace std::chrono_literals;
using namespace std::string_view_literals;

namespace {

// A key of the program's own, which is never printed.
std::string prefix;

std::string key(std::string_view rest)
{
    return prefix + std::string(rest);
}

// --- How things are printed ---

void scenario(std::string_view name)
{
    std::cout << "== " << name << '\n';
}

void state(std::string_view words, bool holds)
{
    std::cout << words << ": " << (holds ? "yes" : "no") << '\n';
}

std::string_view without_prefix(std::string_view text)
{
    return text.substr(0, prefix.size()) == prefix ? text.substr(prefix.size()) : text;
}

void print_node(const etcd::node& node, bool is_gone = false)
{
    std::cout << without_prefix(node.key());
    if (node.is_dir()) {
        std::cout << '/';
    } else if (!is_gone) {
        std::cout << " = \"";
        for (const char byte : node.value()) {
            if (byte == '\0') std::cout << "\\0";
            else if (byte == '"' || byte == '\\') std::cout << '\\' << byte;
            else std::cout << byte;
        }
        std::cout << '"';
    }
}

void print_response(const etcd::response& response)
{
    const auto action = response.action();
    std::cout << response.action_name() << ' ';
    print_node(response.node(), action == etcd::action::remove || action == etcd::action::compare_and_delete);
    if (const auto before = response.prev_node()) {
        std::cout << ", before ";
        print_node(before);
    }
    std::cout << '\n';
}

void print_error(const etcd::error_view& error)
{
    static constexpr const char* outcomes[] = {"not applied", "maybe applied", "applied"};
    std::cout << etcd::status_name(error.status());
    if (error.api_code() != etcd::api_code::none) {
        std::cout << ' ' << static_cast<int>(error.api_code()) << " \"" << error.api_message() << "\" \""
                  << without_prefix(error.api_cause()) << '"';
    }
    std::cout << ", " << outcomes[static_cast<int>(error.outcome())] << '\n';
}

void print_result(const etcd::result<etcd::response>& result)
{
    if (result) print_response(*result);
    else print_error(result.error());
}

void print_hint(const etcd::error& error)
{
    const auto message = error.message();
    const auto hint = message.find("; ");
    std::cout << "hint: " << (hint == std::string_view::npos ? "" : message.substr(hint + 2)) << '\n';
}

void print_below(const etcd::node& directory)
{
    for (const auto& child : directory.children()) {
        print_node(child);
        std::cout << '\n';
        print_below(child);
    }
}

bool has_three_numbers(std::string_view text)
{
    int first, second, third, length = 0;
    return std::sscanf(text.data(), "%d.%d.%d%n", &first, &second, &third, &length) == 3 && length > 0;
}

// --- The scenarios: what must succeed throws, and main says why the program cannot go on ---

void version()
{
    scenario("version");
    const auto text = etcd::library_version();
    state("the version has three numbers", has_three_numbers(text));
    unsigned major = 0, minor = 0, patch = 0;
    (void)std::sscanf(text.data(), "%u.%u.%u", &major, &minor, &patch);
    state("the number is that of the text", etcd::library_version_number() == (major << 16 | minor << 8 | patch));
    std::cout << etcd::status_name(etcd::status::cluster) << '\n' << etcd::status_name(etcd::status(12345)) << '\n';
}

void set_and_get(const etcd::client& client)
{
    scenario("set");
    print_result(client.set(key("/set"), "one"));
    const auto second = client.set(key("/set"), "two").value();
    print_response(second);
    state("the index is greater than 0", second.index() > 0);
    state("the node was modified at the index", second.node().modified_index() == second.index());
    scenario("get");
    print_result(client.get(key("/set")));
}

void create_update_delete(const etcd::client& client)
{
    scenario("create");
    print_result(client.create(key("/create"), "first"));
    const auto again = client.create(key("/create"), "second");
    print_result(again);
    print_hint(again.error());
    scenario("update");
    print_result(client.update(key("/create"), "changed"));
    print_result(client.update(key("/nothing"), "changed"));
    scenario("delete");
    print_result(client.remove(key("/create")));
    print_result(client.remove(key("/create")));
}

void values(const etcd::client& client)
{
    scenario("values");
    for (const auto value : {"a\0b"sv, "Zürich, 東京, 🙂"sv, "say \"\\o/\""sv, ""sv}) {
        client.set(key("/value"), value).value();
        print_result(client.get(key("/value")));
    }
    print_result(client.set(key("/value"), "\xC3\x28"));
    const auto still = client.get(key("/value")).value();
    state("the value is still the empty one", still.node().value().empty());
}

void missing_key(const etcd::client& client)
{
    scenario("missing key");
    const auto error = client.get(key("/nothing/below")).error();
    print_error(error);
    state("it is a missing key", error.is_key_not_found());
    state("the HTTP status is 404", error.http_status() == 404);
    state("the index is greater than 0", error.api_index() > 0);
    state("the endpoint is named", !error.endpoint().empty());
    state("the message has one line", !error.message().empty() && error.message().find('\n') == std::string_view::npos);
}

void compare(const etcd::client& client)
{
    scenario("compare and swap");
    client.set(key("/cas"), "one").value();
    const auto swapped = client.set(key("/cas"), "two", etcd::set_options().prev_value("one")).value();
    print_response(swapped);
    const auto failed = client.set(key("/cas"), "three", etcd::set_options().prev_value("one"));
    print_result(failed);
    print_hint(failed.error());
    print_result(client.set(key("/cas"), "four", etcd::set_options().prev_index(swapped.node().modified_index())));
    const auto old = client.set(key("/cas"), "five", etcd::set_options().prev_index(1));
    std::cout << "code " << static_cast<int>(old.error().api_code()) << '\n';
    scenario("compare and delete");
    print_result(client.remove(key("/cas"), etcd::delete_options().prev_value("one")));
    print_result(client.remove(key("/cas"), etcd::delete_options().prev_value("four")));
}

void create_in_order(const etcd::client& client)
{
    scenario("create in order");
    std::string before;
    bool is_ascending = true, is_created = true;
    for (const auto* const value : {"a", "b", "c"}) {
        const auto created = client.create_in_order(key("/queue"), value).value();
        is_ascending = is_ascending && created.node().key() > before;
        is_created = is_created && created.action() == etcd::action::create;
        before = created.node().key();
    }
    const auto queue = client.get(key("/queue"), etcd::get_options().recursive().sort()).value();
    std::cout << "in order:";
    for (const auto& entry : queue.node().children()) std::cout << ' ' << entry.value();
    std::cout << '\n';
    state("each key is greater than the one before", is_ascending);
    state("the action is create", is_created);
}

void directories(const etcd::client& client)
{
    scenario("directories");
    print_result(client.set(key("/dir"), "", etcd::set_options().dir()));
    client.set(key("/dir/b"), "2").value();
    client.set(key("/dir/a/x"), "1").value();
    const auto flat = client.get(key("/dir"), etcd::get_options().sort()).value();
    std::cout << "flat:\n";
    print_below(flat.node());
    const auto recursive = client.get(key("/dir"), etcd::get_options().sort().recursive()).value();
    std::cout << "recursive:\n";
    print_below(recursive.node());
    print_result(client.get(key("/dir/b/x")));
    print_result(client.set(key("/dir"), "value"));
    print_result(client.remove(key("/dir")));
    print_result(client.remove(key("/dir"), etcd::delete_options().dir()));
    print_result(client.remove(key("/dir"), etcd::delete_options().recursive()));
    print_result(client.get(key("/dir")));
}

void ttl(const etcd::client& client)
{
    scenario("ttl");
    client.set(key("/ttl"), "short", etcd::set_options().ttl(1min)).value();
    const auto set = client.get(key("/ttl")).value();
    state("a TTL of 60 s", set.node().ttl() >= 1s && set.node().ttl() <= 60s && set.node().expiration());
    client.set(key("/ttl"), "", etcd::set_options().ttl(10min).refresh().prev_exist(etcd::prev_exist::exist)).value();
    const auto refreshed = client.get(key("/ttl")).value();
    state("refreshed to 600 s", refreshed.node().ttl() >= 61s && refreshed.node().ttl() <= 600s && refreshed.node().expiration());
    state("the value stayed", refreshed.node().value() == "short");
    client.set(key("/ttl"), "long").value();
    const auto cleared = client.get(key("/ttl")).value();
    state("no TTL any more", !cleared.node().ttl() && !cleared.node().expiration());
}

// Gives the index of its last event.
std::uint64_t watch(const etcd::client& client)
{
    scenario("watch");
    const auto begin = client.set(key("/watch/begin"), "").value();
    client.set(key("/watch/a"), "1").value();
    client.update(key("/watch/a"), "2").value();
    client.set(key("/watch/a"), "3", etcd::set_options().prev_value("2")).value();
    client.create(key("/watch/b"), "").value();
    client.remove(key("/watch/a")).value();
    client.remove(key("/watch/b")).value();

    const auto watcher = client.watch(key("/watch"), etcd::watcher_options().recursive().after_index(begin.index())).value();
    std::uint64_t last = 0;
    bool is_ascending = true;
    for (int i = 0; i < 6; i++) {
        const auto event = watcher.next().value();
        print_response(event);
        is_ascending = is_ascending && event.node().modified_index() > last;
        last = event.node().modified_index();
    }
    state("each index is greater than the one before", is_ascending);
    return last;
}

void watch_with_a_deadline_and_stopped(const etcd::client& client, std::uint64_t index)
{
    scenario("watch with a deadline");
    const auto watcher = client.watch(key("/later"), etcd::watcher_options().after_index(index)).value();
    print_result(watcher.next(etcd::context::with_timeout(50ms)));
    client.set(key("/later"), "now").value();
    print_result(watcher.next());

    scenario("watch stopped");
    std::thread reader([&] { print_result(watcher.next()); });
    const auto stopped = watcher.stop(30s);
    reader.join();
    stopped.value();
    print_result(watcher.next());
}

void deadline()
{
    scenario("deadline");
    const silent_server server;
    const auto client = etcd::client::make(server.endpoint()).value();
    print_result(client.get("/a", {}, etcd::context::with_timeout(100ms)));
    const auto error = client.set("/a", "1", {}, etcd::context::with_timeout(100ms)).error();
    print_error(error);
    state("it is a deadline error", error.is_deadline());
    state("it is no cancellation", !error.is_canceled());
    state("one endpoint is listed", error.attempts().size() == 1);
}

void cancel()
{
    scenario("cancel");
    const silent_server server;
    const auto client = etcd::client::make(server.endpoint()).value();
    const auto context = etcd::context::with_cancel();
    std::thread canceller([&] {
        server.wait_for_connection();
        context.cancel();
    });
    const auto error = client.get("/a", {}, context).error();
    canceller.join();
    print_error(error);
    state("it is a cancellation", error.is_canceled());
    print_result(client.set("/a", "1", {}, context));
}

void no_endpoint_reachable()
{
    scenario("no endpoint reachable");
    const auto client = etcd::client::make("http://127.0.0.1:1,http://127.0.0.1:2").value();
    const auto error = client.set("/a", "1").error();
    print_error(error);
    const auto attempts = error.attempts();
    std::cout << "endpoints: " << attempts.size() << '\n';
    for (const auto& attempt : attempts) print_error(attempt);
    const auto is_nameless = [](const auto& attempt) { return attempt.endpoint().empty(); };
    state("each endpoint is named", std::none_of(attempts.begin(), attempts.end(), is_nameless));
}

void members(const etcd::client& client)
{
    scenario("members");
    const auto members = client.members_list().value();
    const auto leader = client.members_leader().value();
    state("there is a member", !members.empty());
    state("each has an id and a peer URL", std::all_of(members.begin(), members.end(), [](const auto& member) {
              return !member.id().empty() && !member.peer_urls().empty();
          }));
    state("the leader is one of them", std::any_of(members.begin(), members.end(), [&](const auto& member) {
              return member.id() == leader.front().id();
          }));
}

void server(const etcd::client& client)
{
    scenario("server");
    const auto version = client.version().value();
    state("the server's version has three numbers", has_three_numbers(version.server()));
    const auto endpoints = client.endpoints().value();
    state("the server is healthy", client.health_of(endpoints.front()).value());
}

void invalid_argument(const etcd::client& client)
{
    scenario("invalid argument");
    const auto climbing = client.get("/../members");
    print_result(climbing);
    const auto message = climbing.error().message();
    std::cout << "about: " << message.substr(0, message.find(':')) << '\n';
    const auto no_client = etcd::client::make("ftp://localhost:2379");
    print_error(no_client.error());
    print_result(client.set(key("/a"), "", etcd::set_options().ttl(-1s)));
}

void future(const etcd::client& client)
{
    scenario("future");
    const auto first = client.set_async(key("/future/1"), "one");
    const auto second = client.set_async(key("/future/2"), "two");
    print_result(first.await());
    print_result(second.await());

    const silent_server server;
    const auto never = etcd::client::make(server.endpoint()).value().get_async("/a");
    server.wait_for_connection();
    never.cancel();
    print_result(never.await());
}

void closed(const etcd::client& client)
{
    scenario("closed");
    client.close(30s).value();
    print_result(client.get(key("/set")));
}

} // namespace

int main(int count, char** arguments)
{
    const char* const endpoints = std::getenv("ETCD_ENDPOINTS");
    if (count != 2 || endpoints == nullptr) {
        std::cerr << "usage: ETCD_ENDPOINTS=URL[,URL...] " << arguments[0] << " PREFIX\n";
        return EXIT_FAILURE;
    }
    prefix = arguments[1];
    try {
        const auto client = etcd::client::make(endpoints).value();
        version();
        set_and_get(client);
        create_update_delete(client);
        values(client);
        missing_key(client);
        compare(client);
        create_in_order(client);
        directories(client);
        ttl(client);
        watch_with_a_deadline_and_stopped(client, watch(client));
        deadline();
        cancel();
        no_endpoint_reachable();
        members(client);
        server(client);
        invalid_argument(client);
        future(client);
        client.remove(prefix, etcd::delete_options().recursive()).value();
        closed(client);
        return EXIT_SUCCESS;
    } catch (const etcd::exception& exception) {
        std::cerr << exception.what() << '\n';
        return EXIT_FAILURE;
    }
}
