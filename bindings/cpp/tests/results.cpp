// Results, errors, durations and settings, without a server.
#include "check.hpp"

#include <sys/wait.h>

#include <cerrno>
#include <limits>
#include <vector>

using namespace std::chrono_literals;
using namespace std::string_view_literals;

// What the types promise to the compiler.
static_assert(std::is_nothrow_move_constructible_v<etcd::client> && !std::is_copy_constructible_v<etcd::client>);
static_assert(std::is_nothrow_move_constructible_v<etcd::config> && !std::is_copy_constructible_v<etcd::config>);
static_assert(std::is_nothrow_move_constructible_v<etcd::context> && !std::is_copy_constructible_v<etcd::context>);
static_assert(std::is_nothrow_move_constructible_v<etcd::response> && !std::is_copy_constructible_v<etcd::response>);
static_assert(std::is_nothrow_move_constructible_v<etcd::watcher> && !std::is_copy_constructible_v<etcd::watcher>);
static_assert(std::is_nothrow_move_constructible_v<etcd::queue> && !std::is_copy_constructible_v<etcd::queue>);
static_assert(std::is_nothrow_move_constructible_v<etcd::members> && !std::is_copy_constructible_v<etcd::members>);
static_assert(std::is_nothrow_move_constructible_v<etcd::strings> && !std::is_copy_constructible_v<etcd::strings>);
static_assert(std::is_nothrow_move_constructible_v<etcd::role> && !std::is_copy_constructible_v<etcd::role>);
static_assert(std::is_nothrow_move_constructible_v<etcd::set_options> && !std::is_copy_constructible_v<etcd::set_options>);
static_assert(std::is_nothrow_move_constructible_v<etcd::future<void>> && !std::is_copy_constructible_v<etcd::future<void>>);
static_assert(std::is_nothrow_copy_constructible_v<etcd::error>);
static_assert(std::is_nothrow_move_constructible_v<etcd::result<etcd::response>>);
static_assert(!std::is_convertible_v<etcd::result<void>, bool>, "only an explicit question is answered");

static void a_result_has_a_value_or_an_error()
{
    etcd::result<std::string> good(std::string("text"));
    CHECK(good.has_value() && bool(good), "a success is true");
    CHECK_EQUAL("text", good.value(), "it has a value");
    CHECK_EQUAL(4U, good->size(), "which -> reaches");
    CHECK_EQUAL(etcd::status::ok, good.error().status(), "and an error that says ok");
    const std::string taken = std::move(good).value();
    CHECK_EQUAL("text", taken, "which can be moved out");

    const etcd::result<std::string> bad(etcd::error(ETCD_ERR_CLOSED, nullptr, "etcd_keys_get"));
    CHECK(!bad.has_value() && !bad, "a failure is false");
    CHECK_EQUAL(etcd::status::closed, bad.error().status(), "it has a status");
    CHECK_EQUAL("etcd_keys_get", bad.error().call(), "and the call that failed");
    CHECK_EQUAL(etcd::status_text(etcd::status::closed), bad.error().message(),
                "without an object its text is that of the status");
    CHECK_EQUAL("otherwise", bad.value_or("otherwise"), "value_or gives something else");

    CHECK(etcd::result<void>().has_value(), "nothing is a value too");
}

static void results_are_chained()
{
    using number = etcd::result<int>;
    using owned = std::unique_ptr<int>;
    const etcd::error closed(ETCD_ERR_CLOSED, nullptr);
    const auto twice = [](int value) { return number(2 * value); };
    const auto recover = [](const etcd::error& error) { return number(error.status() == etcd::status::closed ? 7 : 0); };
    const number good(1), bad(closed);
    CHECK_EQUAL(2, good.and_then(twice).or_else(recover).value(), "and_then passes a value on");
    CHECK_EQUAL(7, bad.and_then(twice).or_else(recover).value(), "and an error, which or_else gets");
    CHECK(good.or_else(recover).value() == 1 && bad.or_else(recover).value() == 7, "also of a constant");
    CHECK_EQUAL("1", good.transform([](int value) { return std::to_string(value); }).value(), "transform changes the type");
    CHECK_FAILURE(etcd::status::closed, bad.transform([](int) { std::abort(); }), "and skips the function after an error");
    CHECK(number(1).transform([](int value) { return value == 1; }).value(), "a bool is a value");

    etcd::result<owned> kept(std::make_unique<int>(3));
    CHECK_SUCCESS(kept.transform([](owned& value) { ++*value; }), "a variable lends its value");
    CHECK_EQUAL(4, std::move(kept).and_then([](owned value) { return number(*value); }).value(), "and a temporary moves it");

    const etcd::result<void> done, failed(closed);
    CHECK_EQUAL(5, done.and_then([] { return number(5); }).value(), "a result without a value is chained too");
    CHECK_FAILURE(etcd::status::closed, failed.transform([] { return 5; }), "with its error");
    CHECK_SUCCESS(failed.or_else([](const etcd::error&) { return etcd::result<void>(); }), "which or_else may forgive");
}

static void errors_are_printed_and_have_a_code()
{
    const etcd::error error(ETCD_ERR_DEADLINE_EXCEEDED, nullptr, "etcd_kv_get");
    const std::string message(error.message());
    std::ostringstream text;
    text << error << '|' << etcd::error_view(error);
    CHECK_EQUAL(message + '|' + message, text.str(), "an error and its view print their message");

    const std::error_code code = error.status();
    CHECK(code == error.code() && code == etcd::status::deadline_exceeded && code != etcd::status::canceled, "a status is a code");
    CHECK(code == std::errc::timed_out && code != std::errc::operation_canceled, "with the standard's condition");
    CHECK(code.message() == message && code.category().name() == "etcd"sv, "a message and a category");
    CHECK(!etcd::error().code(), "no error is no code");
}

static void a_null_endpoint_is_an_error()
{
    char* const unset = std::getenv("A_VARIABLE_THAT_NOBODY_SETS");
    for (const auto& error : {etcd::client::make(unset).error(), etcd::client::make(etcd::config().add_endpoint(unset)).error()}) {
        CHECK_EQUAL(etcd::status::invalid_argument, error.status(), "an unset variable makes no client");
        CHECK_EQUAL("endpoints: is NULL", error.message().substr(0, 18), "and the message says why");
    }
    struct both_kinds_of_text {
        operator const char*() const { return nullptr; }
        operator std::string_view() const { return "http://127.0.0.1:1"; }
    };
    CHECK_SUCCESS(etcd::client::make(both_kinds_of_text()), "a class that also converts to a pointer is still a view");
}

#if !defined(__cpp_exceptions)
// It forks, so it runs before the library has threads.
static void value_says_why_it_terminates()
{
    int ends[2];
    if (pipe(ends) != 0) check::bail_out("no pipe");
    const pid_t child = fork();
    if (child == 0) {
        dup2(ends[1], STDERR_FILENO);
        std::set_terminate([] { std::_Exit(42); }); // leaves no core file
        (void)etcd::client::make("ftp://a").value();
        std::_Exit(EXIT_SUCCESS);
    }
    close(ends[1]);
    std::string printed;
    for (char next = 0; read(ends[0], &next, 1) == 1;) printed += next;
    close(ends[0]);
    int status = 0;
    CHECK(waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 42, "value() of an error terminates");
    CHECK(printed.find("'ftp://a': the scheme must be") != std::string::npos, "after it has printed the message");
}
#endif

static void errors_are_copied_and_share_what_they_know()
{
    auto made = etcd::client::make(etcd::config().add_endpoint("http://127.0.0.1:1,http://127.0.0.1:2").no_proxy());
    if (!CHECK_SUCCESS(made, "a client of two endpoints where nobody listens")) return;
    etcd::error copy;
    {
        const auto answer = made->get("/a");
        CHECK_FAILURE(etcd::status::cluster, answer, "a get fails");
        copy = answer.error();
    }
    etcd::error moved = made->get("/b").error();
    const std::string text(moved.message());
    (void)etcd::error(std::move(moved));
    CHECK_EQUAL(text, moved.message(), "what was moved from still knows its text");
    CHECK(copy.is_cluster() && !copy.is_canceled() && !copy.is_deadline() && !copy.is_key_not_found(),
          "its kind is that of a cluster error");
    CHECK_EQUAL(2U, copy.attempts().size(), "both endpoints were tried");
    for (const auto& attempt : copy.attempts()) {
        CHECK_EQUAL(etcd::status::connect, attempt.status(), "none could be reached");
        CHECK_EQUAL(ECONNREFUSED, attempt.system_code(), "and the system says why");
        CHECK_EQUAL("http://127.0.0.1:", attempt.endpoint().substr(0, 17), "each attempt has its endpoint");
        CHECK(!attempt.message().empty(), "and its message");
    }
    CHECK(copy.detail().find("error #1") != std::string_view::npos, "the detail has a line for each");
    CHECK_EQUAL(etcd::outcome::not_applied, copy.outcome(), "a read writes nothing");
    CHECK_EQUAL(etcd::api_code::none, copy.api_code(), "etcd said nothing");

    const auto write = made->create("/a", "b");
    CHECK_EQUAL(etcd::outcome::not_applied, write.error().outcome(), "a write that nobody got was not applied");
}

static void what_is_refused_is_told_by_the_call_that_uses_it()
{
    const auto bad_url = etcd::client::make(etcd::config().request_timeout(1s).add_endpoint("ftp://a").header_timeout(-1s));
    CHECK_FAILURE(etcd::status::invalid_argument, bad_url, "a client with a bad endpoint");
    CHECK_EQUAL("etcd_config_add_endpoint", bad_url.error().call(), "the first setting that was refused is named");
    CHECK(bad_url.error().message().find("'ftp://a': the scheme must be") != std::string_view::npos, "with the reason");
    const auto bad_proxy = etcd::client::make(etcd::config().add_endpoint("http://127.0.0.1:1").proxy("socks5://bob:hush@proxy:1"));
    CHECK_FAILURE(etcd::status::invalid_argument, bad_proxy, "a client past its proxy");
    CHECK(bad_proxy.error().message().find("proxy: ") == 0, "the setting is named");
    CHECK(bad_proxy.error().message().find("hush") == std::string_view::npos, "without the password");

    const auto client = etcd::client::make("http://127.0.0.1:1").value_or(etcd::client(nullptr));
    const auto bad_ttl = client.set("/a", "b", etcd::set_options().ttl(0s));
    CHECK_FAILURE(etcd::status::invalid_argument, bad_ttl, "a set with a TTL of 0");
    CHECK_EQUAL("etcd_set_options_set_ttl_ms", bad_ttl.error().call(), "the option is named");
    CHECK_EQUAL(etcd::outcome::not_applied, bad_ttl.error().outcome(), "and nothing was sent");
    CHECK_FAILURE(etcd::status::invalid_argument, client.set_async("/a", "b", etcd::set_options().ttl(0s)).take(),
                  "the same by a future");
    CHECK_FAILURE(etcd::status::invalid_argument, client.auth_user_grant("bob", {"admin", "\xff"}), "a role that is not UTF-8");

    etcd::config moved;
    const etcd::config to(std::move(moved));
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(moved),
                  "a config that was moved away is not one of defaults");
    auto condition = etcd::set_options().prev_exist(etcd::prev_exist::exist);
    const auto taken(std::move(condition));
    CHECK_FAILURE(etcd::status::invalid_argument, client.set("/a", "b", condition),
                  "nor do options that were moved away set without a condition");
    CHECK_FAILURE(etcd::status::cluster, client.set("/a", "b", taken), "those that they were moved into are used");
    condition = etcd::set_options();
    CHECK_FAILURE(etcd::status::cluster, client.set("/a", "b", condition), "and new ones can take their place");
}

static void a_nul_in_a_text_is_refused_and_does_not_end_it()
{
    const auto client = etcd::client::make("http://127.0.0.1:1").value_or(etcd::client(nullptr));
    const auto got = client.get("/a\0b"sv);
    CHECK_FAILURE(etcd::status::invalid_argument, got, "a key");
    CHECK_EQUAL("key: it holds a NUL, which cannot be passed on", got.error().message(), "its message says what is wrong");
    CHECK_FAILURE(etcd::status::invalid_argument, client.get_async("/a\0b"sv).await(), "a key of an asynchronous call");
    CHECK_FAILURE(etcd::status::invalid_argument, client.watch("/a\0b"sv), "a watcher's key");
    CHECK_FAILURE(etcd::status::invalid_argument, client.auth_user_add("bob", "pass\0word"sv), "a password");
    CHECK_FAILURE(etcd::status::invalid_argument, client.set_endpoints({"http://a\0b"sv}), "a string of a list");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config().credentials("bob", "pass\0word"sv)),
                  "a setting");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::discover_srv("a\0b"sv), "a domain");
}

static void durations_are_rounded_up()
{
    const auto milliseconds = [](etcd::duration duration) { return duration.milliseconds(); };
    CHECK_EQUAL(1500, milliseconds(1500ms), "milliseconds stay");
    CHECK_EQUAL(7200000, milliseconds(2h), "hours become milliseconds");
    CHECK_EQUAL(1, milliseconds(1ns), "a nanosecond is not nothing");
    CHECK_EQUAL(2, milliseconds(1001us), "nor is what is more than a millisecond");
    CHECK_EQUAL(-1, milliseconds(-1ns), "and before now is before now");
    CHECK_EQUAL(0, milliseconds(0s), "0 is 0");
    CHECK_EQUAL(2500, milliseconds(std::chrono::duration<double>(2.5)), "fractions are fine");
    CHECK_EQUAL(std::int64_t{1} << 61, milliseconds(std::chrono::hours::max()), "what is too long is cut off");
    CHECK_EQUAL(-(std::int64_t{1} << 61), milliseconds(std::chrono::hours::min()), "on both sides");
    CHECK_EQUAL(std::int64_t{1} << 61, milliseconds(std::chrono::duration<double>(std::numeric_limits<double>::infinity())),
                "infinity too");

    CHECK_EQUAL(etcd::status::ok, etcd::context().status(), "no context goes on");
    CHECK_EQUAL(etcd::status::ok, etcd::context::with_timeout(std::chrono::hours::max()).status(),
                "and so does a very long one");
    CHECK_EQUAL(etcd::status::deadline_exceeded, etcd::context::with_timeout(0s).status(), "0 has ended");
    CHECK_EQUAL(etcd::status::deadline_exceeded, etcd::context::with_deadline(std::chrono::system_clock::now() - 1s).status(),
                "the past has ended");
    CHECK_EQUAL(etcd::status::deadline_exceeded, etcd::context::with_deadline(std::chrono::system_clock::time_point::min()).status(),
                "the farthest past too");
    CHECK_EQUAL(etcd::status::ok, etcd::context::with_deadline(std::chrono::system_clock::time_point::max()).status(),
                "the farthest future has not");
    CHECK_EQUAL(etcd::status::ok, etcd::context::with_deadline(std::chrono::steady_clock::now() + 1h).status(),
                "the future has not");
}

static void a_context_ends_its_children()
{
    const auto parent = etcd::context::with_cancel();
    const auto child = etcd::context::with_cancel(parent);
    const auto timed = etcd::context::with_timeout(1h, parent);
    const auto dated = etcd::context::with_deadline(std::chrono::steady_clock::now() + 1h, timed);
    CHECK_EQUAL(etcd::status::ok, dated.status(), "a grandchild goes on");
    parent.cancel();
    CHECK_EQUAL(etcd::status::canceled, child.status(), "the child is cancelled");
    CHECK_EQUAL(etcd::status::canceled, dated.status(), "and so is the grandchild");

    const auto client = etcd::client::make("http://127.0.0.1:1").value_or(etcd::client(nullptr));
    const auto answer = client.set("/a", "b", {}, parent);
    CHECK_FAILURE(etcd::status::canceled, answer, "a call with it is not begun");
    CHECK(answer.error().is_canceled(), "and its error is of that kind");
}

static void lists_are_made_and_read()
{
    const std::vector<std::string> texts{"b", "", "a"};
    const auto list = etcd::strings::from(texts);
    CHECK_EQUAL(3U, list.size(), "a list of a range");
    CHECK(std::equal(list.begin(), list.end(), texts.begin()), "has its strings");
    CHECK_EQUAL("b", list[0], "by their index too");
    CHECK(etcd::strings().empty(), "a new list is empty");
    CHECK_EQUAL(2U, etcd::strings({"a", "b"}).size(), "two literals are two strings");
}

static void what_was_moved_away_fails_and_does_not_crash()
{
    auto made = etcd::client::make();
    etcd::client first = std::move(made).value();
    const etcd::client second(std::move(first));
    CHECK_FAILURE(etcd::status::invalid_argument, first.get("/a"), "a call of a client that is gone");
    CHECK_FAILURE(etcd::status::invalid_argument, first.get_async("/a").await(), "an asynchronous one");
    CHECK(second.get() != nullptr, "the other one has it");

    etcd::response none(nullptr);
    CHECK(!none.node() && none.node().key().empty() && none.node().children().empty(), "a response that is none has nothing");
    CHECK(!none.node().ttl() && !none.node().expiration(), "no TTL either");
}

static void the_c_object_can_be_had_and_given()
{
    etcd::config config;
    config.add_endpoint("http://127.0.0.1:1");
    etcd_config* const c_config = config.release();
    CHECK(config.get() == nullptr, "what was released is not ours any more");
    const etcd::config again(c_config);
    const auto client = etcd::client::make(again).value_or(etcd::client(nullptr));
    const auto endpoints = client.endpoints();
    CHECK(endpoints && (*endpoints)[0] == "http://127.0.0.1:1", "what C had is taken over as it was");
    CHECK_EQUAL(ETCD_OK, etcd_context_status(etcd::context::with_cancel().get()), "C's functions take what get() gives");
}

static void the_library_tells_what_it_is()
{
    CHECK_EQUAL("ETCD_ERR_CLUSTER", etcd::status_name(etcd::status::cluster), "a status has a name");
    CHECK_EQUAL("ETCD_ERR_UNKNOWN", etcd::status_name(etcd::status(12345)), "one of a later library too");
    CHECK_EQUAL(ETCD_CLIENT_VERSION, etcd::library_version(), "the version");
    CHECK_EQUAL(std::uint32_t{ETCD_CLIENT_VERSION_NUMBER}, etcd::library_version_number(), "its number");
    CHECK(etcd::library_build_info().find(ETCD_CLIENT_VERSION) != std::string_view::npos, "how it was built");
}

int main()
{
#if !defined(__cpp_exceptions)
    value_says_why_it_terminates();
#endif
    a_result_has_a_value_or_an_error();
    results_are_chained();
    errors_are_printed_and_have_a_code();
    a_null_endpoint_is_an_error();
    errors_are_copied_and_share_what_they_know();
    what_is_refused_is_told_by_the_call_that_uses_it();
    a_nul_in_a_text_is_refused_and_does_not_end_it();
    durations_are_rounded_up();
    a_context_ends_its_children();
    lists_are_made_and_read();
    what_was_moved_away_fails_and_does_not_crash();
    the_c_object_can_be_had_and_given();
    the_library_tells_what_it_is();
    return check::done();
}
