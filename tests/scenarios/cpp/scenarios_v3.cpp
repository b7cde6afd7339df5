// The scenarios of v3.md in C++. Run by scripts/check-scenarios, which compares the output with expected-v3.txt.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>

using namespace std::literals;

constexpr auto ttl = 600s;

static std::string in_quotes(std::string_view bytes)
{
    const char* const digits = "0123456789abcdef";
    std::string text = "\"";
    for (const char character : bytes) {
        const auto byte = static_cast<unsigned char>(character);
        if (byte >= 0x20 && byte <= 0x7e) text += character;
        else text += {'\\', 'x', digits[byte / 16], digits[byte % 16]};
    }
    return text + '"';
}

static void scenario(std::string_view name)
{
    std::cout << "== " << name << '\n';
}

static void state(std::string_view statement, bool is_true)
{
    std::cout << statement << (is_true ? ": yes\n" : ": no\n");
}

static void print(etcd::key_value entry)
{
    std::cout << in_quotes(entry.key()) << " = " << in_quotes(entry.value()) << ", version " << entry.version() << '\n';
}

static void print(etcd::kv_response_view response)
{
    std::cout << "count " << response.count() << (response.more() ? ", more\n" : "\n");
    for (const auto entry : response) print(entry);
}

static void print(const etcd::error& error)
{
    const char* const outcomes[] = {"not applied", "maybe applied", "applied"};
    std::cout << etcd::status_name(error.status());
    if (error.api_code() != etcd::api_code::none) std::cout << ' ' << static_cast<int>(error.api_code());
    std::cout << ", " << outcomes[static_cast<int>(error.outcome())] << '\n';
}

static void print(const etcd::result<etcd::kv_response>& result)
{
    if (result) print(etcd::kv_response_view(*result));
    else print(result.error());
}

static void print(const etcd::kv_events& batch)
{
    for (const auto event : batch) {
        if (event.type() == etcd::event_type::put) {
            std::cout << "put ";
            print(event);
        } else {
            std::cout << "delete " << in_quotes(event.key()) << '\n';
        }
    }
}

static void single_keys(etcd::kv_client kv)
{
    scenario("put and get");
    kv.put("a", "one").value();
    const auto put = kv.put("a", "two", etcd::kv_put_options().prev_kv()).value();
    print(put.front());
    const auto got = kv.get("a");
    print(got);
    state("the mod revision is that of the put", got->front().mod_revision() == put.revision());
    print(kv.get("missing"));

    scenario("bytes");
    kv.put("b\x00\xff"sv, "\x00\xc3\x28"sv).value();
    print(kv.get("b\x00\xff"sv));
}

static void ranges(etcd::kv_client kv)
{
    scenario("ranges");
    kv.put("r/1", "c").value();
    kv.put("r/2", "b").value();
    kv.put("r/3", "a").value();
    print(kv.get("r/", etcd::kv_get_options().prefix().limit(2)));
    print(kv.get("r/", etcd::kv_get_options().prefix().sort(etcd::kv_field::value)));
    print(kv.get("r/", etcd::kv_get_options().prefix().count_only()));
    print(kv.get("r/2", etcd::kv_get_options().range_end("r/3").keys_only()));

    scenario("scan");
    for (const auto& page : kv.scan("r/", etcd::kv_get_options().prefix(), 2).value()) {
        for (const auto entry : *page) print(entry);
    }

    scenario("delete");
    for (int i = 0; i < 2; i++) print(kv.remove("r/", etcd::kv_delete_options().prefix()));
}

static void conditions(etcd::kv_client kv)
{
    scenario("compare and swap");
    kv.put("cas", "one", etcd::kv_put_options().prev_revision(0)).value();
    const auto error = kv.put("cas", "two", etcd::kv_put_options().prev_revision(0)).error();
    print(error);
    print(error.kv());
    kv.put("cas", "two", etcd::kv_put_options().prev_revision(error.kv().mod_revision())).value();
    print(kv.get("cas"));

    scenario("transaction");
    const auto txn = etcd::txn().if_value("cas", etcd::compare::equal, "two").put("cas", "three").otherwise().get("cas");
    state("succeeded", kv.commit(txn).value().succeeded());
    const auto second = kv.commit(txn).value();
    state("succeeded", second.succeeded());
    print(second.parts()[0]);

    scenario("refusal");
    print(kv.get("a", etcd::kv_get_options().revision(std::int64_t{1} << 62)));
    print(kv.put("", "x"));
}

static void watches(const etcd::client& client)
{
    const auto kv = client.kv();
    scenario("watch");
    const auto revision = kv.put("w/0", "zero").value().revision();
    kv.put("w/1", "one").value();
    kv.put("w/1", "two").value();
    kv.remove("w/1").value();
    const auto watcher = kv.watch("w/", etcd::kv_watcher_options().prefix().after_revision(revision)).value();
    std::size_t seen = 0;
    for (const auto& batch : watcher) {
        print(*batch);
        if ((seen += batch->size()) >= 3) break;
    }
    print(watcher.next(etcd::context::with_timeout(50ms)).error());

    scenario("watch with state");
    for (const auto& batch : kv.watch("w/", etcd::kv_watcher_options().prefix().state()).value()) {
        state("it is the state", batch->is_state());
        print(*batch);
        if (!batch->is_state()) break;
        kv.put("w/2", "new").value();
    }

    scenario("mirror");
    const auto mirror = client.mirror("w/").value();
    mirror.wait(kv.put("w/3", "last").value().revision()).value();
    for (const auto entry : mirror.get("w/", etcd::kv_get_options().prefix()).value()) print(entry);
}

static void leases(const etcd::client& client)
{
    const auto kv = client.kv();
    scenario("lease");
    const auto lease = client.lease_grant(ttl).value().id;
    kv.put("leased", "x", etcd::kv_put_options().lease(lease)).value();
    const auto info = client.lease_get_with_keys(lease).value();
    std::cout << "granted " << info.granted_ttl() / 1s << " s, key " << in_quotes(info.keys().front()) << '\n';
    client.lease_revoke(lease).value();
    print(kv.get("leased"));
    print(client.lease_keep_alive(lease).error());

    scenario("session");
    const auto session = client.session(ttl).value();
    kv.put("owned", "x", etcd::kv_put_options().lease(session.lease())).value();
    state("the session is alive", session.is_held());
    session.close().value();
    state("the session is alive", session.is_held());
    print(kv.get("owned"));

    scenario("registration");
    const auto registration = client.register_key("service", "here", ttl).value();
    registration.wait().value();
    print(kv.get("service"));
    registration.close().value();
    print(kv.get("service"));
}

static void locks(const etcd::client& client)
{
    const auto kv = client.kv();
    scenario("lock");
    const auto first = client.lock("job", etcd::lock_options().value("first").ttl(ttl)).value();
    state("the lock is held", first.is_held());
    const auto holder = client.lock_holder("job").value();
    std::cout << "holder " << in_quotes(holder.front().value()) << '\n';
    print(client.try_lock("job", etcd::lock_options().ttl(ttl)).error());
    kv.put("fenced", "one", etcd::kv_put_options().lock(first)).value();
    first.unlock().value();
    state("nobody holds it", client.lock_holder("job").value().empty());

    scenario("lost lock");
    const auto second = client.lock("job", etcd::lock_options().ttl(ttl)).value();
    state("the revision has risen", second.revision() > first.revision());
    kv.remove(second.key()).value();
    second.context().wait_for(60s).value();
    state("the lock is held", second.is_held());
    print(kv.put("fenced", "two", etcd::kv_put_options().lock(second)));
    std::cout << etcd::status_name(second.unlock().error().status()) << '\n';
    print(kv.get("fenced"));
}

static void maintenance(const etcd::client& client)
{
    scenario("maintenance");
    state("the database has a size", client.maintenance_status().value().db_size() > 0);
    state("there is no alarm", client.maintenance_alarms().value().empty());
    state("the metrics have a counter", client.metrics().value().find(" counter") != std::string::npos);
}

int main(int count, char** arguments)
{
    const char* const endpoints = std::getenv("ETCD_ENDPOINTS");
    if (count != 2 || endpoints == nullptr) {
        std::cerr << "usage: ETCD_ENDPOINTS=URL[,URL...] " << arguments[0] << " PREFIX\n";
        return EXIT_FAILURE;
    }
    const auto client = etcd::client::make(etcd::config().add_endpoint(endpoints).key_namespace(arguments[1]).request_timeout(60s)).value();
    single_keys(client.kv());
    ranges(client.kv());
    conditions(client.kv());
    watches(client);
    leases(client);
    locks(client);
    maintenance(client);
    client.kv().remove("", etcd::kv_delete_options().from_key()).value();
    client.close().value();
    return EXIT_SUCCESS;
}
