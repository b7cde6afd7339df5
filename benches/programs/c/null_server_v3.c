/* A gRPC server for benches/drivers/counts. It sends each response in one piece, so the client's work is the same in every call;
 * a real etcd groups its frames by timing. It listens on a free loopback port, and prints its URL.
 *
 * It does not decode headers. A request with the key of the workload get receives that key; any other receives a response
 * with only a header, which is what a put expects. */
#define _GNU_SOURCE
#include "workload.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

enum { DATA = 0, HEADERS = 1, SETTINGS = 4, PING = 6, WINDOW_UPDATE = 8 };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4 };
enum { PREFACE_LENGTH = 24, FRAME_HEADER_LENGTH = 9, MAX_FRAME_LENGTH = 16384 };

#define BYTES(literal) literal, sizeof literal - 1

/* In HPACK. As with etcd, the first response fills the dynamic table, and later ones refer to it. */
#define FIRST_HEADERS "\x88" "\x5f\x10" "application/grpc"
#define FIRST_TRAILERS "\x40\x0b" "grpc-status" "\x01" "0" "\x40\x0c" "grpc-message" "\x00"
#define LATER_HEADERS "\x88\xc0"
#define LATER_TRAILERS "\xbf\xbe"

/* In protobuf, after gRPC's prefix with the length. */
#define TEN(text) text text text text text text text text text text
#define RESPONSE_HEADER "\x0a\x08" "\x08\x01" "\x10\x01" "\x18\x02" "\x20\x02"
#define KEY_VALUE "\x12\x7a" "\x0a\x0c" "/bench/value" "\x10\x02" "\x18\x02" "\x20\x01" "\x2a\x64" TEN(TEN("v"))
#define PUT_RESPONSE "\0\0\0\0\x0a" RESPONSE_HEADER
#define RANGE_RESPONSE "\0\0\0\0\x88" RESPONSE_HEADER KEY_VALUE "\x20\x01"

static void write_frame(FILE *output, uint8_t type, uint8_t flags, uint32_t stream, const char *payload, size_t length)
{
    uint8_t header[FRAME_HEADER_LENGTH] = {length >> 16, length >> 8, length, type, flags, stream >> 24, stream >> 16, stream >> 8, stream};
    fwrite(header, 1, sizeof header, output);
    fwrite(payload, 1, length, output);
}

static void respond(FILE *output, uint32_t stream, bool is_first, bool is_get)
{
    if (is_first) write_frame(output, HEADERS, END_HEADERS, stream, BYTES(FIRST_HEADERS));
    else write_frame(output, HEADERS, END_HEADERS, stream, BYTES(LATER_HEADERS));
    if (is_get) write_frame(output, DATA, 0, stream, BYTES(RANGE_RESPONSE));
    else write_frame(output, DATA, 0, stream, BYTES(PUT_RESPONSE));
    if (is_first) write_frame(output, HEADERS, END_HEADERS | END_STREAM, stream, BYTES(FIRST_TRAILERS));
    else write_frame(output, HEADERS, END_HEADERS | END_STREAM, stream, BYTES(LATER_TRAILERS));
}

static uint32_t big_endian(const uint8_t *bytes, size_t length)
{
    uint32_t number = 0;
    for (size_t i = 0; i < length; i++) number = number << 8 | bytes[i];
    return number;
}

static void serve(FILE *input, FILE *output)
{
    uint8_t header[FRAME_HEADER_LENGTH];
    char payload[MAX_FRAME_LENGTH];
    const char *key = workloads[GET].key;
    bool is_first = true;

    if (fread(payload, 1, PREFACE_LENGTH, input) != PREFACE_LENGTH) return;
    write_frame(output, SETTINGS, 0, 0, BYTES(""));
    /* Enough for millions of requests. */
    write_frame(output, WINDOW_UPDATE, 0, 0, BYTES("\x7f\0\0\0"));
    while (fflush(output) == 0 && fread(header, 1, sizeof header, input) == sizeof header) {
        uint32_t length = big_endian(header, 3), type = header[3], flags = header[4], stream = big_endian(header + 5, 4);
        if (length > sizeof payload || fread(payload, 1, length, input) != length) return;
        if (type == SETTINGS && !(flags & ACK)) write_frame(output, SETTINGS, ACK, 0, BYTES(""));
        if (type == PING && !(flags & ACK)) write_frame(output, PING, ACK, 0, payload, length);
        if (type == DATA && length > 0) {
            respond(output, stream, is_first, memmem(payload, length, key, strlen(key)) != NULL);
            is_first = false;
        }
    }
}

int main(void)
{
    int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0), connection;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof address;
    if (bind(listener, (struct sockaddr *)&address, length) != 0 || listen(listener, 16) != 0 ||
        getsockname(listener, (struct sockaddr *)&address, &length) != 0) {
        perror("null_server_v3");
        return EXIT_FAILURE;
    }
    printf("http://127.0.0.1:%d\n", ntohs(address.sin_port));
    fflush(stdout);

    while ((connection = accept(listener, NULL, NULL)) >= 0) {
        if (fork() == 0) {
            setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            serve(fdopen(connection, "r"), fdopen(dup(connection), "w"));
            return EXIT_SUCCESS;
        }
        close(connection);
    }
    return EXIT_FAILURE;
}
