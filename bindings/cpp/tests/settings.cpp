// Settings by name, their descriptions, and the reasons for refusals.
#include "check.hpp"

#include <fstream>
#include <map>
#include <vector>

using namespace std::chrono_literals;

static bool has(std::string_view text, const std::string& part)
{
    return text.find(part) != std::string_view::npos;
}

static std::string reason_of(const etcd::config& config)
{
    const auto client = etcd::client::make(config);
    return client ? "" : std::string(client.error().message());
}

static std::string text_of(const std::string& path)
{
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    return text.str();
}

static void every_row_takes_a_good_value_and_refuses_a_bad_one(const std::string& cert, const std::string& key)
{
    const std::map<std::string, std::string> made{
        {"ca_file", cert}, {"cert_file", cert}, {"key_file", key},
        {"ca_pem", text_of(cert)}, {"cert_pem", text_of(cert)}, {"key_pem", text_of(key)},
        {"NUL", std::string("a\0b", 3)}, {"LONG", std::string(70000, 'x')},
    };
    const std::string source = __FILE__;
    std::ifstream rows(source.substr(0, source.rfind('/') + 1) + "../../settings.tsv");
    std::vector<std::string> names;
    for (std::string row; std::getline(rows, row);) {
        if (row.front() == '#') continue;
        std::istringstream columns(row);
        std::string name, kind, good, bad, line;
        for (std::string* column : {&name, &kind, &good, &bad, &line}) std::getline(columns, *column, '\t');
        names.push_back(name);
        const auto with = [&](const std::string& value) {
            etcd::config config;
            config.set("username", "app");
            for (const std::string half : {"cert", "key"}) {
                const std::string other = half + (kind == "Pem" ? "_pem" : "_file");
                config.set(other, made.at(other));
            }
            return std::move(config).set(name, value);
        };
        const etcd::config fine = with(made.count(name) != 0 ? made.at(name) : good);
        CHECK_EQUAL("", reason_of(fine), name + " takes a good value");
        if (line != "-") CHECK(has(fine.describe().value(), line + "\n"), "which is described");
        const std::string reason = reason_of(with(made.count(bad) != 0 ? made.at(bad) : bad));
        CHECK(has(reason, name.substr(0, name.rfind("_pem"))), "a bad one is refused by name");
    }
    const auto listed = etcd::config::names().value();
    CHECK(names == std::vector<std::string>(listed.begin(), listed.end()), "these are all names");
}

static void methods_give_reasons()
{
    const auto config = etcd::config().request_timeout(1500ms).resend_sets(false).max_redirects(3).key_namespace("a/");
    for (const char* line : {"request_timeout = 1500ms", "resend_sets = false", "max_redirects = 3", "namespace = a/"}) {
        CHECK(has(config.describe().value(), line), line);
    }
    const auto balanced = etcd::config().selection_mode(etcd::selection_mode::balanced);
    CHECK(has(balanced.describe().value(), "selection = balanced"), "an enumeration reaches the library");
    CHECK(has(reason_of(etcd::config().receipts({})), "is empty"), "receipts need a prefix");
    CHECK(has(reason_of(etcd::config().token("a\n")), "token"), "a refused token is named");
    CHECK(has(reason_of(etcd::config().max_mirror_age(1s)), "from 5s to 1h"), "a range is named");
    CHECK(has(reason_of(etcd::config().credentials("a:b", "c")), "colon"), "and a colon in a user name");
    CHECK(has(reason_of(etcd::config().add_endpoint("a:1 b:2")), "commas"), "and a list without commas");
    CHECK(has(reason_of(etcd::config().add_ca_pem("")), "is empty"), "and an empty text for a single setting");
    CHECK(has(reason_of(etcd::config().set("timeout_request", "1s").token("a b")), "no setting"), "the first refusal counts");
}

// It changes the environment, so it runs before the library has threads.
static void the_environment_fills_the_rest()
{
    setenv("ETCDCTL_COMMAND_TIMEOUT", "7s", 1);
    setenv("ETCDCTL_DIAL_TIMEOUT", "8s", 1);
    const std::string described = etcd::config().request_timeout(2s).fill_from_env().describe().value();
    unsetenv("ETCDCTL_COMMAND_TIMEOUT");
    unsetenv("ETCDCTL_DIAL_TIMEOUT");
    CHECK(has(described, "request_timeout = 2s") && has(described, "connect_timeout = 8s"), "a setting wins over its variable");
}

static void a_running_client_takes_a_token()
{
    const auto client = check::client();
    CHECK_SUCCESS(client.set_header("authorization", "Bearer a"), "set_header");
    CHECK_FAILURE(etcd::status::invalid_argument, client.set_token("a.b.c"), "that header excludes a token");
    CHECK_SUCCESS(client.set_header("authorization", {}), "until an empty value removes it");
    CHECK_FAILURE(etcd::status::invalid_argument, client.set_token("Bearer a.b.c"), "a token is one word");
    CHECK_SUCCESS(client.set_token("a.b.c"), "set_token");
    client.close().value();
}

static void every_row_is_checked_with_real_files()
{
    std::string folder = "/tmp/etcd-settings.XXXXXX";
    if (mkdtemp(folder.data()) == nullptr) check::bail_out("no temporary folder");
    const std::string cert = folder + "/cert.pem", key = folder + "/key.pem";
    const std::string request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test 2>/dev/null";
    // NOLINTNEXTLINE(bugprone-command-processor,cert-env33-c): the command is this test's own.
    if (std::system((request + " -out " + cert + " -keyout " + key).c_str()) != 0) check::bail_out("openssl made no certificate");
    every_row_takes_a_good_value_and_refuses_a_bad_one(cert, key);
    for (const std::string& path : {cert, key, folder}) CHECK_EQUAL(0, std::remove(path.c_str()), "a file of the test is removed");
}

static void log_levels_have_names()
{
    std::ostringstream levels;
    levels << etcd::log_level::error << ' ' << etcd::log_level::warn << ' ' << etcd::log_level::info << ' ' << etcd::log_level::debug;
    CHECK_EQUAL("ERROR WARN INFO DEBUG", levels.str(), "log levels are printed by name");
}

int main()
{
    for (const auto test : {
             the_environment_fills_the_rest,
             every_row_is_checked_with_real_files,
             methods_give_reasons,
             a_running_client_takes_a_token,
             log_levels_have_names,
         }) {
        test();
    }
    return check::done();
}
