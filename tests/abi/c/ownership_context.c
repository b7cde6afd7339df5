/* etcd_context_on_end drops its user data once and leaves no thread, whichever of context and queue goes first. */
#include "refused.h"
#include "stress.h"

typedef struct {
    int calls, drops;
    etcd_status reason;
    /* Cancelled by the drop, which may run on another thread. */
    etcd_context *dropped;
} observer;

static void record_end(void *user_data, const etcd_error *reason)
{
    observer *self = user_data;
    self->calls++;
    self->reason = etcd_error_status(reason);
}

static void record_drop(void *user_data)
{
    observer *self = user_data;
    self->drops++;
    etcd_context_cancel(self->dropped);
}

static void observe(observer *self, const etcd_context *context, etcd_queue *queue)
{
    memset(self, 0, sizeof *self);
    self->dropped = etcd_context_new(NULL);
    FINE(etcd_context_on_end(context, queue, record_end, self, record_drop));
}

/* A reason of ETCD_OK means that the callback must not run. */
static void expect(observer *self, etcd_status reason, const char *what)
{
    FINE(etcd_context_wait(self->dropped, 20000));
    CHECK(threads_become(1) == 1, "%s: no thread is left", what);
    CHECK(self->calls == (reason != ETCD_OK) && self->reason == reason && self->drops == 1, "%s: %d calls, %d drops", what, self->calls, self->drops);
    etcd_context_free(self->dropped);
}

int main(void)
{
    etcd_queue *queue = etcd_queue_new();
    etcd_context *context = etcd_context_new(NULL);
    observer seen;

    observe(&seen, context, queue);
    etcd_context_cancel(context);
    etcd_context_free(context);
    CHECK(etcd_queue_poll(queue, 20000, 0) == 1, "the queue has the callback");
    expect(&seen, ETCD_ERR_CANCELED, "cancelled, then freed");

    context = etcd_context_with_timeout_ms(NULL, 20);
    observe(&seen, context, NULL);
    expect(&seen, ETCD_ERR_DEADLINE_EXCEEDED, "the deadline passes");
    etcd_context_free(context);

    context = etcd_context_with_timeout_ms(NULL, 600000);
    observe(&seen, context, NULL);
    etcd_context_free(context);
    expect(&seen, ETCD_OK, "freed before its end");

    context = etcd_context_new(NULL);
    observe(&seen, context, queue);
    etcd_queue_free(queue);
    etcd_context_cancel(context);
    etcd_context_free(context);
    expect(&seen, ETCD_OK, "the queue is freed first");
    return checks_done();
}
