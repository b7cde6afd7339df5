// mirror URL keys=N bytes=N seconds=S: writes the keys, and reads them in random order from a std::map and from a mirror.
// Prints the reads per second of each phase.
#include "../c/connect.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <random>
#include <string>
#include <thread>
#include <vector>

namespace {

using Keys = std::vector<std::string>;

constexpr int many_threads = 16;
constexpr std::chrono::milliseconds change_interval{1};

double seconds_since(uint64_t start_ns) { return double(now_ns() - start_ns) / 1e9; }

double thread_seconds()
{
    timespec used;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return double(used.tv_sec) + double(used.tv_nsec) / 1e9;
}

// Prints the reads per second, and per second of the readers' processor time. `read` returns whether the value is right.
template <class Read> void measure(const char* phase, const Keys& keys, int thread_count, double seconds, Read read)
{
    std::atomic<long> total{0}, used_us{0};
    std::vector<std::thread> threads;
    const uint64_t started = now_ns();
    for (int number = 0; number < thread_count; number++)
        threads.emplace_back([&, number] {
            size_t next = keys.size() * number / thread_count;
            long reads = 0;
            for (; reads == 0 || reads % 1024 != 0 || seconds_since(started) < seconds; reads++) {
                if (!read(keys[next])) must(ETCD_ERR_INVALID_RESPONSE, "read", nullptr);
                if (++next == keys.size()) next = 0;
            }
            total += reads;
            used_us += long(thread_seconds() * 1e6);
        });
    for (auto& thread : threads) thread.join();
    printf("\"%s\": %.0f, \"%s_used\": %.0f, ", phase, double(total) / seconds_since(started), phase, double(total) * 1e6 / double(used_us));
}

void fill(etcd_client* client, const Keys& keys, const std::string& value)
{
    for (size_t next = 0; next < keys.size();) {
        etcd_kv_txn* txn = etcd_kv_txn_new();
        for (int puts = 0; puts < 100 && next < keys.size(); puts++)
            etcd_kv_txn_put(txn, keys[next++].c_str(), ETCD_STRLEN, value.data(), value.size(), nullptr);
        must(etcd_kv_commit(client, nullptr, txn, nullptr, nullptr), "commit", nullptr);
        etcd_kv_txn_free(txn);
    }
}

// Does not wait for each put, so that the rate holds while readers occupy all processors.
void change(etcd_client* client, const Keys& keys, const std::string& value, const std::atomic<bool>& is_done)
{
    std::vector<etcd_future*> puts;
    for (auto due = std::chrono::steady_clock::now(); !is_done; std::this_thread::sleep_until(due += change_interval)) {
        const std::string& key = keys[puts.size() % keys.size()];
        puts.push_back(etcd_kv_put_async(client, nullptr, key.data(), key.size(), value.data(), value.size(), nullptr));
    }
    for (etcd_future* put : puts) {
        must(etcd_future_wait(put, -1), "put", nullptr);
        etcd_future_free(put);
    }
}

} // namespace

int main(int argc, char** argv)
{
    if (argc != 5) {
        fprintf(stderr, "usage: mirror URL keys=N bytes=N seconds=S\n");
        return EXIT_FAILURE;
    }
    const size_t count = number_argument(argc, argv, "keys", 1), bytes = number_argument(argc, argv, "bytes", 1);
    const double seconds = number_argument(argc, argv, "seconds", 1);
    const std::string prefix = "/mirror/" + std::to_string(count) + "/", value(bytes, 'v');
    Keys keys;
    std::map<std::string, std::string> map;
    for (size_t number = 0; number < count; number++) map[keys.emplace_back(prefix + std::to_string(number))] = value;
    std::shuffle(keys.begin(), keys.end(), std::mt19937());

    etcd_client* writer = connect_client(argv[1], argc, argv);
    etcd_mirror* mirror = nullptr;
    fill(writer, keys, value);
    must(etcd_mirror_new(connect_client(argv[1], argc, argv), prefix.data(), prefix.size(), &mirror, nullptr), "mirror", nullptr);
    must(etcd_mirror_wait(mirror, nullptr, 0, nullptr), "state", nullptr);

    const auto from_map = [&](const std::string& key) { return map.find(key)->second.size() == bytes; };
    const auto from_mirror = [&](const std::string& key) {
        etcd_kv_response* response = nullptr;
        size_t len = 0;
        must(etcd_mirror_get(mirror, key.data(), key.size(), nullptr, &response, nullptr), "get", nullptr);
        etcd_kv_value(etcd_kv_response_get(response, 0), &len);
        etcd_kv_response_free(response);
        return len == bytes;
    };
    printf("{");
    measure("map", keys, 1, seconds / 4, from_map);
    measure("one", keys, 1, seconds / 4, from_mirror);
    measure("many", keys, many_threads, seconds, from_mirror);

    std::atomic<bool> is_done{false};
    const int64_t revision = etcd_mirror_revision(mirror);
    const uint64_t started = now_ns();
    std::thread changes([&] { change(writer, keys, value, is_done); });
    measure("changing", keys, many_threads, seconds, from_mirror);
    printf("\"changes\": %.0f}\n", double(etcd_mirror_revision(mirror) - revision) / seconds_since(started));
    is_done = true;
    changes.join();
}
