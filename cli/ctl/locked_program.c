#define _POSIX_C_SOURCE 200809L

#include "locked_program.h"

#include "../interruption.h"
#include "errors.h"
#include "timing.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

/* The margin is for the guard to wake up, and for SIGKILL to work. */
enum { UPDATE_MS = 100, MARGIN_MS = 50, MAX_GRACE_MS = 1000 };

struct holder {
    struct guard guard;
    const etcd_session *session;
    etcd_context *held;   /* ends with the lock */
    etcd_context *wanted; /* also ends with a signal */
    int64_t grace_ms;
};

static struct order new_order(const struct holder *holder, enum order_kind kind)
{
    /* The clock is read first, so that a pause between the two makes the deadline earlier. */
    double now = now_seconds();
    int64_t left_ms = etcd_session_left_ms(holder->session) - MARGIN_MS;
    struct order order;

    /* Somebody has deleted the key or revoked the lease, of which there was no warning. */
    if (etcd_context_status(holder->held) != ETCD_OK && left_ms > holder->grace_ms) left_ms = holder->grace_ms;
    memset(&order, 0, sizeof order);
    order.kind = kind;
    order.deadline = now + (double)left_ms / 1000;
    order.grace = (double)holder->grace_ms / 1000;
    return order;
}

static void send_order(const struct holder *holder, enum order_kind kind)
{
    struct order order = new_order(holder, kind);
    send_bytes(holder->guard.orders, &order, sizeof order);
}

static void *inform_guard(void *argument)
{
    const struct holder *holder = argument;

    while (etcd_context_wait(holder->wanted, UPDATE_MS) == ETCD_ERR_NOT_READY) send_order(holder, ORDER_DEADLINE);
    send_order(holder, ORDER_STOP);
    /* After a signal the lock is kept, so the program may take its time. */
    while (etcd_context_wait(holder->held, UPDATE_MS) == ETCD_ERR_NOT_READY) send_order(holder, ORDER_DEADLINE);
    send_order(holder, ORDER_DEADLINE);
    return NULL;
}

static void start_program(const struct holder *holder, const etcd_lock *lock)
{
    struct order order = new_order(holder, ORDER_START);
    const char *key = etcd_lock_key(lock, &order.key_length);

    order.revision = etcd_lock_revision(lock);
    if (send_bytes(holder->guard.orders, &order, sizeof order)) send_bytes(holder->guard.orders, key, order.key_length);
}

/* Returns false if the guard has ended without a report. */
static bool wait_for_program(const struct holder *holder, struct guard_report *report)
{
    char nothing;

    if (!receive_bytes(holder->guard.reports, report, sizeof *report)) return false;
    /* Ctrl-C reaches the program too, which can end before the context does. */
    bool has_finished = WIFEXITED(report->status) && !is_ending_signal_pending() && etcd_context_status(holder->wanted) == ETCD_OK;
    send_order(holder, has_finished ? ORDER_LEAVE : ORDER_STOP);
    receive_bytes(holder->guard.reports, &nothing, 1);
    return true;
}

static int exit_code_of(struct guard_report report, const etcd_lock *lock)
{
    if (report.has_met_deadline) {
        /* The release reports a lock that is lost. */
        if (etcd_lock_status(lock) == ETCD_OK) fputs("Error: the program was stopped, because the lock was not renewed in time\n", stderr);
        return CTL_ERROR;
    }
    if (WIFSIGNALED(report.status)) return 128 + WTERMSIG(report.status);
    if (WEXITSTATUS(report.status) != 0) fprintf(stderr, "Error: exit status %d\n", WEXITSTATUS(report.status));
    return WEXITSTATUS(report.status);
}

int run_locked(struct guard guard, const etcd_session *session, const etcd_lock *lock, const etcd_context *interruption)
{
    /* A renewal is due when two thirds of the TTL are left, so a tenth leaves it enough time. */
    int64_t tenth_ms = etcd_session_left_ms(session) / 10;
    struct holder holder = {guard, session, allocated(etcd_lock_context(lock, NULL)), allocated(etcd_lock_context(lock, interruption)),
                            tenth_ms < MAX_GRACE_MS ? tenth_ms : MAX_GRACE_MS};
    struct guard_report report;
    pthread_t thread;

    start_program(&holder, lock);
    if (pthread_create(&thread, NULL, inform_guard, &holder) != 0) fail(CTL_ERROR, "cannot start a thread");
    bool has_report = wait_for_program(&holder, &report);
    etcd_context_cancel(holder.wanted);
    etcd_context_cancel(holder.held);
    pthread_join(thread, NULL);
    etcd_context_free(holder.wanted);
    etcd_context_free(holder.held);
    if (has_report) return exit_code_of(report, lock);
    /* Exits without releasing the lock, since processes of the program may be left. */
    fail(CTL_ERROR, "the process that guards the program has ended early; the lock ends with its TTL");
}
