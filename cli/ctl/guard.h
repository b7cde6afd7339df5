/* The guard is a second process that runs a lock's program, and ends it before the lock can pass to somebody else. It needs
 * nothing from etcdc for that, which may have been stopped or killed: etcdc only keeps telling it how long the lock is safe. */
#ifndef ETCDC_CTL_GUARD_H
#define ETCDC_CTL_GUARD_H

#include "command_line.h"

#include <sys/types.h>

/* Small enough for a pipe to keep it in one piece. */
struct order {
    enum order_kind {
        ORDER_START,    /* the lock's key follows it */
        ORDER_DEADLINE, /* SIGTERM comes `grace` before the deadline, and SIGKILL at it */
        ORDER_STOP,     /* SIGTERM comes now; the end of the pipe means the same */
        ORDER_LEAVE     /* the program has finished, and what it has left in the background may stay */
    } kind;
    double deadline, grace; /* by now_seconds */
    int64_t revision;
    size_t key_length;
};

/* Sent when the program itself has ended. The pipe ends when the guard has nothing more to wait for. */
struct guard_report {
    int status; /* of waitpid */
    bool has_met_deadline;
};

struct guard {
    pid_t pid;
    int orders, reports;
};

/* Must be called while there is only one thread. Without `has_stdin`, the program reads /dev/null. */
struct guard start_guard(int count, const struct word *program, bool has_stdin);

/* Waits until the guard has ended. One that has had no ORDER_START runs nothing. */
void finish_guard(struct guard guard);

/* These return false if the other process has gone. */
bool send_bytes(int pipe_end, const void *bytes, size_t length);
bool receive_bytes(int pipe_end, void *bytes, size_t length);

#endif
