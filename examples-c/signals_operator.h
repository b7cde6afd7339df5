/* Simulates an operator stopping signals.c while it works. */
#include "example.h"

#include <signal.h>
#include <unistd.h>

/* Sends SIGTERM to this process after the tenth set. */
static void on_set(void *user_data, etcd_future *future)
{
    unsigned *sets = user_data;
    etcd_error *error = NULL;
    must(etcd_future_take(future, &error), "set", &error);
    if (++*sets == 10) kill(getpid(), SIGTERM);
}
