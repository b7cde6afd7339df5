// A server of the program's own that takes connections and stays silent, because an etcd in good health answers at once.
#ifndef SILENT_SERVER_HPP
#define SILENT_SERVER_HPP

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string>

class silent_server {
public:
    // One that refuses only keeps its port from other programs.
    enum behaviour { listening, refusing };

    explicit silent_server(behaviour kind = listening)
    {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t length = sizeof address;
        if (bind(socket_, reinterpret_cast<sockaddr*>(&address), length) != 0 || (kind == listening && listen(socket_, 16) != 0) ||
            getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &length) != 0) {
            std::perror("a listening socket");
            std::exit(EXIT_FAILURE);
        }
        endpoint_ = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
    }
    silent_server(const silent_server&) = delete;
    silent_server& operator=(const silent_server&) = delete;
    ~silent_server() { close(socket_); }

    const std::string& endpoint() const { return endpoint_; }

    // Waits for a connection; from then on a call is blocked here. The kernel completes connections without accept().
    void wait_for_connection() const
    {
        pollfd wanted{socket_, POLLIN, 0};
        if (poll(&wanted, 1, 30000) != 1) {
            std::fputs("nobody connected within 30 s\n", stderr);
            std::exit(EXIT_FAILURE);
        }
    }

    // Takes a connection, and returns the headers of its HTTP/1.1 request.
    std::string read_headers() const
    {
        wait_for_connection();
        const int connection = accept(socket_, nullptr, nullptr);
        std::string text;
        for (char next = 0; text.find("\r\n\r\n") == std::string::npos && read(connection, &next, 1) == 1;) text += next;
        close(connection);
        return text;
    }

private:
    int socket_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    std::string endpoint_;
};

#endif
