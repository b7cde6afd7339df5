#define _POSIX_C_SOURCE 200809L

#include "waiting.h"

#include "../output.h"
#include "errors.h"
#include "timing.h"

#include <stdlib.h>
#include <unistd.h>

static void *show_time(void *argument)
{
    const struct waiting *waiting = argument;
    /* A line that has wrapped could not be erased. */
    int room = (int)terminal_columns(stderr) - (int)sizeof ": 99999 s", drawn = 0;
    double start = now_seconds();

    do {
        drawn = fprintf(stderr, "\r%.*s: %.0f s", room, waiting->action, now_seconds() - start) - 1;
    } while (etcd_context_wait(waiting->context, 1000) == ETCD_ERR_NOT_READY);
    fprintf(stderr, "\r%*s\r", drawn, "");
    return NULL;
}

void begin_waiting(struct waiting *waiting, char *action)
{
    waiting->action = action;
    waiting->context = allocated(etcd_context_new(NULL));
    waiting->is_shown = isatty(STDERR_FILENO) && pthread_create(&waiting->thread, NULL, show_time, waiting) == 0;
}

void end_waiting(struct waiting *waiting)
{
    etcd_context_cancel(waiting->context);
    if (waiting->is_shown) pthread_join(waiting->thread, NULL);
    etcd_context_free(waiting->context);
    free(waiting->action);
}
