/* Uses the library in a poll() loop: when the queue's descriptor is readable, this thread runs the callbacks. */
#define _POSIX_C_SOURCE 200809L

#include "work.h"

#include <errno.h>
#include <poll.h>

int main(void)
{
    work work;
    begin(&work, "/example/poll");
    struct pollfd queue = {.fd = etcd_queue_fd(work.queue), .events = POLLIN};

    while (!is_done(&work)) {
        /* Add your application's descriptors to this poll. */
        if (poll(&queue, 1, -1) < 0 && errno != EINTR) return EXIT_FAILURE;
        /* Runs the pending callbacks without waiting. */
        if (etcd_queue_poll(work.queue, 0, 0) < 0) return EXIT_FAILURE;
    }
    return end(&work);
}
