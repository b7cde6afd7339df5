/* What the C tests and the examples use of POSIX sockets, on Windows: Winsock has it under the same names, or nearly. */
#ifndef POSIX_SYS_SOCKET_H
#define POSIX_SYS_SOCKET_H

#include <winsock2.h>
#include <ws2tcpip.h>

#define SHUT_WR SD_SEND
#define SHUT_RDWR SD_BOTH
#define poll WSAPoll

/* Winsock wants to be started, and the library's own start of it comes too late for a program that makes a socket first. */
__attribute__((constructor)) static void start_winsock(void)
{
    WSADATA data;
    (void)WSAStartup(MAKEWORD(2, 2), &data);
}

#endif
