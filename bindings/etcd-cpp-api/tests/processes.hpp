// Other programs: etcdctl, and servers that a test may kill. They need Linux.
#pragma once

#include "harness.hpp"

#include <csignal>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

namespace harness {

using Words = std::vector<std::string>;

/// Ends with this object, or with the test.
class Process {
public:
    /// The program's output goes to the file `log`, if there is one, and otherwise to read_line.
    explicit Process(Words words, const std::string& log = "")
    {
        std::vector<char*> arguments;
        for (std::string& word : words) arguments.push_back(&word[0]);
        arguments.push_back(nullptr);
        int ends[2] = {-1, -1};
        CHECK(pipe2(ends, O_CLOEXEC) == 0);
        id_ = fork();
        CHECK(id_ >= 0);
        if (id_ == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            dup2(log.empty() ? ends[1] : open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600), STDOUT_FILENO);
            if (!log.empty()) dup2(STDOUT_FILENO, STDERR_FILENO);
            execvp(arguments[0], arguments.data());
            _exit(127);
        }
        close(ends[1]);
        output_ = ends[0];
    }
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    ~Process()
    {
        if (id_ > 0) end(SIGKILL);
        close(output_);
    }

    std::string read_line() const
    {
        std::string line;
        for (char byte = 0; read(output_, &byte, 1) == 1 && byte != '\n';) line += byte;
        return line;
    }

    void freeze() const { CHECK(id_ > 0 && kill(id_, SIGSTOP) == 0); }

    /// The signal 0 only waits. Returns whether the program has succeeded.
    bool end(int signal_number)
    {
        // The id -1 would mean all processes.
        CHECK(id_ > 0);
        int status = -1;
        kill(id_, signal_number);
        waitpid(id_, &status, 0);
        id_ = -1;
        return status == 0;
    }

private:
    pid_t id_;
    int output_;
};

inline Words etcdctl(const std::string& addresses, Words words)
{
    words.insert(words.begin(), {"env", "ETCDCTL_API=3", "etcdctl", "--endpoints", addresses});
    words.insert(words.end(), {"--command-timeout=60s", "--dial-timeout=60s"});
    return words;
}

/// A loopback address that no other process has, so its ports are free, also while a server is down.
inline std::string own_address(int port)
{
    const int id = getpid();
    return "127." + std::to_string(64 + (id >> 16)) + "." + std::to_string((id >> 8) & 255) + "." + std::to_string(id & 255) + ":" +
           std::to_string(port);
}

/// Has its data in the working directory. RUN_ETCD can name the command that starts a server.
class Cluster {
public:
    explicit Cluster(int size, std::string scheme = "http", Words flags = {})
        : size_(size), scheme_(std::move(scheme)), flags_(std::move(flags))
    {
        for (int member = 0; member < size_; ++member) start(member);
    }

    std::string url(int member) const { return scheme_ + "://" + own_address(9300 + member); }

    std::string urls() const
    {
        std::string all = url(0);
        for (int member = 1; member < size_; ++member) all += ";" + url(member);
        return all;
    }

    void start(int member) { start(member, url(member)); }

    void start(int member, const std::string& client_url)
    {
        std::string peers;
        for (int other = 0; other < size_; ++other) peers += (other == 0 ? "" : ",") + std::to_string(other) + "=" + peer_url(other);
        const char* const command = std::getenv("RUN_ETCD");
        const std::string name = std::to_string(member), folder = folder_of(member);
        Words words{command != nullptr ? command : "etcd", "--name", name, "--data-dir", folder, "--initial-cluster", peers};
        words.insert(words.end(), {"--listen-client-urls", client_url, "--advertise-client-urls", client_url});
        words.insert(words.end(), {"--listen-peer-urls", peer_url(member), "--initial-advertise-peer-urls", peer_url(member)});
        words.insert(words.end(), flags_.begin(), flags_.end());
        running_[member].reset(new Process(words, folder + ".log"));
    }

    void kill(int member) { running_.erase(member); }
    void freeze(int member) const { running_.at(member)->freeze(); }

    /// Kills the member, and removes its data.
    void erase(int member)
    {
        kill(member);
        CHECK(Process({"rm", "-r", folder_of(member)}).end(0));
    }

private:
    static std::string folder_of(int member) { return std::to_string(getpid()) + "-" + std::to_string(member); }
    static std::string peer_url(int member) { return "http://" + own_address(9400 + member); }

    int size_;
    std::string scheme_;
    Words flags_;
    std::map<int, std::unique_ptr<Process>> running_;
};

inline void wait_for_etcd(etcd::SyncClient& client)
{
    wait_until([&] { return client.head().is_ok(); });
}

} // namespace harness
