#define _POSIX_C_SOURCE 200809L

#include "guard.h"

#include "../interruption.h"
#include "errors.h"
#include "process_tree.h"
#include "program.h"
#include "text.h"
#include "timing.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CHECK_MS = 100, CHECK_NEAR_DEADLINE_MS = 10 };

struct orders {
    int pipe_end; /* -1 after its end */
    double deadline, grace;
    bool must_stop, may_leave;
};

bool send_bytes(int pipe_end, const void *bytes, size_t length)
{
    for (size_t done = 0; done < length;) {
        ssize_t count = write(pipe_end, (const char *)bytes + done, length - done);
        if (count < 0 && errno != EINTR) return false;
        if (count > 0) done += (size_t)count;
    }
    return true;
}

bool receive_bytes(int pipe_end, void *bytes, size_t length)
{
    for (size_t done = 0; done < length;) {
        ssize_t count = read(pipe_end, (char *)bytes + done, length - done);
        if (count == 0 || (count < 0 && errno != EINTR)) return false;
        if (count > 0) done += (size_t)count;
    }
    return true;
}

static void wake_up(int number)
{
    (void)number;
}

/* Returns whether an order can be read. The end of a child also ends the wait. */
static bool wait_for_order(int pipe_end, long timeout_ms)
{
    struct timespec timeout = {.tv_nsec = timeout_ms * 1000000};
    fd_set readable;
    sigset_t blocked;

    FD_ZERO(&readable);
    /* With an int, the macro of musl makes a warning. */
    if (pipe_end >= 0) FD_SET((unsigned short)pipe_end, &readable);
    sigfillset(&blocked);
    sigdelset(&blocked, SIGCHLD);
    return pselect(pipe_end + 1, &readable, NULL, NULL, &timeout, &blocked) > 0;
}

/* Takes all that have arrived, because an old deadline must not end the program. */
static void read_orders(struct orders *orders)
{
    bool is_near = orders->deadline - orders->grace - now_seconds() < CHECK_MS / 1000.0;
    struct order order;

    for (long wait_ms = is_near ? CHECK_NEAR_DEADLINE_MS : CHECK_MS; wait_for_order(orders->pipe_end, wait_ms); wait_ms = 0) {
        if (!receive_bytes(orders->pipe_end, &order, sizeof order)) {
            orders->pipe_end = -1;
            order = (struct order){.kind = ORDER_STOP};
        }
        if (order.kind == ORDER_DEADLINE) orders->deadline = order.deadline;
        orders->must_stop |= order.kind == ORDER_STOP;
        orders->may_leave |= order.kind == ORDER_LEAVE;
    }
}

static void watch_over(struct process_tree tree, struct orders orders, int reports)
{
    bool is_stopping = false, is_reported = false, has_met_deadline = false;

    for (;;) {
        read_orders(&orders);
        bool is_any_left = reap_tree(&tree);
        if (tree.has_ended && !is_reported) {
            struct guard_report report;
            memset(&report, 0, sizeof report);
            report.status = tree.status;
            report.has_met_deadline = has_met_deadline;
            send_bytes(reports, &report, sizeof report);
            is_reported = true;
        }
        if (!is_any_left || (orders.may_leave && !is_stopping)) return;

        double left = orders.deadline - now_seconds();
        has_met_deadline |= left <= orders.grace;
        if (!is_stopping && (has_met_deadline || orders.must_stop || is_ending_signal_pending())) {
            is_stopping = true;
            signal_tree(&tree, SIGTERM);
            /* A stopped process would not see it. After the deadline, it must not run again. */
            if (left > 0) signal_tree(&tree, SIGCONT);
        }
        /* Again in each round, since a process may have forked meanwhile. */
        if (left <= 0) signal_tree(&tree, SIGKILL);
    }
}

/* Returns false if etcdc has ended without the lock. */
static bool wait_for_lock(int orders, struct order *start)
{
    if (!receive_bytes(orders, start, sizeof *start)) return false;

    char *key = allocated(calloc(start->key_length + 1, 1)), *revision = text_printf("%" PRId64, start->revision);
    bool is_complete = receive_bytes(orders, key, start->key_length);
    if (setenv("ETCD_LOCK_KEY", key, 1) != 0 || setenv("ETCD_LOCK_REV", revision, 1) != 0) fail(CTL_ERROR, "there is not enough memory");
    free(revision);
    free(key);
    return is_complete;
}

static void run_guard(int orders, int reports, int count, const struct word *program)
{
    struct sigaction on_child = {.sa_handler = wake_up};
    struct order start;

    sigemptyset(&on_child.sa_mask);
    sigaction(SIGCHLD, &on_child, NULL);
    if (!wait_for_lock(orders, &start) || start.deadline <= now_seconds()) return;

    char **arguments = allocated(calloc((size_t)count + 1, sizeof *arguments));
    for (int i = 0; i < count; i++) arguments[i] = program[i].text;
    struct process_tree tree = start_tree(arguments);
    free(arguments);
    /* A SIGSTOP or SIGKILL for the whole job must miss the guard. With only a new process group, the kernel could hang up the
     * old one when the program ends. */
    setsid();
    watch_over(tree, (struct orders){.pipe_end = orders, .deadline = start.deadline, .grace = start.grace}, reports);
}

static void open_pipe(int ends[2])
{
    int first[2];

    if (pipe(first) != 0) fail(CTL_ERROR, "cannot create a pipe: %s", strerror(errno));
    /* In the place of a closed stderr, the pipe would get the error messages. */
    for (int i = 0; i < 2; i++) {
        ends[i] = fcntl(first[i], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        if (ends[i] < 0 || ends[i] >= FD_SETSIZE) fail(CTL_ERROR, "too many files are open");
        close(first[i]);
    }
}

struct guard start_guard(int count, const struct word *program, bool has_stdin)
{
    int orders[2], reports[2];
    sigset_t all, before;

    open_pipe(orders);
    open_pipe(reports);
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    pid_t pid = fork();
    if (pid < 0) fail(CTL_ERROR, "cannot run %s: %s", program->text, strerror(errno));
    if (pid == 0) {
        close(orders[1]);
        close(reports[0]);
        if (!has_stdin) withhold_stdin();
        run_guard(orders[0], reports[1], count, program);
        _exit(CTL_OK);
    }
    close(orders[0]);
    close(reports[1]);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return (struct guard){pid, orders[1], reports[0]};
}

void finish_guard(struct guard guard)
{
    close(guard.orders);
    while (waitpid(guard.pid, NULL, 0) < 0 && errno == EINTR) continue;
    close(guard.reports);
}
