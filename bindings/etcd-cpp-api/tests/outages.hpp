// The programs of programs.hpp through outages and an exit. Each outage is a test, in which all programs share one etcd.
#pragma once

#include "programs.hpp"

#include <fstream>
#include <iterator>
#include <sstream>

namespace outages {

enum Outage { brief, beyond_the_ttl, compaction, expiry, empty_etcd, outage_count };

struct Row {
    const char* program;
    /// What the program says after each outage. From the slash on, it answers the probe that follows its recovery.
    const char* says[outage_count];
};

// Each program that etcd-cpp-apiv3 would bring back to service gets there.
constexpr Row rows[] = {
    {"waiting", {"/serves", "/serves", "ended ready /serves", "ended ready /serves", "ended ready /serves"}},
    {"called_back", {"/serves", "/serves", "ended ready /serves", "ended ready /serves", "ended ready /serves"}},
    {"handling", {"/serves", "outage ready /serves", "outage ready /serves", "outage ready /serves", "outage ready /serves"}},
    {"checking", {"/serves", "outage /fails", "", "expired ready /serves", "expired ready"}},
    {"locking", {"", "", "", "code-14", "code-14"}},
};

inline Words command_of(const std::string& program, const std::string& address, int ttl)
{
    return {"/proc/" + std::to_string(getpid()) + "/exe", program, address, std::to_string(ttl)};
}

/// A program of the table that runs, and what it has printed.
class Running {
public:
    Running(const Row& row, const std::string& address, int ttl)
        : row_(row), log_(std::to_string(getpid()) + "-" + row.program + ".log"), process_(command_of(row.program, address, ttl), log_)
    {
    }

    const Row& row() const { return row_; }

    /// Waits until the program has said "ready" and these words. Other words fail the test.
    void expect(const std::string& words) const
    {
        const Words wanted = words_of("ready " + words);
        const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(40);
        wait_until([&] {
            const Words said = lines(false);
            const bool may_come = said.size() <= wanted.size() && std::equal(said.begin(), said.end(), wanted.begin());
            std::string complaint = log_ + " should have 'ready " + words + "', and has:";
            for (const std::string& word : said) complaint += " " + word;
            check(may_come && std::chrono::steady_clock::now() < limit, complaint, __FILE__, __LINE__);
            return said == wanted;
        });
    }

    Words warnings() const { return lines(true); }

private:
    static Words words_of(const std::string& text)
    {
        std::istringstream stream(text);
        return {std::istream_iterator<std::string>(stream), std::istream_iterator<std::string>()};
    }

    Words lines(bool of_the_library) const
    {
        Words found;
        std::ifstream file(log_);
        for (std::string line; std::getline(file, line) && !file.eof();) {
            if (contains(line, "libetcd_client: ") == of_the_library) found.push_back(line);
        }
        return found;
    }

    const Row& row_;
    std::string log_;
    Process process_;
};

/// Starts all programs, with leases of `ttl` seconds, on an etcd of their own.
struct Scene {
    explicit Scene(int ttl)
    {
        wait_for_etcd(client);
        // An empty etcd must not catch up before each watcher has seen it.
        for (int count = 0; count < 20; ++count) OK(client.put("other", ""));
        for (const Row& row : rows) {
            all.emplace_back(row, cluster.urls(), ttl);
            all.back().expect("");
        }
    }

    /// Lets `work` use etcd at an address that the programs do not know, as if their connections were cut.
    void while_cut_off(const std::function<void(const std::string&)>& work)
    {
        const std::string elsewhere = "http://" + own_address(9500);
        cluster.kill(0);
        cluster.start(0, elsewhere);
        etcd::SyncClient there(elsewhere);
        wait_for_etcd(there);
        work(elsewhere);
        cluster.kill(0);
        cluster.start(0);
    }

    void expect_column(Outage outage)
    {
        wait_for_etcd(client);
        for (const Running& program : all) {
            const std::string says = program.row().says[outage];
            program.expect(says.substr(0, says.find('/')));
        }
        OK(client.put("probe", ""));
        for (const Running& program : all) program.expect(program.row().says[outage]);
    }

    Cluster cluster{1};
    etcd::SyncClient client{cluster.urls()};
    std::deque<Running> all;
};

TEST(programs_through_a_short_outage)
{
    Scene scene(600);
    scene.cluster.kill(0);
    scene.cluster.start(0);
    scene.expect_column(brief);
    for (const Running& program : scene.all) CHECK(program.warnings().empty());
}

TEST(programs_through_an_outage_beyond_the_ttl)
{
    Scene scene(6);
    const int64_t not_renewed = OK(scene.client.leasegrant(7)).value().lease();
    scene.cluster.kill(0);
    std::this_thread::sleep_for(std::chrono::seconds(7));
    scene.cluster.start(0);
    // etcd gives each lease its whole TTL again, so this one outlasts those that the programs have given up.
    wait_until([&] { return scene.client.leasetimetolive(not_renewed).value().ttl() == -1; });
    scene.expect_column(beyond_the_ttl);
    for (const Running& program : scene.all) CHECK(program.warnings().empty());
}

TEST(programs_through_a_compaction_in_an_outage)
{
    Scene scene(600);
    scene.while_cut_off([](const std::string& address) {
        etcd::SyncClient client(address);
        int64_t revision = 0;
        for (int count = 0; count < 3; ++count) revision = OK(client.put("other", "")).index();
        CHECK(Process(etcdctl(address, {"compact", std::to_string(revision)})).end(0));
    });
    scene.expect_column(compaction);
    // The callback gets an error, also where nobody waits for the watcher.
    for (const size_t row : {size_t{0}, size_t{3}}) {
        wait_until([&] { return !scene.all[row].warnings().empty(); });
        CHECK(contains(scene.all[row].warnings().front(), "its callback has thrown"));
    }
}

TEST(programs_through_an_outage_in_which_their_leases_end)
{
    Scene scene(600);
    scene.while_cut_off([](const std::string& address) {
        etcd::SyncClient client(address);
        const etcd::Response listed = OK(client.leases());
        for (const int64_t lease : listed.leases()) OK(client.leaserevoke(lease));
    });
    scene.expect_column(expiry);
    const Running& without_handler = scene.all.front();
    wait_until([&] { return !without_handler.warnings().empty(); });
    CHECK(without_handler.warnings().size() == 1 && contains(without_handler.warnings().front(), "has expired or was revoked"));
}

TEST(programs_through_an_empty_etcd)
{
    Scene scene(600);
    scene.cluster.erase(0);
    scene.cluster.start(0);
    scene.expect_column(empty_etcd);
}

TEST(programs_through_an_exit)
{
    const Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    std::string lost;
    for (const std::string program : {"returning", "exiting_at_once", "keeping_its_client", "revoking_in_a_destructor"}) {
        OK(client.put(program, ""));
        CHECK(Process(command_of(program, cluster.urls(), 600)).end(0));
        if (client.get(program).error_code() != etcd::ERROR_KEY_NOT_FOUND) lost += " " + program;
    }
    check(lost.empty(), "these have lost their last call:" + lost, __FILE__, __LINE__);

    // The destructor and the exit share one limit of 5 seconds.
    Process leaving(command_of("leaving_a_frozen_etcd", cluster.urls(), 600));
    CHECK(leaving.read_line() == "ready");
    cluster.freeze(0);
    const auto began = std::chrono::steady_clock::now();
    CHECK(std::ofstream("frozen").good() && leaving.end(0));
    CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(9));
}

TEST(a_lost_lease_that_check_throws_is_not_printed)
{
    etcd::SyncClient client(endpoints());
    const std::string log = std::to_string(getpid()) + ".log";
    const int original = dup(STDERR_FILENO);
    const int file = creat(log.c_str(), 0600);
    if (original < 0 || file < 0) throw std::runtime_error("cannot redirect the standard error to " + log);
    CHECK(dup2(file, STDERR_FILENO) >= 0);
    const bool has_thrown = throws<std::out_of_range>([&] { etcd::KeepAlive(client, 600, 12345).Check(); });
    dup2(original, STDERR_FILENO);
    CHECK(has_thrown && std::ifstream(log).peek() == EOF);
}

TEST(a_lease_that_ends_without_an_outage_ends_no_watcher)
{
    const Cluster cluster(1);
    etcd::SyncClient client(cluster.urls());
    wait_for_etcd(client);
    const Running program(rows[0], cluster.urls(), 600);
    program.expect("");
    OK(client.leaserevoke(OK(client.leases()).leases().at(0)));
    wait_until([&] { return !program.warnings().empty(); });
    OK(client.put("probe", ""));
    program.expect("/fails");
}

} // namespace outages
