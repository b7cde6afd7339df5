#define _POSIX_C_SOURCE 200809L

#include "password.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

enum { LONGEST = 4096, SIGNALS = 4 };

static const int signals[SIGNALS] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
static volatile sig_atomic_t received;

static void note_signal(int number)
{
    received = number;
}

/* SA_RESTART is not set, so a signal interrupts the read. */
static void take_signals(struct sigaction *before)
{
    struct sigaction action = {.sa_handler = note_signal};
    sigemptyset(&action.sa_mask);
    for (int i = 0; i < SIGNALS; i++) sigaction(signals[i], &action, &before[i]);
}

static void give_signals_back(const struct sigaction *before)
{
    for (int i = 0; i < SIGNALS; i++) sigaction(signals[i], &before[i], NULL);
    if (received) raise(received);
}

/* Reads a line and drops the newline. Returns false if the input has ended before it. Avoids stdio, whose buffers would keep the
 * password. */
static bool read_line(int input, char *line)
{
    size_t length = 0;
    ssize_t count = 0;
    while (length < LONGEST - 1 && !received) {
        count = read(input, line + length, 1);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0 || line[length] == '\n') break;
        length++;
    }
    line[length] = '\0';
    return length > 0 || count > 0;
}

char *password_from_stdin(void)
{
    char *password = calloc(1, LONGEST);

    if (!password || !read_line(STDIN_FILENO, password)) {
        free(password);
        return NULL;
    }
    password[strcspn(password, "\r")] = '\0';
    return password;
}

char *ask_password(const char *user)
{
    struct sigaction before[SIGNALS];
    struct termios shown, hidden;
    int terminal = open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC);
    char *password = calloc(1, LONGEST);

    if (terminal < 0 || !password || tcgetattr(terminal, &shown) != 0) {
        if (terminal >= 0) close(terminal);
        free(password);
        return NULL;
    }
    take_signals(before);
    hidden = shown;
    hidden.c_lflag &= ~(tcflag_t)ECHO;
    tcsetattr(terminal, TCSAFLUSH, &hidden);
    dprintf(terminal, "Password of %s: ", user);
    read_line(terminal, password);
    tcsetattr(terminal, TCSAFLUSH, &shown);
    dprintf(terminal, "\n");
    close(terminal);
    give_signals_back(before);
    return password;
}

void forget_password(char *password)
{
    for (volatile char *byte = password; *byte != '\0'; byte++) *byte = '\0'; /* glibc 2.17 lacks explicit_bzero */
    free(password);
}
