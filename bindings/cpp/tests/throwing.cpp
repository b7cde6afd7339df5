// value() throws what went wrong, and nothing leaks on the way: run under the address sanitizer.
#include "check.hpp"

#include <new>
#include <vector>

using namespace std::chrono_literals;

// What `function` throws; an error of status ok when it throws nothing.
template <class Function>
static etcd::error thrown_by(Function&& function)
{
    try {
        function();
    } catch (const etcd::exception& exception) {
        return exception.error();
    }
    return {};
}

static void an_exception_carries_the_whole_error(const etcd::client& client)
{
    const std::string key = check::key("throwing");
    (void)client.set(key, "one").value();
    try {
        (void)client.set(key, "two", etcd::set_options().prev_value("zero")).value();
        CHECK(false, "a failed comparison throws");
    } catch (const std::runtime_error& caught) {
        CHECK_EQUAL("etcd_keys_set: ", std::string(caught.what()).substr(0, 15), "what() begins with the call");
        CHECK(std::string(caught.what()).find("[zero != one]") != std::string::npos, "and has etcd's cause");
        const auto* const exception = dynamic_cast<const etcd::exception*>(&caught);
        if (!CHECK(exception != nullptr, "it is an etcd::exception")) return;
        CHECK_EQUAL(etcd::status::api, exception->error().status(), "the status");
        CHECK_EQUAL(etcd::api_code::compare_failed, exception->error().api_code(), "etcd's code");
        CHECK_EQUAL("[zero != one]", exception->error().api_cause(), "etcd's cause");
        CHECK(exception->error().api_index() > 0, "etcd's index");
        CHECK_EQUAL(etcd::outcome::not_applied, exception->error().outcome(), "whether the write happened");
    }
}

static void an_exception_outlives_what_threw_it()
{
    const etcd::error error = thrown_by([] {
        const auto client = etcd::client::make(etcd::config().add_endpoint("http://127.0.0.1:1,http://127.0.0.1:2").no_proxy()).value();
        const auto result = client.get("/a");
        (void)result.value();
    });
    CHECK_EQUAL(etcd::status::cluster, error.status(), "a client without endpoints that answer");
    CHECK_EQUAL(2U, error.attempts().size(), "each endpoint's outcome is there");
    CHECK(error.attempts().front().message().find("127.0.0.1") != std::string_view::npos, "with its text");
}

static void every_form_of_the_value_throws(const etcd::client& client)
{
    auto result = client.get(check::key("missing"));
    CHECK(thrown_by([&] { (void)result.value(); }).is_key_not_found(), "value()");
    CHECK(thrown_by([&] { (void)std::as_const(result).value(); }).is_key_not_found(), "value() of a constant");
    CHECK(thrown_by([&] { (void)*result; }).is_key_not_found(), "*");
    CHECK(thrown_by([&] { (void)result->index(); }).is_key_not_found(), "->");
    CHECK(thrown_by([&] { (void)std::move(result).value(); }).is_key_not_found(), "value() of what is moved");
    CHECK(result.error().is_key_not_found() && !result.error().message().empty(), "and the result still has its error");
    CHECK_EQUAL(etcd::status::ok, thrown_by([&] { client.sync().value(); }).status(),
                "a success without a value throws nothing");
    CHECK(thrown_by([&] { client.auth_user_remove("nobody").value(); }).is_user_not_found(), "a failure without one does");
}

static void a_value_outlives_its_result(const etcd::client& client)
{
    std::size_t all = 0;
    for (const std::string_view endpoint : client.endpoints().value()) all += endpoint.size();
    CHECK(all > 0, "a range-for over the value of a call without a name");
    for (const auto& member : client.members_list().value()) CHECK(!member.id().empty(), "another one");
}

static void an_exception_in_the_middle_frees_everything(const etcd::client& client)
{
    std::vector<etcd::response> responses;
    CHECK(thrown_by([&] {
              etcd::queue queue;
              auto watcher = client.watch(check::key("watched")).value();
              watcher.start(queue, [kept = std::string(100, 'x')](const etcd::watch_event&) { (void)kept; }).value();
              auto future = client.get_async(check::key("throwing"));
              future.on_ready(queue, [kept = std::string(100, 'x')](etcd::result<etcd::response>) { (void)kept; }).value();
              const auto context = etcd::context::with_timeout(1h);
              responses.push_back(client.get(check::key("throwing"), {}, context).value());
              responses.push_back(client.get(check::key("missing"), {}, context).value());
          }).is_key_not_found(),
          "what was made before an exception");
    CHECK_EQUAL(1U, responses.size(), "and what was kept stays");
}

int main()
{
    const etcd::client client = check::client();
    an_exception_carries_the_whole_error(client);
    an_exception_outlives_what_threw_it();
    every_form_of_the_value_throws(client);
    a_value_outlives_its_result(client);
    an_exception_in_the_middle_frees_everything(client);
    (void)client.remove(check::key(""), etcd::delete_options().recursive());
    (void)client.close();
    return check::done();
}
