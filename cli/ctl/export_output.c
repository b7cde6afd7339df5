#define _XOPEN_SOURCE 700

#include "export_output.h"

#include "../output.h"
#include "errors.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { END_LENGTH = sizeof END_OF_OBJECT - 1 };

/* How the output ends at present. */
enum ending { EMPTY, INSIDE_OBJECT, AFTER_OBJECT, WHOLE };

static _Atomic enum ending ending = EMPTY;

/* A full disk or a size limit can end a write at any byte, and leaves no room for more. */
static bool remove_end_of_object(void)
{
    struct stat file;

    if (fstat(STDOUT_FILENO, &file) != 0 || lseek(STDOUT_FILENO, 0, SEEK_CUR) != file.st_size) return false;
    return ftruncate(STDOUT_FILENO, file.st_size - END_LENGTH) == 0;
}

/* A signal handler calls this too. */
static void leave_unfinished(void)
{
    if (ending == EMPTY && write(STDOUT_FILENO, "{", 1) == 1) ending = INSIDE_OBJECT;
    if (ending == AFTER_OBJECT && remove_end_of_object()) ending = INSIDE_OBJECT;
}

static void end_by_signal(int number)
{
    leave_unfinished();
    raise(number);
}

void begin_export(void)
{
    static const int signals[] = {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGXFSZ};
    struct sigaction action = {.sa_handler = end_by_signal, .sa_flags = (int)(SA_RESETHAND | SA_NODEFER)};

    /* A person at a terminal sees the error itself. */
    if (isatty(STDOUT_FILENO)) return;
    if (atexit(leave_unfinished) != 0) fail(CTL_ERROR, "there is not enough memory");
    sigemptyset(&action.sa_mask);
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
        struct sigaction before;
        if (sigaction(signals[i], NULL, &before) == 0 && before.sa_handler != SIG_IGN) sigaction(signals[i], &action, NULL);
    }
}

/* Whether text that is cut before `next` ends with a whole object. Line feeds in keys and values are escaped. */
static bool is_after_object(const char *next)
{
    return next[0] == '\n' || next[-1] == '\n';
}

/* SIGKILL can come between any two writes, so none ends after an object. A pipe takes up to PIPE_BUF bytes whole or not at all. */
static size_t next_write_length(const char *text, size_t length)
{
    size_t chosen = PIPE_BUF;

    if (length <= chosen) return length;
    /* Half of a character would be reported as a wrong encoding. */
    while (is_after_object(text + chosen) || (text[chosen] & 0xC0) == 0x80) chosen--;
    return chosen;
}

void write_objects(const char *text, size_t length)
{
    while (length > 0) {
        ssize_t written = write(STDOUT_FILENO, text, next_write_length(text, length));
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) {
            report_unwritable_output();
            exit(CTL_IO);
        }
        text += written;
        length -= (size_t)written;
        ending = length > 0 && is_after_object(text) ? AFTER_OBJECT : INSIDE_OBJECT;
    }
}

void end_export(void)
{
    if (ending != EMPTY) write_objects(END_OF_OBJECT, END_LENGTH);
    ending = WHOLE;
}
