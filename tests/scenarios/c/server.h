/* A server of the program's own that takes connections and stays silent, because an etcd in good health answers at once. */
#ifndef SCENARIOS_SERVER_H
#define SCENARIOS_SERVER_H

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

typedef struct {
    int listener;
    char url[64];
} silent_server;

static inline silent_server silent_server_start(void)
{
    silent_server server;
    struct sockaddr_in address;
    socklen_t length = sizeof address;

    memset(&address, 0, sizeof address);
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    server.listener = socket(AF_INET, SOCK_STREAM, 0);
    if (server.listener < 0 || bind(server.listener, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(server.listener, 16) != 0 || getsockname(server.listener, (struct sockaddr *)&address, &length) != 0) {
        perror("a listening socket");
        exit(EXIT_FAILURE);
    }
    snprintf(server.url, sizeof server.url, "http://127.0.0.1:%d", ntohs(address.sin_port));
    return server;
}

/* Waits for a connection; from then on a call is blocked on this server. */
static inline void silent_server_wait_for_connection(const silent_server *server)
{
    struct pollfd wanted = {.fd = server->listener, .events = POLLIN};
    if (poll(&wanted, 1, 30000) != 1) {
        fprintf(stderr, "nobody connected within 30 s\n");
        exit(EXIT_FAILURE);
    }
}

static inline void silent_server_stop(const silent_server *server)
{
    close(server->listener);
}

#endif
