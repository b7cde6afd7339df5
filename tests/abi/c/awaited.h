/* Checks for asynchronous calls that are awaited at once. Each frees its future. */
#ifndef AWAITED_H
#define AWAITED_H

#include "refused.h"

static inline etcd_future *awaited(etcd_future *future)
{
    if (etcd_future_wait(future, PATIENCE_MS) != ETCD_OK) bail_out("a call has not ended");
    return future;
}

/* A call that must succeed. `take` is the etcd_future_take_ function for its result, and gets the remaining arguments. */
#define TAKE(call, take, ...)                                                           \
    do {                                                                                \
        etcd_future *future_ = awaited(call);                                           \
        CHECK_STATUS(ETCD_OK, take(future_, __VA_ARGS__, &error), &error, #call);       \
        etcd_future_free(future_);                                                      \
    } while (0)

/* A call that must end with this status. */
#define ENDS_WITH(status, call) check_end((status), 0, (call), __FILE__, __LINE__, #call)

/* A call that must succeed. */
#define DONE(call) check_end(ETCD_OK, 0, (call), __FILE__, __LINE__, #call)

/* A call that etcd must refuse with this status and code. */
#define DENIED(status, code, call) check_end((status), (code), (call), __FILE__, __LINE__, #call)

static inline void check_end(etcd_status expected, int32_t code, etcd_future *future, const char *file, int line, const char *call)
{
    etcd_status status = etcd_future_take(awaited(future), &error);
    if (code != 0) check_line(etcd_error_api_code(error) == code, file, line, "the code %d is %d", etcd_error_api_code(error), code);
    check_status(expected, status, &error, file, line, call);
    etcd_future_free(future);
}

#endif
