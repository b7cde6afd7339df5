// Members, users and roles, endpoints, statistics and discovery, blocking and by futures.
#include "check.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <fstream>
#include <thread>

using namespace std::chrono_literals;
using namespace std::string_view_literals;

// Old etcd can drop a member change that directly follows another, so a write comes between them.
static const etcd::client& settled(const etcd::client& client)
{
    CHECK_SUCCESS(client.set("/administration/settled", ""), "a write between two changes");
    return client;
}

static void members_are_listed_and_changed(const etcd::client& client)
{
    const auto members = client.members_list();
    if (!CHECK_SUCCESS(members, "the members")) return;
    CHECK_EQUAL(1U, members->size(), "there is one");
    const etcd::member member = members->front();
    CHECK(!member.id().empty() && !member.name().empty(), "it has an id and a name");
    CHECK(!member.client_urls().empty() && member.peer_urls()[0].substr(0, 4) == "http", "and URLs");
    const auto leader = client.members_leader_async().await();
    CHECK(leader && (*leader)[0].id() == member.id(), "it is the leader");
    CHECK(client.members_leader() && client.members_list_async().await(), "by both forms");

    // A second member that never starts would take the only one its quorum, so what is asked for here is refused.
    const std::string peer(member.peer_urls()[0]);
    CHECK_FAILURE(etcd::status::members, client.members_add(peer), "a peer URL that exists cannot be added");
    CHECK_FAILURE(etcd::status::members, settled(client).members_add_async(peer).await(), "nor by a future");
    const auto removed = settled(client).members_remove("1234");
    CHECK_FAILURE(etcd::status::members, removed, "nor can a member be removed that there is not");
    CHECK(!removed.error().api_message().empty(), "as etcd says in words");
    CHECK_FAILURE(etcd::status::members, settled(client).members_remove_async("1234").await(), "nor by a future");
    CHECK_SUCCESS(settled(client).members_update(member.id(), etcd::strings::from(member.peer_urls())), "its own peer URLs can be set");
    CHECK_FAILURE(etcd::status::members, settled(client).members_update("1234", {"http://127.0.0.1:1"}), "nor changed");
    CHECK_FAILURE(etcd::status::members, settled(client).members_update_async("1234", {"http://127.0.0.1:1"}).await(),
                  "nor by a future");
}

static bool has(const etcd::strings& strings, std::string_view text)
{
    return std::find(strings.begin(), strings.end(), text) != strings.end();
}

static void users_and_roles_are_kept(const etcd::client& client)
{
    CHECK_SUCCESS(client.auth_role_add("reader"), "a role");
    CHECK_SUCCESS(client.auth_role_add_async("writer").await(), "another");
    CHECK_SUCCESS(client.auth_role_grant_kv("reader", {"/a", "/b/*"}, etcd::permission::read), "permissions");
    CHECK_SUCCESS(client.auth_role_grant_kv_async("reader", {"/c"}, etcd::permission::read_write).await(), "more");
    const auto reader = client.auth_role_get("reader");
    CHECK(reader && reader->read_prefixes.size() == 3 && has(reader->read_prefixes, "/b/*"), "what it reads");
    CHECK(reader && reader->write_prefixes.size() == 1 && reader->write_prefixes[0] == "/c", "what it writes");
    CHECK_SUCCESS(client.auth_role_revoke_kv("reader", {"/a"}, etcd::permission::read), "one is revoked");
    CHECK_SUCCESS(client.auth_role_revoke_kv_async("reader", {"/c"}, etcd::permission::write).await(), "another");
    const auto less = client.auth_role_get_async("reader").await();
    CHECK(less && less->read_prefixes.size() == 2 && less->write_prefixes.empty(), "and they are gone");
    CHECK(client.auth_role_list() && has(client.auth_role_list().value(), "writer"), "the roles");

    CHECK_SUCCESS(client.auth_user_add("bob", "secret"), "a user");
    CHECK_SUCCESS(client.auth_user_add_async("eve", "secret").await(), "another");
    CHECK_FAILURE(etcd::status::auth, client.auth_user_add("bob", "other"), "none twice");
    CHECK_SUCCESS(client.auth_user_change_password("bob", "new"), "a new password");
    CHECK_SUCCESS(client.auth_user_change_password_async("bob", "newer").await(), "another");
    CHECK_SUCCESS(client.auth_user_grant("bob", {"reader", "writer"}), "roles");
    CHECK_SUCCESS(client.auth_user_grant_async("eve", {"reader"}).await(), "one role");
    CHECK_SUCCESS(client.auth_user_revoke("bob", {"writer"}), "one is revoked");
    const auto roles = client.auth_user_get("bob");
    CHECK(roles && roles->size() == 1 && (*roles)[0] == "reader", "and one is left");
    CHECK_SUCCESS(client.auth_user_revoke_async("eve", {"reader"}).await(), "another is revoked");
    CHECK(client.auth_user_get_async("eve").await().value().empty(), "and none is left");
    CHECK(has(client.auth_user_list().value(), "bob") && has(client.auth_user_list_async().await().value(), "eve"),
          "the users");
    CHECK(has(client.auth_role_list_async().await().value(), "reader"), "the roles");

    CHECK_SUCCESS(client.auth_user_remove("bob"), "a user is removed");
    CHECK_SUCCESS(client.auth_user_remove_async("eve").await(), "another");
    CHECK(client.auth_user_get("bob").error().is_user_not_found(), "and is not found");
    CHECK_SUCCESS(client.auth_role_remove("reader"), "a role is removed");
    CHECK_SUCCESS(client.auth_role_remove_async("writer").await(), "another");
    CHECK(client.auth_role_get("reader").error().is_role_not_found(), "and is not found");
}

static void auth_is_enabled_and_disabled(const etcd::client& client)
{
    CHECK_SUCCESS(client.auth_user_add("root", "secret"), "the user root");
    const auto root = etcd::client::make(
        etcd::config().add_endpoint(check::endpoints()).protocol(client.protocol()).credentials("root", "secret"));
    for (const bool is_async : {false, true}) {
        CHECK_SUCCESS(is_async ? root->auth_enable_async().await() : root->auth_enable(), "auth is enabled");
        CHECK(client.auth_status().value() && client.auth_status_async().await().value(), "and says so");
        CHECK_FAILURE(etcd::status::auth, client.auth_disable(), "nobody else may disable it");
        const auto changing = check::client();
        CHECK(!changing.auth_user_list() && changing.set_credentials("root", "secret") && changing.auth_user_list(),
              "a client gets credentials");
        CHECK_SUCCESS(is_async ? root->auth_disable_async().await() : root->auth_disable(), "root disables it");
    }
    CHECK(!client.auth_status().value(), "it is off");
    CHECK_SUCCESS(client.auth_user_remove("root"), "root is removed");
}

static void endpoints_are_read_set_and_synced(const etcd::client&)
{
    const etcd::client client = check::client();
    CHECK(client.protocol() == etcd::protocol::automatic, "no call has found out yet");
    const auto before = client.endpoints();
    if (!CHECK_SUCCESS(before, "the endpoints")) return;
    const std::string own(before->front());
    CHECK_SUCCESS(client.set_endpoints({own, "http://127.0.0.1:1"}), "endpoints are set");
    CHECK_EQUAL(2U, client.endpoints().value().size(), "and read");
    CHECK_FAILURE(etcd::status::no_endpoints, client.set_endpoints({}), "none is refused");
    CHECK_FAILURE(etcd::status::invalid_argument, client.set_endpoints({"nonsense"}), "and so is what is no URL");
    CHECK_SUCCESS(client.sync(), "a sync");
    CHECK_SUCCESS(client.sync_async().await(), "one by a future");
    CHECK(has(client.endpoints().value(), own), "brings what is advertised");
    CHECK_FAILURE(etcd::status::deadline_exceeded, client.auto_sync(10s, etcd::context::with_timeout(50ms)),
                  "an auto-sync ends with its context");
    CHECK_SUCCESS(client.start_auto_sync(10s), "one in the background begins");
    CHECK_SUCCESS(client.stop_auto_sync(), "and ends");
    CHECK_SUCCESS(client.close(), "close");
    CHECK_SUCCESS(client.close(-1s), "closing twice is fine");
}

static void the_cluster_tells_how_it_is(const etcd::client& client)
{
    const auto version = client.version();
    CHECK(version && version->server().substr(0, 2) == "3." && !version->cluster().empty(), "its versions");
    CHECK(client.version_async().await().has_value(), "by a future");
    CHECK(client.health().value() && client.health_async().await().value(), "its health");
    const auto endpoints = client.endpoints();
    if (!CHECK_SUCCESS(endpoints, "the endpoints")) return;
    const std::string own(endpoints->front());
    CHECK(client.health_of(own).value() && client.health_of_async(own).await().value(), "that of one member");
    CHECK_FAILURE(etcd::status::connect, client.health_of("http://127.0.0.1:1"), "that of one which is not there");
    CHECK(client.stats("store").value().find("getsSuccess") != std::string::npos, "its statistics");
    CHECK(client.stats_async("self").await().value().find("leaderInfo") != std::string::npos, "by a future");
    CHECK_FAILURE(etcd::status::invalid_argument, client.stats("nonsense"), "of a kind that there is");
}

// A name server that knows one service: _etcd-client._tcp.example.org is at node.example.org:2379.
class name_server {
public:
    name_server()
    {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t length = sizeof address;
        if (bind(socket_, reinterpret_cast<sockaddr*>(&address), length) != 0 ||
            getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &length) != 0) {
            check::bail_out("no UDP socket is to be had");
        }
        address_ = address;
        thread_ = std::thread([this] { serve(); });
    }
    ~name_server()
    {
        // An empty datagram is the end.
        (void)sendto(socket_, "", 0, 0, reinterpret_cast<const sockaddr*>(&address_), sizeof address_);
        thread_.join();
        close(socket_);
    }
    name_server(const name_server&) = delete;
    name_server& operator=(const name_server&) = delete;

    std::string address() const { return "127.0.0.1:" + std::to_string(ntohs(address_.sin_port)); }

private:
    void serve() const
    {
        char packet[512];
        sockaddr_in from{};
        socklen_t length = sizeof from;
        for (;;) {
            const ssize_t size = recvfrom(socket_, packet, sizeof packet, 0, reinterpret_cast<sockaddr*>(&from), &length);
            if (size < 12) return;
            const std::string answer = answer_to(std::string_view(packet, static_cast<std::size_t>(size)));
            (void)sendto(socket_, answer.data(), answer.size(), 0, reinterpret_cast<const sockaddr*>(&from), length);
        }
    }

    static std::string answer_to(std::string_view query)
    {
        const auto name = "\x0c_etcd-client\x04_tcp\x07" "example\x03org\0"sv;
        const std::string_view question = query.substr(12, query.find('\0', 12) + 5 - 12);
        const bool is_known = question.substr(0, name.size()) == name;
        std::string answer(query.substr(0, 2));
        answer += is_known ? "\x84\x00\x00\x01\x00\x01\x00\x00\x00\x00"sv : "\x84\x03\x00\x01\x00\x00\x00\x00\x00\x00"sv;
        answer += question;
        // The question's name, SRV, IN, 60 seconds, 24 bytes: priority 1, weight 2, port 2379, target.
        if (is_known) answer += "\xc0\x0c\x00\x21\x00\x01\x00\x00\x00\x3c\x00\x18\x00\x01\x00\x02\x09\x4b\x04node\x07" "example\x03org\0"sv;
        return answer;
    }

    int socket_ = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    sockaddr_in address_{};
    std::thread thread_;
};

static void endpoints_are_found_by_dns()
{
    const name_server server;
    const auto found = etcd::discover_srv_at({server.address()}, "example.org");
    CHECK(found && found->size() == 1 && (*found)[0] == "http://node.example.org:2379", "the endpoints of a domain");
    CHECK_FAILURE(etcd::status::dns, etcd::discover_srv_at({server.address()}, "example.org", "other"),
                  "another service is not there");
    CHECK_FAILURE(etcd::status::canceled, [] {
        const auto context = etcd::context::with_cancel();
        context.cancel();
        return etcd::discover_srv("example.org", {}, context);
    }(), "the context counts");
}

static void tls_settings_are_checked()
{
    const auto missing = etcd::client::make(etcd::config().add_endpoint("https://127.0.0.1:1").add_ca_file("/does/not/exist.pem"));
    CHECK_FAILURE(etcd::status::tls, missing, "a CA file that there is not");
    CHECK(missing.error().message().find("/does/not/exist.pem") != std::string_view::npos, "is named");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config().add_ca_pem("nonsense")),
                  "a text that is no certificate");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config().client_cert_pem("a", "b")), "nor these");
    CHECK_FAILURE(etcd::status::tls, etcd::client::make(etcd::config().client_cert_files("/does/not", "/exist")),
                  "certificate and key");
    CHECK_FAILURE(etcd::status::tls, etcd::client::make(etcd::config().client_cert_file("/does/not")), "both in one");
    CHECK_SUCCESS(etcd::client::make(etcd::config().client_cert_file("/does/not").no_client_cert()), "none again");
    CHECK_SUCCESS(etcd::client::make(etcd::config().protocol(etcd::protocol::v3)), "v3 alone");
}

static void every_other_setting_is_taken(const etcd::client&)
{
    const auto client = etcd::client::make(etcd::config()
                                               .add_endpoint(check::endpoints())
                                               .request_timeout(10s)
                                               .header_timeout(5s)
                                               .connect_timeout(5s)
                                               .selection_mode(etcd::selection_mode::leader)
                                               .max_redirects(1)
                                               .max_response_bytes(1 << 20)
                                               .keys_prefix("/v2/keys/cpp-test-prefix")
                                               .v3_root("/cpp-test-root")
                                               .proxy("http://127.0.0.1:1")
                                               .no_proxy()
                                               .protocol(etcd::protocol::v2)
                                               .system_roots()
                                               .server_name("localhost")
                                               .insecure_skip_verify(false)
                                               .quorum_reads()
                                               .refuse_isolated()
                                               .new_keys_as_set(false)
                                               .resend_sets(false));
    if (!CHECK_SUCCESS(client, "a client with every setting")) return;
    const auto set = client->set("/a", "b");
    CHECK(set && set->node().key() == "/cpp-test-prefix/a", "its keys have the prefix");
    CHECK_SUCCESS(client->get("/a"), "it reads");
    CHECK_SUCCESS(client->remove("/a"), "and removes");
}

int main()
{
    const etcd::client client = check::client();
    members_are_listed_and_changed(client);
    users_and_roles_are_kept(client);
    auth_is_enabled_and_disabled(client);
    endpoints_are_read_set_and_synced(client);
    the_cluster_tells_how_it_is(client);
    endpoints_are_found_by_dns();
    tls_settings_are_checked();
    every_other_setting_is_taken(client);
    (void)client.close();
    return check::done();
}
