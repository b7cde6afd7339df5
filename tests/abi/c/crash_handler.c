/* A crash in a callback reaches the program's handler, as on any thread of its own. */
#include "stress.h"

#include <signal.h>

enum { HANDLED = 7 };

static void handle(int number)
{
    (void)number;
    _exit(HANDLED);
}

/* A blocked signal would stay pending here, and end the process without the handler after a real fault. */
static void crash(void *user_data, const etcd_error *reason)
{
    (void)user_data;
    (void)reason;
    raise(SIGSEGV);
    _exit(1);
}

static int run(void)
{
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 50);
    signal(SIGSEGV, handle);
    if (etcd_context_on_end(context, NULL, crash, NULL, NULL) != ETCD_OK) bail_out("no callback");
    pause();
    return 1;
}

int main(int count, char **arguments)
{
    (void)arguments;
    if (count > 1) return run();
    CHECK(ending_of(start_again("crash", 60)) == HANDLED, "the handler runs on the thread of the callbacks");
    return checks_done();
}
