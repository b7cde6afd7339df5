/* A name server that knows one SRV record: _etcd-client._tcp.etcd.test is port 2379 of host one.etcd.test. */
#include "../c/server.h"

typedef struct {
    int fd;
    char address[64];
    pthread_t thread;
} name_server;

/* The question begins after 12 bytes; its name is lengths and labels, up to a zero, and 4 bytes follow. */
static inline size_t question_length(const unsigned char *message)
{
    size_t at = 12;
    while (message[at] != 0) at += message[at] + 1u;
    return at + 1 + 4 - 12;
}

static inline int answer_to(unsigned char *message)
{
    /* The record: the question's name, SRV, IN, a TTL, 21 bytes: priority, weight, port, target. */
    static const unsigned char record[] = {0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 60, 0, 21, 0, 0, 0, 0, 2379 / 256, 2379 % 256,
                                           3, 'o', 'n', 'e', 4, 'e', 't', 'c', 'd', 4, 't', 'e', 's', 't', 0};
    size_t length = 12 + question_length(message);
    int is_known = memcmp(message + 12, "\14_etcd-client\4_tcp\4etcd\4test", 28) == 0;
    message[2] = 0x81; /* an answer */
    message[3] = is_known ? 0x80 : 0x83; /* or no such name */
    message[7] = is_known ? 1 : 0;
    message[9] = message[11] = 0;
    if (is_known) memcpy(message + length, record, sizeof record);
    return (int)(length + (is_known ? sizeof record : 0));
}

static inline void *name_server_loop(void *argument)
{
    name_server *server = argument;
    unsigned char message[1024];
    struct sockaddr_in asker;
    for (;;) {
        socklen_t length = sizeof asker;
        int received = (int)recvfrom(server->fd, (char *)message, 512, 0, (struct sockaddr *)&asker, &length);
        /* An empty datagram ends it. */
        if (received == 0) return NULL;
        if (received > 12) (void)sendto(server->fd, (char *)message, answer_to(message), 0, (struct sockaddr *)&asker, length);
    }
}

static inline void name_server_start(name_server *server)
{
    struct sockaddr_in address;
    socklen_t length = sizeof address;
    memset(&address, 0, sizeof address);
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    server->fd = socket(AF_INET, SOCK_DGRAM, 0);
    if (server->fd < 0 || bind(server->fd, (struct sockaddr *)&address, sizeof address) != 0 ||
        getsockname(server->fd, (struct sockaddr *)&address, &length) != 0) bail_out("no socket");
    snprintf(server->address, sizeof server->address, "127.0.0.1:%d", ntohs(address.sin_port));
    if (pthread_create(&server->thread, NULL, name_server_loop, server) != 0) bail_out("no thread");
}

static inline void name_server_stop(name_server *server)
{
    struct sockaddr_in address;
    socklen_t length = sizeof address;
    if (getsockname(server->fd, (struct sockaddr *)&address, &length) != 0 ||
        sendto(server->fd, "", 0, 0, (struct sockaddr *)&address, length) != 0) bail_out("the name server cannot be told");
    pthread_join(server->thread, NULL);
    close_socket(server->fd);
}
